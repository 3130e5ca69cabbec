// Chooses the API level at which a world reads its world file, and the digest that identifies the result.
//
// `up.ts`, `publish.ts` and nodes without kept code call it. Files that a world already has keep their digest and
// level. So a restart or an upgrade changes no rule, and a machine can go back to its release.
import { markOfReads } from '../../adapters/node/code/file-reads.ts';
import { keptLevel, keptReads } from '../../adapters/node/code/kept-module.ts';
import { StartError } from '../../adapters/node/start-error.ts';
import { API_LEVEL, ASSURED_API_LEVEL, FIRST_API_LEVEL, NEWEST_API_LEVEL } from '../../base/api-level.ts';
import { listed } from '../../base/listed.ts';
import { TOO_OLD } from '../../wire/peers/oldest-release.ts';
import { codeFolder, isCodeKept } from '../core/kept-code.ts';
import type { FormerWorld } from '../core/world-change.ts';
import { readWorldFile, type WorldFile } from '../core/world-file.ts';

/** A game may have hundreds of such maps or imports. */
const TOO_NEW_NAMED_MAX = 4;

/** Another machine reports this about itself. */
export interface LevelReport {
  readonly apiLevel?: number | undefined;
  readonly own?: { readonly digest: string } | undefined;
}

interface LevelledWorld extends Pick<FormerWorld, 'folder' | 'own'> {
  /** The other machines that answered. */
  readonly others?: readonly LevelReport[] | undefined;
}

/** The highest level that this release and all these machines can run. `undefined` is a machine that doesn't answer. */
export function commonLevel(others: readonly (LevelReport | undefined)[]): number {
  return Math.min(NEWEST_API_LEVEL, ...others.map((other) => other?.apiLevel ?? ASSURED_API_LEVEL));
}

/** The level of the code that the world runs; `undefined` if it has none. The first release kept no code. */
export function levelOf({ folder, own }: LevelledWorld): number | undefined {
  if (own === undefined) return undefined;
  return isCodeKept(folder, own.digest) ? keptLevel(codeFolder(folder), own.digest) : FIRST_API_LEVEL;
}

/** Whether a world that has this digest got it from these same files, at any level. */
export function isSameFiles(folder: string, { digest: own, code }: WorldFile, digest: string): boolean {
  if (code === undefined) return own === digest;
  if (!code.digests.released.includes(digest)) return code.digests.byLevel.includes(digest);
  const reads = keptReads(codeFolder(folder), digest);
  return reads === undefined || markOfReads(reads) === markOfReads(code.reads);
}

/** Reads the file at the level of the world. Throws as `readWorldFile` does. */
export async function readAsInWorld(
  world: LevelledWorld | undefined,
  file: string,
  absent?: string,
): Promise<WorldFile> {
  return asKnown(world, await readAtLevel(file, world && levelOf(world), absent));
}

/**
 * Returns the file to start with. On one machine, all nodes start with this release, so a changed file gets the newest
 * level. Several machines start one by one and must compute the same digest. So only `publish` raises their level.
 */
export async function fileForStart(
  world: LevelledWorld | undefined,
  read: WorldFile,
  isAlone: boolean,
): Promise<WorldFile> {
  refuseNewDoubts(world, read);
  if (world === undefined || read.code === undefined) return read;
  refuseTooNew(world, read, commonLevel(world.others ?? []), 'started');
  const apiLevel = levelForStart(world, read, isAlone);
  return asKnown(world, apiLevel === read.code.apiLevel ? read : await readAtLevel(read.file, apiLevel));
}

/**
 * Reads the file for `publish`. `common` is the level that all nodes can run. Unchanged files keep their level, and so
 * their meaning. Changed ones get the level that their tests had.
 */
export async function fileForPublish(
  world: LevelledWorld,
  file: string,
  common: number | undefined,
): Promise<WorldFile> {
  if (common === undefined || common < ASSURED_API_LEVEL)
    throw new StartError(`Nothing was published: the world ${TOO_OLD}.`);
  if (world.own !== undefined && levelOf(world) === FIRST_API_LEVEL) {
    // A changed file may need a higher level to load.
    const [kept] = await Promise.allSettled([readAsInWorld(world, file)]);
    if (kept.status === 'fulfilled' && kept.value.digest === world.own.digest) return kept.value;
  }
  const read = await readWorldFile(file);
  refuseTooNew(world, read, common, 'published');
  return levelOf(world) === API_LEVEL ? asKnown(world, read) : read;
}

