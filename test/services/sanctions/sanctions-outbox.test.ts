// How logs learn of bans, whatever befalls them. What dies and what is lost on the way is gone through by `sim/steps`.
import assert from 'node:assert/strict';
import test from 'node:test';
import { Troubles } from '../../../src/runtime/troubles.ts';
import type { Ask } from '../../../src/services/calls/route.ts';
import { Dispatcher, type LedLog } from '../../../src/services/core/dispatcher.ts';
import { SanctionsOutbox } from '../../../src/services/sanctions/sanctions-outbox.ts';
import { Sanctions } from '../../../src/services/gateway/sanctions.ts';
import type { GroupCalls } from '../../../src/services/calls/group-calls.ts';
import type { LoggedIn } from '../../../src/wire/calls/calls.ts';
import { serviceValue } from '../../../src/wire/calls/command.ts';
import { knownSanctions } from '../../../src/wire/staff/sanction-calls.ts';
import { erasures } from '../../../src/system/erasures.ts';
import type { Feature } from '../../../src/world/core/feature.ts';
import { accounts } from '../../../src/system/accounts.ts';
import { moderation } from '../../../src/system/moderation.ts';
import { sanctions } from '../../../src/system/sanctions.ts';
import { AskedGroup, START_MS } from '../../support/asked-group.ts';
import { VirtualClock } from '../../support/virtual-clock.ts';

const PLAYERS = 100;

/** The `erased` players have no tombstones yet. */
function open(erased = 0) {
  const clock = new VirtualClock(START_MS);
  const [auth, eu] = [
    new AskedGroup([accounts, moderation, erasures] as readonly unknown[] as readonly Feature[]),
    new AskedGroup([sanctions as Feature]),
  ];
  for (let player = 1; player <= PLAYERS; player++)
    auth.serve('accounts.register', { name: `player-${player}`, credential: new Uint8Array(0), nonce: 'one' });
  for (let done = 0; done < erased; done += 400) {
    const players = Array.from({ length: 400 }, (_, at) => PLAYERS + 1 + done + at);
    assert.equal(auth.serve('erasures.repeat', { players, by: 'mara' }).kind, 'done');
  }
  const troubles = new Troubles(clock);
  const link = { isUp: true, asks: 0, ms: 10 };
  const log: LedLog = {
    number: 1,
    leadership: () => ({ term: 1, committed: 0 }),
    read: (request) => auth.machine.query(request, auth.index, auth.timeMs),
    propose: () => assert.fail('nothing is written down'),
  };
  const ask = ({ group, mode, body, answer }: Ask): void => {
    if (group === log.number) return answer({ kind: 'answered', reply: auth.apply(body) });
    link.asks += 1;
    if (!link.isUp)
      return void clock.wakeAt(clock.monotonicMs() + 100, () => answer({ kind: 'unavailable', retryAfterMs: 100 }));
    const reply = mode === 'query' ? eu.machine.query(body, eu.index, eu.timeMs) : eu.apply(body);
    clock.wakeAt(clock.monotonicMs() + link.ms, () => answer({ kind: 'answered', reply }));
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

test('a log that went back while it was away gets the lost ban before a new one', () => {
  const { clock, eu, link, known, ban } = open();
  const older = eu.machine.snapshot();
  ban(1);
  clock.advance(2_000);
  link.isUp = false;
  ban(2);
  clock.advance(2_000);
  eu.restore(older);
  link.isUp = true;
  clock.advance(12_000);
  assert.equal(known(), 2);
});

test('a new ban waits behind one page of tombstones at most', () => {
  const { clock, eu, link, known, ban } = open(4_000);
  link.ms = 200;
  clock.advance(10_000);
  const before = known();
  ban(1);
  clock.advance(5_000);
  assert.ok(before > 0 && Buffer.from(eu.machine.snapshot()).includes('sold gold'));
  clock.advance(60_000);
  assert.equal(known(), 4_001);
});

function startGateway(clock: VirtualClock, log: AskedGroup, isUp = true) {
  const link = { isUp, asks: 0 };
  const ask = ({ body, settle }: { body: Uint8Array; settle(outcome: object): void }): void => {
    link.asks += 1;
    const value = serviceValue(knownSanctions, log.machine.query(body, log.index, log.timeMs));
    const outcome = link.isUp ? { kind: 'done', value } : { kind: 'unavailable', retryAfterMs: 100 };
    clock.wakeAt(clock.monotonicMs() + 190, () => settle(outcome));
  };
  const calls = { find: () => ({ group: 1 }), ask } as unknown as GroupCalls;
  const gateway = new Sanctions({ clock, calls, logs: [1] });
  gateway.start();
  const resume = (player: number) => gateway.resumed({ kind: 'done', value: { player, session: 1 } as LoggedIn }).kind;
  return { gateway, link, resume };
}

for (const [list, erased] of [
  ['short', 0],
  ['long', 3_200],
] as const) {
  test(`a new gateway never resumes an ended session, and soon resumes others, with a ${list} list`, () => {
    const { clock, auth, eu } = open(erased);
    clock.advance(20_000);
    const said = { reason: 'stolen', note: '', by: 'mara', forMs: 3_600_000, report: null };
    assert.equal(auth.serve('moderation.signOut', { player: 1, ...said }).kind, 'done');
    clock.advance(2_000);
    const { link, resume } = startGateway(clock, eu, false);
    const seen = new Set<string>();
    for (let ms = 0; ms < 8_000; ms += 10) {
      link.isUp = ms >= 5_000;
      seen.add(`${resume(1)}, ${resume(2)}`);
      clock.advance(10);
    }
    assert.deepEqual([...seen], ['unavailable, unavailable', 'rejected, done']);
  });
}

test('a new gateway reads a long list about once, and knows at once of a banned player who comes', () => {
  const { clock, eu, ban } = open(3_200);
  clock.advance(20_000);
  ban(1);
  ban(2);
  clock.advance(2_000);
  const { gateway, link } = startGateway(clock, eu);
  gateway.entered(2);
  clock.advance(400);
  assert.deepEqual([gateway.isBanned(1), gateway.isBanned(2)], [false, true]);
  clock.advance(20_000);
  assert.ok(gateway.isBanned(1));
  assert.ok(link.asks < 130, `${link.asks} questions for 101 pages`);
});
