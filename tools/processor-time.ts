// Tells how much processor time this process has taken, together with the processes that it started.
//
// `test/together` times pure files with it. Without /proc, only the process itself counts.
import { existsSync, readFileSync } from 'node:fs';

const STAT = '/proc/self/stat';
/** Linux counts in this unit on every machine. */
const TICKS_PER_SECOND = 100;
/** Behind the name in parentheses: user and system time of this process, then those of its children. */
const TIMES = [11, 12, 13, 14] as const;

export function secondsSoFar(): number {
  const { user, system } = process.cpuUsage();
  if (!existsSync(STAT)) return (user + system) / 1e6;
  const fields = readFileSync(STAT, 'latin1').replace(/.*\) /s, '').split(' ');
  return TIMES.reduce((sum, place) => sum + Number(fields[place]), 0) / TICKS_PER_SECOND;
}
