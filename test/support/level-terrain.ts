// A terrain without a log: one level, whose doors and stays the caller changes by hand.
//
// Scenarios, tests and the benchmark of steps on levels give it to a primary.
import { placeFrom } from '../../src/base/height.ts';
import type { Barriers } from '../../src/base/levels/boxes.ts';
import { LEVEL_UNITS_PER_METRE, LevelFrame } from '../../src/base/levels/level-frame.ts';
import { type Body, type Box, type Mesh, type Point3, USUAL_BODY } from '../../src/base/levels/level.ts';
import { Solids } from '../../src/base/levels/solids.ts';
import { gridOf } from '../../src/base/tile-grid.ts';
import { NO_DOORS, TileMap } from '../../src/base/tile-map.ts';
import type { DoorColumn } from '../../src/wire/space/map-calls.ts';
import { TileGround } from '../../src/world/maps/tile-ground.ts';
import type { OpenLevel } from '../../src/world/terrain/open-level.ts';
import type { OpenMap, SavedStay, Stay, Terrain } from '../../src/world/terrain/terrain.ts';

export const FRAME: LevelFrame = new LevelFrame({ lat: 1_000_000, lon: 1_000_000 });
export const LEVEL_SPEED = 6;
const NO_MESH: Mesh = { points: new Int32Array(), corners: new Uint32Array() };

export interface LevelParts {
  readonly solids: Mesh;
  readonly floor?: Mesh;
  readonly body?: Body;
  /** They begin open. */
  readonly doors?: readonly Box[];
  readonly water?: readonly Box[];
}

export class LevelTerrain implements Terrain {
  readonly doorColumns: readonly DoorColumn[] = [];
  hasDashes = false;
  closed: readonly Box[] = [];
  #map: OpenMap & { readonly level: OpenLevel };
  #editions = 0;
  readonly #spawn: Point3;
  readonly #stays = new Map<number, Stay>();

  constructor(parts: LevelParts, spawn: Point3) {
    this.#map = this.#mapOf(parts);
    this.#spawn = spawn;
  }

  get level(): OpenLevel {
    return this.#map.level;
  }

  stayOf(player: number): Stay {
    return (
      this.#stays.get(player) ?? { map: this.#map, place: FRAME.placeOf(this.#spawn), speed: LEVEL_SPEED, moves: 0 }
    );
  }

  mapAt(): OpenMap {
    return this.#map;
  }

  all(): Iterable<OpenMap> {
    return [this.#map];
  }

  move(player: number, to: Point3): void {
    this.change(player, { place: FRAME.placeOf(to), moves: this.stayOf(player).moves + 1 });
  }

  change(player: number, changed: Partial<Stay>): void {
    this.#stays.set(player, { ...this.stayOf(player), ...changed });
  }

  save(stays: readonly SavedStay[]): void {
    for (const stay of stays)
      if (this.stayOf(stay.player).moves === stay.moves) this.change(stay.player, { place: placeFrom(stay) });
  }

  publish(parts: LevelParts): void {
    this.#map = this.#mapOf(parts);
    for (const player of this.#stays.keys()) this.change(player, { map: this.#map });
  }

  #mapOf({
    solids,
    floor = NO_MESH,
    body = USUAL_BODY,
    doors = [],
    water = [],
  }: LevelParts): OpenMap & { level: OpenLevel } {
    const closed: Barriers = { near: () => this.closed };
    const level = {
      frame: FRAME,
      solids: new Solids(solids),
      floor,
      body,
      closed,
      doors: { near: () => doors },
      water: { near: () => water },
    };
    const tiles = new TileMap(gridOf(['.']), { origin: FRAME.origin, unitsPerTile: LEVEL_UNITS_PER_METRE });
    const hash = `edition ${++this.#editions}`;
    return {
      id: 1,
      name: 'level',
      isInstance: false,
      hash,
      metresPerTile: 1,
      // The primary asks only `level`.
      ground: new TileGround({ tiles, closed: NO_DOORS }),
      tiles,
      closed: NO_DOORS,
      doors: new Set(),
      level,
    };
  }
}
