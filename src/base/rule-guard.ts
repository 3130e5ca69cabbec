// Keeps the machine's clock, chance and timers from a studio's rules, because each copy would get another answer.
//
// `authoring` says when a rule runs. A guard then answers from the rule's stand-in (`sealing/stand-in.ts`), or throws.
// Processes that load a studio's code install the guards for good (`sealing/seal.ts`): that costs a rule 20 ns. The
// simulator also puts them in place for each rule, because a test may have replaced the clock.
import { noteThrown } from './rule-call.ts';
import { stackFrom } from './errors.ts';
import { abandonRuns, beginRun, endRun, enterRule, runDepth } from './running-rule.ts';
import { type Guard, guardOf, type Machine } from './sealing/guard.ts';
import { hasFixedLocale, isSealed, type StandIn, standIn, useStandIn } from './sealing/stand-in.ts';
import { utcArguments } from './sealing/utc-dates.ts';

/** Thrown at the line of a rule that copies of a world can't all come to the same by. */
export class RuleError extends Error {
  override readonly name = 'RuleError';
}

const TIME = 'take `now` from the context';
const DATE = `${TIME}: new Date(now)`;
const WORK = 'a rule decides at once: put the time into a column, and what happens then into .at()';
const OUTSIDE = 'ask other services with an effect';
const IN_RULE = 'let a rule compute the value and store it, because this function has no `now` or `random`';
const AT_LOAD = 'write a fixed value, or make the call inside the effect or log-in that needs it';
export const CHANCE = 'take `random` from the context, such as random.int(1, 6)';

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

/**
 * Runs a rule. Meanwhile guards answer from `own`, or throw a `RuleError`. One rule may run another.
 * `run` gets `given`, so callers need no closure.
 */
export function duringRule<Result, Given = undefined>(
  name: string,
  run: (given: Given) => Result,
  given?: Given,
  own?: StandIn,
): Result {
  const outer = underWay;
  // The timer needs the real clock.
  const outerStandIn = standIn && useStandIn(undefined);
  const isTimed = outer === '' && timer?.begin(name) === true;
  if (outer === '') underWay = name;
  const isOwnRun = runDepth === 0;
  if (isOwnRun) beginRun(0, 0, 0, 0);
  try {
    if (outer === '') enterRule(name);
    if (own !== undefined) useStandIn(own);
    return run(given as Given);
  } catch (cause) {
    noteThrown(cause);
    throw cause;
  } finally {
    if (own !== undefined) useStandIn(undefined);
    if (isOwnRun) endRun();
    underWay = outer;
    if (isTimed) timer?.end();
    if (outerStandIn !== undefined) useStandIn(outerStandIn);
  }
}

const forgetters: (() => void)[] = [];

/** A rule that is cut off runs no `finally`. So a module that keeps state during a rule drops it in `forget`. */
export function whenAbandoned(forget: () => void): void {
  forgetters.push(forget);
}

/** Forgets a rule that was cut off, so that the guards let the process go on. `depth` runs are still under way. */
export function abandonRule(depth: number): void {
  underWay = '';
  useStandIn(undefined);
  abandonRuns(depth);
  for (const forget of forgetters) forget();
}

/** Returns the name of the rule that runs. It's empty between rules. */
export function ruleUnderWay(): string {
  return underWay;
}

/** Between rules each guard does what it stands for. */
export function guardsOf(machine: Machine): readonly Guard[] {
  const { Math: chance, Date: date, performance, crypto } = machine;
  const lacksSecrets = (): boolean => isInRule() || (isSealed() && standIn?.loads === 'own');
  const timers = ['setTimeout', 'setInterval', 'setImmediate', 'queueMicrotask'];
  const guards = [
    answeringGuard(chance, 'Math.random', CHANCE, () => standIn?.random()),
    answeringGuard(date, 'Date.now', TIME, () => standIn?.nowMs()),
    answeringGuard(performance, 'performance.now', TIME, () => standIn?.nowMs()),
    refusingGuard(crypto, 'crypto.randomUUID', 'let a column t.id count up', lacksSecrets),
    refusingGuard(crypto, 'crypto.getRandomValues', CHANCE, lacksSecrets),
    ...timers.map((name) => refusingGuard(machine, name, WORK, isInRule)),
    refusingGuard(machine, 'fetch', OUTSIDE, isInRule),
  ];
  return [...guards.flat(), { holder: machine, name: 'Date', guard: guardedDate(date) }];
}

/** Returns the time of sealed code. Throws `RuleError` if it has none. */
export function ruleTimeMs(call: string): number {
  return standIn?.nowMs() ?? refuse(call, TIME, ruleTimeMs);
}

/** `call` is the function's name as authors write it, such as `crypto.randomUUID`. */
export function refusingGuard(holder: object, call: string, instead: string, refuses: () => boolean): Guard[] {
  return guardOf(
    holder,
    lastName(call),
    (original) =>
      function guard(...words) {
        return refuses() ? refuse(`${call}()`, instead, guard) : Reflect.apply(original, this, words);
      },
  );
}

function answeringGuard(holder: object, call: string, instead: string, answer: () => number | undefined): Guard[] {
  return guardOf(
    holder,
    lastName(call),
    (original) =>
      function guard() {
        return answer() ?? (isInRule() ? refuse(`${call}()`, instead, guard) : original.call(this));
      },
  );
}

function lastName(call: string): string {
  return call.slice(call.indexOf('.') + 1);
}

function isInRule(): boolean {
  return standIn === undefined ? underWay !== '' : standIn.loads === undefined;
}

function guardedDate(date: DateConstructor): DateConstructor {
  return new Proxy(date, {
    apply: function asked(target): string {
      const nowMs = standIn?.nowMs();
      if (nowMs !== undefined) return String(new target(nowMs));
      return isInRule() ? refuse('Date()', DATE, asked) : target();
    },
    construct: function made(target, words, self): object {
      if (words.length > 0)
        return Reflect.construct(target, hasFixedLocale() ? utcArguments(target, words) : words, self);
      const nowMs = standIn?.nowMs();
      if (nowMs === undefined && isInRule()) refuse('new Date()', DATE, made);
      return Reflect.construct(target, nowMs === undefined ? [] : [nowMs], self);
    },
  });
}

/** `by`: the stack begins where that was called, in the author's file. */
function refuse(call: string, instead: string, by: (...words: never[]) => unknown): never {
  const name = (isSealed() ? standIn?.name : undefined) ?? underWay;
  const isTimeless = isSealed() && standIn?.nowMs() === undefined;
  const advice = standIn?.loads === undefined ? (isTimeless ? IN_RULE : instead) : AT_LOAD;
  const error = new RuleError(
    `${name} calls ${call}, which gives each copy of the world another answer. Instead, ${advice}`,
  );
  stackFrom(error, by);
  throw error;
}
