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
import { openAuditLog } from '../adapters/node/audit/audit-log-file.ts';
import type { AuditLogWriter } from '../wire/staff/audit-log.ts';
import { openFailedCalls } from '../adapters/node/files/failed-calls.ts';
import { openIncidents } from '../adapters/node/files/incident-file.ts';
import { answerOfSupervisor } from '../adapters/node/processes/control.ts';
import { openIssuers } from '../adapters/issuers/open-issuers.ts';
import { changeInPlace } from '../host/publish/publishing.ts';
import type { WorldFile } from '../host/core/world-file.ts';
import { pauseFor } from '../runtime/in-pieces.ts';
import type { Clock, Entropy, Issuers, Logger } from '../runtime/ports.ts';
import type { NodePorts } from '../services/core/node-role.ts';
import { markUpgraded } from '../host/core/world-format.ts';
import { formerEngines } from '../host/core/former-engines.ts';
import { startWorldNode, type WorldNode } from '../services/node.ts';
import { isOfRules } from '../services/core/open-rules.ts';
import { Incarnations } from '../services/topology/incarnations.ts';
import type { EditResult } from '../services/core/topology-edits.ts';
import type { StudioCode, WorldCode } from '../services/topology/log-rules.ts';
import { SavedCode } from '../services/topology/saved-code.ts';
import { logFeaturesOf, type NodePlan, type Topology } from '../services/topology/topology.ts';
import { findOtherVersion, worldFeatures } from '../presets/registry.ts';
import type { Fault } from '../world/core/entry-work.ts';
import type { LostValues } from '../world/tables/renaming.ts';
import { unnamedLosses } from '../presets/changes/unnamed-losses.ts';
import { contentOf, type DevFolder, GATEWAY, type Save } from './dev-folder.ts';
import { missingRealms, newDevTopology, type WantedRealms, withAddedRealms } from './dev-realms.ts';
import { ProcessLinks } from './process-links.ts';

const LOOK_MS = 5;

