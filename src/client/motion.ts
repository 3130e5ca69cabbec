// The motion lane as the client sees it: where this player goes, and whom he sees.
//
// `connection.ts` drives both classes. Pure: time comes in. Between two updates the region predicts the
// player by dead reckoning, so one is sent only when that prediction strays by `CLIENT_STRAY_MM` from
// where he is, and once a second while he walks. Nothing queues: an update holds the newest place. After
// a break the player enters again at the last place, or ashore when he has waded into the sea.
import { Climb } from './climb.ts';
import {
  believed,
  isMoving,
  latAt,
  lonAt,
  placeOnTrack,
  RemoteClock,
  type Track,
  upAt,
  type Velocity,
  velocityBetween,
} from '../base/dead-reckoning.ts';
import { hasHeight, isSamePlace, placeFrom, straightMm } from '../base/height.ts';
import type { Walls } from '../base/tile-map.ts';
import type { Place } from '../wire/calls/calls.ts';
import {
  type Avatar,
  CLIENT_STRAY_MM,
  type Correction,
  encodeUpdate,
  FORGET_AFTER_MS,
  HEARTBEAT_MS,
  VANISHED,
} from '../wire/space/motion.ts';
import { notedAtMs, type ShownPast, spotOf } from '../wire/space/shown-past.ts';

const SEQUENCE_END: number = 2 ** 32;
/** Of a player who is moved more seldom than this, nobody can say whether he walks or leaps. */
const STEP_MS_MAX = 500;
/**
 * The part of a tick, counted from when its frame was made, in which updates are sent: late enough to
 * be fresh, early enough to be in time for the next one. What comes about before is the fresher for
 * waiting, and in the rest of the tick it would wait for a whole tick at the region.
 */
export const SEND_FROM = 0.5;
export const SEND_UNTIL = 0.65;
/** Commands may send one extra update in each tick, after a burst of this many. Gateways drop more than that. */
const EXTRA_BURST = 10;
const STANDING: Velocity = { north: 0, east: 0 };

/** A place that the game reported, and when. */
interface Step extends Place {
  readonly atMs: number;
}

export class MotionLane {
  #step: Step | undefined;
  /** Where the player entered last. After a break, that can be water: a region takes back a swimmer whom it remembers. */
  #lastEntry: Place | undefined;
  /** Where the game itself last made the player enter. */
  #start: Place | undefined;
  /** The two steps before, each about a tick older: the way since is the velocity. */
  #anchors: readonly Step[] = [];
  readonly #climb = new Climb();
  /** How far apart in time the game's last steps were. */
  #everyMs = 0;
  /** What the region predicts this player by; `undefined` when it must be told anew. */
  #told: Track | undefined;
  /** Who stops says so twice, since the region takes his silence for a lost link only while he walks. */
  #repeats = 0;
  /** 0 while no region has taken the player in over the link of now. */
  #tickMs = 0;
  /** When the region made the last frame that came, by the client's clock. */
  #tickAtMs = -Infinity;
  #sentAtMs = -Infinity;
  #sequence = 0;
  /** Each update for a command moves this time on by a tick. */
  #extraAtMs = -Infinity;
  /** The last update that left before the world put the player somewhere on a map. */
  #outdated: number | undefined;

  /** The player's own place: the last move or correction. */
  get place(): Place | undefined {
    return this.#step;
  }

  get isInRegion(): boolean {
    return this.#tickMs > 0;
  }

  /** The number of the last update. */
  get sequence(): number {
    return this.#sequence;
  }

