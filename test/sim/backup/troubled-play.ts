// Plays the world that a seed backs up: with skewed clocks, faults, a publish and growth.
import assert from 'node:assert/strict';
import { Random } from '../../../src/base/random.ts';
import { readCatalogs } from '../../../src/services/backup/catalog.ts';
import { MemoryBucket } from '../../../src/sim/machine/bucket.ts';
import { WALL_START_MS } from '../../../src/sim/machine/queue.ts';
import { ChangeError } from '../../../src/sim/simulate/change-error.ts';
import { FIRST_ZONE_AT } from '../../../src/sim/simulate/division.ts';
import { SimulatedGame } from '../../../src/sim/simulate/game.ts';
import { NAMES, type NotedPlayer, NotedPlayers, PLACES } from './noted-players.ts';
import { notedWorld } from './noted-world.ts';
import { drawPlan, drawTopology, SHORT_LOGS, strike, untilShipped } from './troubled-world.ts';

export const FIRST_CODE = { digest: 'first', features: notedWorld(3) };
export const LATER_CODE = { digest: 'later', features: notedWorld(5) };
/** The true time at which each world begins. */
export const BEGAN_MS = WALL_START_MS;
/** Clocks then differ by less than a second, so each node believes its own. */
export const SKEW_MS_MAX = 450;
const PLAY_MS = 7_000;
/** The moment stands still for about half of this. */
const REST_MS = 16_000;
/** Nodes begin to share their uploads within this time of play. */
const SHARING_MS_MAX = 12_000;
const THINK_MS_MAX = 300;
const FAULT_MS_MAX = 2_000;
const HOUR_MS = 3_600_000;

export class TroubledPlay {
  readonly game: SimulatedGame;
  readonly players: NotedPlayers;
  readonly bucket = new MemoryBucket();
  /** Nodes then forget entries within seconds. A new leader may lack unshipped ones, which leaves a gap. */
  readonly hasShortLogs: boolean;
  /** The world idles this long just before the players call. */
  readonly restMs: number;
  /** The faults begin only once the nodes share their uploads. In other worlds, they strike the backup's start. */
  readonly #awaitsSharing: boolean;
  /** Players call between these virtual times. */
  fromMs = 0;
  untilMs = 0;
  readonly #random: Random;

  constructor(seed: number) {
    const random = new Random(`backup ${seed}`);
    this.hasShortLogs = seed % 2 === 0;
    this.restMs = seed % 4 === 3 ? REST_MS : 0;
    this.#awaitsSharing = seed % 4 < 2;
    const topology = drawTopology(random, FIRST_CODE, 2);
    const copy = { topology, wallMs: BEGAN_MS, digest: FIRST_CODE.digest, earlier: new Map() };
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
    await untilShipped(game, this.bucket, 0);
    if (this.#awaitsSharing) await this.#playUntilShared();
    if (this.restMs > 0) await game.wait(this.restMs);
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

  async #playUntilShared(): Promise<void> {
    for (const endMs = this.nowMs + SHARING_MS_MAX; ; await this.game.wait(500)) {
      const { shelves = [] } = (await readCatalogs(this.bucket))[0] ?? {};
      if (shelves.filter(({ shelf }) => shelf.away?.length === 0).length === 1) return;
      assert.ok(this.nowMs < endMs, "the nodes don't share their uploads");
      await this.players.act(this.players.all[0] ?? assert.fail());
    }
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
      const end = strike(this.game, random, forMs);
      await this.game.wait(forMs);
      end();
    }
  }
}
