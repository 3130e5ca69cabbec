// The past that a primary writes into an entry stays small enough for the other copies.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ENTRY_BYTES_MAX } from '../../../src/protocols/primary/messages.ts';
import { seenPastOf } from '../../../src/services/space/past-screen.ts';
import { encodeCommand } from '../../../src/wire/calls/command.ts';

test('a crowd of things with long keys fits into the entry of a shot', () => {
  const at = { lat: 0, lon: 0 };
  const head = { session: 1, sessionExpiresAtMs: 1, number: 1, answeredBelow: 0 };
  const command = { ...head, player: 1, call: 'duel.shoot', args: new Uint8Array(), at };
  const nobody = { near: [], located: [] };
  for (const [name, count] of [
    ['wolf', 64],
    ['狼'.repeat(1_000), 16],
    ['\u0001'.repeat(1_000), 2],
  ] as const) {
    const things = Array.from({ length: 100 }, (_, n) => ({
      of: 'duel.wolves',
      key: JSON.stringify(name + n),
      place: at,
    }));
    const screen = { placeOf: () => undefined, thingsNear: () => things };
    const past = seenPastOf(command, nobody, { metres: 20, max: 32, named: [], agoMs: 100 }, () => screen);
    assert.ok(encodeCommand({ ...command, others: { ...nobody, past } }).length < ENTRY_BYTES_MAX / 4);
    assert.equal(past.things.length, count);
  }
});
