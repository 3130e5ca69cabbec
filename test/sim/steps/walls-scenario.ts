// An honest player and a cheater walk a map with walls, on connections with latency, jitter and stalls.
//
// A seed draws the ways and the delays, so this scenario needs no injected fault. The honest player uses the client's
// motion lane. The checks measure ways by a search of their own.
import { latAt, lonAt, type Track } from '../../../src/base/dead-reckoning.ts';
import { playerId } from '../../../src/base/id.ts';
import { Random } from '../../../src/base/random.ts';
import { MotionLane } from '../../../src/client/motion.ts';
import type { Place } from '../../../src/wire/calls/calls.ts';
import {
  decodeServerMotion,
  decodeUpdate,
  type MotionUpdate,
  REGION_STRAY_MM,
} from '../../../src/wire/space/motion.ts';
import { unitsBetween } from '../../../src/world/space/walking/lines.ts';
import { MapRegion } from '../../../src/world/space/walking/map-region.ts';
import { BURST_MS, TOLERANCE } from '../../../src/world/space/walking/pace.ts';
import { drawnMap, DrawnTerrain, UNITS_PER_TILE } from '../../support/drawn-terrain.ts';
import type { Scenario } from './scenario.ts';

/** Nobody can get into the room at the bottom. */
const MAP = drawnMap(1, 'yard', [
  '################',
  '#......#.......#',
  '#.#.#..#..#.~..#',
  '#......#.......#',
  '#.#.#..#..##.#.#',
  '#......#...#...#',
  '#..~...#.#...#.#',
  '#....../.......#',
  '####+###########',
  '#..............#',
  '#..............#',
  '################',
]);
const SEALED_ROW = 9;
const HONEST = playerId(1);
const CHEATER = playerId(2);
const FRAME_MS = 10;
const LATENCY_MS = 200;
/** A viewer predicts a frame for a tick, and for their latency. */
const PREDICTED_MS = 300;
/** Viewers keep a prediction that is off by so many units. */
const STRAYS = [-1, 0, 1].map((sign) => (sign * REGION_STRAY_MM * UNITS_PER_TILE) / 1_000);

export const wallsScenario: Scenario = {
  name: 'an honest player and a cheater between walls',
  invariant: 'WALL',
  parties: [],
  shipped: [],
  play: () => ({ steps: 0, hasDied: () => false, wrong: walkBetweenWalls(1, 30_000) }),
};

/** Returns the first thing that goes wrong. */
export function walkBetweenWalls(seed: number, forMs: number): string | undefined {
  const yard = new Yard(seed);
  for (let nowMs = 0; nowMs < forMs; nowMs += FRAME_MS) {
    const wrong = yard.pass(nowMs);
    if (wrong !== undefined) return `seed ${seed}, after ${nowMs} ms: ${wrong}`;
  }
  return undefined;
}

class Yard {
  readonly #random: Random;
  readonly #speed: number;
  readonly #region: MapRegion;
  readonly #lane = new MotionLane();
  readonly #underWay: { readonly update: MotionUpdate; readonly atMs: number }[] = [];
  #honest: Place;
  #heading = { x: 1, y: 0 };
  /** The metres that the cheater may still go, by the check's own count. */
  #allowed: number;
  #shown: Track | undefined;

