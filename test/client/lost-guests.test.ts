// A device keeps its guests: across worlds, addresses, old copies of its store, and releases of the client.
import assert from 'node:assert/strict';
import test from 'node:test';
import { type DeviceStore, memoryStore } from '../../src/client/device-store.ts';
import type { EnterOptions } from '../../src/client/entrance.ts';
import { connect } from '../../src/client/index.ts';
import { readPlayers } from '../../src/client/remembered-players.ts';
import { LATE_KEY_MS } from '../../src/system/proofs.ts';
import { socketTo } from '../support/tiny-socket.ts';
import { TinyWorld } from '../support/tiny-world.ts';

const NAME = 'bluemarble.player';
const LIVE = 'wss://live.invalid';
const LOCAL = 'ws://127.0.0.1:7408';

/** Returns the player's number, or the refusal with its detail. */
async function enter(world: TinyWorld, url: string, device: DeviceStore, options: EnterOptions = {}): Promise<unknown> {
  const entered = await connect<unknown>(url, { WebSocket: socketTo(world), device })
    .enter(options)
    .outcome();
  if (entered.kind !== 'done') return entered.kind === 'rejected' ? `${entered.reason}: ${entered.detail}` : entered;
  entered.value.session.close();
  return entered.value.session.player;
}

for (const [what, first, second] of [
  ['another address', LIVE, 'wss://test.invalid'],
  ['the same address of this machine', LOCAL, LOCAL],
] as const) {
  test(`a guest who visits another world at ${what} is still the same player in both`, async () => {
    const [one, other, device] = [new TinyWorld(), new TinyWorld(), memoryStore()];
    await enter(one, first, memoryStore());
    await enter(one, first, device);
    await enter(other, second, device, { replaceLostGuest: first === second });
    for (let times = 0; times < 3; times++) {
      assert.deepEqual([await enter(one, first, device), await enter(other, second, device)], [2, 1]);
    }
  });
}

test('a guest is found at a new address of their world, behind the keys of many other worlds', async () => {
  const [world, device] = [new TinyWorld(), memoryStore()];
  await enter(world, LIVE, device);
  for (let other = 0; other < 10; other++) {
    assert.equal(await enter(new TinyWorld(), LOCAL, device, { replaceLostGuest: true }), 1);
  }
  assert.equal(readPlayers(device).length, 1 + 8, 'it keeps the last eight worlds of this machine');
  assert.equal(await enter(world, 'wss://moved.invalid', device), 1);
});

test('a key that an earlier release stored survives another world, and stays readable for that release', async () => {
  const [world, device] = [new TinyWorld(), memoryStore()];
  await enter(world, LIVE, device);
  const asReleased = (): string => {
    const { player, device: id, keyNumber, key, next, older, isGuest } = JSON.parse(device.getItem(NAME) ?? '');
    return JSON.stringify({ player, device: id, keyNumber, key, next, older, isGuest });
  };
  device.setItem(NAME, asReleased());
  await enter(new TinyWorld(), 'wss://test.invalid', device);
  assert.equal(await enter(world, LIVE, device), 1);
  device.setItem(NAME, asReleased());
  assert.equal(await enter(world, LIVE, device), 1);
});

test('a store that is two log-ins old is refused with the number of its guest, until the game asks for a new one', async () => {
  const [world, device] = [new TinyWorld(), memoryStore()];
  await enter(world, LIVE, device);
  const backup = device.getItem(NAME) ?? '';
  for (const options of [{}, { replaceLostGuest: true }]) assert.equal(await enter(world, LIVE, device, options), 1);
  device.setItem(NAME, backup);
  await world.clock.live(LATE_KEY_MS);
  for (let times = 0; times < 2; times++) assert.equal(await enter(world, LIVE, device), 'signed-out: guest 1');
  await assert.rejects(connect<unknown>(LIVE, { WebSocket: socketTo(world), device }).enter(), /replaceLostGuest/);
  assert.equal(await enter(world, LIVE, device, { replaceLostGuest: true }), 2);
  assert.equal(await enter(world, LIVE, device), 2);
});

test('a guest whom the world has lost is refused, and the device keeps their key even after a new start', async () => {
  const [world, restored, device] = [new TinyWorld(), new TinyWorld(), memoryStore()];
  await enter(world, LIVE, memoryStore());
  await enter(world, LIVE, device);
  for (let times = 0; times < 2; times++) assert.equal(await enter(restored, LIVE, device), 'unknown-device: guest 2');
  assert.equal(await enter(restored, LIVE, device, { replaceLostGuest: true }), 1);
  assert.equal(await enter(world, LIVE, device, { replaceLostGuest: true }), 2);
});

test('a restore on this machine replaces no guest, also if the device has keys of other worlds', async () => {
  const [world, restored, device] = [new TinyWorld(), new TinyWorld(), memoryStore()];
  await enter(world, LOCAL, memoryStore());
  await enter(world, LOCAL, device);
  assert.equal(await enter(restored, LOCAL, device), 'unknown-device: guest 2');
  await enter(new TinyWorld(), LIVE, device);
  assert.equal(await enter(restored, LOCAL, device), 'unknown-device: guest 2');
  for (const options of [{ replaceLostGuest: true }, {}])
    assert.equal(await enter(restored, LOCAL, device, options), 1);
  assert.equal(await enter(world, LOCAL, device), 2);
});

test('a device remembers one player with a password, and returns to its guest when they sign it out', async () => {
  const [world, device] = [new TinyWorld(), memoryStore()];
  await enter(world, LIVE, device);
  const entrance = connect<unknown>(LIVE, { WebSocket: socketTo(world), device });
  (await entrance.enter({ name: 'ann', password: 'correct horse' }, { remember: true })).session.close();
  const bob = await entrance.enter({ name: 'bob', password: 'correct horse' }, { remember: true });
  await bob.account.endDevice({ number: (await bob.account.proofs().orThrow()).devices[0]?.number ?? 0 }).orThrow();
  bob.session.close();
  assert.deepEqual([await enter(world, LIVE, device), await enter(world, LIVE, device)], ['signed-out: undefined', 1]);
});

test('the calls of a player who has signed their device out say so, and are not unavailable', async () => {
  const me = await connect<unknown>(LIVE, { WebSocket: socketTo(new TinyWorld()) }).enter();
  await me.account.endDevice({ number: 1 }).orThrow();
  const ends = [await me.holdings.mine(), await me.holdings.mine()];
  me.session.close();
  assert.deepEqual(ends.at(-1), { kind: 'rejected', reason: 'not-logged-in' });
  assert.notEqual(ends[0]?.kind, 'unavailable');
});
