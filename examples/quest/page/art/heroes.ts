// Draws heroes and other people. A player's number picks their looks, and their armor shows.
import { hash, pick } from './noise.ts';
import { AUTUMN, BLOSSOM, BLUE, BONE, COAL, GOLD, INK, LIME, mix, type Ramp, RED } from './palette.ts';
import { STEEL, TEAL, VIOLET, WHITE, WOOD } from './palette.ts';
import { cached, digits, Pixels } from './pixels.ts';

const SKINS = [0xffd9b3, 0xf5c195, 0xdba074, 0xa9714b] as const;
const HAIR_COLOURS = [WOOD, GOLD, AUTUMN, COAL, BONE, WOOD, BLOSSOM] as const;
const CLOTHES = [BLUE, RED, TEAL, VIOLET, AUTUMN, LIME] as const;
/** Everybody looks to the right. The stage mirrors those who walk left. */
const HAIR_STYLES = [
  '............ ............ ...122221... ..12332221.. .1232222221. .1222122121. .121.1..1... .11......... ..1.........',
  '............ ............ ...122221... ..12332221.. .1232222221. .1222221.21. .1221.....1. .121......1. 1221........ 1211........ 121......... .1..........',
  '....2..2.... ..2.22.22... ..22232222.. .223322222.2 12222222222. .1221221.21. 111..1...... .11......... ..1.........',
  '.22......... 2321........ 221122221... 21.2332221.. 1.232222221. 1.22221.221. ..121....... ..1.........',
] as const;
const HELMET =
  '...rrr...... ..rrrrr..... .rr122221... .r12332221.. .1232222221. .1gggggggg1. .121...2..1. .121......1. ..11........';
const HAT = '..221....... ...2221..... ...23221.... ..1232221... ..gggggggg.. 122222222221 .1111111111.';
/** Standing, and the four steps of a walk. */
const LEGS = [
  '.pp..pp. .pp..pp. .bbb.bbb',
  'pp...pp. bb....bb ......bb',
  '..pppp.. ..bbpp.. ....bbb.',
  '.pp..ppb .pp...bb bbb.....',
  '..pppp.. ..ppbb.. ..bbb...',
];
const TORSOS: Readonly<Record<string, string>> = {
  none: '..222221.. .22322211. .12222111. .swwwgwws. ..122111..',
  tunic: '..2g22g1.. .223gg211. .12222111. .swwwgwws. .1222211g.',
  leather: '.llw2222l. lllLw2Llll .2LLLwLL1. .swwwgwws. ..lLlLlL..',
  mail: '.MmM22mMm. .mMm22MmM. .MmM21mMm. .swwwgwws. ..mM21Mm..',
  plate: 'gMWmMMmMWg MMmMWMMmMm .mmMggMmm. .Mwwwgwwm. ..MmMMmM..',
};

/** Returns the colour that stands for a player, also in the chat. */
export function clothOf(player: number): Ramp {
  return pick(CLOTHES, (player % CLOTHES.length) / CLOTHES.length);
}

/** `step` is 0 for standing, and 1 to 4 for a walk. `isBack` shows a hero who walks away. */
export const hero = cached((player: number, armor: string, step: number, isBack: boolean) => {
  const cloth = clothOf(player);
  const skin = pick(SKINS, hash(player, 1));
  const hair = pick(HAIR_COLOURS, hash(player, 2));
  const art = new Pixels(16, 23);
  const top = step % 2 === 1 ? 2 : 1;
  const colours = { ...digits(cloth), s: skin, w: WOOD[0], g: GOLD[2], l: WOOD[3], L: WOOD[2], p: COAL[2], b: WOOD[1] };
  const hasCape = armor === 'plate' || armor === 'mail';
  if (hasCape) art.box([step > 0 ? 1 : 2, top + 13, 5, 7], (x, y) => (x + y < 2 ? undefined : cloth[1]));
  art.stamp(4, 19, LEGS[step] ?? '', colours);
  art.stamp(3, top + 13, TORSOS[armor] ?? TORSOS['none'] ?? '', { ...colours, m: STEEL[1], M: STEEL[2], W: WHITE });
  const face = '.ssssssss. ssssssssss ssssssssss ssssksskss dsssksskss ddsrssssrs .ddssssss.';
  art.stamp(3, top + 6, face, { s: skin, d: mix(skin, RED[0], 0.25), k: INK, r: mix(skin, RED[2], 0.4) });
  if (isBack) art.ball([3, top + 4, 10, 9], armor === 'plate' ? STEEL : hair);
  if (isBack && hasCape) art.block([4, top + 13, 8, 7], cloth);
  if (armor === 'plate') return art.stamp(2, top + 1, HELMET, { ...digits(STEEL), r: cloth[2], g: GOLD[2] }).outline();
  art.stamp(2, top + 1, pick(HAIR_STYLES, hash(player, 3)), digits(hair));
  if (hash(player, 4) < 0.2) art.stamp(2, top, HAT, { ...digits(cloth), g: GOLD[2] });
  return art.outline();
});

const WEAPONS: Readonly<Record<string, string>> = {
  dagger: '...3... ...32.. ...32.. ...32.. ..gggg. ...w... ...w...',
  sword: '...3... ...32.. ...32.. ...32.. ...32.. ...32.. ...32.. ...32.. ..gggg. ...w... ...w... ...g...',
  axe: '...w.2. ..1w223 .11w223 ..1w223 ...w.23 ...w... ...w... ...w... ...w... ...w... ...w...',
  staff: '...V... ..VWv.. ..Vvv.. ..gvg.. ...g... ...w... ...w... ...w... ...w... ...w... ...w... ...w... ...w...',
  runeblade:
    '...T... ..TWt.. ..TWt.. ..Ttt.. ..TWt.. ..Ttt.. ..TWt.. ..TWt.. ..Ttt.. .g.Wt.g .gggggg ...w... ...w... ...T...',
};

/** Draws a weapon that points up, with its grip at the bottom. */
export const weapon = cached((kind: string) => {
  const pattern = WEAPONS[kind] ?? WEAPONS['sword'] ?? '';
  const colours = {
    ...digits(STEEL),
    g: GOLD[2],
    w: WOOD[2],
    V: VIOLET[3],
    v: VIOLET[2],
    T: TEAL[3],
    t: TEAL[2],
    W: WHITE,
  };
  return new Pixels(9, pattern.split(' ').length + 2).stamp(1, 1, pattern, colours).outline();
});
