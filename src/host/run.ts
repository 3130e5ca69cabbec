// One run of a world: its nodes, its crowd, the eyes on both, and the report.
//
// `up.ts` makes it once the folder is claimed. The end comes by the clock or by a signal, and takes the same
// way: the crowd settles and counts, the replicas are compared, then region nodes end, then global ones.
// Invariant: whatever happens in between, every child has ended when `toItsEnd` does.
import { type Child, type ChildListener, startChild } from '../adapters/node/processes/children.ts';
import { StartError } from '../adapters/node/start-error.ts';
import { REVISION } from '../world/core/revision.ts';
import type { Entropy } from '../runtime/ports.ts';
import { isDrained } from '../services/changes/unfinished-changes.ts';
import { isOfRules } from '../services/core/open-rules.ts';
import { lostIn, type Topology, withoutLost } from '../services/topology/topology.ts';
import { REPORTED_API_LEVEL } from '../wire/peers/oldest-release.ts';
import type { HappeningKind } from '../wire/page/watch.ts';
import { MultiMachineSupervisor } from './machines/machines.ts';
import type { CommandPorts } from './core/commands.ts';
import { type BotsOptions, startBots } from './bots/bots.ts';
import { BackupPart } from './backup/part.ts';
import { catchUp, keepUp, takeOver } from './joining/catching-up.ts';
import { OperationLock } from './repair/changeable-world.ts';
import type { CrowdProcess } from './bots/crowd-process.ts';
import { endCrowd, letCrowdIn } from './bots/test-crowd.ts';
import { formatDuration } from './core/duration.ts';
import { type FinishableWorld, ReplacementDriver } from './repair/finishing.ts';
import type { NodeControl } from './supervisor/node-process.ts';
import { answerMachine, type AskedMachine } from './machines/machine-questions.ts';
import { Network } from './faults/network.ts';
import type { ProcessEvent } from './supervisor/node-process.ts';
import { answerOperator } from './operator.ts';
import { hasStockFeature } from './core/stock-in-world.ts';
import { kindOf } from './page/happenings.ts';
import { startChartUpkeep } from './charts/chart-upkeep.ts';
import { keyIn, openCopies, type OpenedPage, openPage, statusAuthorization } from './page/open-page.ts';
import { type Findings, type Report, reportOf } from './status/report.ts';
import { MachineKeeper } from './invites/machine-keeper.ts';
import { withLost } from './repair/promoting.ts';
import { RealmRestoreDesk } from './lost-sites/restore-desk.ts';
import type { ConsolePlan } from './console/open-console.ts';
import { answerRelayedQuestion, isRelayedQuestion } from './console/relayed-desks.ts';
import { answerRelayed } from './staff/relay.ts';
import { PollPace } from './status/poll-pace.ts';
import { Show, type ShowOptions } from './status/show.ts';
import { Stops } from './core/stops.ts';
import { Supervisor } from './supervisor/supervisor.ts';
import type { NodeFacts, WorldView } from './status/view.ts';
import { pauseUntil, repeat, waitFor } from './core/waits.ts';
import { wanDelays } from './faults/wan.ts';
import { type LookOptions, RATE_MS_MIN, Watch } from './status/watch.ts';
import {
  isHere,
  KEY_FILE,
  nodeCommand,
  type NodeStartOptions,
  type RetiredNode,
  type World,
} from './core/world-folder.ts';
import { markUpgraded } from './core/world-format.ts';
import type { JoinOptions } from './growth/join-world.ts';
import { ALL_DRAINED, LocalWorld } from './growth/local-world.ts';
import { NearWatch } from './growth/near-watch.ts';
import { drainOwnGateway } from './growth/own-gateway.ts';
import { PlayersPorts } from './growth/players-ports.ts';
import { answerChange, askAnyNode, isChangeQuestion, type GrowingWorld } from './growth/change-desk.ts';
import { loadWorldKey } from '../adapters/node/keys/world-key.ts';
import { withMovedRevoked } from '../services/topology/revocations.ts';
import { answerHolder, type GuardedSupervisor } from './machines/certificate-rights.ts';
import type { Hang } from '../wire/status/hangs.ts';
import { AutomaticSkips } from './hangs/automatic-skips.ts';
import { HangWatch } from './hangs/hang-watch.ts';
import { MachineSkips } from './hangs/machine-skips.ts';
import { SkipDesk } from './hangs/skip-desk.ts';
import { hangText, skippedRules } from './status/hanging-rules.ts';

