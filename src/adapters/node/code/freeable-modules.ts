// Runs ES modules outside the cache of Node.js, so that the garbage collector can free them.
//
// `kept-module.ts` loads published code with it. It needs the flag
// `--experimental-vm-modules`, which our launcher and the supervisor pass.
import { createRequire, isBuiltin, type LoadFnOutput } from 'node:module';
import { dirname } from 'node:path';
import { fileURLToPath } from 'node:url';
import { setFlagsFromString } from 'node:v8';
import vm from 'node:vm';
import { strippedTypes } from './compiled-source.ts';
import { withoutWarnings } from './without-warnings.ts';

const FORMATS: readonly unknown[] = ['module', 'module-typescript', 'json'];
/** Such code loads further modules by itself. */
const NEEDS_NODES_LOADER = /\bimport\s*\(|\bimport\.meta\.resolve\b|\bcreateRequire\b/;
const loadShared: (path: string) => Exports = createRequire(import.meta.url);
/** Node.js keeps a module's callback while one of its functions lives. So that function keeps the whole version. */
const versions = new WeakMap<object, Exports>();

export type Exports = Readonly<Record<string, unknown>>;

export interface ModuleGraph {
  /** The entry comes first. All other imports lead to modules that the process shares. */
  readonly modules: ReadonlyMap<string, LoadFnOutput>;
  urlOf(specifier: string, parentUrl: string): string | undefined;
}

export function canFree(formats: readonly (string | undefined)[]): boolean {
  return vm.SourceTextModule?.prototype.linkRequests !== undefined && formats.every((each) => FORMATS.includes(each));
}

/** Returns the function that runs the code, or `undefined` if only Node.js can load it. */
export function linkFreeable(graph: ModuleGraph): (() => Exports) | undefined {
  if (graph.modules.values().some(({ source }) => NEEDS_NODES_LOADER.test(String(source)))) return undefined;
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
    // Without an `await`, the code has run when this returns.
    void Promise.allSettled([entry.evaluate()]);
    if (entry.status === 'errored') throw entry.error;
    const exports = entry.namespace as Exports;
    versions.set(fillMeta, exports);
    return exports;
  };
}

function compileAll(
  { modules }: ModuleGraph,
  initializeImportMeta: (meta: ImportMeta, module: vm.Module) => void,
): Map<string, vm.Module> {
  const made = new Map<string, vm.Module>();
  for (const [identifier, { format, source }] of modules) {
    const text = format === 'module-typescript' ? strippedTypes(String(source)) : String(source);
    // V8's cache would keep the module, and all its data.
    setFlagsFromString('--no-compilation-cache');
    try {
      made.set(
        identifier,
        format === 'json'
          ? moduleOf({ default: JSON.parse(text.replace(/^\ufeff/, '')) })
          : new vm.SourceTextModule(text, { identifier, initializeImportMeta }),
      );
    } finally {
      setFlagsFromString('--compilation-cache');
    }
  }
  return made;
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
