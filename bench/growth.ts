// `npm run bench -- growth`: what idle nodes send while a world grows, counted on shipped nodes in one process.
//
// The world grows from 9 nodes and shrinks again, with no restart, while players give each other gold.
// With `founded`, a world begins at its full size. Time is virtual, so the counts don't depend on the machine.
import assert from 'node:assert/strict';
import type { NodeId } from '../src/base/id.ts';
import { UNUSED_MS } from '../src/services/links/on-demand-links.ts';
import { seedTopology } from '../src/services/topology/topology.ts';
import {
  addGateways,
  countTraffic,
  gatewayPlans,
  Givers,
  liveUntil,
  removeGateways,
  type Traffic,
} from '../test/support/growing-world.ts';
import { REGION, SeedWorld } from '../test/support/seed-world.ts';

const FOUNDERS = 9;
/** Nodes that one change of the topology adds or removes. */
const STEP = 24;
const COUNTED_SECONDS = 10;

export async function benchGrowth(nodes: number, words: readonly string[]): Promise<void> {
  assert.ok(nodes > FOUNDERS + 1, `Name more than ${FOUNDERS + 1} nodes.`);
  console.log('Messages and bytes are those sent and received in a second. Each link adds up to 20 keepalives.');
  const world = new SeedWorld();
  await world.ready();
  const founded = await report(world, REGION, 'as founded');
  const [idle = REGION] = await addGateways(world, 1);
  const small = await report(world, idle, 'before it grows');
  const large = words.includes('founded') ? await countFounded(nodes) : await growAndShrink(world, idle, nodes);
  for (const name of ['messages', 'bytes', 'links'] as const) {
    const limit = 2 * Math.min(founded[name], small[name]);
    assert.ok(large[name] <= limit, `An idle gateway has more than twice the ${name} of a small world.`);
  }
}

async function growAndShrink(world: SeedWorld, idle: NodeId, nodes: number): Promise<Traffic> {
  const givers = new Givers(world);
  await givers.add(REGION);
  const steps: (readonly NodeId[])[] = [];
  while (world.nodes.size < nodes) {
    const added = await addGateways(world, Math.min(STEP, nodes - world.nodes.size));
    steps.push(added);
    await givers.add(added[0] ?? REGION);
  }
  const large = await report(world, idle, 'grown, under players');
  await givers.add(REGION);
  for (const gateways of [...steps.toReversed(), [idle]]) {
    await givers.rest((at) => gateways.includes(at));
    await removeGateways(world, gateways);
  }
  await givers.check();
  assert.deepEqual(world.failures, []);
  console.log(`Back at ${world.nodes.size} nodes. ${givers.done} gifts were done, and none was lost or doubled.`);
  return large;
}

async function countFounded(nodes: number): Promise<Traffic> {
  const gateways = gatewayPlans(FOUNDERS + 1, nodes - FOUNDERS);
  const world = new SeedWorld({ nodes: [...seedTopology({ world: 'seed' }).nodes, ...gateways] });
  await liveUntil(world, 'all nodes are ready', () => [...world.nodes.values()].every((node) => node.isReady()));
  const large = await report(world, gateways[0]?.id ?? REGION, 'founded so');
  assert.deepEqual(world.failures, []);
  return large;
}

/** Waits until the links of the last change have closed, counts, and prints one line. */
async function report(world: SeedWorld, gateway: NodeId, state: string): Promise<Traffic> {
  await world.clock.live(UNUSED_MS + 2_000);
  const counted = await countTraffic(world, COUNTED_SECONDS);
  const idle = counted.get(gateway);
  const [busiest] = [...counted.values()].toSorted((a, b) => b.messages - a.messages);
  assert.ok(idle !== undefined && busiest !== undefined);
  console.log(`${world.nodes.size} nodes, ${state}: idle gateway ${shown(idle)}; busiest node ${shown(busiest)}`);
  return idle;
}

function shown({ messages, bytes, links }: Traffic): string {
  return `${messages.toFixed(1)} messages, ${Math.round(bytes)} bytes, ${links} links`;
}
