// Takes the steps of a simulated world, and lets the promises of its nodes run after each one, as Node's event loop does.
//
// `drills/run-progress.ts` and `simulate/virtual-time.ts` call it. No timer and no I/O runs between two steps, so one
// seed still gives one run.
/* oxlint-disable eslint/no-restricted-globals -- only the real process knows when no promise is left to run */

/** Taken at once, because a test runner's fake timers may replace it. */
const nextTick = process.nextTick.bind(process);
const RESOLVED = Promise.resolve();

/** Calls `step` until it returns false. */
export function takeSteps(step: () => boolean): Promise<void> {
  return new Promise((resolve, reject) => {
    // A tick that a promise schedules runs only after all other promises.
    const afterPromises = (): void => nextTick(take);
    const take = (): void => {
      try {
        if (step()) void RESOLVED.then(afterPromises);
        else resolve();
      } catch (cause) {
        reject(cause);
      }
    };
    void RESOLVED.then(afterPromises);
  });
}
