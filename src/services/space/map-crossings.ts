// Takes the players of a world with maps from one log of their region to another, on the primary.
//
// `map-space.ts` has one, which does nothing until the region has zones. A gateway may ask any log to let a player in.
// That log fetches the player's stay, and either has the stay's plot or names the log that has it.
// Invariant: a player enters only a log that has both their stay and its plot.
import { placeFrom } from '../../base/height.ts';
import { type NodeId, type PlayerId, playerId } from '../../base/id.ts';
import { isInside, TILE_SHIFT_MIN, tileAt, type TileOwner, type TileOwners } from '../../base/zone-tiles.ts';
import type { Place } from '../../wire/calls/calls.ts';
import type { SpaceMessage } from '../../wire/space/space.ts';
import type { Terrain } from '../../world/terrain/terrain.ts';
import { REGION_PLAYERS_MAX } from '../../world/space/region.ts';
import type { Residents } from '../../world/space/residents/residents.ts';
import { isNews } from '../../world/space/territory.ts';
import type { MapRegion, MapZone } from '../../world/space/walking/map-region.ts';

/** A gateway repeats its entry five times in this time. So an entry that is older isn't wanted any more. */
const WAITS_MS_MAX = 1_000;
/** Rules don't look around a plot for this long after it has come, because its players are still under way. */
const GATHER_MS = 600;
/** Commands that were under way still find a player at their last place for this long. */
const SEEN_AFTER_MS = 1_000;
const AGAIN_MS = 25;

type Entry = Extract<SpaceMessage, { kind: 'enter' }>;

export interface MapCrossingsOptions {
  readonly region: MapRegion;
  readonly residents: Residents;
  terrain(): Terrain;
  zone(): MapZone | undefined;
  /** Lets the player in, and answers the gateway. */
  admit(gateway: NodeId, entry: Entry): void;
  wantsRows(player: PlayerId): void;
  toGateway(gateway: NodeId, message: SpaceMessage): void;
}

export class MapCrossings {
  readonly #o: MapCrossingsOptions;
  /** Entries that wait for their players' stays. Beyond `REGION_PLAYERS_MAX`, gateways must repeat them. */
  readonly #waiting = new Map<PlayerId, { readonly gateway: NodeId; readonly entry: Entry; readonly atMs: number }>();
  /** The players who have just left for another log, the earliest first. */
  readonly #gone = new Map<PlayerId, { readonly place: Place; readonly atMs: number }>();
  #gains: readonly (TileOwner & { readonly atMs: number })[] = [];
  #owners: TileOwners | undefined;

  constructor(options: MapCrossingsOptions) {
    this.#o = options;
  }

  isWaiting(player: PlayerId): boolean {
    return this.#waiting.has(player);
  }

  enter(gateway: NodeId, entry: Entry, nowMs: number): void {
    const { zone: zoneNow, residents, admit, wantsRows } = this.#o;
    const [zone, player] = [zoneNow(), playerId(entry.player)];
    if (zone === undefined || residents.isUnder(entry)) return admit(gateway, entry);
    const known = this.#waiting.get(player);
    if (known === undefined ? this.#waiting.size >= REGION_PLAYERS_MAX : known.entry.epoch > entry.epoch) return;
    this.#waiting.set(player, { gateway, entry, atMs: nowMs });
    // Only a turn names another log. Two logs on one node could otherwise name each other without end.
    if (!zone.has(player)) wantsRows(player);
    else if (this.#logOf(player, zone) === zone.number) this.#answer(player, zone);
  }

  /** Call it after each phase of a tick. */
  turn(nowMs: number): void {
    const zone = this.#o.zone();
    if (zone === undefined) return;
    this.#noteGains(zone, nowMs);
    for (const [player, place] of [...this.#o.region.leaving]) this.#sendOn(player, zone.owners.logAt(place), nowMs);
    for (const [player, { atMs }] of [...this.#waiting]) {
      if (nowMs - atMs >= WAITS_MS_MAX) this.#waiting.delete(player);
      else if (zone.has(player)) this.#answer(player, zone);
    }
    for (const [player, { atMs }] of this.#gone) {
      if (nowMs - atMs < SEEN_AFTER_MS) return;
      this.#gone.delete(player);
    }
  }

  /** Returns where rules see a player who doesn't stand here, or when they should ask again. */
  seenAt(player: PlayerId, nowMs: number): Place | { readonly inMs: number } | undefined {
    if (this.#waiting.has(player)) return { inMs: AGAIN_MS };
    return this.#gone.get(player)?.place ?? (this.#gainsAt(nowMs).length > 0 ? { inMs: AGAIN_MS } : undefined);
  }

  /** Whether players may still be on their way to the plot of this place. A creature would forget whom it hunts. */
  isGathering(place: Place, nowMs: number): boolean {
    return this.#gainsAt(nowMs).some((gain) => isInside(tileAt(place, gain.shift), gain));
  }

  #gainsAt(nowMs: number): readonly TileOwner[] {
    const zone = this.#o.zone();
    if (zone !== undefined) this.#noteGains(zone, nowMs);
    return this.#gains;
  }

  #noteGains({ number, owners }: MapZone, nowMs: number): void {
    const before = this.#owners ?? owners;
    this.#owners = owners;
    if (before === owners && this.#gains.length === 0) return;
    const gained = before === owners ? [] : owners.all.filter((each) => each.log === number && isNews(each, before));
    const recent = this.#gains.filter(({ atMs }) => nowMs - atMs < GATHER_MS);
    this.#gains = [...recent, ...gained.map((each) => ({ ...each, atMs: nowMs }))];
  }

  #logOf(player: PlayerId, { owners }: MapZone): number {
    return owners.logAt(this.#o.terrain().stayOf(player).place);
  }

  /** The log has the stay of this player, whose entry waits. */
  #answer(player: PlayerId, zone: MapZone): void {
    const { terrain, admit, toGateway } = this.#o;
    const waiting = this.#waiting.get(player);
    if (waiting === undefined) return;
    this.#waiting.delete(player);
    const { gateway, entry } = waiting;
    const back = placeFrom(terrain().stayOf(player).place);
    const to = this.#logOf(player, zone);
    if (to !== zone.number) return toGateway(gateway, { kind: 'map-elsewhere', player, epoch: entry.epoch, to, back });
    // The gateway must ask this log for things, before the topology says so.
    const owner = zone.owners.newestAround(tileAt(back, TILE_SHIFT_MIN));
    if (owner !== undefined) toGateway(gateway, { kind: 'owners', from: to, serial: 0, owners: [owner] });
    this.#gone.delete(player);
    admit(gateway, entry);
  }

  /** A player who lingers has no gateway, and leaves the world early. */
  #sendOn(player: PlayerId, to: number, nowMs: number): void {
    const { region, residents, toGateway } = this.#o;
    const [stay, back] = [residents.stayOf(player), region.placeOf(player)];
    if (stay !== undefined) residents.leave(stay.gateway, { kind: 'leave', player, epoch: stay.epoch }, nowMs);
    region.release(player, nowMs);
    if (stay === undefined || back === undefined) return;
    this.#gone.delete(player);
    this.#gone.set(player, { place: back, atMs: nowMs });
    toGateway(stay.gateway, { kind: 'map-elsewhere', player, epoch: stay.epoch, to, back });
  }
}
