// Lets players watch `holdings.mine` in a world with a catalogue.
//
// `item-holdings.ts` adds these two queries, which only gateways ask. Each shard answers for the players who live in it.
import { type Decision, done, rejected } from '../base/errors.ts';
import type { GroupRefusal } from '../wire/calls/command.ts';
import { ELSEWHERE } from '../wire/economy/journeys.ts';
import { LOOK, look, type LookResult, playerPart, TOUCHED, touched } from '../wire/clients/live-queries.ts';
import { decodeWith, encodeWith, type Schema } from '../wire/schema.ts';
import { type Query, query } from '../world/feature.ts';
import type { ItemLedger } from '../world/ledger/item-ledger.ts';
import { homeElsewhere, Shards } from '../world/shards/state.ts';
import { touchedAfter, type WatchedRows } from '../world/touched-players.ts';

/** `read` answers `holdings.mine`, and `schema` describes that answer. */
export function watchedHoldings<View>(
  schema: Schema<View>,
  read: (ledger: ItemLedger, player: number) => Decision<View, string>,
): Readonly<Record<string, Query<ItemLedger>>> {
  const lookedAt = (ledger: ItemLedger, player: number): LookResult => {
    const result = read(ledger, player);
    const about = { isOwn: true, isTimed: false, reads: [playerPart(player)], isList: false };
    if (result.kind === 'rejected') return { ...about, refused: { reason: result.reason, detail: null }, rows: [] };
    return { ...about, refused: null, rows: [JSON.stringify(decodeWith(schema, encodeWith(schema, result.value)))] };
  };
  return {
    [LOOK]: query('service', look, (ledger: ItemLedger, { player, call }, { here }) => {
      if (call !== 'mine') return rejected('unknown-call' satisfies GroupRefusal) as Decision<never, never>;
      const { others } = ledger;
      const home =
        here?.hub !== undefined && others instanceof Shards ? homeElsewhere(others, player, here) : undefined;
      if (home !== undefined) return rejected(ELSEWHERE, String(home)) as Decision<never, never>;
      return done(lookedAt(ledger, player));
    }) as Query<ItemLedger>,
    [TOUCHED]: query('service', touched, (ledger: ItemLedger, { after }, { order = 0 }) =>
      done(touchedAfter(sourceOf(ledger), after, order)),
    ) as Query<ItemLedger>,
  };
}

/** The shards' tables share the ledger's undo log. So a new home, or goods that are locked elsewhere, count too. */
function sourceOf({ undoLog, catalogue, rows }: ItemLedger): WatchedRows {
  return {
    undoLog,
    rules: catalogue,
    playersOf: (row, table) => [
      table === 'props' ? rows.item(Number(row['id']))?.owner : (row['player'] ?? row['owner']),
    ],
  };
}
