// Variety without chance: the same tile looks the same for every player, and after every reload.

/** Returns a number from 0 to 1 for these whole numbers. Each `salt` gives another pattern. */
export function hash(x: number, y: number, salt = 0): number {
  let bits = Math.imul(x, 0x27d4eb2d) ^ Math.imul(y, 0x165667b1) ^ Math.imul(salt + 1, 0x9e3779b1);
  bits = Math.imul(bits ^ (bits >>> 15), 0x85ebca6b);
  bits = Math.imul(bits ^ (bits >>> 13), 0xc2b2ae35);
  return ((bits ^ (bits >>> 16)) >>> 0) / 2 ** 32;
}

/** Blends the values of the four whole points around a point. */
export function blend(valueAt: (x: number, y: number) => number, x: number, y: number): number {
  const left = Math.floor(x);
  const top = Math.floor(y);
  const across = x - left;
  const upper = valueAt(left, top) * (1 - across) + valueAt(left + 1, top) * across;
  const lower = valueAt(left, top + 1) * (1 - across) + valueAt(left + 1, top + 1) * across;
  return upper + (lower - upper) * (y - top);
}

/** Returns soft patches from 0 to 1, each about one unit wide. */
export function noise(x: number, y: number): number {
  return blend(hash, x, y);
}

/** Picks a choice by a number from 0 to 1. */
export function pick<const Choice>(choices: readonly [Choice, ...Choice[]], share: number): Choice {
  return choices[Math.floor(share * choices.length)] ?? choices[0];
}
