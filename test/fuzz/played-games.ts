// Plays simulated games, and keeps their nodes' messages and states as valid inputs.
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { mock } from 'node:test';
import homestead from '../../examples/homestead/world.ts';
import { loadModule } from '../../src/adapters/node/code/module-file.ts';
import type { Random } from '../../src/base/random.ts';
import { stockFeatures } from '../../src/presets/registry.ts';
import type { Cluster } from '../../src/sim/cluster/cluster.ts';
import { Network } from '../../src/sim/machine/network.ts';
import { SimulatedGame } from '../../src/sim/simulate/game.ts';
import { simulate } from '../../src/sim/simulate/index.ts';
import { playTwin, type TwinSeed } from '../../src/sim/simulate/twin-play.ts';
import { formOf } from '../../src/wire/schema.ts';
import type { Deed } from '../../src/world/test-players/deed.ts';
import { isForClients, namedCalls } from '../../src/world/core/named-calls.ts';
import { planEvents, buyGoods, playSeason } from './live-games.ts';
import { anyOf, extremeOf } from '../support/odd-values.ts';

/** Neighbouring seeds share a game, so a short run plays only one. */
const SEEDS_PER_GAME = 500;
const STOCK_COMMANDS = namedCalls(stockFeatures).filter(
  (call) => isForClients(call) && call.mode === 'command' && !/^(?:account|erasures)/.test(call.name),
);

export interface PlayedGame {
  readonly frames: readonly Uint8Array[];
  readonly cluster: Cluster;
}

const TWINS = ['homestead/world.ts', 'quest/world.ts', 'demo.ts'].map((example) => () => twinOf(example));
const GAMES = [walk, ...TWINS, planEvents, buyGoods, playSeason];
const played: PlayedGame[] = [];

/** Returns a function that gives the samples of a seed's game. It makes them once for each game. */
export function fromGames<Samples>(samplesOf: (game: PlayedGame) => Samples): (seed: number) => Promise<Samples> {
  const samples: Samples[] = [];
  return async (seed) => {
    const at = Math.floor(seed / SEEDS_PER_GAME) % GAMES.length;
    return (samples[at] ??= samplesOf((played[at] ??= await overheard(GAMES[at] ?? walk))));
  };
}

async function overheard(play: () => Promise<unknown>): Promise<PlayedGame> {
  const frames: Uint8Array[] = [];
  const { join: joinNetwork } = Network.prototype;
  const starts = mock.method(SimulatedGame.prototype, 'start');
  const joins = mock.method(Network.prototype, 'join', function (this: Network, ...words: Parameters<Network['join']>) {
    const peers = joinNetwork.apply(this, words);
    const send: typeof peers.send = (to, frame) => {
      frames.push(frame);
      peers.send(to, frame);
    };
    return { ...peers, send };
  });
  try {
    await play();
    const game = starts.mock.calls[0]?.this;
    assert.ok(game instanceof SimulatedGame);
    return { frames, cluster: game.judged.cluster };
  } finally {
    starts.mock.restore();
    joins.mock.restore();
  }
}

function walk(): Promise<void> {
  return simulate(homestead, { walking: true }, async (game) => {
    for (const name of ['ann', 'bob']) {
      const { position, isle } = await game.player(name);
      await position.enter().orThrow();
      isle.me.watch(() => {});
      await game.pass('500 ms');
      const { x, y } = position.point ?? assert.fail();
      position.walkTo({ x: x + 1, y }, 100);
    }
    await game.pass('1 s');
  });
}

/** A twin test has shards, zones and a failover. */
async function twinOf(example: string): Promise<unknown> {
  const { exports } = await loadModule(join(import.meta.dirname, '../../examples', example), 'restore it');
  const features = exports['default'] as TwinSeed['features'];
  const nextAction = (exports['nextAction'] as TwinSeed['nextAction']) ?? drawStockCall;
  return playTwin({ features, nextAction, seed: 1, calls: 60 });
}

function drawStockCall(random: Random): Deed {
  const { name, args } = anyOf(random, STOCK_COMMANDS);
  return { call: name, args: extremeOf(formOf(args), random) };
}
