// Finds the data that repairs, moves and restores have set aside. No erasure reaches it.
//
// A node reports its age, so that `bluemarble player erasures` calls no erasure done too early.
import { readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';

/** Returns the time of the oldest such file in Unix ms, or `undefined` if there is none. */
export function oldestAsideMs(nodeFolder: string): number | undefined {
  const copies = pathsIn(join(nodeFolder, 'regions'));
  const folders = [
    ...[...pathsIn(nodeFolder), ...copies].filter((path) => /\.aside-\d+$/.test(path)),
    ...pathsIn(join(nodeFolder, '..')).filter((path) => /\.retired-\d+$/.test(path)),
  ];
  const lostWrites = copies.flatMap(pathsIn).filter((path) => /lost-[\d-]+\.bin$/.test(path));
  const damaged = [nodeFolder, ...copies].flatMap(pathsIn).filter((path) => /\.damaged-\d+$/.test(path));
  const oldestMs = [...folders.flatMap(pathsIn), ...lostWrites, ...damaged].reduce(
    (ms, path) => Math.min(ms, statSync(path, { throwIfNoEntry: false })?.mtimeMs ?? ms),
    Infinity,
  );
  return oldestMs === Infinity ? undefined : Math.floor(oldestMs);
}

function pathsIn(folder: string): readonly string[] {
  try {
    return readdirSync(folder).map((name) => join(folder, name));
  } catch {
    // The folder is gone, or isn't this user's.
    return [];
  }
}
