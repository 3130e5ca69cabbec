// Joins the region of a world with maps to its log and its gateways, on the primary.
//
// `space.ts` makes one each time it opens. It repeats news until gateways confirm them, saves stays, and serves tiles.
// Invariant: nobody enters before the log has applied an entry of this primary, so no player gets an outdated stay.
import { invariant } from '../../base/errors.ts';
import { type NodeId, type PlayerId, playerId } from '../../base/id.ts';
import { nextTickMs } from '../../base/ticks.ts';
import type { Clock } from '../../runtime/ports.ts';
import { EDGES_ENDING, packEdges, packTiles, SIDES_PER_TILE } from '../../wire/space/map-calls.ts';
import type { SpaceMessage } from '../../wire/space/space.ts';
import { SAVED_STAYS_MAX, type SavedStay, type Terrain } from '../../world/terrain/terrain.ts';
import { Residents } from '../../world/space/residents/residents.ts';
import { MapRegion, type MapZone } from '../../world/space/walking/map-region.ts';
import type { RegionPlan } from '../topology/topology.ts';
import { ChunkFeed, type LogProgress } from './chunk-feed.ts';
import { MapCrossings, type MapCrossingsOptions } from './map-crossings.ts';

/** The primary saves a batch, and repeats unconfirmed news, at most this often. */
const REPEAT_MS = 200;

/** A log of the region that holds the maps. */
export interface MapLog {
  /** Returns `undefined` while the log has no maps. */
  terrain(): Terrain | undefined;
  /** Returns `undefined` while the region has no zones. */
  zone?(): MapZone | undefined;
  /** Without it, every applied entry counts as committed. */
  progress?(): LogProgress;
  /** Proposes `$plots.save`, and calls `done` once. */
  save(stays: readonly SavedStay[], done: (isApplied: boolean) => void): void;
}

export interface MapSpaceOptions extends Pick<MapCrossingsOptions, 'admit' | 'wantsRows'> {
  readonly plan: RegionPlan;
  readonly log: MapLog;
  readonly clock: Clock;
  toGateway(gateway: NodeId, message: SpaceMessage): void;
}

export class MapSpace {
  readonly region: MapRegion;
  readonly residents: Residents;
  readonly crossings: MapCrossings;
  readonly chunks: ChunkFeed;
  readonly #o: MapSpaceOptions;
  /** A publish can take the maps away just before the space closes. Until then, the last ones apply. */
  #lastTerrain: Terrain | undefined;
  #state: 'behind' | 'asking' | 'ready' | 'closed' = 'behind';
  /** The players who have got their last news in this period. */
  readonly #told = new Set<PlayerId>();
  #repeatAtMs = 0;
  /** After a full batch or a new wall, the next save waits for no tick. */
  #isSaveUrgent = false;
  #cancelSave: (() => void) | undefined;

