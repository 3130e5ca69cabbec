// Erasures in the log that keeps them: each waits, can be cancelled, and then has its turn.
import assert from 'node:assert/strict';
import test from 'node:test';
import { shownErasures } from '../../src/host/staff/erasures.ts';
import { logsOf } from '../../src/services/changes/unfinished-changes.ts';
import { seedTopology } from '../../src/services/topology/topology.ts';
import { STORE } from '../../src/wire/calls/levels.ts';
import type { Feature } from '../../src/world/core/feature.ts';
import { accounts } from '../../src/system/accounts.ts';
import { erasures, LATE_LOGS } from '../../src/system/erasures.ts';
import { answersOf } from '../support/asked-copies.ts';
import { type Answer, AskedGroup, reasonOf } from '../support/asked-group.ts';
import { OF_ALL_TABLES } from '../support/seen-refusals.ts';

const DAY_MS = 86_400_000;
const groups: AskedGroup[] = [];

function open(...features: readonly unknown[]): AskedGroup {
  const group = new AskedGroup(features as readonly Feature[]);
  groups.push(group);
  return group;
}

function valueOf(answer: Answer): unknown {
  return answer.kind === 'done' ? answer.value : assert.fail(answer.reason);
}

test('an erasure begins after three days, and can be cancelled until then', () => {
  const group = open(accounts, erasures);
  const startMs = group.timeMs;
  assert.equal(valueOf(group.query(1, 'erasures.mine')), null);
  assert.deepEqual(valueOf(group.ask(1, 'erasures.ask')), { dueAtMs: startMs + 3 * DAY_MS });
  assert.equal(group.notices[0]?.push, 'erasures.changed');
  group.serve('erasures.erase', { player: 2, by: 'mara', days: 0 });
  group.timeMs += 1_000;
  assert.deepEqual(valueOf(group.ask(1, 'erasures.cancel')), null);
  assert.equal(reasonOf(group.ask(1, 'erasures.cancel')), 'no-erasure');
  assert.equal(reasonOf(group.serve('erasures.keep', { player: 2 })), 'already-erased');
  assert.equal(reasonOf(group.ask(2, 'erasures.cancel')), 'already-erased');
  assert.equal(reasonOf(group.ask(2, 'erasures.ask')), 'already-erased');
  assert.equal(reasonOf(group.serve('erasures.erase', { player: 2, by: 'mara', days: 3 })), 'already-erased');
  assert.deepEqual(valueOf(group.query(0, 'erasures.after', { after: 0 })), { number: 1, player: 2 });
  assert.equal(valueOf(group.query(0, 'erasures.after', { after: 1 })), null);
});

test('logs take erasures in the order in which these were due', () => {
  const group = open(accounts, erasures);
  group.serve('erasures.erase', { player: 7, by: 'mara', days: 3 });
  group.serve('erasures.erase', { player: 8, by: 'mara', days: 1 });
  assert.equal(reasonOf(group.serve('erasures.keep', { player: 9 })), 'no-erasure');
  group.ask(9, 'erasures.ask');
  assert.equal(reasonOf(group.serve('erasures.keep', { player: 9 })), 'done');
  group.timeMs += 9 * DAY_MS;
  group.serve('erasures.erased', { log: 2, upTo: 0 });
  group.restart();
  const after = (number: number): unknown => valueOf(group.query(0, 'erasures.after', { after: number }));
  assert.deepEqual(
    [after(0), after(1)],
    [
      { number: 1, player: 8 },
      { number: 2, player: 7 },
    ],
  );
  group.serve('erasures.erased', { log: 2, upTo: 2 });
  const standing = valueOf(group.query(0, 'erasures.standing', {})) as {
    last: number;
    recent: number;
    logs: { log: number; upTo: number }[];
  };
  assert.deepEqual(
    [standing.last, standing.recent, standing.logs.map(({ log, upTo }) => [log, upTo])],
    [2, 1, [2, LATE_LOGS].map((log) => [log, 2])],
  );
  const { erasures: listed } = valueOf(group.query(0, 'erasures.list', { before: null })) as {
    erasures: { player: number }[];
  };
  assert.deepEqual(
    listed.map(({ player }) => player),
    [7, 8],
  );
});

