// What other nodes take from a gateway, and what drains and replacements revoke.
import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';

import { nodeId } from '../../../src/base/id.ts';
import { stockFeatures } from '../../../src/presets/registry.ts';
import { forbiddenIn } from '../../../src/services/gateway/gateway-rights.ts';
import { drainWarnings, withoutDrained } from '../../../src/services/changes/drained-nodes.ts';
import type { ChangeFacts } from '../../../src/services/changes/change-kind.ts';
import { type TopologyChange, withChange } from '../../../src/services/changes/changes.ts';
import type { NodeSetting } from '../../../src/services/core/node-role.ts';
import { isRevoked } from '../../../src/services/topology/revocations.ts';
import { seedTopology, type Topology } from '../../../src/services/topology/topology.ts';
import { encodeCommand, OF_A_SERVICE } from '../../../src/wire/calls/command.ts';
import { namedCalls } from '../../../src/world/core/named-calls.ts';
import { ChangingWorld } from '../../support/changing-world.ts';
import { gatewayPlans } from '../../support/growing-world.ts';
import { plainSecrets } from '../../support/tiny-world.ts';

const GATE = nodeId(10);
const ports = { secrets: { ...plainSecrets(), staff: plainSecrets() } };
const seed = seedTopology({ world: 'seed' });
const nodes = [...seed.nodes, ...gatewayPlans(GATE, 1).map((plan) => ({ ...plan, isGateway: true }))];
const topology: Topology = { ...seed, nodes, highest: { node: GATE, log: 104 } };

test("a gateway serves players and passes staff calls on, but can't change the topology", async () => {
  const world = new ChangingWorld({}, [], undefined, () => ports);
  const refused = () => world.lines.filter(({ event }) => event === 'gateway-refused').map(({ facts }) => facts);
  await world.ready();
  await world.change((now) => ({ ...now, nodes }));
  world.join(GATE);
  await world.until('the gateway is ready', () => world.node(GATE).isReady());
  const { link, session } = await world.player('ann', GATE);
  assert.equal((await link.call('chat.say', { channel: 'region', text: 'hi' }, `${session}.1`))['kind'], 'done');
  await world.operate(GATE, { call: 'accounts.count', args: null });
  await world.clock.live(10_000);
  assert.deepEqual(refused(), []);

  const before = world.latestTopology;
  void world.node(GATE).changeTopology((now) => ({
    ...now,
    nodes: now.nodes.map((node) => (node.id === 8 ? { ...node, url: 'wss://other.example' } : node)),
  }));
  await world.until('the change is refused', () => refused().length > 0);
  await world.clock.live(1_000);
  assert.deepEqual([refused()[0], world.latestTopology], [{ from: GATE, sent: '$map.write' }, before]);
});

test("a gateway may make the services' commands that its sources name, and no command of staff", () => {
  const setting = { topology, ports, node: 1 } as unknown as NodeSetting;
  const mayMake = (call: string): boolean => {
    const body = encodeCommand({ ...OF_A_SERVICE, call, args: new Uint8Array(0) });
    return forbiddenIn(setting, GATE, { kind: 'ask', number: 1, group: 1, mode: 'command', body }) === undefined;
  };
  const folder = join(import.meta.dirname, '../../../src/services/gateway');
  const sources = readdirSync(folder)
    .map((name) => readFileSync(join(folder, name), 'utf8'))
    .join();
  const commands = namedCalls(stockFeatures).filter(({ mode }) => mode === 'command');
  const needed = commands.filter(({ by, name }) => by === 'service' && sources.includes(`'${name}'`));
  const ofStaff = commands.filter(({ by, name }) => by === 'operator' || name.startsWith('staff.'));
  assert.ok(needed.length > 0 && ofStaff.length > 0);
  for (const { name } of needed) assert.ok(mayMake(name), name);
  // After a restore, a gateway makes this call before its first log-in.
  assert.deepEqual(ofStaff.map(({ name }) => name).filter(mayMake), ['accounts.jumpNumbers']);
});

test("an operator's drain and a move to another machine revoke a certificate", () => {
  const revokes = (...steps: readonly (readonly [TopologyChange, Partial<ChangeFacts>?])[]): boolean => {
    let now = topology;
    for (const [request, facts] of steps) {
      const next = withChange(now, request, { running: [], ...facts });
      assert.ok(typeof next !== 'string', String(next));
      now = withoutDrained(next, [GATE], 'salt');
    }
    return isRevoked(now, { name: 'gate-10', generation: 0 });
  };
  const drain = { kind: 'drain-nodes', nodes: ['gate-10'] } as const;
  assert.ok(revokes([drain]));
  assert.ok(!revokes([drain, { mayReturn: true }]));
  assert.ok(revokes([drain, { mayReturn: true }], [drain]));
  assert.ok(revokes([{ kind: 'replace-node', id: GATE, host: 'elsewhere' }]));
  assert.ok(!revokes([{ kind: 'replace-node', id: GATE, host: null }]));
});

test('a drain says what it leaves to the operator', () => {
  const apart = { ...topology, nodes: nodes.map((node) => ({ ...node, host: node.name })) };
  const said = (name: string): string => {
    const running = nodes.map((node) => node.name);
    const next = withChange(apart, { kind: 'drain-nodes', nodes: [name] }, { running });
    return typeof next === 'string' ? next : drainWarnings(next, [name], true).join(' ');
  };
  assert.match(said('gate-10'), /ends no tokens or keys. The world.key of gate-10 .*replace-key/);
});
