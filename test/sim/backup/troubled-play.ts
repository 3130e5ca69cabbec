// Plays the world that a seed backs up: with skewed clocks, faults, a publish and growth.
import assert from 'node:assert/strict';
import { Random } from '../../../src/base/random.ts';
import { worldFeatures } from '../../../src/presets/registry.ts';
import { firstTopology, withAllFeatures } from '../../../src/presets/world-topology.ts';
import { COPY_LIMITS } from '../../../src/runtime/applied-state.ts';
import { listBackup } from '../../../src/services/backup/reader.ts';
import { withShards } from '../../../src/services/topology/shards.ts';
import type { Topology } from '../../../src/services/topology/topology.ts';
import { MemoryBucket } from '../../../src/sim/machine/bucket.ts';
import { WALL_START_MS } from '../../../src/sim/machine/queue.ts';
import type { Plan } from '../../../src/sim/plan/plan.ts';
import { beganAs } from '../../../src/sim/play/worlds.ts';
import { ChangeError } from '../../../src/sim/simulate/change-error.ts';
import { FIRST_ZONE_AT, withFewCopies } from '../../../src/sim/simulate/division.ts';
import { SimulatedGame } from '../../../src/sim/simulate/game.ts';
import type { Victim } from '../../../src/sim/simulate/places.ts';
import { NAMES, type NotedPlayer, NotedPlayers, PLACES } from './noted-players.ts';
import { notedWorld } from './noted-world.ts';

export const FIRST_CODE = { digest: 'first', features: notedWorld(3) };
export const LATER_CODE = { digest: 'later', features: notedWorld(5) };
/** The true time at which each world begins. */
export const BEGAN_MS = WALL_START_MS;
/** Clocks then differ by less than a second, so each node believes its own. */
export const SKEW_MS_MAX = 450;
const PLAY_MS = 7_000;
const THINK_MS_MAX = 300;
const FAULT_MS_MAX = 2_000;
/** A world without faults has each moment in its bucket after this time. */
const SHIPPED_MS_MAX = 10_000;
const HOUR_MS = 3_600_000;
/** With these, nodes restart from states, and send them to each other. */
const SHORT_LOGS: Partial<Plan> = {
  limits: { checkpointBytesMin: 8_192, trailingEntries: 10 },
  regions: { ...COPY_LIMITS, checkpointBytesMin: 4_096, trailingEntries: 10 },
};

export class TroubledPlay {
  readonly game: SimulatedGame;
  readonly players: NotedPlayers;
  readonly bucket = new MemoryBucket();
  /** Nodes then forget entries within seconds. A new leader may lack unshipped ones, which leaves a gap. */
  readonly hasShortLogs: boolean;
  /** Players call between these virtual times. */
  fromMs = 0;
  untilMs = 0;
  readonly #random: Random;

  constructor(seed: number) {
    const random = new Random(`backup ${seed}`);
    this.hasShortLogs = seed % 2 === 0;
    const copy = { topology: drawTopology(random), wallMs: BEGAN_MS, digest: FIRST_CODE.digest, earlier: new Map() };
    this.game = new SimulatedGame(FIRST_CODE.features, {
      seed,
      regions: true,
      isDrawn: true,
      copy,
      plan: { ...drawPlan(random), ...(this.hasShortLogs && SHORT_LOGS) },
    });
    this.players = new NotedPlayers(this.game, random.split('players'));
    this.#random = random;
    const { cluster } = this.game.judged;
    for (const node of cluster.nodes) cluster.machine(node).jumpWall(random.integer(-SKEW_MS_MAX, SKEW_MS_MAX));
    cluster.world.backup = { bucket: this.bucket, limits: { baseEveryMs: random.pick([3_000, HOUR_MS]) ?? 0 } };
  }

  get nowMs(): number {
    return this.game.judged.queue.nowMs;
  }

