// Gives the baked level of a `.glb` or `.gltf` file, and bakes it only if no cache has that content.
//
// `map-modules.ts` calls it from a load hook, which must wait for the bake's process.
// Invariant: a cached level is used only while its files, and the code that baked it, have the same bytes.
import { execFile, type ExecFileOptionsWithStringEncoding, spawnSync } from 'node:child_process';
import { basename, dirname, extname, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { InvalidInputError } from '../../../base/errors.ts';
import type { LevelData } from '../../../base/levels/level.ts';
import type { BakeAnswer, BakedLevel, BakeOrder, Hashes } from './bake-process.ts';
import { keepBake, keptBake } from './bake-cache.ts';
import { sha256 } from './code-digest.ts';
import { warnOnce } from './data-text.ts';
import { hashOfFile } from './file-hashes.ts';

export const LEVEL_FILE: RegExp = /\.gl(?:b|tf)$/i;

const BAKER = fileURLToPath(new URL(`./bake-process${extname(import.meta.url)}`, import.meta.url));
const USUAL_LIMITS = { msMax: 300_000, bytesMax: 2048 * 1024 * 1024 };
/** The bake limits its own processor time. This many times as long, it must be stuck. */
const PATIENCE = 4;
/** The answer is far shorter, unless the level's objects have huge properties. */
const ANSWER_BYTES_MAX = 128 * 1024 * 1024;
/** A level whose files change during this many bakes gets the last result. */
const TRIES_MAX = 3;

export interface LevelFileOptions {
  /** Messages name the file so. The default is its name without the folder. */
  readonly file?: string;
  /** Gets each file that the level needs, also a missing one, and also if the level is refused. */
  readonly found?: (path: string) => void;
  readonly limits?: Partial<Omit<BakeOrder, 'path'>>;
}

/** The last answer for each path. A command loads a world several times, and shouldn't wait for each refusal again. */
const answers = new Map<string, BakeAnswer>();

/** Prints the level's warnings. Throws `InvalidInputError` that names the file. */
export function levelIn(path: string, options: LevelFileOptions = {}): LevelData {
  const { file = basename(path) } = options;
  const { packed, objects, warnings } = bakedLevel(resolve(path), { ...options, file });
  for (const warning of warnings) warnOnce(`${file}: ${warning}`);
  return { kind: 'level', file, packed, objects };
}

/** Names the optional packages that a machine needs to import the levels among these modules. */
export function packagesOfLevels(urls: readonly string[]): readonly string[] {
  const paths = urls.map((url) => fileURLToPath(url)).filter((path) => LEVEL_FILE.test(path));
  return [...new Set(paths.flatMap((path) => bakedLevel(path, { file: basename(path) }).packages))];
}

/** Bakes the levels that have changed since this process loaded them, without blocking. So `dev` plays on meanwhile. */
export async function rebakeLevels(): Promise<void> {
  for (const path of [...answers.keys()]) {
    if (hashOfFile(path) === undefined) answers.delete(path);
    if (!answers.has(path) || knownAnswer(path) !== undefined) continue;
    const order = { path, ...USUAL_LIMITS };
    const stdout = await new Promise<string>((done) => {
      execFile(process.execPath, [BAKER, JSON.stringify(order)], spawning(order), (_, text) => done(text));
    });
    remember(path, answerIn(stdout));
  }
}

function bakedLevel(path: string, { file, found = () => {}, limits }: LevelFileOptions): BakedLevel {
  for (let tries = 1; ; tries++) {
    const answer = knownAnswer(path) ?? bake({ path, ...USUAL_LIMITS, ...limits });
    for (const link of Object.keys(answer.files)) found(pathOf(link, path));
    // An editor may have finished a file during the bake. `found` came too late to notice that save.
    if (tries < TRIES_MAX && !isCurrent(answer.files, path)) continue;
    const { outcome } = answer;
    if ('refusal' in outcome) throw new InvalidInputError(`${file} can't be a level. ${outcome.refusal}`);
    return outcome;
  }
}

function knownAnswer(path: string): BakeAnswer | undefined {
  const fits = (answer: BakeAnswer | undefined): answer is BakeAnswer =>
    answer !== undefined && isCurrent(answer.files, path) && isCurrent(answer.code, path);
  const last = answers.get(path);
  if (fits(last)) return last;
  const kept = keptBake(keyOf(hashOfFile(path)));
  if (!fits(kept)) return undefined;
  answers.set(path, kept);
  return kept;
}

function isCurrent(hashes: Hashes, level: string): boolean {
  return Object.entries(hashes).every(([link, hash]) => hashOfFile(pathOf(link, level)) === (hash ?? undefined));
}

function pathOf(link: string, level: string): string {
  return link === '' ? level : resolve(dirname(level), link);
}

/** Each installation has its own entries, because it may have other versions of the packages. */
function keyOf(hash: string | null | undefined): string {
  return sha256(`${BAKER} ${hash}`);
}

function remember(path: string, answer: BakeAnswer | undefined): void {
  if (answer === undefined) return;
  if (!('refusal' in answer.outcome)) keepBake(keyOf(answer.files['']), answer);
  if (!('refusal' in answer.outcome) || answer.outcome.isLasting) answers.set(path, answer);
}

function bake(order: BakeOrder): BakeAnswer {
  const ended = spawnSync(process.execPath, [BAKER, JSON.stringify(order)], spawning(order));
  const answer = answerIn(String(ended.stdout));
  remember(order.path, answer);
  if (answer !== undefined) return answer;
  const why = ended.error?.message ?? `${ended.signal ?? `code ${ended.status}`} ${ended.stderr.slice(-500)}`.trim();
  const refusal = `Its bake ended without a result (${why}). Check that this machine has free memory, and try again.`;
  return { outcome: { refusal, isLasting: false }, files: {}, code: {} };
}

function spawning({ msMax }: BakeOrder): ExecFileOptionsWithStringEncoding {
  // `node --watch` and the test runner expect messages from each process that has their variables.
  const { WATCH_REPORT_DEPENDENCIES: _, NODE_TEST_CONTEXT: _test, ...env } = process.env;
  const timeout = Math.max(USUAL_LIMITS.msMax, PATIENCE * msMax);
  return { env, encoding: 'utf8', timeout, killSignal: 'SIGKILL', maxBuffer: ANSWER_BYTES_MAX, windowsHide: true };
}

/** A library may print something before the answer. */
function answerIn(stdout: string): BakeAnswer | undefined {
  const line = stdout.split('\n').at(-2);
  return line?.startsWith('{"outcome":') === true ? (JSON.parse(line) as BakeAnswer) : undefined;
}
