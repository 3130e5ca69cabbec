import assert from 'node:assert/strict';
import test from 'node:test';
import { LogClocks } from '../../../src/sim/checks/log-clocks.ts';
import { Verdicts } from '../../../src/sim/checks/violation.ts';
import { EventQueue, MachineClock } from '../../../src/sim/machine/queue.ts';

const AHEAD_MS = 90_000;

/** The clocks in `wrong` jump ahead and back in turn. Then a log gets the wrong time. */
function verdictOf(count: number, wrong: readonly number[], apartMs: number) {
  const [queue, verdicts] = [new EventQueue(), new Verdicts()];
  const check = new LogClocks(queue, verdicts);
  const newClock = () => new MachineClock(queue, { driftPpm: 0, skewMs: 0 });
  const clocks = Array.from({ length: count }, newClock);
  for (const clock of clocks) check.adds(clock);
  for (const at of wrong) {
    clocks[at]?.jumpWall(AHEAD_MS);
    check.look();
    clocks[at]?.jumpWall(-AHEAD_MS);
    queue.at(queue.nowUs + apartMs * 1_000, () => check.look());
    queue.step(Infinity);
  }
  check.stamped('economy', newClock().wallMs + AHEAD_MS);
  return verdicts.first?.invariant;
}

test('two of three clocks that are wrong within a minute may move a log ahead', () => {
  assert.equal(verdictOf(3, [0, 1], 1_000), undefined);
});

test('one clock may not move a log ahead, however often it is wrong', () => {
  assert.equal(verdictOf(3, [0, 0], 1_000), 'TIME');
});

test('two clocks that are wrong in turn may not move a log ahead after a minute, or in a larger world', () => {
  assert.equal(verdictOf(3, [0, 1], 61_000), 'TIME');
  assert.equal(verdictOf(9, [0, 1], 1_000), 'TIME');
});
