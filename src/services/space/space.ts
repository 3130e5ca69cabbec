// The space of one region at work, on the node that is the region's primary: who stands where, the ten
// ticks a second, and the frames for whoever looks, through whichever gateway.
//
// `region-node` has one for each region with a copy here, starts it when this node becomes primary and
// stops it when another one does. Gateways speak to it in space messages, the one of this very node as
// well. Nothing here is durable: a new primary begins with nobody, and the gateways bring theirs
// (promise `ephemeral`). A tick is turned in phases, so that no burst of sending holds up the calls and
// the peers of the node; what one wake-up shows goes to each gateway in one message.
import type { Standing } from '../../world/visits/region-visits.ts';
import { normalLon } from '../../base/earth.ts';
import { InvalidInputError } from '../../base/errors.ts';
import { type NodeId, nodeId, type PlayerId, playerId } from '../../base/id.ts';
import type { TileOwner } from '../../base/zone-tiles.ts';
import type { Clock, Logger } from '../../runtime/ports.ts';
import type { Place } from '../../wire/calls/calls.ts';
import { encodeCorrection } from '../../wire/space/motion.ts';
import { NEAR_MAX, type NearPlayer } from '../../wire/space/turns.ts';
import { FRAMES_MAX, type SharedFrame, type SpaceMessage } from '../../wire/space/space.ts';
import type { SpaceStatus } from '../../wire/status/status.ts';
import type { ZoneMessageOf } from '../../wire/zones/zone-space.ts';
import { MOVED_ALLOWED_MM } from '../../world/space/footing.ts';
import { type Found, PHASES, Region, type SeenPerson, type TickFrame } from '../../world/space/region.ts';
import type { PlayerAudience, SightCheck } from '../../wire/space/audiences.ts';
import { type LogSight, OPEN_SIGHT } from '../../world/hooks/player-sight.ts';
import { Residents, UNNAMED_MS_MAX } from '../../world/space/residents/residents.ts';
import type { Territory } from '../../world/space/territory.ts';
import type { MapRegion } from '../../world/space/walking/map-region.ts';
import { ZoneEdges } from '../../world/space/residents/zone-edges.ts';
import { type MapLog, MapSpace } from './map-space.ts';
import { type Claim, NewcomerClaims } from './newcomer-claims.ts';
import { Overload, type OverloadOptions, SLOW_TICK_MS } from './overload.ts';
import { ResidentSights, type SentRows } from './resident-sights.ts';
import { TickBursts } from './tick-bursts.ts';
import { RecentMax } from '../../base/recent-max.ts';
import { nextTickMs } from '../../base/ticks.ts';
import type { RegionPlan } from '../topology/topology.ts';

/** Gateways bring their players to a new primary about so soon. */
const RETURN_MS = 200;
/** The former owner of a tile shows its players about so soon. */
const SHOWN_MS = 50;
/** By then they have brought them. */
const GATHERED_MS = 1_500;
/** How often an empty region turns. Its node wakes so often anyway. */
const REST_MS = 100;
/** Hidden players can give each viewer frames of their own, so a message also ends after this many bytes. */
const FRAMES_BYTES_MAX = 1_000_000;

