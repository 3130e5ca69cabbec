// Type-checks a studio's project, runs its tests, and watches for saved files.
//
// `bluemarble dev` uses all of it. The project needs neither a compiler nor tests.
import { spawn } from 'node:child_process';
import { existsSync, mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { dirname, extname, join, parse, relative } from 'node:path';
import { tmpdir } from 'node:os';
import { isKeptSource } from './kept-contents.ts';
import { isWatching, runTestScript } from './test-script.ts';

const NAME = 'question.mts';
const OUTPUT = 'out';
/** A project takes seconds. A compiler that takes longer has a fault, and is ended. */
const COMPILED_MS_MAX = 120_000;
const MANIFEST = 'package.json';
const OURS = 'bluemarble test';
const ONLY_OURS = /^(?:tsc && )?bluemarble test$/;
/** `npm init` writes a script that fails with these words. */
const NPM_PLACEHOLDER = 'no test specified';
/** Where Node's reporter sums up what failed. */
const FAILURES = 'failing tests:';
const SHOWN_CHARS = 6_000;
const KEPT_CHARS = 1_000_000;
const RUN_MS_MAX = 300_000;
const COMPILER = 'node_modules/typescript/bin/tsc';
const SETTINGS = 'tsconfig.json';
/** Of a project that is full of errors, the first tell enough. */
const LINES_MAX = 20;
/** With this option of Node, tests can import data files. Sources and builds have different endings. */
export const WITH_DATA_IMPORTS: string = `--import=${new URL(`../register${extname(import.meta.url)}`, import.meta.url).href}`;

export interface TypeCheck {
  /** A line for each error, with its file and place. Empty where there are none, or no compiler. */
  readonly errors: Promise<readonly string[]>;
  /** Nobody needs the answer any more: there are none then. */
  stop(): void;
}

/** Files of a project with a compiler. */
export interface Project {
  readonly compiler: string;
  readonly settings: string;
}

/** The project in which the file lies; `undefined` if it has no compiler, or no settings for one. */
export function projectOf(file: string): Project | undefined {
  const [compiler, settings] = [COMPILER, SETTINGS].map((name) => findUpwards(dirname(file), name));
  return compiler === undefined || settings === undefined ? undefined : { compiler, settings };
}

/** Of the project in which the file lies. */
export function checkTypes(file: string): TypeCheck {
  const project = projectOf(file);
  if (project === undefined) return { errors: Promise.resolve([]), stop() {} };
  const { compiler, settings } = project;
  const words = [compiler, '--noEmit', '--pretty', 'false', '--project', settings];
  const child = spawn(process.execPath, words, { cwd: dirname(settings), stdio: ['ignore', 'pipe', 'ignore'] });
  let text = '';
  child.stdout.setEncoding('utf8').on('data', (part: string) => (text += part));
  const errors = new Promise<readonly string[]>((ended) => {
    child.on('error', () => ended([]));
    child.on('close', (code) => ended(code === null ? [] : errorsIn(text, dirname(settings))));
  });
  // The compiler is started by a Node that gives way to it, and inherits what that one blocks: it hears no other signal.
  return { errors, stop: () => void child.kill('SIGKILL') };
}

/**
 * Leaves out the code that a release before 0.3.0 kept in a backup or a world's folder, because it isn't the project's.
 */
function errorsIn(text: string, folder: string): readonly string[] {
  const isKept = (line: string): boolean => isKeptSource(join(folder, line.replace(/\(\d+,\d+\): error .*/, '')));
  const lines = text.split(/\r?\n/).filter((line) => /\berror TS\d+:/.test(line) && !isKept(line));
  const more = lines.length - LINES_MAX;
  return more > 0 ? [...lines.slice(0, LINES_MAX), `and ${more} more`] : lines;
}

/** The file of that name in the folder, or in the nearest one above. */
export function findUpwards(folder: string, name: string): string | undefined {
  const path = join(folder, name);
  if (existsSync(path)) return path;
  return dirname(folder) === folder ? undefined : findUpwards(dirname(folder), name);
}

// The tests of the project: by `bluemarble test`, as in a project that `bluemarble new` made, or by its own script.

type TestsOfProject =
  /** `why` says what kept them from running, and what helps. */
  | { readonly kind: 'none'; readonly why: string }
  /** A project's own script gives no `count`. */
  | { readonly kind: 'passed'; readonly count?: number }
  /** `text`: each failure with its file and place. */
  | { readonly kind: 'failed'; readonly text: string };

interface TestOptions {
  /** Called only if tests will run. */
  begins?(): void;
}

/** Checks the types of the project that has this file, and then runs its tests. */
export async function testProject(file: string, { begins }: TestOptions = {}): Promise<TestsOfProject> {
  const manifest = findUpwards(dirname(file), MANIFEST);
  const script = manifest && testScriptIn(manifest);
  if (manifest === undefined || script === undefined) return { kind: 'none', why: 'your project has no `test` script' };
  const isOwn = !ONLY_OURS.test(script);
  const mayRunOwn = isOwn && !isWatching(script);
  if (!mayRunOwn && !script.includes(OURS))
    return { kind: 'none', why: 'your `test` script watches files and would never end. Make it run once' };
  begins?.();
  const errors = await checkTypes(file).errors;
  if (errors.length > 0) return { kind: 'failed', text: errors.join('\n') };
  if (!mayRunOwn) return runTests(dirname(manifest));
  const text = await runTestScript(dirname(manifest), RUN_MS_MAX);
  return text === undefined ? { kind: 'passed' } : { kind: 'failed', text };
}

function testScriptIn(manifest: string): string | undefined {
  try {
    const { name, scripts } = JSON.parse(readFileSync(manifest, 'utf8')) as {
      readonly name?: unknown;
      readonly scripts?: { readonly test?: unknown };
    };
    // An example in a clone has no project of its own. The clone's script would test the whole engine.
    if (name === 'bluemarble') return undefined;
    return typeof scripts?.test === 'string' && !scripts.test.includes(NPM_PLACEHOLDER) ? scripts.test : undefined;
  } catch {
    // npm says what is wrong with it, and no command of ours needs it.
    return undefined;
  }
}

function runTests(folder: string): Promise<TestsOfProject> {
  // The pattern must not contain the folder: in a name such as `game [v2]`, the brackets would match nothing.
  const words = [...process.execArgv, WITH_DATA_IMPORTS, '--test', '--test-reporter=spec', '**/*.test.?(c|m)[jt]s'];
  // A runner of tests that runs us would be told of these instead.
  const { NODE_TEST_CONTEXT: _, ...env } = process.env;
  const child = spawn(process.execPath, words, {
    cwd: folder,
    env,
    stdio: ['ignore', 'pipe', 'pipe'],
    timeout: RUN_MS_MAX,
  });
  let text = '';
  for (const stream of [child.stdout, child.stderr]) {
    stream.setEncoding('utf8').on('data', (part: string) => (text = (text + part).slice(-KEPT_CHARS)));
  }
  return new Promise((ended) => {
    child.on('error', (cause) => ended({ kind: 'failed', text: `The tests can't be run: ${cause.message}` }));
    child.on('close', (code) => {
      const late = code === null ? `The tests were ended after ${RUN_MS_MAX / 60_000} minutes.\n` : '';
      if (code === 0) ended({ kind: 'passed', count: Number(/^ℹ pass (\d+)$/m.exec(text)?.[1] ?? 0) });
      else ended({ kind: 'failed', text: late + failuresIn(text) });
    });
  });
}

/** Node's runner reads each word as a pattern, and passes if it matches nothing. This makes a file's path match that file. */
export function asTestPattern(word: string): string {
  if (word.startsWith('-') || !/[[*?({]/.test(word) || !existsSync(word)) return word;
  // A brace can't be escaped, so any character may stand in its place.
  return word.replace(/[[*?(]/g, '[$&]').replaceAll('{', '?');
}

function failuresIn(text: string): string {
  const at = text.lastIndexOf(FAILURES);
  const [shown, cut] =
    at < 0
      ? [text.slice(-SHOWN_CHARS), false]
      : [text.slice(at + FAILURES.length, at + SHOWN_CHARS), text.length > at + SHOWN_CHARS];
  return `${shown.trim()}${cut ? '\n…' : ''}`;
}

// The types that follow from the studio's code: `bluemarble feature describe` and `bluemarble dev` ask the compiler
// what calls return. It writes declarations into a temporary folder. The project itself stays as it is.

/**
 * The declarations of a module with this text, which may import files of the project by absolute paths. `undefined` if the
 * compiler couldn't write them, or was stopped.
 */
export async function declaredTypes(project: Project, text: string, signal?: AbortSignal): Promise<string | undefined> {
  // The compiler needs one root for all sources. On Windows, the temporary folder may be on another drive.
  const isSameDrive = parse(tmpdir()).root.toLowerCase() === parse(project.settings).root.toLowerCase();
  const folder = mkdtempSync(join(isSameDrive ? tmpdir() : dirname(project.settings), '.bluemarble-types-'));
  try {
    writeFileSync(join(folder, NAME), text);
    writeFileSync(join(folder, 'tsconfig.json'), JSON.stringify(settingsFor(project)));
    await run(project, folder, signal);
    const source = join(folder, NAME);
    return readFileSync(join(folder, OUTPUT, relative(parse(source).root, source)).replace(/\.mts$/, '.d.mts'), 'utf8');
  } catch (cause) {
    if (cause instanceof Error && 'code' in cause && cause.code === 'ENOENT') return undefined;
    throw cause;
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

/** The project's own, so that its code means the same; but nothing is checked, and `null` counts. */
function settingsFor({ settings }: Project): object {
  return {
    extends: settings,
    files: [NAME],
    include: [],
    exclude: [],
    references: [],
    compilerOptions: {
      noEmit: false,
      declaration: true,
      emitDeclarationOnly: true,
      outDir: OUTPUT,
      rootDir: parse(settings).root,
      allowImportingTsExtensions: true,
      typeRoots: typeRootsAbove(dirname(settings)),
      noCheck: true,
      strict: true,
      noEmitOnError: false,
      composite: false,
      incremental: false,
      isolatedDeclarations: false,
      declarationDir: null,
      tsBuildInfoFile: null,
    },
  };
}

function typeRootsAbove(folder: string): readonly string[] {
  const parent = dirname(folder);
  return [join(folder, 'node_modules/@types'), ...(parent === folder ? [] : typeRootsAbove(parent))];
}

/** Whatever it thinks of the types: only what it has written counts. */
function run({ compiler }: Project, folder: string, signal: AbortSignal | undefined): Promise<void> {
  const limit = AbortSignal.timeout(COMPILED_MS_MAX);
  const ended = signal === undefined ? limit : AbortSignal.any([signal, limit]);
  // As in `checkTypes`, the compiler hears no other signal.
  const options = { stdio: 'ignore', signal: ended, killSignal: 'SIGKILL' } as const;
  const child = spawn(process.execPath, [compiler, '--project', folder], options);
  return new Promise((resolve) => {
    child.on('error', () => undefined);
    child.on('close', () => resolve());
  });
}

// Which files were saved since the last look: by their times and sizes. The system's own notices would miss editors that
// write a new file and give it the old name.

export class SavedFiles {
  readonly #seen = new Map<string, string>();
  readonly #folders = new Map<string, string>();

  /** From now on this file counts, too. It may not exist. */
  add(path: string): void {
    if (!this.#seen.has(path)) this.#seen.set(path, lookOf(path));
  }

  /** So do the folders of all files: one that is missing may be made there. */
  addFolders(): void {
    for (const folder of Array.from(this.#seen.keys(), (path) => dirname(path))) {
      if (!this.#folders.has(folder)) this.#folders.set(folder, lookOf(folder));
    }
  }

  /** From now on, only the files count. */
  dropFolders(): void {
    this.#folders.clear();
  }

  /** One that is other than at the last look; `undefined` where all are the same. */
  look(): string | undefined {
    const [file, folder] = [firstChanged(this.#seen), firstChanged(this.#folders)];
    return file ?? folder;
  }
}

/** Updates all entries, and returns the first path that has changed. */
function firstChanged(seen: Map<string, string>): string | undefined {
  let changed: string | undefined;
  for (const [path, before] of seen) {
    const now = lookOf(path);
    if (now === before) continue;
    seen.set(path, now);
    changed ??= path;
  }
  return changed;
}

function lookOf(path: string): string {
  const found = statSync(path, { throwIfNoEntry: false });
  return found === undefined ? 'nothing' : `${found.ino} ${found.mtimeMs} ${found.size}`;
}
