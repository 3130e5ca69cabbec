import assert from 'node:assert/strict';
import test from 'node:test';
import { CallLine } from '../../../src/sim/twin/call-line.ts';

/** Two commands arrive, and the first arrives again. Returns the difference when the second is decided first. */
function differenceIf(isUndone: boolean): string | undefined {
  const line = new CallLine();
  const [first, second] = [
    { session: 7, number: 1 },
    { session: 7, number: 2 },
  ];
  const decide = (within: object) =>
    line.decided({ kind: 'command', name: 'shop.buy', context: { player: 1, within } } as never, 2);
  for (const command of [first, second]) line.arrived(command as never, 2);
  if (isUndone) line.undone(first);
  line.arrived(first as never, 2);
  return (decide(second) ?? decide(first))?.kind;
}

test('a later call may overtake a repeated one only if the log had given that one up', () => {
  assert.deepEqual([differenceIf(true), differenceIf(false)], [undefined, 'order']);
});
