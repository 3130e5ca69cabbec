// Finds ports for a temporary world. `fault chaos` and `world load` call it.
import { takenPort } from '../../adapters/node/http/listen.ts';
import { StartError } from '../../adapters/node/start-error.ts';
import { seedTopology } from '../../services/topology/topology.ts';

const PORT_LOWEST = 20_000;
const PORT_HIGHEST = 32_000;
const PORT_TRIES_MAX = 50;

/** A stretch of ports that nobody uses, below those that systems hand out by themselves. */
export async function freeBasePort(): Promise<number> {
  for (let tries = 0; tries < PORT_TRIES_MAX; tries++) {
    const basePort = PORT_LOWEST + 100 * Math.floor((Math.random() * (PORT_HIGHEST - PORT_LOWEST)) / 100);
    const { nodes } = seedTopology({ world: 'free', basePort });
    const ports = nodes.flatMap(({ httpPort, peerPort }) => [httpPort, peerPort]);
    if ((await takenPort('127.0.0.1', ports)) === undefined) return basePort;
  }
  throw new StartError('No hundred free ports were found: name the first of some with --port.');
}
