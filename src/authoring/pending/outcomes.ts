// Ends a waiting command when its outcome comes: it makes the held calls, or takes the changes back.
//
// `$orders` and `$replies` call it in the entry that answers the player.
// 1. The studio's own rule runs first. What it writes stays as that rule leaves it.
// 2. With zones, a change may need a thing that has left. An event then follows that thing, and the locks stay so long.
// 3. A report waits for the unpaid rows of other rules. Its record then stands aside: refused changes go back until the
//    report runs, and other reports pass its locks. So a report waits only for outcomes that haven't come yet.
import { octetsOf } from '../../base/bytes.ts';
import { type Decision, InvalidInputError } from '../../base/errors.ts';
import type { CommandId, EventShape } from '../../wire/events/events.ts';
import { integer, object, text } from '../../wire/schema.ts';
import { isSameValue } from '../../wire/staff/row-search.ts';
import { type EventState, eventStateIn, keepRejected } from '../../world/core/events.ts';
import { runningFeaturesOf } from '../../world/core/log-features.ts';
import { RejectedEvent } from '../../world/core/skipped-events.ts';
import { type EventContext, type EventTaker, taker } from '../../world/core/feature.ts';
import { nestedContextOf } from '../../world/core/nested-context.ts';
import { zoneHooksOf } from '../../world/division/zone-guard.ts';
import type { FeatureState } from '../core/feature-state.ts';
import { WrittenRows } from '../core/rows.ts';
import { UNPAID_MS, type Waiting, WAITS_FOR_ROWS } from '../core/unpaid-waits.ts';
import type { ZonedRules } from '../zones/zoned-rules.ts';
import { type Change, subjectOf } from './changes.ts';
import { makeCalls } from './held-calls.ts';
import { lostIfDropped, regionProbeTaker } from './lost-outcomes.ts';
import { changesIn, entriesOf, type Keeping, type PendingRecord, type WithPending } from './pending-rows.ts';
import { isHere, putBack, redo, targetOf } from './put-back.ts';
import { noteRefusal } from './refused-locks.ts';
import { release, releaseTaker } from './releases.ts';
import { namesOf, RuleWrites } from './rule-writes.ts';

type Keeper = WithPending & { readonly zoned: ZonedRules };

const named = object({ id: text(1, 64), player: integer(0, Number.MAX_SAFE_INTEGER) });
type Named = Pick<PendingRecord, 'id' | 'player'>;
const followedOf = (feature: string): EventShape<Named> => ({ name: `${feature}.followed`, args: named });

export function recordIdOf({ session, number }: CommandId): string {
  return `${session}.${number}`;
}

/** Names the record of a rule without a caller. */
export function standInId(number: number, { here }: Pick<EventContext, 'here'>): string {
  return `${here.number}:${number}`;
}

/** Describes one outcome, and the studio's rules that hear of it. */
export interface Outcome {
  /** Names the record, which may not exist. */
  readonly id: string;
  readonly isRefused: boolean;
  /** It's 0 for a rule without a caller. */
  readonly player: number;
  /** Outcomes with the same `line` reach their rules in order. */
  readonly line: string;
  readonly hearers: readonly Hearer[];
}

export interface Hearer {
  readonly state: FeatureState;
  /** Passes `waiting` on to `waitingRunOf`, and returns that decision. */
  run(waiting: Waiting): Decision<unknown>;
}

/** Returns the handlers of the events by which a command's end reaches other zones. */
export function pendingTakers<State extends Keeper>(feature: Keeping): readonly EventTaker<State>[] {
  const followed = taker(followedOf(feature), (state: State, { id, player }, context) => {
    state.zoned.follow(context)?.touches(player);
    const record = state.pending.records.get(id);
    if (record !== undefined) takeBack(state, record, context, true);
  });
  return [
    lostIfDropped<State>(followed),
    lostIfDropped(releaseTaker<State>(feature)),
    regionProbeTaker<State>(feature),
  ];
}

