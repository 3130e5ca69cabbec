import assert from 'node:assert/strict';
import test from 'node:test';
import { TURN_MS_MAX, WorkLine } from '../../src/runtime/work-line.ts';
import { encodeQuery } from '../../src/wire/calls/command.ts';
import { RUN } from '../../src/wire/clients/live-news.ts';

/** Offers 100 queries that take a millisecond each. Returns how many ran in each turn. */
function turnsOf(player: number, call: string): number[] {
  let nowMs = 0;
  const deferred: (() => void)[] = [];
  const clock = {
    monotonicMs: () => nowMs,
    wallMs: () => nowMs,
    wakeAt: () => () => {},
    defer: (run: () => void) => void deferred.push(run),
  };
  const line = new WorkLine(clock, (work) => work());
  const request = encodeQuery({ player, call, args: new Uint8Array(0) });
  const refuse = (): void => assert.fail('a burst is refused');
  for (let i = 0; i < 100; i++) line.offerQuery(request, refuse, () => (nowMs += 1));
  const turns = [nowMs];
  while (line.length > 0) {
    const beganMs = nowMs;
    deferred.shift()?.();
    turns.push(nowMs - beganMs);
  }
  return turns;
}

const SHORT_TURNS = Array.from({ length: 100 / TURN_MS_MAX }, () => TURN_MS_MAX);

test("a burst of players' queries lets the node read its links every few milliseconds", () => {
  assert.deepEqual(turnsOf(7, 'market.lots'), SHORT_TURNS);
});

test('so does a burst of live queries, which gateways ask for in their own name', () => {
  assert.deepEqual(turnsOf(0, `market.${RUN}`), SHORT_TURNS);
});

test("the world's own queries never wait", () => {
  assert.deepEqual(turnsOf(0, 'placement.all'), [100]);
});
