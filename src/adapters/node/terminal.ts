// The person at the keyboard: what they see, and how they ask us to stop.
//
// The CLI opens it and hands it to `host/`. Colours only where a terminal shows them and NO_COLOR does
// not forbid them (`styleText` of Node decides, per stream).
// Any output may quote a player. So control characters are escaped here, unless they come from `paint` or the text is raw.
import { randomUUID } from 'node:crypto';
import { fstatSync, writeFileSync } from 'node:fs';
import { userInfo } from 'node:os';
import { styleText } from 'node:util';
import { escapeControls } from '../../base/plain-text.ts';

export type Tone = 'plain' | 'strong' | 'faint' | 'good' | 'warning' | 'bad';

const STYLES = {
  plain: 'reset',
  strong: 'bold',
  faint: 'dim',
  good: 'green',
  warning: 'yellow',
  bad: 'red',
} as const;

export interface Terminal {
  /** Whether results go to a terminal that can be redrawn. */
  readonly isLive: boolean;
  readonly columns: number;
  readonly rows: number;
  /** The results: standard output. `raw` keeps control characters, for a screen or a line that is redrawn. */
  print(text: string, form?: 'raw'): void;
  /** Progress and complaints: standard error. */
  note(text: string, form?: 'raw'): void;
  /** Only `print` and `note` can show the result. */
  paint(tone: Tone, text: string): string;
  /**
   * Calls `stop` at every Ctrl-C, SIGTERM and SIGHUP from now on, and once when the launcher that started
   * this process is gone; the process no longer ends by itself then. Returns how to undo that.
   */
  onStop(stop: () => void): () => void;
}

const COLUMNS_WHEN_UNKNOWN = 80;
const ROWS_WHEN_UNKNOWN = 24;
const STDOUT = 1;
const EXIT_NOT_DONE = 1;
const STOP_SIGNALS = ['SIGINT', 'SIGTERM', 'SIGHUP'] as const;
/** A launcher that was killed passes nothing on: it is missed within so long. */
const LAUNCHER_LOOK_MS = 500;
const ESCAPE = '\x1b';
/** Stands for `ESCAPE` in painted text until it's written. No player can guess it. */
const OWN_ESCAPE: string = randomUUID();

export function openTerminal(): Terminal {
  // A process may open many terminals, and needs one listener.
  for (const stream of [process.stdout, process.stderr]) stream.off('error', outlastReader).on('error', outlastReader);
  const isFile = fstatSync(STDOUT).isFile();
  return {
    isLive: process.stdout.isTTY === true && process.env['TERM'] !== 'dumb',
    get columns() {
      return process.stdout.columns || COLUMNS_WHEN_UNKNOWN;
    },
    get rows() {
      return process.stdout.rows || ROWS_WHEN_UNKNOWN;
    },
    print: (text, form) => {
      if (isFile) printToFile(writable(text, form));
      else process.stdout.write(writable(text, form));
    },
    note: (text, form) => void process.stderr.write(writable(text, form)),
    paint: (tone, text) =>
      tone === 'plain' || text === ''
        ? text
        : styleText(STYLES[tone], escapeControls(text), { stream: process.stdout }).replaceAll(ESCAPE, OWN_ESCAPE),
    onStop: (stop) => {
      for (const signal of STOP_SIGNALS) process.on(signal, stop);
      const unwatch = watchLauncher(stop);
      return () => {
        unwatch();
        for (const signal of STOP_SIGNALS) process.off(signal, stop);
      };
    },
  };
}

/** A closed pipe (`| head`) or a terminal that went away is no reason to leave a world unattended. */
function outlastReader(): void {}

function writable(text: string, form: 'raw' | undefined): string {
  return (form === 'raw' ? text : escapeControls(text)).replaceAll(OWN_ESCAPE, ESCAPE);
}

/** On a full disk Node's stream would leave the end of it away and say nothing. */
function printToFile(text: string): void {
  try {
    writeFileSync(STDOUT, text);
  } catch (cause) {
    if (!(cause instanceof Error && 'code' in cause)) throw cause;
    process.stderr.write(`What was printed is not whole: ${cause.message}\n`);
    // Whatever the command made of the rest.
    process.once('exit', () => (process.exitCode ||= EXIT_NOT_DONE));
  }
}

/**
 * The launcher names itself to what it starts; whoever else starts this process may go, as a shell does. It may be dead by
 * now: this process takes a second to get here.
 */
function watchLauncher(gone: () => void): () => void {
  const launcher = Number(process.env['BLUEMARBLE_LAUNCHER']);
  const isThere = (): boolean => process.ppid === launcher && isAlive(launcher);
  // A process between us and a launcher that lives sees to us.
  if (!(launcher > 0) || (!isThere() && isAlive(launcher))) return () => {};
  const timer = setInterval(() => {
    if (isThere()) return;
    clearInterval(timer);
    gone();
  }, LAUNCHER_LOOK_MS);
  timer.unref();
  return () => clearInterval(timer);
}

function isAlive(pid: number): boolean {
  try {
    return process.kill(pid, 0);
  } catch (cause) {
    return cause instanceof Error && 'code' in cause && cause.code === 'EPERM';
  }
}

/** Of the person who runs this process, as the system knows them; empty where it doesn't. */
export function userName(): string {
  try {
    return userInfo().username;
  } catch {
    return '';
  }
}
