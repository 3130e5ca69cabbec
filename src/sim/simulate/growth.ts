// Lets a test change its world's topology: `game.split()`, `game.addNode()` and the like.
//
// `game.ts` has one. Each method sends the same change as the operator's command, and waits for the same end.
import { InvalidInputError } from '../../base/errors.ts';
import { ASK_DEADLINE_MS } from '../../services/calls/route.ts';
import { awaitedBy, parseChange, type TopologyChange } from '../../services/changes/changes.ts';
import type { EditResult } from '../../services/core/topology-edits.ts';
import { confirmedOf, logsOf, unfinishedChanges } from '../../services/changes/unfinished-changes.ts';
import { SPLIT_SERIALS, splitNonce } from '../../services/changes/split-nonce.ts';
import { splitFault, ZONE_COPIES, zoneOfSplit, type ZoneSplit } from '../../services/changes/zone-edits.ts';
import { freeNodes, usableNodes } from '../../services/topology/free-nodes.ts';
import { findRegion, isZone } from '../../services/topology/growth.ts';
import { nextShardOf, shardsOf } from '../../services/topology/shards.ts';
import { nodeName, type Topology } from '../../services/topology/topology.ts';
import type { Place } from '../../wire/calls/calls.ts';
import { type ServiceCall, serviceCommand, serviceQuery, serviceValue } from '../../wire/calls/command.ts';
import { SHARDS } from '../../wire/economy/journeys.ts';
import { auditShards, movePlayers, whereLives } from '../../wire/economy/shard-calls.ts';
import type { JudgedWorld } from '../judged-world.ts';
import { ChangeError, HEAL_AND_REPEAT } from './change-error.ts';
import type { Group, Realm, Region, Zone } from './places.ts';
import type { Story } from './story.ts';
import type { VirtualTime } from './virtual-time.ts';
import { realmsRefusal } from '../../services/changes/added-realm.ts';
import { nodesForRealm, realmNameRefusal } from '../../services/changes/first-realms.ts';
import { findRealm, realmsOf } from '../../services/topology/realms.ts';
import { homeFault } from '../../services/topology/list-faults.ts';

/** A change that makes no progress for this long is reported. A split waits up to 20 s for players. */
const STALLED_MS = 30_000;
const LOOK_MS = 20;
const AGAIN_MS = 500;
const DEFAULT_KM = 10;
const MOVE = { name: `${SHARDS}.move`, shape: movePlayers };
const AUDIT = { name: `${SHARDS}.audit`, shape: auditShards };
const WHERE = { name: `${SHARDS}.where`, shape: whereLives };

/** The options of `game.split`. Without `at` and `map`, the zone takes about half of the players. */
export interface SplitOptions {
  /** On the Earth, the zone takes the area around this place. */
  readonly at?: Place;
  /** The reach of that area, up to 300. The default is 10. */
  readonly km?: number;
  /** In a world with maps, the zone takes this map, or half of its instances. */
  readonly map?: string;
  /** The node that runs the zone. By default it's a free one, which is added if there is none. */
  readonly on?: string;
}

/** The options of `game.addNode`. */
export interface NodeOptions {
  /** A gateway only serves players. A region node holds regions and zones, a global node groups, and a combined node both. */
  readonly kind: 'gateway' | 'region' | 'global' | 'combined';
  /** The node's site. */
  readonly site?: string;
  /** These groups or regions get the node as a further member. */
  readonly join?: readonly (Group | Region | Zone)[];
}

/** The options of `game.addShard`. */
export interface ShardOptions {
  /** The next shard's name, such as `economy-3`. Without it, the call reuses the newest shard if that has no players. */
  readonly name?: Group;
  /** Its global nodes. The default is those of the first shard. */
  readonly members?: readonly string[];
  /** Puts the shard on the global nodes of this site. */
  readonly site?: string;
  /** Adds the shard although rules without `spends` may fail for its players. */
  readonly acceptMissingSpends?: boolean;
}

