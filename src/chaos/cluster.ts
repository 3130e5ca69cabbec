// A world of real processes that a drill can break: started in a folder, broken at will, healed, ended.
//
// `run.ts` owns one. It drives the host's own supervisor, network and eyes, so that what is broken is what
// operators run. `bluemarble status` and the commands that act on nodes and links work on it meanwhile. It
// follows changes of the topology as `host/run.ts` does.
// Invariant: after `stop` no process of it is left.
import { type Child, type ChildListener, startChild } from '../adapters/node/processes/children.ts';
import { copyFolder, removeFolder } from '../adapters/node/files/drill-files.ts';
import { StartError } from '../adapters/node/start-error.ts';
import type { NodeId } from '../base/id.ts';
import { type Claim, claimWorld } from '../host/claim.ts';
import { Network } from '../host/faults/network.ts';
import { freeBasePort } from '../host/core/free-base-port.ts';
import { answerChange, askOwnNode, type GrowingWorld, isChangeQuestion } from '../host/growth/change-desk.ts';
import { LocalWorld } from '../host/growth/local-world.ts';
import type { ProcessEvent } from '../host/supervisor/node-process.ts';
import { answerOperator } from '../host/operator.ts';
import { OperationLock } from '../host/repair/changeable-world.ts';
import { type FinishableWorld, ReplacementDriver } from '../host/repair/finishing.ts';
import { beginReplacement } from '../host/repair/replacing.ts';
import type { RunPorts } from '../host/run.ts';
import { selectNodes } from '../host/faults/selectors.ts';
import { Supervisor } from '../host/supervisor/supervisor.ts';
import { type WorldView } from '../host/status/view.ts';
import { wanDelays } from '../host/faults/wan.ts';
import { pauseUntil } from '../host/core/waits.ts';
import { Watch } from '../host/status/watch.ts';
import type { WorldFile } from '../host/core/world-file.ts';
import { nodeCommand, openWorld, retiredFolder, type World } from '../host/core/world-folder.ts';
import type { Operation } from '../services/calls/operation.ts';
import { nextNodeId } from '../services/topology/growth.ts';
import { nodeName, type NodePlan, type Topology } from '../services/topology/topology.ts';
import { apart, buildShims, KernelNetwork, ownHost, type Shims } from './native-faults.ts';
import type { DrilledGroup, DrilledRegion } from './schedule.ts';
import { canHoldGroups } from '../wire/topology/node-kinds.ts';
import type { TopologyName } from '../wire/topology/topology-names.ts';
import { withSmallHub } from './stopped-hub.ts';
import { WITHOUT_EFFECTS } from '../adapters/node/processes/effect-host.ts';

export interface ClusterOptions {
  readonly folder: string;
  /** A studio's features beside the stock ones. */
  readonly file: WorldFile | undefined;
  /** Where the nodes write down what they apply; `undefined`: nowhere. */
  readonly tapFolder: string | undefined;
  /** Where the shims are built and armed; the caller removes it. */
  readonly shimsFolder: string;
  readonly basePort: number | undefined;
  readonly shards?: number | undefined;
  readonly topologyName?: TopologyName | undefined;
  readonly isWan: boolean;
  readonly stopsHub?: boolean | undefined;
  /** Links are broken by the kernel, not by the gates of the nodes. */
  readonly isKernel: boolean;
  readonly ports: Pick<RunPorts, 'clock' | 'entropy' | 'script'>;
  notify(event: ProcessEvent): void;
  /** How a replacement goes on, in words. */
  happened(text: string): void;
}

export class Cluster {
  readonly shims: Shims;
  readonly network: Network;
  /** `undefined`: the gates of the nodes break links. */
  readonly kernel: KernelNetwork | undefined;
  readonly supervisor: Supervisor;
  readonly watch: Watch;
  readonly #options: ClusterOptions;
  /** Groups in which fewer vote than hold them, or did: a change that was asked for may still be to come. */
  readonly #narrowed = new Set<string>();
  readonly #inHand = new OperationLock();
  readonly #finishing: ReplacementDriver;
  readonly #allNodes = new Map<NodeId, NodePlan>();
  readonly #local: LocalWorld;
  #isEnding = false;
  #claim: Claim | undefined;
  #nextPublish = Promise.withResolvers<void>();

