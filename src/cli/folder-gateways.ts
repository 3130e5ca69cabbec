// Reads from a world's folder where players connect.
//
// `bluemarble run` and the game's page need it.
import { readJson } from '../adapters/node/files/process-files.ts';
import { InvalidInputError } from '../base/errors.ts';
import { playersAddress } from '../crowd/gateways.ts';
import { parseTopology } from '../services/topology/topology.ts';

/** As `host/core/world-folder.ts` writes it; that would load the whole world. */
const TOPOLOGY_FILE = 'topology.json';

/** Empty where no world is: the program may need none. */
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
