// `.at` sees to each row once for each time in its column, whatever is written, rejected or restarted meanwhile.
import assert from 'node:assert/strict';
import test from 'node:test';
import { feature, reject, t, table, takes, world } from 'bluemarble';
import * as fc from 'fast-check';
import { AuthoredGroup } from '../../support/authored-group.ts';

const MINUTE_MS = 60_000;
const candles = feature('linearizable', {
  candles: table({ candle: t.int.key, endsAt: t.time.optional, left: t.int.default(0) }),
  seen: table({ seen: t.id, candle: t.int, at: t.time }),
})
  .commands({
    put: takes({ candle: t.int, in: t.int.optional, left: t.int }, ({ candles: all, now }, { candle, in: ms, left }) =>
      all.put({ candle, endsAt: ms === null ? null : now - MINUTE_MS + ms, left }),
    ),
    snuff: takes({ candle: t.int }, ({ candles: all }, { candle }) => all.delete(candle)),
  })
  .queries({ seen: ({ seen }) => seen.all().map(({ candle, at }) => [candle, at]) })
  // Each is refused `left` times, and throws at 3.
  .at('candles.endsAt', ({ candles: all, seen, now }, { candle, left }) => {
    seen.insert({ candle, at: now });
    if (left === 3) throw new Error(`candle ${candle} burns down the house`);
    if (left > 0) return reject('not-yet');
    if (candle % 2 === 0) all.delete(candle);
  });

interface Candle {
  readonly dueMs: number;
  readonly left: number;
}

test('rows come once for each time, in their order, like in a list that is searched each time', async () => {
  const deed = fc.record({
    candle: fc.nat(6),
    in: fc.option(fc.nat(2 * MINUTE_MS)),
    left: fc.constantFrom(0, 0, 1, 3),
    passedMs: fc.nat(MINUTE_MS),
    what: fc.constantFrom('put', 'put', 'snuff', 'restart'),
  });
  await fc.assert(
    fc.property(fc.array(deed, { maxLength: 25 }), (deeds) => {
      const group = new AuthoredGroup(world({ candles }));
      const ask = group.player(1);
      const waiting = new Map<number, Candle>();
      const times = new Map<number, number | null>();
      const seen: (readonly [number, number])[] = [];
      const burn = (): void => {
        for (;;) {
          const due = [...waiting].filter(([, { dueMs }]) => dueMs <= group.timeMs);
          const [first] = due.sort(([a, one], [b, other]) => one.dueMs - other.dueMs || a - b);
          if (first === undefined) return;
          const [candle, { left }] = first;
          waiting.delete(candle);
          if (left > 0) waiting.set(candle, { dueMs: group.timeMs + MINUTE_MS, left });
          else {
            seen.push([candle, group.timeMs]);
            if (candle % 2 === 0) times.delete(candle);
          }
        }
      };
      for (const { candle, in: ms, left, passedMs, what } of deeds) {
        group.timeMs += passedMs;
        if (what === 'restart') group.restart();
        burn();
        if (what === 'put') {
          ask('candles.put', { candle, in: ms, left });
          const atMs = ms === null ? null : group.timeMs - MINUTE_MS + ms;
          // The same time is seen to once, and what else is in the row counts as it is by then.
          const waits = waiting.get(candle);
          if (atMs === null) waiting.delete(candle);
          else if (times.get(candle) !== atMs) waiting.set(candle, { dueMs: atMs, left });
          else if (waits !== undefined) waiting.set(candle, { ...waits, left });
          times.set(candle, atMs);
        } else if (what === 'snuff') {
          ask('candles.snuff', { candle });
          waiting.delete(candle);
          times.delete(candle);
        } else ask('holdings.open');
        const next = Math.min(...[...waiting.values()].map(({ dueMs }) => dueMs));
        if (waiting.size > 0)
          assert.ok((group.machine.dueMs?.(group.timeMs) ?? Infinity) <= Math.max(next, group.timeMs));
      }
      group.timeMs += 3 * MINUTE_MS;
      burn();
      ask('holdings.open');
      const found = ask('candles.seen') as (readonly [number, number])[];
      const inOrder = (a: readonly [number, number], b: readonly [number, number]): number =>
        a[1] - b[1] || a[0] - b[0];
      assert.deepEqual([...found].sort(inOrder), seen.sort(inOrder));
    }),
    { numRuns: 40 },
  );
});

test('a row whose rule throws rests for a minute and is reported, and the others go on', () => {
  const group = new AuthoredGroup(world({ candles }));
  const ask = group.player(1);
  for (const [candle, left] of [
    [1, 3],
    [3, 0],
    [5, 0],
  ] as const)
    ask('candles.put', { candle, in: MINUTE_MS + 10 * candle, left });
  group.timeMs += 1_000;
  ask('holdings.open');
  assert.deepEqual(
    (ask('candles.seen') as number[][]).map(([candle]) => candle),
    [3, 5],
  );
  assert.deepEqual(group.faults, ['Error: candle 1 burns down the house']);
  ask('candles.put', { candle: 1, in: 0, left: 0 });
  assert.deepEqual(group.faults.length, 1);
});

test('a thousand rows that are due at once are seen to over several entries', () => {
  const group = new AuthoredGroup(world({ candles }));
  const ask = group.player(1);
  for (let candle = 1; candle <= 1_001; candle += 2) ask('candles.put', { candle, in: 2 * MINUTE_MS, left: 0 });
  group.timeMs += MINUTE_MS;
  const counts = Array.from({ length: 4 }, () => {
    ask('holdings.open');
    return (ask('candles.seen') as unknown[]).length;
  });
  assert.deepEqual(counts, [256, 501, 501, 501]);
});
