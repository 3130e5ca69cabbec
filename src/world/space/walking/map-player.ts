// Keeps one player of a map in line with their stay in the log, and remembers what their gateway has yet to hear.
//
// `map-region.ts` has one for each player who stands in the region, also while they have no connection.
// Invariant: once the log has moved a player, no step that was made before counts.
import { RemoteClock } from '../../../base/dead-reckoning.ts';
import { climbMm, hasHeight, isSamePlace } from '../../../base/height.ts';
import type { Place } from '../../../wire/calls/calls.ts';
import { type CorrectionReason, type MotionUpdate, SILENT_MS } from '../../../wire/space/motion.ts';
import type { OpenMap, Stay } from '../../terrain/terrain.ts';
import { isNewer } from '../region.ts';
import { unitsApart } from './lines.ts';
import { Pace } from './pace.ts';
import { footingOf } from './rooms.ts';
import { Strides } from './strides.ts';
import { type StepVerdict, Walker } from './walker.ts';

/** After the gateway has passed a move on, steps from the old place get no answer for this long. */
export const OLD_STEPS_MS = 1_000;

/** A dash may come before the rule that allows it. So a step that is too long gets no answer for this time. */
export const DASH_WAIT_MS = 500;

/** A player who has stood for so long is resting. */
export const REST_MS = 1_000;

export class MapPlayer {
  walker: Walker;
  /** As of the last `follow`. It applies while another zone has borrowed the player's rows. */
  stay: Stay;
  /** Counts the news for the gateway. */
  serial = 0;
  /** The last news that put the player somewhere, or 0. */
  placedIn = 0;
  /** The last news that the gateway has passed on. */
  heard = 0;
  /** The player has walked since the last save. */
  isUnsaved = false;
  /** While `isUnsaved`, this is the length of that walk. */
  unsavedTiles = 0;
  /** The time from which the player counts as resting, unless they walk on. */
  restsAtMs = Infinity;
  /** The time at which the player left. It's `undefined` while they are connected. */
  leftAtMs: number | undefined;
  /** It's `undefined` unless the maps have `dashes`. */
  strides: Strides | undefined;
  /** The newest step that is too long so far, and when the first such step came. */
  waiting: { readonly step: MotionUpdate; readonly sinceMs: number } | undefined;
  readonly #pace: Pace;
  #moves: number;
  #speed: number;
  #mapId: number;
  #hash: string;
  #clock = new RemoteClock();
  #sequence: number | undefined;
  /** The map had these doors when the unsaved walk began. */
  #doors: object | undefined;
  /** The place before the last move, until the client steps from the new one. */
  #oldPlace: Place | undefined;
  #quietUntilMs = 0;
  /** Until then, steps of a fall that the primary has ended get no answer. The first such step sets the time. */
  #fallsUntilMs = 0;

