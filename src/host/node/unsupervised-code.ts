// Reads the world file of a node that has no world's folder beside its topology, and keeps that code in its own folder.
//
// `node-code.ts` calls it. Releases up to 0.4.0 kept no code for such a node, but the former engine needs a copy.
import { keptEngines } from '../../adapters/node/code/kept-engines.ts';
import { ownerOf } from '../../adapters/node/files/data-folder.ts';
import { removeFolder } from '../../adapters/node/files/process-files.ts';
import { readAsInWorld } from '../code/known-files.ts';
import { formerLevelOf } from '../core/former-engines.ts';
import { codeFolder, keepCode, keptDigests } from '../core/kept-code.ts';
import { readWorldFile, type WorldFile } from '../core/world-file.ts';

/** Returns the file with the digest that the node's former release gave it, if the node has run before. */
export async function readForNode(data: string, file: string): Promise<WorldFile> {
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
