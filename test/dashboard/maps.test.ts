// The way of a map from the region's primary, through the supervisor, to the model and the list of a page.
import assert from 'node:assert/strict';
import test from 'node:test';
import { InvalidInputError } from '../../src/base/errors.ts';
import { playerId } from '../../src/base/id.ts';
import { gridOf, type Point, type TileGrid } from '../../src/base/tile-grid.ts';
import { TileMap } from '../../src/base/tile-map.ts';
import { rowsOf } from '../../src/dashboard/maps/listed-maps.ts';
import { MapCamera } from '../../src/dashboard/maps/map-camera.ts';
import { MapModel } from '../../src/dashboard/maps/map-model.ts';
import { MapFeed, type MapPage } from '../../src/host/page/map-feed.ts';
import { mapViewsOf } from '../../src/services/space/map-views.ts';
import { PlacedThings } from '../../src/services/space/placed-things.ts';
import { encodeMapViews, parseMapsQuery, SCENE_THINGS_MAX } from '../../src/wire/page/map-views.ts';
import { TileGround } from '../../src/world/maps/tile-ground.ts';
import { originOf, plotAt } from '../../src/world/terrain/plot-grid.ts';
import type { OpenMap, Terrain } from '../../src/world/terrain/terrain.ts';
import { Things } from '../../src/world/space/things.ts';

const TOWN = gridOf(['#####', '#.~.#', '#####']);
const ANN = playerId(7);
const HERO = { of: 'game.heroes', key: '7', row: '{"hp":3}' };

/** A primary with a town, and one page that watches it. Map 0 is the town, and each map lies on the plot of its ID. */
class Watched {
  readonly maps = new Map<number, OpenMap>();
  readonly things = new Things(200, 0);
  readonly model = new MapModel();
  readonly questions: string[] = [];
  readonly feed = new MapFeed(async (path) => this.#answer(path));
  ann = { map: 0, x: 1.5, y: 1.5 };
  isAnswering = true;
  nowMs = 0;

  constructor() {
    this.lay(0, TOWN);
    this.things.put({ ...HERO, place: this.placeOn(0, this.ann) }, 0);
  }

  get page(): MapPage {
    const offer = (frame: unknown): void => this.model.heard(JSON.parse(String(frame)), this.nowMs);
    return { sceneRequest: this.model.request, hasRoom: true, offer };
  }

  lay(id: number, grid: TileGrid): void {
    const tiles = new TileMap(grid, { origin: originOf(id), unitsPerTile: 180 });
    const named = { name: id === 0 ? 'town' : 'vault', isInstance: id > 0, hash: `${grid.width}` };
    const ground = new TileGround({ tiles, closed: new Set() }, 2);
    this.maps.set(id, { id, ...named, ground, metresPerTile: 2, tiles, closed: new Set(), doors: new Set() });
  }

  placeOn(id: number, point: Point) {
    return (this.maps.get(id) ?? assert.fail()).tiles.placeOf(point);
  }

  put(id: number, key: number, point: Point): void {
    this.things.put({ of: 'game.mobs', key: `${key}`, row: `{"hp":${key}}`, place: this.placeOn(id, point) }, 0);
  }

  async rounds(count: number): Promise<void> {
    for (let round = 0; round < count; round++) {
      this.nowMs += 250;
      await this.feed.feed([this.page]);
    }
  }

  #answer(path: string): Uint8Array | undefined {
    this.questions.push(path);
    if (!this.isAnswering) return undefined;
    const place = this.placeOn(this.ann.map, this.ann);
    const mapOf = (player: number): OpenMap => this.maps.get(player === ANN ? this.ann.map : 0) ?? assert.fail();
    const terrain: Terrain = {
      stayOf: (player) => ({ map: mapOf(player), place, speed: 5, moves: 0 }),
      mapAt: (at) => this.maps.get(plotAt(at)),
      all: () => this.maps.values(),
      doorColumns: [],
    };
    const things = new PlacedThings({ things: this.things, avatars: new Map([[ANN, [HERO]]]), here: new Set([ANN]) });
    const watched = { terrain, players: [{ player: ANN, place }], things, timeMs: 0 };
    return encodeMapViews(mapViewsOf(watched, parseMapsQuery(path.slice(path.indexOf('?') + 1))));
  }
}

