// Reads from a world's folder where players connect.
//
// `bluemarble run` and the game's page need it.
import { readJson } from '../adapters/node/files/process-files.ts';
import { InvalidInputError } from '../base/errors.ts';
import { playersAddress } from '../crowd/gateways.ts';
import { parseTopology } from '../services/topology/topology.ts';

/** It repeats a name of `host/core/world-folder.ts`, because an import of that file would load the engine. */
const TOPOLOGY_FILE = 'topology.json';

/** Returns an empty text if the folder has no world, because the program may need none. */
export function gatewaysOf(data: string): string {
  const found = readJson(data, TOPOLOGY_FILE);
  if (found.kind !== 'json') return '';
  try {
    const { nodes } = parseTopology(found.value);
    return nodes
      .filter(({ kind }) => kind === 'region')
      .map(playersAddress)
      .join();
  } catch (cause) {
    // `up` reports a topology that is damaged or too new. A program that names its world can still run.
    if (cause instanceof InvalidInputError) return '';
    throw cause;
  }
}