test('a world that went back to a backup is told whom it had erased', () => {
  const group = open(accounts, erasures);
  group.serve('erasures.erase', { player: 2, by: 'mara', days: 0 });
  group.timeMs += 1_000;
  assert.deepEqual(valueOf(group.serve('erasures.repeat', { players: [1, 2, 3], by: 'mara' })), { begun: 2 });
  group.timeMs += 1_000;
  group.ask(4, 'erasures.ask');
  assert.deepEqual(valueOf(group.query(0, 'erasures.after', { after: 2 })), { number: 3, player: 3 });
});

const topology = seedTopology({ world: 'seed' });
const LOGS = [...logsOf(topology).map(({ number }) => number), STORE];

/** Erases one player on each of ten days. The store misses the days in `missed`. */
function eraseDaily(group: AskedGroup, missed: readonly number[], daysBefore = 0) {
  for (let day = daysBefore + 1; day <= daysBefore + 10; day++) {
    group.timeMs += DAY_MS;
    group.serve('erasures.erase', { player: day, by: 'mara', days: 0 });
    for (const log of LOGS)
      if (log !== STORE || !missed.includes(day)) group.serve('erasures.erased', { log, upTo: day });
  }
  group.restart();
  return valueOf(group.query(0, 'erasures.list', { before: null })) as Parameters<typeof shownErasures>[0];
}

/** Returns the state of the third day's erasure, if the oldest file is from `oldestDay`. */
function thirdAfter(missed: readonly number[], oldestDay: number) {
  const group = open(accounts, erasures);
  const oldest = new Map([['eu', group.timeMs + (oldestDay + 0.5) * DAY_MS]]);
  return shownErasures(eraseDaily(group, missed), { topology }, oldest, []).find(({ number }) => number === 3)?.state;
}

test('an erasure is done although others follow every day', () => {
  assert.deepEqual([thirdAfter([], 3), thirdAfter([], 4)], ['in old files', 'done']);
});

test('an erasure that a log applied days late is done only once the files of those days are gone', () => {
  for (const missed of [
    [3, 4, 5],
    [1, 2, 3, 4, 5],
  ])
    assert.deepEqual([thirdAfter(missed, 5), thirdAfter(missed, 7)], ['in old files', 'done']);
});

test('an erasure is unfinished until the CRDT store has applied it', () => {
  assert.equal(thirdAfter([3, 4, 5, 6, 7, 8, 9, 10], 9), 'erasing');
});

test('without a record of lateness, an erasure waits for the files of that time', () => {
  const group = new AskedGroup([accounts, erasures] as readonly Feature[]);
  const startMs = group.timeMs;
  const third = (listed: ReturnType<typeof eraseDaily>) =>
    [5, 12].map((day) => {
      const oldest = new Map([['eu', startMs + day * DAY_MS]]);
      return shownErasures(listed, { topology }, oldest, []).find(({ number }) => number === 3)?.state;
    });
  const listed = eraseDaily(group, [3, 4, 5]);
  const logs = listed.logs.filter(({ log }) => log !== LATE_LOGS);
  assert.equal(logs.length, LOGS.length);
  assert.deepEqual(third({ ...listed, logs }), ['in old files', 'done']);
});

test('each refusal that is declared was answered above, and no other', () => {
  const answers = (['player', 'service', 'operator'] as const).flatMap((caller) => [...answersOf(erasures, caller)]);
  for (const [call, wanted] of answers) {
    if (OF_ALL_TABLES.includes(call.slice(call.indexOf('.') + 1))) continue;
    assert.deepEqual(new Set(groups.flatMap((group) => [...(group.reasons.get(call) ?? [])])), wanted, call);
  }
});
