// Players who need neither a password's hash nor another service get in while those are stuck.
import assert from 'node:assert/strict';
import test from 'node:test';
import { memoryStore } from '../../src/client/device-store.ts';
import { connect } from '../../src/client/index.ts';
import type { StoreLogIn } from '../../src/wire/accounts/log-ins.ts';
import { socketTo } from '../support/tiny-socket.ts';
import { plainSecrets, TinyWorld } from '../support/tiny-world.ts';

function entranceTo(world: TinyWorld, device = memoryStore()) {
  return connect<{ logIns: { steam: StoreLogIn } }>('ws://127.0.0.1:7408', { WebSocket: socketTo(world), device });
}

test('while a service is down, its players play on and their remembered devices log in', async (t) => {
  let isDown = false;
  const steam: StoreLogIn = () => (isDown ? { kind: 'unavailable', detail: 'Steam is down' } : '76561198000000001');
  const [world, device] = [new TinyWorld(plainSecrets(), [], { steam }), memoryStore()];
  const me = await entranceTo(world, device).enter({ steam: 'first' }, { remember: true });
  t.after(() => me.session.close());
  isDown = true;
  const fresh = await world.link().call('account.logInBy', { service: 'steam', ticket: 'second', nonce: null });
  assert.equal(fresh['kind'], 'unavailable');
  assert.equal((await me.holdings.mine()).kind, 'done');
  const again = await entranceTo(world, device).enter();
  again.session.close();
  assert.equal(again.session.player, me.session.player);
});

test('guests and remembered devices never wait behind passwords', async () => {
  const world = new TinyWorld({ ...plainSecrets(), hashPassword: () => new Promise(() => {}) });
  const crowd = Array.from({ length: 40 }, () => world.link());
  for (const [number, link] of crowd.entries())
    link.send({
      call: 'account.register',
      args: { name: `player${number}`, password: 'long enough' },
      commandId: `${number}`.padEnd(16, '.'),
    });
  await world.clock.live(20);
  const device = memoryStore();
  for (let times = 0; times < 2; times++) (await entranceTo(world, device).enter()).session.close();
  assert.deepEqual(
    crowd.flatMap((link) => link.outcome(1) ?? []),
    [],
    'the passwords still wait',
  );
});
