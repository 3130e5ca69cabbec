// Thin walls, fences and one-way edges stop players, paths and creatures.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { feature, type MapEdge, placeAt, tilemaps, world } from 'bluemarble';
import { simulate } from 'bluemarble/test';
import { Random } from '../../../src/base/random.ts';
import { EDGE_KINDS, SIDES, withEdges } from '../../../src/base/tile-edges.ts';
import { gridOf } from '../../../src/base/tile-grid.ts';
import { NO_DOORS, TileMap } from '../../../src/base/tile-map.ts';
import { findPath } from '../../../src/base/tile-path.ts';
import type { Spot } from '../../../src/wire/spot.ts';
import type { OpenMap } from '../../../src/world/terrain/terrain.ts';
import { TileGround } from '../../../src/world/maps/tile-ground.ts';
import { walkOn } from '../../../src/world/maps/walks.ts';
import { Rooms } from '../../../src/world/space/walking/rooms.ts';
import { anyOf } from '../../support/odd-values.ts';

const SIDE = 6;
const UNITS = 45;
const STEPS = { up: -SIDE, right: 1, down: SIDE, left: -1 };

/** `canPass` knows only the list, and not the grid's bits. */
function fencedField(random: Random) {
  const inner = (): number => random.integer(1, SIDE - 2);
  const edges = Array.from({ length: 30 }, () => ({
    x: inner(),
    y: inner(),
    side: anyOf(random, SIDES),
    kind: anyOf(random, EDGE_KINDS),
  }));
  const isBarred = (from: number, to: number, kinds: readonly string[]): boolean =>
    edges.some(({ x, y, side, kind }) => y * SIDE + x === from && from + STEPS[side] === to && kinds.includes(kind));
  const canPass = (from: number, to: number): boolean =>
    to >= 0 &&
    to < SIDE ** 2 &&
    Math.abs((from % SIDE) - (to % SIDE)) <= 1 &&
    !isBarred(from, to, EDGE_KINDS) &&
    !isBarred(to, from, ['wall', 'fence']);
  const grid = withEdges(gridOf(Array(SIDE).fill('.'.repeat(SIDE))), edges);
  return { canPass, tiles: new TileMap(grid, { origin: { lat: 0, lon: 0 }, unitsPerTile: UNITS }) };
}

test('paths, creatures and a new primary reach exactly the tiles that open edges lead to', () => {
  const outcomes = new Set<boolean>();
  for (let seed = 1; seed <= 150; seed++) {
    const random = new Random(`edges ${seed}`);
    const { tiles, canPass } = fencedField(random);
    const units = (): number => random.integer(0, SIDE - 1) * UNITS + anyOf(random, [0, 9, 22, UNITS - 1]);
    const [from, to] = [
      { lat: -units(), lon: units() },
      { lat: -units(), lon: units() },
    ];
    const reached = new Set([tiles.tileAt(from)]);
    for (const tile of reached)
      Object.values(STEPS).forEach((step) => canPass(tile, tile + step) && reached.add(tile + step));
    const map = { tiles, closed: NO_DOORS, doors: NO_DOORS } as OpenMap;
    let place = from;
    for (let turn = 0; turn < 40; turn++) {
      const walk: Spot =
        walkOn({ mapAt: () => ({ ground: new TileGround(map) }) }, place, to, { speed: 3, nowMs: 0 }) ?? place;
      for (let ms = 1; ms <= Math.min(300, walk.way?.until ?? 0); ms++) {
        const { lat, lon } = placeAt(walk, ms);
        const corner = tiles.tileAt({ lat, lon: place.lon });
        assert.ok(canPass(tiles.tileAt(place), corner) && canPass(corner, tiles.tileAt({ lat, lon })), `seed ${seed}`);
        place = { lat, lon };
      }
    }
    const hasWay = reached.has(tiles.tileAt(to));
    const path = findPath(tiles, from, to, { closed: NO_DOORS, visitsMax: 99 });
    const hasArrived = Math.hypot(place.lat - to.lat, place.lon - to.lon) < 5;
    assert.deepEqual(
      [path !== undefined, new Rooms().areJoined(map, from, to), hasArrived],
      [hasWay, hasWay, hasWay],
      `seed ${seed}`,
    );
    outcomes.add(hasWay);
  }
  assert.equal(outcomes.size, 2);
});

/** The map's edges take two pages, and those of its last rows lie on the second. */
const TOP = 200;
const town = {
  rows: Array.from({ length: TOP + 3 }, (_, y) => (y < TOP ? '' : '..').padEnd(200, '#')),
  objects: [{ type: 'spawn', x: 0.5, y: TOP }],
};
const EDGES: readonly MapEdge[] = [
  { x: 0, y: TOP, side: 'right', kind: 'wall' },
  { x: 0, y: TOP + 2, side: 'up', kind: 'no-exit' },
  { x: 1, y: TOP + 2, side: 'up', kind: 'fence' },
];

function fileWith(edges?: readonly MapEdge[]) {
  const maps = tilemaps({ town }, { start: 'town', ...(edges && { edges: { town: edges } }) });
  const field = feature('regional', { maps }).commands({
    look(rule) {
      const map = rule.maps.get('town');
      return [Math.floor(map.pointOf(rule.standsAt ?? map.spawn).y) - TOP, rule.maps.canSee(rule.standsAt, map.spawn)];
    },
  });
  return world({ field }, { stock: [] });
}

for (const zones of [0, 1]) {
  test(`a player walks around a published wall and down a ledge, and can't climb back (${zones} zones)`, () =>
    simulate(fileWith(), { walking: true, zones }, async (game) => {
      const { position, field } = await game.player('ann');
      const walk = async (x: number, row: number) => {
        while (position.walkTo({ x, y: TOP + row + 0.5 }, 100) === 'walking') await game.pass('100 ms');
        await game.pass('1 s');
        return field.look().orThrow();
      };
      await position.enter();
      await game.publish(fileWith(EDGES));
      await game.pass('1 s');
      assert.deepEqual(await walk(1.5, 0), [0, false]);
      assert.deepEqual(await walk(0.5, 2), [2, true]);
      // The gateway may die too, so the world must have saved the resting player.
      await game.pass('3 s');
      game.kill('primary of eu');
      await game.pass('6 s');
      assert.equal(position.walkTo({ x: 0.5, y: TOP + 1.5 }, 100), 'no-way');
      // A released client knows no edges, and sends this step.
      position.moveTo({ x: 0.5, y: TOP + 1.5 });
      await game.pass('1 s');
      assert.deepEqual([await field.look().orThrow(), Math.floor(position.point?.y ?? 0)], [[2, true], TOP + 2]);
      await game.heal();
      await game.publish(fileWith());
      await game.pass('1 s');
      assert.deepEqual(await walk(1.5, 0), [0, true]);
    }));
}

test('edges need a tile of their map', () => {
  assert.throws(() => fileWith([{ x: 0.5, y: 0, side: 'up', kind: 'wall' }]), /whole x and y of one of its tiles/);
});
