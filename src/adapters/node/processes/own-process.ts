// Measures the process of a node, and writes to its standard error.
import { performance } from 'node:perf_hooks';

export const OWN_PID: number = process.pid;

export function writeError(text: string): void {
  process.stderr.write(text);
}

export function residentBytes(): number {
  return process.memoryUsage.rss();
}

/** Returns the processor time of all threads so far. */
export function processorMs(): number {
  const { user, system } = process.cpuUsage();
  return Math.round((user + system) / 1_000);
}

/** Returns how long the event loop has worked so far. */
export function loopMs(): number {
  return performance.eventLoopUtilization().active;
}
