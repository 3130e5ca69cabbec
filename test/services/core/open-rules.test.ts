import assert from 'node:assert/strict';
import test from 'node:test';
import { Troubles } from '../../../src/runtime/troubles.ts';
import type { NodeSetting } from '../../../src/services/core/node-role.ts';
import { openRules } from '../../../src/services/core/open-rules.ts';
import { seedTopology } from '../../../src/services/topology/topology.ts';
import { stockFeatures } from '../../../src/presets/registry.ts';
import { memory } from '../../support/plenty-of-memory.ts';

test('rules that a log refuses again and again are one line and one trouble', () => {
  const topology = seedTopology({ world: 'mine' });
  const [group] = topology.groups;
  assert.ok(group !== undefined);
  const lines: string[] = [];
  const troubles = new Troubles({ monotonicMs: () => 0 });
  const ports = { logger: { log: (_level: string, event: string) => void lines.push(event) } };
  const rules = openRules(
    { topology, features: stockFeatures, ports, troubles, memory } as unknown as NodeSetting,
    group,
  );
  for (let leaders = 0; leaders < 3; leaders++) rules.refused?.('add migrate[1]');
  assert.deepEqual(lines, ['rules-refused']);
  assert.match(
    troubles
      .list()
      .map(({ text }) => text)
      .join('\n'),
    /^auth: the new rules were refused, .*: add migrate\[1\]$/,
  );
});

test('while an upgrade is not over, an operator is told of a log that runs out of room for players, and who is waited for', () => {
  const topology = seedTopology({ world: 'mine' });
  const [group] = topology.groups;
  assert.ok(group !== undefined);
  const troubles = new Troubles({ monotonicMs: () => 0 });
  const watchers: (() => void)[] = [];
  const releases = {
    awaited: 'eu (older release)',
    areAlike: false,
    watch: (changed: () => void) => void watchers.push(changed),
  };
  const ports = { logger: { log() {} } };
  const rules = openRules(
    { topology, features: stockFeatures, ports, troubles, releases, memory } as unknown as NodeSetting,
    group,
  );
  const said = (): string =>
    troubles
      .list()
      .map(({ text }) => text)
      .join();
  rules.crowded?.(false);
  assert.equal(said(), '');
  rules.crowded?.(true);
  rules.crowded?.(true);
  assert.match(said(), /^auth: more than 50000 log-ins .* at 100000\. .* Waiting for eu \(older release\)$/);
  releases.awaited = '';
  for (const changed of watchers) changed();
  assert.equal(said(), '');
});

test('an operator is told that a log waits for new indexes, as long as it does', () => {
  const topology = seedTopology({ world: 'mine' });
  const [group] = topology.groups;
  assert.ok(group !== undefined);
  const troubles = new Troubles({ monotonicMs: () => 0 });
  const preparation = { isAwaited: true, settled() {} };
  const setting = {
    topology,
    features: stockFeatures,
    ports: { logger: { log() {} } },
    troubles,
    preparations: { of: () => preparation },
  };
  const rules = openRules({ ...setting, memory } as unknown as NodeSetting, group);
  const said = (): string =>
    troubles
      .list()
      .map(({ text }) => text)
      .join();
  rules.settled?.(false);
  assert.equal(rules.mayChange?.(), false);
  assert.match(said(), /^auth: upgrade in progress, old rules still apply\. Most nodes still build indexes/);
  preparation.isAwaited = false;
  assert.equal(rules.mayChange?.(), true);
  assert.match(said(), /^auth: new rules apply in a moment/);
  rules.settled?.(true);
  assert.equal(said(), '');
});

test('a copy that is still joining, or whose log is opening, reports no wait for rules that nobody has published', () => {
  const seed = seedTopology({ world: 'mine' });
  const [group = assert.fail(), ...rest] = seed.groups;
  const saidWith = (changes: object, world: object = {}, awaited = ''): string => {
    const troubles = new Troubles({ monotonicMs: () => 0 });
    const topology = { ...seed, groups: [{ ...group, ...changes }, ...rest], ...world };
    const setting = { topology, node: 1, features: stockFeatures, troubles, releases: { awaited, watch() {} } };
    openRules({ ...setting, memory } as unknown as NodeSetting, group).settled?.(false);
    return troubles.list()[0]?.text ?? '';
  };
  const joining = { members: [2, 3, 4], wanted: [1, 2, 3] };
  assert.equal(saidWith(joining), '');
  assert.equal(saidWith({ members: [1, 2, 3], isOpening: true }), '');
  assert.equal(saidWith({ members: [1, 2, 3] }, { realms: [{ shard: group.number, state: 'opening' }] }), '');
  assert.match(saidWith({ members: [1, 2, 3], wanted: [2, 3, 4] }), /new rules apply in a moment/);
  assert.match(saidWith(joining, {}, 'eu (older release)'), /upgrade in progress/);
});
