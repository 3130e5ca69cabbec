// A realm's traffic doesn't depend on the number of realms, and its gateways start while a realm is cut off.
import assert from 'node:assert/strict';
import test from 'node:test';
import type { NodeId } from '../../../src/base/id.ts';
import { feature, push, t, table, tilemaps, world } from '../../../src/index.ts';
import { worldFeatures } from '../../../src/presets/registry.ts';
import { firstTopology, withAllFeatures } from '../../../src/presets/world-topology.ts';
import { withFirstRealms } from '../../../src/services/changes/first-realms.ts';
import { findRealm, nodesOfRealm } from '../../../src/services/topology/realms.ts';
import { decodeCommand } from '../../../src/wire/calls/command.ts';
import { decodePeerMessage } from '../../../src/wire/peers/peer.ts';
import { SeedWorld } from '../../support/seed-world.ts';
import type { TestLink } from '../../support/tiny-world.ts';
import type { LoggedIn } from '../../../src/wire/calls/calls.ts';

const OFFLINE = 999;
const town = { rows: ['....'], objects: [{ type: 'spawn', x: 0.5, y: 0.5 }] };
const field = feature('regional', {
  maps: tilemaps({ town }, { start: 'town', realms: true }),
  rung: push({}),
}).commands({
  ring({ tell, tellRegion, player }) {
    for (const to of [player, OFFLINE]) tell(to, 'rung', {});
    tellRegion('rung', {});
  },
});
const tower = feature('linearizable', { bells: table({ id: t.id }), rung: push({}) })
  .commands({ ring: ({ bells, tell, player }) => void (bells.insert({}), tell(player, 'rung', {})) })
  .joined(() => {});
const game = world({ field, tower }, { topology: 'small', stock: [] });

async function worldOf(count: number) {
  const names = Array.from({ length: count }, (_, place) => `r${place}`);
  const topology = withFirstRealms(
    withAllFeatures(firstTopology({ world: 'realms' }, game), game),
    names,
    worldFeatures(game),
  );
  const seed = new SeedWorld(topology, game);
  await seed.clock.live(3_000);
  const nodesOf = (name: string) =>
    nodesOfRealm(topology, findRealm(topology, name)).map(({ id }) => id) as [NodeId, ...NodeId[]];
  return { seed, names, nodesOf };
}

async function ask({ clock }: SeedWorld, link: TestLink, frame: Parameters<TestLink['send']>[0]) {
  const id = link.send(frame);
  for (let waits = 0; waits < 500 && link.outcome(id) === undefined; waits++) await clock.live(10);
  return link.outcome(id) ?? {};
}

async function register(seed: SeedWorld, name: string, gateway: NodeId) {
  const link = seed.link(gateway);
  const args = { name, password: 'long enough' };
  const { value } = await ask(seed, link, { call: 'account.register', args, commandId: name.padEnd(16, '-') });
  const { session, token } = value as LoggedIn;
  assert.equal(
    (await ask(seed, link, { call: 'holdings.open', args: null, commandId: `${session}.1` }))['kind'],
    'done',
  );
  return { link, session, token };
}

/** Counts the frames that enter or leave the second realm, and lists its commands for other realms' logs. */
async function trafficIn(count: number) {
  const { seed, names, nodesOf } = await worldOf(count);
  const players = [];
  for (const name of names) players.push(await register(seed, `player-${name}`, nodesOf(name)[0]));
  await seed.clock.live(1_000);
  const [inside, first] = [nodesOf('r1'), nodesOf('r0')];
  const traffic = { frames: 0, withThirdRealms: 0, commands: new Set<string>() };
  seed.network.overhear = (from, to, frame) => {
    if (inside.includes(from) === inside.includes(to)) return;
    const message = decodePeerMessage(frame);
    traffic.frames += 1;
    traffic.withThirdRealms += Number(!first.includes(from) && !first.includes(to));
    if (message.kind === 'ask' && message.mode === 'command') traffic.commands.add(decodeCommand(message.body).call);
  };
  for (const { link } of players) link.send({ call: 'position.appear', args: null });
  for (let round = 1; round <= 10; round++) {
    await seed.clock.live(1_000);
    for (const { link, session } of players) {
      link.send({ call: 'field.ring', args: null, commandId: `${session}.${2 * round}` });
      link.send({ call: 'tower.ring', args: null, commandId: `${session}.${2 * round + 1}` });
    }
  }
  await seed.clock.live(500);
  for (const { link } of players)
    assert.equal(link.frames.filter((frame) => String(frame['push']).endsWith('.rung')).length, 30);
  return traffic;
}

test('a realm exchanges as many frames among four realms as among two, and none with a third', async () => {
  const [few, many] = [await trafficIn(2), await trafficIn(4)];
  assert.equal(many.withThirdRealms, 0);
  assert.ok(many.frames <= 1.1 * few.frames, `${few.frames} frames have become ${many.frames}`);
  assert.ok(!many.commands.has('$visits.tell') && !many.commands.has('events.deliver'), [...many.commands].join());
});

test('gateways restart on both sides of a cut, and none forgets a sign-out', async () => {
  const { seed, nodesOf } = await worldOf(2);
  const [near, far] = [nodesOf('r0'), nodesOf('r1')];
  const tokens: unknown[] = [];
  for (const name of ['stays', 'leaves']) {
    const { link, token } = await register(seed, name, far[0]);
    tokens.push(token);
    if (name === 'leaves')
      assert.equal((await ask(seed, link, { call: 'account.logOut', args: { device: null } }))['kind'], 'done');
  }
  await seed.clock.live(1_500);
  for (const [node] of [near, far]) await seed.stop(node);
  seed.network.drops = (from, to) => far.includes(from) !== far.includes(to);
  for (const [node, ...others] of [near, far]) {
    seed.start(node, seed.node(others[0] as NodeId).topology());
    for (const other of others) seed.network.mend(node, other);
  }
  const resume = async (token: unknown) =>
    (await ask(seed, seed.link(far[0]), { call: 'account.resume', args: { token } }))['kind'];
  assert.notEqual(await resume(tokens[1]), 'done');
  await seed.clock.live(6_000);
  assert.deepEqual(
    [near, far].map(([node]) => seed.node(node).isReady()),
    [true, true],
  );
  assert.deepEqual([await resume(tokens[0]), await resume(tokens[1])], ['done', 'rejected']);
});
