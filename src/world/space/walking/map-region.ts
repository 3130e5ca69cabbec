// The region of a world with maps, on its primary: where each player stands, and what each tick sends.
//
// It takes the place of `region.ts`. `services/space/map-space.ts` hands in the log's terrain, and carries away the
// news for gateways and the places to save. A map lies in one log whole, so it has no edges and no ghosts.
// Invariants: (1) a player stands here once, whatever their connections; (2) only a step, the log or a failover changes
// a player's place; (3) a player who has left stands until `LINGER_MS` is over and the log has their place.
import { isMoving, type Track } from '../../../base/dead-reckoning.ts';
import { type Decision, done, InvalidInputError, rejected } from '../../../base/errors.ts';
import { hasHeight, isSamePlace, placeFrom } from '../../../base/height.ts';
import { type PlayerId, playerId } from '../../../base/id.ts';
import type { Place } from '../../../wire/calls/calls.ts';
import { isInBounds } from '../../../wire/space/chunks.ts';
import { MOTION_PLAYER_MAX, type MotionUpdate } from '../../../wire/space/motion.ts';
import type { Entered } from '../../../wire/space/position-calls.ts';
import type { Placement } from '../../../wire/space/space.ts';
import { NEAR_MAX, type NearPlayer } from '../../../wire/space/turns.ts';
import { type NewWalls, SAVED_STAYS_MAX, type SavedStay, type Stay, type Terrain } from '../../terrain/terrain.ts';
import type { ZoneLink } from '../../partitions/zoning.ts';
import { type Audiences, Interest, PHASES, type Screens, type TickFrame } from '../interest.ts';
import { enteredOf, type MoveVerdict, REGION_PLAYERS_MAX, type RegionOptions, type SeenPerson } from '../region.ts';
import { REPORT_TICKS, type WalkedWay } from '../trail.ts';
import { standing } from './lines.ts';
import { newsOf } from './map-news.ts';
import { DASH_WAIT_MS, MapPlayer, REST_MS } from './map-player.ts';
import { canWalk, footingOf, hasFixedRooms, Rooms, UNSAVED_TILES_MAX } from './rooms.ts';

/** A player who leaves stands in the fight for so long. */
export const LINGER_MS = 10_000;
/** Players who walk within one room are saved this often. */
export const SAVE_MS = 30_000;
/** A batch takes at most this many resting players. The others wait for the next batches. */
export const RESTS_PER_BATCH = 64;
/** For so long after its first player, a primary believes the gateways that bring players back. */
export const BELIEVES_MS = 10_000;
/** Rules see a player at most this far from where others do: a burst at the top speed. */
const BEHIND_METRES_MAX = 48;
/** A player is shown standing at an obstacle this early. So no frame has them inside it, even if a tick is late. */
const STOP_AHEAD_TICKS = 1.5;

export interface MapRegionOptions extends Pick<RegionOptions, 'name' | 'tickMs' | 'sightMetres'> {
  /** It's called only while players are here. */
  terrain(): Terrain;
  /** Returns `undefined` unless the region has zones. */
  zone?(): MapZone | undefined;
}

/** What a log of a region with zones has at its last entry. */
export type MapZone = Pick<ZoneLink, 'number' | 'owners' | 'has'>;

/** What a gateway says of a player whom it brings back. */
interface ComingBack {
  readonly moves?: number | undefined;
  /** The last place that another log of this region has accepted. */
  readonly from?: Place | undefined;
}

export class MapRegion {
  /** What a player is told who enters. */
  readonly described: Entered;
  readonly #terrain: () => Terrain;
  readonly #zone: () => MapZone | undefined;
  /** Players whose stays lie on plots of other logs, with those places. */
  readonly #leaving = new Map<PlayerId, Place>();
  readonly #interest: Interest;
  #aheadMs = 0;
  readonly #players = new Map<PlayerId, MapPlayer>();
  readonly #rooms = new Rooms();
  /** Connected players whose gateway hasn't confirmed the last news. */
  readonly #unheard = new Set<PlayerId>();
  /** Players for the next save, and those of the save that is under way. */
  readonly #toSave = new Set<PlayerId>();
  readonly #saving = new Set<PlayerId>();
  /** Players who have come to rest at a new place, the earliest first. */
  readonly #rested = new Set<PlayerId>();
  /** Where players stood before a move into an instance, until the log has that. */
  readonly #waysBack = new Map<PlayerId, SavedStay>();
  #savingWaysBack: readonly SavedStay[] = [];
  #believesUntilMs: number | undefined;
  #saveAllAtMs = 0;
  #doorColumns = '';
  #keepsTrails = false;
  #phase = 0;

