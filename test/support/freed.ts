// Shows that nothing holds an object any more.
import { setImmediate as nextTurn } from 'node:timers/promises';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';

/** It first waits a turn, because a `WeakRef` holds its object in the turn that last used it. */
export async function collectGarbage(): Promise<void> {
  await nextTurn();
  setFlagsFromString('--expose-gc');
  runInNewContext('gc')();
}

/** Returns the size of the heap after several collections. Finalizers run between them. */
export async function liveBytes(): Promise<number> {
  for (let round = 0; round < 3; round++) await collectGarbage();
  const { heapUsed, external } = process.memoryUsage();
  return heapUsed + external;
}
