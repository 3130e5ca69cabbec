// Carries out a plan's faults on a cluster, and undoes all of them when they are to end.
//
// `run.ts` owns one. A fault begins at its time and ends by itself; `heal` ends whatever still lasts and
// starts every node that is down.
import { nodeId } from '../../base/id.ts';
import { Random } from '../../base/random.ts';
import type { WorldNode } from '../../services/node.ts';
import type { LiveFeatures } from '../../services/topology/live-features.ts';
import { logFeaturesOf } from '../../services/topology/topology.ts';
import { withZoneFeatures } from '../../services/topology/zone-features.ts';
import type { Cluster } from '../cluster/cluster.ts';
import type { World } from '../cluster/setting.ts';
import { type Sides, type Way, waysAroundRealm, waysOf } from './cuts.ts';
import type { Drive } from '../machine/drive.ts';
import { loseCopy, loseStore, spareDrive } from './lost-disks.ts';
import type { Operator } from './operator.ts';
import { type CutShape, describeFault, type Fault, type Plan, type Target } from '../plan/plan.ts';
import type { GlobalHost } from '../cluster/global-host.ts';
import type { RegionHost } from '../cluster/region-host.ts';
import { canHoldGroups } from '../../wire/topology/node-kinds.ts';
import { shardsOf } from '../../services/topology/homes.ts';
import { findRealm, realmsOf } from '../../services/topology/realms.ts';

/** A global node is killed after so long, handed over or not. */
const GLOBAL_US = 450_000;
/** A region node once it has no region any more, and at the latest after so long. */
const REGION_US = 2_500_000;
const LOOK_US = 20_000;
/** A cut connection breaks within so long, where it breaks. */
const BREAKS_MS_MAX = 2_000;
const HUNT_BREAKS_MS_MAX = 60;
/** The next step of a change is under way within this time. */
const NEXT_STEP_US_MAX = 200_000;
const STRUCK_US_MAX = 2_000_000;
/** Jitter of links and time of syncs where nothing is wrong. */
const CALM_US_MAX = 2_000;

export class Nemesis {
  readonly #cluster: Cluster;
  readonly #plan: Plan;
  readonly #random: Random;
  readonly #operator: Operator;
  readonly #later: readonly LaterCode[];
  /** What ends the faults that last, by fault. */
  readonly #lasting = new Map<object, () => void>();

  /** `later`: what the world's code may become. */
  constructor(cluster: Cluster, plan: Plan, operator: Operator, later: readonly LaterCode[] = []) {
    this.#operator = operator;
    this.#later = later;
    this.#cluster = cluster;
    this.#plan = plan;
    this.#random = new Random(`nemesis ${plan.seed}`);
  }

  /** The plan's times count from `fromMs`. */
  schedule(fromMs: number = 0): void {
    const { queue, note } = this.#cluster.world;
    for (const fault of this.#plan.faults) {
      queue.at((fromMs + fault.atMs) * 1_000, () => {
        note?.(0, describeFault(fault));
        const undo = this.#begin(fault);
        if (undo !== undefined) this.#last(fault, undo, fault.forMs * 1_000);
      });
    }
  }

