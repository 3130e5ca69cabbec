// Finds all modules that one load of a studio's file consists of.
//
// `module-file.ts` registers its hooks for the time of a load. Node caches each module for good, and then doesn't resolve its
// imports again. So each load gets fresh copies, of packages too: they may read files.
import { readFileSync } from 'node:fs';
import { createRequire, type LoadHookSync, Module, type ResolveHookSync } from 'node:module';
import { dirname, join, relative } from 'node:path';
import { fileURLToPath } from 'node:url';
import { noteSource } from '../../../base/loading-sources.ts';
import { BundlerImports, withEndings } from './bundler-imports.ts';
import { compiledSource, packagePlaces } from './compiled-source.ts';
import { type CountSteps, stepCounter } from './counted-source.ts';
import type { DataImports, DataModule } from './data-imports.ts';
import { refuseUnreadable } from './data-text.ts';
import { decodeFormerText, formerEncodingOf } from './frozen/former-text.ts';
import { withReader } from './routed-reads.ts';

/** Where this package's own modules are: they are told from others by it. */
export const OURS: string = new URL('../../../', import.meta.url).href;
/** Those of a clone, where this runs as it was built: another copy of all that a feature is made of. */
const SOURCES: string = new URL('../src/', OURS).href;
const SAVE = /\?save=\d+/g;
const { cache: commonJsCache } = createRequire(import.meta.url);

/** A file that a module consists of, as it was read. */
export interface ModuleSource {
  readonly url: string;
  readonly text: Uint8Array;
  /** A short module that exports the same as `text`, but only in this process. */
  readonly standIn?: string;
  /** As Node found it: by its name, and by the package that it lay in. */
  readonly format: string | undefined;
  /** Where its imports lead, by what they say; those of Node's own modules are left out. */
  readonly imports: ReadonlyMap<string, string>;
  /** The names that Node.js has found in a CommonJS module that an ES module imports. */
  readonly exportNames?: readonly string[] | undefined;
}

interface Traced {
  data?: DataModule['kept'];
  text: Uint8Array | undefined;
  format: string | undefined;
  readonly imports: Map<string, string>;
}

/** Remembers each module's last trace, because `require` can't load an ES module a second time. */
const lastTraced = new Map<string, Traced>();
let loads = 0;

/** Removes the suffix that each load adds to module URLs, also in a stack trace. */
export function withoutLoadSuffix(text: string): string {
  return text.replace(SAVE, '');
}

/** Makes a load run each CommonJS module again, and resolve each `require`. Call the result when the load has ended. */
export function hideCommonJs(): () => void {
  // A process can open a native addon only once.
  const hidden = Object.entries(commonJsCache).filter(([path]) => !path.endsWith('.node'));
  for (const [path] of hidden) Reflect.deleteProperty(commonJsCache, path);
  const [original, load] = [Module.prototype.require, ++loads];
  Module.prototype.require = function require(this: Module, specifier: string): unknown {
    // Node skips the hooks for a specifier that it has resolved for the same `path` before.
    const { path, filename } = this;
    this.path = `${filename}?save=${load}`;
    try {
      return original.call(this, specifier);
    } finally {
      this.path = path;
    }
  };
  return () => {
    Module.prototype.require = original;
    Object.assign(commonJsCache, Object.fromEntries(hidden));
  };
}

export class ImportTrace {
  /** This process hasn't loaded the file before, so its modules have their plain addresses. */
  readonly isFirst: boolean;
  /** The address to import. */
  readonly entry: string;
  readonly #number = ++loads;
  readonly #theirs = new Map<string, Traced>();
  readonly #addresses = new Map<string, string>();
  /** These modules are imported, and not only required. */
  readonly #imported = new Set<string>();
  readonly #found: (path: string) => void;
  readonly #data: DataImports;
  readonly #folder: string;
  readonly #imports: BundlerImports;
  readonly #countSteps: CountSteps = stepCounter();

  /** `found` gets the path of each module, and the paths at which a missing one could appear. */
  constructor(url: string, found: (path: string) => void, data: DataImports) {
    this.#found = found;
    this.#data = data;
    this.#folder = dirname(fileURLToPath(url));
    this.#imports = new BundlerImports(found);
    this.isFirst = !lastTraced.has(url);
    this.entry = this.#add(url);
  }

