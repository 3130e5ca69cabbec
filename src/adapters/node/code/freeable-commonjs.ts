// Lets freeable ES modules import CommonJS, and frees that too.
//
// `freeable-modules.ts` links the modules. Node.js still runs all CommonJS. But only `require.cache` holds it, and that
// cache can forget a module. Node.js also loads each file that the code gets with `import()`.
import { createRequire, Module } from 'node:module';
import { fileURLToPath } from 'node:url';
import vm from 'node:vm';
import { strippedTypes } from './compiled-source.ts';
import type { ModuleSource } from './import-trace.ts';
import type { KeptSource } from './kept-contents.ts';
import { importsIn, withoutComments } from './syntax-tree.ts';

const ES_FORMATS: readonly unknown[] = ['module', 'module-typescript', 'json'];
/** Such code may load further modules while it runs. */
const LOADS_BY_ITSELF = /\bimport\s*\(|\bimport\.meta\.resolve\b/;
/** Any module may then require any file, and the record of imports doesn't show which. That file would run twice. */
const MAKES_REQUIRE = /\bcreateRequire\b/;
const WHOLE_EXPORTS = ['default', 'module.exports'];
const { cache } = createRequire(import.meta.url);

export interface SplitCode {
  /** The ES modules and JSON files that the first file reaches without passing CommonJS. */
  readonly linked: ReadonlySet<KeptSource>;
  /** The CommonJS modules that those import. */
  readonly imported: ReadonlySet<KeptSource>;
}

/** Returns `undefined` if only Node.js can load the code, for example because a file is on both sides. */
export function splitAtCommonJs(
  files: readonly KeptSource[],
  textOf: (file: KeptSource) => string,
): SplitCode | undefined {
  if (files.some((file) => makesRequire(file, textOf(file)))) return undefined;
  const byName = new Map(files.map((file) => [file.name, file]));
  const importsOf = ({ imports }: KeptSource, specifiers = Object.keys(imports)): readonly KeptSource[] =>
    specifiers.flatMap((specifier) => {
      const target = imports[specifier];
      return target !== undefined && 'kept' in target ? (byName.get(target.kept) ?? []) : [];
    });
  const [linked, imported, loadedByCall] = [new Set(files.slice(0, 1)), new Set<KeptSource>(), new Set<KeptSource>()];
  for (const file of linked) {
    if (!ES_FORMATS.includes(file.format)) return undefined;
    const { declared, called } = specifiersOf(file, textOf(file));
    for (const each of importsOf(file, declared)) (each.exportNames === undefined ? linked : imported).add(each);
    for (const each of importsOf(file, called)) loadedByCall.add(each);
  }
  const withImports = (first: Iterable<KeptSource>): ReadonlySet<KeptSource> => {
    const reached = new Set(first);
    for (const file of reached) for (const each of importsOf(file)) reached.add(each);
    return reached;
  };
  const required = withImports(imported);
  // Node.js never forgets an ES module, so a second load would find the first one's state in it.
  if ([...required].some(({ format }) => format !== 'json' && ES_FORMATS.includes(format))) return undefined;
  const ofNode = required.union(withImports(loadedByCall));
  return ofNode.isDisjointFrom(linked) ? { linked, imported } : undefined;
}

/** Returns the path of a file that uses `createRequire`. A process can't free a version that has one. */
export function fileWithRequire(sources: readonly ModuleSource[]): string | undefined {
  const found = sources.find((source) => makesRequire(source, Buffer.from(source.text).toString()));
  return found && fileURLToPath(found.url);
}

function makesRequire(file: Pick<KeptSource, 'format'>, text: string): boolean {
  return scriptWith(MAKES_REQUIRE, file, text) !== undefined;
}

/** Tells the specifiers of a module's `import` statements from those that a call may load. One can be both. */
function specifiersOf(file: KeptSource, text: string): { declared: string[]; called: string[] } {
  const all = Object.keys(file.imports);
  const script = scriptWith(LOADS_BY_ITSELF, file, text);
  if (script === undefined) return { declared: all, called: [] };
  const declared = [...importsIn(script)];
  const isCalled = (specifier: string): boolean => {
    const statements = declared.filter((each) => each === specifier).length;
    const mentions = script.split(/['"`]/).filter((each) => each === specifier).length;
    return statements === 0 || mentions > statements;
  };
  return { declared, called: all.filter(isCalled) };
}

/** Returns the file's JavaScript if that has the words. Types and comments often have them too, and they load nothing. */
function scriptWith(words: RegExp, { format }: Pick<KeptSource, 'format'>, text: string): string | undefined {
  if (format === 'json' || !words.test(text)) return undefined;
  const script = withoutComments(format?.endsWith('-typescript') === true ? strippedTypes(text) : text);
  return words.test(script) ? script : undefined;
}

/** It runs in its turn among the imports, and exports the same values as under Node.js. */
export function commonJsModule(url: string, names: readonly string[]): vm.Module {
  return new vm.SyntheticModule([...names], function run() {
    // Unlike `require`, this leaves `module.parent` empty, as an import does.
    const exports: unknown = Reflect.get(Module, '_load')(fileURLToPath(url));
    for (const name of names) this.setExport(name, WHOLE_EXPORTS.includes(name) ? exports : ownValue(exports, name));
  });
}

/** Call it for a module of a version that nobody uses. */
export function forgetCommonJs(url: string): void {
  Reflect.deleteProperty(cache, fileURLToPath(url));
}

function ownValue(exports: unknown, name: string): unknown {
  if (!Object.hasOwn(exports as object, name)) return undefined;
  try {
    return (exports as Readonly<Record<string, unknown>>)[name];
  } catch {
    // Node.js also ignores a getter that throws.
    return undefined;
  }
}
