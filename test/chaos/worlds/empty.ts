// A world without any feature. Its players only read their holdings.
import { world } from 'bluemarble';
import type { NextAction } from 'bluemarble/feature';

export const nextAction: NextAction = () => ({ call: 'holdings.mine', args: null });

export default world({}, { stock: [], newPlayers: { gold: 0, items: [] } });
