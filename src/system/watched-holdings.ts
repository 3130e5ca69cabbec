// Lets players watch `holdings.mine`.
//
// `holdings.ts` and `item-holdings.ts` add these queries, which only gateways ask. Each shard answers for the players who live in it.
import { type Decision, done, rejected } from '../base/errors.ts';
import type { GroupRefusal } from '../wire/calls/command.ts';
import { ELSEWHERE } from '../wire/economy/journeys.ts';
import type { LookResult } from '../wire/clients/live-queries.ts';
import { decodeWith, encodeWith, type Schema } from '../wire/schema.ts';
import type { Query } from '../world/core/feature.ts';
import { ItemLedger } from '../world/ledger/item-ledger.ts';
import type { Ledger } from '../world/ledger/ledger.ts';
import { homeElsewhere, Shards } from '../world/shards/state.ts';
import { watchQueries } from '../world/watched/watch-queries.ts';

/** `read` answers `holdings.mine`, and `schema` describes that answer. */
export function watchedHoldings<View, State extends Ledger>(
  schema: Schema<View>,
  read: (ledger: State, player: number) => Decision<View, string>,
): Readonly<Record<string, Query<State>>> {
  const lookedAt = (ledger: State, player: number): LookResult => {
    const result = read(ledger, player);
    const about = { isOwn: true, isTimed: false, reads: [], isList: false };
    if (result.kind === 'rejected') return { ...about, refused: { reason: result.reason, detail: null }, rows: [] };
    return { ...about, refused: null, rows: [JSON.stringify(decodeWith(schema, encodeWith(schema, result.value)))] };
  };
  return watchQueries<State>({
    // The shards' tables share the ledger's undo log. So a new home, or goods that are locked elsewhere, count too.
    partsOf: ({ undoLog }) => new Map([['ledger', { undoLog, readsTables: true }]]),
    rulesOf: (ledger) => (ledger instanceof ItemLedger ? ledger.catalogue : ledger),
    look(ledger, { player, call }, { here }, tracked) {
      if (call !== 'mine') return rejected('unknown-call' satisfies GroupRefusal) as Decision<never, never>;
      const { others } = ledger;
      const home =
        here?.hub !== undefined && others instanceof Shards
          ? tracked(() => homeElsewhere(others, player, here))
          : undefined;
      if (home !== undefined) return rejected(ELSEWHERE, String(home)) as Decision<never, never>;
      return done(tracked(() => lookedAt(ledger, player)));
    },
  });
}