  /** Makes the folder and starts nothing. Throws `StartError` for one that can't be used. */
  static async open(options: ClusterOptions): Promise<Cluster> {
    const basePort = options.basePort ?? (await freeBasePort());
    const { folder, file, ports, shards, topologyName } = options;
    const world = openWorld({ folder, file, basePort, shards, topologyName, entropy: ports.entropy });
    const planned = options.stopsHub === true ? withSmallHub(world.topology) : world.topology;
    const topology = options.isKernel ? apart(planned) : planned;
    return new Cluster({ ...world, topology }, options);
  }

  private constructor(world: World, options: ClusterOptions) {
    const { clock } = options.ports;
    const { topology } = world;
    const now = (): Topology => this.world.topology;
    this.#local = new LocalWorld(world, {
      supervisor: () => this.supervisor,
      event: (text) => options.happened(text),
      changed: () => {
        this.#noteNodes();
        this.network.retell();
      },
      emptied: () => {},
    });
    this.#noteNodes();
    this.#options = options;
    this.shims = buildShims(options.shimsFolder);
    this.kernel = options.isKernel ? new KernelNetwork(now, options.shimsFolder) : undefined;
    if (options.isWan && this.kernel?.delayAbsent !== undefined) {
      throw new StartError(`--wan with --kernel can't hold packets back (${this.kernel.delayAbsent}).`);
    }
    this.network = new Network({
      get topology() {
        return now();
      },
      base: options.isWan ? wanDelays(topology) : [],
      notify: (node, faults) => {
        if (this.kernel === undefined) this.supervisor.nodeControl(node)?.notify(faults);
        else this.kernel.notify(node, faults);
      },
    });
    this.supervisor = new Supervisor({
      topology,
      clock,
      start: ({ name }, listener) => this.#startProcess(name, listener),
      notify: (event) => {
        options.notify(event);
      },
    });
    this.watch = new Watch({
      get topology() {
        return now();
      },
      clock,
      facts: () => this.supervisor.facts,
      linkFaults: () => this.network.faults,
      inHand: () => this.#inHand.work,
      crowd: () => undefined,
    });
    this.#finishing = new ReplacementDriver(this.#changeable());
  }

  /** As it is now: a replaced node has another id. */
  get world(): World {
    return this.#local.now;
  }

  /** Of a node, also of one that was replaced: its successor bears the same. */
  nameOf(node: NodeId): string {
    return this.#allNodes.get(node)?.name ?? nodeName(this.world.topology, node);
  }

  /** Every node that the world had during the drill. */
  get allNodes(): readonly NodePlan[] {
    return [...this.#allNodes.values()];
  }

  /** The data of nodes that were replaced or drained: nobody in the world comes back to it. */
  get goneFolders(): readonly string[] {
    const gone = this.allNodes.filter(({ id }) => this.world.topology.nodes.every((node) => node.id !== id));
    return gone.map((node) => retiredFolder(this.world, node));
  }

  /** The nodes that hold groups. */
  get globals(): readonly string[] {
    return this.world.topology.nodes.filter(canHoldGroups).map(({ name }) => name);
  }

  /** The nodes that players connect to, which hold the copies of regions. */
  get gateways(): readonly string[] {
    return this.world.topology.nodes.filter(({ kind }) => kind === 'region').map(({ name }) => name);
  }

  get groups(): readonly DrilledGroup[] {
    const { topology } = this.world;
    return topology.groups.map(({ name, members }) => ({
      name,
      members: members.map((id) => nodeName(topology, id)),
    }));
  }

  get regions(): readonly DrilledRegion[] {
    const { topology } = this.world;
    return topology.regions.map(({ name, copies }) => ({
      name,
      copies: copies.map((id) => nodeName(topology, id)),
    }));
  }

  /** Starts every node; resolves when all are ready, rejects with `StartError` when one can't be. */
  async start(): Promise<void> {
    const { clock } = this.#options.ports;
    this.#claim = await claimWorld(this.world, { clock, answer: (question) => this.#answer(question) });
    await this.supervisor.start();
  }

  /** Starts a node that is down, unless it has left the world. */
  startNode(name: string): void {
    this.supervisor.nodeControl(name)?.start();
  }

  /** The kernel tells nodes apart by their hosts, so a new node needs its own there. */
  addressFor(name: string): { readonly host: string | null } {
    const { topology } = this.world;
    const known = topology.nodes.find((node) => node.name === name);
    return { host: this.kernel === undefined ? null : (known?.host ?? ownHost(nextNodeId(topology))) };
  }

  /** The world as it is now. */
  async look(recount: boolean = false): Promise<WorldView> {
    await this.watch.look(recount);
    await this.#local.learnFromNodes(this.watch.statuses);
    return this.watch.view;
  }

  /** The nodes that selectors mean at this moment; none when nobody is meant. */
  async select(selectors: readonly string[]): Promise<readonly string[]> {
    const selection = selectNodes(await this.look(), selectors);
    return selection.kind === 'nodes' ? selection.names : [];
  }

  /**
   * Tells whoever must know, by the latest look, that these nodes shall vote in the group, lead it, or be
   * primary of the region; false when nobody can be told, or when it leads already.
   */
  change(operation: Operation['kind'], of: string, nodes: readonly string[]): boolean {
    const { groups, regions, nodes: all } = this.watch.view;
    const witness = all.find((node) => canHoldGroups(node) && node.condition === 'up')?.name;
    const leader = groups.find(({ group }) => group === of)?.leader;
    const primary = regions.find(({ region }) => region === of)?.primary;
    const isSo = operation !== 'reconfigure' && nodes.some((node) => node === leader || node === primary);
    const reported = this.supervisor.nodeControl((operation === 'promote' ? witness : leader) ?? '');
    if (reported === undefined || isSo) return false;
    const ids = this.world.topology.nodes.filter(({ name }) => nodes.includes(name)).map(({ id }) => id);
    if (operation === 'reconfigure') {
      // The schedule names the first members. Only the topology may bring in others.
      const { members = [], wanted } = this.world.topology.groups.find(({ name }) => name === of) ?? {};
      if (wanted !== undefined || ids.filter((id) => members.includes(id)).length < nodes.length) return false;
      this.#narrowed.add(of);
    }
    const message: Operation = { kind: operation, group: of, nodes: ids };
    reported.notify(message);
    return true;
  }

  /**
   * Kills a node and begins to replace it for good, as an operator does it; a sentence when something is in
   * the way. Then it stays down.
   */
  async beginReplacement(name: string): Promise<string | undefined> {
    await this.supervisor.nodeControl(name)?.kill();
    return (await beginReplacement(this.#changeable(), name))?.sentence;
  }

  /** Kills a node and starts it again, with a copy of its folder kept; false when other work is in hand. */
  async keepFolder(name: string): Promise<boolean> {
    const nodeControl = this.supervisor.nodeControl(name);
    // The folder of a draining node may be renamed at any moment.
    if (this.world.topology.nodes.some((node) => node.name === name && node.isDraining === true)) return false;
    if (nodeControl === undefined || !this.#inHand.take(`${name} goes back in time`)) return false;
    await nodeControl.kill();
    copyFolder(this.#folderOf(name), this.#olderFolderOf(name));
    nodeControl.start();
    return true;
  }

  /** Kills the node and starts it in the folder that was kept. */
  async putBack(name: string): Promise<void> {
    await this.supervisor.nodeControl(name)?.kill();
    if (this.supervisor.nodeControl(name) !== undefined) copyFolder(this.#olderFolderOf(name), this.#folderOf(name));
    removeFolder(this.#olderFolderOf(name));
    this.startNode(name);
    this.#inHand.release();
  }

  /** Resolves as soon as the world is asked to take a changed file of its features. */
  publishBegins(): Promise<void> {
    return this.#nextPublish.promise;
  }

  /** Resolves when no node is being replaced any more. */
  async endReplacement(): Promise<void> {
    const { clock } = this.#options.ports;
    await pauseUntil(clock, Infinity, () => this.#inHand.work === undefined);
  }

  /** Everybody who holds a group votes in it again, once its leader can be told. */
  letAllVote(): void {
    for (const { name, members } of this.world.topology.groups) {
      if (!this.#narrowed.has(name)) continue;
      const present = this.watch.membersOf(name) ?? [];
      if (members.every((node) => present.includes(node))) continue;
      this.change(
        'reconfigure',
        name,
        members.map((id) => nodeName(this.world.topology, id)),
      );
    }
  }

  /**
   * Undoes whatever was done: everybody votes, links healed, disks and clocks right, every node running or on
   * its way.
   */
  heal(): void {
    this.letAllVote();
    this.network.heal();
    for (const { name } of this.world.topology.nodes) {
      this.shims.setDisk(name, '');
      this.shims.setClock(name, 0);
    }
    for (const { name, condition } of this.supervisor.facts) {
      const nodeControl = this.supervisor.nodeControl(name);
      nodeControl?.resume();
      if (condition === 'down') nodeControl?.start();
    }
  }

  /** Ends everything and lets the folder go. */
  async stop(): Promise<void> {
    this.#isEnding = true;
    await this.supervisor.stop();
    await this.#claim?.release();
    this.kernel?.end();
  }

  /** Ends everything at once. */
  abort(): void {
    this.#isEnding = true;
    this.supervisor.abort();
  }

  #folderOf(name: string): string {
    return `${this.world.folder}/${name}`;
  }

  #olderFolderOf(name: string): string {
    return `${this.#folderOf(name)}.older`;
  }

  #noteNodes(): void {
    for (const node of this.world.topology.nodes) this.#allNodes.set(node.id, node);
  }

  #answer(question: unknown): Promise<unknown> {
    if (isChangeQuestion(question)) return answerChange(this.#changeable(), question);
    const nodeControl = (name: string): ReturnType<Supervisor['nodeControl']> => this.supervisor.nodeControl(name);
    const { clock } = this.#options.ports;
    const counted = (): ReturnType<Watch['count']> => this.watch.count();
    const operated = { clock, view: () => this.look(), counted, nodeControl, network: this.network };
    if (typeof question !== 'object' || question === null || !('kind' in question) || question.kind !== 'publish') {
      return answerOperator(operated, question);
    }
    this.#nextPublish.resolve();
    this.#nextPublish = Promise.withResolvers<void>();
    return answerOperator({ ...operated, changeable: this.#changeable() }, question);
  }

  #changeable(): FinishableWorld & GrowingWorld {
    return {
      clock: this.#options.ports.clock,
      topology: () => this.world.topology,
      view: async () => {
        const view = await this.look();
        this.#finishing.goOn();
        return view;
      },
      latest: () => this.watch,
      membersOf: (group) => this.watch.membersOf(group),
      nodeControl: (name) => this.supervisor.nodeControl(name),
      adopt: (topology) => this.#local.home.publish(topology),
      learn: (topology) => this.#local.learner.learn(topology),
      changeTopology: (change, by) => askOwnNode(this.#changeable(), change, this.watch.view, { by }),
      home: this.#local.home,
      event: (text) => this.#options.happened(text),
      inHand: this.#inHand,
      isEnding: () => this.#isEnding,
    };
  }

  #startProcess(name: string, listener: ChildListener): Child {
    const { ports, tapFolder } = this.#options;
    const tap = tapFolder === undefined ? [] : ['--tap', tapFolder];
    const child = startChild(
      {
        script: ports.script,
        args: [...nodeCommand(this.world, name), ...tap],
        stderrFile: `${this.world.folder}/${name}.stderr`,
        environment: { ...this.shims.environmentOf(name), ...WITHOUT_EFFECTS },
      },
      listener,
    );
    const faults = this.network.reportedAtStart(name);
    if (faults === undefined) return child;
    if (this.kernel === undefined) child.notify(faults);
    else this.kernel.notify(name, faults);
    return child;
  }
}
