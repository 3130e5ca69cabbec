// Signing up, logging in and logging out: the client, a gateway and the log of accounts as shipped, in one process.
import assert from 'node:assert/strict';
import test from 'node:test';
import type { Outcome } from '../../src/base/errors.ts';
import { type DeviceStore, memoryStore } from '../../src/client/device-store.ts';
import { connect, type Player } from '../../src/client/index.ts';
import { socketTo } from '../support/tiny-socket.ts';
import { TinyWorld } from '../support/tiny-world.ts';
import { TinyGateway } from './tiny-gateway.ts';

const ANN = { name: 'ann', password: 'correct horse' };
const fail = (): never => assert.fail('the store refuses');

function entranceTo(world: TinyWorld, device: DeviceStore = memoryStore()) {
  return connect<unknown>('ws://127.0.0.1:7408', { WebSocket: socketTo(world), device });
}

/** Returns the player's number, or the reason of the refusal. */
async function resultOf(entering: { outcome(): Promise<Outcome<Player<unknown>>> }): Promise<number | string> {
  const outcome = await entering.outcome();
  if (outcome.kind !== 'done') return outcome.kind === 'rejected' ? outcome.reason : outcome.kind;
  outcome.value.session.close();
  return outcome.value.session.player;
}

test('logIn never creates an account, and signUp never logs in to one', async () => {
  const world = new TinyWorld();
  assert.equal(await resultOf(entranceTo(world).logIn(ANN)), 'wrong-credentials');
  assert.equal(await resultOf(entranceTo(world).signUp(ANN)), 1);
  assert.equal(await resultOf(entranceTo(world).signUp(ANN)), 'name-taken');
  assert.equal(await resultOf(entranceTo(world).logIn({ ...ANN, name: 'anm' })), 'wrong-credentials');
  assert.equal(await resultOf(entranceTo(world).signUp({ name: 'bob', password: 'short' })), 'bad-arguments');
  assert.equal(await resultOf(entranceTo(world).logIn(ANN)), 1);
});

test('a guest who signs up in a later visit is the same player, and the next sign-up is a new one', async () => {
  const [world, device] = [new TinyWorld(), memoryStore()];
  assert.equal(await resultOf(entranceTo(world, device).enter()), 1);
  assert.equal(await resultOf(entranceTo(world, device).signUp(ANN)), 1);
  assert.equal(await resultOf(entranceTo(world).logIn(ANN)), 1);
  assert.equal(await resultOf(entranceTo(world, device).signUp({ ...ANN, name: 'bob' })), 2);
});

test("a guest's sign-up ignores a form's further fields, as a new player's does", async () => {
  const [world, device, form] = [new TinyWorld(), memoryStore(), { ...ANN, confirm: ANN.password }];
  assert.equal(await resultOf(entranceTo(world, device).enter()), 1);
  assert.equal(await resultOf(entranceTo(world, device).signUp(form)), 1);
});

test('a guest who signs up while playing keeps their connection, even if the name is taken', async () => {
  const world = new TinyWorld();
  await resultOf(entranceTo(world).signUp(ANN));
  const device = memoryStore();
  const entrance = entranceTo(world, device);
  const guest = await entrance.enter();
  // A hot reload makes a second entrance.
  for (const each of [entrance, entranceTo(world, device)])
    assert.equal(await resultOf(each.signUp(ANN)), 'name-taken');
  assert.equal(guest.session.state, 'ready');
  assert.equal(await entrance.signUp({ ...ANN, name: 'bob' }), guest);
  await guest.holdings.mine().orThrow();
  assert.equal(guest.account.isGuest, false);
  guest.session.close();
});

test('a guest who has disconnected signs up by the same entrance', async () => {
  const entrance = entranceTo(new TinyWorld());
  assert.equal(await resultOf(entrance.enter()), 1);
  assert.equal(await resultOf(entrance.signUp(ANN)), 1);
});

test('signUp leaves no guest behind whom the world refuses, unless the game says so', async () => {
  const [world, device, copy] = [new TinyWorld(), memoryStore(), memoryStore()];
  const guest = await entranceTo(world, device).enter();
  copy.setItem('bluemarble.player', device.getItem('bluemarble.player') ?? '');
  await guest.session.logOut({ abandonGuest: true }).orThrow();
  assert.equal(await resultOf(entranceTo(world, copy).signUp(ANN)), 'signed-out');
  assert.equal(await resultOf(entranceTo(world, copy).signUp(ANN, { replaceLostGuest: true })), 2);
});

