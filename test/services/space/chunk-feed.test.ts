// Chunks travel from a primary through another node's gateway to a client, and steps are checked against them.
import assert from 'node:assert/strict';
import test from 'node:test';
import { playerId } from '../../../src/base/id.ts';
import { Random } from '../../../src/base/random.ts';
import type { Point } from '../../../src/base/tile-grid.ts';
import { KnownChunks } from '../../../src/client/known-chunks.ts';
import { LayerBlocks } from '../../../src/dashboard/maps/layer-blocks.ts';
import { mapsQuery, parseMapsQuery } from '../../../src/wire/page/map-views.ts';
import { CHUNKS_PUSH, pointsIn, tileInChunk, unpackPlane } from '../../../src/wire/space/chunks.ts';
import { decodeServerMotion, encodeUpdate } from '../../../src/wire/space/motion.ts';
import { LayeredTerrain } from '../../support/layered-terrain.ts';
import { EU, NA_WEST, Planet } from '../../support/planet.ts';

const ANN = playerId(1);
const SPAWN = { x: 16_016.5, y: 16_016.5 };
const NEAR = { x: 16_018, y: 16_016 };

/** Ann stands on the isle, and this is also her connection. */
class Isle {
  readonly terrain = new LayeredTerrain(SPAWN);
  readonly progress = { applied: 0, committed: 0 };
  readonly planet: Planet;
  readonly chunks = new KnownChunks();
  readonly pushes: string[] = [];
  readonly corrections: string[] = [];
  isFull = false;
  #sequence = 0;

  constructor(seed = 1) {
    const { terrain, progress } = this;
    this.planet = new Planet(seed, {
      terrain: () => terrain,
      progress: () => progress,
      save(stays, done) {
        terrain.save(stays);
        done(true);
      },
    });
    this.pass(200);
    this.planet.nodes.get(NA_WEST)?.presences.appear(ANN, { viewer: this, settle: () => {} });
    this.pass(500);
    this.pushes.length = 0;
  }

  /** Returns where the primary has her, in tiles east of the spawn point. */
  get east(): number {
    const { number } = this.planet.region('eu');
    const places = [...this.planet.nodes.values()].flatMap((node) => [...(node.residentsOf(number)?.standing() ?? [])]);
    return this.terrain.map.tiles.pointOf(places[0]?.place ?? assert.fail()).x - SPAWN.x;
  }

  pass(ms: number): void {
    this.planet.clock.advance(ms);
  }

