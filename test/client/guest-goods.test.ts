// The economy learns from the gateway who may give goods away, before the player asks it anything.
import assert from 'node:assert/strict';
import test from 'node:test';
import { call, feature, holdings, t, world as studioWorld } from 'bluemarble';
import { memoryStore } from '../../src/client/device-store.ts';
import { connect } from '../../src/client/index.ts';
import { formatCode } from '../../src/wire/accounts/access-code.ts';
import { encodeCommand, OF_A_SERVICE } from '../../src/wire/calls/command.ts';
import { encodeWith } from '../../src/wire/schema.ts';
import type { Feature } from '../../src/world/core/feature.ts';
import { proofs } from '../../src/system/proofs.ts';
import { socketTo } from '../support/tiny-socket.ts';
import { TinyWorld } from '../support/tiny-world.ts';

const toll = feature('linearizable', { holdings }).commands({
  collect: call(
    { takes: { from: t.player } },
    ({ holdings: held, player }, { from }) => void held.pay(from, player, 5),
  ),
});

test("a guest's gold is free once they link their account, and bound again after a code of support", async () => {
  const features = studioWorld({ toll });
  const world = new TinyWorld(undefined, features as readonly Feature[]);
  const entrance = () =>
    connect<typeof features>('ws://127.0.0.1:7408', { WebSocket: socketTo(world), device: memoryStore() });
  const [ann, bob] = [await entrance().enter(), await entrance().enter()];
  const collect = async (): Promise<string> => {
    const outcome = await bob.toll.collect({ from: 1 });
    return outcome.kind === 'rejected' ? outcome.reason : outcome.kind;
  };
  assert.equal(await collect(), 'may-not-give');
  await ann.account.link({ name: 'ann', password: 'correct horse' }).orThrow();
  assert.equal(await collect(), 'done');

  const code = formatCode(1, new Uint8Array(10));
  const args = encodeWith(proofs.commands['addCode']?.args ?? assert.fail(), {
    player: 1,
    code: world.secrets.digest(code),
  });
  world.group('auth').propose(encodeCommand({ ...OF_A_SERVICE, call: 'proofs.addCode', args }), () => undefined);
  const thief = await entrance().enter({ code, password: 'a new horse' });
  assert.equal(await collect(), 'may-not-give');
  for (const me of [ann, bob, thief]) me.session.close();
});
