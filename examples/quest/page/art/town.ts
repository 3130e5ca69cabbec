// Draws what people built outdoors: houses, stalls, the fountain, fences, lamps and portals.
import { hash, pick } from './noise.ts';
import { AUTUMN, BLOSSOM, BLUE, BONE, COAL, GOLD, INK, LEAF, mix, RED, SEA } from './palette.ts';
import { STONE, TEAL, tone, VIOLET, WHITE, WOOD } from './palette.ts';
import { cached, digits, Pixels, TILE } from './pixels.ts';

const FRONT = 27;
/** The chimney's top, in pixels from the house's top right corner. */
export const CHIMNEY = { x: -17, y: 1 };

/** Draws a timbered house that covers this many tiles. */
export const house = cached((columns: number, rows: number, variant: number) => {
  const [width, height] = [columns * TILE + 8, rows * TILE + 14];
  const art = new Pixels(width, height);
  const eaves = height - FRONT - 1;
  art.box([4, eaves, width - 8, FRONT], (x, y) => {
    if (y > FRONT - 6) return STONE[y === FRONT - 3 || (x + (y > FRONT - 3 ? 3 : 0)) % 6 === 0 ? 0 : 2];
    const isBeam = x % TILE < 2 || x > width - 11 || y === FRONT - 6;
    return mix(isBeam ? WOOD[1] : BONE[hash(x >> 1, y) < 0.06 ? 1 : 2], INK, y < 4 ? 0.35 : 0);
  });
  for (let column = 0; column < columns; column++) {
    const left = 4 + column * TILE;
    if (column === columns >> 1) drawDoor(art, left + 3, height - 20);
    else drawWindow(art, left + 5, eaves + 7);
  }
  const roof = pick([RED, BLUE, TEAL, AUTUMN], (variant % 4) / 4);
  art.box([1, 7, width - 2, eaves - 6], (x, y) => {
    const inset = Math.round(9 * (1 - y / (eaves - 7)));
    if (x < inset || x > width - 3 - inset) return undefined;
    if (y < 2 || x < inset + 2) return roof[3];
    if (y > eaves - 9 || x > width - 5 - inset) return roof[0];
    const row = Math.floor(y / 5);
    const along = x + (row % 2) * 3;
    if (y % 5 === 4 || (along % 6 === 0 && y % 5 > 1)) return mix(roof[0], roof[1], 0.35);
    return mix(roof[1], roof[2], hash(Math.floor(along / 6), row) * 0.6 + 0.45 - (y / eaves) * 0.5);
  });
  const gable = (width >> 1) - 8;
  art.box([gable, eaves - 21, 17, 16], (x, y) => {
    const below = y - Math.abs(x - 8);
    if (below < 0) return undefined;
    return below < 3 ? roof[x < 8 ? 3 : 0] : x < 2 || x > 14 ? undefined : BONE[below < 5 ? 1 : 2];
  });
  art.block([gable + 6, eaves - 13, 5, 6], WOOD).box([gable + 7, eaves - 12, 3, 4], GOLD[2]);
  art.block([width + CHIMNEY.x - 3, 3, 7, 13], STONE).block([width + CHIMNEY.x - 4, 1, 9, 3], STONE);
  return art.outline();
});

function drawDoor(art: Pixels, left: number, top: number): void {
  art.box([left, top, 12, 19], (x, y) => {
    if (y + Math.min(x, 11 - x) < 2) return undefined;
    return x === 0 || x === 11 || y + Math.min(x, 11 - x) < 4 ? WOOD[0] : WOOD[x % 3 === 0 ? 1 : 2];
  });
  art.dot(left + 9, top + 10, GOLD[2]).box([left - 1, top + 17, 14, 2], STONE[3]);
}

function drawWindow(art: Pixels, left: number, top: number): void {
  const pattern = 'wwwwwwww w33w32ww w32w22ww wwwwwwww w22w21ww w21w11ww lplrlplr wlwwlwww .wwwwww.';
  art.stamp(left, top, pattern, { ...digits(GOLD), w: WOOD[1], l: LEAF[2], p: BLOSSOM[2], r: RED[2] });
}