  constructor(options: MapRegionOptions) {
    this.described = enteredOf(options);
    this.#terrain = options.terrain;
    this.#zone = options.zone ?? (() => undefined);
    this.ticksEvery(this.described.tickMs);
    this.#interest = new Interest(this.described.sightMetres);
  }

  get audiences(): Audiences {
    return this.#interest;
  }

  get screens(): Screens {
    return this.#interest;
  }

  /** Returns a player's top speed in metres per second, or 0 if they aren't here. */
  speedOf(player: PlayerId): number {
    return this.#players.get(player)?.stay.speed ?? 0;
  }

  get players(): number {
    return this.#players.size;
  }

  get isEmpty(): boolean {
    return this.#players.size === 0;
  }

  /** Lists the players, with those who linger. */
  standing(): Iterable<PlayerId> {
    return this.#players.keys();
  }

  /** Returns the last accepted place, or `undefined` if the player isn't here. */
  placeOf(player: PlayerId): Place | undefined {
    return this.#players.get(player)?.walker.place;
  }

  /** Returns where rules see the player. A move counts at once, although the player follows it only at the next tick. */
  seenAt(player: PlayerId, nowMs: number, step?: Place): Place | undefined {
    const here = this.#players.get(player);
    if (here === undefined) return undefined;
    const stay = this.#stayOf(player, here);
    return here.isMovedBy(stay) ? placeFrom(stay.place) : here.walker.seenAt(nowMs, step);
  }

