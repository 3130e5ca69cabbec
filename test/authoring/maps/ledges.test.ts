// Neither a claimed velocity, nor rounding, nor a failover takes a player back over an edge.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { feature, type MapEdge, tilemaps, world } from 'bluemarble';
import { simulate } from 'bluemarble/test';
import { withEdges } from '../../../src/base/tile-edges.ts';
import { gridOf } from '../../../src/base/tile-grid.ts';
import { NO_DOORS, TileMap } from '../../../src/base/tile-map.ts';
import type { Place } from '../../../src/wire/calls/calls.ts';
import type { OpenMap } from '../../../src/world/terrain/terrain.ts';
import { standing } from '../../../src/world/space/walking/lines.ts';
import { Pace } from '../../../src/world/space/walking/pace.ts';
import { Walker } from '../../../src/world/space/walking/walker.ts';

const UNITS = 90;
const ROWS: readonly string[] = Array(20).fill('.'.repeat(20));
/** Nobody returns from column 6 to column 5. */
const LEDGE = ROWS.map((_, y): MapEdge => ({ x: 6, y, side: 'left', kind: 'no-exit' }));

function walkerAt(start: Place, edges: readonly MapEdge[]) {
  const tiles = new TileMap(withEdges(gridOf(ROWS), edges), { origin: { lat: 0, lon: 0 }, unitsPerTile: UNITS });
  const map = { tiles, closed: NO_DOORS, doors: NO_DOORS, metresPerTile: 1 } as OpenMap;
  return { tiles, walker: new Walker({ map, place: start }, start, new Pace(8, 0), 0) };
}

const inColumn = (x: number): Place => ({ lat: -UNITS / 2, lon: (x + 0.5) * UNITS });

test('rules see nobody beyond a ledge who can still turn back', () => {
  const { tiles, walker } = walkerAt(inColumn(4), LEDGE);
  const trail = walker.keepTrail(inColumn(4));
  const seenAt = (ms: number) => [walker.seenAt(ms), trail.take(ms).at(-1)?.to].map((at) => at && tiles.tileAt(at));
  walker.step({ ...inColumn(4), north: 0, east: 5 * UNITS, atMs: 0 }, 0);
  assert.deepEqual(seenAt(1_000), [5, 5]);
  walker.step({ ...inColumn(6), north: 0, east: 5 * UNITS, atMs: 1_000 }, 1_000);
  assert.deepEqual(seenAt(2_000), [11, 11]);
});

test('a step over a ledge leads into another room, so the primary saves it at once', () => {
  const { walker } = walkerAt(inColumn(4), LEDGE);
  const verdicts = [5, 6, 7, 5].map((x, at) => walker.step(standing(inColumn(x), 500 * at + 500), 500 * at + 500));
  assert.deepEqual(verdicts, ['same-room', 'other-room', 'same-room', 'blocked']);
});

test('rules never see a player in a pen whose corner they brush', () => {
  const pen = (['up', 'right', 'down', 'left'] as const).map((side): MapEdge => ({ x: 1, y: 0, side, kind: 'wall' }));
  for (let lon = 30; lon < 60; lon++) {
    for (let ms = 50; ms < 90; ms++) {
      const { tiles, walker } = walkerAt({ lat: -70, lon }, pen);
      walker.step(standing({ lat: -400, lon: 800 }, 5_000), 5_000);
      assert.notEqual(tiles.tileAt(walker.seenAt(5_000 + ms - 20)), 1, `from ${lon}, at ${ms}`);
    }
  }
});

test('a client reports its step over a ledge at once', () => {
  const hill = { rows: ROWS, objects: [{ type: 'spawn', x: 0.5, y: 0.5 }] };
  const field = feature('regional', { maps: tilemaps({ hill }, { start: 'hill', edges: { hill: LEDGE } }) }).commands({
    where: ({ maps, standsAt }) => (standsAt ? maps.get('hill').pointOf(standsAt).x : 0),
  });
  return simulate(world({ field }, { stock: [] }), { walking: true }, async (game) => {
    const ann = await game.player('ann');
    await ann.position.enter();
    for (let x = 0.5; x < 7; x += 0.2) {
      ann.position.moveTo({ x, y: 0.5 });
      await game.pass('50 ms');
    }
    assert.ok((await ann.field.where().orThrow()) > 6);
  });
});