const LOOK_EVERY_MS = 1_000;
/** A ready node learns the primaries with its next heartbeat. The first screen waits this long for them. */
const FIRST_PRIMARIES_MS = 2_000;
/** A start that nobody watches fails once an entry has hung for so long. */
const UNWATCHED_HANG_MS_MAX = 10_000;
const STALE_MS = 5_000;
/** Followers learn of the last commit with the next heartbeat. */
const LEVEL_MS_MAX = 5_000;

const EXIT_OK = 0;
const EXIT_BROKEN = 1;
/** As a shell reports a process that Ctrl-C ended. */
const EXIT_AT_ONCE = 130;

export interface RunOptions extends ShowOptions, NodeStartOptions, BotsOptions, Pick<JoinOptions, 'gateway'> {
  /** The start fails if the nodes aren't ready within this time. */
  readonly startMs?: number | undefined;
  /** Test players; 0 for none. */
  readonly players: number;
  readonly seed: number;
  /** Links as slow as between the regions of the planet. */
  readonly isWan: boolean;
  /** Members that are given up where they can't run, and their group not without them. */
  readonly acceptsLossOf?: readonly string[] | undefined;
  /** A world on one machine records each publish, so that no restart with an older file takes it back. */
  readonly keepsPublished?: boolean | undefined;
  /** Its logs are to have other rules than before. */
  readonly isChanging?: boolean;
  /** A service manager stops it, and `world ship` shows its lines in a terminal that can't. */
  readonly isService?: boolean | undefined;
  /** This machine serves the staff's console. */
  readonly console?: ConsolePlan | undefined;
}

export interface RunPorts extends CommandPorts {
  readonly entropy: Entropy;
  /** The CLI's own script: every child is one of its commands. */
  readonly script: string;
}

export class Run {
  readonly #local: LocalWorld;
  readonly #options: RunOptions;
  readonly #ports: RunPorts;
  readonly #show: Show;
  readonly #stops: Stops;
  readonly #supervisor: Supervisor;
  readonly #network: Network;
  readonly #startedAtMs: number;
  /** Where the world runs on several machines. */
  #apart: MultiMachineSupervisor | undefined;
  readonly #keeper: MachineKeeper;
  readonly #realmRestores = new RealmRestoreDesk();
  readonly #pace = new PollPace();
  #watch: Watch | undefined;
  /** The supervisor reads it once, at its start. A later read would replace a lost key. */
  #key: Uint8Array | undefined;
  #looks: { stop(): Promise<void> } | undefined;
  #charts: { stop(): Promise<void> } | undefined;
  #crowd: CrowdProcess | undefined;
  #stopBots: (() => void) | undefined;
  #page: OpenedPage | undefined;
  #console: { close(): Promise<void> } | undefined;
  readonly #inHand: OperationLock = new OperationLock();
  readonly #backup: BackupPart;
  readonly #playersPorts = new PlayersPorts();
  #finishing: ReplacementDriver | undefined;
  readonly #hangs: HangWatch;
  readonly #skips: MachineSkips;
  #skipDesk: SkipDesk | undefined;
  #automaticSkips: AutomaticSkips | undefined;
  #hasHung = false;
  #isEnding = false;
  /** The world's folder says that the upgrade is finished. */
  #isMarked = false;
  #isChanging: boolean;

