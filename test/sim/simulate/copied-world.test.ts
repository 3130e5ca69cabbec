// The copy of a world in which `publish` rehearses a change carries events and has shards, as the real world does.
import assert from 'node:assert/strict';
import test from 'node:test';
import type { Pending } from '../../../src/client/world-calls.ts';
import { event, feature, t, table, world } from '../../../src/index.ts';
import { mail } from '../../../src/presets/stock.ts';
import { withAllFeatures } from '../../../src/presets/world-topology.ts';
import { shardsOf } from '../../../src/services/topology/homes.ts';
import { withShards } from '../../../src/services/topology/shards.ts';
import { seedTopology } from '../../../src/services/topology/topology.ts';
import { behindIn } from '../../../src/sim/cluster/copied-state.ts';
import { SimulatedGame } from '../../../src/sim/simulate/game.ts';
import { numberOf, turnOf } from '../../../src/wire/economy/journeys.ts';
import type { Feature } from '../../../src/world/core/feature.ts';
import { valueOf } from '../../support/players.ts';

const hunt = feature('regional', { shot: event({ gold: t.int }) }).commands({
  shoot: ({ send }) => void send('shot', { gold: 5 }),
});
const bounty = feature('linearizable', { paid: table({ id: t.id, gold: t.int }) })
  .on(hunt, 'shot', ({ paid }, { gold }) => void paid.insert({ gold }))
  .queries({ count: ({ paid }) => paid.count });

/** Starts a copy whose logs begin empty. */
async function copyOf(features: readonly Feature[], { shards = 1, regions = false } = {}) {
  const plain = withAllFeatures(seedTopology({ world: 'copied' }), features);
  const topology = shards === 1 ? plain : withShards(plain, shards);
  const copy = { topology, states: new Map(), wallMs: 0, digest: 'file 0', earlier: new Map() };
  const game = new SimulatedGame(features, { seed: 1, regions, copy });
  await game.start();
  return game;
}

interface Hunter {
  readonly hunt: { shoot(): Pending<unknown, string> };
  readonly bounty: { count(): Pending<number, string> };
}

interface Sender {
  readonly session: { readonly player: number };
  readonly mail: { send(letter: object): Pending<{ letter: number }, string> };
}

test('an event of a region reaches the economy in a copied world', async () => {
  const game = await copyOf(world({ hunt, bounty }), { regions: true });
  const ann = (await game.player('ann', 'eu')) as Hunter;
  valueOf(await ann.hunt.shoot());
  await game.pass('2 s');
  assert.equal(valueOf(await ann.bounty.count()), 1);
  game.check();
  game.end();
});

test('players of every shard give commands in a copied world', async () => {
  const waves = feature('linearizable', {
    counts: table({ player: t.player.key, count: t.counter }).ownedBy('player'),
  }).commands({ wave: ({ counts, player }) => counts.add(player, { count: 1 }).count });
  const game = await copyOf(world({ waves }, { stock: [] }), { shards: 33 });
  for (const name of ['ann', 'ben', 'cem']) {
    const player = (await game.player(name)) as { readonly waves: { wave(): Pending<number, string> } };
    assert.equal(valueOf(await player.waves.wave()), 1);
  }
  game.check();
  game.end();
});

test('a copied world numbers a new letter after those of a real log that has run for ten years', async () => {
  const game = await copyOf(world({ hunt, bounty }, { stock: [mail] }));
  const ann = (await game.player('ann')) as Sender;
  const ben = (await game.player('ben')) as Sender;
  const { letter } = valueOf(await ann.mail.send({ to: ben.session.player, text: 'Hello', gold: 0, items: [] }));
  const entries = 1_000 * 86_400 * 365 * 10;
  assert.ok(turnOf(letter) > turnOf(numberOf(0, entries, 0)));
  game.check();
  game.end();
});

test('no two shards of a copied world give the same number, however many there are', () => {
  const topology = withShards(withAllFeatures(seedTopology({ world: 'copied' }), world({ hunt, bounty })), 256);
  const firsts = shardsOf(topology).map(({ number }, shard) => numberOf(shard, behindIn(topology, number), 0));
  const gaps = firsts.toSorted((a, b) => a - b).map((first, at, all) => (all[at + 1] ?? Infinity) - first);
  assert.equal(gaps.length, 256);
  assert.ok(Math.min(...gaps) > 1e9);
});