export interface SpaceOptions {
  readonly plan: RegionPlan;
  /** The other regions of the world: some of them look over the edge. */
  readonly others: readonly RegionPlan[];
  /** Without it, no region has zones. */
  readonly territory?: Territory;
  /** Returns how far the world's rules look. Zones show each other their players so far. */
  lookMetres?(): number;
  /** Returns whether a command asks where its caller saw others. */
  looksBack?(): boolean;
  /** Returns where rules still see a player who has quit this log. */
  quitAt?(player: PlayerId): Place | undefined;
  /** Fetches the rows of players who stand in this log's tiles. */
  readonly claim?: Claim;
  /** Whether another log has this player's rows. */
  lacksRowsOf?(player: PlayerId): boolean;
  /** A gateway has brought a player in on the Earth, as it does after an outage. */
  returned?(player: PlayerId): void;
  /** Returns `undefined` in a world without `.sight`. */
  sight?(): LogSight | undefined;
  readonly rows?: SentRows;
  audienceChanged?(player: PlayerId): void;
  /** The rule of `.sight` has thrown. */
  failed?(at: string, cause: unknown): void;
  /** Without it, the space doesn't know its load, and never degrades. */
  readonly meter?: Pick<OverloadOptions, 'name' | 'workTimes'>;
  readonly clock: Clock;
  readonly logger: Logger;
  isLand(place: Place): boolean;
  /** Where a player appears who wants to appear there; `undefined` where the region has no spawn points. */
  spawnFor?(place: Place): Place | undefined;
  /** Where the world's rules have the player, who wants to come in at `place`; `undefined` where they don't say. */
  keptAt?(player: PlayerId, place: Place): Place | undefined;
  /** Returns the region's log if it holds the world's maps. The space asks each time it opens. */
  mapLog?(): MapLog | undefined;
  /** Carries a message to a gateway; it may be lost. */
  toGateway(gateway: NodeId, message: SpaceMessage): void;
  /** Sends a message to another region or zone, by default to its current primary. The message may be lost. */
  toRegion(region: number, message: SpaceMessage, primary?: NodeId): void;
}

export class Space {
  readonly #options: SpaceOptions;
  readonly #tickMs = new RecentMax();
  #bursts = new TickBursts();
  #region: Region | MapRegion;
  #maps: MapSpace | undefined;
  #residents: Residents;
  /** It's `undefined` unless the space is open, on the Earth, and in a region with zones. */
  #edges: ZoneEdges | undefined;
  readonly #claims: NewcomerClaims;
  #overload: Overload | undefined;
  #sights: ResidentSights | undefined;
  #phases = 0;
  #openedAtMs = 0;
  /** While the region rests: when its next phase was due. */
  #restsSinceMs: number | undefined;
  #cancelTurn: (() => void) | undefined;

