// Guests, devices and links as a game has them: the client, a gateway and the log of accounts as shipped, in one process.
import assert from 'node:assert/strict';
import test from 'node:test';
import { connect, type Player } from '../../src/client/index.ts';
import { memoryStore } from '../../src/client/device-store.ts';
import { formatCode } from '../../src/wire/accounts/access-code.ts';
import { encodeCommand, OF_A_SERVICE } from '../../src/wire/calls/command.ts';
import { encodeWith } from '../../src/wire/schema.ts';
import { proofs } from '../../src/system/proofs.ts';
import { socketTo } from '../support/tiny-socket.ts';
import { TinyWorld } from '../support/tiny-world.ts';

const ANN = { name: 'ann', password: 'correct horse' };

function entranceTo(world: TinyWorld, device = memoryStore(), lost?: (text: string) => boolean) {
  return connect<unknown>('ws://127.0.0.1:7408', { WebSocket: socketTo(world, lost), device });
}

async function played(...players: readonly Player<unknown>[]): Promise<readonly number[]> {
  for (const me of players) me.session.close();
  return players.map((me) => me.session.player);
}

test('a guest is in by one line, and the device remembers the player', async () => {
  const [world, device] = [new TinyWorld(), memoryStore()];
  const me = await entranceTo(world, device).enter();
  assert.equal(me.account.isGuest, true);
  assert.equal((await me.holdings.mine().orThrow()).gold, 1_000);
  const again = await entranceTo(world, device).enter();
  const other = await entranceTo(world).enter();
  assert.deepEqual(await played(me, again, other), [1, 1, 2]);
});

test('a guest whose first answer is lost is not made twice, and no later answer costs the player', async () => {
  const [world, device] = [new TinyWorld(), memoryStore()];
  let left = 0;
  const lost = (text: string): boolean => text.includes('"account.') && left-- > 0;
  for (let times = 0; times < 4; times++) {
    left = 1;
    const me = await entranceTo(world, device, lost).enter();
    assert.deepEqual(await played(me), [1]);
  }
});

test('a guest who takes a name and password is the same player from any device', async () => {
  const [world, device] = [new TinyWorld(), memoryStore()];
  const me = await entranceTo(world, device).enter();
  await me.holdings.mine();
  await me.account.link(ANN).orThrow();
  assert.equal((await me.holdings.mine().orThrow()).gold, 1_000, 'the session goes on');
  assert.equal(me.account.isGuest, false);
  assert.equal((await me.account.proofs().orThrow()).name, 'ann');
  const elsewhere = await entranceTo(world).enter(ANN);
  const here = await entranceTo(world, device).enter();
  assert.deepEqual(await played(me, elsewhere, here), [1, 1, 1]);
});

test('players see their devices, and a new password signs the others out', async () => {
  const [world, phone, laptop] = [new TinyWorld(), memoryStore(), memoryStore()];
  const me = await entranceTo(world, phone).enter(ANN, { remember: true });
  const there = await entranceTo(world, laptop).enter(ANN, { remember: true });
  const { devices } = await there.account.proofs().orThrow();
  assert.deepEqual(
    devices.map(({ isThis }) => isThis),
    [false, true],
  );
  const wrong = await there.account.changePassword({ old: 'not this one', password: 'another horse' });
  assert.equal(wrong.kind === 'rejected' && wrong.reason, 'wrong-credentials');
  await there.account.changePassword({ old: ANN.password, password: 'another horse' }).orThrow();
  await assert.rejects(entranceTo(world, phone).enter(), { reason: 'signed-out', message: /Show your log-in form/ });
  const later = await entranceTo(world, laptop).enter();
  await assert.rejects(entranceTo(world).enter(ANN), { reason: 'wrong-credentials' });
  await later.account.endDevice({ number: (await later.account.proofs().orThrow()).devices[0]?.number ?? 0 }).orThrow();
  await assert.rejects(entranceTo(world, laptop).enter(), { reason: 'signed-out' });
  assert.deepEqual(await played(me, there, later), [1, 1, 1]);
});

test('a guest who has lost the device comes back by a code of support, once', async () => {
  const world = new TinyWorld();
  const me = await entranceTo(world).enter();
  const code = formatCode(
    1,
    Uint8Array.from({ length: 10 }, (_, place) => 25 * place),
  );
  const { addCode } = proofs.commands;
  const args = encodeWith(addCode?.args ?? assert.fail(), { player: 1, code: world.secrets.digest(code) });
  world.group('auth').propose(encodeCommand({ ...OF_A_SERVICE, call: 'proofs.addCode', args }), () => undefined);
  const typed = code.toLowerCase().replaceAll('0', 'o');
  await assert.rejects(entranceTo(world).enter({ code: typed, password: 'a new horse' }), { reason: 'name-missing' });
  const again = await entranceTo(world).enter({ code: typed, name: 'bob', password: 'a new horse' });
  assert.equal(again.account.isGuest, false);
  await assert.rejects(entranceTo(world).enter({ code, name: 'bob', password: 'another horse' }), {
    reason: 'wrong-code',
  });
  const repeat = await entranceTo(world).enter({ code, password: 'a new horse' });
  await repeat.account.changePassword({ old: 'a new horse', password: 'a third horse' }).orThrow();
  await assert.rejects(entranceTo(world).enter({ code, password: 'a new horse' }), { reason: 'wrong-code' });
  assert.deepEqual(await played(me, again, repeat), [1, 1, 1]);
});

test('a world without services says so', async () => {
  const world = new TinyWorld();
  await assert.rejects(entranceTo(world).enter({ steam: 'ticket' }), { reason: 'unknown-service' });
  const me = await entranceTo(world).enter();
  const linked = await me.account.link({ steam: 'ticket' });
  assert.equal(linked.kind === 'rejected' && linked.reason, 'unknown-service');
  me.session.close();
});
