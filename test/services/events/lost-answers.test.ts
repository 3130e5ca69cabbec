// After an accepted loss, no job waits for ever, and each request without a reply is named.
import assert from 'node:assert/strict';
import test from 'node:test';
import { feature, world as worldOf } from 'bluemarble';
import type { NodeId } from '../../../src/base/id.ts';
import { withLost } from '../../../src/host/repair/promoting.ts';
import { takeOversIn } from '../../../src/host/status/awaited-members.ts';
import type { HoldingsView } from '../../../src/wire/calls/calls.ts';
import type { Job } from '../../../src/wire/calls/regional-calls.ts';
import { ChangingWorld } from '../../support/changing-world.ts';
import { REGION } from '../../support/seed-world.ts';

const shop = feature('linearizable', {}).requests({ buy: () => {} });
const town = feature('regional', {}).commands({ buy: ({ ask }) => ask(shop, 'buy') });

/** A player has the materials for a rope ladder. */
async function begin() {
  const world = new ChangingWorld({}, worldOf({ shop, town }));
  await world.ready();
  const { link, session, player } = await world.player('ann');
  let number = 0;
  const send = (call: string, args: unknown): number => link.send({ call, args, commandId: `${session}.${++number}` });
  const valueOf = async <Value>(id: number): Promise<Value> => {
    await world.until('the call is answered', () => link.outcome(id) !== undefined);
    assert.equal(link.outcome(id)?.['kind'], 'done', JSON.stringify(link.outcome(id)));
    return link.outcome(id)?.['value'] as Value;
  };
  const craft = async (call: string, args: object): Promise<Job> => {
    const job = await valueOf<Job>(send(`crafting.${call}`, args));
    if (call !== 'collect') await world.clock.live(2_000);
    return job;
  };
  const { items } = await valueOf<HoldingsView>(send('holdings.open', null));
  for (const material of ['wood', 'fibre']) await craft('gather', { material });
  for (const recipe of ['plank', 'plank', 'cord'])
    await craft('collect', { job: (await craft('start', { recipe, item: null })).job });
  const workshop = async (at = link) =>
    (await at.call('crafting.mine', null))['value'] as { jobs: Job[]; materials: unknown };
  const { materials } = await workshop();
  const named = () => world.lines.filter(({ event }) => event === 'request-unanswered').map(({ facts }) => facts);
  return {
    world,
    economy: world.topology.groups.find(({ name }) => name === 'economy')?.members ?? assert.fail(),
    /** The economy takes the questions, and its answers don't arrive yet. */
    async ask(): Promise<void> {
      world.network.drops = (_from, to, frame) =>
        to === REGION && /crafting\.consumed|shards\.answered/.test(Buffer.from(frame).toString());
      await craft('start', { recipe: 'rope-ladder', item: items.find(({ kind }) => kind === 'rope')?.id });
      send('town.buy', null);
      await world.clock.live(500);
    },
    async check(state: Job['state']): Promise<void> {
      await world.until('the request is named', () => named().length > 0, 1_000);
      assert.deepEqual(named(), [{ region: 'eu', player, call: 'shop.buy', commandId: `${session}.${number}` }]);
      const now = await workshop((await world.logIn('ann')).link);
      assert.deepEqual(
        now.jobs.map((job) => job.state),
        [state],
      );
      if (state === 'refused') assert.deepEqual([now.jobs[0]?.reason, now.materials], ['went-back', materials]);
      assert.deepEqual(world.failures, []);
    },
  };
}

test("a forced promotion that loses the economy's answers lets a job go on, and names the request", async () => {
  const { world, economy, ask, check } = await begin();
  const [behind, other] = (world.planOf('eu')?.copies ?? []).filter((id) => id !== REGION) as [NodeId, NodeId];
  await ask();
  await world.kill(behind);
  world.network.drops = undefined;
  await world.clock.live(8_000);
  for (const id of [REGION, other]) {
    await world.kill(id);
    world.copyDisks.delete(`${id}/eu`);
  }
  world.join(behind);
  await world.clock.live(5_000);
  world.node(economy[0] ?? assert.fail()).operate({ kind: 'force', group: 'eu', nodes: [behind] });
  await world.until('the copy is primary', () => world.primaryOf('eu') === behind);
  for (const id of [REGION, other]) world.join(id);
  await check('working');
});

test("a group that loses a region's questions leaves no job waiting either", async () => {
  const { world, economy, ask, check } = await begin();
  const leader = world.leaderOf('economy');
  const survivor = economy.find((id) => id !== leader) ?? assert.fail();
  const lost = economy.filter((id) => id !== survivor);
  const before = world.latestTopology;
  await world.kill(survivor);
  await ask();
  await world.clock.live(3_000);
  for (const id of lost) await world.kill(id);
  world.network.drops = undefined;
  world.join(survivor, before);
  await world.clock.live(2_000);
  const topology = withLost(before, lost, world.clock.wallMs());
  for (const node of world.nodes.values()) node.adopt(topology);
  const statuses = () => new Map([...world.nodes.values()].map((node) => [node.status().name, node.status()]));
  await world.until('the economy has a leader', () => {
    for (const { group, node, lost: nodes } of takeOversIn(topology, statuses()))
      world
        .node(topology.nodes.find(({ name }) => name === node)?.id ?? assert.fail())
        .operate({ kind: 'take-over', group, nodes });
    return world.leaderOf('economy') !== undefined;
  });
  await check('refused');
});
