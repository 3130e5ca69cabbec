// Counts the steps of a studio's rules, and ends a rule that takes too many.
//
// `adapters/node/code/counted-source.ts` makes each loop round and each function of a studio's code call `countStep`.
// No clock is involved, so all copies of a log end the same rule at the same step.
// Logs replay by these figures. Change one only together with the revision (`world/core/revision.ts`).
import { stackFrom } from './errors.ts';
import { beginPatterns, rewindPatterns } from './moved-patterns.ts';
import { isSealed, standIn } from './sealing/stand-in.ts';
import { RuleError, ruleUnderWay } from './rule-guard.ts';
import { BYTES_MAX, bytesMax, countsAsFormer } from './rule-memory.ts';

/** A plain loop takes this many steps in under a tenth of a second. */
export const STEPS_MAX = 20_000_000;
/** More would keep a plain loop busy for so long that its node counts as hanging. */
export const DECLARED_STEPS_MAX = 500_000_000;
/** A rule of the previous release ends at this estimate. */
const FORMER_BYTES_MAX = 1_600_000_000;
/** Writes and messages take memory until the rule ends. */
const BYTES_PER_ADDED_STEP = 80;
/** With `STEPS_MAX` steps, a rule can make 320 MB through built-in functions. */
const BYTES_PER_KEPT_STEP = 16;
/** A rule gets this many steps while it keeps running out of them. */
export const REDUCED_STEPS_MAX = 100_000;
/** The steps that BlueMarble's own work adds to a rule. Each listed row or item adds one more. */
export const STEPS_OF = {
  read: 10,
  write: 20,
  message: 50,
  draw: 50,
  path: 1_000,
  floorVisit: 10,
  levelQuery: 100,
  solidVisit: 8,
  tileRead: 50,
  tileWrite: 1_000,
} as const;
/** No decision of a log depends on this figure: see `checkFreeSteps`. */
export const FREE_STEPS = 100_000;
/** It's the largest number that engines store without an allocation. */
const UNLIMITED: number = 2 ** 30 - 1;
const OVERRUN_ADVICE =
  'Look for an endless loop, or spread the work over several calls or timers. Repeated overruns lower the limit';

/** Thrown inside a rule that has used up its steps. */
export class StepLimitError extends Error {
  override readonly name = 'StepLimitError';
  /** The rule had a reduced budget, so a full one might have been enough. */
  readonly isReduced: boolean;

  constructor(message: string, isReduced: boolean) {
    super(message);
    this.isReduced = isReduced;
  }
}

/** Decides how many steps each rule gets. */
export interface StepLimits {
  /** Returns `undefined` for no limit. */
  of(rule: string): number | undefined;
  exceeded(rule: string): void;
}

type Counter = (...given: never[]) => unknown;

const USUAL_LIMITS: StepLimits = { of: () => STEPS_MAX, exceeded() {} };

let limits = USUAL_LIMITS;
let stepsLeft = UNLIMITED;
let bytesLeft = BYTES_MAX;
let runningRule = '';
let runningLimit: number | undefined;
let overrun: Error | undefined;
/** The steps that a rule of `withinSteps` gets beyond `UNLIMITED`. */
let reserve: { readonly rule: string; steps: number } | undefined;
let freeStepsCheck: (() => void) | undefined;

/** Counts one step. After the limit, each further step throws again, so a rule can't catch the error and go on. */
export function countStep(): void {
  if (--stepsLeft < 0) runOut(countStep, '');
}

/** Counts memory that the running rule may keep. It never throws: the rule's next step does. */
export function countBytes(bytes: number): void {
  if (bytesLeft < 0) countLateBytes(bytes);
  else if ((bytesLeft -= bytes) < 0) {
    lowerBudget();
    if (!countsAsFormer) countLateBytes(0);
  }
}

function countLateBytes(bytes: number): void {
  if (!hasMemoryBudget() || (bytesLeft -= bytes) >= (countsAsFormer ? BYTES_MAX - FORMER_BYTES_MAX : 0)) return;
  const size = countsAsFormer ? `${FORMER_BYTES_MAX / 1e9} GB` : `${bytesMax / 1e6} MB`;
  endRule(`made more than about ${size} of objects, texts or writes. ${OVERRUN_ADVICE}`, countBytes);
}

