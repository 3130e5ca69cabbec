// A clock for nodes that share one loop: its timers stand still while the process does.
//
// `development.ts` gives it to all nodes. A compiler or a debugger can hold the loop up for longer than a leader may be
// silent. All nodes are held up together, so by this clock nobody was. Afterwards it runs a little fast, until it's right.
// The wall time is always the machine's, so planned events start on time.
import type { Clock } from '../runtime/ports.ts';

const TICK_MS = 20;
/** Any timer may be so late. */
const LATE_MS = 5;
/** After a stall, the clock needs this many times as long to catch up. */
const SLOWNESS = 10;

interface SteadyClock extends Clock {
  /** Timers that were set are still kept. */
  stop(): void;
}

export function steadyClock(clock: Clock): SteadyClock {
  let held = { ms: 0, sinceMs: 0 };
  let tickDueMs = clock.monotonicMs() + TICK_MS;
  let cancelTick = (): void => {};
  /** How far it's behind. Whoever reads the time first after a stop finds it. */
  const behindMs = (): number => {
    const nowMs = clock.monotonicMs();
    const left = Math.max(0, held.ms - Math.floor((nowMs - held.sinceMs) / SLOWNESS));
    const stoodMs = nowMs - tickDueMs - LATE_MS;
    if (stoodMs <= 0) return left;
    tickDueMs += stoodMs;
    held = { ms: left + stoodMs, sinceMs: nowMs };
    return held.ms;
  };
  const monotonicMs = (): number => clock.monotonicMs() - behindMs();
  const tick = (): void => {
    behindMs();
    tickDueMs = clock.monotonicMs() + TICK_MS;
    cancelTick = clock.wakeAt(tickDueMs, tick);
  };
  tick();
  return {
    monotonicMs,
    wallMs: () => clock.wallMs(),
    isShared: true,
    defer: (run) => clock.defer(run),
    wakeAt(atMs, wake) {
      let cancel = (): void => {};
      const arm = (): void => {
        cancel = clock.wakeAt(atMs + behindMs(), () => (monotonicMs() >= atMs ? wake() : arm()));
      };
      arm();
      return () => cancel();
    },
    stop: () => cancelTick(),
  };
}