  /** Where to enter again once a link is proven; `undefined` when there is no need to. */
  get reentry(): Place | undefined {
    if (this.#tickMs > 0 || this.#step === undefined) return undefined;
    return placeFrom(this.#step);
  }

  /** When `take` has something to give if nothing happens before; infinity while it has not. */
  get wakeAtMs(): number {
    const step = this.#step;
    if (this.#tickMs === 0 || step === undefined) return Infinity;
    const told = this.#told;
    if (told === undefined) return this.#sendAtMs(step.atMs);
    const heartbeatAtMs = this.#sentAtMs + HEARTBEAT_MS;
    if (isMoving(told)) return this.#sendAtMs(Math.min(heartbeatAtMs, this.#restsAtMs(step)));
    return this.#repeats > 0 ? this.#sendAtMs(heartbeatAtMs) : Infinity;
  }

  /** The region took the player in at `place`, where he stands for it. */
  entered(place: Place, tickMs: number, nowMs: number): void {
    this.#stand(place, nowMs);
    this.#lastEntry = place;
    this.#start = place;
    this.#tickMs = tickMs;
  }

  /**
   * A region took the player in again, at `landed` unless he walked in; where he went meanwhile is the
   * next update.
   */
  reentered(tickMs: number, landed: Place | undefined = this.#lastEntry): void {
    this.#told = undefined;
    this.#lastEntry = landed;
    this.#tickMs = tickMs;
  }

  /**
   * The region has refused a place in the water. This puts the player where they entered last, or else where the game
   * made them enter. Returns `undefined` if no place is left.
   */
  ashore(refused: Place, nowMs: number): Correction | undefined {
    const isRefused = (place: Place | undefined): boolean => place?.lat === refused.lat && place.lon === refused.lon;
    if (isRefused(this.#lastEntry)) this.#lastEntry = this.#start;
    const landed = this.#lastEntry;
    if (landed === undefined || isRefused(landed)) return undefined;
    this.corrected(landed, nowMs);
    return { sequence: this.#sequence, ...landed, reason: 'not-in-the-world' };
  }

  /** The link is gone and with it the place in the region; `reentry` says where to go on. */
  interrupted(): void {
    this.#tickMs = 0;
    this.#tickAtMs = -Infinity;
  }

  /** The player is not in the world and does not want to be. */
  left(): void {
    this.#step = undefined;
    this.#tickMs = 0;
  }

  /** Ignored before the first `entered` and after `left`. */
  moveTo(place: Place, nowMs: number, walls?: Walls): void {
    const last = this.#step;
    if (last === undefined) return;
    this.#step = stepAt(place, nowMs);
    if (hasHeight(place)) this.#climb.note(this.#step);
    this.#everyMs = nowMs - last.atMs;
    const newest = this.#anchors[0] ?? last;
    if (this.#everyMs > STEP_MS_MAX) this.#anchors = [];
    else if (nowMs - newest.atMs >= this.#tickMs) this.#anchors = [this.#step, newest];
    else if (this.#anchors.length === 0) this.#anchors = [last];
    const told = this.#told;
    if (told === undefined) return;
    const predicted = placeOnTrack(told, nowMs);
    if (straightMm(predicted, this.#step) > CLIENT_STRAY_MM) this.#told = undefined;
    // The region sees only straight lines between updates, and its prediction stops at a wall.
    else if (walls !== undefined && !(canStep(walls, told, this.#step) && canStep(walls, told, predicted)))
      this.#told = undefined;
    // Rules see a player beyond a one-way edge only after an update from there.
    else if (walls?.tiles.canReturn(told, this.#step, walls.closed) === false) this.#told = undefined;
  }

  /** The world has put the player at this place on a map. The next update confirms it. */
  put(place: Place, nowMs: number): void {
    this.#stand(place, nowMs);
    this.#told = undefined;
    this.#outdated = this.#sequence;
  }

  /** Whether this update left before the last `put`. */
  isOutdated(sequence: number): boolean {
    return this.#outdated !== undefined && ((sequence - this.#outdated) | 0) <= 0;
  }

  /** The region puts the player back: moves that it has not taken are forgotten. */
  corrected(place: Place, nowMs: number): void {
    if (this.#step !== undefined) this.#stand(place, nowMs);
  }

  /**
   * A frame of the region came, which it made at that time of the client's clock (`Others.saw` tells it):
   * the next one is made a tick later, however long this one was on its way.
   */
  ticked(atMs: number): void {
    this.#tickAtMs = atMs;
  }

  /** The update to send now; at most one per tick. */
  take(nowMs: number): Uint8Array<ArrayBuffer> | undefined {
    const step = this.#step;
    return step === undefined || this.wakeAtMs > nowMs ? undefined : this.#update(step, nowMs);
  }

  /**
   * Sends the unsent steps before a command. Returns the number of the update that has the player's place, or
   * `undefined` if the region's prediction must do.
   */
  flush(nowMs: number, send: (update: Uint8Array<ArrayBuffer>) => void): number | undefined {
    const [step, told, tickMs] = [this.#step, this.#told, this.#tickMs];
    if (step === undefined || tickMs === 0) return undefined;
    if (told !== undefined && isSamePlace(told, step))
      return nowMs - this.#sentAtMs < HEARTBEAT_MS ? this.#sequence : undefined;
    if (this.#extraAtMs > nowMs) return undefined;
    this.#extraAtMs = Math.max(this.#extraAtMs, nowMs - EXTRA_BURST * tickMs) + tickMs;
    send(this.#update(step, nowMs));
    return this.#sequence;
  }

  #update(step: Step, nowMs: number): Uint8Array<ArrayBuffer> {
    const way = this.#velocity(step, nowMs);
    const isNews = this.#told === undefined || isMoving(this.#told);
    this.#repeats = isNews ? 1 : 0;
    // Who stands has been there up to now; of a walker it is known as of his step.
    const atMs = Math.round(isMoving(way) ? step.atMs : nowMs);
    const { lat, lon } = step;
    const { north, east, rise = 0 } = way;
    const height = hasHeight(step) ? { up: step.up, rise } : undefined;
    this.#told = { lat, lon, north, east, atMs, ...height };
    this.#sentAtMs = nowMs;
    this.#sequence = (this.#sequence + 1) % SEQUENCE_END;
    return encodeUpdate({ sequence: this.#sequence, timeMs: atMs, lat, lon, north, east, ...height });
  }

  #stand(place: Place, atMs: number): void {
    this.#step = stepAt(place, atMs);
    this.#told = { ...placeFrom(place), ...STANDING, atMs };
    this.#anchors = [];
    this.#climb.restart(this.#step);
    this.#repeats = 0;
  }

  #velocity(step: Step, nowMs: number): Velocity {
    const from = this.#anchors.at(-1);
    if (from === undefined || nowMs >= this.#restsAtMs(step)) return STANDING;
    const velocity = velocityBetween(from, step, step.atMs - from.atMs);
    const flat = believed(velocity, step.lat);
    return hasHeight(step) ? { ...flat, rise: this.#climb.rise(velocity.rise ?? 0) } : flat;
  }

  /** From then on a player stands whom the game moves no more. */
  #restsAtMs(step: Step): number {
    return step.atMs + Math.max(this.#tickMs, 2 * this.#everyMs);
  }

  /** When what is due at that time may be sent: once per tick, just before the region's next frame. */
  #sendAtMs(dueAtMs: number): number {
    const tickMs = this.#tickMs;
    if (dueAtMs - this.#tickAtMs >= FORGET_AFTER_MS) return Math.max(dueAtMs, this.#sentAtMs + tickMs);
    const atMs = Math.max(dueAtMs, this.#sentAtMs + tickMs / 2);
    const ticks = Math.floor((atMs - this.#tickAtMs) / tickMs);
    const part = (atMs - this.#tickAtMs) / tickMs - ticks;
    if (part >= SEND_FROM && part < SEND_UNTIL) return atMs;
    const later = part < SEND_FROM ? ticks : ticks + 1;
    return this.#tickAtMs + (later + SEND_FROM) * tickMs;
  }
}

/** Another player in sight, with their predicted position and their velocity. */
export interface Seen extends Place, Velocity {
  /** When the last update about the player arrived, on the clock of `performance.now()`. */
  readonly seenAtMs: number;
}

/** Each tick overwrites it, because a new object would live long enough to burden the garbage collector. */
type Told = { -readonly [Field in keyof (Track & Seen)]: (Track & Seen)[Field] };

/** The other players in sight; whoever was not heard of for 3 s went out of it. */
export class Others {
  /** It's absent until the game reads figures. */
  past: ShownPast<number> | undefined;
  readonly #told = new Map<number, Told>();
  #clock = new RemoteClock();

  /** Another region speaks from now on, by a clock of its own. */
  crossed(): void {
    this.#clock = new RemoteClock();
  }

  /**
   * `stampMs` is the frame's time by the region's clock; answers which time of the client's clock that
   * is, at the latest.
   */
  saw(
    { avatars, stampMs }: { readonly avatars: readonly Avatar[]; readonly stampMs: number },
    self: number,
    nowMs: number,
  ): number {
    const atMs = this.#clock.localMs(stampMs, nowMs);
    for (const avatar of avatars) {
      if (avatar.lat === VANISHED.lat && avatar.north === VANISHED.north) this.#told.delete(avatar.player);
      else if (avatar.player !== self) this.#put(avatar, atMs, nowMs);
    }
    return atMs;
  }

  /** Returns everybody at their predicted place. On a map, it stops at obstacles and leaves out other maps. */
  at(nowMs: number, walls?: Walls, map?: { holds(place: Place): boolean }): ReadonlyMap<number, Seen> {
    const seen = new Map<number, Seen>();
    for (const [player, told] of this.#told) {
      if (nowMs - told.seenAtMs >= FORGET_AFTER_MS) this.#told.delete(player);
      else if (map?.holds(told) !== false) seen.set(player, seenAt(told, nowMs, walls));
    }
    return seen;
  }

  #put(avatar: Avatar, atMs: number, seenAtMs: number): void {
    const { player, lat, lon, up = 0, north, east, rise = 0, riseCm } = avatar;
    const told = this.#told.get(player);
    if (told === undefined) {
      this.past?.forget(player);
      return void this.#told.set(player, { lat, lon, up, north, east, rise, riseCm, atMs, seenAtMs });
    }
    this.past?.note(player, spotOf(told), spotOf({ ...avatar, atMs }), notedAtMs(atMs, seenAtMs));
    told.up = up;
    told.rise = rise;
    told.riseCm = riseCm;
    told.lat = lat;
    told.lon = lon;
    told.north = north;
    told.east = east;
    told.atMs = atMs;
    told.seenAtMs = seenAtMs;
  }
}

/** Returns the predicted place, or the last one before an obstacle on the way there. */
export function untilObstacle(walls: Walls | undefined, from: Place, to: Place): Place {
  return walls === undefined || canStep(walls, from, to) ? to : walls.tiles.reach(from, to, walls.closed);
}

function seenAt(told: Track & Seen, nowMs: number, walls: Walls | undefined): Seen {
  const { north, east, seenAtMs } = told;
  const seen = { lat: latAt(told, nowMs), lon: lonAt(told, nowMs), north, east, seenAtMs };
  if (hasHeight(told)) {
    const up = upAt(told, nowMs);
    return { ...seen, up, rise: Math.abs(up - told.up) === told.riseCm ? 0 : (told.rise ?? 0) };
  }
  const end = untilObstacle(walls, told, seen);
  return end === seen ? seen : { lat: end.lat, lon: end.lon, ...STANDING, seenAtMs };
}

function canStep({ tiles, closed }: Walls, from: Place, to: Place): boolean {
  return tiles.canStep(from, to, closed);
}

function stepAt(place: Place, atMs: number): Step {
  const { lat, lon } = place;
  return hasHeight(place) ? { lat, lon, up: place.up, atMs } : { lat, lon, atMs };
}
