import assert from 'node:assert/strict';
import { test } from 'node:test';
import { done } from '../../../src/base/errors.ts';
import { atOnce } from '../../../src/base/slices.ts';
import { integer, nothing } from '../../../src/wire/schema.ts';
import { shape } from '../../../src/wire/calls/call-shape.ts';
import {
  type FeatureRegistry,
  type FeatureVersions,
  onlyThese,
  versionOfFeature,
} from '../../../src/world/core/feature-versions.ts';
import type { Feature } from '../../../src/world/core/feature.ts';
import { query } from '../../../src/world/core/feature.ts';
import { RunningFeatures, RulesRefused } from '../../../src/world/core/running-features.ts';
import { foundedFeatures, NextFeatures } from '../../../src/world/changes/next-features.ts';

interface Purse {
  gold: number;
}
interface Wallet {
  readonly coins: number;
  readonly owner: string;
}

const look = shape(nothing, integer(0, 1_000_000), []);

const bare = {
  name: 'purse',
  promise: 'linearizable',
  version: 1,
  needs: [],
  commands: {},
  advance() {},
} as const;

const purse: Feature<Purse> = {
  ...bare,
  queries: { look: query('player', look, ({ gold }: Purse) => done(gold)) },
  create: () => ({ gold: 7 }),
  save: ({ gold }, writer) => void writer.varint(gold),
  *load(reader) {
    return { gold: reader.varint() };
  },
};

/** Works on what the purse holds. */
const lender: Feature<{ readonly purse: Purse }> = {
  ...bare,
  name: 'lender',
  needs: ['purse'],
  queries: {},
  create: (needed) => ({ purse: needed.get('purse') as Purse }),
  save: () => undefined,
  *load(_reader, needed) {
    return { purse: needed.get('purse') as Purse };
  },
};

const wallet: Feature<Wallet> = {
  ...bare,
  version: 2,
  migrate: { 1: ({ gold }: Purse) => ({ coins: gold * 100, owner: 'nobody' }) },
  queries: { look: query('player', look, ({ coins }: Wallet) => done(coins)) },
  create: () => ({ coins: 0, owner: '' }),
  save: ({ coins, owner }, writer) => void writer.varint(coins).text(owner),
  *load(reader) {
    return { coins: reader.varint(), owner: reader.text(99) };
  },
};

/** A log that began with `founders`, in a world that knows all of these by their versions. */
function rulesOf(founders: readonly Feature[], ...later: readonly Feature[]): FeatureRegistry {
  return { ...onlyThese([...founders, ...later]), founding: onlyThese(founders).founding };
}
const to = (...features: readonly Feature[]): FeatureVersions => features.map((feature) => versionOfFeature(feature));
const stateOf = (parts: RunningFeatures, name: string): unknown =>
  parts.all.find(({ featureVersion }) => featureVersion.name === name)?.state;
const reread = (parts: RunningFeatures, rules: FeatureRegistry): RunningFeatures =>
  atOnce(RunningFeatures.load(parts.save(), rules, 1));

test('a feature that comes later is created beside those that have lived on', () => {
  const rules = rulesOf([purse as Feature], lender as Feature);
  const before = foundedFeatures(rules, 1);
  (stateOf(before, 'purse') as Purse).gold = 12;
  const after = new NextFeatures(before, to(purse as Feature, lender as Feature), rules).build(40, { number: 1 });
  assert.equal(stateOf(after, 'purse'), stateOf(before, 'purse'));
  assert.deepEqual(stateOf(after, 'lender'), { purse: { gold: 12 } });
  assert.deepEqual(
    after.all.map(({ since }) => since),
    [0, 40],
  );
});

