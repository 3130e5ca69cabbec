// The space of a simulated world in which tests say where players stand.
//
// `region-host.ts` hands it to the copies of regions in place of shipped spaces, so that rules ask who is near and players see
// things. `run.ts` has one, and `simulate` extends it. Walks, links and frames are simulated elsewhere (`loose-spaces.ts`).
import type { Whereabouts } from '../../services/zones/open-zones.ts';
import type { Standing } from '../../world/visits/region-visits.ts';
import { distanceMm } from '../../base/earth.ts';
import { placeFrom, straightMm } from '../../base/height.ts';
import type { PlayerId } from '../../base/id.ts';
import type { Notice } from '../../protocols/state-machine.ts';
import type { CopiedSpace } from '../../services/regions/region-copies.ts';
import type { RegionPlan } from '../../services/topology/topology.ts';
import type { Place } from '../../wire/calls/calls.ts';
import { placeAt } from '../../wire/spot.ts';
import type { LastMove, Move } from '../../wire/space/moves.ts';
import { NEAR_PUSH, type NearPush } from '../../wire/space/nearby.ts';
import type { Thing } from '../../wire/space/things.ts';
import type { NearPlayer } from '../../wire/space/turns.ts';
import { type ShownRow, SHOWN_PUSH } from '../../world/hooks/shown-rows.ts';
import { OWNERS_PUSH } from '../../world/zones/owner-notices.ts';
import { plotAt } from '../../world/terrain/plot-grid.ts';
import { TakenMoves } from '../../world/space/taken-moves.ts';
import { legAt, type WalkedWay } from '../../world/space/trail.ts';
import type { Cluster } from './cluster.ts';
import { shownToViewer } from './virtual-sight.ts';
import { VirtualStays } from './virtual-stays.ts';
import { isInRegionOf, logAt, type ZonedTopology } from './virtual-zones.ts';
import { realmOfLog } from '../../services/topology/realms.ts';

/** As far as players see in a world that does not say. */
const SIGHT_METRES = 200;
/** A log hears of this many places at which a player stood between two looks. */
const STOPS_MAX = 256;

export class VirtualSpace implements CopiedSpace, Whereabouts {
  /** A long `game.pass` sets it between the turns that it gives creatures. */
  holdsTurns: boolean = false;
  protected topology: ZonedTopology;
  readonly #onEarth = new Map<PlayerId, Place>();
  readonly #moves = new Map<PlayerId, TakenMoves>();
  /** Each player's place on the Earth follows all moves up to this time. */
  readonly #placedAtMs = new Map<PlayerId, number>();
  /** Each log has yet to hear that its players stood at these places. */
  readonly #stops = new Map<number, Map<PlayerId, readonly Place[]>>();
  #stays: VirtualStays | undefined;
  protected cluster: Cluster | undefined;
  /** By region, and by table and key. */
  readonly #rows = new Map<number, Map<string, ShownRow>>();
  protected readonly nowMs: () => number;

  /** `nowMs`: the world's time. */
  constructor(regions: readonly RegionPlan[], nowMs: () => number) {
    this.topology = { regions };
    this.nowMs = nowMs;
  }

  /** Follows the zones of this cluster. Players also follow its logs, if its world has maps. */
  follow(cluster: Cluster): void {
    this.topology = cluster.world.topology;
    cluster.watch((later) => (this.topology = later));
    this.#stays = new VirtualStays(cluster);
    this.cluster = cluster;
  }

  /** It's `undefined` in a world without maps. */
  get stays(): VirtualStays | undefined {
    return this.#stays?.hasMaps === true ? this.#stays : undefined;
  }

  /** The player stands there from now on; nowhere without a place. */
  stands(player: PlayerId, place: Place | undefined): void {
    if (place === undefined) this.#onEarth.delete(player);
    else this.#onEarth.set(player, place);
    this.#movesOf(player).entered(this.nowMs());
    // A move in this very millisecond comes later.
    this.#notePlaced(player, this.nowMs() - 1);
  }

