// The feature `$contents`, which sends regions the contents of their bags, and then the outcomes of their orders.
//
// It runs in the shard that keeps those bags. `goods-feature.ts` notes here what each region is owed.
// 1. It reads bags at the end of an entry, so many orders for one bag cause one copy.
// 2. Any other change, such as staff's undo, goes to the log that made the bag. That log knows where the row is.
// 3. Versions grow with the log's time, so they survive an accepted loss.
// 4. Only a bag's keeper sends its contents. While the hub has borrowed the bag, its contents and outcomes wait.
import { asciiEscaped } from '../../../base/ascii-escaped.ts';
import { bagOf, isBagNumber, logOfBag } from '../../../wire/economy/bags.ts';
import {
  CONTENTS,
  contentsSent,
  decided,
  decidedInHub,
  endedInHub,
  expectedEnded,
  joinedOrder,
  NAME_CHARACTERS_MAX,
  type OrderOutcome,
  outcome,
  PIECE_CHARACTERS_MAX,
} from '../../../wire/economy/orders.ts';
import { integer, text } from '../../../wire/schema.ts';
import {
  type EntryContext,
  type EventContext,
  type Feature,
  type NeededStates,
  taker,
} from '../../../world/core/feature.ts';
import { isIdle, vouched } from '../../../world/core/idle-promise.ts';
import { type ItemLedger, itemLedgerOf } from '../../../world/ledger/item-ledger.ts';
import { nestedContextOf } from '../../../world/core/nested-context.ts';
import { hasSpareRoom } from '../../../world/visits/spare-room.ts';
import { createTable, ofTables, withLaterTables } from '../../../world/tables/of-tables.ts';
import type { Table } from '../../../world/tables/table.ts';
import { readItems } from '../../goods/item-holdings.ts';
import { homeHooksOf } from '../../../world/division/home-hooks.ts';
import { serialAfter } from '../../../world/core/serials.ts';
import type { Probe } from '../../../world/rewinds/outcome-probes.ts';
import type { FeatureState } from '../../core/feature-state.ts';

/** News that nobody waits for is tried again after this time, while the region's outbox is full. */
const WAIT_MS = 3_000;
const NEWS_PER_ENTRY_MAX = 256;
/** Stands for the time of a row that waits for its bag. */
const ON_RETURN: number = Number.MAX_SAFE_INTEGER;

const count = integer(0, Number.MAX_SAFE_INTEGER);
const HIDDEN = { told: [], isFrozen: false } as const;

/** The tables share the ledger's undo log, so each change of goods wakes this feature. */
function create(needed: NeededStates) {
  const ledger = itemLedgerOf(needed);
  const { undoLog } = ledger;
  // A row with `finished` orders has an `atMs` of 0, and goes out in its own entry. Any other row is news.
  const columns = { bag: count, log: count, finished: count, atMs: count };
  const owed = createTable(
    { ...HIDDEN, name: 'owed', columns, key: ['bag', 'log'], by: ['bag'], ordered: ['atMs'] },
    undoLog,
  );
  const outcomes = createTable(
    { ...HIDDEN, name: 'outcomes', columns: { id: count, log: count, outcome }, key: 'id' },
    undoLog,
  );
  const versions = createTable(
    { ...HIDDEN, name: 'versions', columns: { id: count, last: count }, key: 'id' },
    undoLog,
  );
  // These orders wait for the rest of their set, which is in the same outbox or waits for a shard.
  const waiting = { id: text(0, NAME_CHARACTERS_MAX), at: count, order: joinedOrder };
  const gathered = createTable(
    { ...HIDDEN, name: 'gathered', columns: waiting, key: ['id', 'at'], by: ['id'] },
    undoLog,
  );
  // These outcomes wait for a bag that is on loan. Each belongs to an open order, and regions limit those.
  const late = { bag: count, at: count, log: count, outcome };
  const delayed = createTable({ ...HIDDEN, name: 'delayed', columns: late, key: ['bag', 'at'], by: ['bag'] }, undoLog);
  return {
    ledger,
    undoLog,
    gathered,
    delayed,
    later: [gathered, delayed] as readonly unknown[] as readonly Table[],
    owed,
    outcomes,
    versions,
    tables: [owed, outcomes, versions] as readonly unknown[] as readonly Table[],
  };
}
export type Contents = ReturnType<typeof create>;

