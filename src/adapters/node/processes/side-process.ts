// Runs a program beside a command, and keeps the end of its output.
//
// `host/load` starts its world and its bots with it. Ctrl-C reaches only the command, which then stops them in order.
import { spawn } from 'node:child_process';
import { stripVTControlCharacters } from 'node:util';

/** Each stream keeps this many of its last characters. */
const KEPT_CHARS_MAX = 64_000;

export interface SideStart {
  /** The arguments of Node.js. */
  readonly words: readonly string[];
  readonly environment?: Readonly<Record<string, string>>;
  /** With it, the program gets a link to this process. */
  readonly message?: (message: unknown) => void;
}

export interface SideProcess {
  readonly pid: number | undefined;
  readonly output: { readonly stdout: string; readonly stderr: string };
  /** Resolves with the exit code, or `null` after a signal. */
  readonly ended: Promise<number | null>;
  notify(message: object): void;
  signal(signal: 'SIGTERM' | 'SIGKILL'): void;
}

export function startSideProcess({ words, environment, message }: SideStart): SideProcess {
  // A variable such as BLUEMARBLE_STAFF_URL would point the program at a real world.
  const inherited = Object.entries(process.env).filter(([name]) => !name.startsWith('BLUEMARBLE_'));
  const child = spawn(process.execPath, words, {
    stdio: ['ignore', 'pipe', 'pipe', message === undefined ? 'ignore' : 'ipc'],
    // `up` stops when its launcher is gone.
    env: { ...Object.fromEntries(inherited), BLUEMARBLE_LAUNCHER: String(process.pid), ...environment },
    detached: true,
    windowsHide: true,
  });
  const output = { stdout: '', stderr: '' };
  for (const name of ['stdout', 'stderr'] as const) {
    child[name]?.setEncoding('utf8').on('data', (text: string) => {
      output[name] = (output[name] + stripVTControlCharacters(text)).slice(-KEPT_CHARS_MAX);
    });
  }
  child.on('error', (cause) => (output.stderr += cause.message));
  if (message !== undefined) child.on('message', message);
  return {
    pid: child.pid,
    output,
    ended: new Promise((resolve) => child.on('close', resolve)),
    notify: (order) => void (child.connected && child.send(order, () => {})),
    signal: (signal) => void child.kill(signal),
  };
}
