import assert from 'node:assert/strict';
import test from 'node:test';
import { StartError } from '../../../src/adapters/node/start-error.ts';
import { planChange, type FormerWorld, type NamedFeatures } from '../../../src/host/core/world-change.ts';
import { withOwnFeatures } from '../../../src/services/topology/own-features.ts';
import { seedTopology } from '../../../src/services/topology/topology.ts';
import { stockFeatures } from '../../../src/presets/registry.ts';
import { describedVersion } from '../../../src/world/core/feature-versions.ts';
import type { Feature } from '../../../src/world/core/feature.ts';
import { names } from '../../../src/system/names.ts';
import { bondsFeature } from '../../support/bonds-feature.ts';

const auction: Feature = { ...(names as Feature), name: 'auction', version: 1, migrate: {} };
const garden: Feature = { ...auction, name: 'garden', promise: 'regional' };
const fileOf = (...features: readonly Feature[]): NamedFeatures => {
  return { file: '/my-world.ts', features, digest: 'a1' };
};
const versions = Object.fromEntries(stockFeatures.map(({ name, version }) => [name, version]));
const stock: FormerWorld = { folder: '/world', topology: seedTopology({ world: 'mine' }), stock: versions };
const mine: FormerWorld = {
  folder: '/world',
  stock: versions,
  topology: withOwnFeatures(stock.topology, [auction, garden]),
  own: { file: '/my-world.ts', versions: { auction: 1, garden: 1 }, digest: 'a1' },
};
const logOf = ({ topology }: ReturnType<typeof planChange>, name: string) =>
  [...topology.groups, ...topology.regions].find((log) => log.name === name);

test('a world whose features are the same does not change, in whatever order and file they stand', () => {
  for (const [world, file] of [
    [stock, undefined],
    [mine, fileOf(auction, garden)],
    [mine, { ...fileOf(garden, auction), file: '/moved.ts' }],
  ] as const) {
    assert.deepEqual(planChange(world, file), {
      topology: world.topology,
      lines: [],
      logs: [],
    });
  }
});

test('features come into a world that was there before them, and each log remembers what it began with', () => {
  const change = planChange(stock, fileOf(auction, garden));
  assert.deepEqual(change.lines, ['"auction" comes in', '"garden" comes in']);
  assert.deepEqual(logOf(change, 'economy')?.features, ['holdings', 'trade', 'auction']);
  assert.deepEqual(
    logOf(change, 'economy')?.began?.map(({ name }) => name),
    ['holdings', 'trade'],
  );
  assert.deepEqual(logOf(change, 'eu')?.features, ['chat', 'crafting', 'garden']);
  const later = planChange({ ...mine, topology: change.topology }, { ...fileOf(auction, garden), digest: 'b2' });
  assert.deepEqual(logOf(later, 'economy')?.began, logOf(change, 'economy')?.began);
});

test('changed code is told, and decides from there on', () => {
  const change = planChange(mine, { ...fileOf(auction, garden), digest: 'b2' });
  assert.deepEqual(change.lines, ['your features run their changed code']);
  assert.deepEqual(change.logs, ['economy', 'na-west', 'na-east', 'eu', 'asia']);
  assert.deepEqual(
    logOf(change, 'eu')?.began?.map(({ name, code }) => [name, code]),
    [
      ['chat', ''],
      ['crafting', ''],
      ['garden', 'a1'],
    ],
  );
});

test('a feature is raised, renamed or taken out, and each is told in a line', () => {
  const raised: Feature = { ...auction, version: 2, migrate: { 1: () => ({}) } };
  const yard: Feature = { ...garden, name: 'yard', formerly: 'garden' };
  assert.deepEqual(planChange(mine, fileOf(raised, yard)).lines, [
    '"auction" goes from version 1 to 2',
    '"garden" is renamed to "yard"',
  ]);
  const without = planChange(mine, { ...fileOf(auction), retired: ['garden', 'never-there'] });
  assert.deepEqual(without.lines, [
    '"garden" is removed, and its calls stop working. Its data is kept in case you add it back',
  ]);
  assert.deepEqual(logOf(without, 'eu')?.features, ['chat', 'crafting']);
});

test('a new feature of the stock world comes into worlds of before it, and one that a topology left out stays out', () => {
  const dungeons: Feature = { ...auction, name: 'dungeons' };
  const change = planChange(stock, undefined, [...stockFeatures, dungeons]);
  assert.deepEqual(change.lines, ['"dungeons" comes in']);
  const { topology } = stock;
  const quiet = topology.regions.map((region) => ({ ...region, features: ['crafting'] }));
  assert.deepEqual(planChange({ ...stock, topology: { ...topology, regions: quiet } }, undefined).lines, []);
});

