// Runs one regional rule, and keeps its changes if it then waits for the economy.
//
// `pending-command.ts` uses it for players' commands, and `pending-work.ts` for rules without a caller.
// 1. A rule builds on each unpaid change that it reads or overwrites. It's then undone, and must run again later.
// 2. If a waiting rule has done more than change rows, it runs again at once, and holds those calls back.
import { type Decision, InvalidInputError } from '../../base/errors.ts';
import { outputMark, undoOutput } from '../../base/rule-output.ts';
import { StepLimitError } from '../../base/step-budget.ts';
import { ORDERS } from '../../wire/economy/orders.ts';
import { REPLIES } from '../../wire/events/requests.ts';
import { isSameValue } from '../../wire/staff/row-search.ts';
import { movesOf } from '../../world/core/entry-moves.ts';
import type { EntryContext } from '../../world/core/feature.ts';
import { runningFeaturesOf } from '../../world/core/log-features.ts';
import { nestedContextOf } from '../../world/core/nested-context.ts';
import type { RunningFeature } from '../../world/core/running-features.ts';
import { type Entry, type Outstanding, type RuleOptions, runRule, type UndoableRule } from '../core/entry.ts';
import type { FeatureState } from '../core/feature-state.ts';
import { type Waiting, WAITS_FOR_ROWS } from '../core/unpaid-waits.ts';
import { type HeldCall, subjectOf, type TakenEvent, type Use, useOfBag } from './changes.ts';
import { holdCalls, makeCalls } from './held-calls.ts';
import { recordIdOf, standInId } from './outcomes.ts';
import { PENDING_CHANGES_MAX, type PendingRows, type WithPending } from './pending-rows.ts';
import { mayLock } from './refused-locks.ts';
import { isKeptClear, keepClear } from './right-of-way.ts';
import { RuleWrites, type Write } from './rule-writes.ts';
import { type Obstacle, UnsettledReads } from './unsettled-reads.ts';

type Work = (context: object) => unknown;

export class PendingRule implements UndoableRule {
  outstanding: Outstanding | undefined;
  readonly writes: RuleWrites;
  readonly keepsRows: boolean;
  readonly #state: FeatureState;
  readonly #context: EntryContext;
  readonly #changedBefore: number;
  readonly #movedBefore: number;
  readonly #printed = outputMark;
  #hasCallsToHold = false;
  /** Only the second run has it. */
  #held: HeldCall[] | undefined;

  constructor(state: FeatureState, context: EntryContext, keepsRows: boolean) {
    this.#state = state;
    this.#context = context;
    this.keepsRows = keepsRows;
    this.writes = new RuleWrites(state);
    this.#changedBefore = nestedContextOf(context).changed() - (state.call.orders?.changed ?? 0);
    this.#movedBefore = this.#moved;
  }

  get #moved(): number {
    return movesOf(this.#context)?.changes.length ?? 0;
  }

  get hasChangedRows(): boolean {
    return this.writes.count > 0;
  }

  get #hasMoreThanRows(): boolean {
    const { orders, hasTold, causes } = this.#state.call;
    const changed = nestedContextOf(this.#context).changed() - (orders?.changed ?? 0);
    return (
      hasTold ||
      causes !== undefined ||
      changed - this.#changedBefore > this.writes.count ||
      this.#moved !== this.#movedBefore
    );
  }

  waitFor(outstanding: Outstanding): void {
    this.outstanding = outstanding;
    this.#hasCallsToHold = !this.keepsRows && outstanding.keepsRows !== true && this.#hasMoreThanRows;
  }

  get runsAgain(): boolean {
    return this.#hasCallsToHold && this.#held === undefined && this.#state.call.author !== undefined;
  }

