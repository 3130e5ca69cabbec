// The features of this world. The game calls them by the names that they have here: `world.glade.strike(…)`.
import { world } from 'bluemarble';
import { bounties } from './rules/bounties.ts';
import { glade } from './rules/glade.ts';
import { shop } from './rules/shop.ts';

export default world({ glade, bounties, shop }, { stock: [], newPlayers: { gold: 10 } });
