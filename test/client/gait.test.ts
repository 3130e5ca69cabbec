// The client's walking against the primary's checks, over a slow link in virtual time.
import assert from 'node:assert/strict';
import test from 'node:test';
import { toBase64Url } from '../../src/base/base64url.ts';
import { distanceMm, MM_PER_UNIT } from '../../src/base/earth.ts';
import { playerId } from '../../src/base/id.ts';
import { Random } from '../../src/base/random.ts';
import { gridOf, type Point } from '../../src/base/tile-grid.ts';
import { NO_DOORS, TileMap } from '../../src/base/tile-map.ts';
import type { WalkProgress } from '../../src/client/gait.ts';
import { MapStay } from '../../src/client/map-stay.ts';
import { MotionLane } from '../../src/client/motion.ts';
import type { KnownMap } from '../../src/client/player-map.ts';
import { CLIENT_STRAY_MM, decodeUpdate, type MotionUpdate } from '../../src/wire/space/motion.ts';
import type { SeenThing } from '../../src/wire/space/things.ts';
import { TileGround } from '../../src/world/maps/tile-ground.ts';
import type { OpenMap, Terrain } from '../../src/world/terrain/terrain.ts';
import { MapRegion } from '../../src/world/space/walking/map-region.ts';
import { untilNight } from '../support/nightly.ts';

const ANN = playerId(1);
const TICK_MS = 100;
const START: Point = { x: 0.5, y: 0.5 };
const SEEDS = untilNight === false ? 600 : 10;

interface Setting {
  readonly rows: readonly string[];
  readonly metresPerTile: number;
  readonly speed: number;
}

/** One player's client and their region. An update takes 100 to 300 ms, and now and then the link stalls. */
class Walk {
  readonly stay: MapStay;
  readonly refused: string[] = [];
  readonly things = new Map<number, SeenThing>();
  nowMs = 0;
  readonly #lane = new MotionLane();
  readonly #region: MapRegion;
  readonly #random: Random;
  readonly #underWay: { readonly atMs: number; readonly update: MotionUpdate }[] = [];

  constructor({ rows, metresPerTile, speed }: Setting, random: Random) {
    const unitsPerTile = Math.round((metresPerTile * 1_000) / MM_PER_UNIT);
    const tiles = new TileMap(gridOf(rows), { origin: { lat: 5_000, lon: 70_000 }, unitsPerTile });
    const named = { id: 1, name: 'maze', isInstance: false, hash: 'h', metresPerTile };
    const ground = new TileGround({ tiles, closed: NO_DOORS }, metresPerTile);
    const map: OpenMap = { ...named, ground, tiles, closed: NO_DOORS, doors: new Set() };
    const stay = { map, place: tiles.placeOf(START), speed, moves: 0 };
    const doorColumns = [{ of: 'keep.doors', column: 'isClosed' }];
    const terrain: Terrain = { stayOf: () => stay, mapAt: () => map, all: () => [map], doorColumns };
    this.#random = random;
    this.#region = new MapRegion({ name: 'eu', tickMs: TICK_MS, sightMetres: 200, terrain: () => terrain });
    this.stay = new MapStay({
      lane: this.#lane,
      others: () => new Map(),
      things: () => this.things,
      isReady: () => true,
      nowMs: () => assert.fail('nobody glides'),
      stepped: () => undefined,
      ask: (_call, _args, settle) => settle({ kind: 'done', value: { tiles: packed(tiles.grid.tiles), next: null } }),
      after: () => assert.fail('the tiles were refused'),
      tell: () => undefined,
    });
    this.#region.enter(ANN, stay.place, 0);
    const placement = this.#region.placementOf(ANN, 0) ?? assert.fail('the region has no player');
    this.#region.heard(ANN, placement.serial, 0);
    this.stay.heard({ ...JSON.parse(placement.map), place: placement.place }, true, 0);
    this.#lane.reentered(TICK_MS);
  }

  get map(): KnownMap {
    return this.stay.map ?? assert.fail('the client has no map');
  }

  get point(): Point {
    return this.stay.point ?? assert.fail('the client has no point');
  }

  /** How far the region has the player from where the client does. */
  get strayMm(): number {
    const place = this.#region.placeOf(ANN) ?? assert.fail('the region has no player');
    return distanceMm(place, this.map.placeOf(this.point));
  }

