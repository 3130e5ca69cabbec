// A module of somebody else's, loaded by its path: JavaScript, or TypeScript whose types Node leaves out.
//
// `host/world-file` reads a studio's features out of one. Its code runs when it is loaded.
import { createHash } from 'node:crypto';
import { readFileSync, realpathSync, statSync } from 'node:fs';
import { createRequire, registerHooks } from 'node:module';
import { dirname, relative } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { decodeText, encodingOf } from './process-files.ts';
import { StartError } from './start-error.ts';
import { guardsOf } from '../../base/rule-guard.ts';

/** Where this package's own modules are: they are told from others by it. */
export const OURS: string = new URL('../../', import.meta.url).href;
/** Those of a clone, where this runs as it was built: another copy of all that a feature is made of. */
const SOURCES: string = new URL('../src/', OURS).href;
const loadAtOnce: (path: string) => unknown = createRequire(import.meta.url);

/** A file that a module consists of, as it was read. */
export interface ModuleSource {
  readonly url: string;
  readonly text: Uint8Array;
  /** As Node found it: by its name, and by the package that it lay in. */
  readonly format: string | undefined;
  /** Where its imports lead, by what they say; those of Node's own modules are left out. */
  readonly imports: ReadonlyMap<string, string>;
}

export interface LoadedModule {
  /** Unchecked. */
  readonly exports: Readonly<Record<string, unknown>>;
  /** The module itself first, then all that it imports besides this package. */
  readonly sources: readonly ModuleSource[];
  /**
   * Of its text, and of all that it imports besides this package: equal in two processes that load the same.
   * What the process had loaded before is not looked into again.
   */
  readonly digest: string;
  /** It awaits something on its top level: it can't be loaded at once, as kept code must be. */
  readonly isAwaiting: boolean;
}

export interface LoadOptions {
  /** Counts the loads of a file that changes while the process runs: Node keeps a module for good by its address. */
  readonly save?: number;
  /** Hears of each file of the module as soon as its address is known, also where it can't be loaded. */
  found?(path: string): void;
}

/**
 * Loads the module. Throws `StartError` when there is none, with `absent` as what to do, and for whatever it
 * throws: that is its author's to mend.
 */
export async function loadModule(
  file: string,
  absent: string,
  { save = 0, found: notify }: LoadOptions = {},
): Promise<LoadedModule> {
  const found = statSync(file, { throwIfNoEntry: false });
  if (found === undefined) throw new StartError(`${file} does not exist: ${absent}`);
  if (found.isDirectory()) throw new StartError(`${file} is a folder: name a module in it`);
  // As Node names it to those who import from it.
  const path = realpathSync(file);
  const { href } = pathToFileURL(path);
  notify?.(path);
  const theirs = new Map([[href, { format: undefined as string | undefined, imports: new Map() }]]);
  const hooks = registerHooks({
    resolve(specifier, context, next) {
      const imported = next(specifier, context);
      const parent = theirs.get(withoutSave(context.parentURL ?? ''));
      if (parent === undefined || !imported.url.startsWith('file:')) return imported;
      if (OURS !== SOURCES && imported.url.startsWith(SOURCES)) {
        throw new Error(
          `"${specifier}" is a source of this clone: import "bluemarble/feature", or start with npm run bluemarble`,
        );
      }
      parent.imports.set(specifier, imported.url);
      const isTheirs = !imported.url.startsWith(OURS) && !theirs.has(imported.url);
      if (isTheirs) {
        theirs.set(imported.url, { format: undefined, imports: new Map() });
        notify?.(fileURLToPath(imported.url));
      }
      return theirs.has(imported.url) ? { ...imported, url: ofSave(imported.url, save) } : imported;
    },
    load(address, context, next) {
      const url = withoutSave(address);
      const source = theirs.get(url);
      const isText = source !== undefined && /\.[cm]?[jt]s$/.test(url);
      const bytes = isText ? readFileSync(fileURLToPath(url)) : undefined;
      // Node takes UTF-8 alone, and some editors and shells of Windows save UTF-16.
      const isForeign = bytes !== undefined && encodingOf(bytes) !== 'utf-8';
      const format = url.endsWith('ts') ? 'module-typescript' : 'module';
      const loaded = isForeign ? { format, source: decodeText(bytes), shortCircuit: true } : next(address, context);
      if (source !== undefined) source.format = loaded.format ?? undefined;
      return loaded;
    },
  });
  guardRules();
  try {
    const exports = (await import(ofSave(href, save))) as Readonly<Record<string, unknown>>;
    const sources = [...theirs].map(([url, read]) => ({ url, text: readFileSync(fileURLToPath(url)), ...read }));
    return { exports, sources, digest: digestOf(sources, path), isAwaiting: save === 0 && isAwaiting(path) };
  } catch (cause) {
    throw new StartError(`${file} can't be loaded: ${withoutSave(String(cause) + placeIn(cause))}`, { cause });
  } finally {
    hooks.deregister();
  }
}

const SAVE = /\?save=\d+/g;

/** Packages stay as they were first loaded. */
function ofSave(url: string, save: number): string {
  return save === 0 || url.includes('/node_modules/') ? url : `${url}?save=${save}`;
}

/** Addresses as their author knows them, also in a stack. */
export function withoutSave(text: string): string {
  return text.replace(SAVE, '');
}

/** Where a stack leaves the code of whoever wrote the module: the file with line and column. `undefined` if it never was there. */
export function authorsPlace(stack: string): string | undefined {
  const places = withoutSave(stack).match(/file:\/\/[^\s()]+:\d+:\d+/g) ?? [];
  const [, url, place] = /^(.+?)(:\d+:\d+)$/.exec(places.find((each) => !each.startsWith(OURS)) ?? '') ?? [];
  return url === undefined ? undefined : `${fileURLToPath(url)}${place}`;
}

/** Of a module that was loaded already: nothing of it runs again. */
function isAwaiting(path: string): boolean {
  try {
    loadAtOnce(path);
    return false;
  } catch (cause) {
    if (cause instanceof Error && 'code' in cause && cause.code === 'ERR_REQUIRE_ASYNC_MODULE') return true;
    throw cause;
  }
}

/** The same wherever they are moved to together, and whatever the first one is called. */
function digestOf(sources: readonly ModuleSource[], first: string): string {
  const hash = createHash('sha256');
  const files = sources.map(({ url, text }) => ({ file: fileURLToPath(url), text }));
  for (const { file, text } of files.toSorted((a, b) => (a.file < b.file ? -1 : 1))) {
    const content = createHash('sha256').update(text).digest();
    const name = file === first ? '' : relative(dirname(first), file);
    hash.update(`${name}\n`).update(content);
  }
  return hash.digest('hex');
}

/** The place where the author must look, if the stack has one: in the author's files rather than in this package. */
function placeIn(cause: unknown): string {
  const [before = ''] = (cause instanceof Error ? (cause.stack ?? '') : '').split(import.meta.url);
  const places = withoutSave(before).match(/file:\/\/[^\s()]+:\d+/g) ?? [];
  const place = places.find((each) => !each.startsWith(OURS)) ?? places[0];
  return place === undefined ? '' : ` (${place})`;
}

let areGuarded = false;

export function guardRules(): void {
  if (areGuarded) return;
  areGuarded = true;
  for (const { holder, name, guard } of guardsOf(globalThis)) Reflect.set(holder, name, guard);
}
