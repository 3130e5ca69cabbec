// Notes how much processor time a file of tests took, together with the processes that it started.
//
// With `npm test -- --times`, `test.ts` has each such file load this first, and prints what they noted. Processes that outlive
// the tests aren't counted. Without /proc, only the file's own process is.
import { existsSync, readFileSync } from 'node:fs';
import { relative } from 'node:path';
import { isMainThread } from 'node:worker_threads';
import { noteTime } from './test-times.ts';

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

// What the tests start takes over these flags.
process.execArgv = process.execArgv.filter((flag) => !flag.includes(import.meta.url));

const path = relative(process.cwd(), process.argv[1] ?? '');
if (isMainThread) process.on('exit', () => noteTime({ path, seconds: secondsSoFar(), isShared: false }));
