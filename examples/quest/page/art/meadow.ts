// Paints the ground outdoors, pixel by pixel: grass, roads, cobbles, crops, shores and water.
//
// Each kind of ground fades into the next and noise frays the edge, so nobody sees the grid.
import type { Land } from './land.ts';
import { blend, hash, noise, pick } from './noise.ts';
import { BLOSSOM, BLUE, COBBLE, DIRT, GOLD, GRASS, LEAF, mix, SEA, WHITE, WOOD } from './palette.ts';
import { TILE } from './pixels.ts';

/** Returns a painter for the pixels of the map. `wave` goes once from 0 to 1 while the water laps. */
export function meadowPainter(land: Land): (x: number, y: number, wave: number) => number {
  const water = fieldOf(land, (x, y) => land.isWater(x, y) || land.isBridge(x, y));
  const road = fieldOf(land, (x, y) => ['plaza', 'road'].includes(land.floorOf(x, y)));
  const plaza = fieldOf(land, (x, y) => land.floorOf(x, y) === 'plaza');
  const shade = fieldOf(
    land,
    (x, y) => land.isStoneWall(x, y) || (land.isForest(x, y) && (land.isForest(x - 1, y) || land.isForest(x + 1, y))),
  );
  return (x, y, wave) => {
    const floor = land.floorOf(x >> 4, y >> 4);
    if (floor === 'road' && water(x, y) > 0.1 && land.isBridge(x >> 4, y >> 4))
      return plank(
        x,
        y,
        [-3, 3].some((dy) => !land.isBridge(x >> 4, (y + dy) >> 4)),
      );
    if (floor === 'field') return crop(x, y);
    const fray = (noise(x / 7, y / 7) - 0.5) * 0.24;
    const wet = water(x, y) + fray;
    if (wet > 0.5) return water(x, y - 2) + fray < 0.5 ? DIRT[0] : sea(x, y, wet, wave);
    if (wet > 0.27) return wet > 0.44 ? DIRT[2] : DIRT[3];
    if (plaza(x, y) > 0.1) {
      const stone = cobble(x, y, plaza);
      if (stone !== undefined) return stone;
    }
    const worn = road(x, y) + fray * 1.5 + (hash(x, y) - 0.5) * 0.12;
    if (worn > 0.46) return dirt(x, y, worn);
    if (worn > 0.38 || wet > 0.22) return GRASS[0];
    const green = grass(x, y);
    return shade(x, y - 5) + fray > 0.45 ? mix(green, LEAF[0], 0.55) : green;
  };
}

/** Returns how much of a kind of ground lies at a pixel, from 0 to 1. */
function fieldOf(land: Land, isThere: (x: number, y: number) => boolean): (x: number, y: number) => number {
  const { width, height } = land.tiles;
  const values = new Uint8Array(width * height).map((_, tile) =>
    Number(isThere(tile % width, Math.floor(tile / width))),
  );
  const within = (value: number, size: number) => Math.max(0, Math.min(size - 1, value));
  const valueAt = (x: number, y: number) => values[within(y, height) * width + within(x, width)] ?? 0;
  return (x, y) => blend(valueAt, (x + 0.5) / TILE - 0.5, (y + 0.5) / TILE - 0.5);
}

function grass(x: number, y: number): number {
  const base = noise(x / 46, y / 30) + (hash(x >> 1, y) - 0.5) * 0.16 > 0.5 ? GRASS[2] : GRASS[1];
  // Each square of eight pixels may hold a tuft or a flower, somewhere inside it.
  const [column, row] = [x >> 3, y >> 3];
  const dx = (x & 7) - 2 - Math.floor(hash(column, row, 1) * 4);
  const dy = (y & 7) - 2 - Math.floor(hash(column, row, 2) * 4);
  const luck = hash(column, row, 3);
  if (luck < 0.2) {
    if ((dx === 0 && dy === 1) || (Math.abs(dx) === 1 && dy === 0) || (dx === 1 && dy === -1))
      return luck < 0.11 ? GRASS[0] : GRASS[3];
  } else if (luck > (noise(column / 7 + 40, row / 6) > 0.7 ? 0.75 : 0.99)) {
    if (dx === 0 && dy === 0) return GOLD[1];
    if (dx === 0 && dy === 2) return GRASS[0];
    if (Math.abs(dx) + Math.abs(dy) === 1)
      return pick([WHITE, BLOSSOM[2], GOLD[2], BLUE[3]], hash(column >> 2, row >> 2, 4));
  }
  return base;
}

function dirt(x: number, y: number, worn: number): number {
  if (hash(x >> 1, y, 5) > 0.988) return DIRT[3];
  if (hash(x >> 1, y - 1, 5) > 0.988) return DIRT[0];
  return worn < 0.62 || noise(x / 9, y / 4) > 0.72 ? DIRT[1] : DIRT[2];
}

/** Returns `undefined` where a stone is missing at the edge of the square. */
function cobble(x: number, y: number, plaza: (x: number, y: number) => number): number | undefined {
  const row = Math.floor(y / 6);
  const shift = Math.floor(hash(row, 0) * 8);
  const column = (x + shift) >> 3;
  if (plaza(column * 8 + 4 - shift, row * 6 + 3) < 0.4 + hash(column, row, 6) * 0.45) return undefined;
  const [u, v] = [(x + shift) & 7, y - row * 6];
  if (u === 7 || v === 5 || (v === 4 && (u === 0 || u === 6)))
    return noise(x / 19, y / 19) > 0.74 ? mix(GRASS[0], COBBLE[0], 0.4) : COBBLE[0];
  const base = mix(COBBLE[1], COBBLE[2], hash(column, row, 7) * 1.3);
  return v === 0 && u > 0 && u < 6 ? mix(base, COBBLE[3], 0.7) : base;
}

function sea(x: number, y: number, wet: number, wave: number): number {
  const turn = wave * Math.PI * 2;
  if (wet < 0.575 + Math.sin(turn + (x + y) / 14) * 0.04) return SEA[3];
  const ripple = noise((x + Math.sin(turn + y / 3) * 2) / 7, y / 1.5);
  if (ripple > 0.88 + Math.sin(turn + x / 11 + y) * 0.05) return ripple > 0.94 ? SEA[3] : SEA[2];
  if (wet < 0.76) return SEA[2];
  return wet < 0.93 || noise(x / 22, y / 12) > 0.55 ? SEA[1] : SEA[0];
}

function plank(x: number, y: number, isEdge: boolean): number {
  if (isEdge) return WOOD[x % 16 < 3 ? 0 : 1];
  return x % 4 === 3 ? WOOD[1] : mix(WOOD[2], WOOD[3], hash(x >> 2, y >> 5));
}

function crop(x: number, y: number): number {
  const height = 7 - (y & 7);
  const stalk = 3 + hash(x, y >> 3) * 4;
  if (height === 0 || height > stalk) return mix(WOOD[2], DIRT[0], hash(x, y));
  return height > stalk - 2 ? GOLD[x % 2 === 0 ? 2 : 3] : x % 2 === 0 ? GOLD[1] : GOLD[0];
}
