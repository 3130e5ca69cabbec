// Four gateways share one overloaded leader, in virtual time. Each caller waits for its answer before it calls again.
import assert from 'node:assert/strict';
import test from 'node:test';
import { Admission, type AdmittedCommand } from '../../../src/runtime/admission.ts';
import { AskWindow, type Turn, type WindowedAsk } from '../../../src/services/calls/ask-window.ts';
import type { RouteAnswer } from '../../../src/services/calls/route.ts';
import { overloaded } from '../../../src/wire/peers/peer.ts';
import { commandOf } from '../../support/sent-commands.ts';
import { VirtualClock } from '../../support/virtual-clock.ts';

type Propose = (command: Uint8Array, answer: WindowedAsk['answer']) => void;

const ANSWERED: RouteAnswer = { kind: 'answered', reply: new Uint8Array(0) };
const CALLERS = 640;
const TURN_MS = 5;

/** Has the shipped admission. It commits in one turn what came in the turn before, and applies `perTurn` entries. */
function leaderOf(clock: VirtualClock, perTurn: number): Propose {
  const log: AdmittedCommand[] = [];
  let [applied, committed, workedMs] = [0, 0, 0];
  const admission = new Admission({
    clock: { monotonicMs: () => clock.monotonicMs() + workedMs },
    applied: () => applied,
    applicable: () => committed,
  });
  const turn = () => {
    admission.measure(() => {
      const count = Math.min(perTurn, committed - applied);
      for (const command of log.splice(0, count)) command.answer(ANSWERED);
      applied += count;
      workedMs = (TURN_MS * count) / perTurn;
    });
    workedMs = 0;
    committed = applied + log.length;
    clock.wakeAt(clock.monotonicMs() + TURN_MS, turn);
  };
  turn();
  return (command, answer) => {
    const admitted = admission.admit(command, (given) => answer(given as RouteAnswer));
    if (admitted !== undefined) log.push(admitted);
  };
}

/** Returns the latencies of the gateway's calls. Its callers repeat a refused call, as the client does. */
function gatewayOf(clock: VirtualClock, propose: Propose, number: number, linkMs: number) {
  const after = (ms: number, work: () => void) => clock.wakeAt(clock.monotonicMs() + ms, work);
  const window: AskWindow<WindowedAsk & { command: Uint8Array }> = new AskWindow(clock, (turn) =>
    after(linkMs, () => propose(turn.ask.command, (answer) => after(linkMs, () => window.ended(turn, answer)))),
  );
  const latencies: number[] = [];
  const call = (session: number) => {
    const beganMs = clock.monotonicMs();
    const ask = {
      command: commandOf(session),
      answer(answer: RouteAnswer): void {
        if (answer.kind === 'unavailable') return void after(answer.retryAfterMs, () => window.ask(ask));
        latencies.push(clock.monotonicMs() - beganMs);
        after(1, () => call(session));
      },
    };
    window.ask(ask);
  };
  for (let caller = 1; caller <= CALLERS; caller++) call(number * CALLERS + caller);
  return latencies;
}

for (const perSecond of [3_000, 6_000, 12_000]) {
  test(`gateways share a log that decides ${perSecond} calls a second, and p99 stays under three medians`, () => {
    const clock = new VirtualClock();
    const propose = leaderOf(clock, (perSecond * TURN_MS) / 1_000);
    const gateways = [1, 1, 2, 4].map((linkMs, number) => {
      clock.advance(7);
      return gatewayOf(clock, propose, number, linkMs);
    });
    clock.advance(6_000);
    const served = gateways.map(({ length }) => length);
    const all = gateways.flat().sort((a, b) => a - b);
    const [median = 0, p99 = 0] = [0.5, 0.99].map((share) => all[Math.floor(all.length * share)]);
    const figures = JSON.stringify({ served, median, p99 });
    assert.ok(all.length > 0.95 * 6 * perSecond, figures);
    assert.ok(Math.max(...served) < 2 * Math.min(...served), figures);
    assert.ok(p99 < 3 * median, figures);
  });
}

test('a burst of refusals halves a window once', () => {
  const clock = new VirtualClock();
  const sent: Turn<WindowedAsk>[] = [];
  const window = new AskWindow(clock, (turn) => sent.push(turn));
  for (let asked = 0; asked < CALLERS; asked++) window.ask({ answer() {} });
  for (const turn of sent.splice(0)) window.ended(turn, overloaded(20));
  clock.advance(30);
  assert.equal(sent.length, CALLERS / 2);
});

test('a pause ends when the log has answered all that it took', () => {
  const sent: Turn<WindowedAsk>[] = [];
  const window = new AskWindow(new VirtualClock(), (turn) => sent.push(turn));
  for (let asked = 0; asked < 2; asked++) window.ask({ answer() {} });
  const [taken, refused] = sent.splice(0);
  assert.ok(taken && refused);
  window.ended(refused, overloaded(1_000));
  window.ended(taken, ANSWERED);
  assert.equal(sent.length, 1);
});
