// The machine of a region node in a simulated world: its disks, and the shipped node that runs on it.
//
// `cluster.ts` owns it. Each copy of a region has a disk of its own. A test's players connect to the node's gateway. The
// simulator's own players ask behind it, because their answers are compared with the logs byte by byte.
import type { NodeId, PlayerId } from '../../base/id.ts';
import type { StateMachine } from '../../protocols/state-machine.ts';
import { Checkpoints } from '../../runtime/checkpoints.ts';
import { COPY_CHECKPOINTS_KEPT, type CopyStorage } from '../../runtime/copy-journal.ts';
import { Journal } from '../../runtime/journal.ts';
import type { Clock } from '../../runtime/ports.ts';
import type { ReplicaSet } from '../../runtime/replica-set.ts';
import type { RegionalAsk } from '../../services/calls/region-calls.ts';
import type { Ask, RouteAnswer } from '../../services/calls/route.ts';
import type { Visits } from '../../services/gateway/visits.ts';
import type { ProbedRegionParts, RegionProbe } from '../../services/node-probe.ts';
import type { WorldNode } from '../../services/node.ts';
import type { CopiedSpace } from '../../services/regions/region-copies.ts';
import type { Spaces } from '../../services/space/spaces.ts';
import { holdersOf } from '../../services/topology/growth.ts';
import type { RegionPlan, Topology } from '../../services/topology/topology.ts';
import { encodePeerMessage, type PeerMessage } from '../../wire/peers/peer.ts';
import type { PlacedRegion } from '../../wire/topology/placement.ts';
import type { StoreStatus } from '../../wire/status/status.ts';
import type { SanctionList } from '../../world/core/sanctions.ts';
import type { SpaceRules } from '../../world/space-rules.ts';
import { Drive } from '../machine/drive.ts';
import type { VirtualProcess } from '../machine/process.ts';
import { goingOn } from './copied-state.ts';
import { looseSpaces } from './loose-spaces.ts';
import type { World } from './setting.ts';
import { type HostedParts, topologyOfNodes } from './shipped-node.ts';
import { StoreHost } from './store-host.ts';

/** A call of a region, as the gateway takes it from a player. */
export type RegionalCall = Pick<RegionalAsk, 'frame' | 'player' | 'seen' | 'body'> & {
  readonly name: string;
};

export class RegionHost {
  readonly node: number;
  life: VirtualProcess | undefined;
  losesPower = false;
  isRefused = false;
  /** By the number of the region; none where regions do not live. */
  readonly drives: Map<number, Drive> = new Map();
  /** Where features without one order live. */
  readonly store: StoreHost | undefined;
  /** The states of its copies, by region, as its last process had them. */
  readonly machines: Map<number, StateMachine> = new Map();
  /** By the number of the region. */
  readonly spaceRules: Map<number, SpaceRules> = new Map();
  /** The node that its process runs. */
  running: WorldNode | undefined;
  readonly #world: World;
  /** The number of each region that has a drive here, by name. */
  readonly #numbers = new Map<string, number>();
  /** The regions that the topology has taken away from this node. It may set their folders aside. */
  readonly #left = new Set<number>();
  #parts: ProbedRegionParts | undefined;
  /** The latest answer to one of the gateway's calls, in bytes. */
  #heard: readonly [answer: RouteAnswer, log: number] | undefined;
  /** A drawn player has no position, so they stand in the region that their call names. */
  #callersRegion: string | undefined;

  constructor(world: World, node: number) {
    this.#world = world;
    this.node = node;
    this.adopt(topologyOfNodes(world));
    const { storeInvariants } = world;
    this.store = storeInvariants && new StoreHost(world, node, storeInvariants);
  }

  /** The node has a later topology, and is about to open and close copies. */
  adopt(topology: Topology): void {
    const held = topology.regions.filter((plan) => holdersOf(plan).some((id) => id === this.node));
    for (const number of this.drives.keys()) if (held.every((plan) => plan.number !== number)) this.#left.add(number);
    for (const plan of held) if (!this.drives.has(plan.number)) this.#addDrive(plan);
    this.store?.adopt(topology);
  }

  /** `undefined` in runs where nobody walks. */
  get spaces(): Spaces | undefined {
    return this.#world.plan.motion && this.#parts?.spaces;
  }

