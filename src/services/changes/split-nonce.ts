// Makes the nonce of a split, which also records what the split was asked to move.
//
// A zone keeps only the nonce of its split. `zone-edits.ts` tells by it whether a later split is a repeat.
import { crc32c } from '../../base/crc32c.ts';
import type { TakenArea } from '../topology/tile-plans.ts';

/** The low part of a nonce tells requests apart. */
export const SPLIT_SERIALS: number = 2 ** 32;
/** The high part lies between this and its double. A nonce with a lower one records no goal. */
const GOALS: number = 2 ** 20;

type Goal = Omit<TakenArea, 'from'> & { readonly from: string };

/** `serial` must be below `SPLIT_SERIALS`. */
export function splitNonce(goal: Goal, serial: number): number {
  return numberOf(goal) * SPLIT_SERIALS + serial;
}

/** Returns false also if the nonce records no goal. */
export function hasOtherGoal(nonce: number, goal: Goal): boolean {
  const recorded = Math.floor(nonce / SPLIT_SERIALS);
  return recorded >= GOALS && recorded !== numberOf(goal);
}

export function hasGoal(nonce: number, goal: Goal): boolean {
  return Math.floor(nonce / SPLIT_SERIALS) === numberOf(goal);
}

function numberOf({ from, around, map }: Goal): number {
  const text = JSON.stringify([from, around?.lat, around?.lon, around?.metres, map]);
  return GOALS + (crc32c(new TextEncoder().encode(text)) % GOALS);
}
