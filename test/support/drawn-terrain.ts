// A terrain without a log: maps drawn as text, whose doors and stays the caller changes by hand.
//
// Scenarios, tests and the benchmark of walking give it to a primary.
import { invariant } from '../../src/base/errors.ts';
import { gridOf, type Point } from '../../src/base/tile-grid.ts';
import { TileMap } from '../../src/base/tile-map.ts';
import type { Place } from '../../src/wire/calls/calls.ts';
import type { DoorColumn } from '../../src/wire/space/map-calls.ts';
import { TileGround } from '../../src/world/maps/tile-ground.ts';
import type { OpenMap, SavedStay, Stay, Terrain } from '../../src/world/terrain/terrain.ts';

/** A tile is one metre wide. */
export const UNITS_PER_TILE = 90;
const PLOT_UNITS = 1_000_000;

export interface DrawnMap extends OpenMap {
  readonly closed: Set<number>;
}

/** Besides the letters of a map's rows, `+` is a closed door and `/` an open one. */
export function drawnMap(id: number, name: string, rows: readonly string[]): DrawnMap {
  const letters = rows.join('').split('');
  const tilesOf = (wanted: string): Set<number> =>
    new Set(letters.flatMap((letter, tile) => (wanted.includes(letter) ? [tile] : [])));
  const grid = gridOf(rows.map((row) => row.replaceAll(/[+/]/g, '.')));
  const tiles = new TileMap(grid, { origin: { lat: PLOT_UNITS, lon: id * PLOT_UNITS }, unitsPerTile: UNITS_PER_TILE });
  const closed = tilesOf('+');
  return {
    id,
    name,
    isInstance: false,
    hash: name,
    metresPerTile: 1,
    tiles,
    closed,
    ground: new TileGround({ tiles, closed }),
    doors: tilesOf('+/'),
  };
}

export class DrawnTerrain implements Terrain {
  readonly doorColumns: readonly DoorColumn[] = [];
  readonly #maps: readonly OpenMap[];
  readonly #spawn: Stay;
  readonly #stays = new Map<number, Stay>();

  /** Newcomers stay at `spawn` on the first map. */
  constructor(maps: readonly OpenMap[], spawn: Point, speed: number) {
    const [map] = maps;
    invariant(map !== undefined, 'a terrain has a map');
    this.#maps = maps;
    this.#spawn = { map, place: map.tiles.placeOf(spawn), speed, moves: 0 };
  }

  stayOf(player: number): Stay {
    return this.#stays.get(player) ?? this.#spawn;
  }

  mapAt(place: Place): OpenMap | undefined {
    return this.#maps.find(({ tiles }) => tiles.tileAt(place) >= 0);
  }

  all(): Iterable<OpenMap> {
    return this.#maps;
  }

  move(player: number, map: OpenMap, to: Point): void {
    const stay = this.stayOf(player);
    this.#stays.set(player, { ...stay, map, place: map.tiles.placeOf(to), moves: stay.moves + 1 });
  }

  setSpeed(player: number, speed: number): void {
    this.#stays.set(player, { ...this.stayOf(player), speed });
  }

  save(stays: readonly SavedStay[]): void {
    for (const { player, moves, lat, lon } of stays) {
      const stay = this.stayOf(player);
      if (stay.moves === moves) this.#stays.set(player, { ...stay, place: { lat, lon } });
    }
  }
}
