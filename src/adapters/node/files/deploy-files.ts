// Writes deployment files into a project, and finds the project's folders that must stay out of an image.
import { mkdirSync, readdirSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { StartError } from '../start-error.ts';
import { publishFile } from './publish.ts';

/** Only worlds, backups and folders of keys have one of these. */
const SECRET_NAMES: ReadonlySet<string> = new Set(['world.key', 'authority.key', 'backup.json', '.drafts']);

/** Throws `StartError` if the disk refuses. */
export function writeProjectFile(file: string, text: string, mode?: number): void {
  try {
    mkdirSync(dirname(file), { recursive: true });
    publishFile(file, [text], mode);
  } catch (cause) {
    throw new StartError(`${file} can't be written. Make room, and let this user write there.`, { cause });
  }
}

/** Returns the folders that hold worlds, backups or keys. Their paths begin at `project`. */
export function secretFolders(project: string, below: string = ''): readonly string[] {
  let entries;
  try {
    entries = readdirSync(join(project, below), { withFileTypes: true });
  } catch {
    // Docker couldn't read this folder either.
    return [below];
  }
  if (below !== '' && entries.some(({ name }) => SECRET_NAMES.has(name))) return [below];
  return entries
    .filter((entry) => entry.isDirectory() && !/^(?:node_modules|\.git|\.bluemarble.*)$/.test(entry.name))
    .flatMap(({ name }) => secretFolders(project, below === '' ? name : `${below}/${name}`))
    .toSorted();
}
