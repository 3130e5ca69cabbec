// The spaces of all regions as one node sees them: its own ones, where it is primary, and the way to the
// others' primaries.
//
// `region-node` has one. A gateway's presences send to a region by number, whoever has it; what comes in
// goes to the space of this node or to its presences. Where this node is the primary itself, messages
// are handed over as they are, without a detour over bytes.
// Invariant: a space is open exactly while this node is the appointed primary of its region.
import type { NodeId, PlayerId } from '../../base/id.ts';
import type { TileOwner } from '../../base/zone-tiles.ts';
import type { Notice } from '../../protocols/state-machine.ts';
import type { Clock, Logger } from '../../runtime/ports.ts';
import type { Place } from '../../wire/calls/calls.ts';
import type { LastMove } from '../../wire/space/moves.ts';
import { joinedMapViews } from '../../wire/page/joined-map-views.ts';
import type { MapsQuestion, MapViews } from '../../wire/page/map-views.ts';
import { NO_REGION } from '../../wire/peers/connections.ts';
import { encodePeerMessage } from '../../wire/peers/peer.ts';
import type { Schema } from '../../wire/schema.ts';
import { NEAR_PUSH, type NearPush } from '../../wire/space/nearby.ts';
import type { SightCheck } from '../../wire/space/audiences.ts';
import { decodeSpaceMessage, encodeSpaceMessage, type SpaceMessage } from '../../wire/space/space.ts';
import type { SpaceStatus } from '../../wire/status/status.ts';
import { MAPS_ORIGIN, type Terrain } from '../../world/terrain/terrain.ts';
import { regionAt } from '../../world/space/region-map.ts';
import { Region } from '../../world/space/region.ts';
import type { Residents } from '../../world/space/residents/residents.ts';
import { Territory } from '../../world/space/territory.ts';
import type { Fault } from '../../world/core/entry-work.ts';
import { type LogSight, OPEN_SIGHT, UNKNOWN_SIGHT } from '../../world/hooks/player-sight.ts';
import type { MapRegion } from '../../world/space/walking/map-region.ts';
import { OWNERS_PUSH, ownersIn } from '../../world/zones/owner-notices.ts';
import { type BatchedSender, EVEN_IF_SILENT } from '../calls/batched-sender.ts';
import { Connections, type ConnectionsOptions } from './connections.ts';
import { GatewayPoses } from './gateway-poses.ts';
import type { MapLog } from './map-space.ts';
import { instancesIn, mapViewsOf } from './map-views.ts';
import { Memberships } from './memberships.ts';
import { NearPushes } from './near-pushes.ts';
import type { Claim } from './newcomer-claims.ts';
import type { OverloadOptions } from './overload.ts';
import type { PastScreen } from './past-screen.ts';
import { Presences } from './presences.ts';
import { ResidentPoses } from './resident-poses.ts';
import { Sights } from './sights.ts';
import { Space } from './space.ts';
import { findRegion, holdersOf } from '../topology/growth.ts';
import type { RegionPlan, Topology } from '../topology/topology.ts';

/** What a space hears; everything else is for the gateway that keeps the player's presence. */
const TO_SPACE: ReadonlySet<SpaceMessage['kind']> = new Set([
  'enter',
  'move',
  'leave',
  'present',
  'ghosts',
  'heard',
  'want-tiles',
  'chunks-heard',
  'sightings',
  'owners-heard',
  'roll-call',
  'ask-place',
  'place-found',
]);