/** Whether the sizes of values count. A schema or an index runs without a stand-in. */
export function countsSizes(): boolean {
  return standIn === undefined ? runningLimit !== undefined && !countsAsFormer : standIn.isSealed;
}

function hasMemoryBudget(): boolean {
  return countsSizes() && runningLimit !== undefined && reserve?.rule !== runningRule && overrun === undefined;
}

/** The rule's next step throws. */
function endRule(why: string, counter: Counter): void {
  stepsLeft = -1;
  overrun = new StepLimitError(`${runningRule} ${why}`, false);
  stackFrom(overrun, counter);
  limits.exceeded(runningRule);
}

/** Throws unless the rule's whole budget of memory has room for such a value. It counts nothing. */
export function needBytes(bytes: number, counter: Counter): void {
  if (bytes <= bytesMax || countsAsFormer) return;
  if (hasMemoryBudget()) {
    const advice = 'Large lists and texts often come from a number that a player sends. Give that number a limit';
    endRule(`asked for a value that its ${bytesMax / 1e6} MB of memory can't hold. ${advice}`, counter);
  }
  if (overrun !== undefined) throw overrun;
}

/** Counts a value before it's made, and throws if the rule has no memory left for it. */
export function takeBytes(bytes: number, counter: Counter): void {
  needBytes(bytes, counter);
  if (runningLimit !== undefined) countBytes(bytes);
  if (overrun !== undefined) throw overrun;
}

/** Counts the work of one call of a built-in function, and throws at once. The studio's code has called `counter`. */
export function countSteps(steps: number, counter: Counter, hint: string): void {
  stepsLeft -= Math.min(Math.floor(steps), UNLIMITED);
  if (stepsLeft < 0) runOut(counter, hint);
}

/**
 * Counts a value that one call of a built-in function makes. It throws at once, because the next call may fill the
 * heap. The studio's code has called `counter`.
 */
export function countKeptBytes(bytes: number, counter: Counter): void {
  if (runningLimit === undefined) return;
  countBytes(bytes);
  countSteps(bytes / BYTES_PER_KEPT_STEP, counter, '. Large lists and texts count as steps too');
}

/** Takes back what `raiseBudget` gave. */
function lowerBudget(): void {
  if (runningLimit === undefined || runningLimit <= STEPS_MAX || reserve?.rule === runningRule) return;
  stepsLeft -= runningLimit - STEPS_MAX;
  runningLimit = STEPS_MAX;
}

/**
 * Counts the first step of a function that has an `await`. Inside a rule it returns true, and the rule fails. The
 * function must not run then, because its rest would change the state between two entries.
 */
export function countWaitingStep(): boolean {
  if (runningLimit === undefined || ruleUnderWay() === '') {
    countStep();
    return false;
  }
  overrun ??= new RuleError(
    `${runningRule} waits for something. A rule decides at once: use a saga for work that takes time`,
  );
  return true;
}

/** Adds BlueMarble's own work to the running rule. It never throws: the rule's next step does. */
export function addSteps(steps: number): void {
  if (stepsLeft >= 0) stepsLeft -= steps;
  if (bytesLeft >= 0 && (bytesLeft -= steps * BYTES_PER_ADDED_STEP) < 0) lowerBudget();
}

/** Works like `addSteps`, for work that keeps no memory. */
export function addReadSteps(steps: number): void {
  if (stepsLeft >= 0) stepsLeft -= steps;
}

/** Gives the running rule this many steps in all. A reduced budget stays reduced. */
export function raiseBudget(steps: number): void {
  if (runningLimit === undefined || runningLimit < STEPS_MAX || steps <= runningLimit || bytesLeft < 0) return;
  stepsLeft += steps - runningLimit;
  runningLimit = steps;
}

/** Returns how many steps the running rule has taken. */
export function stepsTaken(): number {
  return (runningLimit ?? UNLIMITED) - stepsLeft;
}

/** Sets the limits of the following rules, and returns the previous ones. */
export function useStepLimits(next: StepLimits): StepLimits {
  const previous = limits;
  limits = next;
  return previous;
}

