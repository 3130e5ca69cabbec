// A ray ends before walls, thin walls, closed doors and layers, and hits nothing behind them.
import assert from 'node:assert/strict';
import test from 'node:test';
import { feature, layer, t, table, takes, tilemaps, world } from 'bluemarble';
import { simulate } from 'bluemarble/test';

const rows = ['....#...', '....~...', '........', '........', '........', '........'];
const range = { rows, objects: [{ type: 'spawn', x: 0.5, y: 0.5 }] };

function rangeWorld() {
  const edges = { range: [{ x: 4, y: 2, side: 'left', kind: 'wall' }] } as const;
  const archery = feature('regional', {
    maps: tilemaps({ range }, { start: 'range', metresPerTile: 2, edges }),
    doors: table({ id: t.int.key, place: t.place, isClosed: t.flag.blocks }),
    land: layer(
      { kind: t.word('air', 'rock').default('air') },
      { blocks: { steps: { kind: ['rock'] }, sight: { kind: ['rock'] } } },
    ),
  }).commands({
    build({ maps, doors, land }) {
      doors.put({ id: 1, place: maps.get('range').placeOf({ x: 4.5, y: 3.5 }), isClosed: true });
      land.set({ map: 'range', x: 4, y: 4 }, { kind: 'rock' });
    },
    cast: takes(
      { y: t.int, x: t.int, metres: t.int, stops: t.word('sight', 'steps') },
      ({ maps }, { x, y, ...options }) => {
        const at = (column: number) => maps.get('range').placeOf({ x: column, y: y + 0.5 });
        const ray = maps.ray(at(0.5), { x: x - 1, y: 0 }, options);
        const hits = [0.25, 2.5, 4.1].map((column) => ray?.hits(at(column), 1) !== undefined);
        return [Math.round(ray?.metres ?? -1), ray?.isBlocked, ...hits].join();
      },
    ),
    graze: takes({ row: t.int, hundredths: t.int }, ({ maps }, { row, hundredths }) => {
      const { placeOf } = maps.get('range');
      // The ray meets the line x = 4 at a steep angle, a fifth of a tile above the body.
      const ray = maps.ray(placeOf({ x: 3.9, y: row + 0.1 }), { x: 1, y: 3 }, { metres: 12 });
      return ray?.hits(placeOf({ x: hundredths / 100, y: row + 0.6 }), 1) !== undefined;
    }),
    flood({ maps }) {
      for (let count = 0; count < 100_000; count++) maps.ray(maps.get('range').spawn, { x: 1, y: 0 }, { metres: 500 });
    },
  });
  return world({ archery }, { stock: [] });
}

test('a ray stops at each kind of obstacle, and passes water unless it stops with steps', async () => {
  const { archery } = await (await simulate(rangeWorld())).player('ann');
  await archery.build().orThrow();
  const cast = (y: number, stops: 'sight' | 'steps' = 'sight', x = 3) =>
    archery.cast({ x, y, metres: 12, stops }).orThrow();
  const [blocked, free] = ['7,true,false,true,false', '12,false,false,true,true'];
  for (const y of [0, 2, 3, 4]) assert.equal(await cast(y), blocked, `row ${y}`);
  assert.deepEqual([await cast(1), await cast(1, 'steps'), await cast(5)], [free, blocked, free]);
  assert.equal(await cast(5, 'sight', 0), '1,true,true,false,false');
  assert.equal(await cast(5, 'sight', 1), '0,false,false,false,false');
});

test('a ray that ends at an obstacle hits a body that leans against it, and none behind it', async () => {
  const { archery } = await (await simulate(rangeWorld())).player('ann');
  await archery.build().orThrow();
  for (const row of [0, 2, 3, 4]) {
    const graze = (hundredths: number) => archery.graze({ row, hundredths }).orThrow();
    assert.deepEqual([await graze(398), await graze(402), await graze(340)], [true, false, false], `row ${row}`);
  }
});

test('rays count as steps, and have a longest length', async () => {
  const failure = (metres?: number) =>
    simulate(rangeWorld(), {}, async (game) => {
      const { archery } = await game.player('ann');
      await (metres === undefined ? archery.flood() : archery.cast({ x: 2, y: 0, metres, stops: 'sight' }));
    });
  await assert.rejects(failure(), /steps/);
  await assert.rejects(failure(501), /can't be 501 metres long/);
});
