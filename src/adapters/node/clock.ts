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
interface Moment {
  readonly atMs: number;
  readonly waiters: Set<{ readonly wake: () => void }>;
  timer: NodeJS.Timeout | undefined;
}

const moments = new Map<number, Moment>();
/** No waiter may inherit the context of another, because `stray-faults.ts` forgives errors in a studio's context. */
const ownContext = new AsyncResource('clock');

export const systemClock: Clock = {
  monotonicMs,
  wallMs: () => Date.now(),
  wakeAt(atMs, wake) {
    const moment = moments.get(atMs) ?? plan(atMs);
    const waiter = { wake };
    moment.waiters.add(waiter);
    return () => {
      if (!moment.waiters.delete(waiter) || moment.waiters.size > 0) return;
      clearTimeout(moment.timer);
      forget(moment);
    };
  },
  defer(run) {
    setImmediate(run);
  },
};

function plan(atMs: number): Moment {
  const moment: Moment = { atMs, waiters: new Set(), timer: undefined };
  moments.set(atMs, moment);
  arm(moment);
  return moment;
}

function arm(moment: Moment): void {
  const delayMs = Math.min(Math.max(moment.atMs - monotonicMs(), 0), TIMEOUT_MS_MAX);
  moment.timer = setTimeout(fire, delayMs, moment);
}

function fire(moment: Moment): void {
  // Node.js may fire a little early by this clock, and a long sleep comes in pieces.
  if (monotonicMs() < moment.atMs) return arm(moment);
  forget(moment);
  try {
    ownContext.runInAsyncScope(wakeAll, undefined, moment);
  } finally {
    // A waiter that throws must not take the others with it.
    if (moment.waiters.size > 0) arm(moment);
  }
}

function wakeAll({ waiters }: Moment): void {
  for (const waiter of waiters) {
    waiters.delete(waiter);
    waiter.wake();
  }
}

/** Later waiters for the same millisecond get a new timer, so input is read before they run. */
function forget(moment: Moment): void {
  if (moments.get(moment.atMs) === moment) moments.delete(moment.atMs);
}

function monotonicMs(): number {
  return Math.floor(performance.now() + PHASE_MS);
}