const { save, load } = withLaterTables<Contents>(
  {
    ...ofTables(create),
    // The usual `load` would make the ledger's undo log collect rows for the archive.
    *load(reader, needed) {
      const state = create(needed);
      for (const table of state.tables) yield* table.load(reader);
      return state;
    },
  },
  ({ later }) => later,
);

export function contentsFeature(): Feature<Contents> {
  return vouched<Feature<Contents>>({
    name: CONTENTS,
    promise: 'linearizable',
    version: 1,
    isCache: true,
    needs: ['holdings'],
    commands: {},
    queries: {},
    events: [
      taker(decidedInHub, (state: Contents, sent, context) =>
        oweOutcome(state, sent, { ...context, origin: sent.log }),
      ),
      taker(endedInHub, (state: Contents, sent, context) => endSet(state, sent, { ...context, origin: sent.log })),
    ],
    create,
    advance() {},
    after(state, context) {
      markChanged(state, context);
      if (state.owed.size + state.outcomes.size > 0) sendOwed(state, context);
    },
    due({ owed, outcomes }) {
      const atMs = outcomes.size > 0 ? 0 : owed.first('atMs')?.atMs;
      return atMs === ON_RETURN ? undefined : atMs;
    },
    [isIdle]: () => true,
    undoLog: ({ ledger }) => ledger.undoLog,
    tables: ({ tables, later }) => [...tables, ...later],
    save,
    load,
  });
}

/** Takes the state of `$goods`. */
export function contentsIn({ parts }: FeatureState): Contents {
  return (parts['regions'] as { readonly contents: Contents }).contents;
}

/** Ends one open order of each bag. The log that sent it gets the bags' contents, and then the outcome. */
export function oweOutcome(
  state: Contents,
  { by, isAwaited, report, bags, refusal }: OrderOutcome,
  context: EventContext,
): void {
  const [{ owed, outcomes }, { origin: log }] = [state, context];
  const [ended, keeper] = [{ by, isAwaited, report, bags, refusal }, otherKeeperOf(state, log)];
  if (keeper !== undefined) return nestedContextOf(context).emitSurely(decidedInHub, { ...ended, log }, keeper);
  for (const bag of bags) {
    const row = { bag, log, finished: 1, atMs: 0 };
    owed.put({ ...row, finished: 1 + (owed.get(owed.keyOf(row))?.finished ?? 0) });
  }
  if (isAwaited || report !== null) outcomes.insert({ id: outcomes.size, log, outcome: ended });
}

/** Tells the origin that all later contents of the bag show the outcome of this set. */
export function endSet(
  state: Contents,
  { bag, id }: { readonly bag: number; readonly id: string },
  context: EventContext,
): void {
  const [{ emitSurely }, { origin: log }] = [nestedContextOf(context), context];
  const keeper = otherKeeperOf(state, log);
  if (keeper === undefined) emitSurely(expectedEnded, { bag, id, version: state.versions.get(0)?.last ?? 0 }, log);
  else emitSurely(endedInHub, { bag, id, log }, keeper);
}

/** Sends what has waited for a bag. The hub may have changed it without an order, so its region gets news otherwise. */
export function noteReturn({ ledger: { guard }, owed, delayed, outcomes }: Contents, bag: number): void {
  if (guard?.isKeeper !== true) return;
  const waiting = owed.by('bag', bag);
  for (const row of waiting.length > 0 ? waiting : [{ bag, log: logOfBag(bag), finished: 0 }])
    owed.put({ ...row, atMs: row.finished > 0 ? 0 : guard.nowMs });
  if (delayed.count('bag', bag) === 0) return;
  // They were decided before the outcomes of this entry.
  const all = [...delayed.by('bag', bag).toSorted((one, other) => one.at - other.at), ...outcomes];
  for (const row of delayed.by('bag', bag)) delayed.delete(delayed.keyOf(row));
  for (const [id, row] of all.entries()) outcomes.put({ id, log: row.log, outcome: row.outcome });
}

