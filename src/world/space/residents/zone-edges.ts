// Joins the space of one log to the other logs of its region, so that players and rules notice no edge between zones.
//
// `services/space/space.ts` has one while its region has zones. It shows players to the logs nearby, and asks gateways to
// hand over those who stand in another log's tile. Time is the primary's monotonic clock.
// 1. A log takes a player's steps anywhere in its region, until the next log has the player. So nobody stands still.
// 2. A log shows a player to the next one before it hands them over, and keeps them as a ghost afterwards.
import { RemoteClock } from '../../../base/dead-reckoning.ts';
import { type NodeId, type PlayerId, playerId } from '../../../base/id.ts';
import type { TileOwner } from '../../../base/zone-tiles.ts';
import { noteLimit } from '../../../base/reached-limits.ts';
import type { Place } from '../../../wire/calls/calls.ts';
import type { SpaceMessage, StayMark } from '../../../wire/space/space.ts';
import { NAMED_MAX, OWNERS_MAX, type Sighting, type ZoneMessageOf } from '../../../wire/zones/zone-space.ts';
import { widened } from '../cells.ts';
import { BURST_METRES } from '../footing.ts';
import { Gains } from '../gains.ts';
import { audiencesOf } from '../../../wire/space/audiences.ts';
import { Quitters } from '../quitters.ts';
import type { Region, SightingSource } from '../region.ts';
import type { Residents } from './residents.ts';
import { Roll } from './roll.ts';
import { SightingFeed } from '../sighting-feed.ts';
import { STRAY_METRES, Strays } from '../strays.ts';
import { isNews, type Territory } from '../territory.ts';
import { boxOfTile, type TileIndex } from '../tile-index.ts';

/** Rules see players beyond an edge as far as they look, but no farther than this, or than players see. */
export const EDGE_LOOK_METRES_MAX = 1_000;
/** After a tile has moved, one phase checks this many players, and hands over `HANDED_MAX`. So no turn is long. */
const CHECKED_MAX = 2_000;
const HANDED_MAX = 300;
const ROLL_CALL_MS = 2_000;
/** A former log's sightings count for at least this long after a hand-over, until the player's next step. */
const CATCH_UP_MS = 1_000;

export interface ZoneEdgesOptions {
  readonly log: number;
  /** The number of the region's own log. */
  readonly regionLog: number;
  readonly region: Region;
  readonly residents: Residents;
  readonly territory: Pick<Territory, 'isUnpublished'>;
  /** Returns how far the world's rules look. */
  lookMetres(): number;
  /** Returns where rules still see a player who has quit this log. */
  quitAt(player: PlayerId): Place | undefined;
  /** The player's rows should come to this log. They are new here, or have left the sight of a log that may have them. */
  wantsRows(player: PlayerId): void;
  toGateway(gateway: NodeId, message: SpaceMessage): void;
  toLog(log: number, message: SpaceMessage): void;
}

export class ZoneEdges {
  readonly gains: Gains;
  readonly roll: Roll = new Roll();
  /** The players who have quit beyond an edge. */
  readonly quitters: Quitters;
  readonly #o: ZoneEdgesOptions;
  readonly #strays: Strays;
  readonly #feed: SightingFeed;
  readonly #clocks = new Map<number, { readonly node: NodeId; readonly clock: RemoteClock }>();
  /** By log, the announcement that gets its answer once all players are checked. */
  readonly #owed = new Map<number, number>();
  /** When each player came who was handed to this log of late. */
  readonly #handedIn = new Map<PlayerId, number>();
  /** The newest sightings of players who are still here, and whom another log has under a higher epoch. */
  readonly #early = new Map<PlayerId, { readonly sighting: Sighting; readonly source: SightingSource }>();
  #unnamed: StayMark[] = [];
  #unchecked: PlayerId[];
  #tiles: TileIndex;
  #rollCallAtMs = 0;

  constructor(options: ZoneEdgesOptions, tiles: TileIndex, nowMs: number) {
    this.#o = options;
    const { log, region, territory, quitAt, wantsRows } = options;
    this.#tiles = tiles;
    this.gains = new Gains(log);
    this.quitters = new Quitters((player) => this.placeOf(playerId(player)) !== undefined);
    this.#strays = new Strays(log);
    const sightingOf = (player: PlayerId, atMs: number): Sighting | undefined => this.#sightingOf(player, atMs);
    const { sightMetres } = region.described;
    this.#feed = new SightingFeed({ log, sightMetres, sightingOf, quitAt, lostSight: wantsRows }, tiles, this.#metres);
    this.#unchecked = [...region.standing()];
    for (const owner of tiles.owners.all)
      if (owner.log === log && territory.isUnpublished(owner)) this.#announce(owner, [], nowMs);
  }

