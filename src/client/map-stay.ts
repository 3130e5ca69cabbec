// Follows the player from map to map: it takes the gateway's news, fetches the tiles, and judges corrections.
//
// `connection.ts` owns one. It has no effect until the game enters without a place.
// Invariants: only the latest push decides the map. The game gets a map only with all its drawn tiles and the
// chunks around the player, and can't move before.
import { type Frame, Gait, isSame, unitsPerMetre, type WalkProgress } from './gait.ts';
import { type Glide, glidedTo, isOver } from './glide.ts';
import { type FetchedGrid, KeptTiles } from './kept-tiles.ts';
import { KnownChunks } from './known-chunks.ts';
import { areasOf, type TilesChange } from './map-layers.ts';
import { readMapNews } from './map-news.ts';
import type { MotionLane } from './motion.ts';
import { checkedPoint3, isOnLevel, KnownLevel } from './player-level.ts';
import { checkedPoint, KnownMap, type Sight } from './player-map.ts';
import type { ThingChange } from './things.ts';
import type { MapWith } from './typed-points.ts';
import { PREDICTED_METRES_PER_SECOND_MAX } from '../base/dead-reckoning.ts';
import { InvalidInputError, type Outcome } from '../base/errors.ts';
import { isSamePlace } from '../base/height.ts';
import type { Point3 } from '../base/levels/level.ts';
import type { Point } from '../base/tile-grid.ts';
import { STOPS_SIGHT, STOPS_STEPS } from '../base/tile-layers.ts';
import { TileMap } from '../base/tile-map.ts';
import type { Place } from '../wire/calls/calls.ts';
import { DASH_METRES_MAX, GLIDE_MS_MAX, type MapNews } from '../wire/space/map-calls.ts';
import type { Correction } from '../wire/space/motion.ts';

/** The pause after a page of tiles that didn't come. */
const AGAIN_MS = 1_000;
/** A call of `enter` waits this long for a map with layers. */
const CHUNKS_WAIT_MS = 15_000;

/** A dash goes on this often, even if the game doesn't look. */
const DASH_STEP_MS = 25;
/** The world confirms a boost within this time, or it has refused it. */
const BOOST_WAIT_MS = 1_000;

/** The options of `position.dash`. */
export interface DashOptions {
  /** The dash's length, up to 20. The rule must allow at least as much. */
  readonly metres: number;
  /** How long the dash takes, up to 1,000. */
  readonly overMs: number;
}

/** The events that only a player on a map gets. */
export type MapMotion<At extends Point = Point> =
  | TilesChange
  | { readonly kind: 'map'; readonly map: MapWith<At> }
  | { readonly kind: 'correction'; readonly correction: Correction; readonly point?: At };

/** The stay uses its connection through these members. */
export interface StayLink extends Sight {
  readonly lane: MotionLane;
  nowMs(): number;
  /** The player has moved without a call of the game, so an update may be due. */
  stepped(): void;
  isReady(): boolean;
  ask(call: string, args: unknown, settle: (outcome: Outcome<unknown>) => void): void;
  /** Returns a function that cancels the timer. */
  after(ms: number, then: () => void): () => void;
  tell(motion: MapMotion): void;
}

export class MapStay {
  readonly #link: StayLink;
  readonly #kept = new KeptTiles();
  readonly #chunks = new KnownChunks();
  readonly #gait = new Gait();
  #current: { readonly map: KnownMap; readonly grid: FetchedGrid } | undefined;
  #glide: Glide | undefined;
  /** The game expects this speed, until the world names another or the time is over. */
  #boost: { readonly speed: number; readonly untilMs: number } | undefined;
  /** The game's last step on a level. Its physics starts from these numbers again, so they must not be rounded. */
  #given: { readonly point: Point3; readonly place: Place } | undefined;
  #isFetching = false;
  #cancelWait: (() => void) | undefined;
  /** Each waits for the tiles on behalf of a call of `enter`. */
  readonly #waiting: ((hasMap: boolean) => void)[] = [];
  /** The game hears of this move once the tiles are there. */
  #untoldMove: Correction | undefined;
  /** A correction has reported this move before its push. */
  #toldMove: Place | undefined;

  constructor(link: StayLink) {
    this.#link = link;
  }

  /** Whether the world has told the player's map. Its tiles may still be missing. */
  get isOnMap(): boolean {
    return this.#current !== undefined;
  }

