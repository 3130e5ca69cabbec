// Describes the files of kept code, and names them so that no compiler, linter or test runner takes them for sources.
//
// `kept-module.ts` calls it. A world's folder and its backups may lie in the studio's project. Releases before 0.3.0
// kept a source with its own ending, which broke that project's `tsc`. They find each file by `module.json`, so they
// load either name.
import { existsSync, readdirSync, readFileSync, rmSync, statSync, utimesSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { publishFile } from '../files/publish.ts';
import type { OwnImport } from './own-imports.ts';

export const CONTENTS = 'module.json';
/** Matches kept code in a tsconfig.json. Its folders are named by a long digest. */
export const KEPT_CODE_PATTERN: string = `**/code/${'?'.repeat(32)}*/*`;
const SOURCE_NAME = /^\d+\.[cm]?[jt]sx?$/;
const ENDING = '.kept';

/** Each file by the name that it was kept under; the first one is the module itself. */
export interface KeptContents {
  /** It's `CODE_FORMAT`, or a `FormerLevel`. Release 0.1.0 wrote none. */
  readonly apiLevel?: number;
  readonly files: readonly KeptSource[];
}

export interface KeptSource {
  readonly name: string;
  /** The portable path that it had. Absent in code that a release before 0.2.0 kept. */
  readonly place?: string;
  readonly format: string | undefined;
  /** By what the import says: a kept file, or an export of this package. */
  readonly imports: Readonly<Record<string, { readonly kept: string } | OwnImport>>;
  /** See `ModuleSource`. Absent in code that a release before 0.4.0 kept. */
  readonly exportNames?: readonly string[];
}

export function keptName(name: string): string {
  return SOURCE_NAME.test(name) ? name + ENDING : name;
}

/** Whether the file is a source that a release before 0.3.0 kept, for example in an old backup. */
export function isKeptSource(path: string): boolean {
  return SOURCE_NAME.test(basename(path)) && existsSync(join(dirname(path), CONTENTS));
}

/**
 * Renames the sources that a release before 0.3.0 kept in `home`. No process may load that code meanwhile. If this is
 * interrupted, the code still loads, and the next call finishes the work. `read` returns the folder's contents.
 */
export function renameSources(home: string, read: (home: string) => KeptContents): void {
  const found = readdirSync(home).filter((name) => isKeptSource(join(home, name)));
  if (found.length === 0) return;
  const contents = read(home);
  // Without a place and a format, only the ending tells Node.js how to load a file.
  const fixed = contents.files.filter(({ place, format }) => (place ?? format) === undefined).map(({ name }) => name);
  const old = new Set(found).difference(new Set(fixed));
  const renamed = (name: string): string => (old.has(name) ? keptName(name) : name);
  const files = contents.files.map((file): KeptSource => {
    const imports = Object.entries(file.imports).map(([text, to]) => {
      return [text, 'kept' in to ? { kept: renamed(to.kept) } : to] as const;
    });
    return { ...file, name: renamed(file.name), imports: Object.fromEntries(imports) };
  });
  const { atime, mtime } = statSync(home);
  for (const name of old) publishFile(join(home, keptName(name)), [readFileSync(join(home, name))], 0o600);
  publishFile(join(home, CONTENTS), [`${JSON.stringify({ ...contents, files }, null, 2)}\n`], 0o600);
  for (const name of old) rmSync(join(home, name));
  // The folders' times say which code is the newest.
  utimesSync(home, atime, mtime);
}