  heal(): void {
    // What ends may itself begin something that is to end later.
    while (this.#lasting.size > 0) {
      const undos = [...this.#lasting.values()];
      this.#lasting.clear();
      for (const undo of undos) undo();
    }
    this.#cluster.world.network.calm(CALM_US_MAX);
    const { nodes } = this.#cluster;
    for (const drive of nodes.flatMap((node) => this.#cluster.drivesOf(node))) {
      drive.syncUsMax = Math.min(drive.syncUsMax, CALM_US_MAX);
    }
    for (const node of nodes) this.#cluster.start(node);
  }

  get #sides(): Sides {
    const { globals, regions } = this.#cluster;
    return { globals: [...globals.keys()], gateways: [...regions.keys()] };
  }

  /** Cuts the ways of a shape; returns what ends it. */
  cut(node: number, shape: CutShape, breaksAfterMsMax: number = Infinity): () => void {
    return this.block(waysOf(node, shape, this.#sides), breaksAfterMsMax);
  }

  block(ways: readonly Way[], breaksAfterMsMax: number = Infinity): () => void {
    const { network } = this.#cluster.world;
    for (const [from, to] of ways) {
      const breaksAfterUs = this.#random.integer(0, Math.min(breaksAfterMsMax, 10_000)) * 1_000;
      const breaks = Number.isFinite(breaksAfterMsMax);
      network.block(nodeId(from), nodeId(to), breaks ? breaksAfterUs : Infinity);
    }
    return () => {
      for (const [from, to] of ways) network.unblock(nodeId(from), nodeId(to));
    };
  }

  /** What goes over the ways of a shape comes so much later; returns what ends it. */
  slow(node: number, shape: CutShape, extraMs: number): () => void {
    const { network } = this.#cluster.world;
    const ways = waysOf(node, shape, this.#sides);
    for (const [from, to] of ways) network.slow(nodeId(from), nodeId(to), extraMs * 1_000);
    return () => {
      for (const [from, to] of ways) network.slow(nodeId(from), nodeId(to), -extraMs * 1_000);
    };
  }

  /** Of what can't be undone before its time: it ends with all other faults at the latest. */
  #lastsUs({ atMs, forMs }: Fault): number {
    return Math.min(forMs, Math.max(0, this.#plan.chaosMs - atMs)) * 1_000;
  }

  #last(key: object, undo: () => void, forUs: number): void {
    this.#lasting.set(key, undo);
    this.#cluster.world.queue.after(forUs, () => {
      if (this.#lasting.delete(key)) undo();
    });
  }

  /** Returns what ends it, if it lasts. */
  #begin(fault: Fault): (() => void) | undefined {
    const cluster = this.#cluster;
    switch (fault.kind) {
      case 'kill':
        return this.#kill(this.#choose(fault.target), fault.power, fault.calls);
      case 'kill-all':
        return this.#killAll([...cluster.globals.keys()], fault.power);
      case 'kill-majority':
        return this.#killAll(this.#majorityOf(fault.group), fault.power);
      case 'hunt':
        return this.#hunt(fault);
      case 'hunt-changes':
        return this.#huntChanges(fault);
      case 'usurp':
        return this.#usurp(fault.group, fault.power);
      case 'reconfigure':
        return this.#reconfigure(fault.group, fault.voters);
      case 'transfer':
        this.#operator.transfer(fault.group, cluster.today(fault.to));
        return undefined;
      case 'replace':
        this.#operator.replace(cluster.today(fault.node));
        return undefined;
      case 'kill-gateway':
        return this.#kill(fault.node, false, 0);
      case 'crash-loop':
        return this.#crashLoop(this.#choose(fault.target), fault.everyMs);
      case 'leave':
        return endInOrder(cluster, this.#choose(fault.target));
      case 'stall':
        cluster.life(this.#choose(fault.target))?.standStill(this.#lastsUs(fault));
        return undefined;
      case 'cut':
        return this.#flapping(fault);
      case 'cut-realm':
        return this.#cutRealm(fault);
      case 'slow-links':
        return this.slow(this.#choose(fault.target), 'isolated', fault.extraMs);
      case 'wipe-copy':
        return loseCopy(this.#cluster, fault.region, fault.node);
      case 'rot-copy':
        return this.#rotCopy(fault);
      case 'lose-store':
        return loseStore(cluster, fault);
      case 'move':
        this.#operator.move(fault.region, fault.to);
        return undefined;
      case 'new-code':
        return changeCode(cluster, this.#later, fault);
      case 'publish':
        return publish(cluster, this.#later, Math.min(fault.to, this.#later.length - 1));
      case 'clock':
        cluster.machine(this.#choose(fault.target)).jumpWall(fault.jumpMs);
        cluster.machine(this.#choose(fault.target)).drift(fault.driftPpm);
        return undefined;
      default:
        return this.#beginOnDisk(fault);
    }
  }

  #beginOnDisk(fault: DriveFault | Extract<Fault, { kind: 'rot' }>): () => void {
    const node = 'node' in fault ? this.#cluster.today(fault.node) : this.#choose(fault.target);
    // The drives of one machine stand or fall together. But `lost-disks.ts` decides when a region can spare a copy.
    const ofGroups = 'node' in fault ? this.#cluster.globals.get(node)?.drive : undefined;
    const drives = ofGroups === undefined ? this.#cluster.drivesOf(node) : [ofGroups];
    if (fault.kind === 'rot') {
      const restarts = drives.map((drive) => this.#rot(node, drive, fault.file));
      return () => restarts.forEach((restart) => restart());
    }
    const untilUs = this.#cluster.world.queue.nowUs + this.#lastsUs(fault);
    const undos = drives.map((drive) => disturbDrive(fault, drive, untilUs));
    return () => undos.forEach((undo) => undo());
  }

  #kill(node: number, power: boolean, calls: number): () => void {
    this.#cluster.kill(node, power, calls);
    return () => {
      this.#cluster.life(node)?.spare();
      this.#cluster.start(node);
    };
  }

  #killAll(nodes: readonly number[], power: boolean): () => void {
    const restarts = nodes.map((node) => this.#kill(node, power, 0));
    return () => restarts.forEach((restart) => restart());
  }

  #crashLoop(node: number, everyMs: number): () => void {
    const { queue } = this.#cluster.world;
    let isOver = false;
    const round = (): void => {
      if (isOver) return;
      this.#cluster.kill(node, this.#random.chance(1, 2), 0);
      queue.after(10_000, () => this.#cluster.start(node));
      queue.after(10_000 + everyMs * 1_000, round);
    };
    round();
    return () => {
      isOver = true;
      this.#cluster.start(node);
    };
  }

  #hunt({ group, everyMs, by, breaks }: Extract<Fault, { kind: 'hunt' }>): () => void {
    const { queue } = this.#cluster.world;
    const breaksMs = breaks ? HUNT_BREAKS_MS_MAX : Infinity;
    let isOver = false;
    let release = (): void => {};
    const round = (): void => {
      release();
      release = () => {};
      if (isOver) return;
      const leader = this.#cluster.leaderOf(group);
      if (leader !== undefined) {
        this.#operator.strainLease(leader);
        release = by === 'power' ? this.#kill(leader, true, 0) : this.cut(leader, by, breaksMs);
      }
      queue.after(everyMs * 1_000, round);
    };
    round();
    return () => {
      isOver = true;
      release();
      release = () => {};
    };
  }

  #huntChanges({ by }: Extract<Fault, { kind: 'hunt-changes' }>): () => void {
    const random = this.#random;
    let isOver = false;
    const strike = (node: number): void => {
      if (isOver) return;
      const isKill = by === 'kill' || by === 'power';
      const undo = isKill ? this.#kill(node, by === 'power', random.integer(0, 20)) : this.cut(node, by, BREAKS_MS_MAX);
      this.#last({}, undo, random.integer(20_000, STRUCK_US_MAX));
    };
    this.#cluster.watch(({ nodes }, author) => {
      if (isOver || random.chance(1, 2)) return;
      const node = random.chance(2, 3) ? author : Math.max(...nodes.map(({ id }) => id));
      this.#cluster.world.queue.after(random.integer(0, NEXT_STEP_US_MAX), () => strike(node));
    });
    return () => void (isOver = true);
  }

  /** Back at the worst moment: a member that knows the least may then want to lead. */
  #usurp(group: number, power: boolean): () => void {
    const members = this.#membersOf(group).filter((node) => node !== this.#cluster.leaderOf(group));
    const heal = this.cut(this.#random.pick(members) ?? 1, 'isolated');
    return () => {
      heal();
      const leader = this.#cluster.leaderOf(group);
      if (leader === undefined) return;
      const restart = this.#kill(leader, power, this.#random.integer(0, 3));
      this.#last({}, restart, this.#random.integer(300_000, 1_500_000));
    };
  }

  /** So many nodes as are there today, by chance: mostly some that vote already are among them. */
  #reconfigure(group: number, count: number): () => void {
    const line = this.#cluster.world.topology.nodes.filter(canHoldGroups);
    const voters = Array.from({ length: Math.min(count, line.length) }, () => {
      const [drawn] = line.splice(this.#random.integer(0, line.length - 1), 1);
      return drawn?.id ?? nodeId(1);
    });
    return this.#operator.insist(group, voters);
  }

  /** Whoever votes there today. */
  #membersOf(group: number): readonly number[] {
    const { incoming, outgoing } = this.#cluster.votersOf(group);
    return [...new Set([...incoming, ...outgoing])];
  }

  /** With its leader or without. */
  #majorityOf(group: number): readonly number[] {
    const members = this.#membersOf(group);
    const count = Math.floor(members.length / 2) + 1;
    const leader = this.#cluster.leaderOf(group);
    // Mostly it is spared: it then stays with what it has proposed.
    const isSpared = this.#random.chance(2, 3);
    const start = isSpared ? members.indexOf(leader ?? 0) + 1 : this.#random.integer(0, 4);
    return members.map((_, i) => members[(start + i) % members.length] ?? 1).slice(0, count);
  }

  #flapping({ target, shape, breaks, flapMs }: Extract<Fault, { kind: 'cut' }>): () => void {
    const node = this.#choose(target);
    let heal: (() => void) | undefined = this.cut(node, shape, breaks ? BREAKS_MS_MAX : Infinity);
    let isOver = false;
    const flap = (): void => {
      if (isOver) return;
      if (heal === undefined) heal = this.cut(node, shape, breaks ? BREAKS_MS_MAX : Infinity);
      else {
        heal();
        heal = undefined;
      }
      this.#cluster.world.queue.after(flapMs * 1_000, flap);
    };
    if (flapMs > 0) this.#cluster.world.queue.after(flapMs * 1_000, flap);
    return () => {
      isOver = true;
      heal?.();
    };
  }

  #cutRealm({ realm: name, breaks }: Extract<Fault, { kind: 'cut-realm' }>): (() => void) | undefined {
    const { topology } = this.#cluster.world;
    const realm = findRealm(topology, name);
    return realm && this.block(waysAroundRealm(topology, realm), breaks ? BREAKS_MS_MAX : Infinity);
  }

  /** A disk that rots while its machine is off. */
  #rot(node: number, drive: Drive, file: 'journal' | 'checkpoint'): () => void {
    this.#cluster.kill(node, true);
    drive.rot(file);
    return () => this.#cluster.start(node);
  }

