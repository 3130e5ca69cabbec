// The feature `$contents`, which sends regions the contents of their bags, and then the outcomes of their orders.
//
// It runs in the economy's hub, which has all bags. `goods-feature.ts` notes here what each region is owed.
// 1. It reads bags at the end of an entry, so many orders for one bag cause one copy.
// 2. Any other change, such as staff's undo, goes to the log that made the bag. That log knows where the row is.
// 3. Versions grow with the log's time, so they survive an accepted loss.
import { asciiEscaped } from '../../../base/ascii-escaped.ts';
import { bagOf, isBagNumber, logOfBag } from '../../../wire/economy/bags.ts';
import {
  CONTENTS,
  contentsSent,
  decided,
  joinedOrder,
  NAME_CHARACTERS_MAX,
  type OrderOutcome,
  outcome,
  PIECE_CHARACTERS_MAX,
} from '../../../wire/economy/orders.ts';
import { integer, text } from '../../../wire/schema.ts';
import type { EntryContext, Feature, NeededStates } from '../../../world/core/feature.ts';
import { isIdle, vouched } from '../../../world/core/idle-promise.ts';
import { type ItemLedger, itemLedgerOf } from '../../../world/ledger/item-ledger.ts';
import { nestedContextOf } from '../../../world/core/nested-context.ts';
import { hasSpareRoom } from '../../../world/visits/spare-room.ts';
import { createTable, ofTables, withLaterTables } from '../../../world/tables/of-tables.ts';
import type { Table } from '../../../world/tables/table.ts';
import { readItems } from '../../goods/item-holdings.ts';
import { homeHooksOf } from '../../../world/division/home-hooks.ts';
import { serialAfter } from '../../../world/core/serials.ts';

/** News that nobody waits for is tried again after this time, while the region's outbox is full. */
const WAIT_MS = 3_000;
const NEWS_PER_ENTRY_MAX = 256;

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
  return {
    ledger,
    undoLog,
    gathered,
    later: [gathered] as readonly unknown[] as readonly Table[],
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
    events: [],
    create,
    advance() {},
    after(state, context) {
      markChanged(state, context);
      if (state.owed.size + state.outcomes.size > 0) sendOwed(state, context);
    },
    due: ({ owed, outcomes }) => (outcomes.size > 0 ? 0 : owed.first('atMs')?.atMs),
    [isIdle]: () => true,
    undoLog: ({ ledger }) => ledger.undoLog,
    tables: ({ tables, later }) => [...tables, ...later],
    save,
    load,
  });
}

/** Ends one open order of a bag. The log that sent it gets the bag's contents. */
export function oweContents({ owed }: Contents, bag: number, log: number): void {
  const row = { bag, log, finished: 1, atMs: 0 };
  owed.put({ ...row, finished: 1 + (owed.get(owed.keyOf(row))?.finished ?? 0) });
}

export function oweOutcome(state: Contents, { by, isAwaited, report, bags, refusal }: OrderOutcome, log: number): void {
  for (const bag of bags) oweContents(state, bag, log);
  if (isAwaited || report !== null)
    state.outcomes.insert({ id: state.outcomes.size, log, outcome: { by, isAwaited, report, bags, refusal } });
}

function markChanged({ ledger, owed }: Contents, { here, nowMs }: EntryContext): void {
  const mark = (bag: number): void => {
    if (!isBagNumber(bag) || owed.count('bag', bag) > 0) return;
    const log = logOfBag(bag);
    if (log !== here.number && homeHooksOf({ here })?.isShard(log) !== true)
      owed.insert({ bag, log, finished: 0, atMs: nowMs });
  };
  for (const { from, to } of ledger.moves) {
    mark(from);
    mark(to);
  }
}

function sendOwed(state: Contents, context: EntryContext): void {
  const [{ owed, outcomes, versions }, { nowMs }] = [state, context];
  const { emitSurely } = nestedContextOf(context);
  const news = owed.inOrder('atMs', { from: 1, below: nowMs + 1, max: NEWS_PER_ENTRY_MAX });
  for (const row of [...owed.inOrder('atMs', { below: 1 }), ...news]) {
    const { bag, log, finished } = row;
    if (finished === 0 && !hasSpareRoom(context, log)) {
      owed.put({ ...row, atMs: nowMs + WAIT_MS });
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
    emitSurely(decided, row.outcome, row.log);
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