  get map(): KnownMap | undefined {
    const map = this.#current?.grid.next === null ? this.#current.map : undefined;
    return map?.news.hasLayers === true && map.chunks?.wasComplete !== true ? undefined : map;
  }

  get point(): Point | undefined {
    const place = this.#glide === undefined ? this.#link.lane.place : this.glide(this.#link.nowMs());
    const given = this.#given;
    return place && this.map && (given && isSamePlace(given.place, place) ? given.point : this.map.pointOf(place));
  }

  /** Brings a dash or a shove up to this time. Returns where the screen has the player. */
  glide(nowMs: number): Place | undefined {
    const [glide, map, { lane }] = [this.#glide, this.map, this.#link];
    if (glide === undefined || map === undefined || lane.place === undefined) return lane.place;
    if (isOver(glide, nowMs)) this.#glide = undefined;
    const wanted = glidedTo(glide, nowMs);
    if (!glide.isDash) return wanted;
    // A door may have closed meanwhile. A player without a connection stands still.
    if (!lane.isInRegion) this.#glide = undefined;
    else if (!isSame(lane.place, wanted)) lane.moveTo(map.tiles.reach(lane.place, wanted, map.closed), nowMs, map);
    return lane.place;
  }

  /** Returns false if the player can't dash now. */
  dash(direction: Point, { metres, overMs }: DashOptions, nowMs: number): boolean {
    const { x, y } = checkedPoint(direction);
    this.#needTiles();
    if (!(metres >= 0 && metres <= DASH_METRES_MAX && overMs >= 0 && overMs <= GLIDE_MS_MAX))
      throw new InvalidInputError(`a dash takes up to ${DASH_METRES_MAX} metres and ${GLIDE_MS_MAX} ms`);
    if (this.map !== undefined && this.map.news.hasDashes !== true)
      throw new InvalidInputError('this world has no dashes: write dashes: true in the options of tilemaps()');
    const frame = this.#frame(0, nowMs);
    if (frame === undefined || frame.map.news.speed === 0 || (x === 0 && y === 0)) return false;
    const { map, from } = frame;
    const units = (metres * unitsPerMetre(map.news)) / Math.hypot(x, y);
    const wanted = { lat: from.lat - Math.trunc(y * units), lon: from.lon + Math.trunc(x * units) };
    const to = map.tiles.reach(from, wanted, map.closed);
    const share = Math.hypot(to.lat - from.lat, to.lon - from.lon) / (Math.hypot(x, y) * units || 1);
    const glide = { from, to, sinceMs: nowMs, overMs: overMs * share, isDash: true };
    const goOn = (): void => {
      this.glide(this.#link.nowMs());
      this.#link.stepped();
      if (this.#glide === glide) this.#link.after(DASH_STEP_MS, goOn);
    };
    this.#glide = glide;
    this.#link.after(DASH_STEP_MS, goOn);
    return true;
  }

  boost(times: number, nowMs: number): void {
    if (!(times >= 0)) throw new InvalidInputError(`a boost needs a factor such as 1.5, but got ${times}`);
    this.#needTiles();
    const { speed: now = 0, baseSpeed: base = now } = this.map?.news ?? {};
    const speed = Math.min(PREDICTED_METRES_PER_SECOND_MAX, boosted(base, now, times));
    this.#boost = this.map && { speed, untilMs: nowMs + BOOST_WAIT_MS };
  }

  /** Takes the value of `MAP_PUSH`. While the player appears, its place is no move. */
  heard(value: unknown, isAppearing: boolean, nowMs: number): void {
    const news = ifValid(() => readMapNews(value));
    if (news === undefined) return;
    const grid = this.#kept.of(news);
    const former = this.#current;
    const isSameMap = former?.grid === grid && former.map.id === news.id && isSame(former.map.news.origin, news.origin);
    const isSameKind = former?.map.news.hasLayers === news.hasLayers && !former?.map.news.body === !news.body;
    const map = isSameMap && isSameKind ? former.map : this.#newMap(news, grid);
    const shownAt = this.glide(nowMs);
    if (news.speed !== former?.map.news.speed) this.#boost = undefined;
    if (news.speed === 0 && this.#glide?.isDash === true) this.#glide = undefined;
    map.news = news;
    map.forgetDoors();
    this.#current = { map, grid };
    if (news.place !== null) {
      const { lane } = this.#link;
      const overMs = isSameMap && !isAppearing ? news.glideMs : undefined;
      const isShove = shownAt !== undefined && overMs !== undefined;
      this.#glide = isShove ? { from: shownAt, to: news.place, sinceMs: nowMs, overMs, isDash: false } : undefined;
      const isTold =
        isAppearing || isShove || (this.#toldMove !== undefined && isSamePlace(this.#toldMove, news.place));
      this.#untoldMove = isTold ? undefined : { sequence: lane.sequence, ...news.place, reason: 'moved' };
      this.#toldMove = undefined;
      lane.put(news.place, nowMs);
    }
    this.#showOrFetch();
    this.#limitWait();
  }

  /** Takes the value of `CHUNKS_PUSH`. It ignores a damaged one. */
  heardChunks(value: unknown): void {
    const [shown, source] = [this.map, this.#chunks.source];
    const change = ifValid(() => this.#chunks.heard(value));
    const { map } = this;
    if (change === undefined || map?.chunks === undefined) return;
    map.forgetDoors();
    if (shown === undefined || source !== this.#chunks.source) return this.#showOrFetch();
    const { loaded, changed, forgotten } = change;
    if (loaded.length + changed.length + forgotten.length > 0)
      this.#link.tell({ kind: 'tiles', loaded: areasOf(loaded, map), changed, forgotten: areasOf(forgotten, map) });
  }

  /** Calls back once the map is there, a page has failed, or chunks are overdue. The client goes on fetching then. */
  whenShown(then: (hasMap: boolean) => void): void {
    if (this.#current === undefined || this.map !== undefined) return then(this.map !== undefined);
    this.#waiting.push(then);
    this.#limitWait();
  }

  /** Another realm has other tiles in its layers. */
  changeRealm(): void {
    this.#chunks.forget();
  }

  /** The player has left the world, or entered at a place. The tiles stay. */
  forget(): void {
    this.#current = undefined;
    this.#glide = undefined;
    this.#chunks.forget();
    this.#untoldMove = undefined;
    this.#toldMove = undefined;
    this.#endWaiting(false);
  }

  /**
   * Ignores the answers to updates that left before the player was put somewhere, because they would undo newer steps.
   * Also ignores a place on another map, which a push will bring.
   */
  corrected(correction: Correction, nowMs: number): void {
    const { lane } = this.#link;
    const map = this.#current?.map;
    if (map === undefined || lane.isOutdated(correction.sequence) || !map.holds(correction)) return;
    this.#glide = undefined;
    lane.put(correction, nowMs);
    if (this.map === undefined) return;
    if (correction.reason === 'moved') this.#toldMove = correction;
    this.#link.tell({ kind: 'correction', correction, point: map.pointOf(correction) });
  }

  /** Notes a change of doors, and adds the thing's point if it's on this map. */
  saw(change: ThingChange): ThingChange {
    const map = this.#current?.map;
    if (map === undefined) return change;
    const { of, place } = change.thing;
    for (const door of map.news.doors) if (door.of === of) map.forgetDoors();
    return map.holds(place) ? { kind: change.kind, thing: change.thing, point: map.pointOf(place) } : change;
  }

  moveTo(point: Point & Partial<Point3>, nowMs: number): void {
    const { map } = this;
    if (map instanceof KnownLevel) return this.#stepOnLevel(map, checkedPoint3(point), nowMs);
    // The sprites of some 2D engines have a `z` too. It's a mistake only in a game that has moved on a level.
    if (map !== undefined && this.#given !== undefined && point.z !== undefined)
      throw new InvalidInputError(`"${map.name}" has tiles, so pass x and y without z. Only levels have a map.body`);
    checkedPoint(point);
    if (map !== undefined && !this.#glides(nowMs)) this.#link.lane.moveTo(map.placeOf(point), nowMs, map);
  }

  walk(direction: Point, elapsedMs: number, nowMs: number): void {
    checkedPoint(direction);
    const frame = this.#frame(elapsedMs, nowMs);
    if (frame !== undefined) this.#link.lane.moveTo(this.#gait.walk(frame, direction), nowMs, frame.map);
  }

  walkTo(target: Point, elapsedMs: number, nowMs: number): WalkProgress {
    checkedPoint(target);
    const frame = this.#frame(elapsedMs, nowMs);
    if (frame === undefined) return this.isOnMap ? 'walking' : 'no-way';
    const { place, progress } = this.#gait.walkTo(frame, frame.map.placeOf(target));
    this.#link.lane.moveTo(place, nowMs, frame.map);
    const isEarly = progress === 'no-way' && frame.map.chunks?.areDueAt(frame.map.pointOf(place)) === true;
    return isEarly ? 'walking' : progress;
  }

  /**
   * A player without a connection stands still, as on tiles. One who falls out of all bounds stays there until the world
   * puts them back. Either way, `point` differs from the game's numbers, so the game stops its fall.
   */
  #stepOnLevel(level: KnownLevel, point: Point3, nowMs: number): void {
    const { lane } = this.#link;
    if (this.#glides(nowMs) || !lane.isInRegion || !isOnLevel(point)) return;
    this.#given = { point, place: level.placeOf(point) };
    lane.moveTo(this.#given.place, nowMs);
  }

  /** Throws on a level. */
  #needTiles(): void {
    void this.map?.tiles;
  }

  #newMap(news: MapNews, grid: FetchedGrid): KnownMap {
    if (news.body !== undefined) return new KnownLevel(news, this.#link);
    if (news.hasLayers !== true) return new KnownMap(news, new TileMap(grid, news), this.#link);
    const stopsAt = (x: number, y: number): number => map.chunks?.valueAt(0, x, y) ?? STOPS_STEPS | STOPS_SIGHT;
    const map = new KnownMap(news, new TileMap(grid, news, { stopsAt }), this.#link, this.#chunks);
    return map;
  }

  #limitWait(): void {
    if (this.#waiting.length > 0 && this.#current?.map.news.hasLayers === true)
      this.#cancelWait ??= this.#link.after(CHUNKS_WAIT_MS, () => this.#endWaiting(false));
  }

  /** A player without a connection stands still, because the world will put them back to where it has them. */
  #frame(elapsedMs: number, nowMs: number): Frame | undefined {
    if (!Number.isFinite(elapsedMs)) {
      throw new InvalidInputError(`elapsedMs must be the milliseconds since the last frame, but is ${elapsedMs}`);
    }
    this.#needTiles();
    if (this.#glides(nowMs)) return undefined;
    const { map } = this;
    const { place: from, isInRegion } = this.#link.lane;
    const speed = nowMs < (this.#boost?.untilMs ?? 0) ? this.#boost?.speed : undefined;
    return map === undefined || from === undefined || !isInRegion ? undefined : { map, from, elapsedMs, speed, nowMs };
  }

  /** The game's own steps wait while the player glides. */
  #glides(nowMs: number): boolean {
    if (this.#glide !== undefined) this.glide(nowMs);
    return this.#glide !== undefined;
  }

  #showOrFetch(): void {
    const { map } = this;
    if (map === undefined) return this.#fetch();
    const correction = this.#untoldMove;
    this.#untoldMove = undefined;
    this.#link.tell({ kind: 'map', map });
    if (correction !== undefined) this.#link.tell({ kind: 'correction', correction, point: map.pointOf(correction) });
    this.#endWaiting(true);
  }

  /** One page is under way at a time. If it fails without a connection, the next push starts the fetch again. */
  #fetch(): void {
    const grid = this.#current?.grid;
    if (grid === undefined || grid.next === null || this.#isFetching) return;
    this.#isFetching = true;
    this.#link.ask('position.tiles', { hash: grid.nextHash, from: grid.next }, (outcome) => {
      this.#isFetching = false;
      const isAdded = outcome.kind === 'done' && isValid(() => grid.add(outcome.value));
      if (grid !== this.#current?.grid) return this.#fetch();
      if (isAdded) return this.#showOrFetch();
      this.#endWaiting(false);
      if (this.#link.isReady()) this.#link.after(AGAIN_MS, () => this.#fetch());
    });
  }

  #endWaiting(hasMap: boolean): void {
    this.#cancelWait?.();
    this.#cancelWait = undefined;
    for (const then of this.#waiting.splice(0)) then(hasMap);
  }
}

/** Guesses as for boosts without a name: the stronger of two hastes or slows counts, and a haste and a slow multiply. */
function boosted(base: number, now: number, times: number): number {
  if (times === 1) return base;
  if (times > 1) return now < base ? now * times : Math.max(now, base * times);
  return now > base ? now * times : Math.min(now, base * times);
}

function ifValid<Value>(read: () => Value): Value | undefined {
  let value: Value | undefined;
  isValid(() => (value = read()));
  return value;
}

function isValid(read: () => unknown): boolean {
  try {
    read();
    return true;
  } catch (cause) {
    if (cause instanceof InvalidInputError) return false;
    throw cause;
  }
}
