// The spaces of all regions as one node sees them: its own ones, where it is primary, and the way to the
// others' primaries.
//
// `region-node` has one. A gateway's presences send to a region by number, whoever has it; what comes in
// goes to the space of this node or to its presences. Where this node is the primary itself, messages
// are handed over as they are, without a detour over bytes.
// Invariant: a space is open exactly while this node is the appointed primary of its region.
import type { NodeId, PlayerId } from '../../base/id.ts';
import type { Clock, Logger } from '../../runtime/ports.ts';
import type { Place } from '../../wire/calls.ts';
import type { MapsQuestion, MapViews } from '../../wire/map-views.ts';
import { NO_REGION } from '../../wire/connections.ts';
import { encodePeerMessage } from '../../wire/peer.ts';
import { decodeSpaceMessage, encodeSpaceMessage, type SpaceMessage, thingsMessages } from '../../wire/space.ts';
import type { SpaceStatus } from '../../wire/status.ts';
import { MAPS_ORIGIN, type Terrain } from '../../world/maps/terrain.ts';
import { regionAt } from '../../world/space/region-map.ts';
import type { Region } from '../../world/space/region.ts';
import type { Residents } from '../../world/space/residents.ts';
import type { MapRegion } from '../../world/space/walking/map-region.ts';
import type { BatchedSender } from '../calls/batched-sender.ts';
import { Connections, type ConnectionsOptions } from './connections.ts';
import type { MapLog } from './map-space.ts';
import { instancesIn, mapViewsOf } from './map-views.ts';
import { Presences } from './presences.ts';
import { Sights } from './sights.ts';
import { Space } from './space.ts';
import { findRegion, holdersOf, namedRegions } from '../topology/growth.ts';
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
]);

export interface SpacesOptions extends Pick<ConnectionsOptions, 'gateways' | 'search' | 'seesQuitters'> {
  readonly self: NodeId;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly sender: BatchedSender;
  readonly regions: readonly RegionPlan[];
  isLand(place: Place): boolean;
  /** See `SpaceOptions.spawnFor`. */
  spawnFor?(region: number, place: Place): Place | undefined;
  /** See `SpaceOptions.keptAt`. */
  keptAt?(region: number, player: PlayerId, place: Place): Place | undefined;
  /** Whether the world's code has maps. Call `codeChanged` when the answer may differ. */
  hasMaps?(): boolean;
  /** Returns the log of a region that has a copy here. */
  mapLog?(region: number): MapLog | undefined;
  /** Whether that node is of this release: others would not read what is new. */
  isAlike?(node: NodeId): boolean;
}

export class Spaces {
  readonly presences: Presences;
  readonly sights: Sights;
  readonly connections: Connections;
  readonly #options: SpacesOptions;
  readonly #spaces = new Map<number, Space>();
  readonly #primaries = new Map<number, NodeId>();
  /** The regions, and after them their zones. */
  #regions: readonly RegionPlan[];
  #isStarted = false;

  constructor(options: SpacesOptions) {
    this.#options = options;
    this.#regions = options.regions;
    const { clock } = options;
    const regionsNow = (): readonly RegionPlan[] => this.#regions;
    this.presences = new Presences({
      clock,
      get regions() {
        return regionsNow();
      },
      send: (region, message) => this.#toPrimary(region, message),
      settled: (player) => this.connections.settled(player),
      leaving: (player) => this.connections.leaving(player),
    });
    this.presences.mapsRegion = this.#mapsRegion;
    this.connections = new Connections(options, this);
    this.sights = new Sights({
      clock,
      regions: namedRegions(options),
      toRegion: (region, message) => {
        const primary = this.#primaries.get(region);
        if (primary !== undefined) this.#toAlike(primary, region, message);
      },
      toGateway: (gateway, region, message) => {
        for (const part of message.kind === 'things' ? thingsMessages(message.cells) : [message])
          this.#toAlike(gateway, region, part);
      },
      standsIn: (region, player) => this.#spaces.get(region)?.region?.placeOf(player),
      playersIn: (region) => this.#spaces.get(region)?.region?.standing() ?? [],
      placeOf: (player) => this.presences.placeOf(player),
    });
    this.#holdSpaces();
  }

