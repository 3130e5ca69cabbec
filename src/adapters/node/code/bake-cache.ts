// Keeps the latest baked levels in the user's cache, so that other processes needn't bake them again.
//
// `level-files.ts` checks each entry against the files. Invariant: a fault here costs a bake, and never fails a load.
import { mkdirSync, readdirSync, readFileSync, renameSync, rmSync, statSync, utimesSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { cacheFolder, tried } from '../files/machine-note.ts';
import type { BakeAnswer } from './bake-process.ts';
import { sha256 } from './code-digest.ts';

/** Each save of a level adds an entry. Beyond this, the ones that were unused the longest go. */
const CACHE_BYTES_MAX = 256 * 1024 * 1024;
const ENTRIES_MAX = 1_000;

export function keptBake(key: string): BakeAnswer | undefined {
  // A container's user may have no home.
  const path = tried(() => join(cacheFolder('levels'), key)) ?? '';
  const [hash, json = ''] = tried(() => readFileSync(path, 'utf8'))?.split('\n') ?? [];
  if (hash !== sha256(json)) return undefined;
  tried(() => utimesSync(path, new Date(), new Date()));
  return JSON.parse(json) as BakeAnswer;
}

export function keepBake(key: string, answer: BakeAnswer): void {
  tried(() => {
    const [folder, json] = [cacheFolder('levels'), JSON.stringify(answer)];
    const draft = join(folder, `${key}.${process.pid}`);
    mkdirSync(folder, { recursive: true, mode: 0o700 });
    writeFileSync(draft, `${sha256(json)}\n${json}`);
    renameSync(draft, join(folder, key));
    removeOldest(folder);
  });
}

function removeOldest(folder: string): void {
  const entries = readdirSync(folder).map((name) => ({
    path: join(folder, name),
    stats: statSync(join(folder, name)),
  }));
  let bytes = 0;
  for (const [at, { path, stats }] of entries.toSorted((a, b) => b.stats.mtimeMs - a.stats.mtimeMs).entries()) {
    bytes += stats.size;
    if (bytes > CACHE_BYTES_MAX || at >= ENTRIES_MAX) rmSync(path, { force: true });
  }
}
