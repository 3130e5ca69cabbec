// Runs ES modules outside the cache of Node.js, so that the garbage collector can free them.
//
// `kept-module.ts` loads published code with it. It needs the flag
// `--experimental-vm-modules`, which our launcher and the supervisor pass.
import { createRequire, isBuiltin, type LoadFnOutput } from 'node:module';
import { dirname } from 'node:path';
import { fileURLToPath } from 'node:url';
import { setFlagsFromString } from 'node:v8';
import vm from 'node:vm';
import { commonJsModule } from './freeable-commonjs.ts';
import { strippedTypes } from './compiled-source.ts';
import { withoutComments } from './syntax-tree.ts';
import { withoutWarnings } from './without-warnings.ts';

/** Such code loads further modules by itself. */
const NEEDS_NODES_LOADER = /\bimport\s*\(|\bimport\.meta\.resolve\b|\bcreateRequire\b/;
const loadShared: (path: string) => Exports = createRequire(import.meta.url);
/** Node.js keeps a module's callback while one of its functions lives. So that function keeps the whole version. */
const versions = new WeakMap<object, Exports>();

export type Exports = Readonly<Record<string, unknown>>;

export interface ModuleGraph {
  /** The entry comes first. Imports that neither map has lead to modules that the process shares. */
  readonly modules: ReadonlyMap<string, LoadFnOutput>;
  /** The names that each imported CommonJS module exports. */
  readonly commonJs: ReadonlyMap<string, readonly string[]>;
  urlOf(specifier: string, parentUrl: string): string | undefined;
}

export function canFree(): boolean {
  return vm.SourceTextModule?.prototype.linkRequests !== undefined;
}

/** Types and comments often have the word `import(`, so they don't count. */
export function needsNodesLoader(text: string, format: string | undefined): boolean {
  if (format === 'json' || !NEEDS_NODES_LOADER.test(text)) return false;
  return NEEDS_NODES_LOADER.test(withoutComments(format?.endsWith('typescript') ? strippedTypes(text) : text));
}

/** Returns the function that runs the code, or `undefined` if only Node.js can load it. */
export function linkFreeable(graph: ModuleGraph): (() => Exports) | undefined {
  const fillMeta = (meta: ImportMeta, { identifier: url }: vm.Module): void => {
    Object.assign(meta, { url, filename: fileURLToPath(url), dirname: dirname(fileURLToPath(url)), main: false });
  };
  const made = withoutWarnings(() => compileAll(graph, fillMeta));
  const own = [...made.values()].filter((each) => each instanceof vm.SourceTextModule);
  for (const module of own) {
    const urls = module.moduleRequests.map(({ specifier }) => graph.urlOf(specifier, module.identifier) ?? specifier);
    if (!urls.every((url) => url.startsWith('file:') || isBuiltin(url))) return undefined;
    module.linkRequests(urls.map((url) => made.get(url) ?? addShared(made, url)));
  }
  const [entry] = own;
  entry?.instantiate();
  if (entry === undefined || own.some((each) => each.hasTopLevelAwait?.() !== false)) return undefined;
  return () => {
    // Without an `await`, the code has run when this returns. CommonJS is compiled only now.
    void Promise.allSettled([graph.commonJs.size > 0 ? uncached(() => entry.evaluate()) : entry.evaluate()]);
    if (entry.status === 'errored') throw entry.error;
    const exports = entry.namespace as Exports;
    versions.set(fillMeta, exports);
    return exports;
  };
}

function compileAll(
  { modules, commonJs }: ModuleGraph,
  initializeImportMeta: (meta: ImportMeta, module: vm.Module) => void,
): Map<string, vm.Module> {
  const made = new Map<string, vm.Module>();
  for (const [url, names] of commonJs) made.set(url, commonJsModule(url, names));
  for (const [identifier, { format, source }] of modules) {
    const text = format === 'module-typescript' ? strippedTypes(String(source)) : String(source);
    made.set(
      identifier,
      format === 'json'
        ? moduleOf({ default: JSON.parse(text.replace(/^\ufeff/, '')) })
        : uncached(() => new vm.SourceTextModule(text, { identifier, initializeImportMeta })),
    );
  }
  return made;
}

/** V8's cache would keep each compiled module, and all its data. */
function uncached<Result>(compile: () => Result): Result {
  setFlagsFromString('--no-compilation-cache');
  try {
    return compile();
  } finally {
    setFlagsFromString('--compilation-cache');
  }
}

function addShared(made: Map<string, vm.Module>, url: string): vm.Module {
  const loaded = loadShared(isBuiltin(url) ? url : fileURLToPath(url));
  const module = moduleOf(isBuiltin(url) ? { ...loaded, default: loaded } : loaded);
  made.set(url, module);
  return module;
}

function moduleOf(exports: Exports): vm.Module {
  return new vm.SyntheticModule(Object.keys(exports), function fill() {
    for (const [name, value] of Object.entries(exports)) this.setExport(name, value);
  });
}
