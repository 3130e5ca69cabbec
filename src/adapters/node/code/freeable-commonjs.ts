// Lets freeable ES modules import CommonJS, and frees that too.
//
// `freeable-modules.ts` links the modules. Node.js still runs all CommonJS. But only `require.cache` holds it, and that
// cache can forget a module.
import { createRequire, Module } from 'node:module';
import { fileURLToPath } from 'node:url';
import vm from 'node:vm';
import { IS_LOAD_HOOK_HARMLESS } from './import-trace.ts';
import type { KeptSource } from './kept-contents.ts';

const ES_FORMATS: readonly unknown[] = ['module', 'module-typescript', 'json'];
const WHOLE_EXPORTS = ['default', 'module.exports'];
const { cache } = createRequire(import.meta.url);

export interface SplitCode {
  /** The ES modules and JSON files that the first file reaches without passing CommonJS. */
  readonly linked: ReadonlySet<KeptSource>;
  /** The CommonJS modules that those import. */
  readonly imported: ReadonlySet<KeptSource>;
}

/** Returns `undefined` if only Node.js can load the code, for example because a file is on both sides. */
export function splitAtCommonJs(files: readonly KeptSource[]): SplitCode | undefined {
  const byName = new Map(files.map((file) => [file.name, file]));
  const importsOf = ({ imports }: KeptSource): readonly KeptSource[] =>
    Object.values(imports).flatMap((target) => ('kept' in target ? (byName.get(target.kept) ?? []) : []));
  const [linked, imported] = [new Set(files.slice(0, 1)), new Set<KeptSource>()];
  for (const file of linked) {
    if (!ES_FORMATS.includes(file.format)) return undefined;
    for (const each of importsOf(file)) (each.exportNames === undefined ? linked : imported).add(each);
  }
  const required = new Set(imported);
  for (const file of required) for (const each of importsOf(file)) required.add(each);
  if (required.size > 0 && !IS_LOAD_HOOK_HARMLESS) return undefined;
  return required.isDisjointFrom(linked) ? { linked, imported } : undefined;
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
