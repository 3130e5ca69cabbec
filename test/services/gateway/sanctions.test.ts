// What a gateway does for staff: links of banned players end, and what no log decides is refused.
import assert from 'node:assert/strict';
import test from 'node:test';
import { nodeId } from '../../../src/base/id.ts';
import { serviceCommand } from '../../../src/wire/calls/command.ts';
import { closings } from '../../../src/wire/clients/player.ts';
import { callOf } from '../../../src/world/core/named-calls.ts';
import { moderation } from '../../../src/system/moderation.ts';
import type { Feature } from '../../../src/world/core/feature.ts';
import { type Json, plainSecrets, TinyWorld } from '../../support/tiny-world.ts';

const HOUR_MS = 3_600_000;

function staffOf(world: TinyWorld): (call: string, args: object) => Promise<void> {
  return async (call, args) => {
    const said = { reason: 'sold gold', note: '', by: 'mara', forMs: HOUR_MS, report: null };
    const command = serviceCommand(callOf(moderation as Feature, call), { ...said, ...args });
    world.group('auth').propose(command, () => {});
    await world.clock.live(1_100);
  };
}

const reasonOf = ({ kind, reason }: Json): unknown => reason ?? kind;

test('a ban ends the link at once. The player may come back, and reads why, and nothing else', async () => {
  const world = new TinyWorld();
  await world.clock.live(50);
  const [ann, bob] = [await world.loggedIn('ann'), await world.loggedIn('bob')];
  await staffOf(world)('ban', { player: ann.player });
  assert.equal(ann.link.closing?.code, closings.banned.code);
  assert.equal(bob.link.closing, undefined);
  const told = ann.link.frames.find(({ push }) => push === 'moderation.changed')?.['value'] as Json;
  assert.deepEqual([told['kind'], told['reason']], ['ban', 'sold gold']);

  const again = world.link();
  assert.equal((await again.call('account.logIn', { name: 'ann', password: 'long enough' }))['kind'], 'done');
  const mine = (await again.call('moderation.mine', {}))['value'] as readonly Json[];
  assert.deepEqual(
    mine.map(({ kind, reason }) => [kind, reason]),
    [['ban', 'sold gold']],
  );
  const calls: readonly (readonly [string, object])[] = [
    ['holdings.mine', {}],
    ['position.enter', { lat: 0, lon: 0 }],
    ['friends.list', { after: 0 }],
  ];
  for (const [call, args] of calls) assert.equal(reasonOf(await again.call(call, args)), 'player-banned', call);
  await again.call('watch', { as: 1, call: 'auctions.search', args: { after: 0 } });
  const watched = again.frames.find(({ push }) => push === 'watched')?.['value'] as Json;
  assert.deepEqual(watched['refused'], { reason: 'player-banned', detail: 'sold gold' });
  assert.equal((await again.call('account.proofs', { device: null }))['kind'], 'done');
  assert.equal(again.closing, undefined);

  await staffOf(world)('unban', { player: ann.player });
  assert.equal(reasonOf(await again.call('position.enter', { lat: 0, lon: 0 })) === 'player-banned', false);
});

test('a session that was ended is resumed at no gateway, and a later one is', async () => {
  const world = new TinyWorld();
  await world.clock.live(50);
  const first = world.link();
  const { token } = (
    await first.call('account.register', { name: 'ann', password: 'long enough' }, 'a nonce for ann.....')
  )['value'] as { readonly token: string };
  await staffOf(world)('signOut', { player: 1 });
  assert.equal(first.closing?.code, closings['signed-out'].code);
  assert.equal(reasonOf(await world.link().call('account.resume', { token })), 'token-expired');
  const later = (await world.link().call('account.logIn', { name: 'ann', password: 'long enough' }))['value'] as {
    readonly token: string;
  };
  assert.equal(reasonOf(await world.link().call('account.resume', { token: later.token })), 'done');
});

test('a gateway that missed the news of a ban asks for it', async () => {
  const world = new TinyWorld();
  await world.clock.live(50);
  const { link, player } = await world.loggedIn('ann');
  world.network.cut(nodeId(3), nodeId(6));
  await staffOf(world)('ban', { player });
  assert.equal(link.isClosed, false);
  world.network.mend(nodeId(3), nodeId(6));
  await world.clock.live(2_000);
  assert.equal(link.closing?.code, closings.banned.code);
});

test('a session that is ended while it links an identity links none', async () => {
  const ticket = Promise.withResolvers<string>();
  const world = new TinyWorld(plainSecrets(), [], { steam: () => ticket.promise });
  await world.clock.live(50);
  const { link, player } = await world.loggedIn('ann');
  const linking = link.send({ call: 'account.link', args: { service: 'steam', ticket: 'of a thief', nonce: null } });
  await staffOf(world)('signOut', { player });
  assert.equal(reasonOf(await link.call('account.proofs', { device: null })), 'session-expired');
  ticket.resolve('thief');
  await world.clock.live(50);
  assert.equal(reasonOf(link.outcome(linking) ?? {}), 'session-expired');
  assert.equal(link.closing?.code, closings['signed-out'].code);
  const again = world.link();
  await again.call('account.logIn', { name: 'ann', password: 'long enough' });
  assert.deepEqual(((await again.call('account.proofs', { device: null }))['value'] as Json)['identities'], []);
});

test('a player who links one ticket after the other has to wait', async () => {
  const world = new TinyWorld();
  const { link } = await world.loggedIn('ann');
  const reasons = [];
  for (let count = 0; count < 11; count++)
    reasons.push(reasonOf(await link.call('account.link', { service: 'steam', ticket: `${count}`, nonce: null })));
  assert.deepEqual([reasons[9], reasons[10]], ['unknown-service', 'unavailable']);
});
