// Reads a world file for a stored world. Unchanged files keep the digest that the world has for them.
//
// `up.ts`, `publish.ts` and nodes without kept code call it. So a restart or an upgrade changes no rule, and a machine
// can go back to its release. Such files load as former code if a release up to 0.4.0 has kept them.
import { markOfReads } from '../../adapters/node/code/file-reads.ts';
import { FORMER_LEVELS, type FormerLevel } from '../../adapters/node/code/frozen/former-digests.ts';
import { formerLevelIn, keptReads } from '../../adapters/node/code/kept-module.ts';
import { codeFolder, isCodeKept, keptDigests } from '../core/kept-code.ts';
import type { FormerWorld } from '../core/world-change.ts';
import { readWorldFile, type WorldFile } from '../core/world-file.ts';

export interface WorldWithCode extends Pick<FormerWorld, 'folder' | 'own'> {
  /** The other machines that answered. */
  readonly others?: readonly Pick<FormerWorld, 'own'>[] | undefined;
}

/** Whether a world that has this digest got it from these same files, with any release. */
export function isSameFiles(folder: string, { digest: own, code }: WorldFile, digest: string): boolean {
  if (own === digest || code === undefined) return own === digest;
  const { current, byLevel, released } = code.digests;
  if (!released.includes(digest)) return digest === current || byLevel.includes(digest);
  const reads = keptReads(codeFolder(folder), digest);
  return reads === undefined || markOfReads(reads) === markOfReads(code.reads);
}

/** Reads the file as the world knows it, or else as a new file. Throws as `readWorldFile` does. */
export async function readAsInWorld(
  world: WorldWithCode | undefined,
  file: string,
  absent?: string,
): Promise<WorldFile> {
  if (world === undefined) return readWorldFile(file, absent);
  const { folder, own, others = [] } = world;
  // The first release kept no code, and ran whatever the file said.
  if (own !== undefined && !isCodeKept(folder, own.digest) && world.others === undefined) {
    const read = await readWorldFile(file, absent, { formerLevel: 1 });
    if (read.code?.digests.current !== own.digest)
      return isSameFiles(folder, read, own.digest) ? withDigest(read, own.digest) : read;
  }
  const running = [own, ...others.map((other) => other.own)].flatMap((each) => each?.digest ?? []);
  const isFormer = (digest: string): boolean =>
    !isCodeKept(folder, digest) || formerLevelIn(codeFolder(folder), digest) !== undefined;
  const known = [...running, ...keptDigests(folder)];
  const first = known.find(isFormer);
  if (first === undefined) return readWorldFile(file, absent);
  const formerLevel = formerLevelIn(codeFolder(folder), first) ?? 2;
  const read = await readWorldFile(file, absent, { formerLevel });
  const digest = known.find((each) => isSameFiles(folder, read, each));
  return digest === undefined || digest === read.code?.digests.current
    ? readWorldFile(file, absent)
    : withDigest(read, digest);
}

/** Reads the file so that it gets this digest. The result has another digest if the file has changed. */
export async function readAsDigest(file: string, digest: string | undefined): Promise<WorldFile> {
  const [newest] = await Promise.allSettled([readWorldFile(file)]);
  if (newest.status === 'fulfilled' && (digest === undefined || newest.value.digest === digest)) return newest.value;
  if (newest.status === 'rejected' && digest === undefined) throw newest.reason;
  const read = await readWorldFile(file, undefined, { formerLevel: 2 });
  const { byLevel = [], released = [] } = read.code?.digests ?? {};
  if (digest !== undefined && [...byLevel, ...released].includes(digest)) return withDigest(read, digest);
  if (newest.status === 'rejected') throw newest.reason;
  return newest.value;
}

/** Gives a former file one of its other digests, and the level that belongs to it. */
async function withDigest(read: WorldFile, digest: string): Promise<WorldFile> {
  const level: FormerLevel = FORMER_LEVELS[read.code?.digests.byLevel.indexOf(digest) ?? 0] ?? 1;
  const same =
    level === read.code?.formerLevel ? read : await readWorldFile(read.file, undefined, { formerLevel: level });
  return { ...same, digest };
}
