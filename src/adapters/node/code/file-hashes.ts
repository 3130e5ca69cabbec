// Hashes the files of maps and levels, and reads a file again only if its size or its times have changed.
import { existsSync, readFileSync, statSync } from 'node:fs';
import { sha256 } from './code-digest.ts';

/** Some file systems round times this much. A younger file may change again and keep its time. */
const SETTLED_MS = 2_000;
/** A full memory starts again empty. It fits the largest world several times. */
const REMEMBERED_MAX = 4_096;

const hashes = new Map<string, { readonly stamp: string; readonly hash: string }>();

/** Returns the SHA-256, or `undefined` if there is no such file. A file over `bytesMax` isn't read, and gets its stamp. */
export function hashOfFile(path: string, bytesMax: number = 1024 ** 3): string | undefined {
  // `statSync` throws for a path that no file can have.
  const stats = existsSync(path) ? statSync(path, { throwIfNoEntry: false }) : undefined;
  if (stats?.isFile() !== true) return undefined;
  const stamp = `${stats.ino} ${stats.size} ${stats.mtimeMs} ${stats.ctimeMs}`;
  if (stats.size > bytesMax) return stamp;
  const last = hashes.get(path);
  if (last?.stamp === stamp) return last.hash;
  const isSettled = Date.now() - Math.max(stats.mtimeMs, stats.ctimeMs) > SETTLED_MS;
  const hash = sha256(readFileSync(path));
  if (isSettled) remember(hashes, path, { stamp, hash });
  return hash;
}

export function remember<Value>(memory: Map<string, Value>, key: string, value: Value): void {
  if (memory.size >= REMEMBERED_MAX) memory.clear();
  memory.set(key, value);
}