  step(east: number, ms = 100): void {
    const place = this.terrain.map.tiles.placeOf({ x: SPAWN.x + east, y: SPAWN.y });
    const update = encodeUpdate({ ...place, north: 0, east: 0, sequence: ++this.#sequence, timeMs: 0 });
    this.planet.nodes.get(NA_WEST)?.presences.moved(ANN, update);
    this.pass(ms);
  }

  wallInSpawn(): void {
    for (const tile of pointsIn([16_014, 16_014, 16_018, 16_018]))
      if (Math.max(Math.abs(tile.x - 16_016), Math.abs(tile.y - 16_016)) === 2) this.terrain.build(tile);
    this.planet.nodes.get(EU)?.applied(this.planet.region('eu').number);
  }

  failOver(meanwhile = (): void => {}): void {
    this.planet.kill(EU);
    meanwhile();
    this.planet.appoint('eu', this.planet.region('eu').copies[1] ?? assert.fail());
    this.pass(1_000);
  }

  assertHasAllAround({ x, y }: Point): void {
    assert.equal([...this.chunks.all].length, 49);
    assert.notEqual(this.chunks.valueAt(0, x - 88, y + 87), undefined);
    for (const chunk of this.chunks.all) {
      const codes = this.terrain.map.layers?.chunkAt(chunk.x, chunk.y).codes[0] ?? assert.fail();
      assert.deepEqual(
        codes.map((_, index) => this.heightAt(tileInChunk(chunk, index)) ?? -1),
        codes,
      );
    }
  }

  heightAt({ x, y }: Point): number | undefined {
    return this.chunks.valueAt(1, x, y);
  }

  offer(frame: string | Uint8Array): boolean {
    if (this.isFull) return false;
    if (typeof frame !== 'string') {
      const motion = decodeServerMotion(frame);
      if (motion.kind === 'correction') this.corrections.push(motion.correction.reason);
    } else if (frame.includes(CHUNKS_PUSH)) {
      this.pushes.push(frame);
      this.chunks.heard(JSON.parse(frame).value);
    }
    return true;
  }

  crossed(): void {}

  superseded(): void {}
}

test('a changed tile reaches a player in a short push, and only once it is committed', () => {
  const isle = new Isle();
  for (const tile of pointsIn([16_000, 16_000, 16_031, 16_010])) isle.terrain.build(tile, tile.x);
  isle.pass(500);
  isle.pushes.length = 0;
  isle.terrain.build(NEAR, 7);
  isle.progress.applied = 1;
  isle.pass(1_000);
  assert.equal(isle.heightAt(NEAR), 0);
  isle.progress.committed = 1;
  isle.pass(1_000);
  assert.equal(isle.heightAt(NEAR), 7);
  assert.ok(isle.pushes.join().length < 120, isle.pushes.join());
});

test('far changes, idle writes, pacing over an edge and refused leaps send nothing', () => {
  const isle = new Isle();
  isle.terrain.build({ x: 16_200, y: 16_016 });
  isle.terrain.build(NEAR, 0);
  for (const east of [14, 18, 14, 18, 200]) isle.step(east, 500);
  assert.deepEqual([isle.pushes, isle.corrections], [[], ['too-fast']]);
});

test('a client that reads nothing for a while gets the newest tiles, without the states between', () => {
  const isle = new Isle();
  isle.isFull = true;
  for (let height = 1; height <= 50; height++) {
    isle.terrain.build(NEAR, height);
    isle.pass(100);
  }
  isle.isFull = false;
  isle.pass(4_000);
  assert.deepEqual([isle.heightAt(NEAR), isle.pushes.length], [50, 2]);
});

test('a client converges after lost and doubled messages, teleports and a failover', () => {
  for (const seed of [1, 2, 3]) {
    const [isle, random] = [new Isle(seed), new Random(`chunks ${seed}`)];
    const anywhere = (): Point => ({ x: 15_900 + random.integer(0, 200), y: 15_900 + random.integer(0, 200) });
    let at = NEAR;
    Object.assign(isle.planet, { lost: 200, doubled: 200 });
    for (let round = 0; round < 40; round++) {
      for (let left = round === 9 ? 9_000 : 5; left > 0; left--)
        isle.terrain.build(anywhere(), 2 ** 32 - 1 - random.integer(0, 99));
      if (round % 7 === 0) isle.terrain.move(ANN, isle.terrain.map, (at = anywhere()));
      if (round === 20) isle.failOver();
      isle.isFull = random.chance(1, 5);
      isle.pass(150);
    }
    [isle.planet.lost, isle.isFull] = [0, false];
    isle.pass(5_000);
    isle.assertHasAllAround(at);
    assert.ok(isle.pushes.every(({ length }) => length < 64 * 1024));
  }
});

test('a built wall stops a step, also one that is made while the region has no primary', () => {
  const isle = new Isle();
  isle.wallInSpawn();
  isle.step(4);
  assert.deepEqual([isle.east, isle.corrections], [0, ['blocked']]);
  isle.failOver(() => isle.step(4));
  assert.equal(isle.east, 0);
});

test('a failover puts nobody back behind a wall that was built after they passed', () => {
  const isle = new Isle();
  isle.step(4);
  isle.wallInSpawn();
  isle.failOver(() => isle.step(8));
  assert.deepEqual([isle.east, isle.corrections], [8, []]);
});

test('a player who has walked far goes on after a failover, around an obstacle too', () => {
  const isle = new Isle();
  for (let east = 5; east <= 100; east += 5) isle.step(east, 400);
  isle.terrain.build({ x: 16_118, y: 16_016 });
  isle.failOver(() => isle.step(104));
  assert.deepEqual([isle.east, isle.corrections], [104, []]);
  isle.assertHasAllAround({ x: 16_120, y: 16_016 });
});

test('the dashboard gets a whole huge map as eight rows of samples, and a close view tile by tile', () => {
  const { terrain, planet } = new Isle();
  const blocks = new LayerBlocks();
  terrain.build({ x: 16_000, y: 16_000 }, 5);
  terrain.build(NEAR, 7);
  const fetchAll = (): { rows: number; heights: number[] } => {
    let rows = 0;
    for (let row = blocks.wanted(0); row !== undefined && rows < 99; row = blocks.wanted(0), rows++) {
      const requests = [{ map: null, player: 0, thing: null, tilesFrom: null, blocks: row }];
      const views = planet.nodes.get(EU)?.mapViews(parseMapsQuery(mapsQuery({ wantsList: false, requests })));
      blocks.heard(views?.scenes[0]?.map ?? assert.fail(), row.step, 0);
    }
    return {
      rows,
      heights: [...blocks.all].flatMap(({ planes }) => [...unpackPlane(planes[1] ?? []).filter(Boolean)]),
    };
  };
  blocks.lookAt([0, 0, 16_383, 16_383]);
  assert.deepEqual(fetchAll(), { rows: 8, heights: [5] });
  blocks.lookAt([15_990, 15_990, 16_030, 16_030]);
  assert.deepEqual(fetchAll(), { rows: 2, heights: [5, 7] });
});