  #rotCopy({ region, node, file }: Extract<Fault, { kind: 'rot-copy' }>): (() => void) | undefined {
    const drive = spareDrive(this.#cluster, region, node);
    return drive && this.#rot(node, drive, file);
  }

  #choose(target: Target): number {
    if ('node' in target) return this.#cluster.today(target.node);
    const { globals, regions, world } = this.#cluster;
    if ('realm' in target) {
      const realm = realmsOf(world.topology).find(({ name }) => name === target.realm);
      if (target.log === 'maps') return this.#choose({ primaryOf: realm?.region ?? 0 });
      const home = target.log === 'home' ? realm?.shard : undefined;
      return this.#choose({ leaderOf: home ?? shardsOf(world.topology)[0]?.number ?? 0 });
    }
    if ('leaderOf' in target) {
      return this.#cluster.leaderOf(target.leaderOf) ?? this.#random.pick([...globals.keys()]) ?? 1;
    }
    return this.#cluster.primaryOf(target.primaryOf) ?? this.#random.pick([...regions.keys()]) ?? 1;
  }
}

type DriveFault = Extract<
  Fault,
  { readonly kind: 'slow-disk' | 'hung-disk' | 'disk-error' | 'full-disk' | 'misdirected' }
>;

/**
 * How a fault of the disk begins on one drive, and what ends it.
 * `untilUs`: what can't be undone before its time ends by then.
 */