/** Lists the outcomes that wait here for a probe's logs. They have no IDs, so the probe waits until none is left. */
export function delayedFor({ delayed, outcomes }: Contents, { stops }: Probe): readonly number[] {
  return [...delayed, ...outcomes].some((row) => stops.some(({ log }) => log === row.log)) ? [0] : [];
}

/** Returns `undefined` if this shard keeps the log's bags. */
function otherKeeperOf({ ledger: { guard } }: Contents, log: number): number | undefined {
  return guard?.shard === 0 ? guard.keeperOf(log) : undefined;
}

function isLent({ ledger: { guard } }: Contents, bag: number): boolean {
  return guard?.isKeeper === true && !guard.holds(bag);
}

function markChanged(state: Contents, { here, nowMs }: EntryContext): void {
  const { ledger, owed } = state;
  const mark = (bag: number): void => {
    if (!isBagNumber(bag) || owed.count('bag', bag) > 0) return;
    const log = logOfBag(bag);
    if (otherKeeperOf(state, log) !== undefined) return;
    if (log !== here.number && homeHooksOf({ here })?.isShard(log) !== true)
      owed.insert({ bag, log, finished: 0, atMs: nowMs });
  };
  for (const { from, to } of ledger.moves) {
    mark(from);
    mark(to);
  }
}

function sendOwed(state: Contents, context: EntryContext): void {
  const [{ owed, outcomes, versions, delayed }, { nowMs }] = [state, context];
  const { emitSurely } = nestedContextOf(context);
  const news = owed.inOrder('atMs', { from: 1, below: nowMs + 1, max: NEWS_PER_ENTRY_MAX });
  for (const row of [...owed.inOrder('atMs', { below: 1 }), ...news]) {
    const { bag, log, finished } = row;
    if (isLent(state, bag) || (finished === 0 && !hasSpareRoom(context, log))) {
      owed.put({ ...row, atMs: isLent(state, bag) ? ON_RETURN : nowMs + WAIT_MS });
      continue;
    }
    const version = serialAfter(versions.get(0)?.last ?? 0, nowMs);
    versions.put({ id: 0, last: version });
    const pieces = piecesOf(state.ledger, bag);
    for (const [at, json] of pieces.entries())
      emitSurely(contentsSent, { bag, version, finished: at === 0 ? finished : 0, at, of: pieces.length, json }, log);
    owed.delete(owed.keyOf(row));
  }
  for (const row of [...outcomes]) {
    const bag = row.outcome.bags.find((each) => isLent(state, each));
    if (bag === undefined) emitSurely(decided, row.outcome, row.log);
    else delayed.insert({ bag, at: delayed.count('bag', bag), log: row.log, outcome: row.outcome });
    outcomes.delete(row.id);
  }
}

function piecesOf(ledger: ItemLedger, bag: number): readonly string[] {
  const held = ledger.isFilled(bag) ? readItems(ledger).of(bagOf(bag, 1)) : undefined;
  if (held === undefined) return [''];
  const json = JSON.stringify({ ...held, items: held.items.map(({ id, kind, props }) => ({ id, kind, props })) });
  // Escapes give each character one byte, and no piece ends inside a surrogate pair.
  const ascii = asciiEscaped(json);
  return Array.from({ length: Math.ceil(ascii.length / PIECE_CHARACTERS_MAX) }, (_none, at) =>
    ascii.slice(at * PIECE_CHARACTERS_MAX, (at + 1) * PIECE_CHARACTERS_MAX),
  );
}
