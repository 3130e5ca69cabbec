// `bluemarble player gift` is run a second time, against a world in this process.
import assert from 'node:assert/strict';
import test from 'node:test';
import { feature, holdings, world as studioWorld } from 'bluemarble';
import { declineCall } from '../../src/host/staff/confirm/confirm.ts';
import { type GiftRequest, sendGift } from '../../src/host/staff/gift/send-gift.ts';
import { type Ran, StaffedWorld } from '../support/staffed-world.ts';

const request: GiftRequest = { to: 'all', gold: 100, items: [], text: 'sorry', days: 30, why: 'an outage' };

function sentIn({ code, out, err }: Ran): { readonly gift: number; readonly staffCall: number } {
  assert.equal(code, 0, err);
  return JSON.parse(out) as ReturnType<typeof sentIn>;
}

test('a waiting gift keeps its players, also if the record of its call is cut off', async (t) => {
  const world = await StaffedWorld.open(t);
  await world.enter();
  // The record puts short fields first, and this gift's number is longer than its gold.
  for (let gift = 0; gift < 10; gift++) await world.valueOf('gifts.address', { list: `other ${gift}`, parts: [] });
  const long = {
    ...request,
    gold: 0,
    text: '"'.repeat(400),
    items: Array.from({ length: 8 }, () => 'torch'.repeat(6)),
  };
  const send = () => world.run((options, ports) => sendGift(long, options, ports));
  const first = sentIn(await send());
  await world.enter();
  assert.deepEqual(sentIn(await send()), first);
  assert.equal((await world.confirm(first.staffCall)).kind, 'done');
});

test('a declined gift is gone, and can be sent again', async (t) => {
  const world = await StaffedWorld.open(t);
  await world.enter();
  const send = () => world.run((options, ports) => sendGift(request, options, ports));
  const { staffCall } = sentIn(await send());
  await world.run((options, ports) => declineCall({ staffCall, why: 'too early' }, options, ports));
  assert.deepEqual(await world.valueOf('gifts.sent', null), []);
  assert.equal((await world.confirm(sentIn(await send()).staffCall)).kind, 'done');
});

test('declining a second call for the same gift leaves the gift open', async (t) => {
  const world = await StaffedWorld.open(t);
  await world.enter();
  const { gift, staffCall } = sentIn(await world.run((options, ports) => sendGift(request, options, ports)));
  const second = await world.ask('gifts.open', { gift, players: 1, text: '', gold: 1, items: [], days: 1 });
  assert.ok(second.kind === 'waiting');
  await world.confirm(staffCall);
  await world.valueOf('staff.decline', { staffCall: second.staffCall });
  assert.partialDeepStrictEqual(await world.valueOf('gifts.sent', null), [{ gift, isOpen: true }]);
});

test("a person without the world's files can give stacks, and hears of a wrong kind", async (t) => {
  const goods = holdings.with({ kinds: [{ kind: 'sword' }], currencies: ['gems'] });
  const world = await StaffedWorld.open(t, studioWorld({ smith: feature('linearizable', { goods }) }, { stock: [] }));
  await world.enter();
  const send = (kind: string) =>
    world.run((options, ports) => sendGift({ ...request, stacks: [{ kind, count: 5 }] }, options, ports));
  assert.match((await send('jems')).err, /the catalogue has no stack or currency "jems"/);
  assert.deepEqual(await world.valueOf('gifts.sent', null), []);
  assert.equal((await world.confirm(sentIn(await send('gems')).staffCall)).kind, 'done');
});

test('a gift with stacks is refused at once in a world without a catalogue', async (t) => {
  const world = await StaffedWorld.open(t);
  await world.enter();
  const stacks = [{ kind: 'gems', count: 5 }];
  const { code, err } = await world.run((options, ports) => sendGift({ ...request, stacks }, options, ports));
  assert.deepEqual([code, await world.valueOf('gifts.sent', null)], [2, []]);
  assert.match(err, /only a world with a catalogue has stacks/);
});

test("a repeat names another person's waiting call, and asks for no second confirmation", async (t) => {
  const world = await StaffedWorld.open(t);
  await world.enter();
  const send = () => world.run((options, ports) => sendGift(request, options, ports));
  const { gift, staffCall } = sentIn(await send());
  const others = await world.ask('gifts.open', { gift, players: 1, text: 'sorry', gold: 100, items: [], days: 30 });
  await world.valueOf('staff.decline', { staffCall });
  assert.equal(sentIn(await send()).staffCall, others.staffCall);
  assert.equal((await world.valueOf<unknown[]>('staff.waiting', { after: 0 })).length, 1);
});