  constructor(world: World, options: RunOptions, ports: RunPorts) {
    this.#local = new LocalWorld(world, {
      supervisor: () => this.#supervisor,
      event: (text) => this.#show.event(text),
      changed: () => this.#network.retell(),
      certify: () => this.#keeper.follow(),
      emptied: () => this.#endEmptied(),
    });
    this.#options = options;
    this.#isChanging = options.isChanging === true;
    this.#ports = ports;
    this.#show = new Show(ports.terminal, options);
    this.#stops = new Stops(ports.terminal, ports.clock);
    this.#startedAtMs = ports.clock.monotonicMs();
    const now = (): Topology => this.#world.topology;
    this.#network = new Network({
      get topology() {
        return now();
      },
      get base() {
        // Without realms, a node's place depends on its logs, and must not follow them.
        return options.isWan ? wanDelays(now().realms === undefined ? world.topology : now()) : [];
      },
      notify: (node, faults) => this.#supervisor.nodeControl(node)?.notify(faults),
    });
    const { folder } = world;
    this.#apart = this.#openApart();
    this.#supervisor = this.#openSupervisor();
    this.#keeper = new MachineKeeper({
      clock: ports.clock,
      started: options,
      local: () => this.#world,
      world: () => this.#watch && this.#changeable(this.#watch),
      serveMachines: () => this.#serveMachines(),
      failed: (cause) => this.#failed(cause),
    });
    const facts = (): readonly NodeFacts[] => this.#supervisor.facts;
    this.#hangs = new HangWatch({
      folder,
      clock: ports.clock,
      facts,
      found: (node, hang) => this.#hung(node, hang),
      lasts: (node, hang, isFatal) => {
        this.#automaticSkips?.consider(hang, isFatal).catch((cause: unknown) => this.#failed(cause));
        if (options.forMs !== undefined) this.#failStartIfStuck(node, hang);
      },
    });
    this.#skips = new MachineSkips({
      folder,
      topology: now,
      hangs: this.#hangs,
      nodeControl: (name) => this.#supervisor.nodeControl(name),
      isEnding: () => this.#isEnding || this.isStopping,
    });
    this.#backup = new BackupPart({ folder, clock: ports.clock, facts: () => this.#supervisor.facts });
  }

  get #world(): World {
    return this.#local.now;
  }

  /** Resolves at the first request to stop. */
  get stopped(): Promise<void> {
    return this.#stops.first;
  }

  get isStopping(): boolean {
    return this.#stops.isStopping;
  }

  /** Starts, runs and ends everything; the exit code. Throws `StartError` when a node can't start. */
  async toItsEnd(): Promise<number> {
    this.#key = keyIn(this.#world.folder);
    this.#stops.onSecond(() => this.#abort());
    this.#backup.start();
    this.#hangs.start();
    try {
      await this.#serveMachines();
      const report = await this.#live();
      if (this.#stops.isAtOnce) return EXIT_AT_ONCE;
      if (report === undefined) return EXIT_OK;
      this.#show.report(report);
      return report.ok ? EXIT_OK : EXIT_BROKEN;
    } finally {
      await this.#hangs.stop();
      this.#show.leaveScreen();
      this.#crowd?.abort();
      this.#stopBots?.();
      this.#backup.stop();
      void this.#charts?.stop();
      await this.#page?.close();
      await this.#console?.close();
      await this.#looks?.stop();
      await this.#supervisor.stop();
      await this.#keeper.close();
      await this.#apart?.close();
      this.#stops.release();
    }
  }

  /** Answers an operator at the control socket, and callers from other machines. */
  async answer(question: unknown): Promise<unknown> {
    if (isRelayedQuestion(question)) {
      const failed = (cause: unknown): void => this.#consoleFailed(cause);
      return answerRelayedQuestion(question, { world: this.#world, clock: this.#ports.clock, failed });
    }
    this.#pace.alert();
    const part = await this.#backup.answer(question);
    if (part !== undefined) return part;
    const said = this.#apart && (await answerMachine(this.#asked(this.#apart), question));
    if (said !== undefined) return said;
    const relayed = this.#apart && (await answerRelayed(this.#world, question, this.#ports.clock));
    if (relayed !== undefined) return relayed;
    const invited = await this.#keeper.answer(question);
    if (invited !== undefined) return invited;
    const restored = await this.#realmRestores.answer(this.#watch && this.#changeable(this.#watch), question);
    if (restored !== undefined) return restored;
    const skipped = await this.#skipDesk?.answer(question);
    if (skipped !== undefined) return skipped;
    const watch = this.#watch;
    if (watch === undefined) {
      const kind = isChangeQuestion(question) ? 'later' : 'refused';
      const { whyWaiting } = this.#supervisor;
      const endsByItself = kind === 'refused' && whyWaiting === undefined;
      return { kind, sentence: whyWaiting ?? 'The world is still starting.', endsByItself };
    }
    if (isChangeQuestion(question)) return answerChange(this.#changeable(watch), question);
    const answer = await answerOperator(
      {
        clock: this.#ports.clock,
        view: (options) => (options ? this.#look(watch, false, options) : this.#lookAfresh(watch)),
        counted: () => watch.count(),
        copies: openCopies(() => this.#world, this.#key),
        hasStock: (feature) => hasStockFeature(this.#world, feature),
        nodeControl: (name) => this.#nodeControl(name),
        network: this.#network,
        pageAddress: this.#page?.operatorAddress,
        gameAddress: this.#options.gameAddress,
        machines: this.#apart?.machines,
        isUpgraded: () => isUpgraded(watch.statuses),
        changeable: this.#changeable(watch),
      },
      question,
    );
    if (answer.kind === 'network') {
      const newest = answer.faults.at(-1);
      this.#happened(newest === undefined ? 'healed' : 'cut', newest ?? answer.text);
    }
    return answer;
  }

  #openSupervisor(): Supervisor {
    const world = (): World => this.#world;
    return new Supervisor({
      get topology() {
        return withoutLost(world().topology);
      },
      get here() {
        return world().here;
      },
      clock: this.#ports.clock,
      startMs: this.#options.startMs,
      start: ({ name }, listener) => this.#startNode(name, listener),
      notify: (event) => this.#notify(event),
      // Nobody watches a run that ends by the clock.
      awaitsOperator: () => this.#hasHung && this.#options.forMs === undefined,
      ...(world().here === undefined ? { giveUp: (names) => this.#giveUp(names) } : {}),
    });
  }

  #openApart(): MultiMachineSupervisor | undefined {
    const { folder, here } = this.#world;
    const now = { topology: () => this.#world.topology, here: () => this.#world.here ?? [] };
    return here && new MultiMachineSupervisor({ folder, ...now });
  }

  /** `bluemarble world invite` turns a world on one machine into one on several while it runs. */
  async #serveMachines(): Promise<void> {
    this.#apart ??= this.#openApart();
    await this.#apart?.openServer((question, holder) =>
      answerHolder(this.#guarded(), question, holder).catch((cause) => this.#failed(cause)),
    );
  }

  #guarded(): GuardedSupervisor {
    const { folder, topology } = this.#world;
    const worldKey = (): string => Buffer.from(loadWorldKey(`${folder}/${KEY_FILE}`)).toString('base64');
    return { topology, worldKey, answer: (question) => this.answer(question) };
  }

  #changeable(watch: Watch): FinishableWorld & GrowingWorld {
    return {
      clock: this.#ports.clock,
      topology: () => this.#world.topology,
      view: (options) => this.#look(watch, false, options),
      latest: () => watch,
      membersOf: (group) => watch.membersOf(group),
      nodeControl: (name) => this.#nodeControl(name),
      adopt: (replaced, retired) => {
        const topology = withMovedRevoked(this.#world.topology, replaced, retired.name);
        this.#local.home.publish(topology);
        return this.#announceReplaced(topology, retired);
      },
      learn: (topology) => this.#local.learner.learn(topology),
      changeTopology: (change, by) => askAnyNode(this.#changeable(watch), change, watch.view, by),
      home: this.#local.home,
      keepsPublished: this.#options.keepsPublished,
      machines: this.#apart?.machines,
      inHandElsewhere: () => this.#apart?.machines.inHand ?? this.#apart?.machines.ahead,
      event: (text) => this.#show.event(text),
      inHand: this.#inHand,
      isEnding: () => this.#isEnding,
    };
  }

  /** `finishing.ts` then has a survivor take over. */
  #giveUp(names: readonly string[]): boolean {
    const { acceptsLossOf = [] } = this.#options;
    if (!names.every((name) => acceptsLossOf.includes(name))) return false;
    const lost = this.#world.topology.nodes.filter(({ name }) => names.includes(name));
    this.#local.home.publish(
      withLost(
        this.#world.topology,
        lost.map(({ id }) => id),
        this.#ports.clock.wallMs(),
      ),
    );
    this.#show.event(`the world continues without ${names.join(' and ')}. Data that only they had is lost`);
    return true;
  }

  async #announceReplaced(topology: Topology, { id: retired, name }: RetiredNode): Promise<void> {
    const silent = await this.#apart?.machines.notifyAll({ kind: 'adopt', topology, name, retired });
    if (silent === undefined || silent.length === 0) return;
    this.#show.event(`${silent.join(', ')} can't be reached, and will learn later that ${name} was replaced`);
  }

  async #drainGateway(watch: Watch | undefined): Promise<void> {
    const { gateway } = this.#options;
    if (gateway === undefined || watch === undefined || this.#world.here?.length === 0) return;
    this.#show.event(await drainOwnGateway(this.#changeable(watch), gateway, () => this.#stops.isAtOnce));
  }

  #endEmptied(): void {
    if (this.#stops.isStopping) return;
    this.#show.leaveScreen();
    this.#show.progress(ALL_DRAINED);
    this.#stops.stop();
  }

  /** What another machine asked, or lacks, ends no node here. */
  #failed(cause: unknown): null {
    this.#show.event(`another machine could not be served: ${cause instanceof Error ? cause.stack : String(cause)}`);
    return null;
  }

  #nodeControl(name: string): NodeControl | undefined {
    return (
      (isHere(this.#world, name) ? this.#supervisor.nodeControl(name) : undefined) ??
      this.#apart?.machines.nodeControl(name)
    );
  }

  /** Of all nodes, in the order of the topology. */
  #facts(): readonly NodeFacts[] {
    const facts = this.#skips.withUnfinished(this.#hangs.facts);
    if (this.#apart === undefined) return facts;
    // The place of a node that ran here may be on another machine by now.
    const all = [...facts.filter(({ name }) => isHere(this.#world, name)), ...this.#apart.machines.facts];
    const { topology } = this.#world;
    const named = new Map(all.toReversed().map((each) => [each.name, each]));
    return topology.nodes.flatMap((node) => (isDrained(topology, node) ? [] : (named.get(node.name) ?? [])));
  }

  #asked({ keyMark }: MultiMachineSupervisor): AskedMachine {
    return {
      folder: this.#world.folder,
      report: () => {
        const { topology, own, stock, published, regionHistoryBytes } = this.#world;
        const nodes = this.#skips.withUnfinished(this.#hangs.facts);
        const { work: inHand, purpose } = this.#inHand;
        return {
          kind: 'machine',
          keyMark,
          nodes,
          inHand,
          purpose,
          skips: this.#skips.all,
          apiLevel: REPORTED_API_LEVEL,
          engineRevision: REVISION,
          topology,
          own,
          stock,
          published,
          regionHistoryBytes,
        };
      },
      nodeControl: (name) => this.#supervisor.nodeControl(name),
      network: this.#network,
      adopt: ({ topology }) => this.#local.learner.learn(topology),
      takeOver: async (host, step, digest) =>
        this.#watch !== undefined && takeOver(this.#changeable(this.#watch), host, { step, digest }),
      worldEnds: async (isOver) => {
        if (isOver) this.#stops.stop();
        else await this.#supervisor.forewarn();
      },
    };
  }

  /** From the first process to the last; no report when it was stopped before it was ready. */
  async #live(): Promise<Report | undefined> {
    const { clock } = this.#ports;
    const { topology, folder } = this.#world;
    this.#show.progress(`starting ${topology.world}: ${topology.nodes.length} nodes in ${folder}`);
    const starting = this.#supervisor.start();
    // Nodes of one machine may wait for those of others, and these for an operator, who wants to see why.
    // So do those of a group whose survivor is yet to take over, as `finishing.ts` has it do.
    const isRescue = lostIn(topology).length > 0 || this.#options.acceptsLossOf !== undefined;
    const early = this.#apart !== undefined || isRescue ? this.#openEyes() : undefined;
    await Promise.race([starting, this.#stops.first]);
    if (this.#stops.isStopping) return void (await this.#drainGateway(early));
    const readyAtMs = clock.monotonicMs();
    const startMs = readyAtMs - this.#startedAtMs;
    this.#show.ready(this.#world.folder, formatDuration(startMs));
    await this.#openPage();
    await this.#openConsole();
    const failed = (cause: unknown): void => this.#show.event(`the charts weren't updated: ${String(cause)}`);
    this.#charts = startChartUpkeep(() => this.#world, { clock, failed });
    if (this.#options.forMs === undefined && !this.#options.isService) this.#show.event('Ctrl-C stops the world');
    const watch = this.#watch ?? this.#openEyes();
    const crowd = letCrowdIn(
      { ...this.#options, folder },
      {
        clock,
        show: this.#show,
        isEnding: () => this.#isEnding,
        start: (words, listener) => this.#startChild('players', words, listener),
      },
    );
    this.#crowd = crowd;
    this.#stopBots = startBots(this.#options, { folder, script: this.#ports.script, show: this.#show });
    // Or a short run would show log-ins and little else.
    if (this.#options.forMs !== undefined) await Promise.race([crowd?.gathered, this.#stops.first]);
    const end = waitFor(clock, this.#options.forMs);
    await Promise.race([end.over, this.#stops.first]);
    end.cut();
    await this.#drainGateway(watch);
    this.#isEnding = true;
    this.#stopBots?.();
    // A part of a world that goes on elsewhere has nothing to report, unless it was to be tried.
    if (this.#apart !== undefined && crowd === undefined && this.#options.forMs === undefined) return undefined;
    const result = crowd && (await endCrowd(crowd, this.#show));
    await this.#looks?.stop();
    await pauseUntil(clock, LEVEL_MS_MAX, () => this.#areReplicasLevel(watch));
    const report = this.#report(watch, { startMs, readyAtMs, crowd: result });
    this.#show.leaveScreen();
    this.#show.progress('stopping all nodes');
    await this.#supervisor.stop();
    return report;
  }

  #openEyes(): Watch {
    const now = (): Topology => this.#world.topology;
    const watch = new Watch({
      get topology() {
        return now();
      },
      clock: this.#ports.clock,
      authorization: statusAuthorization(() => this.#world),
      facts: () => this.#facts(),
      lookElsewhere: (answerMs) => this.#apart?.machines.look(answerMs),
      troubles: () => [
        ...skippedRules(now(), this.#skips.all, this.#world.own?.digest ?? ''),
        ...this.#keeper.troubles,
      ],
      linkFaults: () => this.#network.faults,
      inHand: () => this.#inHand.work ?? this.#apart?.machines.inHand,
      crowd: () => this.#crowd?.stats,
    });
    this.#watch = watch;
    this.#finishing = new ReplacementDriver(this.#changeable(watch));
    const apart = (): MultiMachineSupervisor | undefined => this.#apart;
    this.#skipDesk = new SkipDesk({
      here: this.#skips,
      get machines() {
        return apart()?.machines;
      },
      world: () => this.#world,
      view: () => this.#look(watch),
      event: (text) => this.#show.event(text),
    });
    this.#automaticSkips = new AutomaticSkips({
      here: this.#skips,
      desk: this.#skipDesk,
      clock: this.#ports.clock,
      world: () => this.#world,
      event: (text) => this.#show.event(text),
    });
    const near = new NearWatch({
      watch,
      skips: this.#skips,
      local: this.#local,
      get machines() {
        return apart()?.machines;
      },
      polled: (statuses) => this.#markIfUpgraded(statuses),
    });
    this.#looks = repeat(this.#ports.clock, LOOK_EVERY_MS, async () => {
      this.#keeper.tick();
      const isWatched = this.#show.isLive || this.#page?.broadcaster.isWatched === true || this.#crowd !== undefined;
      // Several machines catch up with each other by their polls, so they skip none.
      const isDue = this.#pace.isDue(watch.view) || this.#show.isLineDue(watch.upMs) || this.#apart !== undefined;
      if (!isWatched && !isDue) return;
      if (!isWatched && (await near.isEnough())) this.#show.ownNodes(this.#supervisor.facts, watch.upMs);
      else {
        const view = await this.#look(watch);
        if (view.upMs >= FIRST_PRIMARIES_MS || view.regions.every(({ isSought }) => !isSought)) this.#show.view(view);
      }
    });
    return watch;
  }

  async #look(watch: Watch, recount: boolean = false, options?: LookOptions): Promise<WorldView> {
    for (const { kind, text } of await watch.look(recount, options)) this.#happened(kind, text);
    this.#page?.broadcaster.looked(watch);
    this.#reportChange(watch.view);
    this.#markIfUpgraded(watch.statuses);
    this.#finishing?.goOn();
    this.#local.endIfShutOut(this.#apart?.machines);
    const world = this.#changeable(watch);
    const steps = [this.#local.learnFromNodes(watch.statuses), catchUp(world, this.#local.learner), keepUp(world)];
    steps.push(this.#skips.catchUp(this.#apart?.machines.reports));
    Promise.all(steps).catch((cause: unknown) => this.#failed(cause));
    return watch.view;
  }

  #markIfUpgraded(statuses: Watch['statuses']): void {
    if (!this.#isMarked && isUpgraded(statuses)) this.#isMarked = markUpgraded(this.#world.folder);
  }

  /** Rates need a recent poll of all nodes to compare with. */
  async #lookAfresh(watch: Watch): Promise<WorldView> {
    if (watch.upMs - watch.view.upMs > STALE_MS) {
      await this.#look(watch);
      await waitFor(this.#ports.clock, RATE_MS_MIN).over;
    }
    return this.#look(watch);
  }

  /** Once, of a world that was started with a change. */
  #reportChange({ nodes, troubles }: WorldView): void {
    if (!this.#isChanging || !nodes.every(({ condition }) => condition === 'up') || troubles.some(isOfRules)) return;
    this.#isChanging = false;
    this.#show.event('all logs have their new rules');
  }

  async #areReplicasLevel(watch: Watch): Promise<boolean> {
    if (this.#stops.isAtOnce) return true;
    await this.#look(watch, true);
    return watch.standings().every(({ isEqual, trailing }) => isEqual && trailing === 0);
  }

  #report(watch: Watch, found: Pick<Findings, 'startMs' | 'crowd'> & { readonly readyAtMs: number }): Report {
    const { readyAtMs, ...rest } = found;
    return reportOf({
      ...rest,
      world: this.#world.topology.world,
      durationMs: this.#ports.clock.monotonicMs() - readyAtMs,
      players: this.#options.players,
      leaderChanges: watch.leaderChanges,
      promotions: watch.promotions,
      lostEntries: watch.lostEntries,
      nodes: this.#supervisor.facts,
      replicas: watch.standings(),
      holdings: watch.holdings,
    });
  }

  /** Nodes that hang in their replay never get ready, and the operator's commands must work all the same. */
  #hung(node: string, hang: Hang): void {
    this.#hasHung = true;
    this.#happened('broken', `${node}: ${hangText(this.#world.topology, hang)}`);
    if (this.#watch === undefined) this.#openEyes();
  }

  #failStartIfStuck(node: string, hang: Hang): void {
    if (hang.forMs >= UNWATCHED_HANG_MS_MAX)
      this.#supervisor.failStart(`${node} can't start: ${hangText(this.#world.topology, hang)}.`);
  }

  #notify({ node, kind, words }: ProcessEvent): void {
    if (kind === 'waiting') return this.#show.progress(words);
    if (kind === 'restarting') this.#hangs.ended(node);
    if (kind === 'ready' && this.#watch === undefined) {
      const { facts } = this.#supervisor;
      const up = facts.filter(({ condition }) => condition === 'up').length;
      this.#show.progress(`${up} of ${facts.length} nodes ready (${node})`);
      return;
    }
    this.#happened(kindOf(kind), `${node} is ${kind}${words === '' ? '' : ` (${words})`}`);
  }

  #happened(kind: HappeningKind, text: string): void {
    this.#pace.alert();
    this.#show.event(text);
    this.#page?.broadcaster.happened(kind, text);
  }

  async #openPage(): Promise<void> {
    try {
      this.#page = await openPage({
        world: () => this.#world,
        clock: this.#ports.clock,
        answer: (question) => this.answer(question),
        console: this.#options.console && `${this.#options.console.origin}/`,
      });
      this.#show.page(this.#page);
    } catch (cause) {
      if (!(cause instanceof StartError)) throw cause;
      this.#show.event(`there is no dashboard: ${cause.message}`);
    }
  }

  /** Players matter more, so the world also runs without its console. */
  async #openConsole(): Promise<void> {
    const { console: plan } = this.#options;
    if (plan === undefined) return;
    const { openConsole } = await import('./console/open-console.ts');
    try {
      this.#console = await openConsole(plan, {
        world: () => this.#world,
        clock: this.#ports.clock,
        troubled: (sentence) => this.#show.event(sentence),
        failed: (cause) => this.#consoleFailed(cause),
      });
      this.#show.event(`the staff's console: ${plan.origin}/`);
    } catch (cause) {
      if (!(cause instanceof StartError)) throw cause;
      this.#show.event(`there is no console: ${cause.message}`);
    }
  }

  #consoleFailed(cause: unknown): void {
    this.#show.event(`the console has failed: ${cause instanceof Error ? cause.stack : String(cause)}`);
  }

  #startNode(name: string, listener: ChildListener): Child {
    const words = nodeCommand(this.#world, name, this.#options, this.#playersPorts.placeOf(this.#world, name));
    const child = this.#startChild(name, words, listener);
    const faults = this.#network.reportedAtStart(name);
    if (faults !== undefined) child.notify(faults);
    return child;
  }

  #startChild(name: string, args: readonly string[], listener: ChildListener): Child {
    const stderrFile = `${this.#world.folder}/${name}.stderr`;
    const { nodes } = this.#world.topology;
    const isCombined = nodes.some((node) => node.name === name && node.isCombined === true);
    const isOnlyNode = isCombined && nodes.length === 1;
    return startChild({ script: this.#ports.script, args, stderrFile, isCombined, isOnlyNode }, listener);
  }

  #abort(): void {
    this.#crowd?.abort();
    this.#supervisor.abort();
  }
}

/** Whether any node has heard that all nodes run this release. */
function isUpgraded(statuses: Watch['statuses']): boolean {
  return statuses.values().some(({ engineRevision = 0 }) => engineRevision >= REVISION);
}
