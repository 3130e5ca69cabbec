// Ends what tests and benchmarks have started and left running: worlds outlive those who started them.
//
// `test.ts` and `bench/main.ts` call it when they are stopped. A process is told by its environment, which it
// has from the run.
import { existsSync, mkdtempSync, readdirSync, readFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';

const LOOK_EVERY_MS = 20;

/** All that is started from now on has this folder in its environment, and what it writes lies there. */
export function markStarted(name: string): string {
  const home = mkdtempSync(join(tmpdir(), name));
  process.env['TMPDIR'] = home;
  // A backup saves its key in the user's home, which no test may touch.
  process.env['XDG_CONFIG_HOME'] = join(home, 'config');
  return home;
}

/** Kills all processes that were started with `mark` in their environment, and waits until they are gone. */
export async function endLeft(mark: string): Promise<void> {
  for (let left = markedBy(mark); left.length > 0; left = markedBy(mark)) {
    // Redis overwrites its environment, so only the group of the shell that guards it leads to it.
    for (const pid of left) for (const target of [-pid, pid]) kill(target);
    await sleep(LOOK_EVERY_MS);
  }
}

/** None where the system does not tell: there worlds end by themselves, some seconds after their tests. */
function markedBy(mark: string): readonly number[] {
  const pids = existsSync('/proc/self/environ') ? readdirSync('/proc').filter((name) => /^\d+$/.test(name)) : [];
  return pids.filter((pid) => environmentOf(pid).includes(mark)).map(Number);
}

/** Empty for a process that has ended, or is somebody else's. */
function environmentOf(pid: string): string {
  try {
    return readFileSync(`/proc/${pid}/environ`, 'latin1');
  } catch {
    return '';
  }
}

function kill(pid: number): void {
  try {
    process.kill(pid, 'SIGKILL');
  } catch {
    // It was quicker, or it leads no group.
  }
}
