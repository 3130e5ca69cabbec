// Keeps the folders that commands write out of git, whatever the project around them ignores.
//
// Data, backups, keys and the results of fault tests may lie in any folder of a project. So each gets its own `.gitignore`.
import { existsSync, readFileSync } from 'node:fs';
import { basename, dirname, join, matchesGlob, resolve } from 'node:path';
import { namesIn } from './process-files.ts';
import { publishFile } from './publish.ts';
import { StartError } from '../start-error.ts';

const FILE = '.gitignore';
const ALL = '*';

/** Ignores a folder that holds only our files. If the folder has a `.gitignore` already, that one stays. */
export function keepFolderOutOfGit(folder: string): void {
  if (!existsSync(join(folder, FILE))) write(folder, `${ALL}\n`);
}

/**
 * Ignores the names that match these patterns, in a folder that may also hold the user's files. If it holds nothing
 * else, the whole folder is ignored. An existing `.gitignore` gets the lines that it lacks.
 */
export function keepOutOfGit(folder: string, patterns: readonly string[]): void {
  const names = namesIn(folder);
  if (names.every((name) => patterns.some((pattern) => matchesGlob(name, pattern)))) return keepFolderOutOfGit(folder);
  const text = names.includes(FILE) ? readFileSync(join(folder, FILE), 'utf8') : '';
  const known = text.split(/\r?\n/);
  const missing = patterns.map((pattern) => `/${pattern}`).filter((line) => !known.includes(line));
  if (known.includes(ALL) || missing.length === 0) return;
  write(folder, `${text}${known.at(-1) === '' ? '' : '\n'}${missing.join('\n')}\n`);
}

/** Ignores a database and its side files. Outside a repository, it leaves the folder alone. */
export function keepDatabaseOutOfGit(file: string): void {
  const name = basename(file);
  keepOutOfRepository(dirname(resolve(file)), [name, `${name}-shm`, `${name}-wal`]);
}

/** Works like `keepOutOfGit`, but leaves a folder outside a repository alone. */
export function keepOutOfRepository(folder: string, patterns: readonly string[]): void {
  if (isInRepository(folder)) keepOutOfGit(folder, patterns);
}

function isInRepository(folder: string): boolean {
  return existsSync(join(folder, '.git')) || (dirname(folder) !== folder && isInRepository(dirname(folder)));
}

function write(folder: string, text: string): void {
  try {
    publishFile(join(folder, FILE), [text], 0o644);
  } catch (cause) {
    throw new StartError(`${join(folder, FILE)} can't be written. Make room, and let this user write there.`, {
      cause,
    });
  }
}
