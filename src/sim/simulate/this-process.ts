// What a studio's test needs of the process that it runs in: the moment when its own code waits, and a guard on rules.
//
// `index.ts`, `virtual-time.ts` and `watched-rules.ts` call it. It's the only file of the simulator that knows the machine.
// Invariant: outside of `guarded` and `withRuleConsole` all globals work as before, so two games and any test runner share a process.
/* oxlint-disable eslint/no-restricted-globals -- a test's own code runs in real time */
import { duringRule, guardsOf } from '../../base/rule-guard.ts';
import { sealMachine } from '../../base/sealing/seal.ts';
import { outputGuards, withoutOutput } from '../../base/rule-output.ts';
import type { StepClock } from '../../services/sagas/step-answer.ts';

type Later = (run: () => void) => unknown;

/** Taken at once: a runner's fake timers would stop the world. A page's environment has no `setImmediate`. */
const runLater: Later = globalThis.setImmediate ?? ((run: () => void) => setTimeout(run, 0));

/** Runs once the test's own code has nothing more to do by itself. */
export function onceIdle(run: () => void): void {
  runLater(run);
}

/**
 * Runs when the test that runs now has ended, with what it threw, before its runner reports that. Node's own runner
 * says which test that is, and `bluemarble/vite` does for Vitest. Elsewhere nothing happens.
 */
export function atTestEnd(run: (thrown: unknown) => unknown): void {
  const ofVitest: typeof atTestEnd | undefined = Reflect.get(globalThis, Symbol.for('bluemarble.at-test-end'));
  if (ofVitest !== undefined) return ofVitest(run);
  const test = process.getBuiltinModule?.('node:test')?.getTestContext?.();
  if (test === undefined || !('after' in test)) return;
  // The runner keeps its hooks until the process ends. So this one lets go of `run`, which holds a whole game.
  const waiting = [run];
  test.after(() => waiting.pop()?.(test.error?.cause ?? test.error ?? undefined));
}

/** Limits the work that a test does in real time. */
export const realClock: StepClock = {
  monotonicMs: () => performance.now(),
  wakeAt(atMs, run) {
    const timer = setTimeout(run, Math.max(0, atMs - performance.now()));
    return () => clearTimeout(timer);
  },
};

/** Prints a warning where every test runner shows it. */
export function warn(sentence: string): void {
  process.emitWarning(sentence, 'BlueMarbleWarning');
}

/** Prints a rule's line where the test's own lines go. */
export function print(line: string): void {
  // oxlint-disable-next-line eslint/no-console -- test runners show the console
  console.log(line);
}

/** A test may replace the console's methods at any time, so each run reads them again. */
const testConsole: Record<string, unknown> = {};
const util = process.getBuiltinModule?.('node:util');
const consoleGuards = util === undefined ? [] : outputGuards(console, testConsole, util);
let hasRuleConsole = false;

/** Runs work whose rules print through their nodes. */
export function withRuleConsole<Result>(run: () => Result): Result {
  if (hasRuleConsole) return run();
  hasRuleConsole = true;
  const methods = console as unknown as Record<string, unknown>;
  for (const { name, guard } of consoleGuards) {
    testConsole[name] = methods[name];
    methods[name] = guard;
  }
  try {
    return run();
  } finally {
    for (const { name } of consoleGuards) methods[name] = testConsole[name];
    hasRuleConsole = false;
  }
}

/** Runs a check that repeats rules. They print nothing. */
export function silently<Result>(check: () => Result): Result {
  return withRuleConsole(() => withoutOutput(check));
}

/** Installs the guards for good. A studio's code needs too many to put them in place for each rule. */
export function sealProcess(): void {
  sealMachine(globalThis);
}

const guards = guardsOf(globalThis);
let isGuarded = false;

/** Runs a rule with guards on time, chance and all that waits. `name` is what their errors call it. */
export function guarded<Result>(name: string, run: () => Result): Result {
  // One rule may run another.
  if (isGuarded) return run();
  isGuarded = true;
  const before = guards.map(({ holder, name: key }) => Reflect.get(holder, key) as unknown);
  for (const { holder, name: key, guard } of guards) Reflect.set(holder, key, guard);
  try {
    return withRuleConsole(() => duringRule(name, run));
  } finally {
    guards.forEach(({ holder, name: key }, place) => Reflect.set(holder, key, before[place]));
    isGuarded = false;
  }
}