  /** Returns the player's map and accepted place. It's `undefined` unless this log serves that map now. */
  whereIs(player: PlayerId): Pick<Stay, 'map' | 'place'> | undefined {
    const here = this.#players.get(player);
    if (here === undefined) return undefined;
    const stay = this.#stayOf(player, here);
    if (this.#leaving.has(player)) return undefined;
    const { place } = here.isMovedBy(stay) ? stay : here.walker;
    // While another zone has the player's rows, their stay may name the map of an earlier state.
    const map = this.#terrain().mapAt(place);
    return map?.id === stay.map.id ? { map, place } : undefined;
  }

  /** Returns whether new walls may cut an unsaved way. Until the next save, a failover would put its player back. */
  followWalls(walls: NewWalls): boolean {
    let isCut = false;
    for (const [player, { walker, isUnsaved, unsavedTiles }] of this.#players) {
      const tiles = walls(walker.map.id);
      if (tiles === undefined) continue;
      walker.course.lookAgain();
      if (!isUnsaved || !isInBounds(walker.map.tiles.pointOf(walker.place), tiles, unsavedTiles + 1)) continue;
      this.#toSave.add(player);
      isCut = true;
    }
    return isCut;
  }

  seen(nowMs: number): readonly SeenPerson[] {
    return Array.from(this.#players.keys()).flatMap((player) => this.seenAt(player, nowMs) ?? []);
  }

  /** Returns each player's way since the last call. A move ends a way, and the next one begins at its target. */
  takeWays(nowMs: number): readonly WalkedWay[] {
    const untilMs = nowMs - REPORT_TICKS * this.described.tickMs;
    this.#keepsTrails = true;
    return Array.from(this.#players).flatMap(([player, here]) => {
      const stay = this.#stayOf(player, here);
      if (this.#leaving.has(player)) return [];
      if (here.isMovedBy(stay)) this.#follow(player, here, stay, nowMs);
      return { player, legs: here.walker.keepTrail(stay.place).take(untilMs) };
    });
  }

  /** Returns the players within so many metres, the nearest first. */
  near(place: Place, metres: number, nowMs: number, max: number = NEAR_MAX): readonly NearPlayer[] {
    const seenAt = (player: PlayerId): Place | undefined => this.seenAt(player, nowMs);
    return this.#interest.nearest(place, { metres, spareMetres: BEHIND_METRES_MAX, max, nowMs, seenAt });
  }

  /** Lists the players as others see them. */
  people(): Iterable<Track & { readonly player: PlayerId }> {
    return this.#interest.people();
  }

  /** Returns a tick frame of a player and those nearby, for an onlooker. */
  around(player: PlayerId, nowMs: number): Uint8Array | undefined {
    const place = this.placeOf(player);
    if (this.#interest.audienceOf(player) !== undefined) return undefined;
    return place && this.#interest.lookAt(place, nowMs);
  }

  /**
   * Puts the player where the world has them. With `moves`, a gateway brings back a player who has walked to `at` since
   * that move. Otherwise `at` doesn't count.
   */
  enter(
    player: PlayerId,
    at: Place,
    nowMs: number,
    { moves, from }: ComingBack = {},
  ): Decision<Entered, 'region-full'> {
    if (player <= 0 || player > MOTION_PLAYER_MAX) throw new InvalidInputError(`player ${player}`);
    const terrain = this.#terrain();
    const stay = terrain.stayOf(player);
    const known = this.#players.get(player);
    if (known === undefined && this.#players.size >= REGION_PLAYERS_MAX) return rejected('region-full');
    const isUnmoved = known === undefined && moves === stay.moves;
    const accepted = isUnmoved && from !== undefined ? footingOf(stay, from) : undefined;
    const believed = isUnmoved ? this.#believed(stay, accepted, at, nowMs) : undefined;
    const isBelieved = believed !== undefined;
    const here = known ?? new MapPlayer(stay, believed ?? accepted ?? stay.place, nowMs);
    if (isBelieved && !hasFixedRooms(stay.map)) this.#toSave.add(player);
    if (accepted !== undefined) this.#toSave.add(player);
    else if (from !== undefined && moves !== undefined && stay.map.isInstance)
      this.#waysBack.set(player, { player, moves, ...from });
    this.#leaving.delete(player);
    this.#believesUntilMs ??= nowMs + BELIEVES_MS;
    this.#players.set(player, here);
    if (known === undefined && terrain.hasDashes === true)
      here.checkStrides(true, this.described.tickMs, nowMs, isBelieved);
    here.follow(stay, nowMs);
    here.connect(isBelieved || (known !== undefined && moves === stay.moves), nowMs);
    here.isUnsaved ||= isBelieved || accepted !== undefined;
    here.restsAtMs = nowMs + REST_MS;
    this.#stop(player, here, nowMs);
    this.#unheard.add(player);
    return done(this.described);
  }

  /** The player lingers. Returns false if they weren't connected. */
  leave(player: PlayerId, nowMs: number): boolean {
    const here = this.#players.get(player);
    if (here === undefined || here.leftAtMs !== undefined) return false;
    here.leftAtMs = nowMs;
    here.waiting = undefined;
    this.#stop(player, here, nowMs);
    this.#unheard.delete(player);
    if (here.isUnsaved) this.#toSave.add(player);
    return true;
  }

  move(player: PlayerId, motion: MotionUpdate, nowMs: number): MoveVerdict {
    const here = this.#players.get(player);
    if (here === undefined) return { reason: 'not-in-the-world', back: placeFrom(motion) };
    const stay = this.#stayOf(player, here);
    // The doors may have left with the plot. The next log judges where the player has walked meanwhile.
    if (this.#leaving.has(player)) return undefined;
    this.#follow(player, here, stay, nowMs);
    if (this.#keepsTrails) here.walker.keepTrail(stay.place);
    const verdict = here.step(motion, nowMs);
    if (verdict !== 'stale') this.#show(player, here, nowMs);
    if (verdict !== 'same-room' && verdict !== 'other-room') return { reason: verdict, back: here.walker.place };
    // A new primary believes no gateway about a rooted player, so the log needs their last steps.
    if (verdict === 'other-room' || stay.speed === 0) this.#toSave.add(player);
    else if (here.unsavedTiles > UNSAVED_TILES_MAX && !hasFixedRooms(stay.map)) this.#toSave.add(player);
    return undefined;
  }

  /** The player has got a boost, a dash or a shove, which shouldn't wait for the next tick. */
  followNow(player: PlayerId, nowMs: number): void {
    const here = this.#players.get(player);
    if (here === undefined) return;
    this.#follow(player, here, this.#stayOf(player, here), nowMs);
    this.#stepAgain(player, here, nowMs);
  }

  /** An overloaded primary has longer ticks than its players were told. */
  ticksEvery(tickMs: number): void {
    this.#aheadMs = Math.ceil(tickMs * STOP_AHEAD_TICKS);
  }

  /** A tick begins with phase 0, which stops players before walls. */
  get nextPhase(): number {
    return (this.#phase + 1) % PHASES;
  }

  /** Turns one of the `PHASES` of a tick. */
  turn(nowMs: number, send: (frame: TickFrame) => void): void {
    this.#phase = this.nextPhase;
    if (this.#phase === 0 && !this.isEmpty) this.#tick(nowMs);
    this.#interest.turn({ nowMs, phase: this.#phase }, send);
  }

  /** The players who must go to another log, with a place of that log. */
  get leaving(): ReadonlyMap<PlayerId, Place> {
    return this.#leaving;
  }

  /** Drops a player at once who goes to another log. Those who saw them go through a portal get the new place. */
  release(player: PlayerId, nowMs: number): void {
    const [here, to] = [this.#players.get(player), this.#leaving.get(player)];
    if (here !== undefined && to !== undefined && !here.walker.map.ground.holds(to)) {
      this.#interest.depart(player);
      this.#interest.place(player, standing(to, nowMs), nowMs);
    }
    this.#interest.remove(player);
    for (const each of [this.#players, this.#leaving, this.#unheard, this.#toSave, this.#rested]) each.delete(player);
  }

  /** The players whose gateway must get `placementOf`, until it confirms that with `heard`. */
  get unheard(): ReadonlySet<PlayerId> {
    return this.#unheard;
  }

  placementOf(player: PlayerId, nowMs: number): Placement | undefined {
    const here = this.#players.get(player);
    if (here === undefined) return undefined;
    const terrain = this.#terrain();
    const stay = this.#stayOf(player, here);
    this.#follow(player, here, stay, nowMs);
    const { serial, placedIn, moves, walker } = here;
    return { serial, placedIn, moves, place: walker.place, map: JSON.stringify(newsOf(stay, terrain)) };
  }

  heard(player: PlayerId, serial: number, nowMs: number): void {
    const here = this.#players.get(player);
    here?.noteHeard(serial, nowMs);
    if (here?.heard === here?.serial) this.#unheard.delete(player);
  }

  get hasSaves(): boolean {
    return this.#toSave.size + this.#rested.size + this.#waysBack.size > 0;
  }

  /** Returns the next places to save. It returns none until `saved` has reported on the last ones. */
  takeSaves(): readonly SavedStay[] {
    if (this.#saving.size + this.#savingWaysBack.length > 0) return [];
    this.#admitRested();
    const zone = this.#zone();
    const isAway = (player: number): boolean => zone?.has(player) === false;
    for (const player of this.#waysBack.keys())
      if (isAway(player) && !this.#players.has(player)) this.#waysBack.delete(player);
    this.#savingWaysBack = [...this.#waysBack.values()]
      .filter(({ player }) => !isAway(player))
      .slice(0, SAVED_STAYS_MAX);
    const stays = [...this.#savingWaysBack];
    for (const player of this.#toSave) {
      if (stays.length >= SAVED_STAYS_MAX) break;
      if (isAway(player) && this.#players.has(player)) continue;
      this.#toSave.delete(player);
      const here = this.#players.get(player);
      if (here?.isUnsaved !== true) continue;
      here.isUnsaved = false;
      this.#saving.add(player);
      stays.push({ player, moves: here.moves, ...here.walker.placeToSave });
    }
    return stays;
  }

  /** If the log may lack the last places, they are saved again. */
  saved(isApplied: boolean): void {
    for (const player of isApplied ? [] : this.#saving) {
      const here = this.#players.get(player);
      if (here !== undefined) here.isUnsaved = true;
      this.#toSave.add(player);
    }
    this.#saving.clear();
    for (const sent of isApplied ? this.#savingWaysBack : []) {
      const player = playerId(sent.player);
      if (this.#waysBack.get(player) === sent) this.#waysBack.delete(player);
    }
    this.#savingWaysBack = [];
  }

  #admitRested(): void {
    let room = RESTS_PER_BATCH;
    for (const player of this.#rested) {
      if (room-- === 0) return;
      this.#rested.delete(player);
      this.#toSave.add(player);
    }
  }

  /** Returns the last stay of this log if another log has the player's rows, or the plot that they name. */
  #stayOf(player: PlayerId, here: MapPlayer): Stay {
    const zone = this.#zone();
    const stay = zone?.has(player) === false ? here.stay : this.#terrain().stayOf(player);
    if (zone === undefined) return stay;
    if (zone.owners.logAt(stay.place) !== zone.number) this.#leaving.set(player, stay.place);
    return this.#leaving.has(player) ? here.stay : stay;
  }

  /** Returns where a player goes on who can have walked to `at`: since a failover, or since another log `accepted` a place. */
  #believed(stay: Stay, accepted: Place | undefined, at: Place, nowMs: number): Place | undefined {
    if (accepted === undefined && nowMs >= (this.#believesUntilMs ?? Infinity)) return undefined;
    const place = stay.map.level === undefined && !hasHeight(at) ? at : footingOf(stay, at);
    if (place === undefined) return undefined;
    if (stay.speed === 0) return accepted !== undefined && isSamePlace(accepted, place) ? place : undefined;
    const isAhead = accepted !== undefined && canWalk(stay, accepted, place);
    return isAhead || this.#rooms.canReach(stay, accepted ?? stay.place, place) ? place : undefined;
  }

  #tick(nowMs: number): void {
    const terrain = this.#terrain();
    const doorColumns = JSON.stringify(terrain.doorColumns);
    const hasOtherDoors = this.#doorColumns !== '' && this.#doorColumns !== doorColumns;
    const savesAll = nowMs >= this.#saveAllAtMs;
    this.#doorColumns = doorColumns;
    if (savesAll) this.#saveAllAtMs = nowMs + SAVE_MS;
    if (nowMs >= (this.#believesUntilMs ?? 0)) this.#rooms.forget();
    for (const [player, here] of this.#players) {
      const hasOtherCheck = (terrain.hasDashes === true) !== (here.strides !== undefined);
      if (hasOtherCheck) here.checkStrides(terrain.hasDashes === true, this.described.tickMs, nowMs);
      this.#follow(player, here, this.#stayOf(player, here), nowMs);
      if (here.waiting !== undefined) this.#stepAgain(player, here, nowMs);
      if (nowMs >= here.walker.course.dropsAtMs) this.#stop(player, here, nowMs);
      const redirected = here.walker.course.redirected(nowMs, this.#aheadMs);
      if (redirected !== undefined) this.#interest.redirect(player, redirected);
      if ((savesAll && here.isUnsaved) || here.hasNewDoors) this.#toSave.add(player);
      else if (here.isUnsaved && nowMs >= here.restsAtMs) this.#rested.add(player);
      if (here.leftAtMs !== undefined) this.#expire(player, here.leftAtMs, nowMs);
      else if (hasOtherDoors || hasOtherCheck) {
        here.serial += 1;
        this.#unheard.add(player);
      }
    }
  }

  /** A step that still fails gets no correction from here. The player's next step gets it. */
  #stepAgain(player: PlayerId, { waiting }: MapPlayer, nowMs: number): void {
    if (waiting !== undefined && nowMs - waiting.sinceMs < DASH_WAIT_MS) this.move(player, waiting.step, nowMs);
  }

  #expire(player: PlayerId, leftAtMs: number, nowMs: number): void {
    if (nowMs - leftAtMs < LINGER_MS || this.#toSave.has(player) || this.#saving.has(player)) return;
    this.#players.delete(player);
    this.#interest.remove(player);
  }

  #follow(player: PlayerId, here: MapPlayer, stay: Stay, nowMs: number): void {
    if (here.walker.map.id !== stay.map.id) this.#interest.depart(player);
    const hasNewTiles = stay.map.hash !== here.walker.map.hash && stay.map.id === here.walker.map.id;
    if (stay.map.isInstance && !here.walker.map.isInstance)
      this.#waysBack.set(player, { player, moves: here.moves, ...here.walker.placeToSave });
    const change = here.follow(stay, nowMs);
    if (hasNewTiles) this.#stop(player, here, nowMs);
    // Otherwise a later publish that removes the wall would bring the old place back.
    if (hasNewTiles || stay.isWalledUp === true) {
      here.isUnsaved = true;
      this.#toSave.add(player);
    }
    if (change === undefined) return;
    if (change === 'place') this.#show(player, here, nowMs);
    else if (stay.speed === 0) this.#toSave.add(player);
    if (here.leftAtMs === undefined) this.#unheard.add(player);
  }

  #stop(player: PlayerId, here: MapPlayer, nowMs: number): void {
    here.stop(nowMs);
    this.#show(player, here, nowMs);
  }

  /** Viewers usually keep a prediction that is nearly right. Before a wall it must be exact, or it would creep in. */
  #show(player: PlayerId, { walker }: MapPlayer, nowMs: number): void {
    const { track } = walker;
    this.#interest.place(player, track, nowMs);
    const exact = walker.course.redirected(nowMs, this.#aheadMs) ?? (isMoving(track) ? undefined : track);
    if (exact !== undefined) this.#interest.redirect(player, exact);
  }
}
