// Paints a dungeon's floor pixel by pixel, and draws its walls, doors and torches.
import type { Land } from './land.ts';
import { hash, noise } from './noise.ts';
import { BONE, COAL, CRYPT, FIRE, GOLD, INK, mix, PINE, RED, STEEL, STONE, TEAL, WOOD } from './palette.ts';
import { cached, digits, Pixels, TILE } from './pixels.ts';

/** A wall rises this many pixels above its tile. */
const WALL_RISE = 7;
const DEPTHS = 0x14101f;

/** Returns a painter for the pixels of the map. `wave` goes once from 0 to 1 while the water laps. */
export function dungeonPainter(land: Land): (x: number, y: number, wave: number) => number {
  return (x, y, wave) => {
    const [column, row] = [Math.floor(x / TILE), Math.floor(y / TILE)];
    const [u, v] = [x - column * TILE, y - row * TILE];
    if (land.isStoneWall(column, row)) return DEPTHS;
    if (land.isWater(column, row)) {
      if (v < 5 && !land.isWater(column, row - 1)) return v === 0 ? CRYPT[3] : CRYPT[0];
      const ripple = noise((x + Math.sin(wave * Math.PI * 2 + y / 3) * 2) / 6, y / 2);
      return TEAL[ripple > 0.9 ? 3 : ripple > 0.7 ? 2 : 1];
    }
    const isShaded = (v < 5 && land.isStoneWall(column, row - 1)) || (u < 3 && land.isStoneWall(column - 1, row));
    const floor = land.floorOf(column, row) === 'carpet' ? carpet(land, x, y) : flagstone(x, y);
    return isShaded ? mix(floor, INK, 0.45) : floor;
  };
}

function flagstone(x: number, y: number): number {
  const side = hash(x >> 4, y >> 4, 1) < 0.3 ? 8 : 16;
  const [u, v] = [x % side, y % side];
  const isMossy = noise(x / 26, y / 26) + hash(x, y) * 0.2 > 0.86;
  if (u === side - 1 || v === side - 1) return isMossy ? PINE[2] : CRYPT[0];
  const base = mix(CRYPT[1], CRYPT[2], hash(x - u, y - v) * 1.6);
  if (u === 0 || v === 0) return mix(base, CRYPT[3], 0.5);
  if (hash(x - u, y - v, 2) < 0.14 && u === Math.floor(3 + v / 2 + hash(y, 0) * 2)) return CRYPT[0];
  if (isMossy) return mix(base, PINE[2], 0.45);
  return hash(x, y, 3) < 0.05 ? mix(base, CRYPT[0], 0.5) : base;
}

function carpet(land: Land, x: number, y: number): number {
  const isInside = (by: number) =>
    [-by, by].every(
      (d) => land.floorOf((x + d) >> 4, y >> 4) === 'carpet' && land.floorOf(x >> 4, (y + d) >> 4) === 'carpet',
    );
  if (!isInside(3)) return isInside(2) ? GOLD[1] : RED[0];
  return Math.abs((x & 15) - 8) + Math.abs((y & 15) - 8) === 4 ? RED[1] : mix(RED[0], RED[1], 0.45);
}

/** Draws a wall. `open` has a letter for each side with floor: `n`, `e`, `s` and `w`. */
export const wall = cached((open: string, variant: number, isOutdoors: boolean) => {
  const ramp = isOutdoors ? STONE : CRYPT;
  const face = open.includes('s') ? 16 : 0;
  const top = WALL_RISE;
  const art = new Pixels(TILE, TILE + WALL_RISE);
  art.box([0, 0, TILE, face ? top : TILE], (x, y) => {
    const edges = [open.includes('n') ? y : 9, open.includes('w') ? x : 9, open.includes('e') ? 15 - x : 9];
    const edge = Math.min(...edges, face ? top - y : 9);
    if (edge < 4) return edge === 0 ? INK : edge === 3 ? ramp[1] : STONE[isOutdoors ? 3 : 2];
    const isJoint = y % 8 === 7 || (x + (y & 8) / 2) % 8 === 7;
    return mix(
      isOutdoors ? STONE[2] : CRYPT[0],
      isOutdoors ? STONE[0] : DEPTHS,
      isJoint ? 0.7 : hash((x + (y & 8) / 2) >> 3, y >> 3, variant) * 0.35,
    );
  });
  art.box([0, top, TILE, face], (x, y) => {
    const row = Math.floor(y / 5);
    const along = x + (row % 2) * 4;
    const brick = mix(ramp[1], ramp[3], hash((along >> 3) & 1, row, variant) * 0.6 + (y % 5 === 0 ? 0.3 : 0));
    return mix(y % 5 === 4 || along % 8 === 7 ? ramp[0] : brick, INK, y / 40);
  });
  if (face && variant === 0 && !isOutdoors) {
    const banner = 'gggggggg .122221. .122221. .12gg21. .1g22g1. .12gg21. .122221. .122221. .12..21. .1....1.';
    art.stamp(4, top + 2, banner, { ...digits(RED), 2: RED[1], 1: RED[0], g: GOLD[2] });
  }
  return art;
});

export const door = cached((isClosed: boolean, isSideways: boolean) => {
  const art = new Pixels(TILE, 28);
  if (isSideways) {
    const planks = (x: number, y: number) => (y % 9 === 4 ? STEEL[0] : WOOD[x % 3 === 2 ? 0 : 2]);
    return art.box(isClosed ? [4, 3, 8, 24] : [1, 2, 12, 14], planks).outline();
  }
  if (isClosed) {
    art.box([2, 7, 12, 21], (x, y) => (y === 5 || y === 15 ? STEEL[0] : WOOD[x % 3 === 2 ? 0 : 2]));
    art.stamp(9, 16, '.2. 2.1 .1.', digits(GOLD));
  } else art.block([2, 7, 3, 21], WOOD);
  return art.block([0, 6, 2, 22], STONE).block([14, 6, 2, 22], STONE).block([0, 2, 16, 6], STONE);
});

export const flame = cached((frame: number) => {
  const shapes = [
    '..1.. .11.. .121. 12321',
    '...1. ..11. .1221 12321',
    '.1... ..1.. .221. 13321',
    '..... ..1.1 1221. 12331',
  ];
  return new Pixels(5, 6).stamp(0, 0, `${shapes[frame]} 12321 .020.`, digits(FIRE));
});

export const sconce = cached(() =>
  new Pixels(7, 8).stamp(1, 1, '23332 .121. ..1.. ..1.. .121.', digits(COAL)).outline(),
);

export const bones = cached((variant: number) => {
  const art = new Pixels(14, 10);
  if (variant === 0) art.stamp(4, 2, '.222. 23222 2k2k2 .212. .1.1.', { ...digits(BONE), k: INK });
  else art.line([2, 7, 9, 4], BONE[1]).line([5, 3, 11, 7], BONE[2]).dot(2, 6, BONE[2]).dot(11, 8, BONE[1]);
  return art.outline();
});
