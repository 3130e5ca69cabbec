// Refusals that say more than their reason: a session that somebody has ended, and a repeat that only a gateway has seen.
import assert from 'node:assert/strict';
import test from 'node:test';
import { closings, formatOutcome, parsePlayerFrame } from '../../src/wire/clients/player.ts';
import { loggedIn } from './model-world.ts';

test('a player who is signed out is not logged in again by the password in memory', () => {
  const connected = loggedIn();
  connected.server.end(1_000);
  connected.break(1, closings['signed-out'].code);
  connected.call();
  connected.calm();
  assert.deepEqual([connected.client.state, connected.server.sessions.size], ['logged-out', 1]);

  const busy = loggedIn();
  const ticket = busy.call();
  const { id } = parsePlayerFrame(busy.wires.get(1)?.up.pop() ?? '');
  busy.hear(1, formatOutcome(id, { kind: 'rejected', reason: 'session-expired', detail: 'signed-out' }));
  assert.deepEqual(
    [busy.client.state, busy.settled.get(ticket)],
    ['logged-out', { kind: 'rejected', reason: 'not-logged-in' }],
  );
});

test('a command whose answer was lost stays uncertain if the next gateway does not know the call', () => {
  const world = loggedIn();
  const ticket = world.call();
  world.deliverUp(1, 'doubt-applied');
  world.deliverDown(1);
  world.pass(100);
  const { id } = parsePlayerFrame(world.wires.get(1)?.up.pop() ?? '');
  world.hear(1, formatOutcome(id, { kind: 'rejected', reason: 'unknown-call' }));
  assert.deepEqual(world.settled.get(ticket), { kind: 'uncertain' });
});
