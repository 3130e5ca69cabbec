// Draws a seed's parts and operations, so that a few neighbouring seeds have every pair of them.
//
// Eight seeds make a round of four worlds, and two of those have realms. No part is missing from both worlds of a kind.
// Each world has two seeds, which share the operations between them.
// In the third world, the first seed stays on one node, and the second grows. The fourth world's first seed grows too.
import { Random } from '../../../src/base/random.ts';
import { shuffled } from '../../../src/chaos/schedule.ts';
import { NEEDS, LATER_PARTS, type Part, PARTS } from './drawn-world.ts';
import { CHANGES, CHANGES_OF_THREE, REALM_CHANGES, SHARD_CHANGES } from './operator.ts';

export const OPERATIONS = [...CHANGES, 'ban', 'erase', 'undo', 'restore', 'restore a region', 'lose a site'] as const;
export type Operation = (typeof OPERATIONS)[number];

const ROUND = 8;
/** So many consecutive seeds always include a whole round. */
export const COVERING_SEEDS = 2 * ROUND - 1;

export interface SeedPlan {
  readonly parts: readonly Part[];
  /** Every seed restores its world. */
  readonly operations: readonly Operation[];
}

/** The whole suite plays this seed. */
export const LIVE_SEED = 1_000_011;

/** These seeds keep their runs when the list of parts grows. CI plays the first two, and the last has found a fault. */
const KEPT_PLANS: ReadonlyMap<number, SeedPlan> = new Map<number, SeedPlan>([
  [
    10,
    {
      parts: [
        'catalogue',
        'containers',
        'characters',
        'requests',
        'mirrors',
        'maps',
        'layers',
        'instances',
        'parties',
        'effects',
      ],
      operations: [
        'remove a feature',
        'drain a shard',
        'restore',
        'restore a region',
        'drain a node',
        'erase',
        'add a shard',
        'undo',
      ],
    },
  ],
  [
    11,
    {
      parts: PARTS.slice(0, PARTS.indexOf('settings')),
      operations: ['merge a realm', 'erase', 'restore', 'publish', 'cut a realm off'],
    },
  ],
  [
    LIVE_SEED,
    {
      parts: ['catalogue', 'maps', 'realms', 'levels', 'settings', 'purchases', 'seasons', 'shares'],
      operations: ['restore', 'lose a site'],
    },
  ],
  [
    683_930_040,
    {
      parts: [
        'catalogue',
        'containers',
        'characters',
        'requests',
        'mirrors',
        'maps',
        'layers',
        'instances',
        'parties',
        'effects',
      ],
      operations: [
        'publish',
        'ban',
        'restore',
        'drain a node',
        'add a node',
        'erase',
        'restore a region',
        'remove a feature',
        'merge',
      ],
    },
  ],
]);

export function planOf(seed: number): SeedPlan {
  return KEPT_PLANS.get(seed) ?? drawnPlanOf(seed);
}

export function drawnPlanOf(seed: number): SeedPlan {
  const world = Math.floor(seed / 2);
  const missingIn = missingParts(Math.floor(world / 2));
  const parts = PARTS.filter((part) => ![world % 2, BOTH].includes(missingIn.get(part) ?? NONE));
  const possible = shuffled(OPERATIONS, new Random(`world ${world}`)).filter((each) => isPossible(each, parts));
  const half = possible.filter((each, at) => each === 'restore' || at % 2 === seed % 2);
  const onOneNode = [...parts, 'one node' as const];
  switch (seed % ROUND) {
    case 4:
      return { parts: onOneNode, operations: possible.filter((each) => !needsThree(each)) };
    case 5:
      return {
        parts: onOneNode,
        operations: withGrowth(possible.filter((each) => each === 'restore' || needsThree(each))),
      };
    case 6:
      return { parts: onOneNode, operations: withGrowth(half) };
    default:
      // This world grows before it adds its second realm.
      return { parts: seed % (2 * ROUND) === 0 ? onOneNode : parts, operations: half };
  }
}

function needsThree(operation: Operation): boolean {
  return CHANGES_OF_THREE.includes(operation) || operation === 'lose a site';
}

function withGrowth(operations: readonly Operation[]): readonly Operation[] {
  return operations.toSpliced(Math.max(0, operations.findIndex(needsThree)), 0, 'grow to three');
}

/** 0 and 1 name one world of a couple. */
const [NONE, BOTH] = [2, -1];

function missingParts(couple: number): ReadonlyMap<Part, number> {
  const random = new Random(`couple ${couple}`);
  const hasRealms = couple % 2 === 0;
  const fixed = new Map<Part, number>(
    hasRealms
      ? [
          ['maps', NONE],
          ['realms', NONE],
          ['parties', random.integer(0, 1)],
        ]
      : [['realms', BOTH]],
  );
  const lackingLater = hasRealms ? NONE : random.integer(0, NONE);
  const missingIn = new Map<Part, number>();
  for (const part of PARTS) {
    const needed = missingIn.get(NEEDS[part] ?? part) ?? NONE;
    const drawn =
      LATER_PARTS.includes(part) && lackingLater < NONE ? lackingLater : Math.min(NONE, random.integer(0, 4));
    missingIn.set(part, fixed.get(part) ?? (needed < NONE ? needed : drawn));
  }
  return missingIn;
}

/** A realm with parties has only one shard. Only `withGrowth` plans a growth. */
function isPossible(operation: Operation, parts: readonly Part[]): boolean {
  if (operation === 'grow to three') return false;
  if (REALM_CHANGES.includes(operation) || operation === 'lose a site') return parts.includes('realms');
  return !(SHARD_CHANGES.includes(operation) && parts.includes('realms') && parts.includes('parties'));
}

/** One node has no second realm, shard or zone, and no other node could take its logs. */
function canMeet(part: Part, operation: Operation): boolean {
  return part === 'one node' ? !needsThree(operation) : !(part === 'realms' && operation === 'grow to three');
}

export function pairsOf({ parts, operations }: SeedPlan): readonly string[] {
  const grownAt = parts.includes('realms') ? 0 : operations.indexOf('grow to three') + 1 || Infinity;
  return parts.flatMap((part) => pairsWith(part, part === 'one node' ? operations.slice(0, grownAt) : operations));
}

function pairsWith(part: Part, operations: readonly Operation[]): readonly string[] {
  return operations.filter((each) => canMeet(part, each)).map((operation) => `${part}: ${operation}`);
}

export const ALL_PAIRS = [...PARTS, 'one node' as const].flatMap((part) => pairsWith(part, OPERATIONS));
