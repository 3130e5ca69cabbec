// Builds paths by the rules of this operating system, for rooms that can't import Node's modules.
import { dirname, join, resolve } from 'node:path';

export function pathIn(folder: string, ...names: readonly string[]): string {
  return join(folder, ...names);
}

export function absolutePath(path: string): string {
  return resolve(path);
}

/** Returns the absolute path of the folder that holds a file. */
export function folderOf(file: string): string {
  return dirname(resolve(file));
}
