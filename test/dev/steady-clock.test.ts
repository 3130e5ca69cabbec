import assert from 'node:assert/strict';
import test from 'node:test';
import { steadyClock } from '../../src/dev/steady-clock.ts';
import type { Clock } from '../../src/runtime/ports.ts';

/** Its process may be held up: whatever fell due meanwhile is late. */
class HeldUpClock implements Clock {
  #nowMs = 0;
  #timers: { readonly atMs: number; readonly wake: () => void }[] = [];

  monotonicMs(): number {
    return this.#nowMs;
  }

  wallMs(): number {
    return this.#nowMs;
  }

  defer(run: () => void): void {
    run();
  }

  wakeAt(atMs: number, wake: () => void): () => void {
    const timer = { atMs, wake };
    this.#timers.push(timer);
    return () => void (this.#timers = this.#timers.filter((each) => each !== timer));
  }

  holdUp(ms: number): void {
    this.#nowMs += ms;
    const due = this.#timers.filter(({ atMs }) => atMs <= this.#nowMs).sort((a, b) => a.atMs - b.atMs);
    this.#timers = this.#timers.filter((timer) => !due.includes(timer));
    for (const { wake } of due) wake();
  }

  pass(ms: number): void {
    for (let passed = 0; passed < ms; passed++) this.holdUp(1);
  }
}

test('a follower does not take its leader for dead because their process was held up', () => {
  const machine = new HeldUpClock();
  const clock = steadyClock(machine);
  const heard: string[] = [];
  clock.wakeAt(50, () => heard.push('heartbeat'));
  clock.wakeAt(300, () => heard.push('election'));
  machine.holdUp(2_000);
  assert.ok(clock.monotonicMs() < 50, 'also for who reads the time before any timer fires');
  machine.pass(200);
  assert.deepEqual(heard, ['heartbeat']);
  machine.pass(100);
  assert.deepEqual(heard, ['heartbeat', 'election']);
});

test('it never runs backwards, and is right again some time after a stop', () => {
  const machine = new HeldUpClock();
  const clock = steadyClock(machine);
  let before = 0;
  for (let step = 0; step < 5_000; step++) {
    machine.holdUp(step % 1_000 === 10 ? 300 : 1);
    const now = clock.monotonicMs();
    assert.ok(now >= before && Number.isInteger(now));
    assert.equal(clock.wallMs(), machine.wallMs(), 'the wall time is never behind');
    before = now;
  }
  machine.pass(20_000);
  assert.equal(clock.monotonicMs(), machine.monotonicMs());
});

test('a timer that was cancelled stays so, also after it was put off', () => {
  const machine = new HeldUpClock();
  const clock = steadyClock(machine);
  const cancel = clock.wakeAt(100, () => assert.fail());
  machine.holdUp(1_000);
  cancel();
  machine.pass(1_000);
});