export interface SpacesOptions extends Pick<ConnectionsOptions, 'gateways' | 'search' | 'seesQuitters'> {
  readonly self: NodeId;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly sender: BatchedSender;
  /** The regions, and after them their zones. */
  readonly regions: readonly RegionPlan[];
  readonly tiles?: Topology['tiles'];
  /** See `SpaceOptions.lookMetres`. Call `codeChanged` when the answer may differ. */
  lookMetres?(): number;
  /** See `SpaceOptions.looksBack`. Call `codeChanged` when the answer may differ. */
  looksBack?(): boolean;
  lacksRowsOf?(log: number, player: PlayerId): boolean;
  /** See `SpaceOptions.returned`. */
  returned?(log: number, player: PlayerId): void;
  /** See `SpaceOptions.claim`. */
  claim?(log: number, ...words: Parameters<Claim>): void;
  isLand(place: Place): boolean;
  /** See `SpaceOptions.spawnFor`. */
  spawnFor?(region: number, place: Place): Place | undefined;
  /** See `SpaceOptions.keptAt`. */
  keptAt?(region: number, player: PlayerId, place: Place): Place | undefined;
  /** Whether the world's code has maps. Call `codeChanged` when the answer may differ. */
  hasMaps?(): boolean;
  /** Returns true if the world's code has layers or blank maps. */
  needsLayers?(): boolean;
  /** Returns true if the world's code has a level. */
  needsLevels?(): boolean;
  /** Returns the log of a region that has a copy here. */
  mapLog?(region: number): MapLog | undefined;
  /** Returns whether the world's code has `.sight`. Call `codeChanged` when the answer may differ. */
  hasSight?(): boolean;
  /** Returns `undefined` unless the log's rules have `.sight`. They may be ahead of the code, or behind it. */
  sightIn?(log: number): LogSight | undefined;
  /** See `ReplicaSet.hasTakenOver`. */
  hasTakenOver?(log: number): boolean;
  /** Returns whether this node is sure that the log has no later primary. */
  isServing?(log: number): boolean;
  /** See `ReplicaSet.applied` and `ReplicaSet.reported`. */
  progressOf?(log: number): { readonly applied: number; readonly reported: number } | undefined;
  /** See `ReplicaSet.timeMs`. */
  timeIn?(log: number): number | undefined;
  failed?(fault: Fault): void;
  /** Returns the schema of the world's pose. Call `codeChanged` when the answer may differ. */
  pose?(): Schema<unknown> | undefined;
  /** Sends notices to gateways, as a log does. */
  notify?(notices: readonly Notice[]): void;
  /** Without it, no space degrades under load. */
  readonly workTimes?: OverloadOptions['workTimes'] | undefined;
  /** Returns why the features of a region can't be zoned, if they can't. */
  zoneFault?(region: RegionPlan): string | undefined;
}

export class Spaces {
  readonly presences: Presences;
  readonly sights: Sights;
  readonly connections: Connections;
  readonly poses: GatewayPoses;
  readonly nearPushes: NearPushes;
  readonly #residentPoses: ResidentPoses;
  readonly #options: SpacesOptions;
  readonly #spaces = new Map<number, Space>();
  readonly #primaries = new Map<number, NodeId>();
  /** The regions, and after them their zones. */
  #regions: readonly RegionPlan[];
  readonly #territory: Territory<RegionPlan>;
  /** The tiles that each log here has reported as its own. They count once the map has the region's zones. */
  readonly #served = new Map<number, readonly TileOwner[]>();
  #isStarted = false;
  readonly #memberships: Memberships;
  #hasSight: boolean;

