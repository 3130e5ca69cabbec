// The features of this world. Clients call them by the names that they have here: `me.waves.wave()`.
import { world } from 'bluemarble';
import { waves } from './waves.ts';

// To add a ready-made feature, import it from 'bluemarble/stock' and list it: `stock: [chat, mail]`.
// `newPlayers` is the gold and items that each player starts with.
// A `small` world starts with three nodes, and can grow while players play.
export default world({ waves }, { topology: 'small' });