test('guilds come into worlds of the first release, to the names that they show, which get their new rules', () => {
  const change = planChange({ folder: '/world', topology: stock.topology }, undefined);
  assert.ok(change.lines.includes('"names" goes from version 1 to 2'));
  assert.ok(change.lines.includes('"guilds" comes in'));
  assert.deepEqual(logOf(change, 'guild')?.features, [
    'names',
    'sanctions',
    'names-staff',
    'guilds',
    'registrar',
    'succession',
  ]);
  assert.deepEqual(
    logOf(change, 'guild')?.began?.map(({ name, version }) => [name, version]),
    [['names', 1]],
  );
});

test('a log whose rules changed at the first start of its world remembers those that it began with', () => {
  const change = planChange(stock, fileOf(auction));
  assert.ok(!change.logs.includes('guild'));
  assert.deepEqual(
    logOf(change, 'guild')?.began?.map(({ name, version }) => [name, version]),
    [['names', 1]],
  );
});

test('a world that a newer BlueMarble has given a feature asks for that one', () => {
  const groups = stock.topology.groups.map((group) => ({ ...group, features: ['dungeons'] }));
  const newer = { ...stock, topology: { ...stock.topology, groups }, stock: { dungeons: 1 } };
  assert.throws(
    () => planChange(newer, undefined),
    /has the feature "dungeons" of a newer BlueMarble: start it with that/,
  );
});

type Case = readonly [what: string, NamedFeatures | undefined, RegExp];
const refused: readonly Case[] = [
  ['no file', undefined, /has the feature "auction": name the file that has it with --world/],
  [
    'a missing feature',
    fileOf(auction),
    /has the feature "garden", and \/my-world\.ts does not: put it back.*retired = \['garden'\]/,
  ],
  [
    'another promise',
    fileOf({ ...auction, promise: 'regional' }, garden),
    /is linearizable in the world in .* and regional in /,
  ],
  [
    'a version that nothing leads to',
    fileOf(auction, { ...garden, version: 2 }),
    /"garden" is at version 1 .* at 2 .*: add migrate\[1\]/,
  ],
  [
    'a former name that is there as well',
    fileOf(auction, garden, { ...auction, name: 'sale', formerly: 'auction' }),
    /"sale" was formerly "auction" .* which is there as well/,
  ],
  [
    'a former name that is taken out',
    { ...fileOf(garden, { ...auction, name: 'sale', formerly: 'auction' }), retired: ['auction'] },
    /"sale" was formerly "auction" .* only one of them can have its state/,
  ],
  [
    'an older version',
    fileOf({ ...auction, version: 0 }, garden),
    /"auction" is at version 1 .* at 0 .*: put version 1 back/,
  ],
];

for (const [what, file, sentence] of refused) {
  test(`a world is not changed by ${what}, and is told what to do`, () => {
    assert.throws(
      () => planChange(mine, file),
      (error) => {
        assert.ok(error instanceof StartError);
        assert.match(error.message, sentence);
        return true;
      },
    );
  });
}

test('a feature without one order comes in once, and keeps its version and its kind of promise', () => {
  const bonds = bondsFeature();
  const [came] = planChange(stock, fileOf(bonds)).lines;
  assert.equal(came, '"bonds" comes in');
  const has: FormerWorld = { ...stock, own: { file: '/my-world.ts', versions: { bonds: 1 }, digest: 'a1' } };
  assert.deepEqual(planChange(has, fileOf(bonds)).lines, []);
  assert.deepEqual(planChange(has, fileOf(bondsFeature('tunable'))).lines, []);
  assert.throws(() => planChange(has, fileOf({ ...bonds, version: 2 })), /put the version back/);
  assert.throws(() => planChange(has, fileOf({ ...auction, name: 'bonds' })), /keeps the promises/);
});

test('a stock feature makes way for a studio’s of the same name, which may have been there before', () => {
  const later: readonly Feature[] = [...stockFeatures, { ...auction, version: 7 }];
  assert.deepEqual(planChange(mine, fileOf(auction, garden), later).lines, []);
  assert.throws(() => planChange(mine, undefined, later), /name the file that has it/);
});

test('a feature of tables gets other columns without a version or a migration, and goes back to them', () => {
  const [before, now] = ['title', 'title, gold'].map((columns) => ({ ...auction, version: describedVersion(columns) }));
  assert.ok(before !== undefined && now !== undefined);
  const ran = (feature: Feature): FormerWorld => {
    return { ...mine, own: { file: '/my-world.ts', versions: { auction: feature.version, garden: 1 }, digest: 'a1' } };
  };
  for (const [from, to] of [
    [before, now],
    [now, before],
  ] as const) {
    const change = planChange(ran(from), { ...fileOf(to, garden), digest: 'b2' });
    assert.deepEqual(change.lines, ['the columns of "auction" change', 'your features run their changed code']);
    assert.ok(change.logs.includes('economy'));
  }
  assert.throws(
    () => planChange(ran(now), fileOf(auction, garden)),
    /"auction" keeps its state in tables in .*, and saves its state itself in/,
  );
  assert.throws(
    () => planChange(mine, fileOf(now, garden)),
    /"auction" saves its state itself in .*, and keeps its state in tables in .*another name/,
  );
});