/**
 * Reads the file at the level that gives this digest. The result has another digest if the file has changed.
 * Without a digest, nothing records the level, so the file is read as the first release read it.
 */
export async function readAsDigest(file: string, digest: string | undefined): Promise<WorldFile> {
  if (digest === undefined) return readAsReleased(file, undefined);
  const [newest] = await Promise.allSettled([readAtLevel(file)]);
  if (newest.status === 'rejected') return readAsReleased(file, digest);
  if (newest.value.digest === digest) return newest.value;
  const apiLevel = (newest.value.code?.digests.byLevel.indexOf(digest) ?? -1) + 1;
  return apiLevel === 0 ? readAsReleased(file, digest) : readAtLevel(file, apiLevel);
}

/** Reads the file for a node that was given no digest. Uses the highest level at which the folder keeps this code. */
export async function readAsKept(folder: string, file: string): Promise<WorldFile> {
  const [first] = await Promise.allSettled([readAsReleased(file, undefined)]);
  // A file with requests or compound indexes doesn't load at the first level, so no world ran it there.
  if (first.status === 'rejected') return readAtLevel(file);
  const released = first.value;
  const digest = released.code?.digests.byLevel.findLast((each) => isCodeKept(folder, each));
  return digest === undefined || digest === released.digest ? released : readAsDigest(file, digest);
}

async function readAsReleased(file: string, wanted: string | undefined): Promise<WorldFile> {
  const read = await readAtLevel(file, FIRST_API_LEVEL);
  const digest = read.code?.digests.released.find((each) => wanted === undefined || each === wanted);
  return { ...read, digest: digest ?? read.digest };
}

/** Reads a file that a world may run already. */
function readAtLevel(file: string, apiLevel: number = API_LEVEL, absent?: string): Promise<WorldFile> {
  return readWorldFile(file, absent, { apiLevel, acceptsDoubts: true });
}

/** A machine that can't load the file would stop. A world may always go on with the files that it has. */
function refuseTooNew(
  { folder, own }: LevelledWorld,
  read: WorldFile,
  common: number,
  done: 'started' | 'published',
): void {
  const { tooNew = [] } = read.code ?? {};
  if (tooNew.length === 0 || common >= NEWEST_API_LEVEL) return;
  if (own !== undefined && isSameFiles(folder, read, own.digest)) return;
  const machine = done === 'started' ? 'runs 0.3.0' : 'is unreachable or runs 0.3.0';
  throw new StartError(
    `Nothing was ${done}: ${read.file} uses ${listed(tooNew, TOO_NEW_NAMED_MAX)}. ` +
      `Release 0.3.0 can't load that, and a machine ${machine}. ` +
      'Keep the previous file, and publish this one when all machines run this release.',
  );
}

/** A world of 0.2.0 starts with the walls that it has. Only new or changed files must say what blocks. */
function refuseNewDoubts(world: LevelledWorld | undefined, read: WorldFile): void {
  const [doubt] = read.code?.doubts ?? [];
  const hasFiles = ({ own }: LevelReport): boolean =>
    world !== undefined && own !== undefined && isSameFiles(world.folder, read, own.digest);
  if (doubt !== undefined && ![world ?? {}, ...(world?.others ?? [])].some(hasFiles))
    throw new StartError(`${read.file} can't be loaded: ${doubt}`);
}

function levelForStart(world: LevelledWorld, read: WorldFile, isAlone: boolean): number {
  const { folder, own, others = [] } = world;
  if (own !== undefined) {
    const mayRise = isAlone && isCodeKept(folder, own.digest) && !isSameFiles(folder, read, own.digest);
    return mayRise ? API_LEVEL : (levelOf(world) ?? API_LEVEL);
  }
  // The world gets its first features. Another machine may have started with the same file already.
  const levels = others.map((other) => (read.code?.digests.byLevel.indexOf(other.own?.digest ?? '') ?? -1) + 1);
  return levels.find((level) => level > 0) ?? API_LEVEL;
}

/** Keeps the world's digest if the files are unchanged. `read` must be at the world's level. */
function asKnown(world: LevelledWorld | undefined, read: WorldFile): WorldFile {
  const digest = world?.own?.digest;
  return world !== undefined && digest !== undefined && isSameFiles(world.folder, read, digest)
    ? { ...read, digest }
    : read;
}
