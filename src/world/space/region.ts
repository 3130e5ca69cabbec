// One region at work: where each player is, which moves are allowed, and what each tick sends.
//
// `services/space` drives it through `residents`: it hands in joins, moves and time, and gets packed frames
// to send. Who stands within sight of an edge is shown to the regions beyond it, as a ghost there. The
// newest value seen wins and older ones are dropped, never queued (promise `ephemeral`); nothing here
// is replicated or stored. Time is the driver's monotonic clock in milliseconds.
// In a region with zones each log has one, and `zone-edges.ts` shows its players to the others.
// Invariants: (1) every player stands inside the region; (2) over any stretch of time a player moves at
// most `BURST_METRES` plus `SPEED_METRES_PER_SECOND` times that stretch, and is never predicted to be
// much faster; (3) at most `REGION_PLAYERS_MAX` players are in it.
import { believed, RemoteClock, type Track } from '../../base/dead-reckoning.ts';
import { distanceMm, normalPlace } from '../../base/earth.ts';
import { type Decision, done, InvalidInputError, rejected } from '../../base/errors.ts';
import { type PlayerId, playerId } from '../../base/id.ts';
import { noteLimit } from '../../base/reached-limits.ts';
import type { Place } from '../../wire/calls/calls.ts';
import type { Entered } from '../../wire/space/position-calls.ts';
import {
  type CorrectionReason,
  decodeServerMotion,
  FORGET_AFTER_MS,
  MOTION_PLAYER_MAX,
  type MotionUpdate,
} from '../../wire/space/motion.ts';
import type { LastMove } from '../../wire/space/moves.ts';
import type { InRegion, SpaceMessage } from '../../wire/space/space.ts';
import { audiencesOf } from '../../wire/space/audiences.ts';
import { NEAR_MAX, type NearPlayer } from '../../wire/space/turns.ts';
import type { Sighting } from '../../wire/zones/zone-space.ts';
import { widened } from './cells.ts';
import { BURST_METRES, Footing, MOVED_ALLOWED_MM, SPEED_METRES_PER_SECOND } from './footing.ts';
import { Follower, SPARE_MM } from './follower.ts';
import { type Audiences, Interest, PHASES, type Screens, type TickFrame } from './interest.ts';
import { lookersInto, type Meridians, type Neighbour, within } from './region-map.ts';
import type { Territory } from './territory.ts';
import { REPORT_TICKS, type WalkedWay } from './trail.ts';

export { PHASES, type TickFrame } from './interest.ts';
export { lookersInto } from './region-map.ts';

/** More are refused with `region-full`: one core can't send to more of them ten times a second. */
export const REGION_PLAYERS_MAX = 20_000;

export const DEFAULT_TICK_MS = 100;
export const DEFAULT_SIGHT_METRES = 200;

/** Players who appear from elsewhere are seen by rules after so long: nobody leaps from one thing to the next. */
export const UNSEEN_MS = 10_000;
/** Players who come back within this time go on as if they had stayed, if they can have walked to where they appear. */
export const REMEMBERED_MS = 60_000;
/** A gateway may act on a step over the border until it hears of later ones, which takes less than this. */
const CROSSING_MS = 1_000;
/** A gateway brings a moved player within this time, even if it needs the move's first repeat. */
const MOVING_MS = 3_000;
/** A command waits this long for a caller who is being moved to another region. */
const LEAVING_MS = 50;
/** Somebody beyond an edge who is suddenly so far from where rules saw them has leapt. */
const LEAP_MM: number = 2 * BURST_METRES * 1_000;

/**
 * `undefined` means that it was taken; otherwise why not, and where the player stands now. A `stale`
 * update is older than one already seen: nothing is wrong and nobody needs to be told. `outside-region`:
 * he went over the edge, within his speed, and stands here until the next region has him. For
 * `not-in-the-world` the region knows no place, and gives back the reported one.
 */
export type MoveVerdict = undefined | { readonly reason: CorrectionReason | 'stale'; readonly back: Place };

