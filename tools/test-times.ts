// Collects the processor time of test files for `npm test -- --times`, and updates the list of slow pure files.
import { appendFileSync, existsSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { SLOW_FILES, SLOW_LIST } from '../test/sets.ts';

/** A file changes its set only beyond these times, so that noise doesn't change the list. */
const SLOW_FROM_SECONDS = 0.4;
const QUICK_BELOW_SECONDS = 0.15;
const NOTES = 'processor-times';

export interface FileTime {
  readonly path: string;
  readonly seconds: number;
  /** The file ran beside other pure files, so its time includes no start of a process. */
  readonly isShared: boolean;
}

/** Each run has its own temporary folder. */
export function noteTime(time: FileTime): void {
  appendFileSync(join(tmpdir(), NOTES), `${JSON.stringify(time)}\n`);
}

/** Returns the slowest file first. A run that was stopped at once has noted none. */
export function notedTimes(folder: string): readonly FileTime[] {
  const notes = join(folder, NOTES);
  const lines = existsSync(notes) ? readFileSync(notes, 'utf8').trimEnd().split('\n') : [];
  return lines.map((line): FileTime => JSON.parse(line)).sort((one, other) => other.seconds - one.seconds);
}

export function slowFilesAfter(times: readonly FileTime[], before: Iterable<string>): readonly string[] {
  const slow = new Set(before);
  for (const { path, seconds } of times.filter(({ isShared }) => isShared)) {
    if (seconds >= SLOW_FROM_SECONDS) slow.add(path);
    else if (seconds < QUICK_BELOW_SECONDS) slow.delete(path);
  }
  return [...slow].sort();
}

export function saveSlowFiles(times: readonly FileTime[]): void {
  const slow = slowFilesAfter(times, SLOW_FILES).filter((path) => existsSync(path));
  writeFileSync(SLOW_LIST, slow.map((path) => `${path}\n`).join(''));
}
