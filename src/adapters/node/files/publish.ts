// Files that are there entirely or not at all: written beside their place, synced, then renamed.
//
// Everything in `adapters/node` that publishes a file uses it. What a crash leaves unfinished ends in
// `DRAFT`; whoever owns the folder removes it at the next start, or writes over it.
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
