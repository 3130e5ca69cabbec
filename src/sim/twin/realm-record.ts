// Notes who lived in the realm of a rule with `perRealm`, so that the whole log lists the same players' rows.
//
// `divided-log.ts` calls it. The whole log has the rows of all realms, and picks this realm's by their owners. It takes
// only the lent slots from the divided world, because a list shows those as they left.
import type { HomeLog } from '../../world/homes/home-log.ts';
import { homeHooksOf } from '../../world/division/home-hooks.ts';
import type { Residents } from '../../world/partitions/slot-part.ts';
import type { RuleContext } from './rule-run.ts';
import { residentsOf } from '../../world/homes/residents.ts';

/** Returns `undefined` in a log without homes. */
export function recordedRealm(context: RuleContext): Residents | undefined {
  const shard = (homeHooksOf(context) as HomeLog | undefined)?.shard;
  if (shard === undefined) return undefined;
  const { isHub, state, shards } = shard;
  const playersIn = (rows: Iterable<{ readonly player: number }>) => new Set(Array.from(rows, ({ player }) => player));
  const lent = Array.from(state.away, ({ copy }) => copy);
  // The hub lists those who live elsewhere.
  const [named, away] = [playersIn(isHub ? shards.tables.homes : state.residents), playersIn(lent)];
  const has = (player: number): boolean => named.has(player) !== isHub;
  const stranded = new Set([...away].filter((player) => residentsOf(shard).isStranded?.(player)));
  return {
    has,
    isStranded: (player) => stranded.has(player),
    lent: () => lent,
    guests(table) {
      const owners = new Set(Array.from(table, (row) => row[table.plan.owner ?? ''] as number));
      return [...owners].filter((player) => !has(player) || away.has(player));
    },
    follow() {},
  };
}
