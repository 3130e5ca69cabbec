// Watches this thread's rules from another thread, and keeps a note on disk while one of them runs for long.
//
// A node starts it if the world has a studio's code, and so does the trial of a change. The supervisor reads the note.
// The note is written early, because a full heap ends the process without warning.
import { isMainThread, Worker } from 'node:worker_threads';
import { readable } from '../../../base/errors.ts';
import { DUE_ROWS, MARK, MARK_COUNT, NO_CALLER, watchRules } from '../../../base/running-rule.ts';
import { noteSlowRun } from '../../../base/slow-runs.ts';
import { type Hang, hangSchema, type RuleRun } from '../../../wire/status/hangs.ts';
import { hasFile, readJson, removeFile } from '../files/process-files.ts';

/** Backups leave out files with this ending. */
const NOTE = 'running-rule.tmp';
const LOOK_EVERY_MS = 100;
/** The thread rests while no studio's rule runs. It still looks this often, because BlueMarble's own code may hang. */
const REST_MS = 2_000;
/** Each rule sets `used`. The thread goes on to `quiet` at its next look, and to `resting` at the one after. */
const USE = { quiet: 0, used: 1, resting: 2 } as const;
const SLOW_MS = 1_000;
const ANNOUNCE_MS = 3_000;
/** `dev` restarts after this time. */
export const RESTART_MS = 5_000;
/** A rule that gets almost no processor time only counts as slow. In a node, it counts in full after this time. */
const STARVED_MS_MAX = 30_000;
const ORPHAN_MS_MAX = 3_000;
/** Holds about 30,000 names. A rule beyond that goes unnamed. Unused pages take no memory. */
const NAME_BYTES_MAX: number = 1024 * 1024;

/**
 * This is plain text, because a thread that loads no module stays small. It counts its looks instead of reading a clock,
 * so a paused process doesn't seem to hang.
 */
const THREAD = `
const { renameSync, rmSync, writeFileSync, writeSync } = process.getBuiltinModule('node:fs');
const { marks, names, use, file, advice, MARK, supervisor, restarts } = process.getBuiltinModule('node:worker_threads').workerData;
const never = new Int32Array(new SharedArrayBuffer(4));
let usedBefore;
function write(forMs) {
  const now = Object.fromEntries(Object.entries(MARK).map(([name, place]) => [name, marks[place]]));
  const { log, index, term, timeMs, sender, number, player, event } = now;
  const [rule, code] = [now.rule, now.code].map((at) => Buffer.from(names.slice(at, names.indexOf(0, at))).toString());
  if (advice !== undefined && forMs === ${ANNOUNCE_MS} && rule !== '')
    writeSync(2, rule + " doesn't return. " + advice + '\\n');
  const isRecurring = index > 0 && event === 0 && sender !== ${DUE_ROWS} && (player === ${NO_CALLER} || now.call !== now.rule);
  const run = { log, index, term, timeMs, sender, number, rule, player: Math.max(0, player), event, code };
  // A sound rule may wait at a breakpoint, or on a machine that swaps. It uses no processor then.
  if (forMs === ${LOOK_EVERY_MS}) usedBefore = process.cpuUsage();
  const isBusy = process.cpuUsage(usedBefore).user / 1000 > ${SLOW_MS} + forMs / 20;
  const countsInFull = isBusy || (advice === undefined && forMs >= ${STARVED_MS_MAX});
  const countedMs = countsInFull ? forMs : Math.min(forMs, ${ANNOUNCE_MS});
  writeFileSync(file + '.tmp', JSON.stringify({ ...run, isRecurring, forMs: countedMs, hasEnded: false }));
  renameSync(file + '.tmp', file);
  if (restarts && forMs >= ${RESTART_MS} && rule !== '' && isBusy) process.kill(process.pid, 'SIGUSR2');
}
function wait(isRunning) {
  if (!isRunning && Atomics.compareExchange(use, 0, ${USE.quiet}, ${USE.resting}) !== ${USE.used})
    return Atomics.wait(use, 0, ${USE.resting}, ${REST_MS});
  Atomics.store(use, 0, ${USE.quiet});
  Atomics.wait(never, 0, 0, ${LOOK_EVERY_MS});
}
for (let last = 0, forMs = 0; ; ) {
  wait(last !== 0);
  const run = marks[MARK.run];
  const wasNoted = forMs > 0;
  forMs = run !== 0 && run === last ? forMs + ${LOOK_EVERY_MS} : 0;
  last = run;
  if (forMs === ${SLOW_MS}) marks.set([marks[MARK.rule], marks[MARK.player]], MARK.slowRule);
  if (forMs >= ${SLOW_MS}) marks.set([run, forMs], MARK.slowRun);
  // A node ends with its supervisor, but a hanging one can't notice that by itself.
  if (forMs > ${ORPHAN_MS_MAX} && supervisor !== undefined && process.ppid !== supervisor) process.kill(process.pid, 'SIGKILL');
  try {
    if (forMs === 0 && wasNoted) rmSync(file, { force: true });
    else if (forMs > 0 && (forMs < ${SLOW_MS} || forMs % ${SLOW_MS} === 0)) write(forMs);
  } catch (cause) {
    // The disk may have room at the next look.
    if (cause.code === undefined) throw cause;
  }
}`;

