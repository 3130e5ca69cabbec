// Tells a rule with `{ perRealm: true }` who lives in its shard, and which slots are lent or borrowed.
//
// A realm has one home, so a shard's residents are the realm's players. No rule needs the topology for that.
import type { Residents } from '../partitions/slot-part.ts';
import { unwatched } from '../tables/table-reader.ts';
import type { Shard } from './shard.ts';
import { AWAY_MS } from './letters.ts';

export function residentsOf(shard: Shard): Residents {
  const { away, loans, residents, pledged } = shard.state;
  const awayOrStaked = (player: number) =>
    pledged.get(player)?.features.length ? pledged.get(player) : away.get(player);
  return {
    // A home's `isResident` would ask the ledger, and so count as a use of the player.
    has: (player) => (shard.isHub ? shard.isResident(player) : residents.has(player) || away.has(player)),
    isStranded: (player) => shard.nowMs - (awayOrStaked(player)?.sinceMs ?? Infinity) >= AWAY_MS,
    // A live list must not run again for each loan. It follows only the slots that have rows of its table.
    lent: () => unwatched(() => Array.from(away, ({ copy }) => copy)),
    guests: () => unwatched(() => [...loans].flatMap(({ player, isHere }) => (isHere ? player : []))),
    follow: (player) => void (shard.isHub ? loans : away).has(player),
  };
}
