// The example game, with a counter in a group, in a region and in the CRDT store. `tally-player.ts` counts them up.
import { feature, t, table, world } from 'bluemarble';
import { chat } from 'bluemarble/stock';
import { dungeon, party } from '../../examples/quest/rules/dungeon.ts';
import { field } from '../../examples/quest/rules/field.ts';
import { heroes } from '../../examples/quest/rules/heroes.ts';
import { market } from '../../examples/quest/rules/market.ts';
import { places } from '../../examples/quest/rules/places.ts';
import { season } from '../../examples/quest/rules/season.ts';
import { shop, vendor } from '../../examples/quest/rules/shop.ts';

const columns = { player: t.player.key, count: t.counter };

const grouped = feature('linearizable', { counts: table(columns) }).commands({
  up({ counts, player }) {
    counts.add(player, { count: 1 });
    return counts.get(player)?.count ?? 0;
  },
});
const nearby = feature('regional', { counts: table(columns) }).commands({
  up({ counts, player }) {
    counts.add(player, { count: 1 });
    return counts.get(player)?.count ?? 0;
  },
});
const stored = feature('tunable', { counts: table(columns) }).commands({
  up({ counts, player }) {
    counts.add(player, { count: 1 });
    return counts.get(player)?.count ?? 0;
  },
});

export default world(
  { heroes, shop, market, places, field, vendor, dungeon, grouped, nearby, stored },
  { stock: [party, season, chat], newPlayers: { gold: 60, items: ['dagger', 'flask'] } },
);
