// Draws, strikes and restores a simulated world that has a backup. The seeds of `../every-part` use it too.
import assert from 'node:assert/strict';
import type { Random } from '../../../src/base/random.ts';
import { worldFeatures } from '../../../src/presets/registry.ts';
import { firstTopology, withAllFeatures } from '../../../src/presets/world-topology.ts';
import { COPY_LIMITS } from '../../../src/runtime/applied-state.ts';
import type { Bucket } from '../../../src/runtime/ports.ts';
import { listBackup, type WorldCut } from '../../../src/services/backup/reader.ts';
import { writeDisks } from '../../../src/services/restore/write-disks.ts';
import { withShards } from '../../../src/services/topology/shards.ts';
import type { Topology } from '../../../src/services/topology/topology.ts';
import type { Plan } from '../../../src/sim/plan/plan.ts';
import { beganAs } from '../../../src/sim/play/worlds.ts';
import { withFewCopies } from '../../../src/sim/simulate/division.ts';
import type { SimulatedGame } from '../../../src/sim/simulate/game.ts';
import type { Victim } from '../../../src/sim/simulate/places.ts';
import type { TopologyName } from '../../../src/wire/topology/topology-names.ts';
import type { Feature } from '../../../src/world/core/feature.ts';

/** A world without faults has each moment in its bucket after this time. */
const SHIPPED_MS_MAX = 10_000;
const DAY_MS = 86_400_000;
/** With these, nodes restart from states, and send them to each other. */
export const SHORT_LOGS: Partial<Plan> = {
  limits: { checkpointBytesMin: 8_192, trailingEntries: 10 },
  regions: { ...COPY_LIMITS, checkpointBytesMin: 4_096, trailingEntries: 10 },
};

export interface Code {
  readonly digest: string;
  readonly features: readonly Feature[];
}

interface Founding {
  grown?(topology: Topology): Topology;
  readonly name?: TopologyName | undefined;
}

/** Most seeds take three combined nodes, which cost less. Only links between global nodes lose and reorder frames. */
export function drawTopology(
  random: Random,
  { digest, features }: Code,
  shards: number,
  { grown = (topology) => topology, name = random.chance(1, 4) ? 'standard' : 'small' }: Founding = {},
): Topology {
  const first = firstTopology({ world: 'backed-up' }, features, name);
  const regions = first.regions.flatMap((plan) =>
    plan.name === 'eu' ? { ...plan, westLon: -1_800_000_000, eastLon: 1_800_000_000 } : [],
  );
  const whole = withAllFeatures({ ...first, regions }, features);
  const sharded = shards === 1 ? whole : withShards(whole, shards, worldFeatures(features));
  const topology = { ...withFewCopies(grown(sharded)), backup: { to: '/simulated', keepMs: DAY_MS } };
  return beganAs({ digest, world: { topology, features: worldFeatures(features) } }, topology);
}

export function drawPlan(random: Random): Partial<Plan> {
  const latencyUs = random.pick([500, 5_000]) ?? 0;
  return {
    hasOneClock: false,
    isDiskAsync: random.chance(1, 2),
    network: { latencyUs, jitterUsMax: latencyUs, isWide: false, lost: 20, doubled: 20, isDatagram: true },
  };
}

/** Strikes the leader or primary of some log. Returns a function that ends the fault. */
export function strike(game: SimulatedGame, random: Random, forMs: number): () => void {
  const { cluster, nemesis } = game.judged;
  const { groups, regions } = cluster.world.topology;
  const victims = [
    ...groups.map(({ name, number }) => ({ role: `leader of ${name}`, node: cluster.leaderOf(number) })),
    ...regions.map(({ name, number }) => ({ role: `primary of ${name}`, node: cluster.primaryOf(number) })),
  ];
  const { role, node } = random.pick(victims) ?? {};
  if (node === undefined) return () => {};
  const dice = random.integer(1, 6);
  if (dice === 1) return nemesis.slow(node, 'isolated', random.integer(20, 200));
  if (dice === 2) return nemesis.cut(node, random.pick(['isolated', 'deaf', 'mute'] as const) ?? 'isolated', forMs);
  if (dice === 3) cluster.life(node)?.standStill(forMs * 1_000);
  else game.kill(role as Victim);
  return () => cluster.start(node);
}

/** Waits until the bucket can restore this moment, or a later one. An idle world may have begun to rest before it. */
export async function untilShipped(game: SimulatedGame, bucket: Bucket, moment: number): Promise<void> {
  const { queue } = game.judged;
  for (const endMs = queue.nowMs + SHIPPED_MS_MAX; queue.nowMs < endMs; await game.wait(250)) {
    const [timeline] = await listBackup(bucket);
    if (timeline?.spans.some(({ to }) => to >= moment)) return;
  }
  const [timeline] = await listBackup(bucket);
  assert.ok((timeline?.restsUntil ?? -1) >= moment, `the bucket still lacks moment ${moment}`);
}

/** Fills the disks of a game that hasn't started. */
export async function writeCut(game: SimulatedGame, cut: Pick<WorldCut, 'read' | 'readStore'>): Promise<void> {
  const { cluster } = game.judged;
  const stores = await cut.readStore();
  await writeDisks(
    cluster.world.topology,
    { log: ({ number }) => cut.read(number), store: async (node) => stores.get(node) },
    { world: '', diskOf: (node, log) => cluster.diskOf(node, log) },
  );
  game.judged.noteRestored();
}
