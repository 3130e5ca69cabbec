// A world whose accounts have three characters. `one-character-world.ts` is the same without that option.
import { world } from 'bluemarble';

export default world({}, { stock: [], characters: 3, newPlayers: { gold: 10 } });
