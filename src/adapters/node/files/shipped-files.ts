// Copies the files of a project and of its page into a release, and leaves out worlds, keys and tools' folders.
//
// `host/deploy/release.ts` calls it. Links are never followed, because they could lead to any file of this computer.
import { spawnSync } from 'node:child_process';
import { mkdirSync, readdirSync, readFileSync, realpathSync, statSync, writeFileSync } from 'node:fs';
import { dirname, isAbsolute, join, relative, sep } from 'node:path';
import { listed } from '../../../base/listed.ts';
import { isSecretPath } from '../code/secret-files.ts';
import { StartError } from '../start-error.ts';
import { hasPrivateKey, secretFolders } from './deploy-files.ts';

/** A larger upload is usually a mistake, such as an engine's cache. */
const SHIPPED_BYTES_MAX = 1e9;
const GIT_LIST_BYTES_MAX: number = 64 * 1024 * 1024;
/** A shorter secret could be any word of the game. */
const SECRET_LENGTH_MIN = 12;
const KEY_FILE = /\.(?:env|pem|key|p8|p12|pfx|ppk|jks|keystore)$/i;
/** Matches a path outside the project, an installed package, and a hidden file. */
const NOT_OURS_TO_SHIP = /^\.\.\/|(?:^|\/)(?:node_modules\/|\.[^/]*$)/;
const NAMED_MAX = 5;

/** All paths begin at the folder that was searched. */
export interface ChosenFiles {
  readonly files: readonly string[];
  /** A studio may miss these, so the command names them. */
  readonly leftOut: readonly string[];
}

/** `needed` files go along even if Git ignores them. `skipped` names folders that the server doesn't need. */
export function projectFiles(folder: string, needed: readonly string[], skipped: readonly string[]): ChosenFiles {
  const ignored = new Set([...ignoredByGit(folder), ...skipped]);
  const isNeeded = (path: string): boolean => needed.some((each) => `${each}/`.startsWith(`${path}/`));
  const isIgnored = (path: string): boolean =>
    path.split('/').some((_, at, names) => ignored.has(names.slice(0, at + 1).join('/')));
  const isInNeeded = (path: string): boolean => needed.some((each) => path.startsWith(`${each}/`));
  return chooseFiles(
    folder,
    (path) => /(?:^|\/)(?:\.|node_modules$)/.test(path) || (isIgnored(path) && !isNeeded(path) && !isInNeeded(path)),
    (path) => isSecretPath(`/project/${path}`),
  );
}

/**
 * Throws `StartError` if the world file loads a file of the project that the upload lacks. Secrets, and hidden files such
 * as `.env`, may stay: a server has its own.
 */
export function refuseMissed(folder: string, loaded: readonly string[], { files, leftOut }: ChosenFiles): void {
  const [root, shipped] = [realpathSync(folder), new Set(files)];
  const missed = loaded
    .filter((path) => statSync(path, { throwIfNoEntry: false })?.isFile() === true)
    .map((path) => relative(root, path).replaceAll(sep, '/'))
    .filter((path) => !shipped.has(path) && !isAbsolute(path) && !NOT_OURS_TO_SHIP.test(path))
    .filter((path) => !leftOut.some((each) => `${path}/`.startsWith(`${each}/`)) && !isSecretPath(`/project/${path}`));
  if (missed.length === 0) return;
  throw new StartError(
    `Nothing was shipped, because your world needs ${listed(missed, NAMED_MAX)}, which the upload would lack. ` +
      'If Git ignores a file, add it with `git add --force`. Move it if it lies in a hidden folder, or in the built page.',
  );
}

/** A page may have a sprite called `key.json`, so fewer names count as secret than in a project. */
export function pageFiles(folder: string): ChosenFiles {
  return chooseFiles(
    folder,
    (path) => /(?:^|\/)(?:\.(?!well-known(?:\/|$))|node_modules$)/.test(path),
    (path) => KEY_FILE.test(path),
  );
}

/** Writes a release's files. Throws `StartError` for one that holds a secret, and if they get too large. */
export class ReleaseWriter {
  readonly #folder: string;
  readonly #secrets: readonly (readonly [string, string])[];
  #bytes = 0;

  /** `secrets` maps names to values. */
  constructor(folder: string, secrets: ReadonlyMap<string, string>) {
    this.#folder = folder;
    this.#secrets = [...secrets].filter(([, value]) => value.length >= SECRET_LENGTH_MIN);
  }

  copy(file: string, path: string): void {
    if (this.#bytes + statSync(file).size > SHIPPED_BYTES_MAX)
      throw new StartError(
        `Nothing was shipped, because the upload passes 1 GB at ${file}. List large folders in .gitignore.`,
      );
    this.write(path, readFileSync(file), file);
  }

  write(path: string, bytes: Buffer, source: string = path): void {
    const name = this.#secrets.find(([, value]) => bytes.includes(value))?.[0];
    if (name !== undefined || hasPrivateKey(bytes)) {
      const secret = name === undefined ? 'a private key' : `the value of ${name}`;
      throw new StartError(`Nothing was shipped, because ${source} has ${secret}. Move it out of the project.`);
    }
    this.#bytes += bytes.length;
    mkdirSync(dirname(join(this.#folder, path)), { recursive: true });
    writeFileSync(join(this.#folder, path), bytes);
  }
}

function chooseFiles(
  folder: string,
  isSkipped: (path: string) => boolean,
  isSecret: (path: string) => boolean,
): ChosenFiles {
  if (readdirSync(folder).includes('world.key'))
    throw new StartError(
      `Nothing was shipped, because ${folder} has a world.key. Move that world into its own folder.`,
    );
  const secret = new Set(secretFolders(folder));
  const [files, leftOut]: [string[], string[]] = [[], []];
  const search = (below: string): void => {
    for (const entry of readdirSync(join(folder, below), { withFileTypes: true })) {
      const path = below + entry.name;
      if (isSkipped(path)) continue;
      if (entry.isDirectory() && !secret.has(path)) search(`${path}/`);
      else (entry.isFile() && !isSecret(path) ? files : leftOut).push(path);
    }
  };
  search('');
  return { files, leftOut };
}

/** Returns nothing for a project outside Git, or on a computer without it. */
function ignoredByGit(folder: string): readonly string[] {
  const words = ['ls-files', '-z', '--others', '--ignored', '--exclude-standard', '--directory'];
  const { status, stdout } = spawnSync('git', words, { cwd: folder, encoding: 'utf8', maxBuffer: GIT_LIST_BYTES_MAX });
  return status === 0 ? stdout.split('\0').map((path) => path.replace(/\/$/, '')) : [];
}