function disturbDrive(fault: DriveFault, drive: Drive, untilUs: number): () => void {
  switch (fault.kind) {
    case 'slow-disk':
      drive.syncExtraUs += fault.syncMs * 1_000;
      return () => (drive.syncExtraUs -= fault.syncMs * 1_000);
    case 'hung-disk':
      drive.hungUntilUs = untilUs;
      return () => {};
    case 'disk-error':
      drive.failsNext = fault.operation;
      return () => (drive.failsNext = undefined);
    case 'full-disk':
      drive.isFull = true;
      return () => (drive.isFull = false);
    case 'misdirected':
      drive.misdirectsNext = true;
      return () => (drive.misdirectsNext = false);
  }
}

/** What a world is started with: its topology says what each log began with, and has by now. */
type LaterCode = Pick<World, 'topology' | 'features' | 'studio' | 'drawDeed'>;

/**
 * A world that gets other code: all its processes end, and start again with that.
 * The nemesis does it, while other faults last. A node that was away comes back to the new code with its old disk.
 * Ends the world; returns what starts it again.
 */
function changeCode(
  cluster: Cluster,
  later: readonly LaterCode[],
  { to, ends }: Extract<Fault, { kind: 'new-code' }>,
): () => void {
  const { nodes } = cluster;
  const living = (): readonly number[] => nodes.filter((node) => cluster.life(node) !== undefined);
  const begun = living();
  cluster.hold();
  for (const node of begun) {
    if (ends === 'in-order') endInOrder(cluster, node);
    else cluster.kill(node, ends === 'power');
  }
  return () => {
    const impatient = living();
    for (const node of impatient) cluster.kill(node, false);
    const place = Math.min(to, later.length - 1);
    const code = later[place];
    // The next change may have come before this one ended.
    const isNewer = later.findIndex(({ features }) => features === cluster.world.features) < place;
    if (code !== undefined && isNewer) become(cluster.world, code);
    cluster.release();
    for (const node of [...begun, ...impatient]) cluster.start(cluster.today(node));
  };
}

