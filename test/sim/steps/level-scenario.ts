// An honest player runs, jumps and bumps through a level, with Rapier's physics, the client's motion lane and a primary.
//
// A test runs it briefly, and `bench/level-steps.ts` on any level. The link has a ping of 150 ms, jitter and stalls.
// The player runs at the top speed, and plays at 30 to 60 frames a second.
import { placeOnTrack, type Track } from '../../../src/base/dead-reckoning.ts';
import { straightMm } from '../../../src/base/height.ts';
import { playerId } from '../../../src/base/id.ts';
import { BodyRoom } from '../../../src/base/levels/body-room.ts';
import type { At, Mesh, Point3 } from '../../../src/base/levels/level.ts';
import type { Random } from '../../../src/base/random.ts';
import { MotionLane } from '../../../src/client/motion.ts';
import type { Place } from '../../../src/wire/calls/calls.ts';
import { decodeUpdate, type MotionUpdate } from '../../../src/wire/space/motion.ts';
import { PHASES } from '../../../src/world/space/interest.ts';
import { MapRegion } from '../../../src/world/space/walking/map-region.ts';
import type { OpenLevel } from '../../../src/world/terrain/open-level.ts';
import { FRAME, LEVEL_SPEED, type LevelTerrain } from '../../support/level-terrain.ts';
import type { RapierBody, Wish } from '../../support/rapier-body.ts';

const ANN = playerId(1);
const TICK_MS = 100;
const RUN_MS = 30_000;
/** In a step of 100 ms, Rapier lets a body sink 20 cm into the floor. So games split long frames. */
const PHYSICS_MS_MAX = 34;
/** Each way takes 75 ms, give or take 30. About every 20 s, the link stalls for 0.2 to 1 s. */
const [ONE_WAY_MS, JITTER_MS] = [75, 30];
const USUAL: Conditions = { speed: LEVEL_SPEED, frameRates: [60, 60, 30], stallEveryMs: 20_000, stallMs: [200, 1_000] };
/** A correction this far below the level's lowest point only ends a fall off the world. */
const FALLEN_CM = 500;

export interface Conditions {
  readonly speed: number;
  /** Each run has one of these. */
  readonly frameRates: readonly number[];
  readonly stallEveryMs: number;
  readonly stallMs: readonly [least: number, most: number];
}

export interface Tally {
  /** These leave out what a player sends far below the level. `falls` counts the corrections for that. */
  updates: number;
  readonly corrections: { readonly reason: string; readonly from: At; readonly to: At }[];
  falls: number;
  /** For each tick: how far from the true place viewers and rules see the player, in centimetres. */
  readonly shownCm: number[];
  readonly seenCm: number[];
  /** The ticks in which viewers, or rules, see the player's core in a solid. */
  shownInSolid: number;
  seenInSolid: number;
}

export function newTally(): Tally {
  return { updates: 0, corrections: [], falls: 0, shownCm: [], seenCm: [], shownInSolid: 0, seenInSolid: 0 };
}

/** Returns a random point of the creatures' floor where the whole body has room. */
export function anyStart(level: OpenLevel, body: RapierBody, random: Random): Point3 {
  const { solids, floor, body: measures } = level;
  const room = new BodyRoom(solids, measures);
  for (let tries = 0; tries < 1_000; tries++) {
    const place = FRAME.placeAt(middleOf(floor, random.integer(0, floor.corners.length / 3 - 1)));
    const landing = room.landing(FRAME.atOf(place), 100);
    const point = landing && FRAME.pointOf(FRAME.placeAt(landing));
    if (point !== undefined && body.fits(point)) return point;
  }
  throw new Error('the level has no floor with room for a body');
}

/** Plays for 30 s, from a random start. */
export function playHonestly(
  { terrain, body, ...unusual }: { terrain: LevelTerrain; body: RapierBody } & Partial<Conditions>,
  random: Random,
  tally: Tally,
): void {
  const conditions = { ...USUAL, ...unusual };
  const start = anyStart(terrain.level, body, random);
  terrain.change(ANN, { speed: conditions.speed });
  const primary = new Primary(terrain, start, tally);
  const [lane, hands, link] = [new MotionLane(), new Hands(random, conditions.speed), new Link(random, conditions)];
  const frameMs = 1_000 / (random.pick(conditions.frameRates) ?? 60);
  body.put(start);
  lane.entered(FRAME.placeOf(start), TICK_MS, 0);
  for (let nowMs = 1, frames = 0; nowMs <= RUN_MS; nowMs++) {
    link.deliver(nowMs);
    if (nowMs >= (frames + 1) * frameMs) {
      frames += 1;
      const [wish, steps] = [hands.wish(frameMs), Math.ceil(frameMs / PHYSICS_MS_MAX)];
      for (let step = 0; step < steps; step++) body.move(wish, frameMs / steps / 1_000);
      lane.moveTo(FRAME.placeOf(body.feet), nowMs);
    }
    const bytes = lane.take(nowMs);
    if (bytes !== undefined) {
      link.send('up', nowMs, (atMs) => {
        const back = primary.move(decodeUpdate(bytes), atMs);
        if (back === undefined) return;
        link.send('down', atMs, (laterMs) => {
          lane.corrected(back, laterMs);
          body.put(FRAME.pointOf(back));
          hands.turnFrom(laterMs);
        });
      });
    }
    if (primary.turn(nowMs, body.feet)) link.send('down', nowMs, () => lane.ticked(nowMs + ONE_WAY_MS - JITTER_MS));
  }
}

class Primary {
  readonly #terrain: LevelTerrain;
  readonly #region: MapRegion;
  readonly #room: BodyRoom;
  readonly #tally: Tally;