export interface RegionOptions extends Meridians {
  readonly name: string;
  /** Asked when a player leaps in, and only then: one may wade and swim. */
  isLand(place: Place): boolean;
  /** Where a player appears who wants to appear there; `undefined` where the region has no spawn points. */
  spawnFor?(place: Place): Place | undefined;
  /** Where the world's rules have the player, who wants to come in at `place`; `undefined` where they don't say. */
  keptAt?(player: PlayerId, place: Place): Place | undefined;
  /** Those that may look over the edge. */
  readonly others?: readonly Neighbour[];
  /** Says which logs of `others` look over the edge. Without it, they have no zones. */
  readonly territory?: Pick<Territory, 'logsIn'>;
  readonly tickMs?: number;
  readonly sightMetres?: number;
  /** When the region got this primary: whoever comes back soon after that has not leapt. */
  readonly openedAtMs?: number;
}

/** How a player comes into a log. Without any field, they leap into a region without zones. */
export interface Arrival {
  /** How far they may go at once, if they come on foot. */
  readonly allowedMm?: number | undefined;
  readonly inRegion?: InRegion | undefined;
  /** What the region's own log says of a player who comes from outside. */
  readonly found?: Found | undefined;
}

export interface Found {
  readonly kept: Place | null;
  readonly spawn: Place | null;
  /** The log that had the player last, within a minute. */
  readonly lastLog: number | null;
  /** Whether that is this log. */
  readonly wasHere: boolean;
}

/** Names the primary that sent a sighting, and when: by that primary's clock, and by the one here. */
export interface SightingSource {
  readonly from: number;
  readonly timeMs: number;
  readonly sentAtMs: number;
}

/** What is known of a player at `atMs`. `from` names the log of this region that had them, unless this one did. */
interface Trace {
  readonly footing: Footing;
  readonly follower: Follower;
  readonly atMs: number;
  readonly from?: number;
}

interface Mover {
  /** As of his last update that was taken; others may see him a little farther on. */
  readonly footing: Footing;
  readonly clock: RemoteClock;
  readonly follower: Follower;
  /** Of the newest update seen; `undefined` until the first one. */
  sequence: number | undefined;
  /** If the stay ends before this time, another region probably has the player. Gateways don't say why a stay ends. */
  crossesUntilMs: number;
  /** A rule has moved the player, and their gateway has yet to bring them there. */
  target: { readonly place: Place; readonly untilMs: number } | undefined;
  /** The player left for this target, and another move has brought them back. */
  backFrom: Place | undefined;
}

/** A player whom rules see. */
export interface SeenPerson extends Place {
  /** In another region or zone. */
  readonly isBeyond?: boolean;
}

/** Somebody whom another region shows. */
interface Ghost {
  readonly follower: Follower;
  readonly shownAtMs: number;
  /** It's absent unless another log of this region has the player. */
  readonly sighted?: Trace & Pick<SightingSource, 'timeMs'> & { readonly epoch: number };
}

export class Region {
  readonly #options: RegionOptions;
  readonly #entered: Entered;
  readonly #interest: Interest;
  readonly #movers = new Map<PlayerId, Mover>();
  /** Players who left of late, and when, in the order in which they left. */
  readonly #left = new Map<PlayerId, Trace & Partial<Pick<Mover, 'target'>>>();
  readonly #ghosts = new Map<PlayerId, Ghost>();
  readonly #clocks = new Map<number, RemoteClock>();
  #phase = 0;
  #gainedAtMs = Number.NEGATIVE_INFINITY;