export type EntryName = Pick<RuleRun, 'log' | 'index' | 'term'>;

/** Call it once in a thread. `finished` hears of each slow entry that ends after all, before anybody has its result. */
export function startWatchdog(folder: string, finished: (entry: EntryName) => void = () => {}): void {
  removeHang(folder);
  const supervisor = isMainThread && process.connected ? process.ppid : undefined;
  startWatching({ file: `${folder}/${NOTE}`, supervisor }, finished);
}

interface Announcing {
  /** It follows the hanging rule's name. */
  readonly advice: string;
  /** The watchdog then ends the process by SIGUSR2, so that its launcher starts it again. */
  readonly restarts: boolean;
}

/** Like `startWatchdog`, for a process without a supervisor. It also prints a hanging rule's name. */
export function announceHangs(folder: string, task: Announcing, finished: (entry: EntryName) => void): void {
  removeHang(folder);
  startWatching({ file: `${folder}/${NOTE}`, ...task }, finished);
}

function startWatching(
  task: { readonly file: string; readonly supervisor?: number | undefined } & Partial<Announcing>,
  finished: (entry: EntryName) => void,
): void {
  const marks = new Float64Array(new SharedArrayBuffer(MARK_COUNT * Float64Array.BYTES_PER_ELEMENT));
  const names = Buffer.from(new SharedArrayBuffer(NAME_BYTES_MAX));
  const use = new Int32Array(new SharedArrayBuffer(Int32Array.BYTES_PER_ELEMENT));
  const numbers = new Map<string, number>();
  let end = 1;
  const add = (name: string): number => {
    const start = end;
    if (start + Buffer.byteLength(name) >= NAME_BYTES_MAX) return 0;
    end += names.write(name, start) + 1;
    numbers.set(name, start);
    return start;
  };
  watchRules({
    marks,
    numberOf(name) {
      if (use[0] !== USE.used && Atomics.exchange(use, 0, USE.used) === USE.resting) Atomics.notify(use, 0);
      return numbers.get(name) ?? add(name);
    },
    slowRunEnded() {
      // The meter times only a sample of a busy rule's runs.
      const [, tookMs = 0, at = 0, player = 0] = marks.subarray(MARK.slowRun);
      const rule = names.toString('utf8', at, names.indexOf(0, at));
      if (rule !== '') noteSlowRun({ rule, player: Math.max(0, player), tookMs });
      const [log = 0, index = 0, term = 0] = [MARK.log, MARK.index, MARK.term].map((place) => marks[place]);
      if (index > 0) finished({ log, index, term });
    },
  });
  const workerData = { ...task, marks, names, use, MARK };
  new Worker(THREAD, { eval: true, workerData, execArgv: [], env: {} }).unref();
}

/** Returns the note in a folder. It's `undefined` if there is none, or if BlueMarble's own code is the slow one. */
export function readHang(folder: string): Hang | undefined {
  // There is hardly ever a note, and a failed read costs an exception.
  if (!hasFile(`${folder}/${NOTE}`)) return undefined;
  const found = readJson(folder, NOTE);
  return found.kind === 'json' ? readable(found.value, (note) => hangSchema.parse(note, NOTE)) : undefined;
}

export function removeHang(folder: string): void {
  if (hasFile(`${folder}/${NOTE}`)) removeFile(folder, NOTE);
}