/** Runs the rules, and counts the outcome. If a rule must wait, it returns when the log should take the event again. */
export function takeOutcome(keeper: Keeper, outcome: Outcome, context: EventContext): RejectedEvent | undefined {
  const [{ pending }, { id, isRefused, player, hearers }, { nowMs }] = [keeper, outcome, context];
  const line = `outcomes of ${outcome.line}`;
  let dueMs = hearers.length > 0 && pending.hasLocks ? pending.pausedUntilMs(line) : 0;
  if (dueMs <= nowMs) {
    if (hearAll(keeper, outcome, context)) return void endOutcome(keeper, id, isRefused, context);
    pending.pause(line, 0, (dueMs = nowMs + UNPAID_MS));
  }
  const record = pending.records.get(id);
  if (record?.isAside === false) standAside(keeper, record, isRefused, context);
  return RejectedEvent.until(dueMs, player);
}

/** Returns `false`, and leaves nothing of the rules, if one of them must wait. */
function hearAll(keeper: Keeper, { id, isRefused, hearers }: Outcome, context: EventContext): boolean {
  const goesFirst = { undo: nestedContextOf(context).mark(), againMs: UNPAID_MS };
  if (!isRefused) releaseCalls(keeper, id, context);
  else if (hearers.length > 0) redoChanges(keeper, id, context);
  return hearers.every((each) => hear(keeper, each, { isFinal: true, hears: id, goesFirst }, context));
}

/** Makes the calls that a rule has held back. */
function releaseCalls({ pending: { records } }: Keeper, id: string, context: EventContext): void {
  const record = records.get(id);
  const entries = record === undefined ? [] : entriesOf(record);
  const calls = entries.filter((each) => each.kind === 'call');
  if (record === undefined || calls.length === 0) return;
  records.update(id, { changes: JSON.stringify(entries.filter((each) => each.kind !== 'call')) });
  makeCalls(calls, record, context);
}

function standAside(keeper: Keeper, { id }: PendingRecord, isRefused: boolean, context: EventContext): void {
  const record = keeper.pending.records.update(id, { isAside: true });
  if (isRefused) takeBack(keeper, record, context, false);
  else release(keeper.pending, record, true, context);
}

/** A report may undo its rule by hand, so it must find the rows as the rule has left them. */
function redoChanges({ pending: { records }, zoned }: Keeper, id: string, context: EventContext): void {
  const record = records.get(id);
  if (record?.isAside !== true) return;
  const guard = zoned.follow(context);
  const changes = changesIn(record).map((each) => (isBack(each) ? redo(each, record.rule, guard, context) : each));
  records.update(id, { changes: JSON.stringify(changes) });
}

function isBack({ stage }: Change): boolean {
  return stage === 'back';
}

/** Returns `false` if the rule must wait. The changes that it has dealt with no longer go back. */
function hear(
  { pending: { records } }: Keeper,
  { state, run }: Hearer,
  waiting: Waiting & { readonly hears: string },
  context: EventContext,
): boolean {
  const record = records.get(waiting.hears);
  const writes = new RuleWrites(state);
  if (writes.during(() => run(waiting)) === WAITS_FOR_ROWS) return false;
  if (state.call.isOutboxFull)
    throw new InvalidInputError('the event that it sends found no room, because too many wait for another log');
  if (record === undefined) return true;
  const written = new Map(writes.all().map(({ change }) => [subjectOf(change), change]));
  const nameOf = (change: Change): string | undefined => targetOf(change, context)?.stored.name;
  const unwritten = changesIn(record).flatMap((change) => {
    const subject = subjectOf(change, nameOf(change));
    const heard = written.get(subject);
    written.delete(subject);
    return heard === undefined || isBack(change) ? [change] : restOf(change, heard, context);
  });
  // A rule may undo a delete by inserting a row with a new ID, and an insert by deleting another row.
  const isUndone = (change: Change): boolean => {
    const found = written.entries().find(([, other]) => isOpposite(change, other) && nameOf(other) === nameOf(change));
    return found !== undefined && written.delete(found[0]);
  };
  const left = unwritten.filter((change) => isBack(change) || !isUndone(change));
  records.update(record.id, { changes: JSON.stringify(left) });
  return true;
}

