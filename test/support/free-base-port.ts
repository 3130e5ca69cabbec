// A stretch of ports for a whole world that nobody uses at the moment.
import { once } from 'node:events';
import { createServer } from 'node:net';
import { takenPort } from '../../src/adapters/node/http/listen.ts';
import { seedTopology } from '../../src/services/topology/topology.ts';

const HOST = '127.0.0.1';
const LOWEST = 20_000;
const HIGHEST = 32_000;
const STRETCH = 100;
const TRIES_MAX = 50;

/** For `--port`: below the ports that the system hands out by itself, so that they stay free. */
export async function freeBasePort(): Promise<number> {
  for (let tries = 0; tries < TRIES_MAX; tries++) {
    const basePort = LOWEST + STRETCH * Math.floor((Math.random() * (HIGHEST - LOWEST)) / STRETCH);
    const { nodes } = seedTopology({ world: 'free', basePort });
    const ports = nodes.flatMap(({ httpPort, peerPort }) => [httpPort, peerPort]);
    if ((await takenPort(HOST, ports)) === undefined && (await claimed(basePort))) return basePort;
  }
  throw new Error('no free ports');
}

/**
 * Whether the stretch is ours until this process ends, also while no node listens there: files of tests run
 * side by side. Its last port, which no node uses, stands for all.
 */
async function claimed(basePort: number): Promise<boolean> {
  const server = createServer().listen(basePort + STRETCH - 1, HOST);
  server.unref();
  try {
    await once(server, 'listening');
    return true;
  } catch {
    return false;
  }
}
