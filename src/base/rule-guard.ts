// What the rules of a studio's features must not use, because each copy of a world would get another answer from it.
//
// `authoring` says when a rule runs. Processes that load a studio's code replace clock, chance and all that waits by guards
// for good (`adapters/node/code/module-file`): that costs a rule 20 ns. The simulator puts them in place for each rule and takes
// them out again, which costs 2.5 us and leaves a test's own process alone.
import { noteThrown } from './rule-call.ts';
import { stackFrom } from './errors.ts';
import { abandonRuns, beginRun, endRun, enterRule, runDepth } from './running-rule.ts';

/** Thrown at the line of a rule that copies of a world can't all come to the same by. */
export class RuleError extends Error {
  override readonly name = 'RuleError';
}

/** Of `globalThis`. */
export interface Machine {
  readonly Math: object;
  readonly Date: DateConstructor;
  readonly performance: object;
  readonly crypto: object;
}

/** What stands in place of `holder[name]`. */
export interface Guard {
  readonly holder: object;
  readonly name: string;
  readonly guard: unknown;
}

const TIME = 'take `now` from the context';
const DATE = `${TIME}: new Date(now)`;
const WORK = 'a rule decides at once: put the time into a column, and what happens then into .at()';
const OUTSIDE = 'ask other services with an effect';
const CHANCE = 'take `random` from the context, such as random.int(1, 6)';

/** Of the rule that runs; empty between rules. */
let underWay = '';

/** Measures rules. It's called outside them, so it may read clocks. A nested rule counts for the outer one. */
export interface RuleTimer {
  /** Returns whether it times this run. Only then `end` follows, unless the rule is cut off. */
  begin(rule: string): boolean;
  end(): void;
}

let timer: RuleTimer | undefined;

export function timeRules(given: RuleTimer | undefined): void {
  timer = given;
}

/** Runs a rule; meanwhile guards throw a `RuleError`, in which `name` stands. One rule may run another. `run` gets `given`, so callers need no closure. */
export function duringRule<Result, Given = undefined>(
  name: string,
  run: (given: Given) => Result,
  given?: Given,
): Result {
  const outer = underWay;
  const isTimed = outer === '' && timer?.begin(name) === true;
  if (outer === '') underWay = name;
  const isOwnRun = runDepth === 0;
  if (isOwnRun) beginRun(0, 0, 0, 0);
  try {
    if (outer === '') enterRule(name);
    return run(given as Given);
  } catch (cause) {
    noteThrown(cause);
    throw cause;
  } finally {
    if (isOwnRun) endRun();
    underWay = outer;
    if (isTimed) timer?.end();
  }
}

/** Forgets a rule that was cut off, so that the guards let the process go on. `depth` runs are still under way. */
export function abandonRule(depth: number): void {
  underWay = '';
  abandonRuns(depth);
}

/** Returns the name of the rule that runs. It's empty between rules. */
export function ruleUnderWay(): string {
  return underWay;
}

/** Between rules each guard does what it stands for. */
export function guardsOf(machine: Machine): readonly Guard[] {
  const { Math: chance, Date: date, performance, crypto } = machine;
  const guards = [
    guardOf(chance, 'random', 'Math.random()', CHANCE),
    guardOf(date, 'now', 'Date.now()', TIME),
    guardOf(performance, 'now', 'performance.now()', TIME),
    guardOf(crypto, 'randomUUID', 'crypto.randomUUID()', 'let a column t.id count up'),
    guardOf(crypto, 'getRandomValues', 'crypto.getRandomValues()', CHANCE),
    guardOf(machine, 'setTimeout', 'setTimeout()', WORK),
    guardOf(machine, 'setInterval', 'setInterval()', WORK),
    guardOf(machine, 'setImmediate', 'setImmediate()', WORK),
    guardOf(machine, 'queueMicrotask', 'queueMicrotask()', WORK),
    guardOf(machine, 'fetch', 'fetch()', OUTSIDE),
  ];
  return [...guards.flat(), { holder: machine, name: 'Date', guard: guardedDate(date) }];
}

/** Nothing where the machine has no such function: browsers lack some. */
function guardOf(holder: object, name: string, call: string, instead: string): readonly Guard[] {
  const original: unknown = Reflect.get(holder, name);
  if (typeof original !== 'function') return [];
  const guard = function guard(this: unknown, ...words: readonly unknown[]): unknown {
    if (underWay !== '') refuse(call, instead, guard);
    return Reflect.apply(original, this, words);
  };
  return [{ holder, name, guard }];
}

function guardedDate(date: DateConstructor): DateConstructor {
  return new Proxy(date, {
    apply: function asked(target, self, words): string {
      if (underWay !== '') refuse('Date()', DATE, asked);
      return Reflect.apply(target, self, words);
    },
    construct: function made(target, words, self): object {
      if (underWay !== '' && words.length === 0) refuse('new Date()', DATE, made);
      return Reflect.construct(target, words, self) as object;
    },
  });
}

/** `by`: the stack begins where that was called, in the author's file. */
function refuse(call: string, instead: string, by: (...words: never[]) => unknown): never {
  const error = new RuleError(
    `${underWay} calls ${call}, which gives each copy of the world another answer. Instead, ${instead}`,
  );
  stackFrom(error, by);
  throw error;
}
