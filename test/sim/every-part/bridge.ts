// A level whose players arrive on a bridge. Its spawn point lies below, so a lost height shows.
import { feature, type GameMap, takes, type tilemaps } from 'bluemarble';
import { box, levelOf } from '../../support/levels.ts';
import { markOwn, note, zonedMarks } from './marks.ts';

/** Every world with levels has this one. */
export const CLIFFS = 'cliffs';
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

/** A climber who is on the level already must still stand on its bridge. */
export function cliffs(maps: ReturnType<typeof tilemaps>) {
  const cliffs = feature('regional', { maps, marks: zonedMarks() }).commands({
    climb: takes(note, (it, { note }) => {
      const level = it.maps.get(CLIFFS);
      const isThere = it.standsAt && it.maps.of(it.player).name === CLIFFS;
      const hasFallen = isThere && it.maps.distance(it.standsAt, arrivalOn(level)) > BRIDGE_METRES / 2;
      it.move(it.player, arrivalOn(level));
      markOwn(it, note, hasFallen ? 'fell' : 'moved');
    }),
  });
  return { cliffs };
}
