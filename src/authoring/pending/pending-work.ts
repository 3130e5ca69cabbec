// Runs the regional rules without a caller, in worlds with orders or requests: such as timers, turns and handlers.
// Staff's commands come here too, because they only wait.
//
// 1. A refusal of their orders takes most kinds back. A timer or a handler then runs again after a minute, as in the economy.
// 2. One that would build on an unpaid change is undone, and runs again soon.
import { octetText } from '../../base/bytes.ts';
import type { Decision } from '../../base/errors.ts';
import { encodeEvent } from '../../wire/events/events.ts';
import { isRetry } from '../../world/core/events.ts';
import type { EventContext } from '../../world/core/feature.ts';
import { isRevised } from '../../world/core/revision.ts';
import { RejectedEvent } from '../../world/core/skipped-events.ts';
import { type Entry, type RuleOptions, runRule } from '../core/entry.ts';
import type { DueRow } from '../core/due-rows.ts';
import type { FeatureState } from '../core/feature-state.ts';
import { type HandledEvent, playerIn } from '../events/rejected-events.ts';
import { type Described, optionsOf } from '../core/described.ts';
import { reading } from '../core/read-watch.ts';
import type { Row } from '../core/rows.ts';
import type { Table } from '../../world/tables/table.ts';
import { nameOfSubject, subjectOf } from './changes.ts';
import { authorsOfEvent } from './erased-changes.ts';
import type { WithHeldOptions } from './held-calls.ts';
import { type DueCall, UNPAID_MS, WAITS_FOR_ROWS, type WithPendingWork } from '../core/unpaid-waits.ts';
import { lockersIn, PendingRule } from './pending-rule.ts';
import { unchangedRow, type Write } from './rule-writes.ts';

type Work = (context: object) => unknown;
type InWorld = Described & { readonly hasOutcomes?: boolean };

/** Only a studio's regional rules can meet an unpaid change. */
export function meetsUnpaid({ name, plan, hasOutcomes }: InWorld): boolean {
  return hasOutcomes === true && plan.guarantee === 'regional' && plan.isStock !== true && !name.startsWith('$');
}

/** Returns whether the rule can neither cause nor meet an unpaid change now. */
function isPlain({ call }: FeatureState, entry: Entry): boolean {
  return (call.orders === undefined && lockersIn(entry).length === 0) || !isRevised(entry.here, 'rows-taken-back');
}

export type RunHandler = (
  state: FeatureState,
  context: EventContext,
  work: Work,
  handled: HandledEvent,
) => Decision<unknown> | RejectedEvent;

export function pendingHandler(taker: string, options: RuleOptions): RunHandler {
  return (state, context, work, handled) => {
    if (isPlain(state, context)) return runRule(state, context, options, work);
    const [player, [keeper]] = [playerIn(handled), lockersIn(context)];
    // A player's later events stay behind one that waits.
    const line = `events of ${player} for ${taker}`;
    const behindMs = keeper?.pausedUntilMs(line) ?? 0;
    if (behindMs > context.nowMs) return RejectedEvent.until(behindMs, player);
    const rule = new PendingRule(state, context, false);
    const decision = rule.runOrWait(options, work);
    if (decision === WAITS_FOR_ROWS) {
      keeper?.pause(line, 0, context.nowMs + UNPAID_MS);
      return RejectedEvent.until(context.nowMs + UNPAID_MS, player);
    }
    if (decision.kind !== 'done' || rule.outstanding === undefined) return decision;
    const body = octetText(encodeEvent(handled.event, handled.value));
    const taken = { event: handled.event.name, origin: context.origin, taker, body, player, isRetry: isRetry(context) };
    rule.keep(options.at, rule.changed(), { kind: 'event', ...taken, authors: authorsOfEvent(handled) });
    return decision;
  };
}

export function pendingWork(o: InWorld, state: FeatureState): WithPendingWork & Partial<WithHeldOptions> {
  if (!meetsUnpaid(o)) return {};
  return {
    heldOptions: { ...optionsOf(o, o.name), findings: undefined, staysHere: true },
    runDue: (entry, options, due) => runDue(state, entry, options, due),
    runOther(entry, options, work, waiting) {
      if (isPlain(state, entry)) return runRule(state, entry, options, work);
      const rule = new PendingRule(state, entry, false);
      const decision = rule.runOrWait(options, work, waiting);
      if (decision.kind === 'done' && rule.outstanding !== undefined) rule.keep(options.at, rule.changed());
      return decision;
    },
  };
}

function runDue(state: FeatureState, entry: Entry, options: RuleOptions, task: DueCall): Decision<unknown> {
  const { due, isTimer, run } = task;
  if (isPlain(state, entry)) return runRule(state, entry, options, (given) => run(given, due.row));
  const rule = new PendingRule(state, entry, false);
  const decision = rule.runOrWait(options, (given) => run(given, reading.watch ? watched(state, due) : due.row));
  if (decision.kind !== 'done' || rule.outstanding === undefined) return decision;
  const [stored, column] = placeOf(state, due);
  if (!isTimer) {
    const own = nameOfSubject(stored.name, due.key);
    const writes = rule
      .changed()
      .map((write) => (subjectOf(write.change) === own ? withoutTime(write, column) : write));
    rule.keep(options.at, writes);
    return decision;
  }
  // The timer's own row must be among the changes, because it says where the timer runs again.
  const all = [...unchangedRow(state, stored, due.row), ...rule.changed()];
  const writes = [...new Map(all.map((write) => [subjectOf(write.change), write])).values()];
  rule.keep(
    options.at,
    writes.map((write, place) => (place === 0 ? { ...write, change: { ...write.change, due: column } } : write)),
  );
  return decision;
}

function placeOf({ tables }: FeatureState, { at }: DueRow): readonly [table: Table<Row>, column: string] {
  const [part, column = ''] = at.split('.');
  return [tables.find(({ name }) => name.endsWith(`.${part}`)) as Table<Row>, column];
}

/** The rule gets its row without a read, and runs because of one column. */
function watched(state: FeatureState, due: DueRow): Row {
  const [stored, column] = placeOf(state, due);
  const row = reading.watch?.gives(stored, due.row) ?? due.row;
  reading.watch?.startsAt(stored, due.key, column);
  return row;
}

/** A refused turn keeps its next time. Otherwise the creature would repeat it at once. */
function withoutTime({ change, uses }: Write, column: string): Write {
  const { before, after } = change;
  if (before === null || after === null || typeof before[column] !== 'number') return { change, uses };
  return { change: { ...change, before: { ...before, [column]: after[column] } }, uses };
}
