// Reads a map's layers for the dashboard, one row of blocks at a time.
//
// `map-views.ts` calls it. A block from afar holds samples, so the whole of a huge map costs as much as a close look.
import type { Point } from '../../base/tile-grid.ts';
import { CHUNK_SIDE, CHUNK_TILES, type LayerChunk } from '../../base/tile-layers.ts';
import type { BlockRow, SceneMap } from '../../wire/page/map-views.ts';
import { packPlane, planesOf, pointsIn, tileInChunk } from '../../wire/space/chunks.ts';
import type { MapLayers, OpenMap } from '../../world/terrain/terrain.ts';

export function layersOf(map: OpenMap, row: BlockRow | undefined): Pick<SceneMap, 'layers' | 'blocks'> {
  const { layers } = map;
  if (layers === undefined) return {};
  if (row === undefined) return { layers: layers.described };
  const { width, height } = map.tiles.grid;
  const side = CHUNK_SIDE * row.step;
  const blocks = pointsIn([row.x, row.y, row.x + row.count - 1, row.y])
    .filter(({ x, y }) => x * side < width && y * side < height)
    .map((at) => {
      const block = row.step === 1 ? layers.chunkAt(at.x, at.y) : sampled(map, layers, at, row.step);
      return { ...at, planes: planesOf(block).map((plane) => packPlane(plane)) };
    });
  return { layers: layers.described, blocks };
}

function sampled({ tiles: { grid, cover } }: OpenMap, layers: MapLayers, block: Point, step: number): LayerChunk {
  const stops = new Uint8Array(CHUNK_TILES);
  const codes = layers.described.map(() => new Uint32Array(CHUNK_TILES));
  for (let index = 0; index < CHUNK_TILES; index++) {
    const sample = tileInChunk(block, index);
    const [x, y] = [sample.x * step, sample.y * step];
    if (x >= grid.width || y >= grid.height) continue;
    stops[index] = cover?.stopsAt(x, y) ?? 0;
    const found = layers.codesAt(x, y);
    for (const [at, plane] of codes.entries()) plane[index] = found[at] ?? 0;
  }
  return { stops, codes };
}
