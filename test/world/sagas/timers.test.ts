// Timers of a log: each once, in order, also out of a saved state.
import assert from 'node:assert/strict';
import test from 'node:test';
import { ByteReader, ByteWriter } from '../../../src/base/bytes.ts';
import { Random } from '../../../src/base/random.ts';
import { TIME_ENTRY } from '../../../src/runtime/applied-state.ts';
import { Timers } from '../../../src/world/sagas/timers.ts';
import { AskedGroup } from '../../support/asked-group.ts';
import { listedFeatures } from '../../support/listed-features.ts';

function ended(timers: Timers, nowMs: number): readonly number[] {
  const subjects: number[] = [];
  for (let next = timers.take(nowMs); next !== undefined; next = timers.take(nowMs)) subjects.push(next);
  return subjects;
}

function reloaded(timers: Timers): Timers {
  const writer = new ByteWriter();
  timers.save(writer);
  return Timers.load(new ByteReader(writer.finish()));
}

test('each timer is taken once, when its time has come, the earliest first', () => {
  const timers = new Timers();
  for (const [subject, atMs] of [
    [3, 30],
    [1, 10],
    [2, 10],
    [4, 40],
  ] as const)
    timers.set(subject, atMs);
  assert.equal(timers.dueMs, 10);
  assert.deepEqual(ended(timers, 9), []);
  assert.deepEqual(ended(timers, 30), [1, 2, 3]);
  assert.deepEqual(ended(timers, 30), []);
  assert.equal(timers.dueMs, 40);
});

test('a timer that was moved ends at its new time, one that was cancelled never', () => {
  const timers = new Timers();
  timers.set(1, 10);
  timers.set(2, 10);
  timers.set(1, 50);
  timers.cancel(2);
  assert.deepEqual(ended(timers, 49), []);
  assert.deepEqual(ended(timers, 50), [1]);
  assert.equal(timers.size, 0);
});

test('whatever was set, moved and cancelled, timers end as in a sorted list, saved in between or not', () => {
  for (let seed = 1; seed <= 100; seed++) {
    const random = new Random(`timers ${seed}`);
    const expected = new Map<number, number>();
    let timers = new Timers();
    for (let step = 0; step < 200; step++) {
      const subject = random.integer(0, 19);
      const atMs = step + random.integer(0, 29);
      const kind = random.integer(0, 9);
      if (kind < 6) {
        timers.set(subject, atMs);
        expected.set(subject, atMs);
      } else if (kind < 8) {
        timers.cancel(subject);
        expected.delete(subject);
      } else if (kind === 8) timers = reloaded(timers);
      const due = [...expected].filter(([, endMs]) => endMs <= step).sort(([a, aMs], [b, bMs]) => aMs - bMs || a - b);
      assert.deepEqual(
        ended(timers, step),
        due.map(([each]) => each),
      );
      for (const [each] of due) expected.delete(each);
    }
  }
});

test('an egg of the manual hatches once, at its time, though everything restarts', async (t) => {
  const group = new AskedGroup(await listedFeatures(t, 'reference/feature-interface.md', 'eggs.ts'));
  const laidMs = group.timeMs;
  for (const player of [1, 2]) group.ask(player, 'eggs.lay', { hours: player });
  const hatched: [number, number][] = [];
  const next = (): number | undefined => group.machine.dueMs?.(group.timeMs);
  for (let dueMs = next(); dueMs !== undefined; dueMs = next()) {
    group.restart();
    group.timeMs = dueMs;
    group.apply(TIME_ENTRY);
    hatched.push(...group.notices.map(({ player }): [number, number] => [player, dueMs - laidMs]));
  }
  assert.deepEqual(hatched, [
    [1, 3_600_000],
    [2, 7_200_000],
  ]);
});