  async play(): Promise<void> {
    const { game, players } = this;
    await game.start();
    await Promise.all([game.split('eu', { at: FIRST_ZONE_AT, km: 1 }), players.enter(NAMES)]);
    await this.untilShipped(0);
    [this.fromMs, this.untilMs] = [this.nowMs, this.nowMs + PLAY_MS];
    await Promise.all([
      ...players.all.map((player) => this.#act(player)),
      this.#disturb(),
      this.#loseBucket(),
      this.#later(() => this.#grow()),
      this.#later(() => game.become(LATER_CODE.features, LATER_CODE.digest)),
    ]);
    await game.heal();
    game.check();
  }

  /** Waits until the bucket can restore this moment, or a later one. */
  async untilShipped(moment: number): Promise<void> {
    for (const endMs = this.nowMs + SHIPPED_MS_MAX; this.nowMs < endMs; await this.game.wait(250)) {
      const [timeline] = await listBackup(this.bucket);
      if (timeline?.spans.some(({ to }) => to >= moment)) return;
    }
    assert.fail(`the bucket still lacks moment ${moment}`);
  }

  async #act(player: NotedPlayer): Promise<void> {
    while (this.nowMs < this.untilMs) {
      await this.players.act(player);
      await this.game.wait(this.#random.integer(1, THINK_MS_MAX));
    }
  }

  async #later(change: () => Promise<unknown>): Promise<void> {
    await this.game.wait(this.#random.integer(1, PLAY_MS / 2));
    await change();
  }

  async #grow(): Promise<void> {
    const { game } = this;
    const changes = [
      () => game.addShard({ name: 'economy-3' }),
      () => game.drainShard('economy-2'),
      () => game.split('eu', { at: PLACES[1] ?? FIRST_ZONE_AT, km: 1 }),
      () => game.merge(game.topology.zones[0] ?? ''),
      () => game.addNode('more', { kind: 'combined', join: ['economy', 'eu'] }),
    ];
    try {
      await this.#random.pick(changes)?.();
    } catch (cause) {
      // A change may need a node that is down.
      if (!(cause instanceof ChangeError && cause.reason === 'refused')) throw cause;
    }
  }

  async #loseBucket(): Promise<void> {
    if (this.#random.chance(1, 2)) return;
    await this.game.wait(this.#random.integer(1, PLAY_MS / 2));
    this.bucket.trouble = 'the bucket is away';
    await this.game.wait(this.#random.integer(1, PLAY_MS / 2));
    this.bucket.trouble = undefined;
  }

  async #disturb(): Promise<void> {
    const random = this.#random;
    const { cluster } = this.game.judged;
    if (random.chance(1, 3)) cluster.machine(random.pick(cluster.nodes) ?? 1).jumpWall(HOUR_MS);
    while (this.nowMs < this.untilMs - FAULT_MS_MAX) {
      await this.game.wait(random.integer(1, FAULT_MS_MAX));
      const forMs = random.integer(50, FAULT_MS_MAX);
      const end = this.#strike(forMs);
      await this.game.wait(forMs);
      end();
    }
  }

  /** Strikes the leader or primary of some log. Returns a function that ends the fault. */
  #strike(forMs: number): () => void {
    const [random, { cluster, nemesis }] = [this.#random, this.game.judged];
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
    else this.game.kill(role as Victim);
    return () => cluster.start(node);
  }
}

/** Most seeds take three combined nodes, which cost less. Only links between global nodes lose and reorder frames. */
function drawTopology(random: Random): Topology {
  const { features } = FIRST_CODE;
  const first = firstTopology({ world: 'backed-up' }, features, random.chance(1, 4) ? 'standard' : 'small');
  const regions = first.regions.flatMap((plan) =>
    plan.name === 'eu' ? { ...plan, westLon: -1_800_000_000, eastLon: 1_800_000_000 } : [],
  );
  const sharded = withShards(withAllFeatures({ ...first, regions }, features), 2, worldFeatures(features));
  const topology = { ...withFewCopies(sharded), backup: { to: '/simulated', keepMs: 24 * HOUR_MS } };
  return beganAs({ digest: FIRST_CODE.digest, world: { topology, features: worldFeatures(features) } }, topology);
}

function drawPlan(random: Random): Partial<Plan> {
  const latencyUs = random.pick([500, 5_000]) ?? 0;
  return {
    hasOneClock: false,
    isDiskAsync: random.chance(1, 2),
    network: { latencyUs, jitterUsMax: latencyUs, isWide: false, lost: 20, doubled: 20, isDatagram: true },
  };
}
