// Records how long test files take, and estimates a run from that record. `npm test -- --times` measures them.
//
// A pure file counts its processor time. Any other file counts its wall time, with `FILES_PER_CORE` files on a core.
import { appendFileSync, existsSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { isPure, ROOT, SLOW_FILES, SLOW_LIST } from '../test/sets.ts';

/** Worlds of processes mostly wait. */
export const FILES_PER_CORE = 2;
/** Each run with `--times` appends to this file, which git ignores. */
export const RESULTS = 'test-results.tsv';
const TIMES_LIST = join(ROOT, 'test/times.txt');
/** These guesses stand for a file without a recorded time. */
const GUESSED_SECONDS = { quick: 0.15, slow: 3, withProcesses: 30 };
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

/** The seconds of each measured file, except the quick pure ones. */
export const RECORDED_TIMES: ReadonlyMap<string, number> = new Map(
  Array.from(readFileSync(TIMES_LIST, 'utf8').matchAll(/^(\S+) (\S+)$/gm), ([, path = '', seconds]) => [
    path,
    Number(seconds),
  ]),
);

export function secondsOf(path: string): number {
  const kind = isPure(path) ? (SLOW_FILES.has(path) ? 'slow' : 'quick') : 'withProcesses';
  return RECORDED_TIMES.get(path) ?? GUESSED_SECONDS[kind];
}

/** Estimates the wall time of a run. No run is shorter than its longest file. */
export function secondsOfRun(files: readonly string[], cores: number): number {
  const work = files.reduce((sum, path) => sum + secondsOf(path) / (isPure(path) ? 1 : FILES_PER_CORE), 0);
  return Math.max(work / cores, ...files.map(secondsOf));
}

/** Long files begin early, so that none of them is left alone at the end. */
export function longestFirst(files: readonly string[]): readonly string[] {
  return files.toSorted((one, other) => secondsOf(other) - secondsOf(one));
}

/** Divides files into at most `count` groups that take about equally long. */
export function inEqualGroups(files: readonly string[], count: number): readonly (readonly string[])[] {
  const groups = Array.from({ length: Math.min(count, files.length) }, () => ({ seconds: 0, paths: [] as string[] }));
  for (const path of longestFirst(files)) {
    const shortest = groups.reduce((one, other) => (other.seconds < one.seconds ? other : one));
    shortest.seconds += secondsOf(path);
    shortest.paths.push(path);
  }
  return groups.map(({ paths }) => paths.sort());
}

export function saveResult({ path, seconds }: FileTime, hasPassed: boolean): void {
  appendFileSync(join(ROOT, RESULTS), `${hasPassed ? 'passed' : 'FAILED'}\t${seconds.toFixed(1)}\t${path}\n`);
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

/** Updates the list of slow pure files and the recorded times. Both lose the files that are gone. */
export function saveTimes(times: readonly FileTime[]): void {
  const slow = slowFilesAfter(times, SLOW_FILES).filter((path) => existsSync(path));
  writeFileSync(SLOW_LIST, slow.map((path) => `${path}\n`).join(''));
  const recorded = new Map(RECORDED_TIMES);
  // A pure file that ran alone has also paid for its process.
  for (const { path, seconds, isShared } of times) if (isShared || !isPure(path)) recorded.set(path, seconds);
  const kept = [...recorded].filter(([path]) => (isPure(path) ? slow.includes(path) : existsSync(path)));
  const lines = kept.map(([path, seconds]) => `${path} ${seconds.toFixed(1)}\n`);
  writeFileSync(TIMES_LIST, lines.sort().join(''));
}
