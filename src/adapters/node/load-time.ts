// Measures how long loading a studio's code blocks this thread.
//
// `publish` and the supervisor use it to predict what the same code costs a node.

/** On a busy machine, other processes can cause this much waiting. Beyond it, the code itself waits for something. */
const WAITING_MS_MAX = 2_000;

/** Returns a function that gives the milliseconds since this call. */
export function startLoadTimer(): () => number {
  const [beganMs, began] = [performance.now(), process.threadCpuUsage()];
  return () => {
    const { user, system } = process.threadCpuUsage(began);
    const [passedMs, workedMs] = [performance.now() - beganMs, (user + system) / 1_000];
    return Math.round(passedMs - workedMs > WAITING_MS_MAX ? passedMs : workedMs);
  };
}