  constructor(seed: number) {
    this.#random = new Random(`walls ${seed}`);
    this.#speed = [5, 2, 15, 8][(seed - 1) % 4] ?? 5;
    const terrain = new DrawnTerrain([MAP], { x: 5.5, y: 5.5 }, this.#speed);
    this.#region = new MapRegion({ name: 'maps', terrain: () => terrain });
    this.#honest = terrain.stayOf(HONEST).place;
    this.#allowed = this.#burst;
    for (const player of [HONEST, CHEATER]) {
      this.#region.enter(player, this.#honest, 0);
      this.#region.heard(player, 1, 0);
    }
    this.#lane.entered(this.#honest, 100, 0);
  }

  pass(nowMs: number): string | undefined {
    this.#region.turn(nowMs, ({ bytes }) => this.#watch(bytes, nowMs));
    return this.#walk(nowMs) ?? this.#cheat(nowMs) ?? this.#look(nowMs);
  }

  get #burst(): number {
    return (this.#speed * TOLERANCE * BURST_MS) / 1_000;
  }

  /** The honest player runs at full speed, and slides along walls. */
  #walk(nowMs: number): string | undefined {
    const random = this.#random;
    if (random.chance(1, 40)) this.#heading = { x: random.integer(-9, 9), y: random.integer(-9, 9) };
    const { x, y } = this.#heading;
    const units = (this.#speed * UNITS_PER_TILE * FRAME_MS) / 1_000 / Math.max(1, Math.sqrt(x * x + y * y));
    const from = this.#honest;
    const wanted = { lat: from.lat + Math.trunc(y * units), lon: from.lon + Math.trunc(x * units) };
    this.#honest = MAP.tiles.slide(from, wanted, MAP.closed);
    this.#lane.moveTo(this.#honest, nowMs);
    const bytes = this.#lane.take(nowMs);
    if (bytes !== undefined) {
      const delayMs = LATENCY_MS + random.integer(0, 100) + (random.chance(1, 30) ? random.integer(0, 1_500) : 0);
      this.#underWay.push({ update: decodeUpdate(bytes), atMs: nowMs + delayMs });
    }
    for (let next = this.#underWay[0]; next !== undefined && next.atMs <= nowMs; next = this.#underWay[0]) {
      this.#underWay.shift();
      const verdict = this.#region.move(HONEST, next.update, nowMs);
      if (verdict !== undefined) return `an honest step is refused as ${verdict.reason}`;
    }
    return undefined;
  }

  /** The cheater hops anywhere nearby, and claims to run on. They fall silent for three seconds in every ten. */
  #cheat(nowMs: number): string | undefined {
    const random = this.#random;
    this.#allowed = Math.min(this.#burst, this.#allowed + (this.#speed * TOLERANCE * FRAME_MS) / 1_000);
    const from = this.#region.placeOf(CHEATER);
    if (from === undefined || nowMs % 10_000 >= 7_000 || !random.chance(1, 10)) return undefined;
    const to = { lat: from.lat + random.integer(-250, 250), lon: from.lon + random.integer(-250, 250) };
    const way = { north: random.integer(-900, 100), east: random.integer(-400, 400) };
    if (this.#region.move(CHEATER, { ...to, ...way, sequence: nowMs, timeMs: nowMs }, nowMs) !== undefined)
      return undefined;
    this.#allowed -= metresAtLeast(from, to);
    if (this.#allowed === -Infinity) return 'a step without a free way is accepted';
    return this.#allowed < -0.01 ? 'the accepted steps are faster than the speed' : undefined;
  }

  #watch(bytes: Uint8Array, nowMs: number): void {
    const frame = decodeServerMotion(bytes);
    const avatar = frame.kind === 'tick' ? frame.avatars.find(({ player }) => player === CHEATER) : undefined;
    if (avatar !== undefined) this.#shown = { ...avatar, atMs: nowMs };
  }

  #look(nowMs: number): string | undefined {
    const { tiles, closed } = MAP;
    for (const seen of this.#region.seen(nowMs)) {
      if (!tiles.isFree(tiles.tileAt(seen), closed) || tiles.pointOf(seen).y >= SEALED_ROW)
        return 'rules see a player in a wall, or beyond it';
    }
    const shown = this.#shown;
    if (shown === undefined) return undefined;
    const atMs = nowMs + PREDICTED_MS - 100;
    // Like the clients, the viewer stops its prediction at an obstacle.
    const { lat, lon } = tiles.reach(shown, { lat: latAt(shown, atMs), lon: lonAt(shown, atMs) }, closed);
    const isNearGround = STRAYS.some((north) =>
      STRAYS.some((east) => tiles.isFree(tiles.tileAt({ lat: lat + north, lon: lon + east }), closed)),
    );
    if (!isNearGround) return 'others see the cheater in a wall';
    return tiles.pointOf({ lat, lon }).y >= SEALED_ROW - 0.5 ? 'others see the cheater beyond a wall' : undefined;
  }
}

/** No free way is shorter. A metre of walking gets a player at most to one of the eight tiles around. */
function metresAtLeast(from: Place, to: Place): number {
  const { tiles, closed } = MAP;
  const { width } = tiles.grid;
  const isFree = (tile: number): boolean => tiles.isFree(tile, closed);
  const steps = new Map([[tiles.tileAt(from), 0]]);
  for (const [tile, count] of steps) {
    if (tile === tiles.tileAt(to)) return Math.max(count - 1, unitsBetween(from, to) / UNITS_PER_TILE);
    for (const across of [-1, 0, 1]) {
      for (const down of [-width, 0, width]) {
        const next = tile + across + down;
        if (!steps.has(next) && isFree(next) && (isFree(tile + across) || isFree(tile + down)))
          steps.set(next, count + 1);
      }
    }
  }
  return Infinity;
}
