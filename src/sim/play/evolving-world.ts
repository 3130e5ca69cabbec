// The world of a studio that changes its code: features come in, get new versions and corrected rules, are
// renamed, taken out and put back; one migration fails.
//
// Runs in which code changes have it in the place of the stock world, which it is besides. Everything happens to
// a feature of a group and to one of regions.
import type { DrawDeed } from '../../world/test-players/deed.ts';
import type { Feature } from '../../world/core/feature.ts';
import { drawStockDeed } from './deeds.ts';
import { hoard, type Hoard, type HoardCode } from './hoards.ts';
import { changingWorld, type CodedWorld, worldOf, type WorldUnderTest } from './worlds.ts';

/** What may stand in front of the names of features: those of a group, and those of regions. */
const PROMISES = { world: 'linearizable', local: 'regional' } as const;

type Kept = Omit<HoardCode, 'promise'>;

const first: readonly Kept[] = [
  { name: 'vault', version: 1, rule: 1 },
  { name: 'purse', version: 1, rule: 1 },
  { name: 'chest', version: 1, rule: 1 },
  { name: 'cellar', version: 1, rule: 1 },
];

/** Of a log that refuses these rules everything stays as it was, though what was handed over is spoilt. */
const spoilt: readonly Kept[] = first.map((kept) => {
  const migrate = (former: Hoard): never => {
    former.clear();
    throw new Error('nobody has tried this');
  };
  return kept.name === 'vault' ? { ...kept, version: 2, migrate } : { ...kept, rule: 2 };
});

const second: readonly Kept[] = [
  { name: 'vault', version: 2, rule: 3 },
  { name: 'purse', version: 1, rule: 3 },
  { name: 'coffer', version: 1, rule: 3, formerly: 'chest' },
  { name: 'attic', version: 1, rule: 3 },
];

const third: readonly Kept[] = [
  { name: 'vault', version: 3, rule: 4 },
  { name: 'purse', version: 1, rule: 4 },
  { name: 'coffer', version: 2, rule: 4, formerly: 'chest' },
  { name: 'cellar', version: 2, rule: 4 },
  { name: 'attic', version: 1, rule: 4 },
];

export const evolvingWorld: WorldUnderTest = changingWorld([
  coded('first', first),
  coded('spoilt', spoilt),
  coded('second', second),
  coded('third', third),
]);

function coded(digest: string, kept: readonly Kept[]): CodedWorld {
  const features = Object.entries(PROMISES).flatMap(([where, promise]): readonly Feature[] =>
    kept.map(({ name, formerly, ...rest }) =>
      hoard({
        ...rest,
        promise,
        name: `${where}-${name}`,
        ...(formerly === undefined ? {} : { formerly: `${where}-${formerly}` }),
      }),
    ),
  );
  const calls = features.map(({ name }) => `${name}.put`);
  const drawDeed: DrawDeed = (random, player, known) =>
    random.chance(1, 2) ? { call: random.pick(calls) ?? '', args: null } : drawStockDeed(random, player, known);
  return { digest, world: worldOf(features, drawDeed) };
}
