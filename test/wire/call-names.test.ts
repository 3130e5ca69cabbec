// The names of calls, which a node remembers.
import assert from 'node:assert/strict';
import test from 'node:test';
import { InvalidInputError } from '../../src/base/errors.ts';
import { decodeCommand, encodeCommand, OF_A_SERVICE } from '../../src/wire/calls/command.ts';

const commandOf = (call: string): Uint8Array => encodeCommand({ ...OF_A_SERVICE, call, args: Uint8Array.of(7) });

test('a command has its own name, whichever similar names were read before', () => {
  const names = ['', 'a', 'bank.give', 'bunk.give', 'bank.gave', 'bank.gives', 'bänk.give', 'x'.repeat(64)];
  for (const first of names) {
    for (const call of [first, first, ...names]) {
      const command = decodeCommand(commandOf(call));
      assert.deepEqual([command.call, command.args], [call, Uint8Array.of(7)]);
    }
  }
});

test('a known name that is cut off is refused, and so is a name that is too long, each time', () => {
  const whole = commandOf('bank.give');
  decodeCommand(whole);
  for (const bytes of [whole.subarray(0, -3), commandOf('x'.repeat(65)), commandOf('x'.repeat(65))])
    assert.throws(() => decodeCommand(bytes), InvalidInputError);
});