  secondRun(options: RuleOptions, work: Work): Work | undefined {
    if (!this.runsAgain) return undefined;
    const held: HeldCall[] = (this.#held = []);
    this.outstanding = undefined;
    this.writes.forget();
    undoOutput(this.#printed);
    return (given) => work(holdCalls(given, this.#state.call, options, held));
  }

  run(options: RuleOptions, work: Work): Decision<unknown> {
    const { call } = this.#state;
    call.undoable = this;
    let decision: Decision<unknown>;
    try {
      decision = this.writes.during(() => runRule(this.#state, this.#context, options, work));
    } finally {
      call.undoable = undefined;
    }
    // A rule that reads where it has moved a player may order nothing in its second run.
    if (this.#held !== undefined && this.outstanding === undefined && decision.kind === 'done')
      makeCalls(this.#held, { rule: options.at, player: (this.#context as Entry).player ?? 0 }, this.#context);
    return decision;
  }

  /** Returns `WAITS_FOR_ROWS` if the rule would build on an unpaid change. */
  runOrWait(options: RuleOptions, work: Work, { isFinal, hears, goesFirst }: Waiting = {}): Decision<unknown> {
    const [context, lockers] = [this.#context, lockersIn(this.#context)];
    const run = (): Decision<unknown> =>
      isFinal ? this.writes.during(() => runRule(this.#state, context, options, work)) : this.run(options, work);
    if (lockers.length === 0) return run();
    const [{ nowMs }, takeBack] = [context, nestedContextOf(context).mark()];
    const reads = new UnsettledReads(lockers, nowMs, hears);
    const wait = (obstacles: readonly Obstacle[]): Decision<never> => {
      takeBack();
      undoOutput(this.#printed);
      goesFirst?.undo();
      if (goesFirst !== undefined) keepClear(lockers, obstacles, { nowMs, untilMs: nowMs + 2 * goesFirst.againMs });
      return WAITS_FOR_ROWS;
    };
    let decision: Decision<unknown>;
    try {
      decision = reads.during(run);
    } catch (cause) {
      // The rule may have thrown only because of the unpaid change. An endless rule costs too much to repeat.
      if (cause instanceof StepLimitError || reads.obstacles([]).length === 0) throw cause;
      return wait(reads.obstacles([]));
    }
    // A player can repeat a refused command, but nobody repeats another rule so soon.
    if (decision.kind !== 'done' && options.hasCaller === true && !isFinal) return decision;
    const written = decision.kind === 'done' ? this.changed().flatMap(({ uses }) => uses) : [];
    const bags = decision.kind === 'done' ? (this.#state.call.orders?.bags() ?? []) : [];
    const obstacles = reads.obstacles([...written, ...bags.map(useOfBag)]);
    return obstacles.length > 0 || (!goesFirst && this.#mayNotLock(written, options, lockers))
      ? wait(obstacles)
      : decision;
  }

  #mayNotLock(uses: readonly Use[], { hasCaller }: RuleOptions, lockers: readonly PendingRows[]): boolean {
    if (this.outstanding === undefined || uses.length === 0) return false;
    const { player = 0, nowMs } = this.#context as Entry;
    if (hasCaller === true && !mayLock(lockers, player, nowMs)) return true;
    return !this.keepsRows && uses.some((use) => isKeptClear(lockers, use, nowMs));
  }

  /** Lists the rows and tiles that the rule has changed. */
  changed(): readonly Write[] {
    return this.writes.all().filter(({ change }) => !isSameValue(change.before, change.after));
  }

  /** Keeps these changes until the outcome, if the rule waits for one. `taken` is a handler's event. */
  keep(rule: string, all: readonly Write[], taken?: TakenEvent): void {
    const [context, { outstanding }] = [this.#context, this];
    if (outstanding === undefined || this.keepsRows) return;
    const { feature, outcomes, isHalfDone = false, standIn, keepsRows = false } = outstanding;
    const others = [...(this.#held ?? []), ...(taken === undefined ? [] : [taken])];
    const goesBack = ({ change }: Write): boolean =>
      change.after !== null || outstanding.isForGood?.(change.before) !== true;
    const writes = keepsRows ? [] : all.filter(goesBack);
    if (writes.length === 0 && !isHalfDone && others.length === 0) return;
    if (writes.length > PENDING_CHANGES_MAX)
      throw new InvalidInputError(
        `${rule} changes more than ${PENDING_CHANGES_MAX} rows and tiles that a refusal must take back: change them once the outcome is 'done'`,
      );
    const keepers = pendingIn(context);
    const marked = writes.map((write) => withTally(write, keepers));
    const [changes, uses] = [marked.map(({ change }) => change), marked.flatMap((write) => write.uses)];
    const named =
      standIn === undefined
        ? { id: recordIdOf(nestedContextOf(context)), player: (context as Entry).player ?? 0, carrier: 0 }
        : { id: standInId(standIn.number, context), player: 0, carrier: standIn.player };
    const record = { ...named, rule, log: context.here.number, outcomes, isHalfDone };
    const keeper = keepers.find((each) => each.feature === feature);
    keeper?.keep(record, { changes: [...changes, ...others], uses }, context.nowMs);
  }
}

/** If all commands that count in a new row are refused, the last of them deletes it. */
function withTally(write: Write, keepers: readonly PendingRows[]): Write {
  const { change, uses } = write;
  const isTally = keepers.some((each) => each.usesOf(subjectOf(change)).some((first) => first.isTally));
  if (!isTally || change.kind !== 'row') return write;
  return { change: { ...change, isTally }, uses: uses.map((use) => ({ ...use, isTally })) };
}

const NONE: readonly PendingRows[] = [];
/** Each command asks, and a log's list of features changes only with its rules. */
const keepers = new WeakMap<readonly RunningFeature[], readonly RunningFeature[]>();

function keepersIn(context: EntryContext): readonly RunningFeature[] {
  const parts = runningFeaturesOf(context);
  let found = keepers.get(parts);
  if (found === undefined)
    keepers.set(parts, (found = parts.filter(({ feature: { name } }) => name === ORDERS || name === REPLIES)));
  return found;
}

function pendingIn(context: EntryContext): readonly PendingRows[] {
  return keepersIn(context).map(({ state }) => (state as WithPending).pending);
}

export function lockersIn(context: EntryContext): readonly PendingRows[] {
  return keepersIn(context).some(({ state }) => (state as WithPending).pending.hasLocks) ? pendingIn(context) : NONE;
}
