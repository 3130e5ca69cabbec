// A world that is restored beside a silent realm holds all goods that it may have twice.
import assert from 'node:assert/strict';
import test from 'node:test';
import { feature, holdings, reject, t, takes, tilemaps, world } from 'bluemarble';
import { timeOfMoment } from '../../../src/base/moment.ts';
import { worldFeatures } from '../../../src/presets/registry.ts';
import { firstTopology, withAllFeatures } from '../../../src/presets/world-topology.ts';
import { findCut } from '../../../src/services/backup/reader.ts';
import { withFirstRealms } from '../../../src/services/changes/first-realms.ts';
import { restoredTopology, silentLogsOf } from '../../../src/services/restore/restored-topology.ts';
import { realmOfNode } from '../../../src/services/topology/realms.ts';
import type { Topology } from '../../../src/services/topology/topology.ts';
import { MemoryBucket } from '../../../src/sim/machine/bucket.ts';
import { WALL_START_MS } from '../../../src/sim/machine/queue.ts';
import { beganAs } from '../../../src/sim/play/worlds.ts';
import { SimulatedGame } from '../../../src/sim/simulate/game.ts';
import type { NotedPlayer } from './noted-players.ts';
import { untilShipped, writeCut } from './troubled-world.ts';

const town = { rows: ['....'], objects: [{ type: 'spawn', x: 0.5, y: 0.5 }] };
const field = feature('regional', { maps: tilemaps({ town }, { start: 'town', realms: true }) });
const purse = feature('linearizable', { holdings })
  .commands({
    earn: (call) => void call.holdings.earn(call.player, 1),
    pay: takes({ to: t.player }, (call, { to }) => {
      const refused = call.holdings.spend(call.player, 30) ?? call.holdings.earn(to, 30);
      return refused ? reject(refused) : null;
    }),
  })
  .queries({ gold: (call) => call.holdings.of(call.player)?.gold })
  .departing(() => undefined);
const made = world({ field, purse }, { topology: 'small', stock: [], newPlayers: { gold: 100 } });
const [DIGEST, REALMS] = ['simulated', ['eu', 'asia', 'us']];

function gameOf(topology: Topology, wallMs: number): SimulatedGame {
  const copy = { topology, wallMs, digest: DIGEST, earlier: new Map() };
  return new SimulatedGame(made, { seed: 1, regions: true, isDrawn: true, copy });
}

function firstGame(): SimulatedGame {
  const features = worldFeatures(made);
  const planned = withFirstRealms(withAllFeatures(firstTopology({ world: 'silent' }, made), made), REALMS, features);
  const nodes = planned.nodes.map((node) => ({ ...node, host: `127.0.0.${node.id}` }));
  const topology = { ...planned, nodes, backup: { to: '/simulated', keepMs: 86_400_000 } };
  return gameOf(beganAs({ digest: DIGEST, world: { topology, features } }, topology), WALL_START_MS);
}

async function call(player: NotedPlayer, name: string, args?: object) {
  return (await player['purse']?.[name]?.(args)) ?? assert.fail(name);
}

for (const [silent, other] of [
  ['asia', 'us'],
  ['eu', 'asia'],
] as const) {
  test(`a restore without the last play of ${silent} keeps that of ${other}, and holds goods that left`, async (context) => {
    const [first, bucket, muted] = [firstGame(), new MemoryBucket(), new Set<string>()];
    context.after(() => first.end());
    const put = bucket.put.bind(bucket);
    bucket.put = (key, bytes) => (muted.has(key.split('/')[2] ?? '') ? new Promise(() => {}) : put(key, bytes));
    const { cluster } = first.judged;
    cluster.world.backup = { bucket, limits: undefined };
    await first.start();
    const homes = { payer: silent, payee: other, traveller: silent, stayer: silent, farmer: other };
    const enter = async (game: SimulatedGame, name: keyof typeof homes) =>
      (await game.player(name, homes[name])) as NotedPlayer;
    const [payer, payee, traveller, farmer] = [
      await enter(first, 'payer'),
      await enter(first, 'payee'),
      await enter(first, 'traveller'),
      await enter(first, 'farmer'),
    ];
    await enter(first, 'stayer');
    await first.wait(8_000);
    await untilShipped(first, bucket, 0);

    const { topology } = cluster.world;
    for (const { id } of topology.nodes) if (realmOfNode(topology, id)?.name === silent) muted.add(String(id));
    assert.equal((await call(payer, 'pay', { to: payee.session.player })).kind, 'done');
    await traveller.session.travel(other).orThrow();
    for (let left = 12; left > 0; left--) await call(farmer, 'earn').then(() => first.wait(1_000));
    await first.wait(5_000);
    first.end();

    const cut = await findCut(bucket);
    assert.deepEqual(
      cut.silent.map(({ realm }) => realm),
      [silent],
    );
    const times = { toMs: timeOfMoment(cut.moment), nowMs: timeOfMoment(cut.moment) + 600_000 };
    const game = gameOf(
      restoredTopology(cut.topology, { id: 'abc', isSealed: false, silent: silentLogsOf(cut), ...times }),
      times.nowMs,
    );
    context.after(() => game.end());
    // That checker takes every held player for a fault.
    context.mock.method(game.judged.books, 'applied', () => {});
    await writeCut(game, cut);
    await game.start();
    await game.wait(20_000);
    const found: Record<string, unknown> = {};
    for (const name of ['payer', 'payee', 'traveller', 'stayer', 'farmer'] as const) {
      const player = await enter(game, name);
      const [gold, listed] = [
        await call(player, 'gold'),
        await game.call('moderation.list', { player: player.session.player }),
      ];
      found[name] = {
        gold: gold.kind === 'done' && gold.value,
        isHeld: JSON.stringify(listed).includes('"hold"'),
      };
    }
    assert.deepEqual(found, {
      payer: { gold: 100, isHeld: true },
      payee: { gold: 130, isHeld: true },
      traveller: { gold: 100, isHeld: true },
      stayer: { gold: 100, isHeld: false },
      farmer: { gold: 112, isHeld: false },
    });
  });
}
