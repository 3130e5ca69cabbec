// Gives the baked level of a `.glb` or `.gltf` file, and bakes it only if no cache has that content.
//
// `data-imports.ts` calls it from a load hook, so it waits for the bake's process.
// Invariant: a cached level is used only while its files, and the code that baked it, have the same bytes.
import { spawnSync } from 'node:child_process';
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

/** Names the optional packages that a machine needs to import this level. */
export function packagesOfLevel(path: string): readonly string[] {
  return bakedLevel(resolve(path), { file: basename(path) }).packages;
}

function bakedLevel(path: string, { file, found = () => {}, limits }: LevelFileOptions): BakedLevel {
  const pathOf = (link: string): string => (link === '' ? path : resolve(dirname(path), link));
  const isCurrent = (hashes: Hashes): boolean =>
    Object.entries(hashes).every(([link, hash]) => hashOfFile(pathOf(link)) === (hash ?? undefined));
  const fitting = (answer: BakeAnswer | undefined): BakeAnswer | undefined =>
    answer !== undefined && isCurrent(answer.files) && isCurrent(answer.code) ? answer : undefined;
  const key = sha256(`${BAKER} ${hashOfFile(path)}`);
  const known = fitting(answers.get(path)) ?? fitting(keptBake(key));
  const answer = known ?? bake({ path, ...USUAL_LIMITS, ...limits });
  for (const link of Object.keys(answer.files)) found(pathOf(link));
  const { outcome } = answer;
  if (!('refusal' in outcome) || outcome.isLasting) answers.set(path, answer);
  if ('refusal' in outcome) throw new InvalidInputError(`${file} can't be a level. ${outcome.refusal}`);
  if (known === undefined) keepBake(key, answer);
  return outcome;
}

function bake(order: BakeOrder): BakeAnswer {
  // `node --watch` and the test runner expect messages from each process that has their variables.
  const { WATCH_REPORT_DEPENDENCIES: _, NODE_TEST_CONTEXT: _test, ...env } = process.env;
  const { stdout, stderr, error, signal, status } = spawnSync(process.execPath, [BAKER, JSON.stringify(order)], {
    env,
    encoding: 'utf8',
    stdio: ['ignore', 'pipe', 'pipe'],
    timeout: Math.max(USUAL_LIMITS.msMax, PATIENCE * order.msMax),
    killSignal: 'SIGKILL',
    maxBuffer: ANSWER_BYTES_MAX,
    windowsHide: true,
  });
  // A library may print something before the answer.
  const line = error === undefined ? stdout.split('\n').at(-2) : undefined;
  if (line?.startsWith('{"outcome":') === true) return JSON.parse(line) as BakeAnswer;
  const why = error?.message ?? `${signal ?? `code ${status}`} ${stderr.slice(-500)}`.trim();
  const refusal = `Its bake ended without a result (${why}). Check that this machine has free memory, and try again.`;
  return { outcome: { refusal, isLasting: false }, files: {}, code: {} };
}