  get storeStatus(): StoreStatus | undefined {
    return this.#parts?.store.status();
  }

  /** The sanctions that its gateway knows, or `undefined` if it knows none. */
  get sanctions(): SanctionList | undefined {
    return this.#parts?.gateway.parts.sanctions.list;
  }

  /** The copies that its process holds. */
  get sets(): ReadonlyMap<number, ReplicaSet> {
    return this.#parts?.copies.sets ?? new Map<number, ReplicaSet>();
  }

  /** Returns the latest that the node has heard of a region's primary. */
  placed(region: number): PlacedRegion | undefined {
    return this.#parts?.appointments.region(region);
  }

  /** By what it was told last. */
  get isPrimary(): boolean {
    return [...this.drives.keys()].some((region) => this.placed(region)?.primary === this.node);
  }

  /** Hands over what it is primary of, where another copy can have it. */
  leave(): void {
    this.life?.take('order', () => void this.#parts?.appointments.leave());
  }

  partsFor(life: VirtualProcess): HostedParts {
    return {
      disks: {
        openCopy: (name) => this.#openCopy(life, name),
        setCopyAside: (name) => this.#setCopyAside(name),
        ...this.store?.ports(life),
      },
      probe: {
        region: this.#probe(life),
        received: (from, message) => this.#received(from, message),
      },
    };
  }

  /** What a player's link brings about where he is; without a process, nothing ever happens. */
  walk(step: (spaces: Spaces) => void): void {
    this.life?.take('order', () => {
      const { spaces } = this;
      if (spaces === undefined) return;
      this.#world.spaceInvariants.touched(this.node);
      step(spaces);
    });
  }

  /** Whom the gateway tells of its players; without a process, nobody. */
  visits(notify: (visits: Visits) => void): void {
    const visits = this.#parts?.gateway.parts.visits;
    if (visits !== undefined) this.life?.take('order', () => notify(visits));
  }

  /** Asks a group; without a process, nobody ever answers. */
  ask(ask: Ask): void {
    this.life?.take('order', () => this.#parts?.route.ask(ask));
  }

  /** Asks a region as a player's frame does; `settle` is told what came back in bytes. */
  askRegion(call: RegionalCall, settle: (answer: RouteAnswer, log: number) => void): void {
    this.life?.take('order', () => {
      const { calls, regional } = this.#parts?.gateway.parts ?? {};
      const found = calls?.find(call.name);
      if (found === undefined) return;
      this.#callersRegion = call.frame.region;
      regional?.ask({
        ...call,
        call: found,
        settle: (outcome) => {
          if (this.#heard === undefined) return;
          const [answer, log] = this.#heard;
          // The gateway may have given up following the call from zone to zone.
          settle(outcome.kind === 'unavailable' || outcome.kind === 'uncertain' ? outcome : answer, log);
        },
      });
      this.#callersRegion = undefined;
    });
  }

  ended(power: boolean, cause: unknown): void {
    this.running = undefined;
    this.#parts = undefined;
    for (const drive of this.drives.values()) drive.ended(power, cause);
    this.store?.ended(power, cause);
  }

  /** A gateway has nothing to die of but the disks of its copies. */
  mayEndBy(cause: unknown): boolean {
    const drives = [...this.drives.values(), ...(this.store === undefined ? [] : [this.store.drive])];
    return drives.some((drive) => drive.mayEndBy(cause));
  }

  #probe(life: VirtualProcess): RegionProbe {
    const { plan, standsIn } = this.#world;
    const { motion, regions } = plan;
    const limits = regions && { ...regions, pieceMs: 0 };
    return {
      copies: { limits, watched: (region, machine, space) => this.#watched(region, machine, space) },
      store: { limits, watched: (states) => this.store?.opens(states) },
      spaces: (options, peers) =>
        motion ? looseSpaces(this.#world, options, { life, peers, links: motion.links }) : options,
      copiedSpace: (space) => this.#copiedSpace(space),
      standsIn: (player) => this.#callersRegion ?? standsIn?.(player),
      whereabouts: this.#world.virtualSpace,
      playersPerCore: () => this.#world.playersPerCore,
      gatewayClock: plan.hasOneClock === true ? jumpingClock(life.clock) : undefined,
      answered: (...heard) => void (this.#heard = heard),
      opened: (parts) => this.#opened(parts),
    };
  }

  #watched(region: RegionPlan, machine: StateMachine, space: SpaceRules): StateMachine {
    const { copied, regionInvariants, record, dice, topology } = this.#world;
    const drawing = dice?.watched(region.number, machine) ?? machine;
    const recorded = record?.watched(region.number, drawing) ?? drawing;
    const going = goingOn(recorded, region.number, copied, topology);
    const watched = regionInvariants.watched(this.node, region, going);
    this.machines.set(region.number, watched);
    this.spaceRules.set(region.number, space);
    return watched;
  }

  /** Rules see the node's own space, unless a studio's test says where its players stand. */
  #copiedSpace(space: CopiedSpace): CopiedSpace {
    const { thingInvariants, virtualSpace } = this.#world;
    const isHere = (region: number, player: PlayerId): boolean =>
      this.spaces?.residentsOf(region)?.has(player) === true;
    return thingInvariants?.watched(space, isHere) ?? virtualSpace ?? space;
  }

  #opened(parts: ProbedRegionParts): void {
    const { regionInvariants, spaceInvariants } = this.#world;
    this.#parts = parts;
    this.store?.opened(parts.store);
    regionInvariants.lives(this.node, this.sets);
    if (this.spaces !== undefined) spaceInvariants.lives(this.node, this.spaces);
  }

  #received(from: NodeId, message: PeerMessage): void {
    const { notified, regionInvariants, spaceInvariants } = this.#world;
    // The network reports all other frames when they leave. Frames of a node to itself pass no link.
    if (from === this.node) regionInvariants.sent(from, from, encodePeerMessage(message));
    if (message.kind === 'notice') notified?.(this.node, message);
    // Notices and the answers of the global nodes may name another primary.
    if (['space', 'notice', 'answer'].includes(message.kind)) spaceInvariants.touched(this.node);
    if (message.kind === 'space') spaceInvariants.heard(this.node, from, message.region, message.body);
  }

  #openCopy(life: VirtualProcess, name: string): CopyStorage {
    const { plan, regionInvariants } = this.#world;
    const [number, drive] = this.#driveOf(name);
    this.#left.delete(number);
    const disk = drive.attach(life);
    const { journal, recovered } = Journal.open(disk, { segmentBytes: plan.segmentBytes });
    const { machineDied, isDamaged } = drive;
    const found = recovered.get(number);
    regionInvariants.recovered(this.node, number, { found, machineDied, isDamaged });
    drive.wasRead();
    const checkpoints = new Checkpoints(disk, { keep: COPY_CHECKPOINTS_KEPT });
    return { disk, journal, recovered, checkpoints };
  }

