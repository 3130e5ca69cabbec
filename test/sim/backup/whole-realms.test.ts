// A world of two realms goes back to an earlier moment. Later bans hold in both.
import assert from 'node:assert/strict';
import test, { type TestContext } from 'node:test';
import { feature, tilemaps, world } from 'bluemarble';
import { momentAt, timeOfMoment } from '../../../src/base/moment.ts';
import { worldFeatures } from '../../../src/presets/registry.ts';
import { firstTopology, withAllFeatures } from '../../../src/presets/world-topology.ts';
import { findCut } from '../../../src/services/backup/reader.ts';
import { withFirstRealms } from '../../../src/services/changes/first-realms.ts';
import { repeatAccess } from '../../../src/services/restore/later-access.ts';
import { LaterSignOuts } from '../../../src/services/restore/later-sign-outs.ts';
import { openPastLog } from '../../../src/services/restore/past-log.ts';
import { onOneMachine, restoredTopology } from '../../../src/services/restore/restored-topology.ts';
import { homeIn } from '../../../src/services/topology/surroundings.ts';
import type { Topology } from '../../../src/services/topology/topology.ts';
import { MemoryBucket } from '../../../src/sim/machine/bucket.ts';
import { WALL_START_MS } from '../../../src/sim/machine/queue.ts';
import { beganAs } from '../../../src/sim/play/worlds.ts';
import { SimulatedGame } from '../../../src/sim/simulate/game.ts';
import type { Pending } from '../../../src/client/world-calls.ts';
import { untilShipped, writeCut } from './troubled-world.ts';

const town = { rows: ['....'], objects: [{ type: 'spawn', x: 0.5, y: 0.5 }] };
const field = feature('regional', { maps: tilemaps({ town }, { start: 'town', realms: true }) }).commands({
  shout: () => 1,
});
const own = world({ field }, { topology: 'small', stock: [] });
const code = { digest: 'first', features: worldFeatures(own) };
const WHY = { reason: 'cheats', by: 'mara', forMs: 3_600_000 };

interface Player {
  readonly session: { readonly player: number; readonly realm: string };
  readonly field: { shout(): Pending<number, string> };
}

function gameOf(t: TestContext, topology: Topology, wallMs: number): SimulatedGame {
  const copy = { topology, wallMs, digest: code.digest, earlier: new Map() };
  const game = new SimulatedGame(own, { seed: 1, regions: true, isDrawn: true, copy });
  t.after(() => game.end());
  return game;
}

/** Returns a moment that has all play so far. */
async function shipped(game: SimulatedGame, bucket: MemoryBucket): Promise<number> {
  const moment = momentAt(WALL_START_MS + game.judged.queue.nowMs + 2_000);
  await game.wait(3_000);
  await untilShipped(game, bucket, moment);
  return timeOfMoment(moment);
}

test('players of both realms get into a restored world, and its logs have the later bans before it opens', async (t) => {
  const plain = withFirstRealms(
    withAllFeatures(firstTopology({ world: 'realms' }, own), own),
    ['eu', 'asia'],
    code.features,
  );
  const nodes = plain.nodes.map((node) => ({
    ...node,
    host: `10.0.0.${node.id}`,
    url: `wss://${node.name}.example.com`,
  }));
  const placed = { ...plain, nodes, backup: { to: '/simulated', keepMs: 86_400_000 } };
  const topology = beganAs({ digest: code.digest, world: { topology: placed, features: code.features } }, placed);
  const [lost, bucket] = [gameOf(t, topology, WALL_START_MS), new MemoryBucket()];
  lost.judged.cluster.world.backup = { bucket, limits: {} };
  await lost.start();
  const homes = [
    ['ann', 'eu'],
    ['bao', 'asia'],
    ['cem', 'eu'],
    ['dai', 'asia'],
  ] as const;
  for (const [name, realm] of homes) await lost.player(name, realm);
  const toMs = await shipped(lost, bucket);
  for (const player of [3, 4]) await lost.call('moderation.ban', { player, ...WHY }).orThrow();
  const nowMs = (await shipped(lost, bucket)) + 600_000;

  const [cut, newest] = [await findCut(bucket, { atMs: toMs }), await findCut(bucket, {})];
  const restored = onOneMachine(restoredTopology(cut.topology, { id: 'abc', isSealed: false, toMs, nowMs }), 7_400);
  const auth = homeIn(topology, 'accounts') ?? assert.fail();
  const studio = { digest: code.digest, former: () => undefined };
  const rules = { topology: restored, code: { features: code.features, studio } };
  const [stored, end] = [await cut.read(auth), openPastLog(rules, auth, await newest.read(auth))];
  const later = { ends: [end], signOuts: new LaterSignOuts(), cutMs: toMs, erased: new Set<number>(), reverts: false };
  const { entries } = repeatAccess(openPastLog(rules, auth, stored), { ...later, nowMs });
  const game = gameOf(t, restored, nowMs);
  await writeCut(game, {
    read: async (log) => (log === auth ? { ...stored, entries: [...stored.entries, ...entries] } : cut.read(log)),
    readStore: () => cut.readStore(),
  });
  await game.start();
  const lacking = async (): Promise<readonly string[]> => {
    const { life, running } = game.judged.cluster.regions.get(1) ?? assert.fail();
    let names: readonly string[] | undefined;
    life?.take('order', () => void running?.logsWithoutSanctions().then((found) => (names = found)));
    for (;;) {
      await game.wait(10);
      if (names !== undefined) return names;
    }
  };
  for (let tries = 0; (await lacking()).length > 0; tries++) assert.ok(tries < 500, 'a log never gets the bans');
  const outcomes = [];
  for (const [name, realm] of homes) {
    const me = (await game.player(name, realm)) as Player;
    const outcome = await me.field.shout();
    outcomes.push(`${me.session.realm} ${outcome.kind === 'rejected' ? outcome.reason : outcome.kind}`);
  }
  assert.deepEqual(outcomes, ['eu done', 'asia done', 'eu player-banned', 'asia player-banned']);
  game.cut('asia');
  assert.match((await lacking()).join(), /realm-asia/);
});
