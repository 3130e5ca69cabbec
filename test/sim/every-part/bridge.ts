// A level whose players arrive on a bridge. Its spawn point lies below, so a lost height shows.
import type { GameMap } from 'bluemarble';
import { box, levelOf } from '../../support/levels.ts';

export const BRIDGE_METRES = 3;

export const BRIDGE = await levelOf({
  solids: [box({ x: [0, 6], y: [-1, 0], z: [0, 6] }), box({ x: [0, 6], y: [2.8, BRIDGE_METRES], z: [1, 5] })],
  objects: [
    { type: 'spawn', at: { x: 3, y: 0, z: 3 } },
    { type: 'arrival', at: { x: 3, y: BRIDGE_METRES, z: 3 } },
  ],
});

export function arrivalOn(map: GameMap): GameMap['spawn'] {
  return map.objects('arrival')[0]?.place ?? map.spawn;
}
