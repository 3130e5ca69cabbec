// All simulated players of a run, and the checker of their answers.
//
// `run.ts` owns one: players play while faults come, then probes ask fresh commands at every gateway.
import { playerId } from '../../base/id.ts';
import { Random } from '../../base/random.ts';
import type { Point } from '../../base/tile-grid.ts';
import type { GroupCall } from '../../services/calls/group-calls.ts';
import { ASK_DEADLINE_MS } from '../../services/calls/route.ts';
import { namedRegions } from '../../services/topology/growth.ts';
import { groupRefusals, type Reply, serviceCommand } from '../../wire/calls/command.ts';
import { ShardCalls } from '../../services/calls/shard-calls.ts';
import { mapsRegionOf } from '../../services/topology/maps-region.ts';
import type { RegionPlan, Topology } from '../../services/topology/topology.ts';
import type { CommandId } from '../../wire/events/events.ts';
import { decodeWith } from '../../wire/schema.ts';
import { movePlayers } from '../../wire/economy/shard-calls.ts';
import { placeInside } from '../../world/test-players/standing-players.ts';
import { type DrawDeed, type Known, noGoodsKnown } from '../../world/test-players/deed.ts';
import { includesStock } from '../../world/core/stock-mark.ts';
import type { Cluster } from '../cluster/cluster.ts';
import { VirtualSpace } from '../cluster/virtual-space.ts';
import type { Plan } from '../plan/plan.ts';
import type { AnswerChecker, Call, RegionalPart } from '../checks/answer-checker.ts';
import { Asks, TodaysCalls } from './asks.ts';
import { Client } from './client.ts';
import { goTo, thingsSeenBy } from './map-players.ts';
import { type Ended, Links, type Stage } from './stage.ts';

const LOG_REFUSALS: ReadonlySet<string> = new Set(groupRefusals);

export class Workload implements Stage {
  readonly known: Known = {
    players: [],
    items: new Map(),
    offers: [],
    jobs: new Map(),
    guilds: [],
    locks: new Map(),
    goods: noGoodsKnown(),
    things: new Map(),
  };
  readonly answerChecker: AnswerChecker;
  regions: readonly RegionPlan[] = [];
  shards: ShardCalls | undefined;
  readonly thinkMsMax: number;
  readonly links: Links;
  isOver = false;
  /** What features decided themselves, and not the log before them, by feature. */
  readonly decidedOf: Map<string, number> = new Map();
  readonly #cluster: Cluster;
  readonly #plan: Plan;
  readonly #calls: TodaysCalls;
  readonly #asks: Asks;
  readonly #random: Random;
  #clients = 0;

