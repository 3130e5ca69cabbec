// Unpacks the tile layers of a Tiled map, and finds the map's size.
import { unzipSync, zstdDecompressSync } from 'node:zlib';
import { SIDE_TILES_MAX } from '../../base/tile-grid.ts';
import { shown, type TiledPart } from './tiled-part.ts';

/** The four highest bits of a tile's number say how it's flipped and rotated. */
export const TILE_ID_BITS = 0x0f_ff_ff_ff;
const BYTES_PER_TILE = 4;
/** A small file can hold many compressed layers. This limits the time that they take. */
export const PAINTED_TILES_MAX: number = 16 * SIDE_TILES_MAX * SIDE_TILES_MAX;
const UNPACKERS = new Map(Object.entries({ zlib: unzipSync, gzip: unzipSync, zstd: zstdDecompressSync }));

/** Both sides are in tiles. */
export interface MapSize {
  readonly width: number;
  readonly height: number;
}

/** A whole layer of a fixed map, or a chunk of an infinite one. */
interface Patch {
  readonly layer: TiledPart;
  readonly chunk: TiledPart;
  readonly left: number;
  readonly top: number;
  readonly width: number;
  readonly height: number;
}

/** An infinite map reaches from Tiled's 0, 0 to its last tile. So painting more never moves a stored place. */
export function mapSizeOf(map: TiledPart, layers: readonly TiledPart[]): MapSize {
  let [width, height] = isInfinite(map) ? [0, 0] : sizeOf(map);
  if (!isInfinite(map)) return { width, height };
  checkTileCount(map, layers);
  const include = (x: number, y: number): void => {
    width = Math.max(width, x + 1);
    height = Math.max(height, y + 1);
  };
  for (const layer of layers) forEachTile(map, layer, include);
  if (width === 0) throw map.refusal('this infinite map has no tiles, so it has no size. Paint its ground in Tiled.');
  return { width, height };
}

/** Call it before you unpack these layers. */
export function checkTileCount(map: TiledPart, layers: readonly TiledPart[]): void {
  const patches = layers.flatMap((layer) => patchesOf(map, layer));
  if (patches.reduce((sum, { width, height }) => sum + width * height, 0) <= PAINTED_TILES_MAX) return;
  throw map.refusal(`its layers have more than ${PAINTED_TILES_MAX} tiles together. Merge some layers in Tiled.`);
}

/** Visits each painted tile. `gid` is its number in the map's tilesets. */
export function forEachTile(
  map: TiledPart,
  layer: TiledPart,
  visit: (x: number, y: number, gid: number) => void,
): void {
  for (const patch of patchesOf(map, layer)) {
    const tiles = tilesOf(patch);
    for (let index = 0; index < tiles.length; index++) {
      const gid = (tiles[index] ?? 0) & TILE_ID_BITS;
      if (gid === 0) continue;
      const x = patch.left + (index % patch.width);
      const y = patch.top + Math.floor(index / patch.width);
      if (Math.min(x, y) < 0 || Math.max(x, y) >= SIDE_TILES_MAX) throw outside(layer, x, y);
      visit(x, y, gid);
    }
  }
}

function isInfinite(map: TiledPart): boolean {
  return map.fields['infinite'] === true;
}

function patchesOf(map: TiledPart, layer: TiledPart): readonly Patch[] {
  return isInfinite(map) ? chunksOf(layer) : [wholeLayer(layer, map)];
}

function sizeOf(part: TiledPart): [number, number] {
  const [width, height] = [part.integer('width', 1), part.integer('height', 1)];
  if (Math.max(width, height) <= SIDE_TILES_MAX) return [width, height];
  throw part.refusal(
    `it has ${width} by ${height} tiles, but a side can have at most ${SIDE_TILES_MAX}. Use Map > Resize Map in Tiled.`,
  );
}

function wholeLayer(layer: TiledPart, map: TiledPart): Patch {
  const [width, height] = sizeOf(map);
  const isSame = layer.number('width', width) === width && layer.number('height', height) === height;
  if (!isSame || layer.number('x', 0) !== 0 || layer.number('y', 0) !== 0) {
    throw layer.refusal(`it doesn't cover the map's ${width} by ${height} tiles. Use Map > Resize Map in Tiled.`);
  }
  return { layer, chunk: layer, left: 0, top: 0, width, height };
}

function chunksOf(layer: TiledPart): readonly Patch[] {
  return layer.parts('chunks').map((chunk) => {
    const [width, height] = sizeOf(chunk);
    return { layer, chunk, left: chunk.integer('x'), top: chunk.integer('y'), width, height };
  });
}

function outside(layer: TiledPart, x: number, y: number): Error {
  return layer.refusal(
    `it has a tile at ${x}, ${y}, but tiles must lie from 0 to ${SIDE_TILES_MAX - 1}. ` +
      'Turn off Infinite under Map > Map Properties in Tiled.',
  );
}

function tilesOf({ layer, chunk, width, height }: Patch): ArrayLike<number> {
  const { data: given } = chunk.fields;
  const data = typeof given === 'string' && layer.text('encoding') === 'csv' ? csvTiles(given, layer) : given;
  const count = width * height;
  if (Array.isArray(data)) {
    if (data.length !== count) throw layer.damage(`it has ${data.length} tiles, but needs ${width} by ${height}`);
    const wrong = data.findIndex((tile: unknown) => typeof tile !== 'number' || tile !== tile >>> 0);
    if (wrong >= 0) throw layer.damage(`${shown(data[wrong])} is no tile's number`);
    return data;
  }
  if (typeof data !== 'string' || layer.text('encoding') !== 'base64' || /[^\w+/=\s]/.test(data)) {
    throw layer.damage('its data is neither a list of tiles nor Base64');
  }
  const bytes = unpacked(Buffer.from(data, 'base64'), layer, count * BYTES_PER_TILE);
  if (bytes.length !== count * BYTES_PER_TILE) throw layer.damage(`its data doesn't hold ${width} by ${height} tiles`);
  const tiles = new Uint32Array(count);
  for (let index = 0; index < count; index++) tiles[index] = bytes.readUInt32LE(index * BYTES_PER_TILE);
  return tiles;
}

/** Tiled's CSV is a JSON list without brackets. Some other editors end it with a comma. */
function csvTiles(text: string, layer: TiledPart): unknown {
  try {
    return JSON.parse(`[${text.trimEnd().replace(/,$/, '')}]`);
  } catch {
    throw layer.damage('its CSV data is no list of numbers');
  }
}

/** Stops at `bytesMax`, so that a small file can't fill the memory. */
function unpacked(packed: Buffer, layer: TiledPart, bytesMax: number): Buffer {
  const compression = layer.text('compression');
  if (compression === '') return packed;
  const unpack = UNPACKERS.get(compression);
  if (unpack === undefined) {
    throw layer.refusal(
      `the compression ${shown(compression)} isn't supported. Choose another Tile Layer Format under Map > Map Properties.`,
    );
  }
  try {
    return unpack(packed, { maxOutputLength: bytesMax });
  } catch (cause) {
    const isLong = cause instanceof Error && 'code' in cause && cause.code === 'ERR_BUFFER_TOO_LARGE';
    throw layer.damage(isLong ? 'its data unpacks to more tiles than it has' : `its ${compression} data is damaged`);
  }
}
