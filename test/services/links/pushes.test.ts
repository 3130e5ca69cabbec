// Pushes in a world with a site, while links and relays fail.
import assert from 'node:assert/strict';
import test from 'node:test';

import { type NodeId, nodeId } from '../../../src/base/id.ts';
import { withAllFeatures } from '../../../src/presets/world-topology.ts';
import { Pushes } from '../../../src/services/links/pushes.ts';
import { decodePeerMessage } from '../../../src/wire/peers/peer.ts';
import { untilNight } from '../../support/nightly.ts';
import { REGION } from '../../support/seed-world.ts';
import { EU_NODES, EU_WITNESSES, PARIS, SiteWorld, withSite } from '../../support/site-world.ts';
import type { TestLink } from '../../support/tiny-world.ts';
import { Relay } from '../../../src/services/links/relay.ts';
import { VirtualClock } from '../../support/virtual-clock.ts';

const [NEAR, FAR] = [nodeId(14), nodeId(7)];
const FAR_RELAYS = [1, 2, 3, 4, 5].map(nodeId);

/** Two players stand in Paris. One has a gateway in the site of `eu`, and the other one elsewhere. */
async function inTwoSites() {
  const world = new SiteWorld(withAllFeatures({ ...withSite(), revision: 1 }, []));
  await world.until('eu has a primary', () => world.primaryOf('eu') === REGION);
  await world.until('all are ready', () => [...world.nodes.values()].every((node) => node.isReady()));
  const [near, far] = [await world.player('near', NEAR), await world.player('far', FAR)];
  for (const { link } of [near, far]) link.send({ call: 'position.enter', args: PARIS });
  await world.clock.live(300);
  return { world, near, far };
}

function linesOf({ frames }: TestLink): number {
  return frames.filter(({ push }) => push === 'chat').length;
}

test(
  'a push reaches each site once, also where a gateway has lost the link to one relay',
  { skip: untilNight },
  async () => {
    const { world, near, far } = await inTwoSites();
    let lines = 0;
    const say = async (what: string): Promise<void> => {
      await world.say(near, ++lines);
      await world.clock.live(50);
      assert.deepEqual([linesOf(near.link), linesOf(far.link)], [lines, lines], what);
    };
    await say('all links stand');
    const links = [...EU_WITNESSES.map((id) => [NEAR, id] as const), ...FAR_RELAYS.map((id) => [FAR, id] as const)];
    for (const [gateway, relay] of links) {
      world.network.cut(gateway, relay);
      await say(`gateway ${gateway} is cut off from relay ${relay}`);
      world.network.mend(gateway, relay);
    }
    world.isolate(EU_NODES);
    await world.say(near, ++lines);
    await world.until('the site hears its own push', () => linesOf(near.link) === lines);
  },
);

test('a ban ends a connection in another site, although no relay passes it on', { skip: untilNight }, async () => {
  const { world, near } = await inTwoSites();
  const isBetween = (a: NodeId, b: NodeId): boolean => EU_WITNESSES.includes(a) && b === NEAR;
  world.network.drops = isBetween;
  await world.operate(FAR, { call: 'moderation.ban', args: { player: 1, reason: 'sold gold', forMs: 3_600_000 } });
  const bannedMs = world.clock.monotonicMs();
  await world.until('the connection has ended', () => near.link.isClosed);
  assert.match(near.link.closing?.reason ?? '', /^banned/);
  assert.ok(world.clock.monotonicMs() - bannedMs <= 1_100);
});

test('a gateway of a new site gets a push once, although its former relay knows no site yet', () => {
  const [self, former, clock] = [nodeId(20), nodeId(1), new VirtualClock()];
  const group = (number: number, relay: NodeId, gateways: readonly NodeId[]) =>
    [number, { number, relays: [relay], gateways: new Set(gateways) }] as const;
  const before = { groups: new Map([group(1, former, [FAR, NEAR])]), zoneRegions: new Map() };
  const after = { ...before, groups: new Map([group(1, former, [FAR]), group(2, self, [NEAR])]) };
  const sent: NodeId[] = [];
  const sender = { send: (to: NodeId) => sent.push(to) > 0 };
  const relay = new Relay({ self, clock, sender });
  const pushes = new Pushes({ self, clock, sender, relay, peers: { connected: () => true } });
  for (const known of [before, after]) for (const part of [relay, pushes]) part.adopt(known);
  const receivers = (): readonly NodeId[] => {
    pushes.notify({ player: 1, push: 'bell', value: 1 });
    return sent.splice(0);
  };
  assert.deepEqual(receivers(), [FAR, NEAR]);
  clock.advance(30_000);
  assert.deepEqual(receivers(), [former, NEAR]);
});

test("a zone's push for its players goes to everybody in its region", () => {
  const [self, zone, region] = [nodeId(1), 105, 103];
  const heard: unknown[] = [];
  const pushes = new Pushes({
    self,
    clock: { monotonicMs: () => 0 },
    peers: { connected: () => true },
    sender: { send: () => assert.fail('this node is the relay') },
    relay: {
      forward: (push) => void heard.push(push.region, decodePeerMessage(push.frame)),
      knows: () => false,
      dropKept() {},
    },
  });
  const groups = new Map([[1, { number: 1, relays: [self], gateways: new Set([FAR]) }]]);
  pushes.adopt({ groups, zoneRegions: new Map([[zone, region]]) });
  pushes.notify({ player: 0, region: zone, push: 'bell', value: 1 });
  assert.deepEqual(heard, [region, { kind: 'notice', player: 0, region, push: 'bell', value: '1' }]);
});
