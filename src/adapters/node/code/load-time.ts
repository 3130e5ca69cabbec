// Measures how long loading a studio's code blocks this thread.
//
// `publish` and the supervisor use it to predict what the same code costs a node. A busy machine must not make code look slow.
import { existsSync, readFileSync } from 'node:fs';

/** A busy disk can cause this much waiting. Beyond it, the code itself waits for something. */
const WAITING_MS_MAX = 2_000;
const SCHEDULER = '/proc/thread-self/schedstat';

/** Returns a function that gives the milliseconds since this call. */
export function startLoadTimer(): () => number {
  const [beganMs, began] = [ownTimeMs(), process.threadCpuUsage()];
  return () => {
    const { user, system } = process.threadCpuUsage(began);
    const [passedMs, workedMs] = [ownTimeMs() - beganMs, (user + system) / 1_000];
    return Math.round(passedMs - workedMs > WAITING_MS_MAX ? passedMs : workedMs);
  };
}

/** This clock stands still while the thread waits for a processor. Only Linux reports that time. */
function ownTimeMs(): number {
  const [, queuedNs = 0] = existsSync(SCHEDULER) ? readFileSync(SCHEDULER, 'utf8').split(' ').map(Number) : [];
  return performance.now() - queuedNs / 1e6;
}
