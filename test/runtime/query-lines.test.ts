import assert from 'node:assert/strict';
import test from 'node:test';
import { QueryLines } from '../../src/runtime/query-lines.ts';
import { TURN_MS_MAX } from '../../src/runtime/work-line.ts';
import { encodeQuery } from '../../src/wire/calls/command.ts';
import { RUN } from '../../src/wire/clients/live-news.ts';

/** Makes a node's lines. Each offered query takes a millisecond. */
function busyNode() {
  let nowMs = 0;
  const deferred: (() => void)[] = [];
  const clock = {
    monotonicMs: () => nowMs,
    wallMs: () => nowMs,
    wakeAt: () => () => {},
    defer: (run: () => void) => void deferred.push(run),
  };
  const lines = new QueryLines(clock, (work) => work());
  const offer = (count: number, player: number, call: string): void => {
    const request = encodeQuery({ player, call, args: new Uint8Array(0) });
    const refuse = (): void => assert.fail('a burst is refused');
    for (let i = 0; i < count; i++) lines.offer(request, refuse, () => (nowMs += 1));
  };
  return { clock, lines, offer, deferred };
}

/** Offers 100 queries, and returns how many ran in each turn. */
function turnsOf(player: number, call: string): number[] {
  const { clock, lines, offer, deferred } = busyNode();
  offer(100, player, call);
  const turns = [clock.monotonicMs()];
  while (lines.length > 0) {
    const beganMs = clock.monotonicMs();
    deferred.shift()?.();
    turns.push(clock.monotonicMs() - beganMs);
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

test("a live query doesn't wait behind other players' queries", () => {
  const { lines, offer } = busyNode();
  offer(100, 7, 'market.lots');
  const waiting = lines.length;
  offer(1, 0, `market.${RUN}`);
  assert.deepEqual([waiting, lines.length], [100 - TURN_MS_MAX, waiting]);
});

test("a query waits for one of another player's 60, and those keep their order", () => {
  const { lines, offer, deferred } = busyNode();
  offer(TURN_MS_MAX, 9, 'market.lots');
  const ran: string[] = [];
  const ask = (player: number, name: string): void =>
    lines.offer(
      encodeQuery({ player, call: 'market.lots', args: new Uint8Array(0) }),
      () => assert.fail(),
      () => ran.push(name),
    );
  for (let number = 0; number < 60; number++) ask(7, `ann ${number}`);
  ask(8, 'bob');
  while (lines.length > 0) deferred.shift()?.();
  assert.deepEqual(ran.slice(0, 4), ['ann 0', 'bob', 'ann 1', 'ann 2']);
  assert.equal(ran.length, 61);
});