/** Returns what the studio's rule has left of a change, by writing only other columns of its row. */
function restOf(change: Change, heard: Change, context: EventContext): readonly Change[] {
  const [{ before, after }, counters] = [change, countersOf(change, context)];
  if (change.kind !== 'row' || !before || !after || !heard.before || !heard.after) return [];
  const set = Object.keys(heard.after).filter((name) => !isSameValue(heard.before?.[name], heard.after?.[name]));
  // A publish may have renamed one of the command's columns.
  if (set.some((name) => !Object.hasOwn(after, name))) return [];
  // A rule that counts keeps the row's books itself, as with tries and refusals.
  const staying = set.some((name) => counters.has(name)) ? [...set, ...counters] : set;
  const back = { ...before, ...Object.fromEntries(staying.map((name) => [name, after[name]])) };
  return isSameValue(back, after) ? [] : [{ ...change, before: back }];
}

function countersOf(change: Change, context: EventContext): ReadonlySet<string> {
  const target = targetOf(change, context);
  const rows = target?.state.parts[namesOf(target.stored.name).part];
  return rows instanceof WrittenRows ? WrittenRows.countersOf(rows) : new Set();
}

function isOpposite(one: Change, other: Change): boolean {
  if (one.kind !== 'row' || other.kind !== 'row') return false;
  return (one.after === null && other.before === null) || (one.before === null && other.after === null);
}

/** Counts one outcome of the command. The last one ends it. */
function endOutcome(state: Keeper, id: string, isRefused: boolean, context: EventContext): void {
  const record = state.pending.records.get(id);
  if (record === undefined) return;
  if (record.outcomes > 1) {
    const rest = state.pending.records.update(id, { outcomes: record.outcomes - 1 });
    if (isRefused && record.isAside) takeBack(state, rest, context, false);
    return;
  }
  if (!isRefused) return close(state, record, context);
  if (record.isHalfDone) report(record, HALF_DONE, context);
  for (const taken of entriesOf(record).filter((each) => each.kind === 'event')) {
    const events = eventStateIn(runningFeaturesOf(context)) as EventState;
    keepRejected(events, { ...taken, body: octetsOf(taken.body) }, new RejectedEvent(taken.player), {
      ...context,
      isRetry: taken.isRetry,
    });
  }
  noteRefusal(state.pending, record, context.nowMs);
  takeBack(state, { ...record, outcomes: 0 }, context, false);
}

const HALF_DONE =
  "its rows stay with its order that stands alone. Place that order in .replied(), once the outcome is 'done'. " +
  'If both should stay, write { keepsRows: true }';

/** An event that `follows` runs where the last change is. A record whose report is still to come stays. */
function takeBack(state: Keeper, record: PendingRecord, context: EventContext, follows: boolean): void {
  const isLacking = (): boolean => zoneHooksOf(context)?.isLacking === true;
  const [guard, changes] = [state.zoned.follow(context), [...changesIn(record)]];
  const last = changes.findLastIndex((each) => !isBack(each));
  for (const [at, change] of [...changes.entries()].toReversed()) {
    if (isBack(change)) continue;
    if (change.owner > 0) guard?.touches(change.owner);
    // The log will undo the event, and run it again later or elsewhere.
    if (isLacking()) return;
    if (!(follows && at === last) && !isHere(change, guard, context)) continue;
    const why = putBack(change, record.rule, context);
    changes[at] = { ...change, stage: 'back' };
    if (why === undefined || isLacking()) continue;
    const what = `its change of ${change.feature}.${change.part} can't go back, because ${why}`;
    report(record, `${what}. Use a t.counter, or undo the change in .reported() or .replied()`, context);
  }
  const isAllBack = changes.every(isBack);
  if (isAllBack && record.outcomes === 0) return close(state, record, context);
  // Only a player's partition can take the record to another zone.
  const { id, log, outcomes } = record;
  const player = record.player || record.carrier;
  guard?.touches(player);
  state.pending.records.update(id, { player, outcomes, changes: JSON.stringify(changes) });
  if (isAllBack) return release(state.pending, record, true, context);
  // The command's log has each of its things, or knows where it went.
  nestedContextOf(context).emitSurely(followedOf(state.pending.feature), { id, player }, log);
}

function close({ pending }: Keeper, record: PendingRecord, context: EventContext): void {
  pending.records.delete(record.id);
  release(pending, record, false, context);
}

function report({ rule }: PendingRecord, what: string, context: EventContext): void {
  nestedContextOf(context).failed(`${rule} taken back`, new InvalidInputError(`${rule} was refused, but ${what}`));
}