test('a state of an older version becomes one of the new version, and whoever needs it works on the new one', () => {
  const rules = rulesOf([purse as Feature, lender as Feature], wallet as Feature);
  const before = foundedFeatures(rules, 1);
  const after = new NextFeatures(before, to(wallet as Feature, lender as Feature), rules).build(9, { number: 1 });
  assert.deepEqual(stateOf(after, 'purse'), { coins: 700, owner: 'nobody' });
  assert.equal((stateOf(after, 'lender') as { purse: unknown }).purse, stateOf(after, 'purse'));
  assert.deepEqual(stateOf(before, 'purse'), { gold: 7 });
});

test('what was saved before any change is what the first release wrote, and reads the same', () => {
  const rules = rulesOf([purse as Feature], wallet as Feature);
  const founded = foundedFeatures(rules, 1);
  assert.deepEqual([...founded.save()], [1, 1, 5, ...Buffer.from('purse'), 1, 1, 0, 0, 0, 7]);
  assert.deepEqual(reread(founded, rules).featureVersions, founded.featureVersions);
});

test('a changed log is read back with the rules that it had, and its slices are its bytes', () => {
  const rules = rulesOf([purse as Feature], wallet as Feature, lender as Feature);
  const changed = new NextFeatures(foundedFeatures(rules, 1), to(wallet as Feature), rules).build(9, { number: 1 });
  const read = reread(changed, rules);
  assert.deepEqual(read.all, changed.all);
  assert.deepEqual(Buffer.concat(atOnce(changed.slices())), Buffer.from(changed.save()));
});

test('a feature that was taken out sleeps with its state, also on disk, and wakes with it', () => {
  const rules = rulesOf([purse as Feature, lender as Feature], wallet as Feature);
  const gone = to(lender as Feature).map((featureVersion) => ({ ...featureVersion, isAsleep: true }));
  const without = new NextFeatures(foundedFeatures(rules, 1), [...to(purse as Feature), ...gone], rules).build(5, {
    number: 1,
  });
  assert.equal(stateOf(without, 'lender'), undefined);
  const all = to(purse as Feature).map((featureVersion) => ({ ...featureVersion, isAsleep: true }));
  const asleep = new NextFeatures(reread(without, rules), [...all, ...gone], rules).build(6, { number: 1 });
  assert.equal(asleep.query('purse.look'), undefined);
  const awake = new NextFeatures(reread(asleep, rules), to(wallet as Feature), rules).build(7, { number: 1 });
  assert.deepEqual(stateOf(awake, 'purse'), { coins: 700, owner: 'nobody' });
});

test('a renamed feature keeps its state, and its former calls go on', () => {
  const chest = { ...purse, name: 'chest', formerly: 'purse' } as Feature;
  const rules = rulesOf([purse as Feature], chest);
  const before = foundedFeatures(rules, 1);
  (stateOf(before, 'purse') as Purse).gold = 3;
  const after = new NextFeatures(before, to(chest), rules).build(5, { number: 1 });
  assert.deepEqual(stateOf(after, 'chest'), { gold: 3 });
  assert.equal(after.query('purse.look')?.part, after.query('chest.look')?.part);
});

test('a version that nothing leads from is refused, with the missing piece', () => {
  const jump = { ...wallet, version: 3, migrate: {} } as Feature;
  const rules = rulesOf([purse as Feature], jump);
  assert.throws(
    () => new NextFeatures(foundedFeatures(rules, 1), to(jump), rules).build(5, { number: 1 }),
    new RulesRefused('"purse" is at version 1 in this world: add migrate[1]'),
  );
});

test('a migration that throws changes nothing, though it has spoilt what it was given', () => {
  const spoiling = {
    ...wallet,
    migrate: {
      1: (former: Purse) => {
        former.gold = 0;
        throw new Error('lot 7 has no seller');
      },
    },
  } as unknown as Feature;
  const rules = rulesOf([purse as Feature], spoiling);
  const before = foundedFeatures(rules, 1);
  assert.throws(
    () => new NextFeatures(before, to(spoiling), rules).build(5, { number: 1 }),
    /purse, migrate\[1\]: lot 7 has no seller/,
  );
  assert.deepEqual(stateOf(before, 'purse'), { gold: 7 });
});
