// Draws the small things that furnish a map: barrels, signs, pillars and the like.
import { BONE, COAL, GOLD, INK, RED, STEEL, STONE, tone, VIOLET, WHITE, WOOD } from './palette.ts';
import { cached, digits, Pixels } from './pixels.ts';

const DRAWINGS: Readonly<Record<string, () => Pixels>> = { barrel, sign, chest, pillar, board, gate };

export function isProp(kind: string): boolean {
  return kind in DRAWINGS;
}

export const prop = cached((kind: string) => (DRAWINGS[kind] ?? barrel)().outline());

function barrel(): Pixels {
  const art = new Pixels(14, 17);
  art.box([1, 4, 12, 12], (x, y) => (y === 3 || y === 9 ? STEEL[0] : x % 3 === 2 ? WOOD[0] : tone(WOOD, 0.8 - x / 22)));
  return art.ball([1, 1, 12, 6], WOOD);
}

function sign(): Pixels {
  const art = new Pixels(18, 19).block([8, 8, 3, 10], WOOD).box([1, 2, 16, 8], WOOD[3]).box([1, 10, 16, 1], WOOD[1]);
  return art.stamp(3, 4, '111.1111.11 ........... 11.111.111.', digits(WOOD));
}

function chest(): Pixels {
  const art = new Pixels(18, 15).block([1, 7, 16, 7], RED).block([1, 1, 16, 7], RED);
  return art.block([3, 1, 2, 13], GOLD).block([13, 1, 2, 13], GOLD).box([8, 6, 3, 4], GOLD[2]).dot(9, 8, INK);
}

function pillar(): Pixels {
  const art = new Pixels(18, 36).box([4, 6, 10, 25], (x) => tone(STONE, 0.8 - x / 13 - (x % 3 === 2 ? 0.2 : 0)));
  return art.block([2, 29, 14, 6], STONE).block([2, 4, 14, 4], STONE).box([2, 1, 14, 3], STONE[2]);
}

function board(): Pixels {
  const art = new Pixels(28, 30).block([3, 6, 3, 23], WOOD).block([22, 6, 3, 23], WOOD).block([3, 6, 22, 16], WOOD);
  art.block([1, 2, 26, 5], RED).box([6, 9, 7, 10], (x, y) => (y % 2 === 1 && x > 0 && x < 6 ? BONE[0] : WHITE));
  return art.stamp(15, 10, '2232221 2.322.1 .23221. ..221.. ...1... ..221.. .22211.', digits(GOLD));
}

function gate(): Pixels {
  const art = new Pixels(42, 44).box([8, 12, 26, 31], (x, y) => {
    if (x % 4 === 1 || y % 8 === 4) return COAL[x % 4 === 1 ? 3 : 2];
    return tone([INK, VIOLET[0], VIOLET[1], VIOLET[2]], y / 30 - Math.abs(x - 13) / 50);
  });
  for (const x of [1, 33]) for (const y of [7, 13, 19, 25, 31, 37]) art.block([x, y, 8, 6], STONE);
  for (const x of [1, 9, 17, 25, 33]) art.block([x, x === 17 ? 2 : x % 32 === 1 ? 3 : 6, 8, x === 17 ? 12 : 7], STONE);
  return art.stamp(17, 4, '.23332. 2333332 2kk3kk2 2kv3vk2 .23k32. .2.2.2.', { ...digits(BONE), k: INK, v: VIOLET[3] });
}
