// The whole seed world in one process: nine nodes as shipped, on links and disks in memory.
import assert from 'node:assert/strict';

import { type NodeId, nodeId } from '../../src/base/id.ts';
import { Checkpoints } from '../../src/runtime/checkpoints.ts';
import type { CopyStorage } from '../../src/runtime/copy-journal.ts';
import { Journal } from '../../src/runtime/journal.ts';
import { isOfStore } from '../../src/services/calls/group-calls.ts';
import type { NodeProbe } from '../../src/services/node-probe.ts';
import type { NodePorts } from '../../src/services/core/node-role.ts';
import { startWorldNode, type WorldNode } from '../../src/services/node.ts';
import type { StudioCode } from '../../src/services/topology/log-rules.ts';
import { withOwnFeatures } from '../../src/services/topology/own-features.ts';
import { seedTopology, type Topology } from '../../src/services/topology/topology.ts';
import { NodeFolders } from '../../src/sim/cluster/node-folders.ts';
import { VirtualDisk } from '../../src/sim/machine/disk.ts';
import { catalogueOf, setupOf } from '../../src/world/core/world-setup.ts';
import { stockFeatures, worldFeatures } from '../../src/presets/registry.ts';
import type { Feature } from '../../src/world/core/feature.ts';
import { openCopyStorage } from './copy-storage.ts';
import { bornIn } from './incarnations.ts';
import { MemoryNetwork } from './memory-peers.ts';
import { type LogLine, memoryLogger, plainSecrets, TestLink } from './tiny-world.ts';
import { VirtualClock } from './virtual-clock.ts';

/** The node of region `eu`. */
export const REGION: NodeId = nodeId(8);

export interface Entered {
  readonly link: TestLink;
  readonly session: number;
  readonly player: number;
}

export class SeedWorld {
  readonly clock: VirtualClock = new VirtualClock();
  readonly network: MemoryNetwork = new MemoryNetwork(this.clock);
  readonly topology: Topology;
  /** What nodes are started with from now on; a studio's code where it changes. */
  features: readonly Feature[];
  studio: StudioCode | undefined;
  /** Whether nodes are started one by one, and may differ in what they know. */
  isApart = false;
  readonly disks: Map<NodeId, VirtualDisk> = new Map();
  /** The simulator's nodes keep the same. */
  readonly folders: NodeFolders = new NodeFolders();
  /** By node and region. */
  readonly copyDisks: Map<string, VirtualDisk> = new Map();
  readonly nodes: Map<NodeId, WorldNode> = new Map();
  /** How full the heap of a node is. */
  readonly heapPercents: Map<NodeId, number> = new Map();
  /** How far the wall clock of a node is ahead. */
  readonly aheadMs: Map<NodeId, number> = new Map();
  readonly failures: unknown[] = [];
  readonly lines: LogLine[] = [];
  readonly #portsOf: ((id: NodeId) => Partial<NodePorts>) | undefined;
  #seed = 0;
  /** Only a world whose own features need the store pays for its gossip. */
  readonly #hasStore: boolean;

  /** `tuned`: what its topology says besides. `own`: features of a studio's; `studio`: its code, where nodes get it one by one. */
  constructor(
    tuned: Partial<Topology> = {},
    own: readonly Feature[] = [],
    studio?: StudioCode,
    portsOf?: (id: NodeId) => Partial<NodePorts>,
  ) {
    this.#portsOf = portsOf;
    this.topology = withOwnFeatures({ ...seedTopology({ world: 'seed' }), ...tuned }, own);
    const hasOtherVersions = catalogueOf(own) !== undefined || setupOf(own)?.stock.includes('wilds') === true;
    this.features = hasOtherVersions ? worldFeatures(own) : [...stockFeatures, ...own];
    this.studio = studio;
    this.#hasStore = own.some((feature) => isOfStore({ feature }));
    this.isApart = studio !== undefined;
    for (const { id } of this.topology.nodes) this.start(id);
  }