  #setCopyAside(name: string): void {
    const { note, regionInvariants, verdicts } = this.#world;
    if (!this.#numbers.has(name)) return;
    const [number, drive] = this.#driveOf(name);
    if (!this.#left.has(number)) {
      note?.(this.node, `sets its copy of ${name} aside as damaged`);
      if (!drive.isDamaged) verdicts.broken('FORGET', `${name} at ${this.node}: an undamaged copy is set aside`);
    }
    this.machines.delete(number);
    drive.wipe();
    const history = regionInvariants.histories.get(number);
    if (this.#left.has(number)) history?.leaves(this.node);
    else history?.loses(this.node);
  }

  #addDrive({ name: region, number }: RegionPlan): void {
    const world = this.#world;
    const random = world.random.split(`host ${this.node}`).split(`drive ${number}`);
    const durable = (name: string, bytes: Uint8Array): void =>
      world.regionInvariants.durable(this.node, number, { name, bytes });
    this.#numbers.set(region, number);
    this.drives.set(number, new Drive({ ...world, random, durable }));
  }

  #driveOf(name: string): readonly [number, Drive] {
    const number = this.#numbers.get(name) ?? 0;
    return [number, this.drives.get(number) as Drive];
  }
}

/** A test makes the wall clock jump. Rate limits and the wait for a player who has left must count that time, too. */
function jumpingClock(clock: Clock): Clock {
  return {
    ...clock,
    monotonicMs: () => clock.wallMs(),
    wakeAt: (atMs, wake) => clock.wakeAt(clock.monotonicMs() + atMs - clock.wallMs(), wake),
  };
}