  constructor(options: RegionOptions) {
    this.#options = options;
    this.#entered = enteredOf(options);
    const { others = [], territory } = options;
    const { sightMetres } = this.#entered;
    this.#interest = new Interest(sightMetres, (key, cells) => {
      const box = (): ReturnType<typeof widened> => widened(cells.box(key), 2 * sightMetres);
      return lookersInto(key, cells, others).flatMap((region) => territory?.logsIn(region, box) ?? region);
    });
  }

  /** What a player is told who enters. */
  get described(): Entered {
    return this.#entered;
  }

  get audiences(): Audiences {
    return this.#interest;
  }

  get screens(): Screens {
    return this.#interest;
  }

  /** Returns a player's top speed in metres per second, which is the same for all. */
  speedOf(_player: PlayerId): number {
    return SPEED_METRES_PER_SECOND;
  }

  get players(): number {
    return this.#movers.size;
  }

  /** Nobody is here, or in sight beyond an edge. */
  get isEmpty(): boolean {
    return this.#interest.count === 0;
  }

  /** Everyone who is here. */
  standing(): Iterable<PlayerId> {
    return this.#movers.keys();
  }

  /** As of his last update that was taken; `undefined` when he is not here. */
  placeOf(player: PlayerId): Place | undefined {
    return this.#movers.get(player)?.footing.place;
  }

  /**
   * Where rules see the player: where others do, or a little behind. `inMs`: they will in so long. `undefined`: the player is
   * neither here nor in sight beyond an edge.
   */
  seenAt(player: PlayerId, nowMs: number, step?: Place): Place | { readonly inMs: number } | undefined {
    const mover = this.#movers.get(player);
    if (mover?.target !== undefined && nowMs < mover.target.untilMs && nowMs >= mover.follower.seenFromMs)
      return within(this.#options, mover.target.place.lon) ? mover.target.place : { inMs: LEAVING_MS };
    const here = mover ?? this.#ghosts.get(player);
    if (here !== undefined) return here.follower.seenAt(nowMs, step);
    // A newcomer's client tries another gateway while it waits. Its command may then come before it enters again.
    const inMs = (this.#left.get(player)?.follower.seenFromMs ?? nowMs) - nowMs;
    return inMs > 0 ? { inMs } : undefined;
  }

  /** A rule has moved the player. Later rules see them there, although only their gateway can bring them. */
  moved(player: PlayerId, place: Place, nowMs: number): void {
    const mover = this.#movers.get(player);
    if (mover === undefined) return;
    mover.target = { place: normalPlace(place), untilMs: nowMs + MOVING_MS };
    mover.backFrom = undefined;
  }

  /** Returns whether a gateway has carried out this move, or `undefined` if only the player's place can show that. */
  hasArrived(player: PlayerId, { place, isOwn }: LastMove, nowMs: number): boolean | undefined {
    const { target, backFrom } = this.#movers.get(player) ?? {};
    if (target !== undefined && nowMs < target.untilMs) return false;
    // A region never sees its player at a far target in another region. Their return shows that the move is over.
    if (!isOwn || backFrom === undefined || within(this.#options, backFrom.lon)) return undefined;
    return distanceMm(backFrom, place) <= SPARE_MM || undefined;
  }

  /** Where rules see everybody who is here, or in sight beyond an edge. */
  seen(nowMs: number): readonly SeenPerson[] {
    const seenIn = (people: Iterable<Pick<Mover, 'follower'>>, isBeyond: boolean): readonly SeenPerson[] =>
      Array.from(people).flatMap(({ follower }) =>
        follower.seenFromMs > nowMs ? [] : [{ ...follower.at(nowMs), isBeyond }],
      );
    return [...seenIn(this.#movers.values(), false), ...seenIn(this.#ghosts.values(), true)];
  }

  /** Returns the ways since the last call, for all players whom rules see. */
  takeWays(nowMs: number): readonly WalkedWay[] {
    const untilMs = nowMs - REPORT_TICKS * this.#entered.tickMs;
    return [...this.#movers, ...this.#ghosts].flatMap(([player, { follower }]) =>
      follower.seenFromMs > nowMs ? [] : { player, legs: follower.keepTrail().take(untilMs) },
    );
  }

  /** Players within so many metres, also beyond an edge: where rules see them, the nearest first. */
  near(place: Place, metres: number, nowMs: number, max: number = NEAR_MAX): readonly NearPlayer[] {
    const seenAt = (player: PlayerId): Place | undefined => {
      const seen = this.seenAt(player, nowMs);
      return seen === undefined || 'inMs' in seen ? undefined : seen;
    };
    return this.#interest.nearest(place, { metres, spareMetres: BURST_METRES, max, nowMs, seenAt });
  }

  /** Everyone who is here, as others see him. */
  people(): Iterable<Track & { readonly player: PlayerId }> {
    return this.#interest.people();
  }

  /** A tick frame of a player and those around him, for somebody who looks on; `undefined` when he is not here. */
  around(player: PlayerId, nowMs: number): Uint8Array | undefined {
    const place = this.placeOf(player);
    if (this.#interest.audienceOf(player) !== undefined) return undefined;
    return place && this.#interest.lookAt(place, nowMs);
  }

  /**
   * Who is here already leaves first: he stands at the new place, and his updates may count anew. Who
   * walks in brings along how far he may go at once, and may come from the sea. Throws
   * `InvalidInputError` for a place in another region.
   */
  enter(
    player: PlayerId,
    at: Place,
    nowMs: number,
    allowedMm?: number,
  ): Decision<Entered, 'not-on-land' | 'region-full'> {
    return this.arrive(player, at, nowMs, { allowedMm });
  }

  /** Does what `enter` does, with all that a region with zones knows of the player. */
  arrive(player: PlayerId, at: Place, nowMs: number, arrival: Arrival): ReturnType<Region['enter']> {
    if (player <= 0 || player > MOTION_PLAYER_MAX) throw new InvalidInputError(`player ${player}`);
    if (!within(this.#options, at.lon)) throw new InvalidInputError('a place in another region');
    const { allowedMm, inRegion, found } = arrival;
    const isHandedOver = inRegion?.isHandedOver === true;
    const kept = isHandedOver ? undefined : (this.#options.keptAt?.(player, at) ?? found?.kept ?? undefined);
    const here = this.#movers.get(player);
    const last = here === undefined ? this.#traceOf(player, arrival) : { ...here, atMs: nowMs };
    // How much farther they can have walked since then: negative if not even so far.
    const spareMm = last === undefined ? -1 : walkedMm(last, nowMs) - distanceMm(last.footing.place, kept ?? at);
    const isLeap = kept === undefined && allowedMm === undefined && spareMm < 0;
    const spawn = isLeap && !this.#isNew(nowMs) ? (found?.spawn ?? this.#options.spawnFor?.(at)) : undefined;
    const place = normalPlace(spawn ?? kept ?? at);
    if (isLeap && spawn === undefined && !this.#options.isLand(place)) return rejected('not-on-land');
    if (this.#movers.size >= REGION_PLAYERS_MAX && here === undefined) return rejected('region-full');
    const goesOn = isHandedOver && spareMm >= 0;
    const stands = (goesOn ? last?.follower.stateAt(nowMs).track : undefined) ?? standing(place, nowMs);
    const isStranger = last === undefined && (found?.lastLog ?? null) === null;
    // A new primary accepts any place, unless it already knows the player and they arrive on foot.
    const isTrusted = this.#isNew(nowMs) && (isLeap || last === undefined);
    const isSeen = isTrusted || kept !== undefined || (spawn !== undefined && isStranger);
    const isMoved = allowedMm === MOVED_ALLOWED_MM;
    // Rules wait before they see a newcomer. A rule's move keeps the rest of that wait, and so does a change of zones.
    const ownMs = isSeen ? 0 : isMoved && here !== undefined ? here.follower.seenFromMs - nowMs : UNSEEN_MS;
    const unseenMs = kept === undefined && here === undefined ? (inRegion?.unseenMs ?? ownMs) : ownMs;
    const isFromBeyond = !isLeap && kept === undefined && inRegion === undefined;
    // A stay that missed steps, or its own end, is still here when the player walks in. Rules follow from there.
    const isBehind = !isLeap && !isMoved && kept === undefined && isClose(here?.follower, place, nowMs);
    const known = spareMm >= 0 || isBehind ? last : isFromBeyond ? this.#ghosts.get(player) : undefined;
    // Rules don't follow on foot after a move, however short it is.
    const isPut = isMoved && here?.target !== undefined;
    const follower = (isPut ? undefined : known?.follower) ?? new Follower(stands, nowMs, nowMs + unseenMs);
    if (isMoved && !isHandedOver) follower.trail = undefined;
    follower.turns(stands, spareMm >= 0 ? (last?.atMs ?? nowMs) : nowMs);
    const footing = new Footing(place, nowMs, allowedMm ?? (spareMm >= 0 ? spareMm : undefined));
    // A player who walks in may have turned back already.
    const crossesUntilMs = isFromBeyond && !isMoved && this.#ghosts.has(player) ? nowMs + CROSSING_MS : -Infinity;
    const target = isMoved ? laterTarget(here, at) : undefined;
    this.#movers.set(player, {
      footing,
      clock: new RemoteClock(),
      follower,
      sequence: undefined,
      crossesUntilMs,
      target,
      backFrom: isMoved && here === undefined ? this.#left.get(player)?.target?.place : here?.backFrom,
    });
    this.#ghosts.delete(player);
    this.#interest.place(player, stands, nowMs);
    return done(this.#entered);
  }

  /** False when he was not here. Others forget him when they have not heard of him for a while. */
  leave(player: PlayerId, nowMs: number = 0): boolean {
    const mover = this.#movers.get(player);
    if (mover !== undefined) {
      this.#left.delete(player);
      this.#left.set(player, { ...mover, atMs: nowMs });
      if (this.isCrossing(player, nowMs)) this.#keepAsGhost(player, mover, nowMs);
    }
    // The end of a stay may come twice, and the player may be a ghost by then.
    if (!this.#ghosts.has(player)) this.#interest.remove(player);
    return this.#movers.delete(player);
  }

  /** Returns whether a player who is here may be on their way to another region. */
  isCrossing(player: PlayerId, nowMs: number): boolean {
    return nowMs < (this.#movers.get(player)?.crossesUntilMs ?? -Infinity);
  }

  move(player: PlayerId, motion: MotionUpdate, nowMs: number): MoveVerdict {
    const place = normalPlace(motion);
    const mover = this.#movers.get(player);
    if (mover === undefined) return { reason: 'not-in-the-world', back: place };
    const { footing } = mover;
    const back = footing.place;
    if (mover.sequence !== undefined && !isNewer(motion.sequence, mover.sequence)) {
      return { reason: 'stale', back };
    }
    mover.sequence = motion.sequence;
    const isReached = footing.reaches(place, nowMs);
    if (!isReached || !within(this.#options, place.lon)) {
      if (isReached) mover.crossesUntilMs = Infinity;
      const stands = standing(back, nowMs);
      mover.follower.turns(stands, nowMs);
      this.#interest.place(player, stands, nowMs);
      return { reason: isReached ? 'outside-region' : 'too-fast', back };
    }
    footing.go(place, nowMs);
    if (mover.crossesUntilMs === Infinity) mover.crossesUntilMs = nowMs + CROSSING_MS;
    const { north, east } = believed(motion, place.lat);
    const atMs = mover.clock.localMs(motion.timeMs, nowMs);
    const track = { ...place, north, east, atMs };
    mover.follower.turns(track, nowMs);
    this.#interest.place(player, track, nowMs);
    return undefined;
  }

  /**
   * Turns one of the `PHASES` of a tick: gives at most one frame for each cell, for those of its viewers
   * who have somebody to hear of; see `Interest.turn` for what it holds.
   */
  turn(nowMs: number, send: (frame: TickFrame) => void): void {
    this.#phase = (this.#phase + 1) % PHASES;
    if (this.#phase === 0) this.#forgetAbsent(nowMs);
    this.#interest.turn({ nowMs, phase: this.#phase }, send);
  }

  /** Throws `InvalidInputError` for bytes that are no tick frame. Who is here himself is no ghost. */
  ghosts({ from, bytes, hidden }: Omit<Extract<SpaceMessage, { kind: 'ghosts' }>, 'kind'>, nowMs: number): void {
    const audiences = hidden && audiencesOf(hidden);
    const motion = decodeServerMotion(bytes);
    if (motion.kind !== 'tick') throw new InvalidInputError('ghosts in a frame that is no tick');
    const clock = this.#clocks.get(from) ?? new RemoteClock();
    this.#clocks.set(from, clock);
    const atMs = clock.localMs(motion.timeMs, nowMs);
    for (const { player: number, lat, lon, north, east } of motion.avatars) {
      const player = playerId(number);
      if (this.#movers.has(player)) continue;
      if (!this.#ghosts.has(player) && this.#ghosts.size >= REGION_PLAYERS_MAX) {
        noteLimit('edge-players');
        continue;
      }
      const track = { lat, lon, north, east, atMs };
      this.#showGhost(player, track, nowMs);
      this.#interest.place(player, track, nowMs, true);
      this.#interest.setAudience(player, audiences?.get(player));
    }
  }

  /** Returns all that another log of this region needs to see a player who is here. */
  sightingOf(player: PlayerId, epoch: number, nowMs: number): Sighting | undefined {
    const mover = this.#movers.get(player);
    if (mover === undefined) return undefined;
    const { track, place: followed } = mover.follower.stateAt(nowMs);
    const { lat, lon, north, east } = track;
    const ageMs = Math.floor(nowMs - track.atMs);
    const unseenMs = Math.max(0, Math.ceil(mover.follower.seenFromMs - nowMs));
    // A ghost's footing begins where its way began.
    const allowedMm = Math.floor(mover.footing.allowedMm(track.atMs));
    const shownTo = this.#interest.audienceOf(player);
    return { player, epoch, lat, lon, north, east, ageMs, followed, unseenMs, allowedMm, ...(shownTo && { shownTo }) };
  }

  /** Another log of this region has the player. A sighting that is older than the last one changes nothing. */
  sighted(sighting: Sighting, { from, timeMs, sentAtMs }: SightingSource, nowMs: number): void {
    const { epoch, lat, lon, north, east, ageMs, followed, unseenMs, allowedMm } = sighting;
    const player = playerId(sighting.player);
    const known = this.#ghosts.get(player);
    const before = known?.sighted;
    if (before !== undefined && (epoch < before.epoch || (epoch === before.epoch && timeMs < before.timeMs))) return;
    if (this.#movers.has(player)) return;
    if (known === undefined && this.#ghosts.size >= REGION_PLAYERS_MAX) return noteLimit('edge-players');
    const track = { lat, lon, north, east, atMs: sentAtMs - ageMs };
    const follower = new Follower(track, sentAtMs, sentAtMs + unseenMs, followed);
    if (known?.follower.trail !== undefined && isClose(known.follower, track, nowMs))
      follower.trail = known.follower.trail;
    follower.trail?.turns(track);
    const footing = new Footing(track, track.atMs, allowedMm);
    const sighted = { footing, follower, atMs: sentAtMs, from, epoch, timeMs };
    this.#left.delete(player);
    this.#ghosts.set(player, { follower, shownAtMs: nowMs, sighted });
    this.#interest.place(player, track, nowMs, true);
    this.#interest.setAudience(player, sighting.shownTo);
  }

  /** The former log got a step that was under way during the hand-over. It counts until a step comes here. */
  caughtUp({ player: number, lat, lon, north, east, ageMs }: Sighting, sentAtMs: number, nowMs: number): void {
    const player = playerId(number);
    const mover = this.#movers.get(player);
    const track = { lat, lon, north, east, atMs: sentAtMs - ageMs };
    if (mover === undefined || mover.sequence !== undefined || !mover.footing.reaches(track, nowMs)) return;
    mover.follower.turns(track, nowMs);
    this.#interest.place(player, track, nowMs);
  }

  /** The player has left another log of this region, where they were under this epoch. */
  vanished(player: PlayerId, epoch: number, nowMs: number): void {
    const sighted = this.#ghosts.get(player)?.sighted;
    if (sighted === undefined || sighted.epoch > epoch) return;
    this.#ghosts.delete(player);
    this.#interest.remove(player);
    this.#left.set(player, { ...sighted, atMs: nowMs });
  }

  /** Returns where a player is whom another log of this region shows. */
  sightedAt(player: PlayerId): Place | undefined {
    return this.#ghosts.get(player)?.sighted?.footing.place;
  }

  /** Returns the players whom other logs show here. */
  ghostsHere(): ReadonlyMap<PlayerId, unknown> {
    return this.#ghosts;
  }

  /** Tiles have other owners. If this log has gained one, the ghosts that come with it have not leapt. */
  tilesMoved(hasGained: boolean, nowMs: number): void {
    if (hasGained) this.#gainedAtMs = nowMs;
    this.#interest.renewLookers();
  }

  /** What the turns since the last call show to other regions. */
  takeGhosts(): ReturnType<Interest['takeGhosts']> {
    return this.#interest.takeGhosts();
  }

  /** Rules go on seeing the player until the next region shows them, or until they are forgotten like any ghost. */
  #keepAsGhost(player: PlayerId, { follower }: Mover, nowMs: number): void {
    if (this.#ghosts.size >= REGION_PLAYERS_MAX) return noteLimit('edge-players');
    this.#ghosts.set(player, { follower, shownAtMs: nowMs });
    this.#interest.place(player, follower.stateAt(nowMs).track, nowMs, true);
  }

  /** Players who have just left over an edge keep their follower; those who leap beyond it get another one. */
  #showGhost(player: PlayerId, track: Track, nowMs: number): void {
    let follower = (this.#ghosts.get(player) ?? this.#left.get(player))?.follower;
    if (follower === undefined || !isClose(follower, track, nowMs)) {
      const isSeen = this.#isNew(nowMs) || nowMs - this.#gainedAtMs < FORGET_AFTER_MS;
      follower = new Follower(track, nowMs, isSeen ? nowMs : nowMs + UNSEEN_MS);
      this.#left.delete(player);
    }
    follower.turns(track, nowMs);
    this.#ghosts.set(player, { follower, shownAtMs: nowMs });
  }

  /** Returns the last that this log knows of a player who isn't here, unless another log has had them since. */
  #traceOf(player: PlayerId, { inRegion, found }: Arrival): Trace | undefined {
    const sighted = this.#ghosts.get(player)?.sighted;
    if (inRegion !== undefined) return sighted;
    const trace = sighted ?? this.#left.get(player);
    if (found === undefined || found.lastLog === null) return trace;
    return (trace?.from === undefined ? found.wasHere : trace.from === found.lastLog) ? trace : undefined;
  }

  /** Whoever comes now may have been here all the time: the region has just got this primary. */
  #isNew(nowMs: number): boolean {
    return nowMs - (this.#options.openedAtMs ?? Number.NEGATIVE_INFINITY) < UNSEEN_MS;
  }

  #forgetAbsent(nowMs: number): void {
    for (const [player, { atMs }] of this.#left) {
      if (nowMs - atMs < REMEMBERED_MS) break;
      this.#left.delete(player);
    }
    for (const [player, { shownAtMs }] of this.#ghosts) {
      if (nowMs - shownAtMs < FORGET_AFTER_MS) continue;
      this.#ghosts.delete(player);
      this.#interest.remove(player);
    }
  }
}

/** Returns what a player is told who enters this region. */
export function enteredOf(options: Pick<RegionOptions, 'name' | 'tickMs' | 'sightMetres'>): Entered {
  const { name: region, tickMs = DEFAULT_TICK_MS, sightMetres = DEFAULT_SIGHT_METRES } = options;
  return { region, tickMs, sightMetres };
}

/** How far somebody can be by now whom the region last had at `atMs`. */
function walkedMm({ footing, atMs }: { readonly footing: Footing; readonly atMs: number }, nowMs: number): number {
  // Metres per second are millimetres per millisecond.
  return footing.allowedMm(atMs) + (nowMs - atMs) * SPEED_METRES_PER_SECOND;
}

/** A move has brought the player to `at`. Returns the target of a second move, if one is under way. */
function laterTarget(mover: Mover | undefined, at: Place): Mover['target'] {
  return mover?.target !== undefined && distanceMm(mover.target.place, at) > SPARE_MM ? mover.target : undefined;
}

/** Returns whether rules follow the player to that place on foot. Anything farther is a leap. */
function isClose(follower: Follower | undefined, place: Place, nowMs: number): boolean {
  return follower !== undefined && distanceMm(follower.at(nowMs), place) <= LEAP_MM;
}

function standing({ lat, lon }: Place, nowMs: number): Track {
  return { lat, lon, north: 0, east: 0, atMs: nowMs };
}

/** Serial number arithmetic (RFC 1982): right across the wrap of 32 bits. */
export function isNewer(sequence: number, than: number): boolean {
  return ((sequence - than) | 0) > 0;
}