  constructor(cluster: Cluster, o: { readonly plan: Plan; readonly answerChecker: AnswerChecker }) {
    this.#cluster = cluster;
    this.links = new Links(cluster);
    this.#plan = o.plan;
    this.#random = new Random(`workload ${o.plan.seed}`);
    this.answerChecker = o.answerChecker;
    this.#calls = new TodaysCalls(cluster.world);
    this.#asks = new Asks(cluster, { calls: this.#calls, answerChecker: o.answerChecker });
    this.thinkMsMax = o.plan.thinkMsMax;
    this.#follow(cluster.world.topology);
    cluster.watch((topology) => this.#follow(topology));
  }

  #follow(latest: Topology): void {
    // A shard gets no players before it has opened.
    const topology = { ...latest, groups: latest.groups.filter(({ isOpening }) => isOpening !== true) };
    const hadShards = this.shards !== undefined;
    this.regions = this.#plan.regions === undefined ? [] : namedRegions(topology);
    this.shards = ShardCalls.open({ route: { ask: () => {} }, logger: { log: () => {} }, topology });
    if (!hadShards && this.#clients > 0) keepMoving(this, this.#cluster, new Random(`movers ${this.#plan.seed}`));
  }

  get #gateways(): readonly number[] {
    return [...this.#cluster.regions.keys()];
  }

  get calls(): ReadonlyMap<string, GroupCall> {
    return this.#calls.all;
  }

  get drawDeed(): DrawDeed {
    return this.#cluster.world.drawDeed;
  }

  get hasStore(): boolean {
    return this.answerChecker.store !== undefined;
  }

  get isAway(): boolean {
    return this.#cluster.isHeld;
  }

  /** Asks that have no answer yet. */
  get open(): number {
    return this.#asks.open;
  }

  /** Sends the plan's players in. */
  begin(): void {
    for (let i = 0; i < this.#plan.clients; i++) {
      const gateway = this.#gateways[i % this.#gateways.length] ?? 0;
      this.after(i * 7, () => this.#newClient(gateway, false).begin());
    }
    keepMoving(this, this.#cluster, new Random(`movers ${this.#plan.seed}`));
  }

  /** One more player at each gateway but `struck`, who does each kind of thing once. */
  probe(struck?: number): readonly Client[] {
    return this.#gateways
      .filter((gateway) => gateway !== struck)
      .map((gateway) => {
        const client = this.#newClient(gateway, true, struck);
        client.begin();
        return client;
      });
  }

  hasStock(name: string): boolean {
    return includesStock(this.#cluster.world.features, name);
  }

  get mapsRegion(): RegionPlan | undefined {
    return mapsRegionOf(this.#cluster.world);
  }

  enter(player: number, region: RegionPlan): void {
    const { virtualSpace } = this.#cluster.world;
    if (!(virtualSpace instanceof VirtualSpace)) return;
    virtualSpace.stays?.enter(playerId(player));
    virtualSpace.stands(playerId(player), placeInside(region));
  }

  lookAround(player: number): void {
    const { virtualSpace } = this.#cluster.world;
    if (virtualSpace instanceof VirtualSpace)
      this.known.things?.set(player, thingsSeenBy(virtualSpace, playerId(player)));
  }

  goTo(player: number, goal: Point): void {
    const { virtualSpace } = this.#cluster.world;
    if (virtualSpace instanceof VirtualSpace) goTo(virtualSpace, playerId(player), goal);
  }

  anyGateway(random: Random): number {
    return random.pick(this.#gateways) ?? 0;
  }

  after(ms: number, then: () => void): void {
    this.#cluster.world.queue.after(ms * 1_000, then);
  }

  newCall(
    { group: home = 0, mode, name, args, value }: GroupCall,
    body: Uint8Array,
    id: CommandId,
    region?: { readonly group: number } & RegionalPart,
  ): Call {
    const group = region?.group ?? home;
    const notBefore = this.answerChecker.known(group);
    const { session, number } = id;
    const call = { group, regional: region, mode, name, body, session, number, notBefore };
    return { ...call, shape: { args, value }, formerBodies: [], mayHappen: false, answer: undefined };
  }

  answered(call: Call, ended: Extract<Ended, { kind: 'answered' }>): Reply {
    const answer = this.answerChecker.answered(call, ended, this.#cluster.world.queue.nowUs);
    if (answer.kind === 'done' && !this.#isReadable(call, answer.value)) {
      // The promise is broken, and the run ends: its player learns nothing from it.
      return { kind: 'rejected', reason: 'unreadable', order: answer.order };
    }
    if (answer.kind === 'rejected' && LOG_REFUSALS.has(answer.reason)) return answer;
    const feature = call.name.slice(0, call.name.indexOf('.'));
    this.decidedOf.set(feature, (this.decidedOf.get(feature) ?? 0) + 1);
    return answer;
  }

  #isReadable(call: Call, value: Uint8Array): boolean {
    try {
      decodeWith(call.shape.value, value);
      return true;
    } catch (cause) {
      this.answerChecker.unreadable(call, cause);
      return false;
    }
  }

  ask(gateway: number, call: Call, settle: (ended: Ended) => void): void {
    const isOfGroup = call.regional === undefined && call.stored === undefined;
    const isRead = isOfGroup && call.mode === 'query' && this.shards === undefined;
    const isHere = isRead && this.#random.integer(0, 99) < this.#plan.readsHere;
    if (isHere) {
      const node = this.#random.pick([...this.#cluster.globals.keys()]) ?? 0;
      this.askHere(node, call, settle);
      return;
    }
    // The players of a gateway that has left the world go to another one.
    this.#asks.atGateway(this.#cluster.regions.has(gateway) ? gateway : (this.#gateways.at(-1) ?? 0), call, settle);
  }

  /** Asks a copy itself, whoever leads. */
  askHere(node: number, call: Call, settle: (ended: Ended) => void): void {
    this.#asks.atCopy(node, call, settle);
  }

  #newClient(gateway: number, isProbe: boolean, struck?: number): Client {
    const id = ++this.#clients;
    const random = new Random(`client ${id} of ${this.#plan.seed}`);
    return new Client(this, { id, random, gateway, isProbe, struck });
  }
}

const MOVE = { name: 'shards.move', shape: movePlayers };
const PAUSE_MS_MAX = 900;

/**
 * An operator who moves players from shard to shard, one after the other, while they play.
 * Until players rest. Nobody looks at the answers: what is asked twice is done once, or again.
 */
function keepMoving(stage: Stage, cluster: Cluster, random: Random): void {
  const logs = stage.shards?.logs ?? [];
  const [hub] = logs;
  if (hub === undefined) return;
  stage.after(random.integer(1, PAUSE_MS_MAX), () => {
    if (stage.isOver) return;
    const player = random.pick(stage.known.players);
    const to = random.pick(logs);
    if (player !== undefined && to !== undefined) {
      const body = serviceCommand(MOVE, { from: player, upTo: player, to });
      const gateway = cluster.regions.get(stage.anyGateway(random));
      gateway?.ask({ group: hub, mode: 'command', body, deadlineMs: ASK_DEADLINE_MS, answer: () => {} });
    }
    keepMoving(stage, cluster, random);
  });
}
