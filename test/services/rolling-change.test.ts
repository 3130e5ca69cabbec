// A studio's feature gets other columns node by node, while players use it: shipped nodes on links and disks in memory.
import assert from 'node:assert/strict';
import test from 'node:test';
import { type NodeId, nodeId } from '../../src/base/id.ts';
import { Random } from '../../src/base/random.ts';
import { featureVersionsOf, type StudioCode } from '../../src/services/topology/log-rules.ts';
import { featuresNamed } from '../../src/services/topology/surroundings.ts';
import { seedTopology } from '../../src/services/topology/topology.ts';
import { withOwnFeatures } from '../../src/services/topology/own-features.ts';
import { stockFeatures } from '../../src/presets/registry.ts';
import type { Feature } from '../../src/world/core/feature.ts';
import { type DrawnPlan, drawPlan } from '../support/changing-plans.ts';
import { SeedWorld } from '../support/seed-world.ts';
import { shopFeature } from '../support/shop-feature.ts';

const random = new Random('a shop');
const first = drawPlan(random);
const second = drawPlan(random, first);
const namesOf = ({ plan }: DrawnPlan): string => Object.keys(plan.columns).join();

const codes: Readonly<Record<string, Feature>> = { one: shopFeature(first), two: shopFeature(second) };
const codeOf = (digest: string): StudioCode => ({
  digest,
  former: ({ name, version, code }) => [codes[code]].find((each) => each?.name === name && each.version === version),
});

/** What its logs began with, as the folder of a world remembers it. */
function began(): Partial<ReturnType<typeof seedTopology>> {
  const own = codes['one'] ?? assert.fail();
  const { groups } = withOwnFeatures(seedTopology({ world: 'seed' }), [own]);
  const features = [...stockFeatures, own];
  return {
    groups: groups.map((group) => ({
      ...group,
      began: featureVersionsOf(featuresNamed(group.features, features), 'one'),
    })),
  };
}

test('players go on through a rolling change, a node can go back until the last one is new, and then all rows have the new columns', async () => {
  assert.notEqual(namesOf(first), namesOf(second));
  const world = new SeedWorld(began(), [codes['one'] ?? assert.fail()], codeOf('one'));
  await world.ready();
  const getsCode = async (node: NodeId, digest: 'one' | 'two'): Promise<void> => {
    await world.stop(node);
    world.features = [...stockFeatures, codes[digest] ?? assert.fail()];
    world.studio = codeOf(digest);
    world.start(node);
    for (const other of world.nodes.keys()) if (other !== node) world.network.mend(node, other);
    await world.clock.live(1_500);
  };
  const nodes = world.topology.nodes.map(({ id }) => id);
  const [gateway = nodeId(6)] = nodes.slice(-1);
  const { link, session } = await world.player('ada', gateway);
  let calls = 0;
  const ask = async (call: string, args: unknown): Promise<unknown> => {
    const outcome = await link.call(call, args, `${session}.${++calls}`);
    assert.equal(outcome['kind'], 'done', `${call}: ${JSON.stringify(outcome)}`);
    return outcome['value'];
  };
  const plays = async (): Promise<unknown> => {
    await ask('shop.put', { lot: calls, value: 10 * calls });
    return ask('shop.columns', null);
  };
  assert.equal(await plays(), namesOf(first));
  for (const node of nodes.slice(0, -1)) {
    await getsCode(node, 'two');
    assert.equal(await plays(), namesOf(first));
  }
  const [back = nodeId(1)] = nodes;
  await getsCode(back, 'one');
  assert.equal(await plays(), namesOf(first));
  await getsCode(back, 'two');
  assert.equal(await plays(), namesOf(first));

  await getsCode(gateway, 'two');
  const { link: later, session: next } = await world.player('bob', gateway);
  assert.equal((await later.call('shop.columns', null, `${next}.1`))['value'], namesOf(second));
  const troubles = [...world.nodes.values()].flatMap((node) => node.status().troubles);
  assert.deepEqual(troubles, []);
  assert.deepEqual(world.failures, []);
});
