// The end of all sessions, as players notice it at a gateway.
import assert from 'node:assert/strict';
import test from 'node:test';
import { serviceCommand } from '../../src/wire/calls/command.ts';
import { closings } from '../../src/wire/clients/player.ts';
import type { Feature } from '../../src/world/core/feature.ts';
import { accounts } from '../../src/system/accounts.ts';
import { moderation } from '../../src/system/moderation.ts';
import { sessions } from '../../src/system/sessions.ts';
import { callOf } from '../../src/world/core/named-calls.ts';
import { answersOf } from '../support/asked-copies.ts';
import { AskedGroup } from '../support/asked-group.ts';
import { type Json, TinyWorld } from '../support/tiny-world.ts';

const WHO = { name: 'ada', password: 'long enough' };

for (const hasJumped of [false, true]) {
  test(`all sessions end at once, and players log in again${hasJumped ? ', also after a restore' : ''}`, async () => {
    const world = new TinyWorld();
    const decide = (feature: unknown, call: string, args: object): void =>
      world.group('auth').propose(serviceCommand(callOf(feature as Feature, call), args), () => {});
    if (hasJumped) decide(accounts, 'jumpNumbers', { rewind: 'monday' });
    await world.clock.live(50);
    const [ada, ben] = [world.link(), (await world.loggedIn('ben')).link];
    const { token } = (await ada.call('account.register', WHO, 'a nonce for ada.'))['value'] as Json;
    decide(sessions, 'endAll', { by: 'mara' });
    await world.clock.live(1_100);
    for (const link of [ada, ben]) assert.equal(link.closing?.code, closings['signed-out'].code);
    assert.equal((await world.link().call('account.resume', { token }))['reason'], 'token-expired');
    const again = world.link();
    const { session } = (await again.call('account.logIn', WHO))['value'] as Json;
    assert.equal((await again.call('holdings.open', null, `${String(session)}.1`))['kind'], 'done');
  });
}

test('the call refuses nothing, and may be repeated', () => {
  const group = new AskedGroup([accounts as Feature, moderation as Feature, sessions as Feature]);
  for (const by of ['mara', 'ole']) assert.equal(group.serve('sessions.endAll', { by }).kind, 'done');
  assert.deepEqual(
    group.reasons.get('sessions.endAll'),
    new Map(answersOf(sessions, 'operator')).get('sessions.endAll'),
  );
});
