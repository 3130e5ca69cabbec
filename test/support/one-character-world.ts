// The world of `characters-world.ts`, before it has characters.
import { world } from 'bluemarble';

export default world({}, { stock: [], newPlayers: { gold: 10 } });
