// Draws the trees, bushes and rocks that stand on the walls of an outdoor map.
import { hash } from './noise.ts';
import { AUTUMN, BLOSSOM, LEAF, PINE, type Ramp, RED, STONE, tone, WHITE, WOOD } from './palette.ts';
import { type Box, cached, digits, Pixels } from './pixels.ts';

const CROWNS = { oak: LEAF, maple: AUTUMN, cherry: BLOSSOM };
/** The clumps of a crown, from back to front. */
const CLUMPS: readonly Box[] = [
  [8, 2, 17, 15],
  [2, 9, 15, 14],
  [16, 9, 15, 14],
  [4, 17, 13, 12],
  [16, 17, 13, 12],
  [9, 11, 16, 15],
];

export const tree = cached((kind: keyof typeof CROWNS | 'pine', variant: number) => {
  const art = new Pixels(34, 40);
  art.stamp(
    13,
    27,
    '..1210.. ..1210.. ..2110.. ..2110.. ..1210.. ..1210.. ..2110.. ..2110.. .121100. 121.1010',
    digits(WOOD),
  );
  if (kind === 'pine') {
    for (const tier of [3, 2, 1, 0]) bough(art, tier, PINE);
  } else {
    for (const [index, [x, y, width, height]] of CLUMPS.entries())
      art.ball([x + Math.round(hash(index, variant) * 2 - 1), y, width, height], CROWNS[kind], 0.4);
  }
  return art.outline();
});

function bough(art: Pixels, tier: number, ramp: Ramp): void {
  const width = 13 + tier * 5;
  art.box([17 - (width >> 1), 1 + tier * 6, width, 14], (x, y) => {
    const across = (x + 0.5 - width / 2) / (width / 2);
    if (Math.abs(across) > (y + 1) / 12 || y > 11 + (x % 3) - Math.abs(across) * 2) return undefined;
    return tone(ramp, 0.15 + y / 26 - across * 0.45 + hash(x, y >> 1, tier) * 0.2);
  });
}

export const bush = cached((variant: number) => {
  const art = new Pixels(20, 16).ball([1, 4, 11, 10], LEAF, 0.4).ball([7, 2, 12, 12], LEAF, 0.4);
  for (let berry = 0; berry < 5; berry++)
    art.dot(4 + hash(berry, variant) * 12, 5 + hash(berry, variant, 1) * 6, variant % 2 === 0 ? RED[2] : WHITE);
  return art.outline();
});

export const rock = cached(() =>
  new Pixels(20, 16).ball([2, 2, 14, 12], STONE, 0.2).ball([11, 8, 8, 7], STONE, 0.2).outline(),
);

export const mushrooms = cached(() => {
  const pattern = '.222..... 2w2w1.... 11111.22. ..s..2w11 ..s...s..';
  return new Pixels(11, 7).stamp(1, 1, pattern, { ...digits(RED), w: WHITE, s: WHITE }).outline();
});