  constructor(options: SpaceOptions) {
    this.#options = options;
    this.#claims = new NewcomerClaims(
      options.claim ?? ((_, done) => done(true)),
      (player) => options.lacksRowsOf?.(player) === true && this.#edges?.isShownByNeighbour(player) === false,
    );
    this.#region = this.#newRegion();
    this.#residents = new Residents(this.#region);
  }

  get isOpen(): boolean {
    return this.#cancelTurn !== undefined;
  }

  /** Whether it holds the world's maps, and its log has caught up. */
  get hasMaps(): boolean {
    return this.#maps?.isReady === true;
  }

  get isOverloaded(): boolean {
    return this.#overload?.hasReached('slow-creatures') === true;
  }

  /** Who is here, anew with each opening; `undefined` while closed. */
  get residents(): Residents | undefined {
    return this.isOpen ? this.#residents : undefined;
  }

  /**
   * Where rules see the player. `inMs`: that is known in so long, because the player has appeared from elsewhere, or this
   * primary is new and its gateways still bring their players. `undefined`: the player is not in the region.
   * `step` is where a caller stood at their call, by their gateway. It's the result if the player can have been there.
   */
  seenAt(player: PlayerId, step?: Place): Place | { readonly inMs: number } | undefined {
    const openMs = this.#nowMs - this.#openedAtMs;
    if (!this.isOpen) return { inMs: RETURN_MS };
    const seen = this.#region.seenAt(player, this.#nowMs, step);
    if (seen === undefined && this.#edges?.gains.isWaiting === true) return { inMs: SHOWN_MS };
    const crossing = seen === undefined ? this.#maps?.crossings.seenAt(player, this.#nowMs) : undefined;
    return seen ?? crossing ?? (openMs < UNNAMED_MS_MAX ? { inMs: RETURN_MS } : undefined);
  }

  /** Returns where a player stands who is here, or nearby in another log of this region. */
  placeOf(player: PlayerId): Place | undefined {
    return (this.#edges ?? this.region)?.placeOf(player);
  }

  /** Names at least the players for whom `placeOf` has a place. */
  placed(): Iterable<PlayerId> {
    const region = this.region;
    if (this.#edges === undefined || !(region instanceof Region)) return region?.standing() ?? [];
    return [...region.standing(), ...region.ghostsHere().keys()];
  }

  /** Returns where rules still see a player who has quit beyond the edge of a zone. */
  quitBeyond(player: PlayerId): Place | undefined {
    return this.#edges?.quitters.placeOf(player, this.#nowMs);
  }

  /** Returns who sees the player, by this log's rows. */
  audienceOf(player: PlayerId): PlayerAudience {
    const log = this.#options.sight?.();
    if (log === undefined) return undefined;
    const sight = log.of(player, (at, cause) => this.#options.failed?.(at, cause));
    return sight === undefined ? 'unknown' : sight.shownTo;
  }

  /** The log has applied entries. */
  applied(): void {
    this.#maps?.applied();
  }

  /** Hides and shows players as the log says now. */
  reviewSights(): void {
    const log = this.#options.sight?.();
    if ((log ?? this.#sights) === undefined || !this.isOpen) return;
    this.#sights ??= new ResidentSights({
      region: this.#region,
      residents: this.#residents,
      toGateway: this.#options.toGateway,
      rows: this.#options.rows,
      placed: () => this.placed(),
      failed: (at, cause) => this.#options.failed?.(at, cause),
      changed: (player) => {
        this.#edges?.showAgain(player);
        this.#options.audienceChanged?.(player);
      },
    });
    this.#sights.review(log ?? OPEN_SIGHT, this.#nowMs);
    if (log === undefined) this.#sights = undefined;
  }

  /** Tells a gateway the groups that these players have now. */
  confirmSights(gateway: NodeId, check: SightCheck): void {
    this.reviewSights();
    this.#sights?.confirm(gateway, check);
  }

  /** See `ResidentSights.repeatExpulsions`. */
  repeatExpulsions(gateway: NodeId): void {
    this.#sights?.repeatExpulsions(gateway);
  }

  /** Zones or tiles have changed, or the world's rules. `news` go on to the gateways. */
  territoryChanged(news: readonly TileOwner[] = []): void {
    if (news.some(({ log }) => log === this.#options.plan.number)) this.#overload?.expectPlayers(this.#nowMs);
    const region = this.region;
    region?.screens.keepPast(this.#options.looksBack?.() === true);
    if (!(region instanceof Region)) return;
    const { plan, territory, toGateway, toRegion, lookMetres = () => 0, quitAt = () => undefined } = this.#options;
    const [log, regionLog] = [plan.number, plan.zoneOf ?? plan.number];
    const tiles = territory?.tilesOf(regionLog);
    region.tilesMoved(false, this.#nowMs);
    if (territory === undefined || tiles === undefined) {
      this.#edges = undefined;
      return;
    }
    const wantsRows = (player: PlayerId): void => this.#claims.add(player);
    const parts = { log, regionLog, region, residents: this.#residents, territory, wantsRows };
    this.#edges ??= new ZoneEdges({ ...parts, lookMetres, quitAt, toGateway, toLog: toRegion }, tiles, this.#nowMs);
    this.#edges.adopt(tiles, this.#nowMs);
    if (news.length > 0) this.#edges.tellGateways(news);
  }

  /** Returns the players who stand here, or `undefined` while closed. */
  standing(): Standing | undefined {
    if (!this.isOpen) return undefined;
    const residents = this.#residents;
    const isComplete = this.#nowMs - this.#openedAtMs >= UNNAMED_MS_MAX;
    const region = this.#region;
    // A player who lingers on a map has no gateway any more.
    const has = (player: number): boolean =>
      residents.has(playerId(player)) || region.placeOf(playerId(player)) !== undefined;
    return { players: region.standing(), has, isComplete };
  }

  /** Returns each player's way since the last call. */
  takeWays(): ReturnType<Region['takeWays']> {
    return this.region?.takeWays(this.#nowMs) ?? [];
  }

  /** Where rules see everybody who is here, or in sight beyond an edge. */
  people(): readonly SeenPerson[] {
    return this.region?.seen(this.#nowMs) ?? [];
  }

  /**
   * Players within so many metres, the nearest first. `undefined` while closed, and while players of a former primary come back:
   * a creature would forget whom it hunts.
   */
  near(place: Place, metres: number, max?: number): readonly NearPlayer[] | undefined {
    const [nowMs, edges] = [this.#nowMs, this.#edges];
    if (!this.isOpen || !this.#isGathered(nowMs)) return undefined;
    // A look of no metres asks whether everybody is known.
    if (edges?.gains.isWaiting === true && (metres === 0 || edges.gains.isWaitingNear(place, metres))) return undefined;
    if (metres > 0 && this.#maps?.crossings.isGathering(place, nowMs) === true) return undefined;
    const near = this.#region.near(place, metres, nowMs, max);
    return edges?.quitters.among(near, place, metres, nowMs).slice(0, max ?? NEAR_MAX) ?? near;
  }

  /** Who is here as a viewer from outside sees it; `undefined` while closed. */
  get region(): Region | MapRegion | undefined {
    return this.isOpen ? this.#region : undefined;
  }

  /** Opens with nobody in it. */
  open(): void {
    if (this.isOpen) return;
    this.#openedAtMs = this.#nowMs;
    const { plan, toGateway, meter, logger, clock } = this.#options;
    const log = this.#options.mapLog?.();
    const [admit, wantsRows] = [this.#enter.bind(this), (player: PlayerId) => this.#claims.add(player)];
    this.#bursts = new TickBursts();
    this.#maps = log && new MapSpace({ plan, log, clock, toGateway, admit, wantsRows });
    this.#region = this.#maps?.region ?? this.#newRegion();
    this.#residents = this.#maps?.residents ?? new Residents(this.#region);
    const { sightMetres } = this.#region.described;
    this.#overload = meter && new Overload({ ...meter, sightMetres, residents: this.#residents, logger }, this.#nowMs);
    this.#turnAt(this.#nowMs + this.#phaseMs);
    this.territoryChanged();
  }

  /** Another node has the region now: whoever was here is entered there. */
  close(): void {
    this.#cancelTurn?.();
    this.#cancelTurn = undefined;
    this.#maps?.close();
    this.#maps = undefined;
    this.#overload = undefined;
    this.#sights = undefined;
    this.#edges = undefined;
    this.#region = this.#newRegion();
    this.#residents = new Residents(this.#region);
  }

  /** What a gateway, or a neighbouring region's primary, says. While closed nobody is known here. */
  received(from: NodeId, message: SpaceMessage): void {
    if (!this.isOpen || this.#maps?.isReady === false) return;
    try {
      this.#receive(from, message);
    } catch (cause) {
      if (!(cause instanceof InvalidInputError)) throw cause;
      this.#options.logger.log('warn', 'unreadable-motion', { from, cause: cause.message });
    }
    if (this.#restsSinceMs !== undefined && this.isOpen && !this.#region.isEmpty) this.#endRest(this.#restsSinceMs);
  }

  status(): Omit<SpaceStatus, 'region'> {
    return {
      players: this.#region.players,
      ticks: Math.floor(this.#phases / PHASES),
      tickMsMax: this.#tickMs.read(this.#nowMs),
      ...this.#overload?.status(),
    };
  }

  #receive(from: NodeId, message: SpaceMessage): void {
    const residents = this.#residents;
    const nowMs = this.#nowMs;
    const { toGateway } = this.#options;
    switch (message.kind) {
      case 'enter':
        return this.#admit(from, message);
      case 'move': {
        const before = this.#edges && this.#region.placeOf(playerId(message.player));
        const reply = residents.move(from, message, nowMs);
        this.#edges?.stepped(playerId(message.player), before, nowMs);
        return reply === undefined ? undefined : toGateway(from, reply);
      }
      case 'leave':
        return (this.#edges ?? residents).leave(from, message, nowMs);
      case 'present':
        for (const reply of residents.present(from, message.stays, nowMs)) toGateway(from, reply);
        return;
      case 'ghosts':
        return this.#region instanceof Region ? this.#region.ghosts(message, nowMs) : undefined;
      case 'heard':
        return this.#maps?.heard(message, nowMs);
      case 'chunks-heard':
        return this.#maps?.chunks.heard(message);
      case 'want-tiles':
        return this.#maps?.sendTiles(from, message);
      case 'sightings':
      case 'owners':
      case 'owners-heard':
        return this.#edges?.received(from, message, nowMs);
      case 'roll-call':
        return this.#edges?.roll.named(message.from, message.stays, nowMs);
      case 'ask-place':
        return this.#findPlace(from, message);
      case 'place-found': {
        const { gateway, player, epoch, place, allowedMm, lastLog } = message;
        const entry = { kind: 'enter', player, epoch, place, allowedMm: allowedMm ?? undefined } as const;
        return this.#enter(nodeId(gateway), entry, { ...message, wasHere: lastLog === this.#options.plan.number });
      }
      default:
        return;
    }
  }

  /** In a region with zones, the region's own log says where a player from outside may appear. */
  #admit(gateway: NodeId, message: Extract<SpaceMessage, { kind: 'enter' }>): void {
    const { plan, toRegion } = this.#options;
    if (this.#maps !== undefined) return this.#maps.crossings.enter(gateway, message, this.#nowMs);
    if (this.#edges === undefined || message.inRegion !== undefined || this.#residents.isUnder(message))
      return this.#enter(gateway, message);
    const { player, epoch, place, allowedMm = null } = message;
    toRegion(plan.zoneOf ?? plan.number, {
      kind: 'ask-place',
      from: plan.number,
      gateway,
      player,
      epoch,
      place,
      allowedMm,
    });
  }

  /** Only the node that asked gets the answer. A later primary would admit an entry that the gateway never sent it. */
  #findPlace(asker: NodeId, { from, ...entry }: ZoneMessageOf<'ask-place'>): void {
    const { keptAt, spawnFor, toRegion } = this.#options;
    const { player, place } = entry;
    const [kept, spawn] = [keptAt?.(playerId(player), place) ?? null, spawnFor?.(place) ?? null];
    const lastLog = this.#edges?.roll.lastLogOf(player) ?? null;
    toRegion(from, { ...entry, kind: 'place-found', kept, spawn, lastLog }, asker);
  }

  /** Players who appear elsewhere than they wanted, such as at a spawn point, are told that they stand there. */
  #enter(gateway: NodeId, message: Extract<SpaceMessage, { kind: 'enter' }>, found?: Found): void {
    const { player, epoch, place } = message;
    const wait = this.#overload && this.#waitFor(message, found);
    if (wait !== undefined) return this.#options.toGateway(gateway, wait);
    // An entry that is repeated says nothing new, and the player may have walked on.
    const isRepeated = this.#residents.isUnder(message);
    const reply = this.#residents.enter(gateway, message, this.#nowMs, found);
    if (reply.kind === 'entered' && !isRepeated) this.#sights?.entered(playerId(player));
    // A client learns its map before its call is answered.
    if (reply.kind === 'entered') this.#maps?.tell(playerId(player), this.#nowMs);
    if (reply.kind === 'entered' && !isRepeated)
      this.#edges?.entered(message, message.inRegion?.isHandedOver === true, this.#nowMs);
    // A gateway on this node passes the player's next step on before `toGateway` returns.
    const entersAt = this.#edges && this.#region.placeOf(playerId(player));
    this.#options.toGateway(gateway, reply.kind === 'entered' ? this.#withUnseen(reply) : reply);
    // Whoever is not let in by it may be here by another one.
    if (isRepeated || reply.kind !== 'entered' || this.#maps !== undefined) return;
    if (isBroughtBack(message)) this.#options.returned?.(playerId(player));
    const at = entersAt ?? this.#region.placeOf(playerId(player));
    if (at === undefined || (at.lat === place.lat && at.lon === normalLon(place.lon))) return;
    this.#options.toGateway(gateway, {
      kind: 'answer',
      player,
      epoch,
      bytes: encodeCorrection({ sequence: 0, reason: 'too-fast', ...at }),
    });
  }

  /** Returns the answer for a newcomer who must wait. A walker is put back to the edge, as if the log were full. */
  #waitFor(entry: Extract<SpaceMessage, { kind: 'enter' }>, found: Found | undefined): SpaceMessage | undefined {
    const { epoch, place, allowedMm, moves, inRegion } = entry;
    const player = playerId(entry.player);
    const walksIn = inRegion?.isHandedOver === true && this.#maps === undefined;
    // Any other entry on foot may follow a failover, or a rule that has moved the player.
    if (!walksIn && (allowedMm !== undefined || moves !== undefined)) return undefined;
    const placeOf = (): Place => (walksIn ? place : this.#appearsAt(player, place, found));
    const position = this.#overload?.positionOf(player, placeOf, this.#nowMs) ?? 0;
    if (position === 0) return undefined;
    return walksIn
      ? { kind: 'refused', player, epoch, reason: 'region-full' }
      : { kind: 'wait', player, epoch, position };
  }

  #appearsAt(player: PlayerId, wanted: Place, found: Found | undefined): Place {
    const { mapLog, keptAt, spawnFor } = this.#options;
    if (this.#maps !== undefined) return mapLog?.()?.terrain()?.stayOf(player).place ?? wanted;
    return (found ? (found.kept ?? found.spawn) : (keptAt?.(player, wanted) ?? spawnFor?.(wanted))) ?? wanted;
  }

  /** A region without zones says it too, because it may get one before the wait ends. */
  #withUnseen(reply: Extract<SpaceMessage, { kind: 'entered' }>): SpaceMessage {
    const seen = this.#region.seenAt(playerId(reply.player), this.#nowMs);
    return { ...reply, unseenMs: seen !== undefined && 'inMs' in seen ? Math.ceil(seen.inMs) : 0 };
  }

  #isGathered(nowMs: number): boolean {
    return nowMs - this.#openedAtMs >= GATHERED_MS;
  }

  /** An empty region has nothing to show, so it rests and turns all phases of a tick at once. */
  #turnAt(atMs: number): void {
    const isResting = this.#region.isEmpty;
    this.#restsSinceMs = isResting ? atMs : undefined;
    const wakeMs = isResting ? nextTickMs(atMs, REST_MS) : Math.ceil(atMs);
    this.#cancelTurn = this.#options.clock.wakeAt(wakeMs, () => this.#turn(atMs));
  }

  /** Somebody has come to a resting region: its next phase follows at the usual time. */
  #endRest(sinceMs: number): void {
    const rested = Math.max(0, Math.ceil((this.#nowMs - sinceMs) / this.#phaseMs));
    this.#phases += rested;
    this.#cancelTurn?.();
    this.#turnAt(sinceMs + rested * this.#phaseMs);
  }

  #turn(atMs: number): void {
    const startMs = this.#nowMs;
    // Every phase has its turn, also after a stall, but none of them twice: the newest is enough.
    const { phases } = this.#bursts;
    const passed = phases * (Math.floor((startMs - atMs) / (phases * this.#phaseMs)) + 1);
    // A burst ends early once if that makes the next tick begin with a burst.
    const due = Math.min(PHASES, passed) - ((this.#maps?.region.nextPhase ?? 0) % phases);
    const frames: TickFrame[] = [];
    this.reviewSights();
    this.#sights?.admitJoining();
    if ((this.#phases % PHASES) + due >= PHASES) this.#residents.expire(startMs);
    for (let turn = 0; turn < due; turn++) this.#region.turn(startMs, (frame) => frames.push(frame));
    this.#show(frames);
    this.#showGhosts();
    this.#edges?.turn(this.#isGathered(startMs), startMs);
    const isDue = (player: PlayerId): boolean => this.#maps?.crossings.isWaiting(player) === true;
    this.#claims.turn((player) => this.#residents.has(player) || isDue(player), startMs);
    this.#maps?.turned(startMs);
    // Gateways can bring their players only once the log has caught up.
    if (this.#maps?.isReady === false) this.#openedAtMs = startMs;
    // A region that rests is not behind, so its rate of ticks stays the same.
    this.#phases += this.#restsSinceMs === undefined ? due : passed;
    // From the planned time, so that lateness does not add up.
    const nextMs = atMs + passed * this.#phaseMs;
    this.#overload?.turn(this.#region.players, this.#nowMs);
    this.#maps?.region.ticksEvery(this.#phaseMs * PHASES);
    const endMs = this.#nowMs;
    this.#tickMs.record(endMs, endMs - startMs);
    // Logs that show or hand each other players do that in every phase.
    const players = this.#maps?.isAlone === true && !this.#region.isEmpty ? this.#region.players : Infinity;
    this.#turnAt(this.#bursts.plan(players, this.#phaseMs * PHASES, startMs) ?? nextMs);
  }

  #show(frames: readonly TickFrame[]): void {
    const byGateway = new Map<NodeId, SharedFrame[]>();
    for (const { bytes, viewers, isWhole } of frames) {
      for (const [gateway, players] of this.#byGateway(viewers)) {
        const shared = byGateway.get(gateway);
        const frame = { bytes, players, isWhole };
        if (shared === undefined) byGateway.set(gateway, [frame]);
        else shared.push(frame);
      }
    }
    for (const [gateway, shared] of byGateway) {
      for (let from = 0, to = 0; from < shared.length; from = to) {
        const end = Math.min(shared.length, from + FRAMES_MAX);
        for (let bytes = 0; to < end && bytes < FRAMES_BYTES_MAX; to++) bytes += shared[to]?.bytes.length ?? 0;
        this.#options.toGateway(gateway, { kind: 'frames', frames: shared.slice(from, to) });
      }
    }
  }

  #showGhosts(): void {
    const { plan, toRegion } = this.#options;
    if (!(this.#region instanceof Region)) return;
    for (const { to, ...ghosts } of this.#region.takeGhosts()) {
      toRegion(to, { kind: 'ghosts', from: plan.number, ...ghosts });
    }
  }

  #byGateway(viewers: readonly PlayerId[]): ReadonlyMap<NodeId, PlayerId[]> {
    const parts = new Map<NodeId, PlayerId[]>();
    for (const player of viewers) {
      const gateway = this.#residents.gatewayOf(player);
      if (gateway === undefined) continue;
      const players = parts.get(gateway);
      if (players === undefined) parts.set(gateway, [player]);
      else players.push(player);
    }
    return parts;
  }

  #newRegion(): Region {
    const { plan, others, territory, isLand, spawnFor, keptAt } = this.#options;
    return new Region({
      ...plan,
      others,
      isLand,
      ...(territory && { territory }),
      ...(spawnFor && plan.zoneOf === undefined && { spawnFor }),
      ...(keptAt && plan.zoneOf === undefined && { keptAt }),
      openedAtMs: this.#openedAtMs,
    });
  }

  get #phaseMs(): number {
    const { tickMs } = this.#region.described;
    return (this.#overload?.hasReached('slow-ticks') === true ? Math.max(tickMs, SLOW_TICK_MS) : tickMs) / PHASES;
  }

  get #nowMs(): number {
    return this.#options.clock.monotonicMs();
  }
}

/** Neither the player, a rule nor a zone has asked for this entry. A walk over a region's edge looks the same. */
function isBroughtBack({ allowedMm, inRegion }: Extract<SpaceMessage, { kind: 'enter' }>): boolean {
  return allowedMm !== undefined && allowedMm < MOVED_ALLOWED_MM && inRegion?.isHandedOver !== true;
}