  pass(ms: number): void {
    const untilMs = this.nowMs + ms;
    while (this.#lane.wakeAtMs <= untilMs) {
      this.nowMs = Math.max(this.nowMs, this.#lane.wakeAtMs);
      const update = decodeUpdate(this.#lane.take(this.nowMs) ?? assert.fail('no update was due'));
      const delayMs = this.#random.chance(1, 50) ? 1_000 : this.#random.integer(100, 300);
      this.#underWay.push({ atMs: Math.max(this.nowMs + delayMs, this.#underWay.at(-1)?.atMs ?? 0), update });
    }
    this.nowMs = untilMs;
    for (let next = this.#underWay[0]; next !== undefined && next.atMs <= untilMs; next = this.#underWay[0]) {
      this.#underWay.shift();
      const verdict = this.#region.move(ANN, next.update, next.atMs);
      if (verdict !== undefined) this.refused.push(`${verdict.reason} at ${next.atMs} ms`);
    }
  }

  /** Calls `walkTo` until the walk ends. */
  walkTo(target: Point, frameMs: number): WalkProgress {
    for (const untilMs = this.nowMs + 600_000; this.nowMs < untilMs;) {
      this.pass(frameMs);
      const progress = this.stay.walkTo(target, frameMs, this.nowMs);
      if (progress !== 'walking') return progress;
    }
    return 'walking';
  }
}

function packed(tiles: Uint8Array): string {
  const bytes = new Uint8Array(Math.ceil(tiles.length / 4));
  for (const [at, tile] of tiles.entries()) bytes[at >> 2] = (bytes[at >> 2] ?? 0) | (tile << (2 * (at & 3)));
  return toBase64Url(bytes);
}

function randomWalk(seed: number): { readonly walk: Walk; readonly random: Random; readonly frameMs: number } {
  const random = new Random(`gait ${seed}`);
  const wallsIn100 = random.integer(3, 25);
  const letterAt = (x: number, y: number): string => (Math.min(x, y) > 0 && random.chance(wallsIn100, 100) ? '#' : '.');
  const rows = Array.from({ length: 24 }, (_, y) => Array.from({ length: 24 }, (_each, x) => letterAt(x, y)).join(''));
  const setting = { rows, metresPerTile: random.pick([0.5, 1, 2, 4]) ?? 1, speed: random.pick([2, 5, 8, 15]) ?? 5 };
  return { walk: new Walk(setting, random), random, frameMs: random.pick([7, 16, 33, 100, 250]) ?? 16 };
}

function assertAccepted(walk: Walk, seed: number): void {
  walk.pass(3_000);
  assert.equal(walk.refused.join(), '', `seed ${seed}: ${walk.refused.join()}`);
  assert.ok(walk.strayMm <= CLIENT_STRAY_MM, `seed ${seed}: the region is ${walk.strayMm} mm off`);
}

function openWalk(rows: readonly string[], speed = 5): Walk {
  return new Walk({ rows, metresPerTile: 1, speed }, new Random('open'));
}

test('a player who runs into walls and around corners is never corrected, at 200 ms of latency with jitter', () => {
  for (let seed = 0; seed < SEEDS; seed++) {
    const { walk, random, frameMs } = randomWalk(seed);
    while (walk.nowMs < 30_000) {
      const direction = { x: random.integer(-2, 2), y: random.integer(-2, 2) };
      for (const untilMs = walk.nowMs + random.integer(50, 1_500); walk.nowMs < untilMs;) {
        walk.pass(frameMs);
        walk.stay.walk(direction, frameMs, walk.nowMs);
        assert.ok(walk.map.isFree(walk.point), `seed ${seed}`);
      }
    }
    assertAccepted(walk, seed);
  }
});

test('a player who follows paths arrives wherever a path leads, and is never corrected', () => {
  for (let seed = 0; seed < SEEDS; seed++) {
    const { walk, random, frameMs } = randomWalk(seed);
    while (walk.nowMs < 30_000) {
      const target = { x: random.integer(0, 239) / 10, y: random.integer(0, 239) / 10 };
      const expected = walk.map.path(walk.point, target) === undefined ? 'no-way' : 'arrived';
      assert.equal(walk.walkTo(target, frameMs), expected, `seed ${seed}`);
    }
    assertAccepted(walk, seed);
  }
});

test('a player walks as far in a second at any frame rate', () => {
  for (const frameMs of [2, 8, 50, 250]) {
    const walk = openWalk(['....'], 1);
    while (walk.nowMs < 1_000) {
      walk.pass(frameMs);
      walk.stay.walk({ x: 1, y: 0 }, frameMs, walk.nowMs);
    }
    assert.ok(Math.abs(walk.point.x - 1.5) < 0.02, `${walk.point.x} with frames of ${frameMs} ms`);
  }
});

test('a door that closes ends a path, and the path is found again when it opens', () => {
  const walk = openWalk(['.#.', '...']);
  const setDoor = (isClosed: boolean): void => {
    const place = walk.map.placeOf({ x: 1.5, y: 1.5 });
    const thing = { thing: 1, region: 'eu', of: 'keep.doors', key: 1, place, row: { isClosed } };
    walk.things.set(1, thing);
    assert.deepEqual(walk.stay.saw({ kind: 'changed', thing }).point, { x: 1.5, y: 1.5 });
  };
  const target = { x: 2.5, y: 0.5 };
  assert.equal(walk.stay.walkTo(target, 16, 0), 'walking');
  setDoor(true);
  assert.equal(walk.walkTo(target, 16), 'no-way');
  setDoor(false);
  assert.deepEqual([walk.walkTo(target, 16), walk.point], ['arrived', target]);
});

test('a target without a way leaves the time of its frame for another target', () => {
  const walk = openWalk(['.........#.']);
  assert.equal(walk.stay.walkTo({ x: 10.5, y: 0.5 }, 500, 0), 'no-way');
  assert.equal(walk.stay.walkTo({ x: 1, y: 0.5 }, 500, 0), 'arrived');
});

test('a direction or a time that is no number is refused with a sentence, and the player stays', () => {
  const walk = openWalk(['..']);
  assert.throws(() => walk.stay.walk({ x: NaN, y: 0 }, 16, 0), /x and y must be numbers/);
  assert.throws(() => walk.stay.walkTo(START, NaN, 0), /milliseconds since the last frame/);
  assert.deepEqual(walk.point, START);
});
