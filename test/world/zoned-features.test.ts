// Which features of a region run in its zones, and which sentences keep a region from being split.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import demo from '../../examples/demo.ts';
import { feature } from '../../src/authoring/define-feature.ts';
import { type Table, table } from '../../src/authoring/core/table.ts';
import { world } from '../../src/authoring/world.ts';
import { worldFeatures } from '../../src/presets/registry.ts';
import { withAllFeatures } from '../../src/presets/world-topology.ts';
import { seedTopology } from '../../src/services/topology/topology.ts';
import { t } from '../../src/wire/columns.ts';
import type { Feature } from '../../src/world/core/feature.ts';
import { type ZonedFeatures, zonedFeatures } from '../../src/world/zones/zoned-features.ts';

function zonesOf(own: readonly Feature[]): ZonedFeatures {
  const [region] = withAllFeatures(seedTopology({ world: 'zoned' }), own).regions;
  return zonedFeatures(worldFeatures(own), region?.features);
}

function namesOf(features: readonly Feature[]): readonly string[] {
  return features.map(({ name }) => name).toSorted();
}

const things = table({ id: t.id, place: t.place });

test('the default world and the demo can be zoned, and keep chat, crafting and spawn points in the region', () => {
  for (const own of [[], demo]) {
    const { features, zoned, faults } = zonesOf(own);
    assert.deepEqual(faults, []);
    assert.deepEqual(namesOf(zoned), ['avatars', 'forges', 'wilds']);
    const others = namesOf(features.filter((each) => !zoned.includes(each)));
    assert.deepEqual(others, [...(own === demo ? ['$setup'] : []), 'erased', 'sanctions']);
  }
});

test('each example with places, visits or mirrors can be zoned', async () => {
  for (const name of ['arena', 'boss', 'dungeon', 'healers', 'keep', 'potions', 'stalls', 'wolves', 'woods']) {
    const { default: own } = (await import(`../../examples/${name}.ts`)) as { default: readonly Feature[] };
    const { zoned, faults } = zonesOf(own);
    assert.deepEqual([zoned.length > 0, faults], [true, []], name);
  }
});

test('each table without a safe partition gets a sentence that says what to write', () => {
  const tables: readonly (readonly [Table, RegExp])[] = [
    [table({ name: t.text(8).key, place: t.place }), /write \.zonedBy\('place'\)/],
    [table({ beast: t.int.key.index, player: t.player.key }), /\.zonedBy\('beast', \{ of: .*\.zonedBy\('player'\)/],
    [table({ id: t.id, text: t.text(8) }), /give it a place or a player/],
    [table({ id: t.id, place: t.place.optional }), /remove \.optional/],
    [table({ player: t.player.key, name: t.text(8).unique }).zonedBy('player'), /"name" unique/],
    [table({ player: t.player.key, xp: t.int }).index({ board: ['xp', 'player'] }), /move the ranking/],
    [table({ name: t.text(8).key.kept, owner: t.player }).zonedBy('owner'), /add \.key to "owner"/],
    [table({ player: t.player.key, place: t.place.seen }).zonedBy('player'), /write \.zonedBy\('place'\)/],
    [table({ thing: t.int.key }).zonedBy('thing'), /no t\.place and no t\.player/],
    [table({ thing: t.int.key }).zonedBy('thing', { of: 'thngs' }), /belongs to "thngs"/],
  ];
  for (const [rows, sentence] of tables) {
    const { faults } = zonedFeatures(world({ field: feature('regional', { things, rows } as never) }));
    assert.equal(faults.length, 1);
    assert.match(faults[0] ?? '', /^field\.rows /);
    assert.match(faults[0] ?? '', sentence);
  }
});

test('a feature that shares tables with a zoned one is zoned too, and its fault says so', () => {
  const board = feature('regional', { notes: table({ id: t.id }) });
  const apart = feature('regional', { notes: table({ id: t.id }) });
  const { zoned, faults } = zonedFeatures(world({ board, apart, field: feature('regional', { things, board }) }));
  assert.deepEqual(namesOf(zoned), ['board', 'field']);
  assert.match(faults.join(), /^board\.notes .* because it shares tables with "field"$/);
});

test('a feature with places that writes its own bytes is named', () => {
  const [{ zoning: _none, ...written }] = world({ field: feature('regional', { things }) }) as unknown as [Feature];
  assert.match(zonedFeatures([written]).faults.join(), /"field" writes its own bytes/);
});

test('zonedBy changes no version', () => {
  const stalls = table({ name: t.text(8).key, place: t.place });
  const [plain, zoned] = [stalls, stalls.zonedBy('place')].map((each) => {
    return world({ field: feature('regional', { each }) })[0]?.version;
  });
  assert.equal(plain, zoned);
});
