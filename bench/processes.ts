// Reads from Linux's /proc what other processes have used.
import { readFileSync } from 'node:fs';
import { usageOf } from '../src/adapters/node/processes/usage.ts';

/** Adds up the processor time of these processes, in user and kernel mode. */
export function processorMsOf(pids: readonly number[]): number {
  return pids.reduce((sum, pid) => {
    const usage = usageOf(pid);
    if (usage === undefined) throw new Error(`The process ${pid} has ended, so its time can't be read.`);
    return sum + usage.processorMs;
  }, 0);
}

/** Returns the processor time of a process's main thread, in user and kernel mode. */
export function mainThreadMsOf(pid: number): number {
  return Number.parseInt(readFileSync(`/proc/${pid}/schedstat`, 'utf8'), 10) / 1e6;
}

/** Gives the most memory that a process has had resident. */
export function peakMegabytesOf(pid: number): number {
  const kibibytes = /^VmHWM:\s*(\d+)/m.exec(readFileSync(`/proc/${pid}/status`, 'utf8'))?.[1];
  return (Number(kibibytes) * 1_024) / 1e6;
}