  /** `topology`: as it is by now, where nodes were replaced. */
  start(id: NodeId, topology: Topology = this.topology): void {
    const logger = memoryLogger();
    const disk = this.disks.get(id)?.killed() ?? new VirtualDisk();
    this.disks.set(id, disk);
    const node = startWorldNode(
      {
        topology,
        features: this.features,
        studio: this.studio,
        isApart: this.isApart,
        node: id,
        ports: {
          clock: {
            monotonicMs: () => this.clock.monotonicMs(),
            wallMs: () => this.clock.wallMs() + (this.aheadMs.get(id) ?? 0),
            wakeAt: (atMs, wake) => this.clock.wakeAt(atMs, wake),
            defer: (run) => this.clock.defer(run),
          },
          entropy: { bytes: (count) => new Uint8Array(count).fill(++this.#seed) },
          logger: {
            log: (level, event, facts) => {
              this.lines.push({ level, event, facts });
              logger.log(level, event, facts);
            },
          },
          peers: this.network.join(id),
          incarnations: bornIn(topology, id, ++this.#seed, this.folders.incarnationsOf(id)),
          secrets: plainSecrets(),
          machine: {
            pid: id,
            residentBytes: () => 1,
            heap: () => ({ liveBytes: this.heapPercents.get(id) ?? 1, limitBytes: 100 }),
          },
          openStorage: () => ({ ...Journal.open(disk), checkpoints: new Checkpoints(disk) }),
          openCopy: (region) => this.#openCopy(`${id}/${region}`),
          ...(this.#hasStore ? { openStore: () => this.#openCopy(`${id}/store`) } : {}),
          setCopyAside: (region) => this.copyDisks.delete(`${id}/${region}`),
          setStoreAside: () => this.copyDisks.delete(`${id}/store`),
          loadLand: () => () => true,
          parcelOf: () => '8a2a1072b59ffff',
          fail: (cause) => this.failures.push(cause),
          ...this.#portsOf?.(id),
        },
      },
      '1.2.3',
      this.probe(),
    );
    this.nodes.set(id, node);
  }

  protected probe(): NodeProbe {
    return {};
  }

  #openCopy(place: string): CopyStorage {
    const disk = this.copyDisks.get(place)?.killed() ?? new VirtualDisk();
    this.copyDisks.set(place, disk);
    return openCopyStorage(disk);
  }

  node(id: NodeId): WorldNode {
    const node = this.nodes.get(id);
    assert.ok(node !== undefined);
    return node;
  }

  /** A node ends in order; its links are gone. */
  async stop(id: NodeId): Promise<void> {
    const stopped = this.node(id).stop();
    await this.clock.live(500);
    await stopped;
    this.nodes.delete(id);
    for (const other of this.nodes.keys()) this.network.cut(id, other);
  }

  /** Who leads a group, by its own account. */
  leaderOf(group: string): NodeId | undefined {
    const leads = [...this.nodes].find(([, node]) =>
      node.status().groups.some((status) => status.group === group && status.role === 'leader'),
    );
    return leads?.[0];
  }

  async ready(): Promise<void> {
    this.clock.advance(2_000);
    await this.clock.live(1);
    assert.ok([...this.nodes.values()].every((node) => node.isReady()));
  }

  player(name: string, at: NodeId = REGION): Promise<Entered> {
    return this.#enter(at, 'account.register', name);
  }

  /** Whoever was a player before has another link. */
  logIn(name: string, at: NodeId = REGION): Promise<Entered> {
    return this.#enter(at, 'account.logIn', name);
  }

  /** A link whose player hasn't logged in. */
  link(at: NodeId = REGION): TestLink {
    const { players } = this.node(at);
    assert.ok(players !== undefined);
    const link = new TestLink(1, { clock: this.clock, players });
    players.opened(link);
    return link;
  }

  async #enter(at: NodeId, call: string, name: string): Promise<Entered> {
    const link = this.link(at);
    const who = { name, password: 'long enough' };
    const outcome = await link.call(
      call,
      who,
      call === 'account.register' ? `sixteen or more characters: ${name}` : undefined,
    );
    assert.equal(outcome['kind'], 'done');
    const { session, player } = outcome['value'] as Entered;
    return { link, session, player };
  }
}
