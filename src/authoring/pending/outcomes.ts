// Ends a waiting command when its outcome comes: it makes the held calls, or takes the changes back.
//
// `$orders` and `$replies` call it in the entry that answers the player.
// 1. The studio's own rule runs first. What it writes stays as that rule leaves it.
// 2. With zones, a change may need a thing that has left. An event then follows that thing, and the locks stay so long.
import { octetsOf } from '../../base/bytes.ts';
import { InvalidInputError } from '../../base/errors.ts';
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
import type { ZonedRules } from '../zones/zoned-rules.ts';
import { type Change, subjectOf } from './changes.ts';
import { makeCalls } from './held-calls.ts';
import { changesIn, entriesOf, type PendingRecord, type WithPending } from './pending-rows.ts';
import { isHere, putBack, targetOf } from './put-back.ts';
import { noteRefusal } from './refused-locks.ts';
import { namesOf, RuleWrites } from './rule-writes.ts';

type Keeper = WithPending & { readonly zoned: ZonedRules };

const named = object({ id: text(1, 64), player: integer(0, Number.MAX_SAFE_INTEGER) });
type Named = Pick<PendingRecord, 'id' | 'player'>;
const eventOf = (feature: string, name: string): EventShape<Named> => ({ name: `${feature}.${name}`, args: named });

export function recordIdOf({ session, number }: CommandId): string {
  return `${session}.${number}`;
}

/** Names the record of a rule without a caller. */
export function standInId(number: number, { here }: Pick<EventContext, 'here'>): string {
  return `${here.number}:${number}`;
}

/** Makes the calls that a rule has held back. Call it for an outcome that is `done`, before the studio's rule. */
export function releaseCalls({ pending: { records } }: Keeper, id: string, context: EventContext): void {
  const record = records.get(id);
  const entries = record === undefined ? [] : entriesOf(record);
  const calls = entries.filter((each) => each.kind === 'call');
  if (record === undefined || calls.length === 0) return;
  records.update(id, { changes: JSON.stringify(entries.filter((each) => each.kind !== 'call')) });
  makeCalls(calls, record, context);
}

/** Returns the handlers of the events by which a command's end reaches other zones. */
export function pendingTakers<State extends Keeper>(feature: string): readonly EventTaker<State>[] {
  return [
    taker(eventOf(feature, 'followed'), (state: State, { id, player }, context) => {
      state.zoned.follow(context)?.touches(player);
      const record = state.pending.records.get(id);
      if (record !== undefined) takeBack(state, record, context, true);
    }),
    taker(eventOf(feature, 'unlocked'), (state: State, { id, player }, context) => {
      if (player > 0) state.zoned.follow(context)?.touches(player);
      state.pending.unlock(id);
    }),
  ];
}

/** Runs a studio's rule for an outcome. The changes that it has dealt with no longer go back. */
export function hearOutcome(
  { pending: { records } }: Keeper,
  { id, state }: { readonly id: string; readonly state: FeatureState },
  context: EventContext,
  rule: () => void,
): void {
  const record = records.get(id);
  if (record === undefined) return rule();
  const writes = new RuleWrites(state);
  writes.during(rule);
  const written = new Map(writes.all().map(({ change }) => [subjectOf(change), change]));
  const nameOf = (change: Change): string | undefined => targetOf(change, context)?.stored.name;
  const unwritten = changesIn(record).flatMap((change) => {
    const subject = subjectOf(change, nameOf(change));
    const heard = written.get(subject);
    written.delete(subject);
    return heard === undefined ? [change] : restOf(change, heard, context);
  });
  // A rule may undo a delete by inserting a row with a new ID, and an insert by deleting another row.
  const isUndone = (change: Change): boolean => {
    const found = written.entries().find(([, other]) => isOpposite(change, other) && nameOf(other) === nameOf(change));
    return found !== undefined && written.delete(found[0]);
  };
  const left = unwritten.filter((change) => !isUndone(change));
  records.update(id, { changes: JSON.stringify(left) });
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
export function endOutcome(state: Keeper, id: string, isRefused: boolean, context: EventContext): void {
  const record = state.pending.records.get(id);
  if (record === undefined) return;
  if (record.outcomes > 1) return void state.pending.records.update(id, { outcomes: record.outcomes - 1 });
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
  takeBack(state, record, context, false);
}

const HALF_DONE =
  "its rows stay with its order that stands alone. Place that order in .replied(), once the outcome is 'done'. " +
  'If both should stay, write { keepsRows: true }';

/** An event that `follows` runs where the last change is. */
function takeBack(state: Keeper, record: PendingRecord, context: EventContext, follows: boolean): void {
  const isLacking = (): boolean => zoneHooksOf(context)?.isLacking === true;
  const [guard, left] = [state.zoned.follow(context), new Array<Change>()];
  for (const [at, change] of changesIn(record).toReversed().entries()) {
    if (change.owner > 0) guard?.touches(change.owner);
    // The log will undo the event, and run it again later or elsewhere.
    if (isLacking()) return;
    const isHereNow = (follows && at === 0) || isHere(change, guard, context);
    const why = isHereNow ? putBack(change, record.rule, context) : void left.unshift(change);
    if (why === undefined || isLacking()) continue;
    const what = `its change of ${change.feature}.${change.part} can't go back, because ${why}`;
    report(record, `${what}. Use a t.counter, or undo the change in .reported() or .replied()`, context);
  }
  if (left.length === 0) return close(state, record, context);
  // Only a player's partition can take the record to another zone.
  const player = record.player || record.carrier;
  guard?.touches(player);
  state.pending.records.update(record.id, { player, changes: JSON.stringify(left) });
  // The command's log has each of its things, or knows where it went.
  nestedContextOf(context).emitSurely(
    eventOf(state.pending.feature, 'followed'),
    { id: record.id, player },
    record.log,
  );
}

function close({ pending }: Keeper, { id, owners, log }: PendingRecord, context: EventContext): void {
  pending.records.delete(id);
  if (pending.unlock(id) === owners.length || zoneHooksOf(context) === undefined) return;
  for (const player of new Set(owners))
    nestedContextOf(context).emitSurely(eventOf(pending.feature, 'unlocked'), { id, player }, log);
}

function report({ rule }: PendingRecord, what: string, context: EventContext): void {
  nestedContextOf(context).failed(`${rule} taken back`, new InvalidInputError(`${rule} was refused, but ${what}`));
}
