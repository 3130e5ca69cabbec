// Locks as players ask for them, in one log.
import assert from 'node:assert/strict';
import test from 'node:test';
import { takeReachedLimits } from '../../src/base/reached-limits.ts';
import { boss } from '../../src/sim/play/boss.ts';
import type { Feature } from '../../src/world/core/feature.ts';
import { type Lock, locks } from '../../src/stock/locks.ts';
import { AskedGroup, reasonOf, START_MS } from '../support/asked-group.ts';
import { listedFeatures } from '../support/listed-features.ts';

const FOR_MS = 10_000;

function acquire(group: AskedGroup, player: number, ...names: readonly string[]): Lock {
  const answer = group.ask(player, 'locks.acquire', { names, forMs: FOR_MS });
  assert.equal(answer.kind, 'done');
  return answer.kind === 'done' ? (answer.value as Lock) : assert.fail();
}

test('who asks first has the lock, the next waits and is told when it is his, with a higher token', () => {
  const group = new AskedGroup([locks]);
  const first = acquire(group, 1, 'boss');
  assert.deepEqual(first, { lock: 1, token: 1, ahead: 0, endsAtMs: START_MS + FOR_MS });
  const second = acquire(group, 2, 'boss');
  assert.deepEqual(second, { lock: 2, token: 0, ahead: 1, endsAtMs: 0 });
  assert.equal(reasonOf(group.ask(2, 'locks.renew', { lock: 2, forMs: FOR_MS })), 'not-granted');
  group.ask(1, 'locks.release', { lock: 1 });
  const granted = { ...second, token: 2, ahead: 0, endsAtMs: START_MS + FOR_MS };
  assert.deepEqual(group.notices, [{ player: 2, push: 'locks.granted', value: granted }]);
});

test('a lock ends by the time of the log, unless it is renewed', () => {
  const group = new AskedGroup([locks]);
  acquire(group, 1, 'boss');
  acquire(group, 2, 'boss');
  group.timeMs += FOR_MS - 1;
  group.ask(1, 'locks.renew', { lock: 1, forMs: FOR_MS });
  group.timeMs += FOR_MS - 1;
  assert.equal((group.query(2, 'locks.mine') as { value: readonly Lock[] }).value[0]?.token, 0);
  group.timeMs += 1;
  assert.equal(reasonOf(group.ask(1, 'locks.renew', { lock: 1, forMs: FOR_MS })), 'not-yours');
  assert.equal((group.query(2, 'locks.mine') as { value: readonly Lock[] }).value[0]?.token, 2);
});

test('the boss of the manual is struck by who has his lock now, and by nobody else', async (t) => {
  const listed = await listedFeatures(t, 'reference/stock-features.md', 'boss.ts');
  const group = new AskedGroup([locks, ...listed.filter(({ name }) => name === 'boss')]);
  const strike = (player: number, token: number): string =>
    reasonOf(group.ask(player, 'boss.strike', { token, damage: 5 }));
  assert.equal(strike(1, 1), 'lock-is-over');
  acquire(group, 1, 'boss');
  acquire(group, 2, 'boss');
  assert.deepEqual([strike(1, 1), strike(2, 1), strike(1, 7)], ['done', 'lock-is-over', 'lock-is-over']);
  group.timeMs += FOR_MS;
  assert.equal(strike(1, 1), 'lock-is-over', 'though the next one has not struck yet');
  group.restart();
  assert.equal(strike(2, 2), 'done');
});

test('an operator sees who has which name, and who waits', () => {
  const group = new AskedGroup([locks]);
  acquire(group, 1, 'gate');
  acquire(group, 2, 'gate', 'boss');
  const named = (name: string | null): unknown => (group.query(0, 'locks.named', { name }) as { value: unknown }).value;
  const held = { name: 'gate', player: 1, token: 1, endsAtMs: START_MS + FOR_MS, waiting: 1, next: [2] };
  assert.deepEqual(named(null), [held, { name: 'boss', player: 2, token: 0, endsAtMs: 0, waiting: 0, next: [] }]);
  assert.deepEqual([named('gate'), named('door')], [[held], []]);
});

test('only who asked for a lock can release it, also while he waits', () => {
  const group = new AskedGroup([locks]);
  acquire(group, 1, 'boss');
  acquire(group, 2, 'boss');
  acquire(group, 3, 'boss');
  assert.equal(reasonOf(group.ask(3, 'locks.release', { lock: 1 })), 'not-yours');
  group.ask(2, 'locks.release', { lock: 2 });
  group.ask(1, 'locks.release', { lock: 1 });
  assert.deepEqual(
    group.notices.map(({ player, push }) => [player, push]),
    [[3, 'locks.granted']],
  );
});

test('what a lock guards refuses whoever held it before', () => {
  const group = new AskedGroup([locks, boss as Feature]);
  const { token } = acquire(group, 1, 'boss');
  acquire(group, 2, 'boss');
  assert.equal(reasonOf(group.ask(1, 'boss.strike', { token })), 'done');
  group.timeMs += FOR_MS;
  // Nobody else has struck yet: there is nothing that he could spoil.
  assert.equal(reasonOf(group.ask(1, 'boss.strike', { token })), 'done');
  assert.equal(reasonOf(group.ask(2, 'boss.strike', { token: token + 1 })), 'done');
  assert.equal(reasonOf(group.ask(1, 'boss.strike', { token })), 'stale-token');
});

test('several names are had together or not at all, so that nobody waits for each other', () => {
  const group = new AskedGroup([locks]);
  acquire(group, 1, 'north', 'south');
  assert.equal(acquire(group, 2, 'south', 'east').token, 0);
  assert.equal(acquire(group, 3, 'east', 'north').token, 0);
  group.ask(1, 'locks.release', { lock: 1 });
  assert.deepEqual(
    group.notices.map(({ player }) => player),
    [2],
  );
  group.ask(2, 'locks.release', { lock: 2 });
  assert.deepEqual(
    group.notices.map(({ player }) => player),
    [3],
  );
});

test('a player who hoards locks is refused, and so is one who names nothing', () => {
  const group = new AskedGroup([locks]);
  for (let i = 0; i < 8; i++) acquire(group, 1, `lock ${i}`);
  assert.equal(reasonOf(group.ask(1, 'locks.acquire', { names: ['more'], forMs: 1 })), 'too-many-locks');
  assert.equal(reasonOf(group.ask(2, 'locks.acquire', { names: [], forMs: 1 })), 'nothing-named');
});

test('locks, queues, leases and the last token are in a saved state', () => {
  const group = new AskedGroup([locks]);
  acquire(group, 1, 'boss');
  acquire(group, 2, 'boss');
  const other = new AskedGroup([locks]);
  other.machine.restore(group.machine.snapshot());
  assert.deepEqual(other.machine.snapshot(), group.machine.snapshot());
  other.timeMs = START_MS + FOR_MS;
  other.index = 10;
  assert.equal(acquire(other, 3, 'other').token, 3);
});

test('a list that leaves out locks reports it', () => {
  const group = new AskedGroup([locks]);
  for (let player = 1; player <= 101; player++) acquire(group, player, `gate${player}`);
  takeReachedLimits();
  group.query(0, 'locks.named', { name: null });
  assert.deepEqual(takeReachedLimits(), [{ limit: 'listed-rows', at: 'locks', times: 1 }]);
});
