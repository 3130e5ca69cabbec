// A map or an instance on its plot: its ground, its spawn point and its doors.
//
// `plot-register.ts` makes one for each plot in use. It holds no state of the log, so a rollback leaves it right.
import type { LatLon } from '../../base/earth.ts';
import { placeFrom } from '../../base/height.ts';
import { LEVEL_UNITS_PER_METRE } from '../../base/levels/level-frame.ts';
import type { TileCover } from '../../base/tile-layers.ts';
import { type ClosedTiles, TileMap } from '../../base/tile-map.ts';
import { coveredTiles } from '../../wire/space/map-calls.ts';
import type { LaidLayers, RegionLayers } from '../layers/region-layers.ts';
import type { Atlas, Blueprint } from '../terrain/atlas.ts';
import { Gates } from '../terrain/gates.ts';
import type { Ground } from '../terrain/ground.ts';
import type { Door, PlacedRows } from '../terrain/placed-rows.ts';
import { originOf, plotAt } from '../terrain/plot-grid.ts';
import type { OpenMap } from '../terrain/terrain.ts';
import { LevelGround } from './level-ground.ts';
import { TileGround } from './tile-ground.ts';

/** A shifted grid moves the other way on its plot. So each spot of the drawing keeps its place, and no row changes. */
export function tilesOn(plot: number, { grid, shift }: Blueprint, { unitsPerTile }: Atlas, cover?: TileCover): TileMap {
  const { lat, lon } = originOf(plot);
  const origin = { lat: lat + shift.y * unitsPerTile, lon: lon - shift.x * unitsPerTile };
  return new TileMap(grid, { origin, unitsPerTile }, cover);
}

export class LaidMap implements OpenMap {
  readonly id: number;
  readonly plot: number;
  readonly blueprint: Blueprint;
  readonly name: string;
  readonly isInstance: boolean;
  /** Each channel but the first has the row of an instance. Rules and players take it for an ordinary map. */
  readonly isFurtherChannel: boolean;
  /** An original has neither players nor things. Its places stand for the same spot of any channel. */
  readonly isOriginal: boolean;
  /** How many players fill a channel. Only an original and its channels have it. */
  readonly channelSize: number | undefined;
  readonly hash: string;
  readonly ground: Ground;
  readonly level: LevelGround | undefined;
  readonly metresPerTile: number;
  readonly layers: LaidLayers | undefined;
  readonly tiles: TileMap;
  readonly closed: ClosedTiles;
  readonly gates: Gates;
  readonly spawn: LatLon;
  readonly #rows: PlacedRows;
  #doors: ReadonlySet<number> = new Set();
  #doorsVersion = -1;

  constructor(
    { id, plot, isInstance, isOriginal }: Pick<LaidMap, 'id' | 'plot' | 'isInstance' | 'isOriginal'>,
    blueprint: Blueprint,
    atlas: Atlas,
    { placed: rows, layers }: { readonly placed: PlacedRows; readonly layers: RegionLayers },
  ) {
    const { width } = blueprint.grid;
    const { x, y } = blueprint.shift;
    this.id = id;
    this.plot = plot;
    this.blueprint = blueprint;
    this.name = blueprint.name;
    this.isInstance = blueprint.isInstanced;
    this.isFurtherChannel = isInstance && !blueprint.isInstanced;
    this.channelSize = atlas.channels?.get(blueprint.name);
    this.isOriginal = isOriginal;
    this.hash = blueprint.hash;
    this.level = blueprint.level && new LevelGround({ id, plot }, blueprint.level, rows);
    this.metresPerTile = this.level === undefined ? atlas.metresPerTile : 1;
    this.layers = layers.over({ id, plot, blueprint });
    this.tiles =
      this.level === undefined
        ? tilesOn(plot, blueprint, atlas, this.layers?.canBlock === true ? this.layers : undefined)
        : new TileMap(blueprint.grid, { origin: this.level.frame.origin, unitsPerTile: LEVEL_UNITS_PER_METRE });
    const hasRow = (tile: number): boolean => rows.isClosed(plot, (tile % width) - x, Math.floor(tile / width) - y);
    this.gates = new Gates(this, (tile) => rows.closedAt(plot, (tile % width) - x, Math.floor(tile / width) - y));
    this.closed = { has: (tile) => rows.hasDoors && ((tile >= 0 && hasRow(tile)) || this.gates.closes(tile)) };
    this.ground = this.level ?? new TileGround(this, this.metresPerTile, this.gates);
    this.spawn = Object.freeze(this.ground.placeOf(blueprint.spawn));
    this.#rows = rows;
  }

  /** Read it between entries. It stays the same object until a door comes, goes or moves. */
  get doors(): ReadonlySet<number> {
    const version = this.#rows.doorsVersion(this.plot);
    if (version === this.#doorsVersion) return this.#doors;
    this.#doorsVersion = version;
    const tilesOf = (door: Door): readonly number[] =>
      coveredTiles(this.tiles.tileAt(door.place), this.gates.coversOf(door), this.blueprint.grid);
    const doors = new Set(this.#rows.doorsOn(this.plot).flatMap(tilesOf));
    if (doors.size !== this.#doors.size || !doors.isSubsetOf(this.#doors)) this.#doors = doors;
    return this.#doors;
  }

  /** Returns the place of this map that matches a place of another copy. */
  sameSpot(other: LaidMap, place: LatLon): LatLon {
    const [from, to] = [other.tiles.plot.origin, this.tiles.plot.origin];
    return { ...placeFrom(place), lat: place.lat - from.lat + to.lat, lon: place.lon - from.lon + to.lon };
  }

  /** As `sameSpot`, for a place of a copy that may have closed. */
  spotFromPlotOf(place: LatLon): LatLon {
    const [from, to] = [originOf(plotAt(place)), originOf(this.plot)];
    return { ...placeFrom(place), lat: place.lat - from.lat + to.lat, lon: place.lon - from.lon + to.lon };
  }

  /** Returns whether the log may keep a player here. Doors and layers don't count. */
  isGround(place: LatLon): boolean {
    return this.ground.isGround(place);
  }
}