  constructor(terrain: LevelTerrain, start: Point3, tally: Tally) {
    this.#terrain = terrain;
    this.#region = new MapRegion({ name: 'maps', terrain: () => terrain });
    this.#room = new BodyRoom(terrain.level.solids, {
      ...terrain.level.body,
      radius: 0.75 * terrain.level.body.radius,
    });
    this.#tally = tally;
    terrain.move(ANN, start);
    this.#region.enter(ANN, FRAME.placeOf(start), 0);
    this.#region.heard(ANN, this.#region.placementOf(ANN, 0)?.serial ?? 0, 0);
  }

  /** Returns the place of a correction. */
  move(update: MotionUpdate, nowMs: number): Place | undefined {
    const from = FRAME.atOf(this.#region.placeOf(ANN) ?? update);
    const verdict = this.#region.move(ANN, update, nowMs);
    const to = FRAME.atOf(update);
    const hasFallen = to.y < this.#terrain.level.solids.lowest - FALLEN_CM;
    if (!hasFallen) this.#tally.updates += 1;
    if (verdict === undefined || verdict.reason === 'stale') return undefined;
    if (hasFallen) this.#tally.falls += 1;
    else this.#tally.corrections.push({ reason: verdict.reason, from, to });
    return verdict.back;
  }

  /** Returns whether a tick has begun. */
  turn(nowMs: number, feet: Point3): boolean {
    if (nowMs % (TICK_MS / PHASES) !== 0) return false;
    const isTick = this.#region.nextPhase === 0;
    this.#region.turn(nowMs, () => {});
    if (!isTick) return false;
    this.#terrain.save(this.#region.takeSaves());
    this.#region.saved(true);
    const [track] = this.#region.people() as Iterable<Track>;
    const seen = this.#region.seenAt(ANN, nowMs);
    if (track === undefined || seen === undefined) return true;
    const isInSolid = (place: Place): boolean => !this.#room.isFree(FRAME.atOf(place), FRAME.atOf(place));
    this.#tally.shownCm.push(straightMm(placeOnTrack(track, nowMs), FRAME.placeOf(feet)) / 10);
    this.#tally.seenCm.push(straightMm(seen, FRAME.placeOf(feet)) / 10);
    if (isInSolid(placeOnTrack(track, nowMs + TICK_MS))) this.#tally.shownInSolid += 1;
    if (isInSolid(seen)) this.#tally.seenInSolid += 1;
    return true;
  }
}

/** Turns about every 1.5 s, jumps about every 3 s, and sometimes stands or hops for a while. */
export class Hands {
  readonly #random: Random;
  readonly #speed: number;
  #angle: number;
  #turnedAtMs = -Infinity;
  #mood: 'runs' | 'stands' | 'hops' = 'runs';

  constructor(random: Random, speed: number = LEVEL_SPEED) {
    this.#random = random;
    this.#speed = speed;
    this.#angle = random.integer(0, 628) / 100;
  }

  /** A player who was put back turns around, and doesn't run off the same edge again. */
  turnFrom(nowMs: number): void {
    if (nowMs > this.#turnedAtMs + 1_000) this.#angle += Math.PI;
    this.#turnedAtMs = nowMs;
  }

  wish(frameMs: number): Wish {
    const random = this.#random;
    const every = (ms: number): boolean => random.chance(Math.round(frameMs), ms);
    if (every(1_500)) this.#angle += random.integer(-200, 200) / 100;
    if (every(this.#mood === 'runs' ? 10_000 : 1_500))
      this.#mood = this.#mood === 'runs' ? (random.chance(1, 2) ? 'stands' : 'hops') : 'runs';
    const speed = this.#mood === 'stands' ? 0 : this.#speed;
    return {
      x: Math.cos(this.#angle) * speed,
      z: Math.sin(this.#angle) * speed,
      jumps: this.#mood === 'hops' || every(3_000),
    };
  }
}

/** Keeps the order in each direction, as a WebSocket does. */
class Link {
  readonly #random: Random;
  readonly #queues = { up: [] as Message[], down: [] as Message[] };
  readonly #conditions: Conditions;
  #stalledUntilMs = 0;

  constructor(random: Random, conditions: Conditions) {
    this.#conditions = conditions;
    this.#random = random;
  }

  send(way: 'up' | 'down', nowMs: number, arrive: Message['arrive']): void {
    this.#queues[way].push({ atMs: nowMs + ONE_WAY_MS + this.#random.integer(-JITTER_MS, JITTER_MS), arrive });
  }

  deliver(nowMs: number): void {
    const { stallEveryMs, stallMs } = this.#conditions;
    if (this.#random.chance(1, stallEveryMs)) this.#stalledUntilMs = nowMs + this.#random.integer(...stallMs);
    if (nowMs < this.#stalledUntilMs) return;
    const { up, down } = this.#queues;
    while ((up[0]?.atMs ?? Infinity) <= nowMs) up.shift()?.arrive(nowMs);
    while ((down[0]?.atMs ?? Infinity) <= nowMs) down.shift()?.arrive(nowMs);
  }
}

interface Message {
  readonly atMs: number;
  arrive(nowMs: number): void;
}

function middleOf({ points, corners }: Mesh, triangle: number): At {
  const mean = (axis: number): number =>
    Math.round(
      [0, 1, 2].reduce((sum, corner) => sum + (points[3 * (corners[3 * triangle + corner] ?? 0) + axis] ?? 0), 0) / 3,
    );
  return { x: mean(0), y: mean(1), z: mean(2) };
}