  /** Tiles may have other owners, or rules may look farther. */
  adopt(tiles: TileIndex, nowMs: number): void {
    const { log, region } = this.#o;
    const before = this.#tiles;
    this.#tiles = tiles;
    if (!this.#feed.adopt(tiles, this.#metres)) return;
    this.#unchecked = [...region.standing()];
    const gained = tiles.owners.all.filter((owner) => owner.log === log && isNews(owner, before.owners));
    for (const owner of gained) this.#announce(owner, before.logsIn(boxOfTile(owner)), nowMs);
    if (gained.length > 0) region.tilesMoved(true, nowMs);
    for (const { to, message } of this.gains.take(nowMs)) this.#o.toLog(to, message);
  }

  /** Whether another log sees this player. */
  isShownByNeighbour(player: PlayerId): boolean {
    return this.#feed.isShown(player);
  }

  /** Passes news on to the gateways of this log's players, so that they ask the new owners for things. */
  tellGateways(news: readonly TileOwner[]): void {
    const { log, residents, toGateway } = this.#o;
    const owners = news.slice(-OWNERS_MAX);
    for (const gateway of residents.gateways()) toGateway(gateway, { kind: 'owners', from: log, serial: 0, owners });
  }

  /** A player has come under a new epoch. */
  entered({ player: number, epoch }: StayMark, isHandedOver: boolean, nowMs: number): void {
    const player = playerId(number);
    this.#strays.forget(player);
    this.#early.delete(player);
    this.#handedIn.delete(player);
    if (isHandedOver) this.#handedIn.set(player, nowMs);
    this.#o.wantsRows(player);
    this.#unnamed.push({ player, epoch });
    this.stepped(player, undefined, nowMs);
  }

  /** A player has sent a step while they stood at `from`. */
  stepped(player: PlayerId, from: Place | undefined, nowMs: number): void {
    const to = this.#o.region.placeOf(player);
    if (to === undefined) return;
    this.#feed.stands(player, to);
    this.#strays.stands(player, { from, to }, this.#tiles, nowMs);
  }

  /** Other logs must hear of the player again, because their audience has changed. */
  showAgain(player: PlayerId): void {
    const place = this.#o.region.placeOf(player);
    if (place !== undefined) this.#feed.stands(player, place);
  }

  /** Ends a stay. A player who has gone to another log stays here as a ghost. */
  leave(gateway: NodeId, message: Extract<SpaceMessage, { kind: 'leave' }>, nowMs: number): void {
    const { log, region, residents } = this.#o;
    const player = playerId(message.player);
    const own = this.#strays.isTold(player) ? this.#sightingOf(player, nowMs) : undefined;
    const last =
      this.#early.get(player) ?? (own && { sighting: own, source: { from: log, timeMs: 0, sentAtMs: nowMs } });
    const isCrossing = region.isCrossing(player, nowMs) && this.#o.quitAt(player) === undefined;
    residents.leave(gateway, message, nowMs);
    if (residents.has(player)) return;
    const isHandedOver = last !== undefined && this.#o.quitAt(player) === undefined;
    if (isHandedOver) region.sighted(last.sighting, last.source, nowMs);
    this.#feed.left(player, isCrossing || (isHandedOver && own !== undefined));
    this.#forget(player);
  }

  /** Takes what the primary of another log of this region says. */
  received(
    node: NodeId,
    message: ZoneMessageOf<'sightings'> | ZoneMessageOf<'owners'> | ZoneMessageOf<'owners-heard'>,
    nowMs: number,
  ): void {
    if (message.kind === 'sightings') this.#sighted(node, message, nowMs);
    else if (message.kind === 'owners') this.#owed.set(message.from, message.serial);
    else this.gains.heard(message.from, message.serial);
  }

  /** Call it after each phase. `isGathered` says that the players of a former primary are back. */
  turn(isGathered: boolean, nowMs: number): void {
    const { log, toLog } = this.#o;
    for (const player of this.#unchecked.splice(-CHECKED_MAX)) this.#check(player, nowMs);
    const due = this.#strays.takeDue(HANDED_MAX, nowMs);
    for (const { to, message } of [...this.#feed.take(nowMs), ...this.gains.take(nowMs)]) toLog(to, message);
    if (isGathered && this.#unchecked.length === 0) {
      for (const [to, serial] of this.#owed) toLog(to, { kind: 'owners-heard', from: log, serial });
      this.#owed.clear();
    }
    for (const { player, back } of due) this.#handOver(player, back);
    this.#callRoll(nowMs);
  }

  /** Returns where a player stands who is in this log, or in another one of its region nearby. */
  placeOf(player: PlayerId): Place | undefined {
    return this.#o.region.placeOf(player) ?? this.#o.region.sightedAt(player);
  }

  /** A player who was only some steps beyond the edge before the tiles changed needn't go at once. */
  #check(player: PlayerId, nowMs: number): void {
    this.stepped(player, this.#strays.has(player) ? this.#o.region.placeOf(player) : undefined, nowMs);
  }

  #handOver(player: PlayerId, back: Place | null): void {
    const { region, residents, toGateway } = this.#o;
    const [stay, place] = [residents.stayOf(player), region.placeOf(player)];
    if (stay === undefined || place === undefined) return this.#forget(player);
    const owner = this.#tiles.ownerAt(place) ?? null;
    toGateway(stay.gateway, { kind: 'hand-over', player, epoch: stay.epoch, owner, back });
  }

  #sighted(node: NodeId, { from, timeMs, here, gone, hidden }: ZoneMessageOf<'sightings'>, nowMs: number): void {
    const { region, residents } = this.#o;
    const known = this.#clocks.get(from);
    const clock = known?.node === node ? known.clock : new RemoteClock();
    this.#clocks.set(from, { node, clock });
    const source = { from, timeMs, sentAtMs: clock.localMs(timeMs, nowMs) };
    const audiences = hidden && audiencesOf(hidden);
    for (const sent of here) {
      const sighting = audiences === undefined ? sent : { ...sent, shownTo: audiences.get(sent.player) };
      const player = playerId(sighting.player);
      const epoch = residents.stayOf(player)?.epoch;
      if (epoch === undefined) region.sighted(sighting, source, nowMs);
      else if (sighting.epoch > epoch) this.#early.set(player, { sighting, source });
      else if (this.#handedIn.has(player)) region.caughtUp(sighting, source.sentAtMs, nowMs);
    }
    for (const { player, epoch, quitAt } of gone) {
      this.#early.delete(playerId(player));
      region.vanished(playerId(player), epoch, nowMs);
      if (quitAt !== null) this.quitters.add({ player, lat: quitAt.lat, lon: quitAt.lon }, nowMs);
    }
  }

  /** Names newcomers to the region's own log at once, and everybody regularly. */
  #callRoll(nowMs: number): void {
    const { log, regionLog, residents, toLog } = this.#o;
    let stays: readonly StayMark[] = this.#unnamed;
    this.#unnamed = [];
    if (nowMs >= this.#rollCallAtMs) {
      this.#rollCallAtMs = nowMs + ROLL_CALL_MS;
      stays = [...residents.standing()];
      this.#expire(nowMs);
    }
    for (let at = 0; at < stays.length; at += NAMED_MAX)
      toLog(regionLog, { kind: 'roll-call', from: log, stays: stays.slice(at, at + NAMED_MAX) });
  }

  /** A player whose gateway has died goes without a `leave`. */
  #expire(nowMs: number): void {
    this.roll.expire(nowMs);
    for (const [player, atMs] of this.#handedIn) if (nowMs - atMs >= CATCH_UP_MS) this.#handedIn.delete(player);
    for (const player of this.#early.keys()) if (!this.#o.residents.has(player)) this.#forget(player);
  }

  #forget(player: PlayerId): void {
    this.#strays.forget(player);
    this.#early.delete(player);
  }

  #announce(owner: TileOwner, formers: readonly number[], nowMs: number): void {
    const near = this.#tiles.logsIn(widened(boxOfTile(owner), 2 * this.#metres));
    this.gains.add(owner, { near, formers }, nowMs);
  }

  #sightingOf(player: PlayerId, nowMs: number): Sighting | undefined {
    const stay = this.#o.residents.stayOf(player);
    return stay && this.#o.region.sightingOf(player, stay.epoch, nowMs);
  }

  /** Another log's players may stray towards this one, and rules may see a player behind their last place. */
  get #metres(): number {
    const wanted = this.#o.lookMetres();
    const metres = Math.max(this.#o.region.described.sightMetres, Math.min(wanted, EDGE_LOOK_METRES_MAX));
    if (metres < wanted) noteLimit('edge-sight');
    return metres + STRAY_METRES + BURST_METRES;
  }
}