  /** The world has another map. Spaces come and go with this node's copies, and the gateway learns of new logs. */
  adopt({ regions }: Pick<Topology, 'regions'>): void {
    const gone = this.#regions.filter(({ number }) => findRegion({ regions }, number) === undefined);
    this.#regions = regions;
    // A plan is another object now, but players on maps need not enter again.
    this.presences.mapsRegion &&= regionAt(regions, MAPS_ORIGIN);
    this.#holdSpaces();
    if (this.#isStarted) this.#appointFounders();
    for (const { number } of gone) {
      this.#primaries.delete(number);
      this.presences.regionLost(number);
    }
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

  /** Returns true if the world has gained or lost its maps. Then all players must enter again. */
  codeChanged(): boolean {
    const region = this.#mapsRegion;
    if (region === this.presences.mapsRegion) return false;
    this.presences.mapsRegion = region;
    for (const space of this.#spaces.values()) {
      if (!space.isOpen) continue;
      space.close();
      space.open();
    }
    return true;
  }

  start(): void {
    this.presences.start();
    this.#isStarted = true;
    this.#appointFounders();
  }

  /** Who stands in a region that this node has; `undefined` where another one has it. */
  residentsOf(region: number): Residents | undefined {
    return this.#spaces.get(region)?.residents;
  }

  /** Where rules of a region see a player: see `Space.seenAt`. */
  seenAt(region: number, player: PlayerId): ReturnType<Space['seenAt']> {
    return this.#spaces.get(region)?.seenAt(player);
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

  /** See `Space.people`. */
  people(region: number): ReturnType<Space['people']> {
    return this.#spaces.get(region)?.people() ?? [];
  }

  /** The regions that this node has, by their places in the topology. */
  *open(): Iterable<{ readonly at: number; readonly plan: RegionPlan; readonly region: Region | MapRegion }> {
    for (const [at, plan] of this.#regions.entries()) {
      const region = this.#spaces.get(plan.number)?.region;
      if (region !== undefined) yield { at, plan, region };
    }
  }

  /** Returns the dashboard's views, if this node is the primary of the maps and lets players in. */
  mapViews(question: MapsQuestion): MapViews | undefined {
    const number = this.presences.mapsRegion?.number;
    if (number === undefined) return undefined;
    const terrain = this.#terrainOf(number);
    const space = this.#spaces.get(number);
    if (terrain === undefined || space?.region === undefined) return undefined;
    const players = Array.from(space.region.standing()).flatMap((player) => {
      const place = space.seenAt(player);
      return place === undefined || 'inMs' in place ? [] : [{ player, place }];
    });
    const wallMs = this.#options.clock.wallMs();
    return mapViewsOf({ terrain, players, things: this.sights.placedIn(number), wallMs }, question);
  }

  stop(): void {
    this.presences.stop();
    this.sights.stop();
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
        return { region, ...space.status(), ...(terrain && { instances: instancesIn(terrain) }) };
      });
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
    return new Space({
      plan,
      others: namedRegions({ regions: this.#regions }).filter((other) => other.number !== number),
      clock: options.clock,
      logger: options.logger,
      isLand: (place) => options.isLand(place),
      spawnFor: (place) => options.spawnFor?.(number, place),
      keptAt: (player, place) => options.keptAt?.(number, player, place),
      mapLog: () => (this.presences.mapsRegion?.number === number ? options.mapLog?.(number) : undefined),
      toGateway: (gateway, message) => this.#send(gateway, number, message),
      toRegion: (region, message) => this.#toPrimary(region, message),
    });
  }

  #terrainOf(region: number): Terrain | undefined {
    return this.#spaces.get(region)?.hasMaps === true ? this.#options.mapLog?.(region)?.terrain() : undefined;
  }

  get #mapsRegion(): RegionPlan | undefined {
    return this.#options.hasMaps?.() === true ? regionAt(this.#regions, MAPS_ORIGIN) : undefined;
  }

  #hear(from: NodeId, region: number, message: SpaceMessage): void {
    if (TO_SPACE.has(message.kind)) return this.#spaces.get(region)?.received(from, message);
    if (message.kind === 'watch-things') return this.sights.received(from, region, message);
    if (this.#primaries.get(region) !== from) return;
    if (message.kind === 'things') this.sights.received(from, region, message);
    else this.presences.received(region, message);
  }

  #toPrimary(region: number, message: SpaceMessage): void {
    const primary = this.#primaries.get(region);
    if (primary !== undefined) this.#send(primary, region, message);
  }

  /** A message that earlier releases can't read. */
  #toAlike(to: NodeId, region: number, message: SpaceMessage): void {
    if (this.#options.isAlike?.(to) !== false) this.#send(to, region, message);
  }

  #send(to: NodeId, region: number, message: SpaceMessage): void {
    const { self, sender } = this.#options;
    if (to === self) return this.#hear(self, region, message);
    const body = encodeSpaceMessage(message);
    sender.send(to, encodePeerMessage({ kind: 'space', region, body }));
  }
}
