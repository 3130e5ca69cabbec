// A repeated log-in by a reset code needs that code. Otherwise a player's public number would work as a log-in name.
import assert from 'node:assert/strict';
import test from 'node:test';
import { proofs } from '../../../src/system/proofs.ts';
import { formatCode } from '../../../src/wire/accounts/access-code.ts';
import { encodeCommand, OF_A_SERVICE } from '../../../src/wire/calls/command.ts';
import { encodeWith } from '../../../src/wire/schema.ts';
import { TinyWorld } from '../../support/tiny-world.ts';

const password = 'a new password';
const codeOf = (byte: number): string => formatCode(1, new Uint8Array(10).fill(byte));

test('a password without its own code lets nobody in, and a repeat with both does', async () => {
  const world = new TinyWorld();
  await world.loggedIn('ann');
  const add = (code: string): void => {
    const added = { player: 1, code: world.secrets.digest(code) };
    const args = encodeWith(proofs.commands['addCode']?.args ?? assert.fail(), added);
    world.group('auth').propose(encodeCommand({ ...OF_A_SERVICE, call: 'proofs.addCode', args }), () => undefined);
  };
  const logIn = async (code: string, password: string): Promise<unknown> => {
    const { kind, reason } = await world.link().call('account.logInByCode', { code, password });
    return reason ?? kind;
  };
  assert.equal(await logIn(codeOf(1), 'long enough'), 'wrong-code', 'staff have made no code');
  add(codeOf(2));
  assert.equal(await logIn(codeOf(1), 'long enough'), 'wrong-code', 'staff have made another code');
  assert.equal(await logIn(codeOf(2), password), 'done');
  assert.equal(await logIn(codeOf(2).toLowerCase(), password), 'done', 'the answer was lost');
  assert.equal(await logIn(codeOf(2), 'another password'), 'wrong-code');
  assert.equal(await logIn(codeOf(1), password), 'wrong-code', 'another code has set the password');
  add(codeOf(3));
  assert.equal(await logIn(codeOf(3), password), 'done');
  assert.equal(await logIn(codeOf(2), password), 'wrong-code', 'a newer code has set it again');
  assert.equal((await world.link().call('account.logIn', { name: 'ann', password }))['kind'], 'done');
});