/** Draws the awning behind a trader. */
export const stall = cached((isAuction: boolean) => {
  const cloth = isAuction ? VIOLET : RED;
  const art = new Pixels(44, 42).block([4, 12, 2, 29], WOOD).block([38, 12, 2, 29], WOOD);
  art.box([1, 1, 42, 15], (x, y) => {
    if (Math.min(x, 41 - x) < 4 - y / 2 || (y === 14 && (x % 6 === 0 || x % 6 === 5))) return undefined;
    return (Math.floor(x / 6) % 2 === 0 ? cloth : BONE)[y > 9 ? 1 : 2];
  });
  art.block([3, 31, 38, 10], WOOD).box([2, 29, 40, 3], WOOD[3]);
  for (const [index, x] of [6, 11, 29, 34].entries()) {
    const ware = isAuction ? GOLD : pick([RED, BLUE, TEAL, RED], index / 4);
    art.stamp(x, 25, isAuction ? '.... .32. 2211 3221 2110' : '.ww. .22. 2321 2211 .11.', {
      ...digits(ware),
      w: WHITE,
    });
  }
  return art.outline();
});

export const fountain = cached((frame: number) => {
  const art = new Pixels(40, 44).ball([1, 20, 38, 23], [STONE[0], STONE[1], STONE[1], STONE[1]]);
  art
    .ball([1, 16, 38, 22], [STONE[2], STONE[3], STONE[3], WHITE])
    .ball([5, 19, 30, 15], [SEA[2], SEA[2], SEA[1], SEA[0]]);
  art.block([18, 13, 5, 15], STONE).ball([12, 10, 17, 7], STONE).ball([14, 10, 13, 3], SEA).outline();
  for (let drop = 0; drop < 36; drop++) {
    const flight = (Math.floor(drop / 4) + frame / 4) / 9;
    const x = 20 + pick([-12, -6, 6, 12], (drop % 4) / 4) * flight;
    art.box(
      [Math.round(x), Math.round(9 - 36 * flight + (drop % 4 === 0 || drop % 4 === 3 ? 54 : 59) * flight ** 2), 1, 2],
      SEA[3],
    );
  }
  return art;
});

export const fence = cached((goesEast: boolean, goesSouth: boolean) => {
  const art = new Pixels(36, 32);
  if (goesEast) art.block([18, 6, 16, 2], WOOD).block([18, 10, 16, 2], WOOD);
  if (goesSouth) art.block([17, 8, 2, 16], WOOD);
  return art.block([16, 3, 4, 12], WOOD).box([16, 3, 4, 1], WOOD[3]).outline();
});

export const wicket = cached((isClosed: boolean) => {
  const art = new Pixels(32, 20).block([0, 7, 32, 2], WOOD).block([0, 11, 32, 2], WOOD);
  const gate = isClosed ? art : new Pixels(32, 20).block([0, 7, 8, 2], WOOD).block([24, 7, 8, 2], WOOD);
  for (const x of isClosed ? [7, 11, 15, 19, 23] : [7, 23]) gate.block([x, 3, 3, 13], BONE);
  return gate.outline();
});

export const lamp = cached(() => {
  const art = new Pixels(11, 32).block([4, 10, 3, 20], COAL).block([3, 27, 5, 4], COAL);
  const lantern = '...k... ..kkk.. kkkkkkk .k232k. .k333k. .k232k. .k121k. .kkkkk. ..kkk..';
  return art.stamp(2, 1, lantern, { ...digits(GOLD), k: COAL[2] }).outline();
});

export const logs = cached(() => {
  const art = new Pixels(20, 12).line([5, 7, 13, 3], WOOD[1], 2).line([5, 3, 13, 7], WOOD[2], 2);
  for (const x of [1, 5, 10, 15]) art.ball([x, x === 1 || x === 15 ? 5 : 8, 4, 3], STONE);
  return art.outline();
});

/** Draws a stone arch with a whirl in it. */
export const portal = cached((frame: number) => {
  const art = new Pixels(36, 42);
  art.box([1, 1, 34, 38], (x, y) => {
    const fromMiddle = Math.hypot(x - 16.5, Math.min(0, y - 17));
    if (fromMiddle > 17) return undefined;
    if (fromMiddle < 11) {
      const [u, v] = [x - 16.5, (y - 22) * 0.7];
      const whirl = Math.sin(Math.atan2(v, u) * 2 + Math.hypot(u, v) * 0.7 + (frame / 8) * Math.PI * 2);
      return tone(TEAL, 0.95 + whirl * 0.25 - Math.hypot(u, v) / 17);
    }
    const along = y > 17 ? y : Math.round(Math.atan2(17 - y, x - 16.5) * 13.4);
    if (along % 7 === 3 && Math.round(fromMiddle) === 14) return TEAL[3];
    return STONE[along % 7 === 0 || fromMiddle < 12 ? 0 : fromMiddle > 15.5 && x < 22 ? 3 : x < 17 ? 2 : 1];
  });
  return art.block([1, 37, 34, 4], STONE).outline();
});