  constructor(options: MapSpaceOptions) {
    this.#o = options;
    const log = { terrain: () => this.#terrain, zone: () => options.log.zone?.() };
    this.region = new MapRegion({ ...options.plan, ...log });
    this.residents = new Residents(this.region);
    this.crossings = new MapCrossings({ ...options, ...log, region: this.region, residents: this.residents });
    const progress = (): LogProgress => options.log.progress?.() ?? { applied: 0, committed: 0 };
    this.chunks = new ChunkFeed({ ...options, region: this.region, residents: this.residents, progress });
  }

  get isReady(): boolean {
    return this.#state === 'ready';
  }

  /** Whether this log has all the maps, because its region has no zones. */
  get isAlone(): boolean {
    return this.#o.log.zone?.() === undefined;
  }

  close(): void {
    this.#cancelSave?.();
    this.#state = 'closed';
  }

  /** Call it after each burst of phases. */
  turned(nowMs: number): void {
    if (this.#state === 'behind') this.#catchUp();
    this.crossings.turn(nowMs);
    if (nowMs >= this.#repeatAtMs) {
      this.#repeatAtMs = nextTickMs(nowMs, REPEAT_MS);
      this.#told.clear();
    }
    // Creatures get their turns at whole ticks too, so both entries share a sync and a round to the copies.
    if (this.region.hasSaves)
      this.#cancelSave ??= this.#o.clock.wakeAt(nextTickMs(nowMs, REPEAT_MS), () => {
        this.#cancelSave = undefined;
        this.#save();
      });
    for (const player of this.region.unheard) if (!this.#told.has(player)) this.tell(player, nowMs);
    if (this.isReady) this.chunks.turn(this.#terrain.chunkChanges, nowMs);
  }

  /**
   * The log has applied entries. Players hear of their impulses at once. The save follows the entry that built a wall at
   * once too, so it's under way before the builder has an answer.
   */
  applied(): void {
    const terrain = this.isReady ? this.#terrain : undefined;
    if (terrain?.impulses?.changed[0] !== undefined) this.#followImpulses(terrain.impulses.changed.splice(0));
    const walls = terrain?.chunkChanges?.takeWalls();
    if (walls === undefined || !this.region.followWalls(walls)) return;
    this.#isSaveUrgent = true;
    this.#save();
  }

  /** Sends the player's news to their gateway. */
  tell(player: PlayerId, nowMs: number): void {
    const stay = this.residents.stayOf(player);
    const news = stay && this.region.placementOf(player, nowMs);
    if (stay === undefined || news === undefined) return;
    this.#told.add(player);
    this.#o.toGateway(stay.gateway, { kind: 'placed', player, epoch: stay.epoch, ...news });
  }

  heard(message: Extract<SpaceMessage, { kind: 'heard' }>, nowMs: number): void {
    if (!this.residents.isUnder(message)) return;
    const player = playerId(message.player);
    this.region.heard(player, message.serial, nowMs);
    this.#told.delete(player);
  }

  sendTiles(gateway: NodeId, { hash, from }: Extract<SpaceMessage, { kind: 'want-tiles' }>): void {
    const gridHash = hash.replace(EDGES_ENDING, '');
    const map = Array.from(this.#terrain.all()).find((each) => each.hash === gridHash);
    // A zone may have opened an instance of which this log has yet to hear.
    const unheard = this.#o.log.zone?.() && this.#terrain.gridWith?.(gridHash);
    const { tiles = new Uint8Array(0), edges = new Uint8Array(0) } = map?.tiles.grid ?? unheard ?? {};
    const page =
      hash === gridHash
        ? { count: tiles.length, packed: packTiles(tiles, from) }
        : { count: edges.length * SIDES_PER_TILE, packed: packEdges(edges, from) };
    this.#o.toGateway(gateway, { kind: 'tiles', hash, from, ...page });
  }

  #followImpulses(players: readonly number[]): void {
    const nowMs = this.#o.clock.monotonicMs();
    for (const player of new Set(players.map(playerId))) {
      this.region.followNow(player, nowMs);
      if (this.region.unheard.has(player)) this.tell(player, nowMs);
    }
  }

  get #terrain(): Terrain {
    this.#lastTerrain = this.#o.log.terrain() ?? this.#lastTerrain;
    invariant(this.#lastTerrain !== undefined, 'players enter only once the log has maps');
    return this.#lastTerrain;
  }

  /** The answer to an empty save shows that all earlier entries are applied. */
  #catchUp(): void {
    this.#lastTerrain = this.#o.log.terrain();
    if (this.#lastTerrain === undefined) return;
    this.#state = 'asking';
    this.#o.log.save([], (isApplied) => {
      if (this.#state === 'asking') this.#state = isApplied ? 'ready' : 'behind';
    });
  }

  #save(): void {
    const stays = this.isReady ? this.region.takeSaves() : [];
    if (stays.length === 0) return;
    this.#isSaveUrgent = stays.length === SAVED_STAYS_MAX;
    this.#o.log.save(stays, (isApplied) => {
      this.region.saved(isApplied);
      if (isApplied && this.#isSaveUrgent) this.#save();
    });
  }
}
