// Holds the world as this machine knows it, saves each change, and keeps the local processes in step with the topology.
//
// `run.ts` has one. Topologies arrive from local nodes, from other machines and with the answers to changes.
// 1. A topology is on disk before any process starts or stops for it. The next start finishes what was cut off.
// 2. The saved revision never falls.
// 3. The folder of a node that has left is renamed, and never deleted.
import { HUNG_UP } from '../../adapters/node/http/machine-server.ts';
import { isDrained } from '../../services/changes/unfinished-changes.ts';
import { withHistory } from '../../services/topology/lineage.ts';
import type { Topology } from '../../services/topology/topology.ts';
import { TopologyAdopter } from '../joining/catching-up.ts';
import { nodesHere, withKeptTopologies } from '../core/logged-topology.ts';
import type { Machines } from '../machines/machines.ts';
import type { WorldHome } from '../repair/changeable-world.ts';
import type { Statuses } from '../status/awaited-members.ts';
import type { Supervisor } from '../supervisor/supervisor.ts';
import { isHere, leftInPlace, saveWorld, retiredFolder, setNodeAside, type World } from '../core/world-folder.ts';

export const ALL_DRAINED =
  'All nodes of this machine have left the world, which runs on without it. You can switch the machine off.';

export interface LocalWorldOptions {
  supervisor(): Supervisor;
  event(text: string): void;
  /** The world has other nodes now. */
  changed(): void;
  /** Resolves when the local nodes have their certificates. */
  certify?(): Promise<void>;
  /** The topology has no node on this machine any more. */
  emptied(): void;
}

export class LocalWorld {
  readonly learner: TopologyAdopter = new TopologyAdopter({
    topology: () => this.#world.topology,
    adopt: (topology) => this.#save(topology),
  });
  readonly #o: LocalWorldOptions;
  #world: World;
  #following: Promise<void> = Promise.resolve();
  /** Whether the processes still have to follow the saved topology. */
  #isBehind = false;

  constructor(world: World, options: LocalWorldOptions) {
    this.#world = world;
    this.#o = options;
  }

  get now(): World {
    return this.#world;
  }

  get home(): WorldHome {
    return {
      folder: this.#world.folder,
      nodeControl: (name) => this.#o.supervisor().nodeControl(name),
      world: () => this.#world,
      publish: (topology, code) => this.#save(topology, code),
    };
  }

  /** It's `true` once no local node holds anything. Nobody can cancel their drain then. */
  get isDrained(): boolean {
    const { topology } = this.#world;
    return topology.nodes.every((node) => !isHere(this.#world, node.name) || isDrained(topology, node));
  }

  /** The others stop trusting a machine that has left. It then can't learn that topology over a new connection. */
  endIfShutOut(machines: Pick<Machines, 'whySilent'> | undefined): void {
    const isShutOut = this.#world.topology.nodes.some(({ host }) => machines?.whySilent(host) === HUNG_UP);
    if (isShutOut && this.isDrained) this.#queue(() => this.#leave());
  }

  /** Takes over the topology of a local node that reports a later one. */
  async learnFromNodes(statuses: Statuses): Promise<void> {
    if (this.#isBehind) this.#followLater();
    const { revision = 0 } = this.#world.topology;
    const isAhead = [...statuses].some(
      ([name, status]) => isHere(this.#world, name) && (status.revision ?? 0) > revision,
    );
    if (isAhead) await this.learner.learn(withKeptTopologies(this.#world).topology);
  }

  #save(given: Topology, code?: Parameters<WorldHome['publish']>[1]): void {
    const before = this.#world;
    const topology = withLatestRevision(given, before.topology);
    const isNewTopology = !haveSameNodes(topology, before.topology);
    const world = { ...before, ...code, topology, here: isNewTopology ? nodesHere(before, topology) : before.here };
    saveWorld(world);
    this.#world = world;
    if (!isNewTopology) return;
    this.#o.changed();
    this.#followLater();
  }

  #followLater(): void {
    this.#isBehind = false;
    this.#queue(() => this.#follow());
  }

  #queue(step: () => Promise<void>): void {
    this.#following = this.#following.then(step).catch((cause: unknown) => {
      this.#isBehind = true;
      this.#o.event(`this machine can't follow the topology, and tries again: ${String(cause)}`);
    });
  }

  async #follow(): Promise<void> {
    const supervisor = this.#o.supervisor();
    const world = this.#world;
    if (this.#o.certify !== undefined) await this.#o.certify();
    const { topology } = world;
    const plans = topology.nodes.filter((node) => isHere(world, node.name) && !isDrained(topology, node));
    await supervisor.keepOnly(plans);
    // The step for a later topology waits behind this one.
    if (!haveSameNodes(this.#world.topology, topology)) return;
    this.#setAside(world);
    supervisor.add(plans);
    if (world.here?.length === 0) this.#o.emptied();
  }

  /** Ends as if the topology without the drained nodes had arrived. Only the log may write that topology. */
  async #leave(): Promise<void> {
    if (!this.isDrained) return;
    const world = this.#world;
    await this.#o.supervisor().keepOnly([]);
    const { nodes, retired = [] } = world.topology;
    const drained = nodes.filter(({ name }) => isHere(world, name)).map(({ id }) => id);
    this.#setAside({ ...world, topology: { ...world.topology, retired: [...retired, ...drained] } });
    this.#o.emptied();
  }

  #setAside(world: World): void {
    for (const node of leftInPlace(world)) {
      setNodeAside(world, node);
      this.#o.event(
        `${node.name} (ID ${node.id}) has left the world. Its data is kept in ${retiredFolder(world, node)}`,
      );
    }
  }
}

/** A publish plans its features on one topology, and may save them after a later topology has arrived. */
function withLatestRevision(given: Topology, saved: Topology): Topology {
  const { revision } = saved;
  if (revision === undefined || (given.revision ?? 0) >= revision) return given;
  return { ...withHistory(saved, given), revision };
}

/** A replacement without the log brings a new node, but no new revision. */
function haveSameNodes(one: Topology, other: Topology): boolean {
  return one.revision === other.revision && one.retired?.length === other.retired?.length;
}
