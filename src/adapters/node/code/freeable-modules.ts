// Runs ES modules outside the cache of Node.js, so that the garbage collector can free them.
//
// `kept-module.ts` loads published code with it. It needs the flag
// `--experimental-vm-modules`, which our launcher and the supervisor pass.
import { createRequire, isBuiltin, type LoadFnOutput, registerHooks } from 'node:module';
import { dirname } from 'node:path';
import { fileURLToPath } from 'node:url';
import { setFlagsFromString } from 'node:v8';
import vm from 'node:vm';
import { commonJsModule } from './freeable-commonjs.ts';
import { strippedTypes } from './compiled-source.ts';
import { withoutWarnings } from './without-warnings.ts';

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

/** Returns the function that runs the code, or `undefined` if only Node.js can load it. */
export function linkFreeable(graph: ModuleGraph): (() => Exports) | undefined {
  const fillMeta = (meta: ImportMeta, { identifier: url }: vm.Module): void => {
    const filename = fileURLToPath(url);
    Object.assign(meta, {
      dirname: dirname(filename),
      filename,
      main: false,
      resolve: resolveFor.bind(null, url),
      url,
    });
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
        : uncached(() => new vm.SourceTextModule(text, { identifier, initializeImportMeta, importModuleDynamically })),
    );
  }
  return made;
}

/** Passes an `import()` to Node.js, as if Node.js had loaded the importing module. */
function importModuleDynamically(
  specifier: string,
  { identifier: filename }: vm.Module,
  attributes: object,
): Promise<vm.Module> {
  const options = { filename, importModuleDynamically: vm.constants.USE_MAIN_CONTEXT_DEFAULT_LOADER };
  return withoutWarnings(() => {
    const run = uncached(() => vm.compileFunction('return import(name, options)', ['name', 'options'], options));
    return run(specifier, { with: attributes }) as Promise<vm.Module>;
  });
}

/** Does the work of `import.meta.resolve` for the module at `parentURL`. */
function resolveFor(parentURL: string, specifier: string): string {
  const hooks = registerHooks({ resolve: (asked, context, next) => next(asked, { ...context, parentURL }) });
  try {
    return import.meta.resolve(specifier);
  } finally {
    hooks.deregister();
  }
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