/** The options of `game.addRealm`. */
export interface RealmOptions {
  /** The realm's nodes. By default, it gets three new combined nodes. */
  readonly nodes?: readonly string[];
  /** With this many players online, the realm is full. The default is 5,000. */
  readonly playersMax?: number;
}

/** The layout of a simulated world, as `game.topology` shows it. */
export interface SeenTopology {
  /** The names of all nodes. */
  readonly nodes: readonly string[];
  /** The nodes of each group, region and zone. */
  readonly members: Readonly<Record<string, readonly string[]>>;
  /** The zones that have tiles or maps. */
  readonly zones: readonly Zone[];
  /** Describes each change that isn't finished. */
  readonly unfinished: readonly string[];
}

/**
 * The operator's commands that grow a world. Each resolves when its change is finished, or rejects with `ChangeError`.
 * To play or cause faults during a change, await it later.
 */
export interface Growth {
  /** Moves a part of a region or realm into a new zone, and returns the zone's name. The default region is `eu`. */
  split(region?: Region | Zone | Realm, options?: SplitOptions): Promise<Zone>;
  /** Gives all of a zone back to its region. */
  merge(zone: string): Promise<void>;
  /**
   * Lets the world split and merge zones by itself, or stops that with `false`. A simulated node has no processor, so
   * `playersPerCore` players count as a full core. Add free nodes with `addNode`.
   */
  zonesByLoad(options: { readonly playersPerCore: number } | false): Promise<void>;
  /** Adds a shard to the economy, and returns its name. It takes some of the new players. */
  addShard(options?: ShardOptions): Promise<Group>;
  /** Moves a shard's players to the other shards, and gives it no new ones. `cancel` lets it take players again. */
  drainShard(shard: Group, options?: { readonly cancel?: boolean }): Promise<void>;
  /** Switches shards of the older protocol to today's. */
  switchShards(): Promise<void>;
  /** Moves a player's goods to this shard. */
  moveToShard(player: { readonly session: { readonly player: number } }, shard: Group): Promise<void>;
  /** Makes a site of these nodes, of which three must be global. It gets each region whose copies all lie in it. */
  addSite(name: string, nodes: readonly string[]): Promise<void>;
  /** Adds a realm, and waits until it takes players. For a realm that is there, it only changes `playersMax`. */
  addRealm(name: Realm, options?: RealmOptions): Promise<void>;
  /**
   * Moves all players of a realm to another one, and ends it. If rows of its maps would stay behind, it names them and
   * refuses, unless you pass `acceptLoss`.
   */
  mergeRealm(from: Realm, into: Realm, options?: { readonly acceptLoss?: boolean }): Promise<void>;
  /** Adds a node, and starts it. */
  addNode(name: string, options: NodeOptions): Promise<void>;
  /** Moves a node's logs and players to other nodes, and removes it. */
  drainNode(name: string): Promise<void>;
  /** Chooses all nodes of a group, region or zone. A region's first node is its preferred primary. */
  setMembers(log: Group | Region | Zone, nodes: readonly string[]): Promise<void>;
  /** The world's nodes and logs now. */
  readonly topology: SeenTopology;
}

export interface GrowingGame {
  readonly judged: JudgedWorld;
  readonly time: VirtualTime;
  readonly story: Story;
  /** Throws if the game is over. */
  mustLive(): void;
  /** Moves the players of stopped gateways to other ones. */
  relink(): void;
}

export class GameGrowth implements Growth {
  readonly #o: GrowingGame;
  #splits: number;
  /** The nonces of unfinished splits, by their arguments. A repeated call continues its split. */
  readonly #unfinishedSplits = new Map<string, number>();

  constructor(game: GrowingGame) {
    this.#o = game;
    // A restored world's zones keep their nonces, and each split has raised its revision.
    this.#splits = this.#now.revision ?? 0;
  }

  get topology(): SeenTopology {
    const now = this.#now;
    const members = logsOf(now).map((log) => [log.name, confirmedOf(log).map((id) => nodeName(now, id))] as const);
    return {
      nodes: now.nodes.map(({ name }) => name),
      members: Object.fromEntries(members),
      zones: now.regions.filter((plan) => isZone(plan) && plan.isSpare !== true).map(({ name }) => name as Zone),
      unfinished: unfinishedChanges(now),
    };
  }