test("a page starts on the start map, and a player's rows count as part of the player", async () => {
  const world = new Watched();
  world.put(0, 5, { x: 3.5, y: 1.5 });
  await world.rounds(1);
  assert.deepEqual(world.model.grid?.tiles, TOWN.tiles);
  assert.deepEqual(world.model.list?.kinds, [{ name: 'town', isInstance: false, open: [[0, 1, 1]] }]);
  const [mob, ann, ...others] = world.model.marks(world.nowMs);
  assert.deepEqual([mob?.of, mob?.x, ann?.number, ann?.x, others], ['game.mobs', 3.5, ANN, 1.5, []]);
  world.model.select(mob);
  assert.equal(world.model.selectedRows, undefined);
  await world.rounds(1);
  assert.deepEqual(world.model.selectedRows, [{ of: 'game.mobs', key: '5', row: '{"hp":5}' }]);
  world.model.select(ann);
  await world.rounds(1);
  assert.deepEqual(world.model.selectedRows, [HERO]);
});

test('a figure glides between two scenes, and the picture grows old while no primary answers', async () => {
  const world = new Watched();
  await world.rounds(1);
  world.ann = { ...world.ann, x: 3.5 };
  await world.rounds(1);
  assert.equal(world.model.marks(world.nowMs + 125)[0]?.x, 2.5);
  world.isAnswering = false;
  await world.rounds(8);
  assert.equal(world.model.staleMs(world.nowMs), 2_000);
  world.isAnswering = true;
  await world.rounds(1);
  assert.equal(world.model.staleMs(world.nowMs), undefined);
});

test('a publish brings new tiles page by page, and then no more tiles travel', async () => {
  const world = new Watched();
  await world.rounds(1);
  const large = gridOf(Array.from({ length: 300 }, (_, y) => '.~#.'.repeat(126).slice(y % 4, (y % 4) + 500)));
  world.lay(0, large);
  await world.rounds(3);
  assert.deepEqual(world.model.grid?.tiles, large.tiles);
  await world.rounds(1);
  assert.equal(world.model.map?.page, undefined);
});

test('a page follows a player into an instance, and shows a chosen instance as closed', async () => {
  const world = new Watched();
  world.lay(1, TOWN);
  world.model.follow(ANN);
  world.ann = { ...world.ann, map: 1 };
  await world.rounds(1);
  assert.equal(world.model.map?.id, 1);
  world.model.choose(1);
  world.ann = { ...world.ann, map: 0 };
  world.maps.delete(1);
  await world.rounds(1);
  assert.deepEqual([world.model.isClosed, world.model.marks(world.nowMs)], [true, []]);
  world.model.choose(99);
  await world.rounds(2);
  assert.deepEqual([world.model.isClosed, world.model.map?.name], [false, 'town']);
});

test('a list of 2,000 instances is small, has those with players first, and can be searched', async () => {
  const world = new Watched();
  for (let id = 1; id <= 2_000; id++) world.lay(id, TOWN);
  world.put(1_500, 1, { x: 1.5, y: 1.5 });
  world.ann = { ...world.ann, map: 1_700 };
  await world.rounds(1);
  const kinds = world.model.list?.kinds ?? [];
  assert.ok(JSON.stringify(kinds).length < 25_000);
  assert.equal(rowsOf(kinds, true, '')[0]?.label, 'vault 1700');
  assert.deepEqual(rowsOf(kinds, true, 'VAULT 1500'), [{ id: 1_500, label: 'vault 1500', players: 0, things: 1 }]);
});

test('a scene says how many things its limit has left out', async () => {
  const world = new Watched();
  for (let key = 0; key < SCENE_THINGS_MAX + 3; key++) world.put(0, key, { x: 1.5, y: 1.5 });
  await world.rounds(1);
  assert.deepEqual([world.model.map?.tables[0]?.things.length, world.model.map?.omitted], [SCENE_THINGS_MAX, 3]);
});

test('the supervisor asks only for pages that show a map and keep up, and once for equal requests', async () => {
  const world = new Watched();
  await world.feed.feed([
    { ...world.page, sceneRequest: undefined },
    { ...world.page, hasRoom: false },
  ]);
  assert.equal(world.questions.length, 0);
  await world.feed.feed([world.page, world.page]);
  assert.deepEqual(world.questions, ['/v1/maps?list&.0..0']);
});

test('a node refuses a malformed question about maps', () => {
  for (const query of ['x', '1.-1..', '1.0.x.', '1.0..0&'.repeat(17)])
    assert.throws(() => parseMapsQuery(query), InvalidInputError, query);
});

test('a zoom keeps the tile under the pointer, and zooming out ends at the whole map', () => {
  const camera = new MapCamera();
  camera.resize({ width: 432, height: 432 }, { width: 100, height: 100 });
  const pointer = { x: 116, y: 316 };
  camera.move({ x: 0, y: 0 }, 2, pointer);
  assert.deepEqual([camera.scale, camera.pointAt(pointer)], [8, { x: 25, y: 75 }]);
  camera.move({ x: 0, y: 0 }, 0.1, pointer);
  assert.deepEqual([camera.scale, camera.isWhole], [4, true]);
});
