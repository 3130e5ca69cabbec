// Keeps the files of a world's code on an operator's computer, so that each `publish` fetches only the new ones.
//
// `host/backup/take.ts` fills it. It never holds players' data, and may be deleted at any time between two commands.
import { copyFileSync, rmSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { makeWithParents } from '../files/process-files.ts';
import { filesByHash, tryLink } from './shared-files.ts';

export class CodeCache {
  readonly #folder: string;
  readonly #paths: Map<string, string>;

  constructor(folder: string) {
    makeWithParents(folder);
    this.#folder = folder;
    this.#paths = filesByHash([folder]);
    // A damaged file no longer has the hash that it's named by.
    for (const [hash, path] of this.#paths) if (path !== join(folder, hash)) this.#paths.delete(hash);
  }

  /** Puts the file with this SHA-256 at `path`. Returns false if the cache lacks it. */
  copyTo(hash: string, path: string): boolean {
    const cached = this.#paths.get(hash);
    if (cached !== undefined) linkOrCopy(cached, path);
    return cached !== undefined;
  }

  add(hash: string, path: string): void {
    if (this.#paths.has(hash)) return;
    linkOrCopy(path, join(this.#folder, hash));
    this.#paths.set(hash, join(this.#folder, hash));
  }

  addFolder(folder: string): void {
    for (const [hash, path] of filesByHash([folder])) this.add(hash, path);
  }
}

function linkOrCopy(from: string, to: string): void {
  makeWithParents(dirname(to));
  rmSync(to, { force: true });
  if (!tryLink(from, to)) copyFileSync(from, to);
}
