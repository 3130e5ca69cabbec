// Writes deployment files into a project, and finds the project's folders and files that must stay out of an image.
import { mkdirSync, readdirSync, readFileSync, statSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { StartError } from '../start-error.ts';
import { publishFile } from './publish.ts';

/** Only worlds, backups and folders of keys have one of these. */
const SECRET_NAMES: ReadonlySet<string> = new Set(['world.key', 'authority.key', 'backup.json', '.drafts']);
const PRIVATE_KEY = /-----BEGIN [A-Z ]{0,20}PRIVATE KEY-----(?:\s|\\n)+[\w+/]{40}/;
/** Only the content shows whether such a file has a key. Google names its key files after the project, for example. */
const MAYBE_KEY = /\.(?:json|pem)$/i;
/** A larger file is a game's data, and reading them all would take long. */
const KEY_BYTES_MAX = 65_536;

/** Throws `StartError` if the disk refuses. */
export function writeProjectFile(file: string, text: string, mode?: number): void {
  try {
    mkdirSync(dirname(file), { recursive: true });
    publishFile(file, [text], mode);
  } catch (cause) {
    throw new StartError(`${file} can't be written. Make room, and let this user write there.`, { cause });
  }
}

export function hasPrivateKey(bytes: Buffer): boolean {
  return bytes.includes('PRIVATE KEY') && PRIVATE_KEY.test(bytes.toString('latin1'));
}

/** Returns the folders that hold worlds, backups or keys. Their paths begin at `project`. */
export function secretFolders(project: string): readonly string[] {
  return secretsBelow(project, '', () => false);
}

/** Returns those folders, and the JSON and PEM files outside them that have a private key. */
export function secretPaths(project: string): readonly string[] {
  return secretsBelow(project, '', isKeyFile);
}

function secretsBelow(project: string, below: string, isSecret: (file: string) => boolean): readonly string[] {
  let entries;
  try {
    entries = readdirSync(join(project, below), { withFileTypes: true });
  } catch {
    // Docker couldn't read this folder either.
    return [below];
  }
  if (below !== '' && entries.some(({ name }) => SECRET_NAMES.has(name))) return [below];
  return entries
    .filter(({ name }) => !/^(?:node_modules|\.git|\.bluemarble.*)$/.test(name))
    .flatMap((entry) => {
      const path = below === '' ? entry.name : `${below}/${entry.name}`;
      if (entry.isDirectory()) return secretsBelow(project, path, isSecret);
      return entry.isFile() && isSecret(join(project, path)) ? [path] : [];
    })
    .toSorted();
}

function isKeyFile(file: string): boolean {
  try {
    return MAYBE_KEY.test(file) && statSync(file).size <= KEY_BYTES_MAX && hasPrivateKey(readFileSync(file));
  } catch {
    // Another user may build the image, and read this file.
    return true;
  }
}
