// Only the economy loses confirmed staff calls, and staff repeat their commands.
import assert from 'node:assert/strict';
import test from 'node:test';
import { nodeId } from '../../../src/base/id.ts';
import { withLost } from '../../../src/host/repair/promoting.ts';
import { makeCall } from '../../../src/host/staff/calls.ts';
import { sendGift } from '../../../src/host/staff/gift/send-gift.ts';
import { untilNight } from '../../support/nightly.ts';
import { REGION } from '../../support/seed-world.ts';
import { StaffedWorld } from '../../support/staffed-world.ts';
import { onPlan, perform, propose } from '../../support/undo-steps.ts';

const GIFT = { to: 'all', gold: 7, items: [], text: 'sorry', days: 30, why: 'an outage' };
/** The economy has these members. Its survivor misses the calls, and `auth` keeps a majority with them. */
const [SURVIVOR, ...LOST] = [nodeId(3), nodeId(4), nodeId(5)] as const;

test('no repeat reports a lost call as done, and its advice works', { skip: untilNight }, async (t) => {
  const world = await StaffedWorld.open(t, undefined, 1, (topology) => ({
    ...topology,
    groups: topology.groups.map((group) => {
      const members = group.name === 'economy' ? [SURVIVOR, ...LOST] : [nodeId(1), nodeId(2), SURVIVOR];
      return { ...group, members, founders: members };
    }),
  }));
  const { seed } = world;
  const ann = await world.enter();
  const before = await world.goldOf(ann);
  const { plan } = await world.valueOf<{ plan: number }>('undo.open', { cause: 'a test', planned: 1 });
  const loss = { player: ann.player, verdict: 'guilty', gold: 5, items: [], refund: 0, evidence: '' };
  await world.valueOf('undo.add', { plan, losses: [loss] });
  const send = () => world.run((...rest) => sendGift(GIFT, ...rest));
  const args = JSON.stringify({ player: ann.player, gold: 1, items: [] });
  const order = { call: 'holdings.give', args, id: 'order-1', region: undefined, why: 'an order' };
  const grant = () => world.run((options, ports) => makeCall(order, { ...options, isJson: false }, ports));
  const { gift, staffCall } = JSON.parse((await send()).out);
  const approval = await propose(world, plan);

  await seed.stop(SURVIVOR);
  await seed.clock.live(2_000);
  for (const each of [staffCall, approval]) assert.equal((await world.confirm(each)).kind, 'done');
  assert.equal((await grant()).code, 0, world.lastTrouble);
  for (const id of LOST) await seed.stop(id);
  const topology = withLost(seed.node(REGION).topology(), LOST, seed.clock.wallMs());
  for (const node of seed.nodes.values()) node.adopt(topology);
  seed.start(SURVIVOR, topology);
  for (const id of seed.nodes.keys()) if (id !== SURVIVOR) seed.network.mend(id, SURVIVOR);
  for (let left = 20; left > 0 && seed.leaderOf('economy') === undefined; left--) {
    seed.node(SURVIVOR).operate({ kind: 'take-over', group: 'economy', nodes: LOST });
    await seed.clock.live(500);
  }
  assert.equal(await world.goldOf(ann), before);

  assert.partialDeepStrictEqual(await world.confirm(staffCall), { kind: 'uncertain', mayBeLost: true, staffCall });
  assert.match((await grant()).err, /accepted loss may have undone/);
  assert.match((await send()).err, /has lost the opening.*--withdraw/);
  assert.match((await perform(world, plan)).err, /has lost the approval.*another --why/);

  await world.valueOf('gifts.withdraw', { gift });
  await world.confirm(JSON.parse((await send()).out).staffCall);
  assert.partialDeepStrictEqual(await world.valueOf('gifts.sent', null), [{ isOpen: true }]);
  const again = () => onPlan(world, plan, { kind: 'do', why: 'once more', text: undefined });
  await world.confirm(JSON.parse((await again()).out).waitsFor);
  await again();
  assert.equal(await world.goldOf(ann), before - loss.gold);
});
