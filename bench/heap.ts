// What the heap of this process holds once the garbage is collected.
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';

export function heapBytes(): number {
  collectGarbage();
  const { heapUsed, external } = process.memoryUsage();
  return heapUsed + external;
}

/** All of it, at once. */
export function collectGarbage(): void {
  // V8 would drop unused code after some time, and a benchmark would subtract those megabytes.
  setFlagsFromString('--no-flush-bytecode');
  setFlagsFromString('--expose-gc');
  (runInNewContext('gc') as () => void)();
}
