// Writes files atomically: it writes a draft, syncs it, and renames it.
//
// All of `adapters/node` uses it. A crash may leave a file that ends in `DRAFT`. The folder's owner removes it at the
// next start, or overwrites it.
import { closeSync, fsyncSync, openSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';

export const DRAFT = '.tmp';

/**
 * Replaces the file by one that holds these parts, durably. Throws what the disk refused; the former file is
 * as it was then.
 */
export function publishFile(file: string, parts: Iterable<string | Uint8Array>, mode: number = 0o666): void {
  const draft = file + DRAFT;
  try {
    writeDraft(draft, parts, mode);
    renameSync(draft, file);
  } catch (cause) {
    // On a full disk even that little room matters.
    rmSync(draft, { force: true });
    throw cause;
  }
  syncFolder(dirname(file));
}

function writeDraft(draft: string, parts: Iterable<string | Uint8Array>, mode: number): void {
  const fd = openSync(draft, 'w', mode);
  try {
    // Not `writeSync`: it may write less than it is given, as on a disk that is nearly full.
    for (const part of parts) writeFileSync(fd, part);
    fsyncSync(fd);
  } finally {
    closeSync(fd);
  }
}

/** Makes names durable. Windows has no such call and keeps its names by itself. */
export function syncFolder(folder: string): void {
  if (process.platform === 'win32') return;
  const fd = openSync(folder, 'r');
  try {
    fsyncSync(fd);
  } finally {
    closeSync(fd);
  }
}
