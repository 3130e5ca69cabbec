// Draws a seed's parts and operations, so that a few neighbouring seeds have every pair of them.
//
// Four seeds make a round of two worlds, and no part is missing from both. Each world has two seeds, which share the
// operations between them.
import { Random } from '../../../src/base/random.ts';
import { shuffled } from '../../../src/chaos/schedule.ts';
import { NEEDS, type Part, PARTS } from './drawn-world.ts';
import { CHANGES } from './operator.ts';

export const OPERATIONS = [...CHANGES, 'ban', 'erase', 'undo', 'restore', 'restore a region'] as const;
export type Operation = (typeof OPERATIONS)[number];

const ROUND = 4;
/** So many consecutive seeds always include a whole round. */
export const COVERING_SEEDS = 2 * ROUND - 1;

export interface SeedPlan {
  readonly parts: readonly Part[];
  /** Every seed restores its world. */
  readonly operations: readonly Operation[];
}

export function planOf(seed: number): SeedPlan {
  const world = Math.floor(seed / 2);
  const [ofRound, ofWorld] = [new Random(`round ${Math.floor(seed / ROUND)}`), new Random(`world ${world}`)];
  // Only 0 and 1 name a world, so most parts are in both.
  const missingIn = new Map<Part, number>();
  for (const part of PARTS) {
    const needed = missingIn.get(NEEDS[part] ?? part) ?? Infinity;
    missingIn.set(part, needed < 2 ? needed : ofRound.integer(0, 4));
  }
  return {
    parts: PARTS.filter((part) => missingIn.get(part) !== world % 2),
    operations: shuffled(OPERATIONS, ofWorld).filter((each, at) => each === 'restore' || at % 2 === seed % 2),
  };
}

export function pairsOf({ parts, operations }: SeedPlan): readonly string[] {
  return parts.flatMap((part) => operations.map((operation) => `${part}: ${operation}`));
}

export const ALL_PAIRS = pairsOf({ parts: PARTS, operations: OPERATIONS });
