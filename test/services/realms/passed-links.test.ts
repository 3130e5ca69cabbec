// Players of every realm get in through one address, if all gateways run on one machine.
import assert from 'node:assert/strict';
import test from 'node:test';
import type { NodeId } from '../../../src/base/id.ts';
import { feature, tilemaps, world } from '../../../src/index.ts';
import { worldFeatures } from '../../../src/presets/registry.ts';
import { firstTopology, withAllFeatures } from '../../../src/presets/world-topology.ts';
import { withFirstRealms } from '../../../src/services/changes/first-realms.ts';
import { addressOf } from '../../../src/services/gateway/gateway-finder.ts';
import { onOneMachine, withUrlsOf } from '../../../src/services/restore/restored-topology.ts';
import { findRealm, nodesOfRealm } from '../../../src/services/topology/realms.ts';
import type { Topology } from '../../../src/services/topology/topology.ts';
import { SeedWorld } from '../../support/seed-world.ts';
import type { TestLink } from '../../support/tiny-world.ts';

const town = { rows: ['....'], objects: [{ type: 'spawn', x: 0.5, y: 0.5 }] };
const field = feature('regional', { maps: tilemaps({ town }, { start: 'town', realms: true }) });
const game = world({ field }, { topology: 'small', stock: [] });
const local = withFirstRealms(
  withAllFeatures(firstTopology({ world: 'realms' }, game), game),
  ['eu', 'asia'],
  worldFeatures(game),
);
const unnamed = { ...local, nodes: local.nodes.map((node) => ({ ...node, host: `10.0.0.${node.id}` })) };
const named = { ...unnamed, nodes: unnamed.nodes.map((node) => ({ ...node, url: `wss://${node.name}.example.com` })) };

const nodesOf = (topology: Topology, realm: string) => nodesOfRealm(topology, findRealm(topology, realm));

/** A player of asia resumes at a gateway of eu. */
async function resumeElsewhere(topology: Topology, isProxied: boolean) {
  const seed = new SeedWorld(topology, game);
  await seed.clock.live(3_000);
  const [eu, asia] = ['eu', 'asia'].map((realm) => nodesOf(topology, realm)[0]?.id) as [NodeId, NodeId];
  const answered = async (link: TestLink, id: number) => {
    for (let tries = 0; link.outcome(id) === undefined && tries < 500; tries++) await seed.clock.live(10);
    return link.outcome(id)?.['value'] as { readonly token: string; readonly realm: string };
  };
  const [first, args] = [seed.link(asia), { name: 'bao', password: 'long enough' }];
  const { token } = await answered(first, first.send({ call: 'account.register', args, commandId: 'b'.repeat(16) }));
  const passes: (readonly [readonly string[], string])[] = [];
  const link = Object.assign(seed.link(eu), { isProxied, passOn: (...pass: (typeof passes)[0]) => passes.push(pass) });
  link.send({ call: 'account.resume', args: { token } });
  while (passes.length === 0 && !link.isClosed) await seed.clock.live(10);
  const [[addresses = [], frame = '{}'] = []] = passes;
  const follow = async (): Promise<string> => {
    const next = seed.link(topology.nodes.find((node) => addressOf(node) === addresses[0])?.id);
    return (await answered(next, next.send(JSON.parse(frame)))).realm;
  };
  return { link, addresses, follow };
}

test('a world of several machines that is restored on one passes a player behind a proxy on to their realm', async () => {
  const topology = onOneMachine(named, 7_400);
  const { link, addresses, follow } = await resumeElsewhere(topology, true);
  assert.deepEqual(new Set(addresses), new Set(nodesOf(topology, 'asia').map(addressOf)));
  assert.deepEqual([link.frames, link.isClosed, await follow()], [[], false, 'asia']);
});

test("a client that can dial the realm's gateways is sent there", async () => {
  for (const [topology, isProxied] of [
    [local, false],
    [withUrlsOf(named, local), true],
  ] as const) {
    const { link, addresses } = await resumeElsewhere(topology, isProxied);
    const { others } = link.frames.find(({ push }) => push === 'sent-on')?.['value'] as { readonly others: string[] };
    assert.deepEqual([addresses, new Set(others)], [[], new Set(nodesOf(topology, 'asia').map(addressOf))]);
  }
});

test('on several machines, each gateway of a realm without an address reports it', async () => {
  const seed = new SeedWorld(unnamed, game);
  await seed.clock.live(3_000);
  for (const { id, name } of unnamed.nodes)
    assert.match(JSON.stringify(seed.node(id).status().troubles), new RegExp(`node set ${name} --url`));
});
