// Bundles the program into few files, so that the processes of a world start soon and stay small.
//
// `launch.cjs` calls it in a clone when a source has changed, and `build.ts` for the package. A module that is reached by
// its own path keeps that path: what package.json exports, the command line, and what starts itself again as a thread.
// All of them share one copy of each class, which lies in `parts`.
import { mkdirSync, readdirSync, readFileSync, renameSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { dirname, join, posix, relative } from 'node:path';
import { DECIDER, packEngine } from './engine-pack.ts';
import { type ChunkingContext, type CodeSplittingGroup, type Plugin, rolldown } from 'rolldown';

const ROOT: string = join(import.meta.dirname, '..');
const SOURCES: string = join(ROOT, 'src');
const STARTED = [
  'cli/main',
  'cli/probe-worker',
  'cli/sim-worker',
  'adapters/node/code/engine-thread',
  'adapters/node/code/bake-process',
  DECIDER,
];
const PARTS = 'parts';
/**
 * Lists the modules that each kind of process loads. Modules share a part only if the same kinds need them, so no kind
 * loads another's code. The bundler splits the remaining modules by their importers.
 */
const LOADED_TOGETHER: Readonly<Record<string, readonly string[]>> = {
  stores: ['client/stores/index'],
  feature: ['feature', 'protocols/raft/index', 'protocols/crdt/index'],
  index: ['index'],
  engine: [DECIDER],
  cli: ['cli/commands'],
  status: ['host/control/operator-commands'],
  folder: ['host/core/world-folder'],
  up: ['host/up'],
  node: ['cli/node'],
};
/** Browsers fetch each part by itself, so all that players' clients need stays in one. */
const CLIENT = 'client/index';
/** A world that runs may still load a part of the build that it was started from. */
const PARTS_KEPT_MS = 7 * 24 * 60 * 60_000;

/** Whoever starts the program meanwhile gets the former build or this one, never half of each. */
export async function buildProgram(folder: string): Promise<void> {
  const entries = [...exported(), ...STARTED, ...threads()];
  const bundle = await rolldown({
    input: Object.fromEntries(entries.map((name) => [name, pathOf(name)])),
    platform: 'node',
    external: /^[^./]/,
    plugins: [keepPlaces()],
  });
  const { output } = await bundle.generate({
    format: 'esm',
    comments: false,
    entryFileNames: '[name].js',
    chunkFileNames: `${PARTS}/[name]-[hash].js`,
    codeSplitting: { groups: partGroups() },
  });
  await bundle.close();
  const chunks = output.filter((each) => each.type === 'chunk');
  // The parts first: an entry must find its own.
  const inOrder = chunks.toSorted((a, b) => Number(a.isEntry) - Number(b.isEntry));
  const modules = new Map(inOrder.map(({ fileName, code }) => [fileName, startingSoon(code)]));
  for (const [name, code] of modules) publish(folder, name, code);
  publish(folder, 'engine.pack', packEngine(modules, chunks, exported()));
  removeOldParts(join(folder, PARTS), new Set(chunks.map(({ fileName }) => posix.basename(fileName))));
}

/** The sources behind the entries of package.json. */
export function exported(): readonly string[] {
  const { exports } = JSON.parse(readFileSync(join(ROOT, 'package.json'), 'utf8')) as {
    readonly exports: Readonly<Record<string, string | { readonly 'bm-source': string }>>;
  };
  return Object.values(exports).flatMap((entry) =>
    typeof entry === 'string' ? [] : [entry['bm-source'].replace(/^\.\/src\/|\.ts$/g, '')],
  );
}

/** Finds the modules that start themselves as a thread. Each needs a file at its own path. */
function threads(): readonly string[] {
  return readdirSync(SOURCES, { recursive: true, encoding: 'utf8' })
    .filter((path) => path.endsWith('.ts') && /^workInThread\(/m.test(readFileSync(join(SOURCES, path), 'utf8')))
    .map((path) => path.replaceAll('\\', '/').replace(/\.ts$/, ''))
    .toSorted();
}

function pathOf(name: string): string {
  return join(SOURCES, `${name}.ts`);
}

/** A part also takes its modules' imports if they have no part yet. So the parts that more kinds share choose first. */
function partGroups(): CodeSplittingGroup[] {
  let kinds: ReadonlyMap<string, readonly string[]> | undefined;
  const shared = Object.keys(LOADED_TOGETHER).map((_, others): CodeSplittingGroup => ({
    debugName: `shared with ${others}`,
    priority: others,
    name(id, context) {
      const own = (kinds ??= kindsByModule(context)).get(id);
      return own?.length === others + 1 ? own.join('-') : null;
    },
  }));
  return [{ name: 'client', test: (id) => id === pathOf(CLIENT), priority: shared.length }, ...shared];
}

function kindsByModule(context: ChunkingContext): ReadonlyMap<string, readonly string[]> {
  const kinds = new Map<string, readonly string[]>();
  for (const [kind, entries] of Object.entries(LOADED_TOGETHER)) {
    const needed = new Set(entries.map(pathOf));
    for (const id of needed) {
      kinds.set(id, [...(kinds.get(id) ?? []), kind]);
      for (const imported of context.getModuleInfo(id)?.importedIds ?? []) needed.add(imported);
    }
  }
  return kinds;
}

/**
 * A module that asks where it is gets the place that it would have without a bundle: package.json, the page and the data
 * of other packages are found from there.
 */
function keepPlaces(): Plugin {
  return {
    name: 'keep-places',
    transform: (code, id) =>
      code.includes('import.meta.')
        ? code.replaceAll(/\bimport\.meta\.(url|filename)\b/g, (_, what) => `__${what}Of("${placeOf(id)}")`)
        : null,
    renderChunk: (code, { fileName }) =>
      code.replaceAll(/__(url|filename)Of\("(.+?)"\)/g, (_, what, place: string) => {
        const here = `new URL("./${posix.relative(posix.dirname(fileName), place)}", import.meta.url)`;
        return what === 'url' ? `${here}.href` : `process.getBuiltinModule("node:url").fileURLToPath(${here})`;
      }),
  };
}

function placeOf(id: string): string {
  return relative(SOURCES, id).replaceAll('\\', '/').replace(/\.ts$/, '.js');
}

function publish(folder: string, fileName: string, content: string | Uint8Array): void {
  const path = join(folder, fileName);
  const draft = `${path}.${process.pid}`;
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(draft, content);
  renameSync(draft, path);
}

/**
 * An import of a module of Node reads all that it exports, which loads a dozen others: 50 ms and 11 MB of each process.
 * It also fails on a Node that lacks one of the names, used or not. `require` does neither. And a single letter beyond
 * ASCII doubles the memory that the whole text takes.
 */
function startingSoon(code: string): string {
  const plain = code.replaceAll(/[\x80-\uffff]/g, (unit) => `\\u${unit.charCodeAt(0).toString(16).padStart(4, '0')}`);
  const required = plain.replaceAll(
    /^import (?:([\w$]+)(?:, )?)?(?:\{ (.+) \})? from ("node:.+");$/gm,
    (_, whole: string | undefined, names: string | undefined, name: string) =>
      [whole, names && `{ ${names.replaceAll(' as ', ': ')} }`]
        .flatMap((wanted) => (wanted ? `const ${wanted} = requireOfNode(${name});` : []))
        .join(' '),
  );
  if (required === plain) return plain;
  const maker = 'import { createRequire as makeRequireOfNode } from "node:module";';
  return `${maker}\nconst requireOfNode = makeRequireOfNode(import.meta.url);\n${required}`;
}

function removeOldParts(folder: string, now: ReadonlySet<string>): void {
  for (const name of readdirSync(folder)) {
    const path = join(folder, name);
    if (!now.has(name) && Date.now() - statSync(path).mtimeMs > PARTS_KEPT_MS) rmSync(path, { force: true });
  }
}

if (import.meta.main) await buildProgram(process.argv[2] ?? join(ROOT, 'dist'));