  /** A gateway has heard of a rule's move. */
  moved(player: PlayerId, { place, stamp }: Move): void {
    const nowMs = this.nowMs();
    if (!this.#movesOf(player).take(stamp, { nowMs, wallMs: nowMs })) return;
    this.#onEarth.set(player, place);
    this.#notePlaced(player, stamp?.timeMs ?? nowMs);
  }

  /** These players jump, so their places prove nothing. On maps, they follow the logs at once. */
  hasArrived(_log: number, player: PlayerId, { isOnMap, timeMs }: LastMove): boolean {
    return isOnMap || timeMs <= (this.#placedAtMs.get(player) ?? 0);
  }

  #notePlaced(player: PlayerId, atMs: number): void {
    this.#placedAtMs.set(player, Math.max(atMs, this.#placedAtMs.get(player) ?? 0));
  }

  #movesOf(player: PlayerId): TakenMoves {
    const moves = this.#moves.get(player) ?? new TakenMoves();
    this.#moves.set(player, moves);
    return moves;
  }

  leave(player: PlayerId): void {
    this.stays?.leave(player);
    this.stands(player, undefined);
  }

  standing(region: number): Standing {
    const isHere = (player: PlayerId): boolean => this.logOf(player) === region;
    const players = new Set<number>([...this.#places.keys()].filter(isHere));
    return { players, has: (player) => players.has(player), isComplete: true };
  }

  playersIn(log: number): ReturnType<Whereabouts['playersIn']> {
    const { has } = this.standing(log);
    return [...this.#places].flatMap(([player, place]) => (has(player) ? [{ player, place }] : []));
  }

  logOf(player: PlayerId): number | undefined {
    const place = this.placeOf(player);
    return place && logAt(this.topology, place, this.stays?.regionOf(player));
  }

  logOfThing(player: PlayerId, key: number | string): number | undefined {
    const row = this.#rowsAround(player).find((seen) => seen.key === key);
    const place = row && this.placeIn(row);
    return place && logAt(this.topology, place, this.stays?.regionOf(player));
  }

  placeOf(player: PlayerId): Place | undefined {
    const { stays } = this;
    return stays === undefined ? this.#onEarth.get(player) : stays.of(player)?.place;
  }

  /** The rows that the player sees. */
  seenBy(player: PlayerId): readonly ShownRow[] {
    return this.#rowsAround(player).filter(this.#shownTo(player));
  }

  /** Returns the other players whom the player sees, without those who have quit. */
  othersSeenBy(player: PlayerId): ReadonlyMap<PlayerId, Place> {
    const place = this.placeOf(player);
    if (place === undefined) return new Map();
    const [isInSight, isShown] = [this.sightFrom(place), this.#shownTo(player)];
    return new Map(
      this.#placesBeside(this.logOf(player) ?? 0).filter(
        ([other, at]) => other !== player && isInSight(at) && isShown({ place: other }),
      ),
    );
  }

  #shownTo(viewer: PlayerId): ReturnType<typeof shownToViewer> {
    return shownToViewer(
      this.cluster,
      viewer,
      (player) => this.placeIn({ place: player }),
      (log) => this.isInRealmOf(log, viewer),
    );
  }

  #rowsAround(player: PlayerId): readonly ShownRow[] {
    const place = this.placeOf(player);
    if (place === undefined) return [];
    const isInSight = this.sightFrom(place);
    return [...this.#rows]
      .filter(([log]) => this.isInRealmOf(log, player))
      .flatMap(([log, rows]) => [...rows.values()].filter((row) => isInSight(this.#placeInRealm(log, row))));
  }

  /** All realms use the same places, so a place alone doesn't say who is there. */
  protected isInRealmOf(log: number, player: number): boolean {
    const { topology } = this;
    if (topology.realms === undefined) return true;
    return realmOfLog(topology, log)?.region === this.stays?.regionOf(player as PlayerId);
  }

  #placesBeside(log: number): readonly (readonly [PlayerId, Place])[] {
    return [...this.#places].filter(([player]) => this.isInRealmOf(log, player));
  }

  /** A row that follows a player has no place while that player is in another realm. */
  #placeInRealm(log: number, row: ShownRow): Place | undefined {
    return typeof row.place === 'number' && !this.isInRealmOf(log, row.place) ? undefined : this.placeIn(row);
  }

  ofLog(region: number, notices: readonly Notice[]): readonly Notice[] {
    for (const { push, value } of notices) {
      if (push !== SHOWN_PUSH) continue;
      const { isAll, rows } = value as { readonly isAll: boolean; readonly rows: readonly ShownRow[] };
      const known = isAll ? new Map<string, ShownRow>() : (this.#rows.get(region) ?? new Map<string, ShownRow>());
      this.#rows.set(region, known);
      for (const row of rows) {
        const id = `${row.of} ${JSON.stringify(row.key)}`;
        if (row.place === null) known.delete(id);
        else known.set(id, row);
      }
    }
    return notices
      .filter(({ push }) => push !== SHOWN_PUSH && push !== OWNERS_PUSH)
      .flatMap((notice) => (notice.push === NEAR_PUSH ? this.#toListeners(region, notice.value as NearPush) : notice));
  }

  #toListeners(log: number, { around, place, mm, by, push, value }: NearPush): readonly Notice[] {
    const isInRegion = (at: Place | undefined): at is Place => at !== undefined && isInRegionOf(this.topology, log, at);
    const middle = place ?? [this.placeOf(around as PlayerId)].find(isInRegion);
    if (middle === undefined) return [];
    return this.#placesBeside(log)
      .filter(([player, at]) => player === around || (isInRegion(at) && this.#isNear(middle, at, mm / 1_000)))
      .filter(([player]) => by.every((each) => player === each.player || this.#shownTo(player)({ place: each.player })))
      .map(([player]) => ({ player, push, value: JSON.parse(value) as unknown }));
  }

  seenAt(region: number, player: PlayerId): Place | undefined {
    const place = this.isInRealmOf(region, player) ? this.placeOf(player) : undefined;
    return place !== undefined && isInRegionOf(this.topology, region, place) ? place : undefined;
  }

  near(region: number, place: Place, metres: number): readonly NearPlayer[] {
    const near = [...this.#places].filter(
      ([player, at]) => this.seenAt(region, player) !== undefined && this.#isNear(place, at, metres),
    );
    return near
      .sort(([, a], [, b]) => straightMm(place, a) - straightMm(place, b))
      .map(([player, at]) => ({ player, ...placeFrom(at) }));
  }

  people(region: number): readonly Place[] {
    return [...this.#places.keys()].flatMap((player) => this.seenAt(region, player) ?? []);
  }

  /** Call it before a test moves the player, so that rules meet them at each place. */
  noteStop(player: PlayerId): void {
    const place = this.placeOf(player);
    const log = this.logOf(player);
    if (place === undefined || log === undefined) return;
    const stops = this.#stops.get(log) ?? new Map<PlayerId, readonly Place[]>();
    this.#stops.set(log, stops.set(player, [...(stops.get(player) ?? []), place].slice(-STOPS_MAX)));
  }

  /** These players jump, so they pass nothing between two places. */
  takeWays(log: number): readonly WalkedWay[] {
    const stops = this.#stops.get(log);
    this.#stops.delete(log);
    return [...this.#places.keys()].flatMap((player) => {
      const place = this.seenAt(log, player);
      const isOnMap = this.stays !== undefined;
      if (place === undefined || (isOnMap && this.logOf(player) !== log)) return [];
      const earlier = stops?.get(player)?.filter((stop) => !isOnMap || plotAt(stop) === plotAt(place)) ?? [];
      return { player, legs: [...earlier, place].map(legAt) };
    });
  }

  thingsNear(region: number, place: Place): readonly Thing[] {
    const rows = [...(this.#rows.get(region)?.values() ?? [])].filter((row) =>
      isWithinSight(place, this.#placeInRealm(region, row)),
    );
    return rows.map((row) => ({
      of: row.of,
      key: JSON.stringify(row.key),
      place: this.placeIn(row) ?? place,
      row: JSON.stringify(row.row),
    }));
  }

  /** Nothing grows by itself in a test. */
  isLand(): boolean {
    return false;
  }

  get #places(): ReadonlyMap<PlayerId, Place> {
    const { stays } = this;
    if (stays === undefined) return this.#onEarth;
    const places = new Map<PlayerId, Place>();
    for (const player of stays.players) {
      const place = stays.of(player)?.place;
      if (place !== undefined) places.set(player, place);
    }
    return places;
  }

  /** Returns where a row is now. */
  placeIn({ place }: Pick<ShownRow, 'place'>): Place | undefined {
    if (typeof place === 'number') return this.placeOf(place as PlayerId);
    return place === null ? undefined : placeAt(place, this.nowMs());
  }

  protected sightFrom(place: Place): (other: Place | undefined) => boolean {
    return (other) => isWithinSight(place, other);
  }

  #isNear(place: Place, other: Place | undefined, metres: number): boolean {
    return other !== undefined && straightMm(place, other) <= metres * 1_000;
  }
}

/** Sight ignores height, as real cells do. */
function isWithinSight(place: Place, other: Place | undefined): boolean {
  return other !== undefined && distanceMm(place, other) <= SIGHT_METRES * 1_000;
}
