// The witnesses of a world with panels, with shipped nodes in memory.
import assert from 'node:assert/strict';
import test from 'node:test';

import { type NodeId, nodeId } from '../../../src/base/id.ts';
import { decodePeerMessage } from '../../../src/wire/peers/peer.ts';
import { ChangingWorld } from '../../support/changing-world.ts';
import { untilNight } from '../../support/nightly.ts';
import { REGION } from '../../support/seed-world.ts';
import { beforeSite, SiteWorld } from '../../support/site-world.ts';

const MEMBERS: readonly NodeId[] = [1, 2, 3].map(nodeId);

/** Its topology stays outside the log, as while a node of 0.2.0 runs. */
class UpgradingWorld extends SiteWorld {
  protected override probe() {
    return { keepsTopologyFile: true };
  }
}

/** Eight global nodes, of which three hold the group `world`. The others are a majority of panel 0. */
async function smallWorldGroup(): Promise<SiteWorld> {
  const { groups, ...rest } = beforeSite();
  const smaller = groups.map((group) =>
    group.name === 'world' ? { ...group, members: MEMBERS, founders: MEMBERS } : group,
  );
  const world = new UpgradingWorld({ ...rest, groups: smaller });
  await world.until('eu has a primary', () => world.primaryOf('eu') === REGION);
  await world.level();
  return world;
}

/** Puts the topology into the log, as the end of an upgrade from 0.2.0 does. */
async function moveIntoLog(world: SiteWorld): Promise<void> {
  world.node(nodeId(1)).adopt({ ...world.topology, revision: 1 });
  await world.until('the members have it', () => MEMBERS.every((id) => world.node(id).topology().revision === 1));
}

function isBetween(
  one: (node: NodeId) => boolean,
  other: (node: NodeId) => boolean,
): (a: NodeId, b: NodeId) => boolean {
  return (a, b) => (one(a) && other(b)) || (one(b) && other(a));
}

test(
  'a primary that only the former witnesses hear loses its lease before another is appointed',
  { skip: untilNight },
  async () => {
    const world = await smallWorldGroup();
    const former = [4, 5, 10, 11, 12];
    // The primary learns neither of the new topology nor of the new witnesses.
    world.network.drops = isBetween(
      (node) => node === REGION,
      (node) => !former.includes(node),
    );
    await moveIntoLog(world);
    await world.until('another copy serves', () => [13, 14].includes(world.primaryOf('eu') ?? 0));
    assert.equal(world.node(REGION).topology().revision, undefined);
  },
);

test('witnesses that never learn of the new topology keep their say', { skip: untilNight }, async () => {
  const world = await smallWorldGroup();
  world.isolate([4, 5, 10, 11, 12, REGION].map(nodeId));
  await moveIntoLog(world);
  const untilMs = world.clock.monotonicMs() + 20_000;
  await world.until('a mandate would have ended', () => world.clock.monotonicMs() > untilMs, 200);
  assert.equal(world.primaryOf('eu'), REGION);
});

test('regions of a world with panels go on while `world` has no leader', { skip: untilNight }, async () => {
  const world = await smallWorldGroup();
  await moveIntoLog(world);
  await world.clock.live(3_000);
  world.network.drops = (from, to) => MEMBERS.includes(from) && MEMBERS.includes(to);
  const untilMs = world.clock.monotonicMs() + 15_000;
  await world.until('a mandate has ended', () => world.clock.monotonicMs() > untilMs, 200);
  assert.deepEqual([world.leaderOf('world'), world.primaryOf('eu')], [undefined, REGION]);
});

test('a plain gateway sends no heartbeats, and learns of a new primary at once', async () => {
  const world = new ChangingWorld();
  await world.ready();
  const [gateway = REGION] = await world.addNodes(1);
  const absent = Array.from({ length: 6 }, (_, at) => {
    return {
      id: nodeId(20 + at),
      name: `absent-${at}`,
      kind: 'global',
      host: 'absent',
      peerPort: 1 + at,
      httpPort: 11 + at,
    } as const;
  });
  await world.change((now) => (now.nodes.length > 10 ? now : { ...now, nodes: [...now.nodes, ...absent] }));
  world.join(gateway);
  await world.until('the gateway is ready', () => world.node(gateway).status().seesMajority);
  const sent: string[] = [];
  world.network.overhear = (from, _, frame) => {
    const message = from === gateway ? decodePeerMessage(frame) : undefined;
    if (message?.kind === 'beat') sent.push('beat');
    if (message?.kind === 'ask' && Buffer.from(message.body).includes('placement.')) sent.push('ask');
  };
  await world.clock.live(5_000);
  assert.deepEqual(sent, ['ask']);
  assert.equal(world.primaryOf('eu'), REGION, 'global nodes that never started take no lease away');

  await world.kill(REGION);
  await world.until('another copy serves', () => world.primaryOf('eu') !== undefined, 5);
  await world.clock.live(10);
  const known = world
    .node(gateway)
    .status()
    .placement?.regions.find(({ number }) => number === 103);
  assert.equal(known?.primary, world.primaryOf('eu'));
});

test(
  'regions go on when `world` moves to other nodes and all former witnesses stop',
  { skip: untilNight },
  async () => {
    const world = await smallWorldGroup();
    await moveIntoLog(world);
    const wanted = [10, 11, 12].map(nodeId);
    const isWorld = ({ name }: { readonly name: string }): boolean => name === 'world';
    await world.change((now) => ({
      ...now,
      groups: now.groups.map((plan) => (isWorld(plan) ? { ...plan, wanted } : plan)),
    }));
    await world.until('world has moved', () => world.latestTopology.groups.find(isWorld)?.wanted === undefined);
    await world.clock.live(100);
    for (const id of [1, 2, 3, 4, 5]) await world.kill(nodeId(id));
    await world.clock.live(3_000);
    assert.equal(world.primaryOf('eu'), REGION);
    await world.kill(REGION);
    await world.until('another copy serves', () => world.primaryOf('eu') !== undefined);
  },
);
