// What `chaos --grow` plans, and how it judges. No test here starts a server.
import assert from 'node:assert/strict';
import test from 'node:test';
import type { Outcome } from '../../src/base/errors.ts';
import { planGrowth } from '../../src/chaos/growth-plan.ts';
import { growthCheck, type MadeChange } from '../../src/chaos/growth.ts';
import { ZoneBook } from '../../src/chaos/zone-book.ts';
import { feature, t, table, world } from '../../src/index.ts';
import { worldFeatures } from '../../src/presets/registry.ts';
import { withAllFeatures } from '../../src/presets/world-topology.ts';
import { seedTopology } from '../../src/services/topology/topology.ts';
import type { Feature } from '../../src/world/core/feature.ts';

function planned(features: readonly Feature[], seed: number) {
  const topology = withAllFeatures(seedTopology({ world: 'grown' }), features);
  const plan = planGrowth(topology, [worldFeatures(features)], seed);
  return { ...plan, kinds: plan.steps.map((step) => step(topology).change.kind) };
}

test('a plan has every kind of change, in the order of its seed', () => {
  const all = 'add-nodes add-shard add-site drain-nodes merge-zone move set-members split-zone';
  assert.equal([...new Set(planned([], 1).kinds)].toSorted().join(' '), all);
  assert.deepEqual(planned([], 1).kinds, planned([], 1).kinds);
  assert.notDeepEqual(planned([], 1).kinds, planned([], 2).kinds);
});

test('a world that can have no zones is not split, and the verdict says why', () => {
  const mines = feature('regional', {
    veins: table({ id: t.id, place: t.place }),
    prices: table({ ore: t.text(8).key, gold: t.int }),
  });
  const { kinds, leftOut } = planned(world({ mines }, { stock: [] }), 1);
  assert.ok(!kinds.includes('split-zone'));
  assert.match(leftOut.join(), /^zones, because .*prices/);
});

test('a change that never ends breaks the drill, and one that was never made leaves it unknown', () => {
  const made: MadeChange = { kind: 'add-site', words: 'site add', fromMs: 0, toMs: 1, killed: [], failure: undefined };
  assert.equal(growthCheck([made], 1).result, 'held');
  assert.equal(growthCheck([made], 2).result, 'unknown');
  assert.equal(growthCheck([{ ...made, failure: 'stuck' }], 2).result, 'broken');
});

/** Judges one call, which these logs answered with 7. A failover has lost the region's position 5. */
function judged(outcome: Outcome<unknown>, logs: readonly string[], isAtOne = false): string {
  const call = { process: '1', f: 'woods.pick', args: { herb: 1 } };
  const book = new ZoneBook({ region: 'eu', features: ['woods'] });
  book.add({ ...call, kind: 'command', isAtOne, outcome });
  const applied = logs.map((log) => ({ log, order: 5, value: { ...call, answer: 7 } }));
  return book.judge({ applied, shown: [], unknown: [] }, [{ key: 'eu', value: { from: 5, to: 5 } }]).result;
}

test('a command in a split region must run once, in any of its logs, with the answer that the player got', () => {
  const done = { kind: 'done', value: 7, order: 5 } as const;
  assert.equal(judged(done, ['eu-105']), 'held');
  assert.equal(judged({ kind: 'uncertain' }, ['eu']), 'held');
  assert.equal(judged(done, [], true), 'held');
  assert.equal(judged(done, []), 'broken');
  assert.equal(judged({ ...done, order: 6 }, [], true), 'broken');
  assert.equal(judged(done, ['asia']), 'broken');
  assert.equal(judged(done, ['eu', 'eu-105']), 'broken');
  assert.equal(judged({ ...done, value: 8 }, ['eu']), 'broken');
  assert.equal(judged({ kind: 'unavailable', retryAfterMs: 1 }, ['eu-105']), 'broken');
});

test('a world that is not divisible gets neither a shard nor a zone', () => {
  const notes = feature('linearizable', { notes: table({ player: t.player.key }) });
  const { kinds, leftOut } = planned(world({ notes }, { stock: [], divisible: false }), 1);
  assert.ok(!kinds.includes('add-shard') && !kinds.includes('split-zone'), kinds.join());
  assert.equal(leftOut.length, 2);
});

test('a world with lists for each realm gets no shard, and the verdict says why', () => {
  const bazaar = feature('linearizable', {
    lots: table({ seller: t.player.key, price: t.int.index }).ownedBy('seller'),
  }).queries({ cheapest: ({ lots }) => lots.range('price', { max: 50 }) }, { perRealm: true });
  const { kinds, leftOut } = planned(world({ bazaar }, { stock: [] }), 1);
  assert.ok(!kinds.includes('add-shard') && !kinds.includes('move'), kinds.join());
  assert.match(leftOut.join(), /^a new shard, because .*bazaar\.cheapest has perRealm/);
});
