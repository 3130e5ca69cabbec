// Chooses the code with which one machine of several starts: the world's, whatever the machine's files say.
//
// `up.ts` asks here. One machine with other code would stop the calls of its features on all machines.
// Invariant: a file counts only if the other machines run it already, or if nobody can start the world's code.
import { formerLevelIn, keptReads } from '../../adapters/node/code/kept-module.ts';
import { StartError } from '../../adapters/node/start-error.ts';
import { codeFolder, isCodeKept, isLater, keptFile } from '../core/kept-code.ts';
import { orRefuse } from '../core/refusals.ts';
import type { WorldFile } from '../core/world-file.ts';
import type { World } from '../core/world-folder.ts';
import { isSameFiles } from './known-files.ts';
import { rememberedFile } from './remembered-code.ts';

type MachineCode = Pick<World, 'own' | 'published'>;

export interface SharedCode extends MachineCode, Pick<World, 'folder' | 'topology'> {
  /** The other machines that answered. */
  readonly others?: readonly MachineCode[] | undefined;
}

/** `named` is the file of `--world`. Returns `undefined` for a stock world. Throws `StartError` if no code loads. */
export async function sharedFile(world: SharedCode, named: WorldFile | undefined): Promise<WorldFile | undefined> {
  const { folder, own, others } = world;
  if (named !== undefined && isRunByOthers(world, named)) return named;
  if (own === undefined) return undefined;
  // The first release kept no code. With later ones, the plan refuses a file that differs from the missing code.
  if (!isCodeKept(folder, own.digest)) return named ?? rememberedFile(world);
  const atHand = named ?? (mayLackReads(folder, own.digest) ? await unlessRefused(rememberedFile(world)) : undefined);
  if (atHand !== undefined && isSameFiles(folder, atHand, own.digest)) return atHand;
  return keptToRun(folder, own, others === undefined ? named : undefined);
}

/**
 * Loads kept code. Throws `StartError` if this machine lacks one of its settings. A world whose code doesn't load takes
 * no publish, so `rescue` then replaces that code.
 */
export function keptToRun(folder: string, own: Pick<WorldFile, 'file' | 'digest'>, rescue?: WorldFile): WorldFile {
  const load = (): WorldFile => {
    try {
      return keptFile(folder, own);
    } catch (cause) {
      if (cause instanceof StartError && rescue !== undefined) return rescue;
      throw cause;
    }
  };
  return orRefuse(load, (why) => `The world's code can't run on this machine: ${why}`);
}

/** Returns `undefined` for a file that is missing or doesn't load. */
export function unlessRefused(reading: Promise<WorldFile | undefined>): Promise<WorldFile | undefined> {
  return reading.catch((cause: unknown) => (cause instanceof StartError ? undefined : Promise.reject(cause)));
}

/** This is the way back for a machine that began with a wrong file while it reached nobody. */
function isRunByOthers({ folder, published, others = [] }: SharedCode, file: WorldFile): boolean {
  const runsIt = (other: MachineCode): boolean =>
    other.own !== undefined && isSameFiles(folder, file, other.own.digest) && !isLater(published, other.published);
  return others.length > 0 && others.every(runsIt);
}

/** Releases before 0.2.0 didn't keep the data files that code reads. A start with the unchanged file adds them. */
function mayLackReads(folder: string, digest: string): boolean {
  return formerLevelIn(codeFolder(folder), digest) === 1 && keptReads(codeFolder(folder), digest) === undefined;
}
