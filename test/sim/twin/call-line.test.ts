import assert from 'node:assert/strict';
import test from 'node:test';
import { CallLine } from '../../../src/sim/twin/call-line.ts';
import { awaitsShardAfterDraw } from '../../../src/sim/twin/divided-log.ts';

/** Two commands arrive, and the first arrives again. Returns the difference when the second is decided first. */
function differenceIf(isUndone: boolean, overtakenAfterMs = 0, otherLogMs = 0): string | undefined {
  const line = new CallLine();
  const [first, second] = [
    { session: 7, number: 1 },
    { session: 7, number: 2 },
  ];
  const decide = (within: object, afterMs: number) => {
    line.advance(2, 500 + afterMs);
    line.advance(3, otherLogMs);
    return line.decided({ kind: 'command', name: 'shop.buy', context: { player: 1, within } } as never, 2);
  };
  line.advance(2, 500);
  for (const command of [first, second]) line.arrived(command as never, 2);
  if (isUndone) line.undone(first);
  line.arrived(first as never, 2);
  return (decide(second, overtakenAfterMs) ?? decide(first, 60_000))?.kind;
}

test('a later call may overtake a repeated one at once only if the log had given that one up', () => {
  assert.deepEqual([differenceIf(true), differenceIf(false)], [undefined, 'order']);
});

test('a later call may overtake one that has waited ten seconds for a shard, but no sooner', () => {
  assert.deepEqual([differenceIf(false, 10_000), differenceIf(false, 9_999)], [undefined, 'order']);
});

test("another log's clock neither lengthens nor shortens a call's wait", () => {
  assert.deepEqual([differenceIf(false, 0, 60_000), differenceIf(false, 10_000, 1)], ['order', undefined]);
});

test('a call that has left its line excuses only the overtaking of itself', () => {
  const line = new CallLine();
  const calls = [1, 2, 3].map((number) => ({ session: 7, number }));
  for (const command of calls) line.arrived(command as never, 2);
  line.leftLine({ session: 7, number: 1 });
  const kinds = calls
    .toReversed()
    .map((within) => line.decided({ kind: 'command', name: 'shop.buy', context: { player: 1, within } } as never, 2));
  assert.deepEqual(
    kinds.map((contrast) => contrast?.kind),
    [undefined, 'order', undefined],
  );
});

test('a call that its log sets aside without waiting for a shard or a slot still holds up its line', () => {
  const excuses = [{}, { awaitedLog: 3 }, { needs: [1] }, { awaitedLog: 3, draw: null }].map((job) =>
    awaitsShardAfterDraw({ draw: 1, sender: 0, needs: [], awaitedLog: null, ...job } as never),
  );
  assert.deepEqual(excuses, [false, true, true, false]);
});

/** Returns whether a command's repeat in this log must draw the numbers of its first try, which log 2 made. */
function mustDrawAlike({ isUndone = false, isRenewed = false, log = 2 }): boolean {
  const [line, command] = [new CallLine(), { session: 7, number: 1 }];
  line.arrived(command as never, 2);
  const first = line.secretOf(command, 2);
  if (isRenewed) line.renewedSecret(2);
  if (isUndone) line.undone(command);
  line.arrived(command as never, log);
  return line.secretOf(command, log) === first;
}

test('a repeated call may draw other numbers only if its log had given it up, and it meets another secret', () => {
  const repeats = [{}, { isRenewed: true }, { log: 3 }];
  assert.deepEqual(repeats.map(mustDrawAlike), [true, true, true]);
  assert.deepEqual(
    repeats.map((repeat) => mustDrawAlike({ ...repeat, isUndone: true })),
    [true, false, false],
  );
});
