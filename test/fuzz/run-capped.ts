// Runs the cases of one target in a child process, and reports how they ended.
//
// The child writes its counts to a file after each case. So even a child that dies without a word names its seed.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text as textOf } from 'node:stream/consumers';

/** Both times are processor time, so a busy machine fails no case. Resident memory includes buffers. */
export const CAPS = { residentMbMax: 1_024, caseMsMax: 5_000, drawMsMax: 120_000 };
/** The file `counts` has these numbers as doubles. */
export const COUNTS = ['taken', 'refused', 'stopped', 'failed', 'processorMs', 'residentMb'] as const;
const LAST_WORDS_MAX = 1_500;

export type Job = typeof CAPS & { readonly module: string; readonly from: number; readonly cases: number };
export type Counts = Record<(typeof COUNTS)[number], number>;

export interface Failure {
  readonly seed: number;
  readonly kind: 'exception' | 'time' | 'memory' | 'crash';
  readonly text: string;
}

export interface Report extends Counts {
  /** Only an exception lets the target go on, so fewer cases may have run than were asked for. */
  readonly cases: number;
  /** Lists the first failure at each place in the code. */
  readonly failures: readonly Failure[];
}

export async function runCapped(job: Job): Promise<Report> {
  const folder = mkdtempSync(join(tmpdir(), 'bm-fuzz-'));
  try {
    writeFileSync(join(folder, 'counts'), new Float64Array(COUNTS.length));
    writeFileSync(join(folder, 'failures'), '');
    // Without a limit of its own, the heap may fill the cap with garbage.
    const flags = ['--conditions=bm-source', `--max-old-space-size=${job.residentMbMax / 2}`];
    const words = [...flags, join(import.meta.dirname, 'capped-child.ts'), JSON.stringify(job), folder];
    const env = { ...process.env, TMPDIR: folder };
    const child = spawn(process.execPath, words, { env, stdio: ['ignore', 'ignore', 'pipe'] });
    const [lastWords, [code, signal]] = await Promise.all([textOf(child.stderr), once(child, 'close')]);
    const ending = `The process ended with ${signal ?? code}.\n${lastWords.slice(0, LAST_WORDS_MAX)}`;
    return reportIn(folder, job, ending);
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

function reportIn(folder: string, job: Job, ending: string): Report {
  const numbers = new Float64Array(new Uint8Array(readFileSync(join(folder, 'counts'))).buffer);
  const counts = Object.fromEntries(COUNTS.map((name, at) => [name, numbers[at]])) as Counts;
  const lines = readFileSync(join(folder, 'failures'), 'utf8').split('\n').slice(0, -1);
  const failures = lines.map((line) => JSON.parse(line) as Failure);
  const cases = counts.taken + counts.refused + counts.stopped + counts.failed;
  const isCapped = failures.some(({ kind }) => kind !== 'exception');
  if (cases === job.cases && !isCapped) return { cases, ...counts, failures };
  if (!isCapped) failures.push({ seed: job.from + cases, kind: 'crash', text: ending });
  return { cases: cases + 1, ...counts, failed: counts.failed + 1, failures };
}
