// The cases of creatures' paths on a level.
import { feature, noise, reject, t, table, takes, tilemaps, world } from '../../src/index.ts';
import { box, hills, levelOf } from '../../test/support/levels.ts';
import type { Ending } from '../../test/support/players.ts';
import { mustEqual } from '../proof.ts';
import { mayGrow, type Scene, scene } from './scene.ts';
import { called, fill, openGame, PART, passing } from './simulated.ts';

const heightAt = (x: number, z: number): number => 2 * Math.sin(x / 7) * Math.cos(z / 9);
const onHills = (x: number, z: number) => ({ x, y: heightAt(x, z), z });

/** A rock stands in each square of 10 m, away from the square's corners. */
async function openHills(squareMetres: number, ending: Ending) {
  const side = 10 * Math.round(Math.sqrt(squareMetres) / 10);
  const rocks = Array.from({ length: (side / 10) ** 2 }, (_, number) => {
    const [column, row] = [number % (side / 10), Math.floor(number / (side / 10))];
    const [x, z] = [10 * column + 3 + (noise(column, row) % 3), 10 * row + 3 + (noise(row, column) % 3)];
    return box({ x: [x, x + 2], y: [-3, 5], z: [z, z + 2] });
  });
  const solids = [hills({ x: [0, side], z: [0, side] }, heightAt), ...rocks];
  const moor = await levelOf({ solids, objects: [{ type: 'spawn', at: onHills(10, 10) }] });
  const goats = feature('regional', {
    maps: tilemaps({ moor }, { start: 'moor' }),
    goats: table({ id: t.id, place: t.place.seen, turnsAt: t.time }).zonedBy('place'),
  })
    .commands({
      walk: takes({ x: t.int, z: t.int }, ({ maps }, { x, z }) => {
        const map = maps.get('moor');
        return maps.walk(map.spawn, map.placeOf(onHills(x, z)), 4) ? null : reject('no-path');
      }),
      breed: takes(PART, ({ goats, maps, now }, { from, count }) => {
        for (let id = from; id < from + count; id++)
          goats.insert({ place: maps.get('moor').spawn, turnsAt: now + (id % 400) });
      }),
    })
    .queries({ walking: ({ goats }) => goats.all().filter(({ place }) => place.way).length })
    .at('goats.turnsAt', ({ goats, maps, now }, { id, place }) => {
      // The target changes before a goat gets there.
      const corner = Math.floor(now / 4_000 + id / 7) % 2;
      const way = maps.walk(place, maps.get('moor').placeOf(onHills(10 + 60 * corner, 20 + 10 * (id % 5))), 2);
      goats.update(id, { place: way ?? place, turnsAt: now + 400 });
    });
  const game = await openGame(world({ goats }), ending, { walking: true });
  return { game, ann: await game.player('ann'), side };
}

const areas = scene('square metres of a level', 10_000, async (size, ending) => {
  const { ann, side } = await openHills(size, ending);
  return { ann, side, check: async () => void (await ann.goats.walk({ x: 20, z: 20 }).orThrow()) };
}).cases({
  'paths: 30 m on a level': called(({ ann }) => ann.goats.walk({ x: 30, z: 30 })),
  'paths: across a level': mayGrow(called(({ ann, side }) => ann.goats.walk({ x: side - 10, z: side - 10 }))),
});

const herds = scene('creatures on a level', 50, async (size, ending) => {
  const { game, ann } = await openHills(10_000, ending);
  await fill(size, ann.goats.breed);
  await game.pass('1 s');
  return { game, ann, check: async () => mustEqual('the walking goats', await ann.goats.walking().orThrow(), size) };
}).cases({
  'creatures: a second on a level': mayGrow(passing('1 s')),
});

export const LEVEL_PATH_SCENES: readonly Scene[] = [areas, herds];
