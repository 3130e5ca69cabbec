// The limit of a ban at a gateway that is cut off, and the warning that `sanctions` gives meanwhile.
import assert from 'node:assert/strict';
import test from 'node:test';
import { nodeId } from '../../../src/base/id.ts';
import { cutOffGateways } from '../../../src/host/staff/cut-off-gateways.ts';
import { issueKey } from '../../../src/services/outside/service-key.ts';
import { withAllFeatures } from '../../../src/presets/world-topology.ts';
import { seedTopology } from '../../../src/services/topology/topology.ts';
import { VirtualDisk } from '../../../src/sim/machine/disk.ts';
import { closings } from '../../../src/wire/clients/player.ts';
import { openCopyStorage } from '../../support/copy-storage.ts';
import { REGION, SeedWorld } from '../../support/seed-world.ts';
import { plainSecrets } from '../../support/tiny-world.ts';

const ELSEWHERE = nodeId(6);

function warningsOf(world: SeedWorld): readonly string[] {
  return cutOffGateways(
    world.topology.nodes.map(({ id, name, kind }) => {
      const { seesMajority = true } = world.node(id).status();
      return { name, kind, condition: 'up', seesMajority };
    }),
  );
}

test('a gateway that is cut off is named, takes only calls without a log, and ends the link when it is back', async () => {
  const topology = withAllFeatures(seedTopology({ world: 'seed' }), []);
  const world = new SeedWorld(topology, [], undefined, () => ({ openStore: () => openCopyStorage(new VirtualDisk()) }));
  await world.ready();
  const { link, session } = await world.player('ann');
  const bob = await world.player('bob', ELSEWHERE);
  assert.equal((await link.call('holdings.open', null, `${session}.1`))['kind'], 'done');
  assert.equal((await bob.link.call('holdings.open', null, `${bob.session}.1`))['kind'], 'done');
  assert.deepEqual(warningsOf(world), []);
  const others = [...world.nodes.keys()].filter((id) => id !== REGION);
  for (const id of others) world.network.cut(REGION, id);
  await world.clock.live(3_000);
  const key = issueKey(plainSecrets(), { name: 'operator', endsAtMs: Number.MAX_SAFE_INTEGER, calls: undefined });
  const args = { player: 1, forMs: 3_600_000, reason: 'spam' };
  const banned = world.node(ELSEWHERE).call?.({ call: 'moderation.ban', args, key, id: 'ban', why: 'spam' });
  await world.clock.live(1_500);
  assert.equal((await banned)?.kind, 'done');
  assert.equal((await link.call('friends.add', { player: 2 }, `${session}.2`))['kind'], 'done');
  assert.notEqual((await link.call('trade.give', { to: 2, gold: 1, items: [] }, `${session}.3`))['kind'], 'done');
  assert.match(warningsOf(world).join('\n'), /^Gateway eu is cut off, .*calls that need no log[^\n]*$/);
  for (const id of others) world.network.mend(REGION, id);
  await world.clock.live(3_000);
  assert.equal(link.closing?.code, closings.banned.code);
  const received = (await bob.link.call('friends.received', { after: 0 }))['value'] as { players: readonly object[] };
  assert.equal(received.players.length, 1, 'the request stays');
  assert.deepEqual(warningsOf(world), []);
});

test('a gateway that does not answer is named, and one that was stopped is not', () => {
  const nodes = (['silent', 'away', 'down'] as const).flatMap((condition) =>
    (['region', 'global'] as const).map((kind) => ({ name: condition, kind, condition, seesMajority: true })),
  );
  assert.deepEqual(
    cutOffGateways(nodes).map((text) => text.split(',')[0]),
    ["Gateway silent doesn't answer", "Gateway away doesn't answer"],
  );
});
