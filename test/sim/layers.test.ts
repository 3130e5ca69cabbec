// A studio's layer reaches the players of `simulate`, with and without `walking`.
import assert from 'node:assert/strict';
import test from 'node:test';
import { feature, layer, t, takes, tilemaps, world } from 'bluemarble';
import { simulate } from 'bluemarble/test';
import { untilNight } from '../support/nightly.ts';

const objects = [{ type: 'spawn', x: 1.5, y: 1.5 }];
const small = { rows: ['.....', '.....', '....#'], objects };
const point = { x: t.int(0, 16_383), y: t.int(0, 16_383) };
const AHEAD = { x: 3, y: 1 };
const FAR = { x: 16_000, y: 16_000 };

/** Trees stand in the row `treesAt`. */
function isleWith(treesAt: number) {
  const isle = { width: 16_384, height: 16_384, objects };
  const maps = tilemaps({ isle, town: small, cave: small }, { start: 'isle', instanced: ['cave'] });
  const land = layer(
    { ore: t.int(0, 9).default(7), kind: t.word('grass', 'tree', 'wall').seen },
    {
      generate: ({ y }) => ({ kind: y === treesAt ? 'tree' : 'grass' }),
      blocks: { steps: { kind: ['tree', 'wall'] } },
    },
  );
  const home = feature('regional', { maps, land }).commands({
    build: takes({ ...point, map: t.int(1, 2 ** 31) }, (call, at) => void call.land.set(at, { kind: 'wall' })),
    leap: takes(point, (call, to) => void call.move(call.player, call.maps.get('isle').placeOf(to))),
    descend(call) {
      const cave = call.maps.open('cave', { lastsMs: 600_000 });
      if (cave !== undefined) call.move(call.player, cave.placeOf({ x: 1.5, y: 1.5 }));
    },
  });
  return world({ home }, { stock: [] });
}

for (const walking of [false, true]) {
  test(
    `${walking ? 'walking' : 'placed'} players see layers through teleports, instances, zones, failover and a publish`,
    { skip: walking && untilNight },
    async () => {
      const game = await (walking ? simulate(isleWith(9), { walking }) : simulate(isleWith(9)));
      const ann = await game.player('ann');
      await ann.position.enter();
      const land = ann.position.layer('home.land');
      const kinds = async (...tiles: (typeof FAR)[]): Promise<('grass' | 'tree' | 'wall' | undefined)[]> => {
        await game.pass('1 s');
        return tiles.map((tile) => land.get(tile)?.kind);
      };
      const build = (at: typeof FAR) => ann.home.build({ ...at, map: ann.position.map?.id ?? 0 }).orThrow();
      assert.deepEqual(land.get({ x: 5, y: 9 }), { kind: 'tree' });
      // @ts-expect-error Players get only the seen columns.
      assert.equal(land.get(AHEAD)?.ore, undefined);
      // @ts-expect-error The world has no such layer.
      assert.equal(ann.position.layer('home.maps').get(AHEAD), undefined);
      for (const at of [AHEAD, FAR]) await build(at);
      assert.deepEqual(await kinds(AHEAD, FAR), ['wall', undefined]);
      assert.deepEqual([ann.position.map?.isFree(AHEAD), ann.position.map?.areas.length], [false, 16]);
      await ann.home.leap({ x: 16_002, y: 16_000 }).orThrow();
      assert.deepEqual(await kinds(AHEAD, FAR), [undefined, 'wall']);
      await ann.home.descend().orThrow();
      assert.deepEqual(await kinds(AHEAD, FAR), ['grass', undefined]);
      await ann.home.leap({ x: 1, y: 1 }).orThrow();
      const zone = await game.split('eu', { map: 'isle' });
      await game.pass('1 s');
      await build({ x: 4, y: 1 });
      assert.deepEqual(await kinds(AHEAD, { x: 4, y: 1 }), ['wall', 'wall']);
      await game.merge(zone);
      game.kill('primary of eu');
      await game.heal();
      await game.pass('3 s');
      await build({ x: 5, y: 1 });
      assert.deepEqual(await kinds(AHEAD, { x: 4, y: 1 }, { x: 5, y: 1 }), ['wall', 'wall', 'wall']);
      await game.publish(isleWith(8));
      assert.deepEqual(await kinds(AHEAD, { x: 5, y: 8 }, { x: 5, y: 9 }), ['wall', 'tree', 'grass']);
    },
  );
}

test('a path goes around a wall that is built on it, and no tile flickers while the map changes zones', async () => {
  const game = await simulate(isleWith(9), { walking: true });
  const ann = await game.player('ann', 'asia');
  await ann.position.enter().orThrow();
  const heard: unknown[] = [];
  ann.position.on((motion) => void (['tiles', 'correction'].includes(motion.kind) && heard.push(motion)));
  const goal = { x: 6.5, y: 1.5 };
  ann.position.walkTo(goal, 50);
  await ann.home.build({ ...AHEAD, map: ann.position.map?.id ?? 0 }).orThrow();
  await game.pass('1 s');
  while (ann.position.walkTo(goal, 100) === 'walking') {
    assert.ok(ann.position.map?.isFree(ann.position.point ?? FAR));
    await game.pass('100 ms');
  }
  await game.merge(await game.split('eu', { map: 'isle' }));
  await game.pass('1 s');
  assert.deepEqual(
    [ann.position.point, heard],
    [goal, [{ kind: 'tiles', loaded: [], changed: [AHEAD], forgotten: [] }]],
  );
  assert.equal(ann.position.walkTo({ x: 1.5, y: 12.5 }, 100), 'no-way');
});

test("a player gets a world's first layer from a publish", { skip: untilNight }, async () => {
  const maps = tilemaps({ town: small }, { start: 'town' });
  const land = layer(
    { isWet: t.flag.seen },
    { generate: ({ x }) => ({ isWet: x === 3 }), blocks: { steps: { isWet: [true] } } },
  );
  const options = { stock: [] } as const;
  const game = await simulate(world({ home: feature('regional', { maps }) }, options), { walking: true });
  const ann = await game.player('ann');
  await ann.position.enter().orThrow();
  await game.publish(world({ home: feature('regional', { maps, land }) }, options));
  await game.pass('5 s');
  assert.deepEqual(
    [AHEAD, { x: 2, y: 1 }].map((at) => ann.position.map?.isFree(at)),
    [false, true],
  );
});