  constructor(stay: Stay, place: Place, nowMs: number) {
    this.#pace = new Pace(stay.speed, nowMs);
    this.walker = new Walker(stay, place, this.#pace, nowMs);
    this.stay = stay;
    this.#moves = stay.moves;
    this.#speed = stay.speed;
    this.#mapId = stay.map.id;
    this.#hash = stay.map.hash;
    this.#doors = doorsOf(stay.map);
  }

  /** The stay's `moves`, as of the last `follow`. */
  get moves(): number {
    return this.#moves;
  }

  /** A new door may part the player from their saved place, as a new wall does. */
  get hasNewDoors(): boolean {
    return this.isUnsaved && this.#doors !== doorsOf(this.walker.map);
  }

  /** A connection takes the player over. `goesOn` says that its client knows where the player is. */
  connect(goesOn: boolean, nowMs: number): void {
    this.strides?.restart(goesOn, nowMs);
    this.waiting = undefined;
    this.leftAtMs = undefined;
    this.#clock = new RemoteClock();
    this.#sequence = undefined;
    this.serial += 1;
    this.placedIn = goesOn ? 0 : this.serial;
  }

  /** A publish may add or remove the option `dashes` while the player runs. */
  checkStrides(hasDashes: boolean, tickMs: number, nowMs: number, goesOn: boolean = true): void {
    this.strides = hasDashes ? new Strides(tickMs, nowMs, goesOn) : undefined;
    this.waiting = undefined;
  }

  /** Whether the log has put the player somewhere since the last `follow`. */
  isMovedBy(stay: Stay): boolean {
    const { map, moves } = stay;
    if (moves !== this.#moves || map.id !== this.#mapId) return true;
    if (map.hash === this.#hash) return false;
    // A publish has changed the map. It may have built a wall here, or laid the map on another plot.
    return footingOf(stay, this.walker.place) === undefined;
  }

  /** Takes over what the log says now. Returns what has changed. */
  follow(stay: Stay, nowMs: number): 'place' | 'news' | undefined {
    const { map, speed } = stay;
    const isMoved = this.isMovedBy(stay);
    const isSameMap = map.hash === this.#hash && (map.layers === undefined) === (this.stay.map.layers === undefined);
    const isSameMovement = stay.movement === this.stay.movement;
    // The walker remembers the ground, and that memory is wrong on other triangles.
    const footing = map.level === undefined || isMoved || isSameMap ? undefined : footingOf(stay, this.walker.place);
    if (footing !== undefined) this.walker = new Walker(stay, footing, this.#pace, nowMs);
    this.walker.map = map;
    if (!isSameMovement && !isMoved) this.walker.course.permit(stay.movement, nowMs);
    this.stay = stay;
    this.strides?.follow(stay.dashes);
    if (!isMoved && speed === this.#speed && isSameMap && isSameMovement) return undefined;
    if (speed !== this.#speed) this.#pace.change(speed, nowMs);
    this.#moves = stay.moves;
    this.#speed = speed;
    this.#mapId = map.id;
    this.#hash = map.hash;
    this.serial += 1;
    if (!isMoved) return 'news';
    this.#oldPlace = this.walker.place;
    this.walker = new Walker(stay, stay.place, this.#pace, nowMs);
    this.strides?.restart(false, nowMs);
    this.waiting = undefined;
    this.placedIn = this.serial;
    this.isUnsaved = false;
    return 'place';
  }

  /** The gateway has passed on the news up to this one. */
  noteHeard(serial: number, nowMs: number): void {
    if (this.heard < this.placedIn) this.#quietUntilMs = nowMs + OLD_STEPS_MS;
    this.heard = Math.max(this.heard, Math.min(serial, this.serial));
  }

  /** The player stands. If their link has stalled in the air, they land, and the rest of their fall comes late. */
  stop(nowMs: number): void {
    const before = this.walker.place;
    this.walker.stop(nowMs);
    if (this.walker.place === before) return;
    this.isUnsaved = true;
    this.#fallsUntilMs = Infinity;
  }

  /** A `stale` step needs no answer. */
  step(motion: MotionUpdate, nowMs: number): StepVerdict | Extract<CorrectionReason, 'moved'> | 'stale' {
    const { strides, waiting } = this;
    const isAgain = motion === waiting?.step;
    if (!isAgain && this.#sequence !== undefined && !isNewer(motion.sequence, this.#sequence)) return 'stale';
    this.#sequence = motion.sequence;
    if (this.heard < this.placedIn) return 'stale';
    const old = this.#oldPlace;
    const isOld = old !== undefined && unitsApart(old, motion) < unitsApart(this.walker.place, motion);
    if (isOld && nowMs < this.#quietUntilMs) return 'stale';
    const { lat, lon, north, east, rise = 0 } = motion;
    const before = this.walker.place;
    const sinceMs = waiting?.sinceMs ?? nowMs;
    if (!isAgain) strides?.heard(motion.timeMs, nowMs);
    const strict = strides && { strides, mayWait: isAgain || nowMs - sinceMs < DASH_WAIT_MS };
    const atMs = this.#clock.localMs(motion.timeMs, nowMs);
    const track = hasHeight(motion)
      ? { lat, lon, up: motion.up, north, east, rise, atMs }
      : { lat, lon, north, east, atMs };
    const verdict = this.walker.step(track, nowMs, strict);
    this.waiting = verdict === 'too-fast' && strict?.mayWait === true ? { step: motion, sinceMs } : undefined;
    if (this.waiting !== undefined) return 'stale';
    if (verdict === 'too-fast' || verdict === 'blocked') {
      if (this.#isLateFall(motion, nowMs)) return 'stale';
      strides?.refused();
      if (this.walker.place !== before) this.#putDown(motion, nowMs);
      return isOld ? 'moved' : verdict;
    }
    this.#oldPlace = undefined;
    this.#fallsUntilMs = 0;
    const isElsewhere = !isSamePlace(this.walker.place, before);
    const restsAtMs = nowMs + (north === 0 && east === 0 && rise === 0 ? REST_MS : SILENT_MS);
    this.restsAtMs = isElsewhere ? restsAtMs : Math.min(this.restsAtMs, restsAtMs);
    this.unsavedTiles = (this.isUnsaved ? this.unsavedTiles : 0) + this.walker.stepTiles;
    if (!this.isUnsaved) this.#doors = doorsOf(this.walker.map);
    this.isUnsaved ||= isElsewhere;
    return verdict;
  }

  #isLateFall(refused: Place, nowMs: number): boolean {
    this.#fallsUntilMs = Math.min(this.#fallsUntilMs, nowMs + OLD_STEPS_MS);
    return nowMs < this.#fallsUntilMs && climbMm(this.walker.place, refused) > 0;
  }

  /** The rest of the fall is still on its way. A correction for each of its steps would put the player back again. */
  #putDown(refused: Place, nowMs: number): void {
    this.#oldPlace = refused;
    this.#quietUntilMs = nowMs + OLD_STEPS_MS;
    this.isUnsaved = true;
  }
}

function doorsOf({ level, doors }: OpenMap): object {
  return level?.doors ?? doors;
}
