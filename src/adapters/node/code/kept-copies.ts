// Reads kept code for a bucket, and keeps code that comes from one.
//
// `host/backup` calls it. A node reads while it serves players, so the thread pool does the reading and the hashing.
import { subtle } from 'node:crypto';
import { statSync, utimesSync } from 'node:fs';
import { readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { DRAFT } from '../files/publish.ts';
import { keepReceived } from './kept-module.ts';

export interface KeptCopy {
  readonly digest: string;
  /** These times say which version is the newest. */
  readonly keptAtMs: number;
  readonly files: readonly { readonly name: string; readonly hash: string; readonly bytes: Uint8Array }[];
}

/** Returns when a file or a folder last changed, in Unix milliseconds, or 0 if it's missing. */
export function changedAtMs(path: string): number {
  return statSync(path, { throwIfNoEntry: false })?.mtimeMs ?? 0;
}

export async function readKept(folder: string, digest: string): Promise<KeptCopy> {
  const home = join(folder, digest);
  const files: KeptCopy['files'][number][] = [];
  for (const name of (await readdir(home)).filter((each) => !each.endsWith(DRAFT))) {
    const bytes = await readFile(join(home, name));
    files.push({ name, bytes, hash: Buffer.from(await subtle.digest('SHA-256', bytes)).toString('hex') });
  }
  return { digest, keptAtMs: Math.round(changedAtMs(home)), files };
}

/** Works like `keepReceived`, and keeps the version's age. */
export function keepFetched(folder: string, { digest, keptAtMs, files }: KeptCopy): void {
  const contents = files.map(({ name, bytes }) => [name, bytes] as const);
  keepReceived(folder, digest, contents);
  utimesSync(join(folder, digest), keptAtMs / 1_000, keptAtMs / 1_000);
}
