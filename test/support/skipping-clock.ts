// A clock for tests of commands that poll: every wait ends immediately, and the time jumps to its end.
import type { Clock } from '../../src/runtime/ports.ts';

/** Reads and moves `time.nowMs`, which the test may set, too. */
export function skippingClock(time: { nowMs: number }): Clock {
  return {
    monotonicMs: () => time.nowMs,
    wallMs: () => time.nowMs,
    wakeAt: (atMs, wake) => {
      time.nowMs = atMs;
      queueMicrotask(wake);
      return () => {};
    },
    defer: (run) => queueMicrotask(run),
  };
}
