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

test("a zone's push for its players goes to everybody in its region", () => {
  const [self, zone, region] = [nodeId(1), 105, 103];
  const heard: unknown[] = [];
  const pushes = new Pushes({
    self,
    peers: { connected: () => true },
    sender: { send: () => assert.fail('this node is the relay') },
    relay: { forward: (push) => void heard.push(push.region, decodePeerMessage(push.frame)) },
  });
  const groups = new Map([[1, { number: 1, relays: [self], gateways: new Set([FAR]) }]]);
  pushes.adopt({ groups, zoneRegions: new Map([[zone, region]]) });
  pushes.notify({ player: 0, region: zone, push: 'bell', value: 1 });
  assert.deepEqual(heard, [region, { kind: 'notice', player: 0, region, push: 'bell', value: '1' }]);
});
