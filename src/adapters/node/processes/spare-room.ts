// Says whether this machine can do two things at once without slowing a world that runs on it.
//
// `publish` asks before it runs its trials side by side, and a node before it indexes its audit files.
// The load average would still count a build or a test run that ended a minute ago.
import { availableParallelism, cpus } from 'node:os';
import { setTimeout as sleep } from 'node:timers/promises';

/** Linux counts processor time in steps of 10 ms. */
const SAMPLE_MS = 100;

/** Whether a further thread would find a mostly idle core, and this much free memory. The caller takes one core. */
export async function hasSpareRoom(memoryMb: number): Promise<boolean> {
  return (
    process.availableMemory() >= memoryMb * 2 ** 20 && availableParallelism() - (await busyCores(othersBusyMs)) > 1
  );
}

/** Whether at least half a core is idle, so that work in the background takes little from players. */
export async function hasIdleTime(): Promise<boolean> {
  return cpus().length - (await busyCores(allBusyMs)) >= 0.5;
}

async function busyCores(busyMs: () => number): Promise<number> {
  const [beforeMs, beganMs] = [busyMs(), performance.now()];
  await sleep(SAMPLE_MS);
  return (busyMs() - beforeMs) / (performance.now() - beganMs);
}

/** Returns the processor time of all processes since the machine started. */
function allBusyMs(): number {
  return cpus().reduce((sum, { times }) => sum + times.user + times.nice + times.sys, 0);
}

function othersBusyMs(): number {
  const { user, system } = process.cpuUsage();
  return allBusyMs() - (user + system) / 1_000;
}
