// A stretch of ports for a whole world that nobody uses at the moment.
import { takenPort } from '../../src/adapters/node/http/listen.ts';
import { reservePorts } from '../../src/adapters/servers/reserve-ports.ts';

const HOST = '127.0.0.1';
const LOWEST = 20_000;
const HIGHEST = 32_000;
const STRETCH = 100;
const TRIES_MAX = 50;

/** For `--port`: below the ports that the system hands out by itself, so that they stay free. */
export async function freeBasePort(): Promise<number> {
  for (let tries = 0; tries < TRIES_MAX; tries++) {
    const basePort = LOWEST + STRETCH * Math.floor((Math.random() * (HIGHEST - LOWEST)) / STRETCH);
    const ports = Array.from({ length: STRETCH }, (_, offset) => basePort + offset);
    if ((await reservePorts(ports)) && (await takenPort(HOST, ports)) === undefined) return basePort;
  }
  throw new Error('no free ports');
}
