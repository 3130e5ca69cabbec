// How logs learn of bans, whatever befalls them. What dies and what is lost on the way is gone through by `sim/steps`.
import assert from 'node:assert/strict';
import test from 'node:test';
import { Troubles } from '../../src/runtime/troubles.ts';
import type { Ask } from '../../src/services/calls/route.ts';
import { Dispatcher, type LedLog } from '../../src/services/dispatcher.ts';
import { SanctionsOutbox } from '../../src/services/sanctions-outbox.ts';
import type { Feature } from '../../src/world/feature.ts';
import { accounts } from '../../src/system/accounts.ts';
import { moderation } from '../../src/system/moderation.ts';
import { sanctions } from '../../src/system/sanctions.ts';
import { AskedGroup, START_MS } from '../support/asked-group.ts';
import { VirtualClock } from '../support/virtual-clock.ts';

const PLAYERS = 100;

function open() {
  const clock = new VirtualClock(START_MS);
  const [auth, eu] = [
    new AskedGroup([accounts, moderation] as readonly unknown[] as readonly Feature[]),
    new AskedGroup([sanctions as Feature]),
  ];
  for (let player = 1; player <= PLAYERS; player++)
    auth.serve('accounts.register', { name: `player-${player}`, credential: new Uint8Array(0), nonce: 'one' });
  const troubles = new Troubles(clock);
  const link = { isUp: true, asks: 0 };
  const log: LedLog = {
    number: 1,
    leadership: () => ({ term: 1, committed: 0 }),
    read: (request) => auth.machine.query(request, auth.index, auth.timeMs),
    propose: () => assert.fail('nothing is written down'),
  };
  const ask = ({ mode, body, answer }: Ask): void => {
    link.asks += 1;
    if (!link.isUp)
      return void clock.wakeAt(clock.monotonicMs() + 100, () => answer({ kind: 'unavailable', retryAfterMs: 100 }));
    const reply = mode === 'query' ? eu.machine.query(body, eu.index, eu.timeMs) : eu.apply(body);
    clock.wakeAt(clock.monotonicMs() + 10, () => answer({ kind: 'answered', reply }));
  };
  const dispatcher = new Dispatcher(clock, [
    new SanctionsOutbox(log, { clock, route: { ask }, troubles, logs: [{ number: 101, name: 'eu' }] }),
  ]);
  dispatcher.start();
  const known = (): number => {
    let [count, after] = [0, 0];
    for (;;) {
      const answer = eu.query(0, 'sanctions.changes', { after });
      const { list } = (answer.kind === 'done' ? answer.value : {}) as {
        readonly list: readonly { readonly change: number }[];
      };
      if (list.length === 0) return count;
      [count, after] = [count + list.length, list.at(-1)?.change ?? 0];
    }
  };
  const ban = (player: number): void =>
    void auth.serve('moderation.ban', {
      player,
      reason: 'sold gold',
      note: '',
      by: 'mara',
      forMs: 3_600_000,
      report: null,
    });
  return { clock, auth, eu, troubles, link, known, ban };
}

test('nobody is asked anything while nothing was ever forbidden', () => {
  const { clock, link } = open();
  clock.advance(60_000);
  assert.equal(link.asks, 0);
});

test('a log that was away gets all that it has missed, and status names it until then', () => {
  const { clock, troubles, link, known, ban } = open();
  link.isUp = false;
  for (let player = 1; player <= PLAYERS; player++) ban(player);
  clock.advance(10_000);
  assert.match(troubles.list()[0]?.text ?? '', /^eu hasn't got the latest bans/);
  link.isUp = true;
  clock.advance(2_000);
  assert.equal(known(), PLAYERS);
  assert.deepEqual(troubles.list(), []);
});

test('a log that was put back to an older checkpoint is told again', () => {
  const { clock, eu, known, ban } = open();
  const older = eu.machine.snapshot();
  ban(1);
  clock.advance(2_000);
  assert.equal(known(), 1);
  eu.restore(older);
  assert.equal(known(), 0);
  clock.advance(12_000);
  assert.equal(known(), 1);
});
