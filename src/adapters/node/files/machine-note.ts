// Keeps a short text about a world's folder on this machine, outside that folder, so that it outlasts the folder's disk.
//
// `host/backup/own-machine.ts` uses it. The text lies in the user's cache, where a service may write.
// Invariant: a fault loses the text, and never stops a node.
import { createHash } from 'node:crypto';
import { mkdirSync, readFileSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { homedir, hostname } from 'node:os';
import { dirname, join } from 'node:path';
import { syncFolder } from './publish.ts';

const MARK_DIGITS = 32;

/** Names a folder of this machine. It differs for a second world here, and for the same path on another machine. */
export function machineMark(folder: string): string {
  const machine = [tried(() => readFileSync('/etc/machine-id', 'utf8')), hostname()];
  const text = JSON.stringify([...machine, tried(() => realpathSync(folder)) ?? folder]);
  return createHash('sha256').update(text).digest('hex').slice(0, MARK_DIGITS);
}

export function readMachineNote(folder: string): string | undefined {
  return tried(() => readFileSync(fileOf(folder), 'utf8'));
}

/** `undefined` removes the note. The former text goes first, because a removal works on a full disk too. */
export function keepMachineNote(folder: string, text: string | undefined): void {
  if (readMachineNote(folder) === text) return;
  tried(() => {
    const file = fileOf(folder);
    rmSync(file, { force: true });
    mkdirSync(dirname(file), { recursive: true });
    syncFolder(dirname(file));
    if (text !== undefined) writeFileSync(file, text, { mode: 0o600, flush: true });
  });
}

/** Returns the path of one of our folders in the user's cache. */
export function cacheFolder(name: string): string {
  return join(process.env['XDG_CACHE_HOME'] || join(homedir(), '.cache'), 'bluemarble', name);
}

function fileOf(folder: string): string {
  return join(cacheFolder('worlds'), machineMark(folder));
}

/** Returns `undefined` if the system refuses. */
export function tried<Value>(work: () => Value): Value | undefined {
  try {
    return work();
  } catch (cause) {
    if (cause instanceof Error && 'code' in cause) return undefined;
    throw cause;
  }
}