export interface DevWorldOptions
  extends WantedRealms, Pick<NodePorts, 'secrets' | 'effects' | 'loadLand' | 'parcelOf' | 'fail'> {
  readonly clock: Clock;
  readonly entropy: Entropy;
  readonly version: string;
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
  #inForce: WorldFile | undefined;
  #studio: StudioCode | undefined;
  /** The logs have found these losses since the last save began. */
  #lost: LostValues[] = [];

  constructor(options: DevWorldOptions) {
    this.#o = options;
    this.#links = new ProcessLinks(options.clock);
    this.#issuers = openIssuers(options);
    this.#code = new SavedCode(findOtherVersion, (digest) => worldFeatures(options.folder.featuresOf(digest)));
  }

  /** Once the world has begun. */
  get topology(): Topology {
    const { world } = this.#o.folder;
    invariant(world !== undefined, 'the world has begun');
    return world.topology;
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
    this.#inForce = first;
    this.#studio = {
      ...this.#code.begin((lost) => this.#lost.push(...lost)),
      engines: formerEngines(folder.path, first.digest),
      logIns: (digest) => folder.logInsOf(digest),
      skips: () => folder.skips(),
    };
    await this.#runAll();
    this.#former.add(contentOf(first));
    markUpgraded(folder.path);
    return isLast;
  }

  /**
   * Resolves once all logs are decided by the file. Rejects with `StartError` where the world can't have it, and goes on as it
   * was. One at a time.
   */
  async take(read: WorldFile): Promise<void> {
    const before = this.#inForce && { file: this.#inForce, topology: this.topology };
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

  /** Adds the wanted realms that the world lacks, and resolves once they take players. Rejects with `StartError`. */
  async addRealms(): Promise<void> {
    const names = missingRealms(this.topology, this.#o.realms);
    if (names.length === 0) return;
    let result: EditResult;
    do result = await this.changeTopology((now, code) => withAddedRealms(now, names, code), 'add-realm');
    while (result.kind === 'unavailable');
    if (result.kind === 'refused') throw new StartError(result.sentence);
    await this.#runAll();
  }

  /** If the result is `done`, all running nodes have the change. */
  async changeTopology(
    edit: (now: Topology, code: WorldCode) => Topology | string,
    change: string,
  ): Promise<EditResult> {
    const result = await this.node(GATEWAY).changeTopology((now) => edit(now, this.#codeNow), {
      by: 'operator',
      change,
    });
    const revision = result.kind === 'done' ? (result.topology.revision ?? 0) : 0;
    do await pauseFor(this.#o.clock, LOOK_MS);
    while ([...this.#nodes.values()].some((node) => (node.topology().revision ?? 0) < revision));
    return result;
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
    const { world } = this.#o.folder;
    if (world === undefined) return { file, topology: newDevTopology(this.#o, file.features) };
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
    this.#inForce = save.file;
    for (const node of this.#nodes.values()) node.become?.();
  }

  get #codeNow(): WorldCode {
    const digest = this.#inForce?.digest ?? '';
    return { features: this.#code.featuresOf(digest), studio: this.#studio && { ...this.#studio, digest } };
  }

  /** Resolves once all nodes are ready, and all realms are open. The log may know more nodes than the folder did. */
  async #runAll(): Promise<void> {
    const isOpening = (node: WorldNode): boolean =>
      node.topology().realms?.some(({ state }) => state === 'opening') === true;
    for (;;) {
      this.#startMissingNodes();
      await this.#settled();
      if (this.#code.refusal !== undefined || ![...this.#nodes.values()].some(isOpening)) return;
      await pauseFor(this.#o.clock, LOOK_MS);
    }
  }

  #startMissingNodes(): void {
    const { topology } = this;
    const code = this.#codeNow;
    for (const plan of topology.nodes.filter(({ id }) => !this.#nodes.has(id))) {
      const given = { ...code, topology, node: plan.id, ports: this.#portsOf(plan, topology) };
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
      openBooks: (log) => this.#openAuditLog(plan, log),
      noteIncident: openIncidents(`${folder.path}/${plan.name}`, (cause) =>
        this.#o.reachedLimit?.(`A failed or slow call can't be kept for the console: ${String(cause)}`),
      ),
      adopted: (later) => folder.adopt(later),
      issuers: this.#issuers,
      askSupervisor: (question) => answerOfSupervisor(folder.path, question),
      showMail: ({ to, subject, code }) =>
        this.#o.printed?.(`Mail to ${to}: ${subject}${code === null ? '' : `: ${code}`}`),
      logger: this.#logger,
      peers: this.#links.join(plan.id),
      incarnations: new Incarnations({ topology, self: plan.id, store: folder.incarnationsOf(plan), entropy }),
      machine: { pid: process.pid, residentBytes: () => 0, reachedLimits: takeReachedLimits },
    };
  }

  /** The console's charts and histories read the groups' lines. Nothing would trim those of regions here. */
  #openAuditLog({ name }: NodePlan, log: string): AuditLogWriter | undefined {
    if (this.topology.regions.some((region) => region.name === log)) return undefined;
    return openAuditLog(`${this.#o.folder.path}/${name}`, log, (cause) =>
      this.#o.reachedLimit?.(`The audit log of ${log} can't be written: ${String(cause)}`),
    );
  }

  readonly #logger: Logger = {
    log: (_level, event, facts = {}) => {
      if (event === 'effect-failed' || event === 'webhook-failed')
        this.#o.threw({ log: '', at: String(facts['at']), cause: facts['stack'] });
      if (event === 'limit-reached') this.#o.reachedLimit?.(String(facts['text']));
      if (event === 'store-log-in-threw')
        this.#o.threw({ log: '', at: `logIns.${String(facts['service'])}`, cause: facts['where'] });
    },
  };
}