test("logOut ends the token and every copy of the device's key, and no other device", async () => {
  const [world, device, copy, phone] = [new TinyWorld(), memoryStore(), memoryStore(), memoryStore()];
  await resultOf(entranceTo(world, phone).signUp(ANN, { remember: true }));
  const me = await entranceTo(world, device).logIn(ANN, { remember: true });
  const stored = me.session.stored ?? assert.fail();
  copy.setItem('bluemarble.player', device.getItem('bluemarble.player') ?? '');
  await me.session.logOut().orThrow();
  assert.equal(me.session.state, 'closed');
  assert.equal(await resultOf(entranceTo(world).resume(stored)), 'session-over');
  assert.equal(await resultOf(entranceTo(world, copy).enter()), 'signed-out');
  assert.equal(await resultOf(entranceTo(world, device).enter()), 2);
  assert.equal(await resultOf(entranceTo(world, phone).enter()), 1);
});

test('logOut at a new address forgets the key of a former guest who has linked a service', async () => {
  const [world, device] = [new TinyWorld(undefined, [], { steam: ({ ticket }) => ticket }), memoryStore()];
  const guest = await entranceTo(world, device).enter();
  await guest.account.link({ steam: 'ann' }).orThrow();
  guest.session.close();
  const moved = () => connect<unknown>('ws://127.0.0.1:7409', { WebSocket: socketTo(world), device });
  await (await moved().enter({ steam: 'ann' })).session.logOut().orThrow();
  assert.equal(await resultOf(moved().enter()), 2);
});

test("logOut leaves the key of another world's guest who has the same number", async () => {
  const [world, other, device] = [new TinyWorld(), new TinyWorld(), memoryStore()];
  const elsewhere = () => connect<unknown>('ws://127.0.0.1:7409', { WebSocket: socketTo(other), device });
  assert.equal(await resultOf(elsewhere().enter()), 1);
  assert.equal(await resultOf(entranceTo(world).signUp(ANN)), 1);
  await (await entranceTo(world, device).logIn(ANN)).session.logOut().orThrow();
  assert.equal(await resultOf(elsewhere().enter()), 1);
});

test('logOut ends a session that no device remembers', async () => {
  const world = new TinyWorld();
  const me = await entranceTo(world).signUp(ANN);
  const stored = me.session.stored ?? assert.fail();
  await me.session.logOut().orThrow();
  assert.equal(await resultOf(entranceTo(world).resume(stored)), 'session-over');
  assert.equal(await resultOf(entranceTo(world).logIn(ANN)), 1);
});

test('logOut refuses to lose a guest, until they have signed up', async () => {
  const [world, device] = [new TinyWorld(), memoryStore()];
  const me = await entranceTo(world, device).enter();
  assert.deepEqual(await me.session.logOut(), { kind: 'rejected', reason: 'last-proof' });
  await me.account.link(ANN).orThrow();
  await me.session.logOut().orThrow();
  assert.equal(await resultOf(entranceTo(world, device).enter()), 2);
});

test("logOut says so if a gateway can't end the token, and still closes", async () => {
  const gateway = new TinyGateway();
  const me = await connect<unknown>('ws://127.0.0.1:7408', { WebSocket: gateway.Socket }).signUp(ANN);
  gateway.answers.set('account.logOut', { kind: 'rejected', reason: 'not-upgraded' });
  assert.deepEqual(await me.session.logOut(), { kind: 'rejected', reason: 'not-upgraded' });
  assert.equal(me.session.state, 'closed');
});

for (const [kind, getItem] of [['full', () => null] as const, ['blocked', fail] as const]) {
  test(`a guest with a ${kind} store plays for as long as the page lasts, and can sign up`, async () => {
    const [world, device] = [new TinyWorld(), { getItem, setItem: fail }];
    const me = await entranceTo(world, device).enter();
    assert.equal(me.account.isRemembered, false);
    me.session.close();
    for (let times = 0; times < 3; times++) assert.equal(await resultOf(entranceTo(world, device).enter()), 1);
    assert.equal(await resultOf(entranceTo(world, device).signUp(ANN)), 1);
    assert.equal(await resultOf(entranceTo(world, device).logIn(ANN, { remember: true })), 1);
  });
}

test('a stored guest still enters after their store was full, or unreadable, for many log-ins', async () => {
  const [world, disk] = [new TinyWorld(), memoryStore()];
  await resultOf(entranceTo(world, disk).enter());
  const [full, unreadable] = [
    { ...disk, setItem: fail },
    { ...disk, getItem: fail },
  ];
  for (let times = 0; times < 4; times++) assert.equal(await resultOf(entranceTo(world, full).enter()), 1);
  assert.equal(await resultOf(entranceTo(world, unreadable).enter()), 2);
  world.clock.advance(61_000);
  const me = await entranceTo(world, disk).enter();
  assert.deepEqual([me.session.player, me.account.isRemembered], [1, true]);
  me.session.close();
});
