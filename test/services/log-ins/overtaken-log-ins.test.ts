// A thief's call is under way while the owner locks them out. The world has no option `email`.
import assert from 'node:assert/strict';
import test from 'node:test';
import { proofs } from '../../../src/system/proofs.ts';
import { formatCode } from '../../../src/wire/accounts/access-code.ts';
import { decodeCommand, decodeReply, encodeCommand, OF_A_SERVICE } from '../../../src/wire/calls/command.ts';
import { encodeWith } from '../../../src/wire/schema.ts';
import { type Json, type TestLink, TinyWorld } from '../../support/tiny-world.ts';

const ANN = { name: 'ann', password: 'long enough' };
const password = 'a new password';
const NONCE = 'a nonce for ann.';
const code = formatCode(1, new Uint8Array(10));
const device = { device: 'd'.repeat(22), key: 'k'.repeat(43), name: 'of the thief', isKept: true };

/** Each has whether the thief needs a session, their frame, and its refusal. The gateway closes a signed-out link instead. */
const CALLS: Readonly<Record<string, readonly [boolean, Json, string?]>> = {
  'a log-in': [false, { call: 'account.logIn', args: ANN, device }, 'wrong-credentials'],
  'a repeated registration': [false, { call: 'account.register', args: ANN, commandId: NONCE, device }, 'name-taken'],
  'a link': [true, { call: 'account.link', args: { service: 'steam', ticket: 'of the thief' } }],
};

const LOCK_OUTS: Readonly<Record<string, (world: TinyWorld, owner: TestLink) => Promise<Json>>> = {
  'a new password': (_world, owner) => owner.call('account.changePassword', { old: ANN.password, password }),
  'a code from support'(world) {
    const added = { player: 1, code: world.secrets.digest(code) };
    const args = encodeWith(proofs.commands['addCode']?.args ?? assert.fail(), added);
    world.group('auth').propose(encodeCommand({ ...OF_A_SERVICE, call: 'proofs.addCode', args }), () => undefined);
    return world.link().call('account.logInByCode', { code, password });
  },
};

/**
 * Holds back the next command that opens a session. The returned function lets it go on, and gives the log's answer.
 */
function holdOpening(world: TinyWorld): () => string {
  const auth = world.group('auth');
  const propose = auth.propose.bind(auth);
  let held: Parameters<typeof propose> | undefined;
  auth.propose = (command, answer) => {
    const { call } = decodeCommand(command);
    if (held !== undefined || !call.startsWith('proofs.open')) propose(command, answer);
    else held = [command, answer];
  };
  return () => {
    const [command, answer] = held ?? assert.fail('no session was asked for');
    let kind = 'unanswered';
    propose(command, (said) => {
      if (said.kind === 'answered') kind = decodeReply(said.reply).kind;
      answer(said);
    });
    return kind;
  };
}

for (const [call, [needsSession, frame, refusal]] of Object.entries(CALLS)) {
  for (const [lockOut, run] of Object.entries(LOCK_OUTS)) {
    // A player has one link at a gateway, so only a code can overtake a call that needs a session.
    if (needsSession && lockOut === 'a new password') continue;
    test(`${call} gets no session and no device if ${lockOut} overtakes it`, async () => {
      const world = new TinyWorld(undefined, [], { steam: ({ ticket }) => ticket });
      const { link: first } = await world.loggedIn('ann');
      const [thief, release] = [needsSession ? first : world.link(), holdOpening(world)];
      const id = thief.send(frame);
      await world.clock.live(20);
      assert.equal((await run(world, first))['kind'], 'done');
      assert.equal(release(), 'rejected');
      await world.clock.live(20);
      assert.equal(thief.outcome(id)?.['reason'], refusal);
      const byKey = { device: device.device, key: device.key, keyNumber: 1, next: 'n'.repeat(43) };
      assert.equal((await world.link().call('account.logInByDevice', byKey))['reason'], 'unknown-device');
    });
  }
}