  async split(name: Region | Zone | Realm = 'eu', { at, km, map, on }: SplitOptions = {}): Promise<Zone> {
    const from = findRegion(this.#now, findRealm(this.#now, name)?.region ?? 0)?.name ?? name;
    if (at === undefined && km !== undefined) throw this.#error('bad-arguments', 'The option `km` needs `at`.');
    this.#mustHaveRegions();
    const around =
      at === undefined ? null : { lat: at.lat, lon: at.lon, metres: Math.round((km ?? DEFAULT_KM) * 1_000) };
    const key = JSON.stringify([from, on, around, map]);
    const nonce =
      this.#unfinishedSplits.get(key) ??
      (on === undefined && map === undefined
        ? ++this.#splits
        : splitNonce({ from, around, map: map ?? null }, ++this.#splits));
    this.#unfinishedSplits.delete(key);
    const change = { kind: 'split-zone', from, on: on ?? null, around, map: map ?? null, nonce } as const;
    this.#parsed(change);
    try {
      await this.#addNodeFor(change);
      await this.#make(`splits ${from}`, change);
    } catch (cause) {
      if (cause instanceof ChangeError && cause.reason === 'unfinished') this.#unfinishedSplits.set(key, nonce);
      throw cause;
    }
    return zoneOfSplit(this.#now, change)?.name as Zone;
  }

  /** Adds a node if the split lacks nothing but a free one. */
  async #addNodeFor(change: ZoneSplit): Promise<void> {
    const now = this.#now;
    const source = now.regions.find(({ name, isSpare }) => name === change.from && isSpare !== true);
    if (change.on !== null || source === undefined || zoneOfSplit(now, change) !== undefined) return;
    if (freeNodes(now, source, this.#running).length > 0) return;
    const fault = splitFault(now, source, change, this.#o.judged.cluster.world);
    if (fault !== undefined) throw this.#error('refused', fault);
    if (usableNodes(now, source, this.#running).length + 1 < ZONE_COPIES)
      throw this.#error('refused', `A zone needs ${ZONE_COPIES} running region nodes. Await game.heal() first.`);
    const site = source.site === undefined ? {} : { site: source.site };
    await this.addNode(`zone-node-${change.nonce % SPLIT_SERIALS}`, { kind: 'region', ...site });
  }

  merge(zone: string): Promise<void> {
    return this.#make(`merges ${zone}`, { kind: 'merge-zone', zone });
  }

  async zonesByLoad(options: { readonly playersPerCore: number } | false): Promise<void> {
    this.#mustHaveRegions();
    const isOn = options !== false;
    if (isOn && !(Number.isInteger(options?.playersPerCore) && options.playersPerCore > 0))
      throw this.#error('bad-arguments', 'Say how many players fill a core, as in { playersPerCore: 10 }.');
    if (isOn) this.#o.judged.cluster.world.playersPerCore = options.playersPerCore;
    await this.#make(`turns zones by load ${isOn ? 'on' : 'off'}`, { kind: 'zones-by-load', isOn });
  }

  async addShard({ name, members, site, acceptMissingSpends = false }: ShardOptions = {}): Promise<Group> {
    const shard = name ?? (await this.#nextShard());
    const change = {
      kind: 'add-shard',
      shard,
      nodes: members ?? null,
      site: site ?? null,
      acceptsMissingSpends: acceptMissingSpends,
    } as const;
    await this.#make(`adds the shard ${shard}`, change);
    return shard;
  }

  drainShard(shard: Group, { cancel = false }: { readonly cancel?: boolean } = {}): Promise<void> {
    const words = cancel ? `cancels the drain of ${shard}` : `drains ${shard}`;
    return this.#make(words, { kind: 'drain-shard', shard, isCancelled: cancel });
  }

  switchShards(): Promise<void> {
    return this.#make('switches the shards', { kind: 'switch-shards' });
  }

  async #nextShard(): Promise<Group> {
    this.#o.mustLive();
    const shards = shardsOf(this.#now);
    const names = shards.map(({ name }) => name);
    const newest = shards.slice(1).at(-1);
    if (newest === undefined) return nextShardOf(names, undefined) as Group;
    const players = (): number | undefined =>
      newest.isOpening === true ? 0 : this.#readLeader(newest.number, AUDIT, null)?.residents;
    if (!(await this.#o.time.untilTrue(() => players() !== undefined, STALLED_MS, LOOK_MS)))
      throw this.#unfinished([`${newest.name} doesn't answer`]);
    return nextShardOf(names, players()) as Group;
  }

  /** Returns `undefined` while the group has no leader. */
  #readLeader<Args, Value>(group: number, call: ServiceCall<Args, Value>, args: Args): Value | undefined {
    const { cluster } = this.#o.judged;
    const machine = cluster.globals.get(cluster.leaderOf(group) ?? 0)?.machines.get(group);
    return machine && serviceValue(call, machine.query(serviceQuery(call, args), 0, 0));
  }

  async moveToShard({ session: { player } }: Parameters<Growth['moveToShard']>[0], shard: Group): Promise<void> {
    const { cluster } = this.#o.judged;
    const shards = shardsOf(this.#now);
    const [hub, to] = [shards[0]?.number, shards.find(({ name }) => name === shard)?.number];
    if (hub === undefined || to === undefined)
      throw this.#error('refused', `There is no shard "${shard}". Name one that \`game.addShard()\` has returned.`);
    if (shards.some(({ number, drainedPercent }) => number === to && drainedPercent !== undefined))
      throw this.#error('refused', `${shard} is drained, and takes no players. Cancel its drain first.`);
    const fault = homeFault(this.#now, shard);
    if (fault !== undefined) throw this.#error('refused', fault);
    this.#begin(`moves player ${player} to ${shard}`);
    const hasArrived = (): boolean => {
      const home = this.#readLeader(to, WHERE, { player });
      return shards.length === 1 || (home?.isKnown === true && home.log === 0);
    };
    const body = serviceCommand(MOVE, { from: player, upTo: player, to });
    const gateways = [...cluster.regions.values()];
    for (let turn = 0; turn * AGAIN_MS < STALLED_MS; turn++) {
      gateways[turn % gateways.length]?.ask({
        group: hub,
        mode: 'command',
        body,
        deadlineMs: ASK_DEADLINE_MS,
        answer() {},
      });
      if (await this.#o.time.untilTrue(hasArrived, AGAIN_MS, LOOK_MS)) return;
    }
    throw this.#unfinished([`player ${player} hasn't reached ${shard}`]);
  }

  async addSite(name: string, nodes: readonly string[]): Promise<void> {
    this.#mustHaveRegions();
    await this.#make(`adds the site ${name}`, { kind: 'add-site', name, nodes });
  }

  async addRealm(name: Realm, { nodes = [], playersMax }: RealmOptions = {}): Promise<void> {
    const change = this.#parsed({ kind: 'add-realm', name, nodes, playersMax: playersMax ?? null });
    const needsNodes = nodes.length === 0 && realmsOf(this.#now).every((realm) => realm.name !== name);
    const refusal =
      realmsRefusal(this.#now, this.#o.judged.cluster.world.features) ??
      (needsNodes ? realmNameRefusal(this.#now, name) : undefined);
    if (refusal !== undefined) throw this.#error('refused', refusal);
    if (needsNodes) await this.#make(`adds nodes for ${name}`, { ...nodesForRealm(name), host: this.#host });
    await this.#make(`adds the realm ${name}`, change);
  }

  mergeRealm(from: Realm, into: Realm, { acceptLoss = false }: { readonly acceptLoss?: boolean } = {}): Promise<void> {
    return this.#make(`merges the realm ${from} into ${into}`, {
      kind: 'merge-realm',
      from,
      into,
      acceptsLoss: acceptLoss,
    });
  }

  async addNode(name: string, options: NodeOptions): Promise<void> {
    const { kind: role, site = null, join: joins = [] } = { ...options };
    const defaults = { host: this.#host, httpPort: null, peerPort: null, url: null, playersMax: null };
    await this.#make(`adds the node ${name}`, { kind: 'add-nodes', nodes: [name], role, site, joins, ...defaults });
  }

  async drainNode(name: string): Promise<void> {
    const { judged, time, relink } = this.#o;
    const id = this.#now.nodes.find((node) => node.name === name)?.id ?? 0;
    void judged.cluster.life(id)?.ended.then(relink);
    await this.#make(`drains ${name}`, { kind: 'drain-nodes', nodes: [name] });
    await time.untilTrue(() => judged.cluster.life(id) === undefined, STALLED_MS, LOOK_MS);
  }

  setMembers(log: Group | Region | Zone, nodes: readonly string[]): Promise<void> {
    return this.#make(`gives ${log} the nodes ${String(nodes)}`, { kind: 'set-members', log, nodes: nodes ?? [] });
  }

  /** Waits until the nodes have finished all changes. */
  finishAll(): Promise<void> {
    return this.#follow(() => unfinishedChanges(this.#now));
  }

  async #make(words: string, given: TopologyChange): Promise<void> {
    const change = this.#parsed(given);
    this.#begin(words);
    await this.#request(change);
    await this.#follow(() => awaitedBy(this.#now, change, { running: this.#running }));
    // Clocks must not jump before new leaders and primaries have settled.
    this.#o.time.noteFault();
    this.#o.story.happens('operator', `${words}: finished`);
  }

  #begin(words: string): void {
    this.#o.mustLive();
    this.#o.story.happens('operator', words);
  }

  #parsed(change: TopologyChange): TopologyChange {
    try {
      return parseChange(change);
    } catch (cause) {
      throw cause instanceof InvalidInputError ? this.#error('bad-arguments', `${cause.message}.`) : cause;
    }
  }

  /** Repeats the request until the topology has the change. */
  async #request(change: TopologyChange): Promise<void> {
    const { judged, time } = this.#o;
    const endMs = judged.queue.nowMs + STALLED_MS;
    while (judged.queue.nowMs < endMs) {
      const result = await time.until<EditResult>(
        (settle, fail) => void judged.operator.request(change).then(settle, fail),
      );
      if (result.kind === 'refused') throw this.#error('refused', result.sentence);
      if (result.kind === 'done') return;
      await time.untilTrue(() => false, AGAIN_MS, AGAIN_MS);
    }
    throw this.#unfinished(["the group world doesn't answer"]);
  }

  /** `awaited` returns the unfinished steps, or a sentence if the change has come to nothing. */
  async #follow(awaited: () => readonly string[] | string): Promise<void> {
    const progress = (): string => `${this.#now.revision} ${String(awaited())}`;
    for (let steps = awaited(); steps.length > 0; steps = awaited()) {
      if (typeof steps === 'string') throw this.#error('abandoned', steps);
      const before = progress();
      if (!(await this.#o.time.untilTrue(() => progress() !== before, STALLED_MS, LOOK_MS)))
        throw this.#unfinished(steps);
    }
  }

  #mustHaveRegions(): void {
    if (this.#o.judged.cluster.world.plan.regions !== undefined) return;
    throw this.#error('refused', 'No feature of this world needs regions. Write simulate(world, { regions: true }).');
  }

  #unfinished(steps: readonly string[]): ChangeError {
    const sentence = `The change has made no progress for ${STALLED_MS / 1_000} s: ${steps.join('; ')}.`;
    return this.#error('unfinished', `${sentence} ${HEAL_AND_REPEAT}`);
  }

  #error(reason: ChangeError['reason'], sentence: string): ChangeError {
    return this.#o.story.addTo(new ChangeError(reason, sentence));
  }

  get #now(): Topology {
    return this.#o.judged.cluster.world.topology;
  }

  /** A copied or grown world may have several machines. New nodes then run on its first one. */
  get #host(): string | null {
    const [first = null, ...others] = new Set(this.#now.nodes.map(({ host }) => host));
    return others.length > 0 ? first : null;
  }

  get #running(): readonly string[] {
    return this.#o.judged.operator.facts.running;
  }
}
