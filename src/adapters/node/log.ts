// Structured log lines: one JSON object per line, to a file or to stderr.
//
// Every process opens one. `sonic-boom` does the writing; a whole logging library around it would take
// megabytes of every node for what two lines do. Lines to a file are written asynchronously and bounded
// in memory, so a slow disk costs lines, never time. Nothing is masked here, because nothing secret may
// be passed in the first place.
import { existsSync, openSync, renameSync, statSync, writeSync } from 'node:fs';

import sonicBoom from 'sonic-boom';

import type { Logger, LogLevel } from '../../runtime/ports.ts';
import { StartError } from './start-error.ts';
import { performance } from 'node:perf_hooks';
import { escapeControls } from '../../base/plain-text.ts';

const SILENT_MS = 10_000;
/** More different causes than this share one silence: the map must not grow with bad input. */
const CAUSES_MAX = 64;
/** A longer text is cut: what strangers send must not decide how long a line is. */
const TEXT_CHARACTERS_MAX = 2_000;
const LIST_LENGTH_MAX = 50;
const DEPTH_MAX = 4;
/** A longer file is set aside as `<file>.1`, in place of the one before. */
const FILE_BYTES_MAX: number = 32 * 1024 * 1024;
/** Lines that wait for the disk; beyond it they are dropped. */
const WAITING_BYTES_MAX: number = 4 * 1024 * 1024;
const STDERR = 2;
const LEVELS: readonly LogLevel[] = ['debug', 'info', 'warn', 'error'];

export interface LogOptions {
  /** Stderr when it is absent. */
  readonly file?: string;
  /** 32 MiB when it is absent. */
  readonly fileBytesMax?: number;
  /** `info` when it is absent. */
  readonly level?: LogLevel;
  /** Who writes: stands in every line as `name`. */
  readonly name: string;
}

/** A logger that ends. */
export interface OwnedLogger extends Logger {
  /**
   * Hands over every line that waits before it returns, so a process may exit after it: what is then in
   * the hands of the system still gets into the file. Never throws. Resolves once the file is closed and
   * holds all of them, or can't.
   */
  close(): Promise<void>;
}

/** A line holds `level`, `time` (ISO 8601), `name`, `event` and, when there are any, `facts`. */
export function openLogger(options: LogOptions): OwnedLogger {
  const { file, name, fileBytesMax = FILE_BYTES_MAX } = options;
  const lost = (cause: unknown): void => reportLoss(name, cause);
  const open = (): sonicBoom.SonicBoom => {
    const to =
      file === undefined ? { fd: STDERR, sync: true } : { fd: openLogFile(file), maxLength: WAITING_BYTES_MAX };
    return new sonicBoom.SonicBoom(to)
      .on('error', lost)
      .once('drop', () => lost('its disk is too slow, so some lines are missing'));
  };
  let sink = open();
  let bytes = file === undefined ? 0 : statSync(file).size;
  const setAside = (path: string): void => {
    const full = sink;
    bytes = 0;
    try {
      // An operator may have moved the file.
      if (existsSync(path)) renameSync(path, `${path}.1`);
      sink = open();
      full.end();
    } catch (cause) {
      lost(cause);
    }
  };
  const least = LEVELS.indexOf(options.level ?? 'info');
  return {
    log(level, event, facts) {
      if (LEVELS.indexOf(level) < least) return;
      const line = { level, time: new Date().toISOString(), name, event };
      const whole = facts === undefined ? line : { ...line, facts: bounded(facts, DEPTH_MAX) };
      const text = `${escapeControls(JSON.stringify(whole))}\n`;
      if (file !== undefined && bytes > fileBytesMax) setAside(file);
      bytes += Buffer.byteLength(text);
      sink.write(text);
    },
    close() {
      try {
        sink.flushSync();
      } catch (cause) {
        lost(cause);
      }
      if (options.file === undefined) return Promise.resolve();
      return new Promise((resolve) => {
        sink.once('close', () => resolve());
        sink.once('error', () => resolve());
        sink.end();
      });
    },
  };
}

/** A full disk must not end a node that could go on, nor hide why one ends. */
function reportLoss(name: string, cause: unknown): void {
  const reason = cause instanceof Error ? cause.message : String(cause);
  try {
    writeSync(STDERR, `The log of ${name} can't be written: ${reason}\n`);
  } catch (unheard) {
    // Standard error mostly lies on the same disk.
    if (!(unheard instanceof Error && 'code' in unheard)) throw unheard;
  }
}

function openLogFile(file: string): number {
  try {
    return openSync(file, 'a', 0o600);
  } catch (cause) {
    throw new StartError(`The log file ${file} can't be written: make its folder writable.`, {
      cause,
    });
  }
}

function bounded(value: unknown, depth: number): unknown {
  if (typeof value === 'string') return cut(value);
  if (typeof value === 'bigint') return String(value);
  if (typeof value !== 'object' || value === null) return value;
  if (depth === 0) return '(deeper)';
  if (value instanceof Error) return boundedError(value, depth);
  if (Array.isArray(value)) {
    const items = value.slice(0, LIST_LENGTH_MAX).map((item) => bounded(item, depth - 1));
    return value.length > LIST_LENGTH_MAX ? [...items, leftOut(value)] : items;
  }
  if (ArrayBuffer.isView(value)) return `(${value.byteLength} bytes)`;
  const all = Object.entries(value);
  const entries = all.slice(0, LIST_LENGTH_MAX);
  if (all.length > LIST_LENGTH_MAX) entries.push(['...', leftOut(all)]);
  return Object.fromEntries(entries.map(([key, item]) => [cut(key), bounded(item, depth - 1)]));
}

function leftOut(all: readonly unknown[]): string {
  return `(${all.length - LIST_LENGTH_MAX} more)`;
}

function boundedError(error: Error, depth: number): unknown {
  const stack = cut(error.stack ?? `${error.name}: ${error.message}`);
  return error.cause === undefined ? { stack } : { stack, cause: bounded(error.cause, depth - 1) };
}

function cut(text: string): string {
  return text.length <= TEXT_CHARACTERS_MAX ? text : `${text.slice(0, TEXT_CHARACTERS_MAX)}...`;
}

// A logger for what strangers can cause: each event and cause is written once per interval. The network's listeners log
// through it, so that a flood of bad connections is one line every ten seconds with a count of the rest, not a full disk.

interface Silence {
  untilMs: number;
  unwritten: number;
}

/**
 * Passes on the first line of each `event` and `facts.cause`, then holds back its equals for ten
 * seconds; the next line written says in `unwritten` how many were held back.
 */
export function rareLogger(logger: Logger): Logger {
  const silences = new Map<string, Silence>();
  return {
    log(level, event, facts = {}) {
      const named = `${event}/${String(facts['cause'])}`;
      const key = silences.has(named) || silences.size < CAUSES_MAX ? named : 'other';
      const nowMs = performance.now();
      const silence = silences.get(key);
      if (silence !== undefined && nowMs < silence.untilMs) {
        silence.unwritten += 1;
        return;
      }
      const unwritten = silence?.unwritten ?? 0;
      silences.set(key, { untilMs: nowMs + SILENT_MS, unwritten: 0 });
      logger.log(level, event, unwritten === 0 ? facts : { ...facts, unwritten });
    },
  };
}
