// Runs the present command in a process that outlives its terminal.
//
// `region restore --force` uses it, because that command stops nodes and must start them again. The process has a
// session of its own, so Ctrl-C, a closed connection and a kill of the visible command don't reach it.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import type { Terminal } from '../terminal.ts';

const LASTING = 'BLUEMARBLE_LASTING';
const EXIT_NOT_DONE = 1;

export interface LastingMessages {
  /** Printed at the first Ctrl-C. A second one ends the visible command only. */
  readonly whenStopped: string;
  /** Printed if the lasting process itself is killed. */
  readonly whenKilled: string;
}

/** Returns the exit code of `work`, which runs in the lasting process. Its output appears in this terminal. */
export async function runLasting(
  work: () => Promise<number>,
  terminal: Terminal,
  { whenStopped, whenKilled }: LastingMessages,
): Promise<number> {
  if (process.env[LASTING] === 'yes') return work();
  const child = spawn(process.execPath, [...process.execArgv, ...process.argv.slice(1)], {
    stdio: ['ignore', 'pipe', 'pipe'],
    env: { ...process.env, [LASTING]: 'yes' },
    detached: true,
    windowsHide: true,
  });
  child.stdout.setEncoding('utf8').on('data', terminal.print);
  child.stderr.setEncoding('utf8').on('data', terminal.note);
  const stopListening = terminal.onStop(() => {
    stopListening();
    terminal.note(`${whenStopped}\n`);
  });
  await once(child, 'close');
  stopListening();
  if (child.exitCode === null) terminal.note(`${whenKilled}\n`);
  return child.exitCode ?? EXIT_NOT_DONE;
}
