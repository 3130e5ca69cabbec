// Loads a studio's JavaScript or TypeScript module by its path.
//
// `host/core/world-file` reads the studio's features from it. Loading runs the module's code.
import { realpathSync, statSync } from 'node:fs';
import { createRequire, registerHooks } from 'node:module';
import { dirname } from 'node:path';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { format, inspect } from 'node:util';
import { InvalidInputError } from '../../../base/errors.ts';
import { enterLoad } from '../../../base/former-code.ts';
import { collectSources } from '../../../base/loading-sources.ts';
import { install } from '../../../base/sealing/guard.ts';
import { collectVariables, guardMachine } from '../../../base/sealing/seal.ts';
import { outputGuards } from '../../../base/rule-output.ts';
import { type CodeDigests, codeDigests } from './code-digest.ts';
import type { FormerLevel } from './frozen/former-digests.ts';
import { markOfReads, ReadRecorder, type RecordedReads } from './file-reads.ts';
import { hideCommonJs, ImportTrace, type ModuleSource, OURS, withoutLoadSuffix } from './import-trace.ts';
import { withReader } from './routed-reads.ts';
import { StartError } from '../start-error.ts';
import { asStudioWork } from '../processes/stray-faults.ts';

const loadAtOnce: (path: string) => unknown = createRequire(import.meta.url);

/** All that is needed to load a module again. */
export interface ModuleCode {
  /** The module itself first, then all that it imports besides this package. */
  readonly sources: readonly ModuleSource[];
  /** The files that they read while they loaded. */
  readonly reads: RecordedReads;
  /** It's absent unless the module has loaded as former code. */
  readonly formerLevel?: FormerLevel | undefined;
  readonly digests: CodeDigests;
  /** Names what its own sealed modules read from the environment. */
  readonly variables?: readonly string[];
}

export interface LoadedModule extends ModuleCode {
  /** Unchecked. */
  readonly exports: Readonly<Record<string, unknown>>;
  /** Equal in two processes that load the same files in the same way. */
  readonly digest: string;
  /** It awaits something on its top level, so it can't be kept. Only the first load of a file finds that out. */
  readonly isAwaiting: boolean;
}

export interface LoadOptions {
  /** Loads the files as former code, which a release up to 0.4.0 has kept with this number. */
  readonly formerLevel?: FormerLevel | undefined;
  /** Hears of each file that the module imports or reads, also where it can't be loaded. */
  found?(path: string): void;
}

/** The process has one mark for former code and one cache of CommonJS, so each load waits for the one before. */
let lastLoad: Promise<unknown> = Promise.resolve();

/**
 * Loads the module as its files are now. Throws `StartError` when there is none, with `absent` as what to do, and for
 * whatever it throws: that is its author's to mend.
 */
export async function loadModule(file: string, absent: string, options: LoadOptions = {}): Promise<LoadedModule> {
  const found = statSync(file, { throwIfNoEntry: false });
  if (found === undefined) throw new StartError(`${file} does not exist: ${absent}`);
  if (found.isDirectory()) throw new StartError(`${file} is a folder: name a module in it`);
  // As Node names it to those who import from it.
  const path = realpathSync(file);
  const load = lastLoad.then(() => loadTraced(path, options));
  lastLoad = Promise.allSettled([load]);
  return load.catch((cause: unknown) => {
    throw new StartError(
      `${file} can't be loaded: ${withoutLoadSuffix(String(cause) + placeIn(cause))}${adviceFor(cause)}`,
      { cause },
    );
  });
}

async function loadTraced(path: string, options: LoadOptions): Promise<LoadedModule> {
  const { formerLevel, found = () => {} } = options;
  // Nodes run kept code, so they never need the readers of CSV files and maps.
  const { DataImports } = await import('./data-imports.ts');
  await (await import('./level-files.ts')).rebakeLevels();
  const [leaveLoad, forgetSources] = [enterLoad(formerLevel !== undefined), collectSources()];
  const trace = new ImportTrace(pathToFileURL(path).href, found, new DataImports(dirname(path), found));
  const recorder = new ReadRecorder(found);
  const hooks = registerHooks({ resolve: trace.resolve, load: trace.load });
  const showCommonJs = hideCommonJs();
  const variables = new Set<string>();
  collectVariables(variables);
  guardRules();
  try {
    const loading = withReader(recorder, () => asStudioWork(() => import(trace.entry)));
    const exports = (await loading) as Readonly<Record<string, unknown>>;
    // An asynchronous read may lead to further reads.
    await nextTurn();
    const reads = recorder.finish();
    const sources = trace.sources(await trace.exportNames());
    const digests = codeDigests(sources, markOfReads(reads));
    const digest = formerLevel === undefined ? digests.current : (digests.byLevel[formerLevel - 1] ?? '');
    return {
      exports,
      sources,
      reads,
      formerLevel,
      digests,
      digest,
      variables: [...variables],
      isAwaiting: trace.isFirst && isAwaiting(trace.entry),
    };
  } finally {
    collectVariables(undefined);
    showCommonJs();
    leaveLoad();
    forgetSources();
    hooks.deregister();
  }
}

/** Returns the file, line and column of the studio's innermost frame, or `undefined` if the stack has none. */
export function studioSourceLocation(stack: string): string | undefined {
  const places = withoutLoadSuffix(stack).match(/file:\/\/\S+:\d+:\d+/g) ?? [];
  const [, url, place] = /^(.+?)(:\d+:\d+)$/.exec(places.find((each) => !each.startsWith(OURS)) ?? '') ?? [];
  return url === undefined ? undefined : `${fileURLToPath(url)}${place}`;
}

/** Of a module that was loaded already: nothing of it runs again. */
function isAwaiting(url: string): boolean {
  try {
    loadAtOnce(fileURLToPath(url));
    return false;
  } catch (cause) {
    if (cause instanceof Error && 'code' in cause && cause.code === 'ERR_REQUIRE_ASYNC_MODULE') return true;
    throw cause;
  }
}

/** The place where the author must look, if the stack has one: in the author's files rather than in this package. */
function placeIn(cause: unknown): string {
  const [before = ''] = (cause instanceof Error ? (cause.stack ?? '') : '').split(import.meta.url);
  const places = withoutLoadSuffix(before).match(/file:\/\/\S+:\d+/g) ?? [];
  // A refusal of a data file names that file, and our own code would only mislead.
  const place =
    places.find((each) => !each.startsWith(OURS)) ?? (cause instanceof InvalidInputError ? undefined : places[0]);
  return place === undefined ? '' : ` (${place})`;
}

/** V8 gives a missing export no error code. */
function adviceFor(cause: unknown): string {
  // Only a missing file has a `url`.
  if (Object(cause).code === 'ERR_MODULE_NOT_FOUND' && Object(cause).url === undefined)
    return '. Install that package, or check the paths in tsconfig.json and in the files that it extends.';
  if (!(cause instanceof SyntaxError)) return '';
  const [, name] = /(?:export named|Named export) '(.+?)'/.exec(cause.message) ?? [];
  return name === undefined ? '' : `. If ${name} is a type, write { type ${name} } there.`;
}

let areGuarded = false;

export function guardRules(): void {
  if (areGuarded) return;
  areGuarded = true;
  guardMachine(globalThis);
  install(outputGuards(console, { ...console }, { format, inspect }));
}
