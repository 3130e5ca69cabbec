// Draws an icon for each kind of item. The bag, the shops and the ground all show the same one.
import { BLUE, BONE, GOLD, type Ramp, RED, STEEL, STONE, TEAL, VIOLET, WHITE, WOOD } from './palette.ts';
import { cached, digits, Pixels } from './pixels.ts';

const SHIRT =
  '..22....11.. .2332gg2211. 223222222111 222222222111 21.222221.10 ...222221... ...wwggww... ...222211... ...222111... ...111110...';
const CROWN = '2....3....2 22..232..21 22.22322.21 22222222221 2r222b222r1 22222222221 11111111110';
const DRAWINGS: Readonly<Record<string, (art: Pixels) => Pixels>> = {
  dagger: (art) => blade(art, 10, STEEL),
  sword: (art) => blade(art, 13, STEEL),
  runeblade: (art) => blade(art, 13, TEAL).dot(8, 7, WHITE).dot(11, 4, WHITE).dot(14, 7, TEAL[3]),
  axe: (art) => art.ball([7, 2, 8, 8], STEEL).line([2, 13, 10, 2], WOOD[2], 2),
  staff: (art) => art.line([2, 13, 9, 6], WOOD[2], 2).box([8, 5, 3, 3], GOLD[2]).ball([9, 1, 6, 6], VIOLET),
  tunic: (art) => shirt(art, BLUE),
  leather: (art) => shirt(art, WOOD),
  mail: (art) => shirt(art, STEEL).box([5, 5, 6, 4], (x, y) => STEEL[(x + y) % 2 === 0 ? 0 : 2]),
  plate: (art) => shirt(art, STEEL).ball([1, 3, 5, 4], GOLD).ball([10, 3, 5, 4], GOLD).box([7, 6, 2, 2], RED[2]),
  amulet: (art) =>
    art.line([3, 2, 7, 9], GOLD[2]).line([12, 2, 8, 9], GOLD[1]).ball([4, 7, 8, 8], GOLD).ball([6, 9, 4, 4], TEAL),
  crown: (art) => art.stamp(2, 4, CROWN, { ...digits(GOLD), r: RED[2], b: BLUE[2] }),
  flask: (art) => art.box([6, 3, 4, 4], BLUE[3]).block([6, 1, 4, 2], WOOD).ball([3, 6, 10, 9], RED).dot(5, 8, WHITE),
  jelly: (art) => art.ball([2, 6, 11, 8], TEAL).ball([10, 10, 5, 4], TEAL).dot(5, 8, WHITE),
  tusk: (art) => art.line([3, 11, 8, 10], BONE[1], 3).line([8, 10, 11, 6], BONE[2], 2).line([12, 6, 12, 2], WHITE),
  pelt: (art) =>
    art.line([2, 2, 12, 12], STONE[1], 2).line([12, 2, 2, 12], STONE[1], 2).ball([4, 2, 8, 12], STONE, 0.4),
  bone: (art) => art.line([4, 10, 10, 4], BONE[2], 2).ball([1, 9, 5, 5], BONE).ball([10, 2, 5, 5], BONE),
  gold: (art) => art.ball([5, 4, 7, 6], GOLD).ball([1, 8, 7, 6], GOLD).ball([8, 8, 7, 6], GOLD),
  bolt: (art) =>
    art
      .line([2, 12, 8, 6], BLUE[2], 2)
      .line([2, 7, 7, 3], BLUE[3])
      .line([8, 13, 12, 9], BLUE[3])
      .ball([6, 2, 8, 8], BLUE)
      .box([8, 4, 3, 3], WHITE),
  party: (art) =>
    art.ball([8, 8, 7, 6], RED).ball([9, 3, 5, 5], BONE).ball([1, 8, 9, 7], BLUE).ball([2, 2, 7, 7], BONE),
};

/** A kind without a drawing of its own looks like a pouch. */
export const icon = cached((kind: string) => (DRAWINGS[kind] ?? pouch)(new Pixels(16, 16)).outline());

function blade(art: Pixels, reach: number, ramp: Ramp): Pixels {
  art.line([5, 9, reach, 14 - reach], ramp[1], 2).line([5, 9, reach, 14 - reach], ramp[3]);
  return art.line([2, 12, 4, 10], WOOD[2], 2).line([3, 8, 7, 12], GOLD[2]);
}

function shirt(art: Pixels, ramp: Ramp): Pixels {
  return art.stamp(2, 3, SHIRT, { ...digits(ramp), g: GOLD[2], w: WOOD[0] });
}

function pouch(art: Pixels): Pixels {
  return art.ball([2, 5, 12, 10], WOOD).block([5, 2, 6, 3], WOOD).box([5, 5, 6, 1], GOLD[2]);
}
