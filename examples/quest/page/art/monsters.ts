// Draws the monsters. Each looks to the right, and has four frames.
import {
  BONE,
  COAL,
  FIRE,
  GOLD,
  INK,
  LIME,
  type Ramp,
  RED,
  STEEL,
  STONE,
  TEAL,
  VIOLET,
  WHITE,
  WOOD,
} from './palette.ts';
import { cached, digits, Pixels } from './pixels.ts';

const DRAWINGS: Readonly<Record<string, (frame: number) => Pixels>> = {
  slime,
  boar,
  wolf,
  bandit,
  skeleton,
  ghost,
  warden,
};

/** A kind without a drawing of its own looks like a slime. */
export const monster = cached((kind: string, frame: number) => (DRAWINGS[kind] ?? slime)(frame).outline());

/** Returns how far a leg swings in this frame. */
function swing(frame: number): number {
  return [0, 1, 0, -1][frame] ?? 0;
}

function slime(frame: number): Pixels {
  const [width, height] = [15 + swing(frame) * 2, 12 - swing(frame)];
  const top = 16 - height - (frame === 3 ? 2 : 0);
  const art = new Pixels(20, 17).ball([10 - (width >> 1), top, width, height], TEAL);
  return art.stamp(6, top + 2, '.ww...... w........ ......... ..wk..wk. ..kk..kk. ....kk...', { w: WHITE, k: INK });
}

function legs(art: Pixels, frame: number, ramp: Ramp): Pixels {
  for (const [index, x] of [6, 9, 14, 17].entries()) {
    const reach = swing(frame) * (index % 2 === 0 ? 2 : -2);
    art.line([x, art.height - 7, x + reach, art.height - 3], ramp[index % 2 === 0 ? 0 : 1], 2);
  }
  return art;
}

function boar(frame: number): Pixels {
  const art = legs(new Pixels(28, 18), frame, WOOD).ball([3, 3, 18, 12], WOOD, 0.2).line([1, 5, 3, 7], WOOD[2]);
  art.stamp(7, 1, '..0.0.0... 000000000. .000000000', digits(WOOD)).ball([16, 5, 9, 9], WOOD);
  const face = '22........ 21........ .......... ....k..... ......wpp. ......wppk .....wwpp.';
  return art.stamp(17, 4, face, { ...digits(WOOD), k: INK, p: RED[3], w: WHITE });
}

function wolf(frame: number): Pixels {
  const art = legs(new Pixels(30, 20), frame, STONE).ball([1, 5 + swing(frame), 7, 4], STONE, 0.3);
  art.ball([5, 7, 14, 8], STONE, 0.2).ball([13, 5, 9, 11], STONE, 0.4);
  const head = '.2..2..... .21.21.... .222221... 2232222... 2222r2222k 122222333. .13333w.w. ..3333....';
  return art.stamp(18, 2, head, { ...digits(STONE), r: FIRE[2], k: INK, w: WHITE });
}

function bandit(frame: number): Pixels {
  const art = new Pixels(22, 23).line([8, 17, 8 + swing(frame) * 2, 20], COAL[2], 2);
  art
    .line([12, 17, 12 - swing(frame) * 2, 20], COAL[2], 2)
    .block([7, 12, 8, 6], WOOD)
    .ball([5, 2, 12, 11], COAL);
  const face = '.sssssss sskssks. rrrrrrrr .rRrrrr. ..rrrr.. ...rr...';
  art.stamp(8, 7, face, { s: 0xf5c195, k: INK, r: RED[1], R: RED[2] }).box([7, 16, 8, 1], RED[1]);
  return art.line([16, 15, 19, 8], STEEL[3]).line([17, 15, 20, 9], STEEL[1]).box([15, 15, 3, 2], GOLD[1]);
}

function skeleton(frame: number): Pixels {
  const art = new Pixels(22, 24).line([9, 18, 8 + swing(frame) * 2, 22], BONE[1]);
  art.line([12, 18, 13 - swing(frame) * 2, 22], BONE[2]);
  const skull = '..23332.. .2333332. 233333332 23kk33kk2 23kr33kr2 .1333k32. ..23332.. ..2.2.2..';
  const ribs = '....1.... .2222222. 2...1...2 2.22222.22 ....1.... ..22222..';
  art.stamp(6, 4 + (frame % 2), `${skull} ${ribs}`, { ...digits(BONE), k: INK, r: RED[2] });
  return art
    .ball([2, 13, 7, 7], WOOD)
    .dot(5, 16, STEEL[2])
    .line([17, 16, 19, 6], STEEL[2])
    .box([16, 14, 4, 1], GOLD[0]);
}

function ghost(frame: number): Pixels {
  const sheet: Ramp = [0x7f9fd0, 0xb4d4ee, 0xdff4fa, WHITE];
  const art = new Pixels(20, 27);
  const top = 3 + swing(frame);
  art.box([3, top + 7, 13, 12], (x, y) =>
    y > 9 + swing((x + frame) % 4) * 1.5 ? undefined : sheet[x > 9 || y > 8 ? 0 : 1],
  );
  art.ball([3, top, 13, 14], sheet).ball([14, top + 9, 5, 3], sheet);
  return art.stamp(8, top + 5, 'kk..kk kt..kt kk..kk ...... ..kk.. ..kk..', { k: INK, t: TEAL[3] });
}

function warden(frame: number): Pixels {
  const art = new Pixels(58, 56);
  const bob = frame % 2;
  art.box([9, 20, 34, 33], (x, y) => {
    if (Math.min(x, 33 - x) < 6 - y / 5 || y > 29 + swing((x + frame) % 4) * 2) return undefined;
    return RED[x % 6 < 2 ? 0 : 1];
  });
  for (const [x, lift] of [
    [18, swing(frame)],
    [28, -swing(frame)],
  ] as const)
    art.block([x, 39, 7, 12], COAL).block([x - 1, 49 - Math.max(0, lift) * 2, 9, 6], STONE);
  art
    .ball([15, 18 + bob, 23, 24], COAL)
    .block([17, 37, 19, 3], GOLD)
    .ball([23, 26 + bob, 7, 7], VIOLET);
  for (const x of [7, 33]) {
    art
      .block([x + 3, 26 + bob, 6, 10], COAL)
      .ball([x + 3, 34 + bob, 7, 6], STONE)
      .ball([x, 17 + bob, 13, 11], STONE);
    art.stamp(x + 2, 14 + bob, '....3.... 3...3...3 32.232.23 .2.222.2.', digits(BONE));
  }
  const crown = 'h................h h....g...g...g...h hh...gg.ggg.gg..hh .hh..ggggrgggg.hh. ..hhhGGGGGGGGGhh..';
  const skull =
    '....2333333332.... ....2333333332.... ....2kkk33kkk2.... ....2kvV33kVv2.... ....2kkk33kkk2.... ....1233kk3321.... .....12333321..... ......3k3k3k...... ......222222......';
  const colours = { ...digits(BONE), h: BONE[1], g: GOLD[2], G: GOLD[1], r: RED[2], k: INK, v: VIOLET[2], V: LIME[3] };
  art.stamp(18, 6 + bob, `${crown} ${skull}`, colours).line([41, 46 + bob, 48, 12 + bob], WOOD[2], 2);
  return art
    .block([41, 4 + bob, 16, 11], STONE)
    .box([48, 4 + bob, 2, 11], VIOLET[3])
    .box([45, 9 + bob, 8, 1], VIOLET[3]);
}
