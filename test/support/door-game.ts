// Simulates `door-world.ts` with two realms, and makes shipped clients that know one gateway's address.
import assert from 'node:assert/strict';
import { simulate } from 'bluemarble/test';
import { Client } from '../../src/client/client.ts';
import { knownCalls } from '../../src/client/known-calls.ts';
import type { SessionOptions } from '../../src/client/session.ts';
import { Random } from '../../src/base/random.ts';
import type { SimulatedGame } from '../../src/sim/simulate/game.ts';
import { addressOfNode, nodeAt, sessionOptionsOf } from '../../src/sim/simulate/simulated-client.ts';
import { clockOf, VirtualSocket } from '../../src/sim/simulate/walking-client.ts';
import world from './door-world.ts';

export const SHAPES = ['founded', 'grown'] as const;
export const who = (name: string) => ({ name, password: 'of a simulated player' });

const CALLS = knownCalls({
  'purse.earn': { kind: 'command', promise: 'linearizable' },
  'purse.gold': { kind: 'query', promise: 'linearizable' },
});

export async function start(shape: (typeof SHAPES)[number] | 'single', options: object = {}) {
  const realms = shape === 'founded' ? { realms: ['eu', 'asia'] } : {};
  const game = await simulate(world, {
    walking: true,
    pingMs: 150,
    staysBehind: ['field.flags'],
    ...realms,
    ...options,
  });
  if (shape === 'grown') await game.addRealm('asia');
  return game;
}
export type Game = Awaited<ReturnType<typeof start>>;

export const clusterOf = (game: Game) => (game as unknown as SimulatedGame).judged.cluster;

export async function until(game: Game, holds: () => boolean, seconds = 30): Promise<void> {
  for (let steps = 0; steps < 4 * seconds && !holds(); steps++) await game.pass('250 ms');
  assert.ok(holds(), String(holds));
}

/** Lets time pass until the promise settles. */
export async function settled<Value>(game: Game, promise: Promise<Value>): Promise<Value> {
  let isSettled = false;
  void promise.then(() => (isSettled = true));
  await until(game, () => isSettled);
  return promise;
}

/** The client's device is in Asia: it has a ping of 30 ms there, and of 250 ms to all other nodes. */
export function clientAt(game: Game, gateway: string, options: Partial<SessionOptions> = {}, Made = Client) {
  const cluster = clusterOf(game);
  const nodes = () => cluster.world.topology.nodes;
  const random = new Random(1);
  const [dialled, frames] = [[] as string[], [] as string[]];
  class Socket extends VirtualSocket {
    constructor(url: string) {
      const node = nodeAt(cluster, url);
      const name = nodes().find(({ id }) => id === node)?.name ?? '';
      const ping = { pingMs: name.startsWith('asia') ? 30 : 250, jitterMs: 0 };
      super({ cluster, delay: { ping, random } }, node, dialled.push(name), (text) => void frames.push(text));
    }
  }
  const urls = [addressOfNode(cluster, nodes().find(({ name }) => name === gateway)?.id ?? 0)];
  const client = new Made(
    { ...sessionOptionsOf(random), urls, findsGateways: true, ...options },
    CALLS,
    Socket,
    clockOf(cluster),
  );
  return Object.assign(client, { dialled, frames });
}