  readonly resolve: ResolveHookSync = (specifier, context, next) => {
    const parentUrl = withoutLoadSuffix(context.parentURL ?? '');
    const parent = this.#theirs.get(parentUrl);
    let imported: ReturnType<ResolveHookSync>;
    try {
      imported = withReader(undefined, () => this.#imports.resolve(specifier, context, next));
    } catch (cause) {
      if (parent !== undefined) for (const path of placesOfMissing(specifier, parentUrl)) this.#found(path);
      throw cause;
    }
    if (parent === undefined || !imported.url.startsWith('file:')) return imported;
    const url = withoutLoadSuffix(imported.url);
    if (OURS !== SOURCES && url.startsWith(SOURCES)) {
      throw new Error(
        `"${specifier}" is a source of this clone: import "bluemarble/feature", or start with npm run bluemarble`,
      );
    }
    parent.imports.set(specifier, url);
    if (url.startsWith(OURS)) return imported;
    if (context.conditions.includes('import')) this.#imported.add(url);
    return { ...this.#data.marked(imported, specifier, context), url: this.#addresses.get(url) ?? this.#add(url) };
  };

  readonly load: LoadHookSync = (address, context, next) =>
    withReader(undefined, () => {
      const url = withoutLoadSuffix(address);
      const source = this.#theirs.get(url);
      if (source === undefined) return next(address, context);
      const data = this.#data.load(url, context);
      if (data !== undefined) {
        lastTraced.set(url, Object.assign(source, { data: data.kept }));
        return { format: 'module', source: data.source, shortCircuit: true };
      }
      const [path, isScript] = [fileURLToPath(url), /\.[cm]?[jt]s$/.test(url)];
      const bytes = readFileSync(path);
      if (isScript && !url.includes('/node_modules/')) {
        refuseUnreadable(bytes, relative(this.#folder, path));
        noteSource(bytes.toString());
      }
      const compiled = compiledSource(url, this.#imports);
      if (compiled !== undefined) {
        lastTraced.set(url, Object.assign(source, { text: Buffer.from(compiled), format: 'module' }));
        return this.#countSteps(address, { format: 'module', source: compiled, shortCircuit: true });
      }
      // Node takes UTF-8 alone, and some editors and shells of Windows save UTF-16.
      const isForeign = isScript && formerEncodingOf(bytes) !== 'utf-8';
      const format = url.endsWith('ts') ? 'module-typescript' : 'module';
      const loaded = isForeign
        ? { format, source: decodeFormerText(bytes), shortCircuit: true }
        : next(address, context);
      source.text = bytes;
      source.format = loaded.format ?? undefined;
      lastTraced.set(url, source);
      return this.#countSteps(address, loaded);
    });

  /** Returns the names that each imported CommonJS module exports. Only Node.js can find them in its text. */
  async exportNames(): Promise<ReadonlyMap<string, readonly string[]>> {
    const urls = [...this.#imported].filter((url) => this.#theirs.get(url)?.format?.startsWith('commonjs'));
    if (urls.length === 0) return new Map();
    // A direct `import()` would call an export named `then`. The modules are cached, so none runs again.
    const lines = urls.map((url, at) => `export * as m${at} from ${JSON.stringify(this.#addresses.get(url))};`);
    const [all] = await Promise.allSettled([import(`data:text/javascript,${encodeURIComponent(lines.join(''))}`)]);
    // The code may have caught a failed `import()`.
    return new Map(all.status === 'rejected' ? [] : urls.map((url, at) => [url, Object.keys(all.value[`m${at}`])]));
  }

  /** The module itself first, then all that it imports besides this package. */
  sources(exportNames: ReadonlyMap<string, readonly string[]>): readonly ModuleSource[] {
    const urls = new Set(this.#theirs.keys());
    const sources: ModuleSource[] = [];
    for (const url of urls) {
      const { text, format, imports, data } = lastTraced.get(url) ?? this.#theirs.get(url) ?? untraced();
      const content = data?.() ?? { text: text ?? readFileSync(fileURLToPath(url)), format };
      sources.push({ url, ...content, imports, exportNames: exportNames.get(url) });
      for (const target of imports.values()) if (!target.startsWith(OURS)) urls.add(target);
    }
    return sources;
  }

  /** Returns the address of the module in this load. */
  #add(url: string): string {
    const path = fileURLToPath(url);
    // This package may have loaded the same package for itself.
    const mayBeCached = lastTraced.has(url) || url.includes('/node_modules/');
    const address = mayBeCached && !url.includes('?') ? `${url}?save=${this.#number}` : url;
    this.#theirs.set(url, untraced());
    this.#addresses.set(url, address);
    this.#found(path);
    return address;
  }
}

function untraced(): Traced {
  return { text: undefined, format: undefined, imports: new Map() };
}

function placesOfMissing(specifier: string, parentUrl: string): readonly string[] {
  if (specifier.startsWith('.')) return withEndings(fileURLToPath(new URL(specifier, parentUrl)));
  return packagePlaces(specifier, parentUrl).flatMap((folder) => [folder, join(folder, 'package.json')]);
}
