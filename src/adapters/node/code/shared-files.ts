// Finds kept files by their content, so that a new version of the code stores and sends only what has changed.
//
// Versions share a file by a hard link. Each folder stays complete, so no reader needs to know of that.
// Nothing writes to a kept file in place. Each file is hashed when it's found, so a damaged one is never passed on.
import { linkSync, readdirSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { DRAFT } from '../files/publish.ts';
import { sha256 } from './code-digest.ts';

/** Returns a function that hashes files. It reads a file with several names only once. */
export function fileHasher(): (path: string) => string {
  const known = new Map<string, string>();
  return (path) => {
    const { dev, ino, nlink } = statSync(path, { bigint: true });
    const identity = nlink > 1n && ino !== 0n ? `${dev} ${ino}` : path;
    const hash = known.get(identity) ?? sha256(readFileSync(path));
    known.set(identity, hash);
    return hash;
  };
}

/** Returns the paths of the files in these folders, by their SHA-256. */
export function filesByHash(folders: readonly string[]): Map<string, string> {
  const hashOf = fileHasher();
  const files = folders.flatMap((folder) => readdirSync(folder, { withFileTypes: true }));
  const paths = files.flatMap((file) =>
    file.isFile() && !file.name.endsWith(DRAFT) ? join(file.parentPath, file.name) : [],
  );
  return new Map(paths.map((path) => [hashOf(path), path]));
}

/** Returns false if the caller must write the file itself. The new name is durable once its folder is synced. */
export function tryLink(existing: string | undefined, path: string): boolean {
  if (existing === undefined) return false;
  try {
    linkSync(existing, path);
    return true;
  } catch {
    // The file system has no hard links, or this file has too many.
    return false;
  }
}
