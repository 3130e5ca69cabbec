// Creatures on a map with a door, as a studio's rules move them. `sim/steps/walk-scenario.ts` has the random mazes.
import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import test from 'node:test';
import { feature, placeAt, t, table, takes, tilemaps, world } from 'bluemarble';
import { simulate } from 'bluemarble/test';
import { Random } from '../../src/base/random.ts';
import { randomMaze } from '../support/mazes.ts';
import { TileGround } from '../../src/world/maps/tile-ground.ts';
import { walkOn } from '../../src/world/maps/walks.ts';

const objects = [
  { type: 'spawn', x: 0.5, y: 0.5 },
  { type: 'door', x: 3.5, y: 2.5 },
  { type: 'guard', x: 6.5, y: 0.5 },
];
const rows = ['.~.#...', '...#...', '.......'];

const keep = feature('regional', {
  maps: tilemaps({ hall: { rows, objects }, cellar: { rows } }, { start: 'hall', metresPerTile: 2 }),
  doors: table({ id: t.int.key, place: t.place, isClosed: t.flag.blocks }),
  guards: table({ id: t.int.key, place: t.place, target: t.player.optional, turnsAt: t.time.optional }),
})
  .opened(({ doors, guards }, map) => {
    for (const { id, place } of map.objects('door')) doors.put({ id, place, isClosed: true });
    for (const { id, place } of map.objects('guard')) guards.put({ id, place });
  })
  .commands({
    shout({ guards, player, now }) {
      for (const { id } of guards.all()) guards.update(id, { target: player, turnsAt: now });
    },
    open({ doors }) {
      for (const { id } of doors.all()) doors.update(id, { isClosed: false });
    },
    look: takes({ y: t.int, xs: t.list(t.int, 9) }, ({ maps }, { y, xs }) => {
      const at = (x: number) => maps.get('hall').placeOf({ x: x + 0.5, y: y + 0.5 });
      return xs.map((x) => maps.canSee(at(0), at(x)));
    }),
    cross({ maps, standsAt }) {
      const { spawn } = maps.get('cellar');
      return [maps.canSee(standsAt, spawn), maps.walk(standsAt, spawn, 5) ?? null, maps.canSee(standsAt, undefined)];
    },
  })
  .queries({
    guards: ({ guards, maps, now }) => guards.all().map(({ place }) => maps.at(place).pointOf(placeAt(place, now))),
  })
  .at(
    'guards.turnsAt',
    ({ guards, maps, placeOf, now }, { id, place, target }) =>
      void guards.update(id, { place: maps.walk(place, placeOf(target), 8) ?? place, turnsAt: now + 300 }),
    { locates: (_, { target }) => [target] },
  );

test('a closed door stops a guard and its sight, and an open one lets it walk around the wall', async () => {
  const game = await simulate(world({ keep }, { divisible: false }));
  const ann = await game.player('ann');
  ann.position.enter();
  const guardTiles = async () => (await ann.keep.guards().orThrow()).map(({ x, y }) => [x, y].map(Math.floor));
  await ann.keep.shout().orThrow();
  await game.pass('1 s');
  assert.deepEqual(await guardTiles(), [[6, 0]]);
  assert.deepEqual(await ann.keep.look({ y: 0, xs: [2, 4] }).orThrow(), [true, false], 'over water, and into a wall');
  assert.deepEqual(await ann.keep.look({ y: 2, xs: [3, 4] }).orThrow(), [true, false], 'the door, and behind it');
  assert.deepEqual(await ann.keep.cross().orThrow(), [false, null, false]);

  await ann.keep.open().orThrow();
  assert.deepEqual(await ann.keep.look({ y: 2, xs: [4] }).orThrow(), [true]);
  await game.pass('4 s');
  assert.deepEqual(await guardTiles(), [[0, 0]]);
  game.check();
});

test('walks never change, and wrong arguments get a sentence', () => {
  const digest = createHash('sha256');
  for (let seed = 1; seed <= 20; seed++) {
    const { map, closed, anywhere } = randomMaze(new Random(`pinned walks ${seed}`));
    const grounds = { mapAt: () => ({ ground: new TileGround({ tiles: map, closed }) }) };
    for (let count = 1; count <= 20; count++)
      digest.update(JSON.stringify([walkOn(grounds, anywhere(), anywhere(), { speed: count / 4, nowMs: 7 })]));
  }
  assert.equal(digest.digest('hex').slice(0, 16), 'c3dd0fb3e68dad0e', 'stored worlds would replay differently');
  const [nowhere, place] = [{ mapAt: () => undefined }, { lat: 0, lon: 0 }];
  assert.throws(() => walkOn(nowhere, place, place, { speed: 0, nowMs: 0 }), /0 is no speed/);
  assert.throws(() => walkOn(nowhere, place, { x: 1, y: 1 } as never, { speed: 1, nowMs: 0 }), /map\.placeOf/);
});
