// The cases of rules on a level: sight, rays, paths and moves, among a growing number of doors.
import { feature, reject, t, table, takes, tilemaps, world } from '../../src/index.ts';
import { SAMPLE_POINTS, sampleLevel } from '../../test/support/levels.ts';
import { mustEqual } from '../proof.ts';
import { type Scene, scene } from './scene.ts';
import { called, openGame } from './simulated.ts';

const { field, upstairs, onBridge } = SAMPLE_POINTS;

/** The added doors stand in rows of 100, south of the ground. */
async function keepWith(count: number) {
  const level = await sampleLevel();
  const added = Array.from({ length: count }, (_, at) => {
    const point = { x: 3 * (at % 100), y: 0, z: 30 + 3 * Math.floor(at / 100) };
    return { id: 100 + at, name: '', type: 'door', properties: {}, ...point };
  });
  const maps = tilemaps({ keep: { ...level, objects: [...level.objects, ...added] } }, { start: 'keep' });
  return feature('regional', { maps, doors: table({ id: t.int.key, place: t.place, isClosed: t.flag.blocks }) })
    .opened(({ doors }, map) => {
      for (const { id, place } of map.objects('door')) doors.put({ id, place, isClosed: true });
    })
    .commands({
      look({ maps: all }) {
        const { spawn, placeOf } = all.get('keep');
        for (let look = 0; look < 100; look++) if (!all.canSee(spawn, placeOf(field))) return reject('hidden');
      },
      shoot({ maps: all }) {
        const { spawn } = all.get('keep');
        for (let z = 0; z < 100; z++) if (!all.ray(spawn, { x: 100, y: 0, z }, { metres: 30 })) return reject('no-ray');
      },
      walk({ maps: all }) {
        const { spawn, placeOf } = all.get('keep');
        return all.walk(spawn, placeOf(upstairs), 4) ? null : reject('no-path');
      },
      hop: takes({}, (call) => call.move(call.player, call.maps.get('keep').placeOf(onBridge))),
    })
    .queries({ doors: ({ doors }) => doors.count });
}

const doors = scene('doors of a level', 300, async (size, ending) => {
  const game = await openGame(world({ keep: await keepWith(size) }), ending);
  const ann = await game.player('ann');
  return { ann, check: async () => mustEqual('the doors', await ann.keep.doors().orThrow(), size + 1) };
}).cases({
  'levels: 100 looks': called(({ ann }) => ann.keep.look()),
  'levels: 100 rays of 30 m': called(({ ann }) => ann.keep.shoot()),
  'levels: a path upstairs': called(({ ann }) => ann.keep.walk()),
  'levels: move a player': called(({ ann }) => ann.keep.hop({})),
});

export const LEVEL_SCENES: readonly Scene[] = [doors];
