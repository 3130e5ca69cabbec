// Makes a temporary folder that belongs to this process, and removes those of processes that were killed.
//
// A rehearsal keeps players' data in one, which must not stay on the disk unnoticed.
import { lstatSync, readdirSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { signalProcess } from '../processes/children.ts';
import { StartError } from '../start-error.ts';
import { makeTempFolder, removeFolder } from './drill-files.ts';

/** The folder's name is `prefix`, the process's ID and random letters. Throws `StartError` if the disk refuses. */
export function makeProcessFolder(prefix: string): string {
  try {
    for (const name of readdirSync(tmpdir())) if (isLeftOver(name, prefix)) removeFolder(join(tmpdir(), name));
    return makeTempFolder(`${prefix}${process.pid}-`);
  } catch (cause) {
    if (!(cause instanceof Error && 'code' in cause)) throw cause;
    throw new StartError(`${tmpdir()} can't be used (${String(cause.code)}). Name another folder in TMPDIR.`, {
      cause,
    });
  }
}

function isLeftOver(name: string, prefix: string): boolean {
  const pid = name.startsWith(prefix) ? /^([1-9]\d{0,8})-\w{6}$/.exec(name.slice(prefix.length))?.[1] : undefined;
  if (pid === undefined) return false;
  const found = lstatSync(join(tmpdir(), name), { throwIfNoEntry: false });
  return found?.isDirectory() === true && found.uid === (process.getuid?.() ?? 0) && !signalProcess(Number(pid), 0);
}
