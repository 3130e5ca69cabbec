// A whole world in one process, whose features change while players are in it: what `bluemarble dev` runs.
//
// `development.ts` opens one, and hands it each saved file. The nodes are the shipped ones, on the disk of `dev-folder.ts` and
// with links in memory. A saved file reaches each log as a changed file reaches any world: by a `rules.change`, which hands the
// rows over.
// 1. A file that a log refuses changes nothing: all logs are decided by the one before again.
// 2. The nodes run on, whatever a file changes, and players stay connected.
import { StartError } from '../adapters/node/start-error.ts';
import { invariant } from '../base/errors.ts';
import type { NodeId } from '../base/id.ts';
import { takeReachedLimits } from '../base/reached-limits.ts';
import { openFailedCalls } from '../adapters/node/files/failed-calls.ts';
import { overdueFile } from '../adapters/node/files/overdue-file.ts';
import { openIssuers } from '../adapters/issuers/open-issuers.ts';
import { changeInPlace } from '../host/publish/publishing.ts';
import type { WorldFile } from '../host/core/world-file.ts';
import { pauseFor } from '../runtime/in-pieces.ts';
import type { Clock, Entropy, Issuers, Logger, PeerListener, Peers } from '../runtime/ports.ts';
import type { NodePorts } from '../services/core/node-role.ts';
import { markUpgraded } from '../host/core/world-format.ts';
import { formerEngines } from '../host/core/former-engines.ts';
import { startWorldNode, type WorldNode } from '../services/node.ts';
import { isOfRules } from '../services/core/open-rules.ts';
import { Incarnations } from '../services/topology/incarnations.ts';
import { withAllFeatures } from '../presets/world-topology.ts';
import { SavedCode } from '../services/topology/saved-code.ts';
import { logFeaturesOf, type NodePlan, type Topology } from '../services/topology/topology.ts';
import { findOtherVersion, worldFeatures } from '../presets/registry.ts';
import type { Fault } from '../world/core/entry-work.ts';
import type { LostValues } from '../world/tables/renaming.ts';
import { unnamedLosses } from '../presets/changes/unnamed-losses.ts';
import { contentOf, type DevFolder, devTopology, type Save } from './dev-folder.ts';

const LOOK_MS = 5;

export interface DevWorldOptions extends Pick<NodePorts, 'secrets' | 'effects' | 'loadLand' | 'parcelOf' | 'fail'> {
  readonly clock: Clock;
  readonly entropy: Entropy;
  readonly version: string;
  readonly basePort: number;
  readonly folder: DevFolder;
  /** Gets each exception of a studio's code. `keep` lets `bluemarble replay` find a call that has no entry. */
  threw(fault: Fault, keep?: () => void): void;
  /** Gets each line that a rule prints, and a line for each mail. */
  printed?(line: string): void;
  /** Gets the sentence about a limit that has dropped or cut something. */
  reachedLimit?(text: string): void;
}

export class DevWorld {
  readonly #o: DevWorldOptions;
  readonly #links: ProcessLinks;
  readonly #code: SavedCode;
  readonly #issuers: Issuers;
  readonly #nodes = new Map<NodeId, WorldNode>();
  /** The contents of all files that were in force in this run: an author may take a change back. */
  readonly #former = new Set<string>();
  #inForce: Save | undefined;
  /** The logs have found these losses since the last save began. */
  #lost: LostValues[] = [];

  constructor(options: DevWorldOptions) {
    this.#o = options;
    this.#links = new ProcessLinks(options.clock);
    this.#issuers = openIssuers(options);
    this.#code = new SavedCode(findOtherVersion, (digest) => worldFeatures(options.folder.featuresOf(digest)));
  }

  /** As it is by now; nodes of the first one stay. */
  get topology(): Topology {
    return this.#inForce?.topology ?? devTopology(this.#o.basePort);
  }

  /** Once the world has begun. */
  node(id: NodeId): WorldNode {
    const node = this.#nodes.get(id);
    invariant(node !== undefined, `node ${id} runs`);
    return node;
  }

