// Chooses the code of a node that runs without a supervisor. A restart never gives it an edited file.
//
// `node-code.ts` calls it. Releases up to 0.4.0 kept no code for such a node, but the former engine needs a copy.
import { keptEngines } from '../../adapters/node/code/kept-engines.ts';
import { newestModules } from '../../adapters/node/code/kept-module.ts';
import { ownerOf } from '../../adapters/node/files/data-folder.ts';
import { hasFile, removeFolder } from '../../adapters/node/files/process-files.ts';
import { isSameFiles, readAsInWorld } from '../code/known-files.ts';
import { keptToRun, unlessRefused } from '../code/shared-code.ts';
import { formerLevelOf } from '../core/former-engines.ts';
import { codeFolder, isCodeKept, keepCode, keptDigests } from '../core/kept-code.ts';
import { readWorldFile, type WorldFile } from '../core/world-file.ts';
import { findWorld } from '../core/world-folder.ts';
import { WORLD_FILE } from '../core/world-format.ts';

interface NodeFolders {
  /** The folder that keeps the node's code: its world's, or `data`. */
  readonly folder: string;
  readonly data: string;
}

/** Returns the file, unless it differs from the code that the node or its world has run. Then it returns that code. */
export async function fileForNode(
  { folder, data }: NodeFolders,
  file: string,
): Promise<WorldFile & { readonly isPassedOver?: true }> {
  const digest = lastDigest({ folder, data });
  const reading = folder === data ? readForNode(data, file) : readAsInWorld({ folder }, file);
  if (digest === undefined || !isCodeKept(folder, digest)) return reading;
  const read = await unlessRefused(reading);
  if (read !== undefined && isSameFiles(folder, read, digest)) return read;
  return { ...keptToRun(folder, { file, digest }), isPassedOver: true };
}

function lastDigest({ folder, data }: NodeFolders): string | undefined {
  if (folder === data) return newestModules(codeFolder(data))[0];
  return hasFile(`${folder}/${WORLD_FILE}`) ? findWorld(folder)?.own?.digest : undefined;
}

/** Returns the file with the digest that the node's former release gave it, if the node has run before. */
async function readForNode(data: string, file: string): Promise<WorldFile> {
  const isTakenOver = keptDigests(data).length + keptEngines(codeFolder(data)).length > 0;
  if (isTakenOver || ownerOf(data) === undefined) return readAsInWorld({ folder: data }, file);
  // Such a node ran its file at the first level if it loaded there.
  const [first, trial] = [await readWorldFile(file, undefined, { formerLevel: 1 }), `${data}/.first-level`];
  const released = { ...first, digest: first.code?.digests.released[0] ?? first.digest };
  try {
    keepCode(trial, released);
    if (formerLevelOf(trial, released.digest) !== undefined) return released;
  } finally {
    removeFolder(trial);
  }
  return readWorldFile(file, undefined, { formerLevel: 2 });
}
