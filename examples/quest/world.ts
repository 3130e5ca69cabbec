// The game's features. Clients call them by the names that they have here: `me.field.attack(…)`.
import { world } from 'bluemarble';
import { chat } from 'bluemarble/stock';
import { dungeon, party } from './rules/dungeon.ts';
import { field } from './rules/field.ts';
import { heroes } from './rules/heroes.ts';
import { ladder } from './rules/ladder.ts';
import { market } from './rules/market.ts';
import { places } from './rules/places.ts';
import { shop, vendor } from './rules/shop.ts';

export default world(
  { heroes, shop, market, ladder, places, field, vendor, dungeon },
  { stock: [party, chat], newPlayers: { gold: 60, items: ['dagger', 'flask'] } },
);