  /** How many players are connected. */
  get connected(): number {
    return [...this.#nodes.values()].reduce((sum, node) => sum + (node.status().gateway?.connections ?? 0), 0);
  }

  /**
   * Goes on with the world of the folder, or begins it with this file. False where the file is another than ran last: the
   * world goes by that one until it takes the file. Throws `StartError` where it can't begin with it.
   */
  async begin(read: WorldFile | undefined): Promise<boolean> {
    const { folder } = this.#o;
    const file = read && folder.named(read);
    const last = folder.lastFile();
    const isLast = last === undefined || last.digest === file?.digest;
    const first = isLast ? file : last;
    if (first === undefined) throw new StartError('There is no world yet, and no file to begin it with.');
    const save = this.#changeTo(first, false);
    // Whatever ends the process from here on, the next run knows by which code the logs began.
    folder.keep(save);
    this.#code.want(first.digest);
    this.#start(save);
    await this.#settled();
    this.#inForce = save;
    this.#former.add(contentOf(first));
    markUpgraded(folder.path);
    return isLast;
  }

  /**
   * Resolves once all logs are decided by the file. Rejects with `StartError` where the world can't have it, and goes on as it
   * was. One at a time.
   */
  async take(read: WorldFile): Promise<void> {
    const before = this.#inForce;
    const isWayBack = this.#former.has(contentOf(read));
    const save = this.#changeTo(this.#o.folder.named(read), isWayBack);
    if (before !== undefined && !isWayBack) await this.#refuseLosses(before, save);
    await this.#decideBy(save);
    const why = this.#code.refusal;
    if (why === undefined || before === undefined) {
      this.#switchGateways(save);
      this.#former.add(contentOf(read));
      return this.#o.folder.keep(save);
    }
    // Gateways have kept the previous calls, so players don't notice the refused file.
    await this.#decideBy(before);
    this.#switchGateways(before);
    throw new StartError(why);
  }

  /** Whatever is under way comes to nothing. */
  async stop(): Promise<void> {
    const nodes = [...this.#nodes.values()];
    this.#nodes.clear();
    for (const node of nodes) node.worldEnds();
    await Promise.all(nodes.map((node) => node.stop()));
  }

  /** Throws `StartError` for what the world can't have. */
  #changeTo(file: WorldFile, wasInForce: boolean): Save {
    this.#code.keep(file.digest, worldFeatures(file.features));
    const {
      folder: { world },
      basePort,
    } = this.#o;
    if (world === undefined)
      return { file, topology: withAllFeatures(devTopology(basePort, file.features), file.features) };
    // Another topology for each save: it shows pages that there are other calls.
    return { file, topology: { ...changeInPlace(world, file, wasInForce).topology } };
  }

  /** Throws `StartError` if the save lacks a column that has values. The logs count them while they prepare for it. */
  async #refuseLosses(before: Save, { file, topology }: Save): Promise<void> {
    this.#lost = [];
    this.#code.expect(file.digest, logFeaturesOf(topology));
    await Promise.all(Array.from(this.#nodes.values(), (node) => node.prepare()));
    const refusal = unnamedLosses(this.#lost, before.file.features, file);
    if (refusal === undefined) return;
    this.#code.expect(before.file.digest, logFeaturesOf(before.topology));
    throw new StartError(refusal);
  }

  /** Resolves once all logs have the rules of this save, or one has refused them. */
  async #decideBy(save: Save): Promise<void> {
    const { digest } = save.file;
    const next = { features: this.#code.featuresOf(digest), digest, logs: logFeaturesOf(save.topology) };
    // What was asked before would reach logs that read it by the next code.
    await Promise.all(Array.from(this.#nodes.values(), (node) => node.hold?.(next)));
    this.#code.want(digest, next.logs);
    await this.#settled();
  }

  #switchGateways(save: Save): void {
    this.#inForce = save;
    for (const node of this.#nodes.values()) node.become?.();
  }

  #start({ topology, file }: Save): void {
    const studio = {
      ...this.#code.begin((lost) => this.#lost.push(...lost)),
      engines: formerEngines(this.#o.folder.path, file.digest),
      logIns: (digest: string) => this.#o.folder.logInsOf(digest),
      skips: () => this.#o.folder.skips(),
    };
    const features = this.#code.featuresOf(file.digest);
    for (const plan of topology.nodes) {
      const given = { topology, features, studio, node: plan.id, ports: this.#portsOf(plan, topology) };
      // The node's log has a call only once in ten seconds, which is too seldom for somebody who has just changed it.
      const threw = (fault: Fault): void =>
        this.#o.threw(fault, () => fault.place && given.ports.keepFailedCall?.(fault.place));
      this.#nodes.set(plan.id, startWorldNode(given, this.#o.version, { threw, printed: this.#o.printed }));
    }
  }

  /** All logs have leaders and the rules that they are to have, or one has refused them. */
  async #settled(): Promise<void> {
    const { clock } = this.#o;
    const isSettled = (node: WorldNode): boolean => node.isReady() && !node.status().troubles.some(isOfRules);
    while (this.#code.refusal === undefined && ![...this.#nodes.values()].every(isSettled)) {
      await pauseFor(clock, LOOK_MS);
    }
  }

  #portsOf(plan: NodePlan, topology: Topology): NodePorts {
    const { entropy, folder } = this.#o;
    return {
      ...this.#o,
      ...folder.portsOf(plan),
      keepFailedCall: openFailedCalls(`${folder.path}/${plan.name}`, (cause) =>
        this.#o.reachedLimit?.(`A failed call can't be kept for \`bluemarble replay\`: ${String(cause)}`),
      ),
      followUps: overdueFile(`${folder.path}/${plan.name}`, this.#logger),
      issuers: this.#issuers,
      showMail: ({ to, subject, code }) =>
        this.#o.printed?.(`Mail to ${to}: ${subject}${code === null ? '' : `: ${code}`}`),
      logger: this.#logger,
      peers: this.#links.join(plan.id),
      incarnations: new Incarnations({ topology, self: plan.id, store: folder.incarnationsOf(plan), entropy }),
      machine: { pid: process.pid, residentBytes: () => 0, reachedLimits: takeReachedLimits },
    };
  }

  readonly #logger: Logger = {
    log: (_level, event, facts = {}) => {
      if (event === 'effect-failed') this.#o.threw({ log: '', at: String(facts['at']), cause: facts['stack'] });
      if (event === 'limit-reached') this.#o.reachedLimit?.(String(facts['text']));
      if (event === 'store-log-in-threw')
        this.#o.threw({ log: '', at: `logIns.${String(facts['service'])}`, cause: facts['where'] });
    },
  };
}

// Links between nodes of one process: the `Peers` port without sockets. A frame arrives when the loop next runs, and none
// is lost unless its node is gone.

interface Frame {
  readonly to: NodeId;
  readonly bytes: Uint8Array;
}

class ProcessLinks {
  readonly #clock: Pick<Clock, 'defer'>;
  readonly #listeners = new Map<NodeId, PeerListener>();

  constructor(clock: Pick<Clock, 'defer'>) {
    this.#clock = clock;
  }

  /** A node's end of all its links. They stand while both nodes listen. */
  join(self: NodeId): Peers {
    let queued: Frame[] = [];
    return {
      send: (to, bytes) => {
        if (this.#listeners.has(to)) queued.push({ to, bytes });
      },
      flush: () => {
        const frames = queued;
        queued = [];
        if (frames.length > 0) this.#clock.defer(() => this.#carry(self, frames));
      },
      connected: (to) => this.#listeners.has(to),
      listen: (listener) => {
        const others = [...this.#listeners];
        this.#listeners.set(self, listener);
        for (const [other, theirs] of others) {
          listener.up(other);
          theirs.up(self);
        }
      },
      close: () => {
        this.#listeners.delete(self);
        for (const theirs of this.#listeners.values()) theirs.lost(self);
        return Promise.resolve();
      },
    };
  }

  #carry(from: NodeId, frames: readonly Frame[]): void {
    for (const { to, bytes } of frames) this.#listeners.get(to)?.received(from, bytes);
  }
}