/** The running nodes prepare for the code. Returns what makes their logs decide by it. */
function publish(cluster: Cluster, later: readonly LaterCode[], to: number): (() => void) | undefined {
  const { world } = cluster;
  const code = later[to];
  if (code === undefined) return undefined;
  const next = { features: code.features, digest: code.studio?.digest ?? '', logs: logFeaturesOf(code.topology) };
  const orderAll = (order: (live: LiveFeatures, node: WorldNode) => void): void => {
    for (const [id, node] of cluster.running()) {
      const live = world.liveCodes.get(id);
      if (live !== undefined) cluster.life(id)?.take('order', () => order(live, node));
    }
  };
  orderAll((live, node) => void (live.expect(next) && node.prepare()));
  return () => {
    if (later.findIndex(({ features }) => features === world.features) >= to) return;
    become(world, code);
    orderAll((live, node) => {
      live.want(next);
      node.become?.();
    });
  };
}

/** Machines may be others by now than the code knows of: of its topology only what stands in the logs counts. */
function become(world: World, { topology, features, studio, drawDeed }: LaterCode): void {
  const logs = [...topology.groups, ...topology.regions];
  const changed = <Plan extends { readonly number: number }>(plan: Plan): Plan => {
    const coded = logs.find(({ number }) => number === plan.number);
    // A log that was added names its first rules itself.
    return coded === undefined ? plan : { ...plan, features: coded.features, began: coded.began ?? [] };
  };
  const { groups, regions } = world.topology;
  world.topology = withZoneFeatures(
    { ...world.topology, groups: groups.map(changed), regions: regions.map(changed) },
    features,
  );
  Object.assign(world, { features, studio, drawDeed });
}

// Nodes that end in order, as at a SIGTERM: they hand over what they lead first, and are killed when that is done, or
// when whoever ended them loses patience. The nemesis ends nodes so, while other faults last.

/** Ends the node in order; returns what starts it again. */
function endInOrder(cluster: Cluster, node: number): () => void {
  const region = cluster.regions.get(node);
  if (region !== undefined) return endRegionNode(cluster, region);
  const { queue } = cluster.world;
  const host = cluster.globals.get(node);
  const end = killing(cluster, host, node);
  host?.life?.take('order', () => void host.groupLoop?.leave());
  queue.after(GLOBAL_US, end);
  return () => queue.after(GLOBAL_US, () => cluster.start(node));
}

function endRegionNode(cluster: Cluster, host: RegionHost): () => void {
  const { node, life } = host;
  const { queue } = cluster.world;
  const end = killing(cluster, host, node);
  const untilUs = queue.nowUs + REGION_US;
  host.leave();
  const look = (): void => {
    if (host.life !== life) return;
    if (!host.isPrimary || queue.nowUs >= untilUs) end();
    else queue.after(LOOK_US, look);
  };
  look();
  return () => {
    end();
    cluster.start(node);
  };
}

/** Kills the process that the node has now, if it is still that one. */
function killing(cluster: Cluster, host: GlobalHost | RegionHost | undefined, node: number): () => void {
  const life = host?.life;
  return () => {
    if (life !== undefined && host?.life === life) cluster.kill(node, false);
  };
}
