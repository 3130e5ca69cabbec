// The machine's clock and loop behind the `Clock` port.
//
// Every node process uses it; tests of cores hand in clocks of their own. Timers hold the process
// open, as the loop that set them wants to run again.
import { AsyncResource } from 'node:async_hooks';
import { performance } from 'node:perf_hooks';
import { clearTimeout, setImmediate, setTimeout } from 'node:timers';

import type { Clock } from '../../runtime/ports.ts';

/** `setTimeout` takes a signed 32-bit delay; anything above fires at once. */
const TIMEOUT_MS_MAX: number = 2 ** 31 - 1;

/**
 * Shifts this process's time so that its seconds begin with the machine's. All processes of a machine then tick together
 * (`base/ticks.ts`), and each reads the others' heartbeats in one wake-up. Node's timers count the same milliseconds.
 */
const PHASE_MS: number = (Number(process.hrtime.bigint() / 1_000n) / 1_000 - performance.now()) % 1_000;

/** All that waits for one millisecond shares a timer. A timer of Node.js costs more than most periodic work does. */
interface Alarm {
  readonly atMs: number;
  readonly waiters: Set<{ readonly wake: () => void }>;
  timer: NodeJS.Timeout | undefined;
}

const alarms = new Map<number, Alarm>();
/** No waiter may inherit the context of another, because `stray-faults.ts` forgives errors in a studio's context. */
const ownContext = new AsyncResource('clock');

export const systemClock: Clock = {
  monotonicMs,
  wallMs: () => Date.now(),
  wakeAt(atMs, wake) {
    const alarm = alarms.get(atMs) ?? plan(atMs);
    const waiter = { wake };
    alarm.waiters.add(waiter);
    return () => {
      if (!alarm.waiters.delete(waiter) || alarm.waiters.size > 0) return;
      clearTimeout(alarm.timer);
      forget(alarm);
    };
  },
  defer(run) {
    setImmediate(run);
  },
};

function plan(atMs: number): Alarm {
  const alarm: Alarm = { atMs, waiters: new Set(), timer: undefined };
  alarms.set(atMs, alarm);
  arm(alarm);
  return alarm;
}

function arm(alarm: Alarm): void {
  const delayMs = Math.min(Math.max(alarm.atMs - monotonicMs(), 0), TIMEOUT_MS_MAX);
  alarm.timer = setTimeout(fire, delayMs, alarm);
}

function fire(alarm: Alarm): void {
  // Node.js may fire a little early by this clock, and a long sleep comes in pieces.
  if (monotonicMs() < alarm.atMs) return arm(alarm);
  forget(alarm);
  try {
    ownContext.runInAsyncScope(wakeAll, undefined, alarm);
  } finally {
    // A waiter that throws must not take the others with it.
    if (alarm.waiters.size > 0) arm(alarm);
  }
}

function wakeAll({ waiters }: Alarm): void {
  for (const waiter of waiters) {
    waiters.delete(waiter);
    waiter.wake();
  }
}

/** Later waiters for the same millisecond get a new timer, so input is read before they run. */
function forget(alarm: Alarm): void {
  if (alarms.get(alarm.atMs) === alarm) alarms.delete(alarm.atMs);
}

function monotonicMs(): number {
  return Math.floor(performance.now() + PHASE_MS);
}