/** Runs a rule with a budget of its own, also inside another rule. `run` gets `given`, so callers need no closure. */
export function withinBudget<Result, Given = undefined>(
  rule: string,
  run: (given: Given) => Result,
  given?: Given,
): Result {
  const outerLeft = stepsLeft;
  const outerBytes = bytesLeft;
  const outerRule = runningRule;
  const outerLimit = runningLimit;
  const outerOverrun = overrun;
  const outerPatterns = beginPatterns();
  runningLimit = limits.of(rule);
  runningRule = rule;
  bytesLeft = bytesMax;
  stepsLeft = runningLimit ?? UNLIMITED;
  overrun = undefined;
  try {
    const result = run(given as Given);
    if (overrun !== undefined) throw overrun;
    return result;
  } finally {
    stepsLeft = outerLeft;
    bytesLeft = outerBytes;
    runningRule = outerRule;
    runningLimit = outerLimit;
    overrun = outerOverrun;
    rewindPatterns(outerPatterns);
  }
}

/** Runs work whose budget is its own, whatever the log's limits are. An overrun reduces no later budget. */
export function withinSteps<Result>(rule: string, steps: number, run: () => Result): Result {
  const [outerLimits, outerReserve] = [limits, reserve];
  limits = { of: () => Math.min(steps, UNLIMITED), exceeded() {} };
  reserve = { rule, steps: steps - UNLIMITED };
  try {
    return withinBudget(rule, run);
  } finally {
    [limits, reserve] = [outerLimits, outerReserve];
  }
}

/** Counts the rows that tables have read, modulo 2^32. It shows progress within one step. No decision of a log reads it. */
export const rowsRead: { count: number } = { count: 0 };

/**
 * Call it before work that may be cut off. The result brings back the present budget, and returns how far the work
 * came. That number compares only with other runs of the same work.
 */
export function markBudget(): () => number {
  const marked = [limits, stepsLeft, runningRule, runningLimit, overrun] as const;
  const rowsBefore = rowsRead.count;
  return () => {
    const progress = stepsTaken() + ((rowsRead.count - rowsBefore) >>> 0);
    [limits, stepsLeft, runningRule, runningLimit, overrun] = marked;
    if (!isWithinBudget()) rewindPatterns(undefined);
    return progress;
  };
}

/** Whether `withinBudget` is running a rule. */
export function isWithinBudget(): boolean {
  return runningRule !== '';
}

/** Whether anything can end the running code for its steps. */
export function areStepsWatched(): boolean {
  return runningLimit !== undefined || (freeStepsCheck !== undefined && standIn === undefined);
}

/** Calls `check` after each `FREE_STEPS` steps outside rules. If it throws, the next step calls it again. */
export function checkFreeSteps(check: () => void): void {
  freeStepsCheck = check;
  if (!isWithinBudget()) stepsLeft = FREE_STEPS;
}

function budgetAdvice(): string {
  if (!isSealed()) return '';
  return bytesLeft >= 0
    ? '. The option `steps` gives a rule a larger budget'
    : '. It gets no larger budget, because it makes too many objects, texts or writes';
}

/** The error's stack begins where `counter` was called. */
function runOut(counter: Counter, hint: string): void {
  if (runningLimit === undefined) {
    const check = isWithinBudget() ? undefined : freeStepsCheck;
    check?.();
    stepsLeft = check === undefined ? UNLIMITED : FREE_STEPS;
    return;
  }
  if (reserve?.rule === runningRule && reserve.steps > 0) {
    stepsLeft = Math.min(reserve.steps, UNLIMITED);
    reserve.steps -= stepsLeft;
    return;
  }
  if (overrun === undefined) {
    overrun = new StepLimitError(
      `${runningRule} took more than ${runningLimit} steps. ${OVERRUN_ADVICE}${hint}` +
        (runningLimit >= STEPS_MAX ? budgetAdvice() : ''),
      runningLimit < STEPS_MAX,
    );
    stackFrom(overrun, counter);
    limits.exceeded(runningRule);
  }
  throw overrun;
}
