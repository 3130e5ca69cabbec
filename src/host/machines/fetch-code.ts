// Fetches the kept code that a folder lacks from another machine.
//
// Machines call it when they join or catch up, and so does `publish` on an operator's computer.
import { recentFiles, unpackKept } from '../../adapters/node/code/kept-module.ts';
import { codeFolder, knownCode } from '../core/kept-code.ts';
import type { MachineAnswer } from './machine-questions.ts';
import type { Machines } from './machines.ts';

/** Code can be megabytes, and the connection may be slow. */
const CODE_MS_MAX = 30_000;
/** So many hashes fit into a request. Further files are sent again. */
const HASHES_MAX = 20_000;

/**
 * Fetches each kept version of the code that this machine lacks. Returns false if the host stops answering. Throws
 * `StartError` if a version can't be stored.
 */
export async function fetchCode(
  worldFolder: string,
  machines: Pick<Machines, 'askOne'>,
  host: string,
): Promise<boolean> {
  for (;;) {
    const files = recentFiles(codeFolder(worldFolder));
    const has = [...files.keys()].slice(0, HASHES_MAX);
    const found = (await machines.askOne(host, { kind: 'code', known: knownCode(worldFolder), has }, CODE_MS_MAX)) as
      | MachineAnswer
      | undefined;
    if (found?.kind !== 'code' || found.code === undefined) return found?.kind === 'code';
    unpackKept(codeFolder(worldFolder), found.code, files);
  }
}
