// Knows which log has each place of the Earth, as far as this node has heard.
//
// `services/space/spaces.ts` has one for its gateway and all its primaries. News come from the topology, from the
// logs that this node leads, and from other nodes.
// Invariant: all news say that a log has opened a tile. So no player is handed to a log before the tile's rows are there.
import { type TileOwner, TileOwners } from '../../base/zone-tiles.ts';
import type { Place } from '../../wire/calls/calls.ts';
import type { Box } from './cells.ts';
import { type Neighbour, regionAt } from './region-map.ts';
import { TileIndex } from './tile-index.ts';

/** A region's own log, or one of its zones. */
export interface SpaceLog extends Neighbour {
  readonly zoneOf?: number;
}

type Published = TileOwner & { readonly region: number };

export class Territory<Log extends SpaceLog = SpaceLog> {
  #logs: ReadonlyMap<number, Log> = new Map();
  #regions: readonly Log[] = [];
  /** Only regions with zones have an entry. */
  #tiles = new Map<number, { index: TileIndex; readonly published: TileOwners }>();

  constructor(logs: readonly Log[], tiles: readonly Published[] = []) {
    this.adopt(logs, tiles);
  }

  /** The regions that players know by name. */
  get regions(): readonly Log[] {
    return this.#regions;
  }

  /** Takes the topology. Newer reports stay. */
  adopt(logs: readonly Log[], tiles: readonly Published[] = []): void {
    this.#logs = new Map(logs.map((log) => [log.number, log]));
    this.#regions = logs.filter(({ zoneOf }) => zoneOf === undefined);
    const before = this.#tiles;
    this.#tiles = new Map();
    const isOpen = ({ log }: TileOwner): boolean => this.#logs.has(log);
    for (const region of new Set(logs.flatMap(({ zoneOf }) => zoneOf ?? []))) {
      const mapped = tiles.filter((tile) => tile.region === region && isOpen(tile));
      const published = new TileOwners(region, mapped);
      const known = before.get(region)?.index;
      const isSame = known?.owners.all.every(isOpen) === true && !mapped.some((tile) => isNews(tile, known.owners));
      const heard = known?.owners.all.filter(isOpen) ?? [];
      const index = isSame ? known : new TileIndex(heard.reduce((all, owner) => all.with(owner), published));
      this.#tiles.set(region, { index, published });
    }
  }

  /** Returns those of the news that were new. It ignores news of a log that the topology doesn't have yet. */
  learn(news: readonly TileOwner[]): readonly TileOwner[] {
    return news.filter((owner) => {
      const tiles = this.#tiles.get(this.regionOf(owner.log)?.number ?? 0);
      if (tiles === undefined || !isNews(owner, tiles.index.owners)) return false;
      tiles.index = new TileIndex(tiles.index.owners.with(owner));
      return true;
    });
  }

  /** Returns the region that a log belongs to. */
  regionOf(log: number): Log | undefined {
    const plan = this.#logs.get(log);
    return plan?.zoneOf === undefined ? plan : this.#logs.get(plan.zoneOf);
  }

  /** Returns `undefined` for a region without zones. The result is another object once a tile has another owner. */
  tilesOf(region: number): TileIndex | undefined {
    return this.#tiles.get(region)?.index;
  }

  /** Whether the topology has yet to name this owner. */
  isUnpublished(owner: TileOwner): boolean {
    const published = this.#tiles.get(this.regionOf(owner.log)?.number ?? 0)?.published;
    return published !== undefined && isNews(owner, published);
  }

  /** Returns the log that owns a place. With `holder`, it returns that log for every place of the log's region. */
  logAt(place: Place, holder?: number): number {
    const region = regionAt(this.#regions, place)?.number ?? 0;
    const tiles = this.tilesOf(region);
    if (tiles === undefined) return region;
    return holder !== undefined && this.regionOf(holder)?.number === region ? holder : tiles.logAt(place);
  }

  /** Returns the logs of a region that own any part of a box. A region without zones doesn't ask for the box. */
  logsIn(region: number, box: () => Box): readonly number[] {
    return this.tilesOf(region)?.logsIn(box()) ?? [region];
  }
}

export function isNews(owner: TileOwner, known: TileOwners): boolean {
  return owner.generation > (known.newestAround(owner)?.generation ?? 0);
}