  constructor(options: SpacesOptions) {
    this.#options = options;
    this.#regions = options.regions;
    const { clock, regions, tiles } = options;
    const territory = new Territory(regions, tiles);
    this.#territory = territory;
    this.#hasSight = options.hasSight?.() === true;
    this.#memberships = new Memberships(clock, (player) => this.presences.presenceOf(player)?.stays.at(-1)?.epoch);
    this.presences = new Presences({
      clock,
      regions,
      territory,
      send: (region, message) => this.#toPrimary(region, message),
      settled: (player) => this.connections.settled(player),
      leaving: (player) => {
        this.#memberships.forget(player);
        this.poses.forget(player);
        this.connections.leaving(player);
      },
    });
    this.presences.mapsRegion = this.#mapsRegion;
    this.#updateNeeds();
    this.connections = new Connections(options, this);
    this.sights = new Sights({
      clock,
      regions: territory.regions,
      territory,
      toRegion: (region, message) => {
        const primary = this.#primaries.get(region);
        if (primary !== undefined) this.#send(primary, region, message);
      },
      toGateway: (gateway, region, message) => {
        this.#spaces.get(region)?.repeatExpulsions(gateway);
        this.#send(gateway, region, message);
      },
      standsIn: (region, player) => this.#spaces.get(region)?.placeOf(player),
      audienceOf: (log, player) => this.#spaces.get(log)?.audienceOf(player),
      membershipOf: (player) => this.#memberships.of(player),
      isBehind: (log) => options.hasTakenOver?.(log) === false,
      timeIn: (log) => options.timeIn?.(log),
      playersIn: (region) => this.#spaces.get(region)?.placed() ?? [],
      placeOf: (player) => this.presences.placeOf(player),
      hasLevels: () => this.presences.needsLevels,
    });
    this.poses = this.#newPoses();
    this.#residentPoses = new ResidentPoses({
      clock,
      sights: this.sights,
      residentsOf: (log) => this.residentsOf(log),
    });
    this.nearPushes = this.#newNearPushes();
    this.#holdSpaces();
  }

  /** Returns `false` for the regions of another realm. */
  serves([first]: readonly RegionPlan[]): boolean {
    return first?.number === this.#regions[0]?.number;
  }

  /** The world has another map. Spaces come and go with this node's copies, and the gateway learns of new logs. */
  adopt({ regions, tiles }: Pick<Topology, 'regions' | 'tiles'>): void {
    const gone = this.#regions.filter(({ number }) => findRegion({ regions }, number) === undefined);
    const hasOtherRealm = !this.serves(regions);
    this.#regions = regions;
    this.#territory.adopt(regions, tiles);
    if (hasOtherRealm) this.sights.showOnly(this.#territory.regions);
    // A plan is another object now, but players on maps need not enter again.
    this.presences.mapsRegion &&= regionAt(regions, MAPS_ORIGIN);
    this.#holdSpaces();
    if (this.#isStarted) this.#appointFounders();
    for (const { number } of gone) {
      this.#primaries.delete(number);
      this.#served.delete(number);
      this.presences.regionLost(number);
    }
    this.#territoryChanged(this.#territory.learn([...this.#served.values()].flat()));
  }

  /** Takes out of a log's notices what they say of tiles and things. Returns the others, which players are sent. */
  ofLog(log: number, notices: readonly Notice[]): readonly Notice[] {
    let owners: ReturnType<typeof ownersIn> | undefined;
    let hasNear = false;
    for (const notice of notices) {
      if (notice.push === OWNERS_PUSH) owners = ownersIn(notice);
      else hasNear ||= notice.push === NEAR_PUSH;
    }
    this.#spaces.get(log)?.reviewSights();
    const rest = this.sights.ofLog(log, hasNear ? this.#withListeners(log, notices) : notices);
    if (owners === undefined) return rest;
    // What a log says of other logs may be ahead of them: it has sealed a tile that they have yet to open.
    const served = owners.all.filter((owner) => owner.log === log);
    this.#served.set(log, served);
    this.#learn(served);
    return rest.filter(({ push }) => push !== OWNERS_PUSH);
  }

  /** The log has applied entries, which may not be committed yet. */
  applied(log: number): void {
    this.#spaces.get(log)?.applied();
  }

  /** See `Region.hasArrived`. */
  hasArrived(log: number, player: PlayerId, move: LastMove): boolean | undefined {
    const region = this.#spaces.get(log)?.region;
    return region instanceof Region ? region.hasArrived(player, move, this.#options.clock.monotonicMs()) : undefined;
  }

  /** See `Region.moved`. */
  moved(log: number, player: PlayerId, place: Place): void {
    const region = this.#spaces.get(log)?.region;
    if (region instanceof Region) region.moved(player, place, this.#options.clock.monotonicMs());
  }

  /** Returns `undefined` unless this node is the log's primary. `ghosts` counts the players that other logs show it. */
  loadOf(log: number): (ReturnType<Space['status']> & { readonly ghosts: number }) | undefined {
    const space = this.#spaces.get(log);
    if (space?.region === undefined) return undefined;
    return { ...space.status(), ghosts: space.region instanceof Region ? space.region.ghostsHere().size : 0 };
  }

  /** Returns whether this node is the log's primary, and is too busy for it. */
  isOverloaded(log: number): boolean {
    return this.#spaces.get(log)?.isOverloaded === true;
  }

  /** Returns where rules still see a player who has quit this log, or a zone next to it. */
  quitAt(log: number, player: PlayerId): Place | undefined {
    return this.connections.quitAt(log, player) ?? this.#spaces.get(log)?.quitBeyond(player);
  }

  /** Returns whether a player of this gateway may be hidden from somebody. */
  isHidden(player: PlayerId): boolean {
    return this.#hasSight && !this.#memberships.isPublic(player);
  }

  /** The node that is believed to have the region. */
  primaryOf(region: number): NodeId | undefined {
    return this.#primaries.get(region);
  }

  /** The region has this primary from now on: the players of this gateway enter there by themselves. */
  appointed(region: number, primary: NodeId): void {
    const former = this.#primaries.get(region);
    if (former === primary) return;
    this.#primaries.set(region, primary);
    const space = this.#spaces.get(region);
    if (primary === this.#options.self) {
      space?.open();
    } else {
      space?.close();
      this.sights.closed(region);
    }
    this.presences.regionLost(region);
  }

  /** Returns true if the world has gained or lost its maps, or gained layers or levels. Then all players must enter again. */
  codeChanged(): boolean {
    this.sights.keepsPast = this.#options.looksBack?.() === true;
    this.#hasSight = this.#options.hasSight?.() === true;
    this.poses.codeChanged();
    this.#territoryChanged([]);
    const region = this.#mapsRegion;
    const needsMore = this.#updateNeeds();
    if (region === this.presences.mapsRegion) return needsMore;
    this.presences.mapsRegion = region;
    for (const space of this.#spaces.values()) {
      if (!space.isOpen) continue;
      space.close();
      space.open();
    }
    return true;
  }

  start(): void {
    this.sights.keepsPast = this.#options.looksBack?.() === true;
    this.presences.start();
    this.#isStarted = true;
    this.#appointFounders();
  }

  /** Who stands in a region that this node has; `undefined` where another one has it. */
  residentsOf(region: number): Residents | undefined {
    return this.#spaces.get(region)?.residents;
  }

  /** Where rules of a region see a player: see `Space.seenAt`. */
  seenAt(region: number, player: PlayerId, step?: Place): ReturnType<Space['seenAt']> {
    return this.#spaces.get(region)?.seenAt(player, step);
  }

  /** Says where a player's screen showed others, so long ago. */
  screenOf(log: number, viewer: PlayerId, agoMs: number): PastScreen {
    const region = this.#spaces.get(log)?.region;
    const viewBefore = (nowMs: number) => ({ atMs: nowMs - agoMs, metresPerSecond: region?.speedOf(viewer) ?? 0 });
    return {
      placeOf: (player) => region?.screens.shownTo(viewer, player, viewBefore(this.#options.clock.monotonicMs())),
      thingsNear: (place, metres) => this.sights.shownIn(log, place, metres, viewBefore(this.sights.timeIn(log))),
    };
  }

  /** See `Space.near`. */
  near(region: number, place: Place, metres: number, max?: number): ReturnType<Space['near']> {
    const near = this.#spaces.get(region)?.near(place, metres, max);
    return near && this.connections.withQuitters(region, near, { place, metres, max });
  }

  /** See `Space.standing`. */
  standing(region: number): ReturnType<Space['standing']> {
    return this.#spaces.get(region)?.standing();
  }

  takeWays(region: number): ReturnType<Space['takeWays']> {
    return this.#spaces.get(region)?.takeWays() ?? [];
  }

  /** See `Space.people`. */
  people(region: number): ReturnType<Space['people']> {
    return this.#spaces.get(region)?.people() ?? [];
  }

  /** The logs that this node leads. `at` is a log's place in the topology, and `regionAt` that of its named region. */
  *open(): Iterable<{
    readonly at: number;
    readonly regionAt: number;
    readonly plan: RegionPlan;
    readonly region: Region | MapRegion;
  }> {
    for (const [at, plan] of this.#regions.entries()) {
      const region = this.#spaces.get(plan.number)?.region;
      if (region === undefined) continue;
      this.#spaces.get(plan.number)?.reviewSights();
      const regionAt = this.#regions.findIndex(({ number }) => number === (plan.zoneOf ?? plan.number));
      yield { at, regionAt, plan, region };
    }
  }

  /** Returns the dashboard's views, of the logs with maps that this node leads, once they let players in. */
  mapViews(question: MapsQuestion): MapViews | undefined {
    return joinedMapViews([...this.#spaces.keys()].flatMap((log) => this.#mapViewsIn(log, question) ?? []));
  }

  #mapViewsIn(number: number, question: MapsQuestion): MapViews | undefined {
    const terrain = this.#terrainOf(number);
    const space = this.#spaces.get(number);
    if (terrain === undefined || space?.region === undefined) return undefined;
    const players = Array.from(space.region.standing()).flatMap((player) => {
      const place = space.seenAt(player);
      return place === undefined || 'inMs' in place || space.audienceOf(player) !== undefined
        ? []
        : [{ player, place }];
    });
    const timeMs = this.sights.timeIn(number);
    const serves = (place: Place): boolean => this.#territory.logAt(place) === number;
    const isHidden = (player: PlayerId): boolean => space.audienceOf(player) !== undefined;
    return mapViewsOf({ terrain, serves, isHidden, players, things: this.sights.placedIn(number), timeMs }, question);
  }

  stop(): void {
    this.presences.stop();
    this.sights.stop();
    this.poses.stop();
    this.#residentPoses.stop();
    this.connections.stop();
    for (const space of this.#spaces.values()) space.close();
  }

  /** Throws `InvalidInputError` for bytes that are no space message. */
  received(from: NodeId, region: number, body: Uint8Array): void {
    if (region === NO_REGION) return this.connections.received(from, body);
    this.#hear(from, region, decodeSpaceMessage(body));
  }

  status(): readonly SpaceStatus[] {
    const regions = this.#regions;
    return [...this.#spaces]
      .filter(([, space]) => space.isOpen)
      .map(([number, space]) => {
        const region = regions.find((plan) => plan.number === number)?.name ?? '';
        const terrain = this.#terrainOf(number);
        const named = space.isOverloaded ? this.#territory.regionOf(number) : undefined;
        const zoneFault = named && this.#options.zoneFault?.(named);
        const instances = terrain && instancesIn(terrain, (place) => this.#territory.logAt(place) === number);
        const status = { region, ...space.status(), ...(instances && { instances }) };
        return zoneFault === undefined ? status : { ...status, zoneFault };
      });
  }

  /** Returns the maps and instances, if this node is the primary of a log that has maps. */
  mapsOf(log: number): Terrain | undefined {
    return this.#terrainOf(log);
  }

  #newPoses(): GatewayPoses {
    return new GatewayPoses({
      clock: this.#options.clock,
      schema: () => this.#options.pose?.(),
      presenceOf: (player) => this.presences.presenceOf(player),
      send: (log, news) => this.#toPrimary(log, { kind: 'pose', ...news }),
    });
  }

  #newNearPushes(): NearPushes {
    return new NearPushes({
      territory: this.#territory,
      spaceOf: (log) => this.#spaces.get(log),
      toLog: (log, push) => this.#toPrimary(log, { kind: 'tell-near', ...push }),
      logOf: (player) => this.presences.logOf(player),
      membershipOf: (player) => this.#memberships.of(player),
      nowMs: () => this.#options.clock.monotonicMs(),
    });
  }

  #withListeners(log: number, notices: readonly Notice[]): readonly Notice[] {
    return notices.flatMap((notice) =>
      notice.push === NEAR_PUSH ? this.nearPushes.ofLog(log, notice.value as NearPush) : notice,
    );
  }

  #learn(owners: readonly TileOwner[]): void {
    const news = this.#territory.learn(owners);
    if (news.length > 0) this.#territoryChanged(news);
  }

  #territoryChanged(news: readonly TileOwner[]): void {
    this.sights.tilesMoved();
    for (const space of this.#spaces.values()) space.territoryChanged(news);
  }

  /** Until placement says otherwise, the first copy of each log is where it was founded. */
  #appointFounders(): void {
    for (const { number, copies } of this.#regions) {
      if (copies[0] !== undefined && !this.#primaries.has(number)) this.appointed(number, copies[0]);
    }
  }

  /** Keeps one space for each log with a copy here. */
  #holdSpaces(): void {
    const { self } = this.#options;
    const held = this.#regions.filter((plan) => holdersOf(plan).includes(self));
    for (const [number, space] of this.#spaces) {
      if (held.some((plan) => plan.number === number)) continue;
      space.close();
      this.sights.closed(number);
      this.#spaces.delete(number);
    }
    for (const plan of held.filter(({ number }) => !this.#spaces.has(number))) {
      const space = this.#newSpace(plan);
      this.#spaces.set(plan.number, space);
      // News of placement may come before the map.
      if (this.#primaries.get(plan.number) === self) space.open();
    }
  }

  #newSpace(plan: RegionPlan): Space {
    const options = this.#options;
    const { number } = plan;
    const region = this.#territory.regionOf(number) ?? plan;
    return new Space({
      // A zone has its region's name, sight and tick.
      plan: region === plan ? plan : { ...region, number, zoneOf: region.number },
      others: this.#territory.regions.filter((other) => other !== region),
      territory: this.#territory,
      lookMetres: () => options.lookMetres?.() ?? 0,
      looksBack: () => this.sights.keepsPast,
      lacksRowsOf: (player) => options.lacksRowsOf?.(number, player) === true,
      returned: (player) => options.returned?.(number, player),
      claim: (players, done) => (options.claim === undefined ? done(true) : options.claim(number, players, done)),
      sight: () => {
        const sight = options.sightIn?.(number) ?? (this.#hasSight ? OPEN_SIGHT : undefined);
        return sight && (options.hasTakenOver?.(number) === true ? sight : UNKNOWN_SIGHT);
      },
      rows: {
        applied: () => options.progressOf?.(number)?.applied ?? 0,
        flush: (gateway) => (this.sights.flush(number, gateway) ? (options.progressOf?.(number)?.reported ?? 0) : 0),
      },
      audienceChanged: (player) => this.sights.showAgain(number, player),
      failed: (at, cause) => options.failed?.({ log: plan.name, at, cause }),
      quitAt: (player) => this.connections.quitAt(number, player),
      ...(options.workTimes && { meter: { name: plan.name, workTimes: options.workTimes } }),
      clock: options.clock,
      logger: options.logger,
      isLand: (place) => options.isLand(place),
      spawnFor: (place) => options.spawnFor?.(number, place),
      keptAt: (player, place) => options.keptAt?.(number, player, place),
      mapLog: () => (this.presences.mapsRegion?.number === region.number ? options.mapLog?.(number) : undefined),
      toGateway: (gateway, message) => {
        if (message.kind === 'frames') this.sights.sendGathered(number);
        this.#send(gateway, number, message);
      },
      toRegion: (region, message, primary) => this.#toPrimary(region, message, primary),
    });
  }

  #terrainOf(region: number): Terrain | undefined {
    return this.#spaces.get(region)?.hasMaps === true ? this.#options.mapLog?.(region)?.terrain() : undefined;
  }

  /** Returns true if clients must know more than before. */
  #updateNeeds(): boolean {
    const { presences } = this;
    const { needsLayers, needsLevels } = presences;
    presences.needsLayers = this.#options.needsLayers?.() === true;
    presences.needsLevels = this.#options.needsLevels?.() === true;
    return (presences.needsLayers && !needsLayers) || (presences.needsLevels && !needsLevels);
  }

  get #mapsRegion(): RegionPlan | undefined {
    return this.#options.hasMaps?.() === true ? regionAt(this.#regions, MAPS_ORIGIN) : undefined;
  }

  #hear(from: NodeId, region: number, message: SpaceMessage): void {
    if (TO_SPACE.has(message.kind)) return this.#spaces.get(region)?.received(from, message);
    if (message.kind === 'owners') {
      this.#learn(message.owners);
      const wantsAnswer = message.serial > 0 && this.#territory.regionOf(message.from) !== undefined;
      return wantsAnswer ? this.#spaces.get(region)?.received(from, message) : undefined;
    }
    if (message.kind === 'pose') return this.#residentPoses.received(region, message);
    if (message.kind === 'tell-near') return this.#options.notify?.(this.nearPushes.find(region, message));
    if (message.kind === 'watch-things') return this.sights.received(from, region, message);
    if (message.kind === 'check-sight') return this.#answerCheck(from, region, message);
    if (this.#primaries.get(region) !== from) return;
    if (message.kind === 'viewers')
      return this.sights.playersChecked(this.#memberships.received(region, message), message.round);
    if (message.kind === 'hand-over' && message.owner !== null) this.#learn([message.owner]);
    if (message.kind === 'things' || message.kind === 'cells-checked') this.sights.received(from, region, message);
    else this.presences.received(region, message);
    if (message.kind === 'frames') this.sights.showWith(message.frames);
  }

  #answerCheck(gateway: NodeId, log: number, check: SightCheck): void {
    if (this.#options.isServing?.(log) === false) return;
    this.#spaces.get(log)?.confirmSights(gateway, check);
    this.sights.confirmCells(gateway, log, check);
  }

  #toPrimary(region: number, message: SpaceMessage, primary = this.#primaries.get(region)): void {
    if (primary !== undefined) this.#send(primary, region, message);
  }

  #send(to: NodeId, region: number, message: SpaceMessage): void {
    const { self, sender } = this.#options;
    if (to === self) return this.#hear(self, region, message);
    const frame = encodePeerMessage({ kind: 'space', region, body: encodeSpaceMessage(message) });
    if (message.kind === 'move' || message.kind === 'pose') sender.sendGathered(to, frame);
    // Without the `leave` that follows a `quit`, the primary would think that the quitter is back.
    else if (message.kind === 'leave') sender.send(to, frame, EVEN_IF_SILENT);
    else sender.send(to, frame);
  }
}
