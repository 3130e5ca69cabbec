// A blank map of 16,384 tiles a side without a log. The caller builds walls in its one layer by hand.
import type { Point } from '../../src/base/tile-grid.ts';
import { CHUNK_TILES, STOPS_STEPS } from '../../src/base/tile-layers.ts';
import { TileMap } from '../../src/base/tile-map.ts';
import { chunkUnder, tileInChunk } from '../../src/wire/space/chunks.ts';
import { WrittenChunks } from '../../src/world/layers/written-chunks.ts';
import { TileGround } from '../../src/world/maps/tile-ground.ts';
import type { ChunkAddress, ChunkChanges, MapLayers, OpenMap } from '../../src/world/terrain/terrain.ts';
import { drawnMap, DrawnTerrain } from './drawn-terrain.ts';

const SIDE = 16_384;

export class LayeredTerrain extends DrawnTerrain {
  readonly map: OpenMap;
  readonly chunkChanges: ChunkChanges;
  readonly #walls = new WrittenChunks();
  readonly #heights: Map<number, number>;
  readonly #written: ChunkAddress[] = [];

  constructor(spawn: Point) {
    const heights = new Map<number, number>();
    const map = layeredMap(({ x, y }) => heights.get(y * SIDE + x) ?? 0);
    super([map], spawn, 15);
    this.map = map;
    this.#heights = heights;
    const written = this.#written;
    this.chunkChanges = {
      get count() {
        return written.length;
      },
      since: (count) => (written.length - count > 100 ? undefined : written.slice(count)),
      takeWalls: () => this.#walls.takeWalls(),
    };
  }

  /** Any height but 0 stops steps. */
  build({ x, y }: Point, height = 1): void {
    this.#heights.set(y * SIDE + x, height);
    if (height > 0) this.#walls.noteWall(this.map.id, { x, y });
    this.#written.push({ map: this.map.id, ...chunkUnder({ x, y }) });
  }
}

function layeredMap(heightAt: (tile: Point) => number): OpenMap {
  const drawn = drawnMap(1, 'isle', ['.']);
  const stopsOf = (height: number): number => (height === 0 ? 0 : STOPS_STEPS);
  const layers: MapLayers = {
    described: [{ name: 'isle.walls', columns: [{ name: 'height', kind: 'integer', min: 0, max: 2 ** 32 - 1 }] }],
    codesAt: (x, y) => [heightAt({ x, y })],
    chunkAt(x, y) {
      const codes = new Uint32Array(CHUNK_TILES).map((_, index) => heightAt(tileInChunk({ x, y }, index)));
      return { stops: new Uint8Array(codes.map(stopsOf)), codes: [codes] };
    },
  };
  const grid = { width: SIDE, height: SIDE, tiles: new Uint8Array(0) };
  const tiles = new TileMap(grid, drawn.tiles.plot, { stopsAt: (x, y) => stopsOf(heightAt({ x, y })) });
  return { ...drawn, tiles, layers, ground: new TileGround({ ...drawn, tiles }) };
}
