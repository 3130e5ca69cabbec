// Bakes one level in a process of its own, and prints the result as one line of JSON.
//
// `level-files.ts` starts it. Recast and the decoders are WebAssembly, whose memory no option of Node.js limits. So a
// thread bakes, and the main thread watches the whole process.
import { hash } from 'node:crypto';
import { existsSync, readFileSync, statSync } from 'node:fs';
import { registerHooks } from 'node:module';
import { dirname, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { isMainThread, parentPort, Worker, workerData } from 'node:worker_threads';
import { InvalidInputError } from '../../../base/errors.ts';
import type { LevelObjectData } from '../../../base/levels/level.ts';

const WATCH_MS = 50;
const MEGABYTE = 1024 * 1024;
/** A level's file also has its textures, which the bake reads past. */
const FILE_BYTES_MAX = 1024 * MEGABYTE;
const SIMPLIFY = 'Give decoration and backdrops the property solid: false, or split the level.';

export interface BakeOrder {
  readonly path: string;
  readonly msMax: number;
  readonly bytesMax: number;
}

export interface BakedLevel {
  readonly packed: string;
  readonly objects: readonly LevelObjectData[];
  readonly warnings: readonly string[];
  readonly packages: readonly string[];
}

/** The SHA-256 of each file by its path, or `null` for a missing one. */
export type Hashes = Readonly<Record<string, string | null>>;

export interface BakeAnswer {
  /** `isLasting` says that only a change of the files can end a refusal. */
  readonly outcome: BakedLevel | { readonly refusal: string; readonly isLasting: boolean };
  /** The files that the level links to. Their paths begin at its folder. The level itself has the empty path. */
  readonly files: Hashes;
  /** The modules that have baked it. */
  readonly code: Hashes;
}

type Report = Pick<BakeAnswer, 'outcome'> | { readonly list: 'files' | 'code'; readonly entry: Hashes };

if (!isMainThread) report({ outcome: await bake(workerData as BakeOrder) });
else if (import.meta.main) watch(JSON.parse(process.argv[2] ?? '') as BakeOrder);

function watch(order: BakeOrder): void {
  const lists = { files: {}, code: {} };
  let isAnswered = false;
  const answer = (outcome: BakeAnswer['outcome']): void => {
    // A thread that is busy in WebAssembly would delay a normal exit.
    const end = (): boolean => process.kill(process.pid, 'SIGKILL');
    if (!isAnswered) process.stdout.write(`\n${JSON.stringify({ outcome, ...lists })}\n`, end);
    isAnswered = true;
  };
  const refuse = (refusal: string): void => answer({ refusal, isLasting: true });
  const tooLarge = `Its bake needs over ${order.bytesMax / MEGABYTE} MB of memory. ${SIMPLIFY}`;
  const resourceLimits = { maxOldGenerationSizeMb: (2 * order.bytesMax) / MEGABYTE };
  new Worker(new URL(import.meta.url), { workerData: order, resourceLimits })
    .on('message', (news: Report) =>
      'outcome' in news ? answer(news.outcome) : Object.assign(lists[news.list], news.entry),
    )
    .on('error', (cause) => refuse(`It can't be baked, and is probably damaged (${String(cause)}). Export it again.`));
  const parent = process.ppid;
  setInterval(() => {
    const { user, system } = process.cpuUsage();
    if (process.memoryUsage.rss() > order.bytesMax) refuse(tooLarge);
    // Processor time gives the same verdict on a busy machine.
    if ((user + system) / 1000 > order.msMax) refuse(`Its bake takes over ${order.msMax / 1000} s. ${SIMPLIFY}`);
    if (process.ppid !== parent) refuse('Nobody waits for its bake.');
  }, WATCH_MS);
}

async function bake({ path }: BakeOrder): Promise<BakeAnswer['outcome']> {
  const noteCode = (url: string): void => void (url.startsWith('file:') && read('code', fileURLToPath(url)));
  noteCode(import.meta.url);
  registerHooks({
    load(url, context, next) {
      noteCode(url);
      return next(url, context);
    },
  });
  const { MissingPackagesError } = await import('../../gltf/level-faults.ts');
  const { readLevel } = await import('../../gltf/read-level.ts');
  const { packLevel } = await import('../../../base/levels/packed-level.ts');
  try {
    const bytes = read('files', '', path);
    if (bytes === undefined) throw new InvalidInputError("It doesn't exist.");
    const { solids, floor, ...rest } = await readLevel(bytes, (link) =>
      read('files', link, resolve(dirname(path), link)),
    );
    return { packed: packLevel({ solids, floor }), ...rest };
  } catch (cause) {
    if (!(cause instanceof InvalidInputError)) throw cause;
    return { refusal: cause.message, isLasting: !(cause instanceof MissingPackagesError) };
  }
}

/** Reports the hash of the very bytes that it returns. So a save during the bake can't pair a result with other files. */
function read(list: 'files' | 'code', name: string, path: string = name): Buffer | undefined {
  const stats = existsSync(path) ? statSync(path) : undefined;
  const bytes = stats?.isFile() === true && stats.size <= FILE_BYTES_MAX ? readFileSync(path) : undefined;
  report({ list, entry: { [name]: bytes === undefined ? null : hash('sha256', bytes) } });
  if (bytes !== undefined || stats?.isFile() !== true) return bytes;
  throw new InvalidInputError(
    `${name || 'It'} exceeds ${FILE_BYTES_MAX / MEGABYTE} MB. Export the level without textures.`,
  );
}

function report(news: Report): void {
  parentPort?.postMessage(news);
}
