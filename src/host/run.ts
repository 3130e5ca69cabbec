// One run of a world: its nodes, its crowd, the eyes on both, and the report.
//
// `up.ts` makes it once the folder is claimed. The end comes by the clock or by a signal, and takes the same
// way: the crowd settles and counts, the replicas are compared, then region nodes end, then global ones.
// Invariant: whatever happens in between, every child has ended when `toItsEnd` does.
import { type Child, type ChildListener, startChild } from '../adapters/node/children.ts';
import { StartError } from '../adapters/node/start-error.ts';
import { API_LEVEL } from '../base/api-level.ts';
import type { CrowdResult } from '../crowd/messages.ts';
import type { Entropy } from '../runtime/ports.ts';
import { isOfRules } from '../services/open-rules.ts';
import { lostIn, type Topology, withoutLost } from '../services/topology/topology.ts';
import type { HappeningKind } from '../wire/watch.ts';
import { MultiMachineSupervisor } from './machines/machines.ts';
import type { CommandPorts } from './ask.ts';
import { type BotsOptions, startBots } from './bots.ts';
import { BackupPart } from './backup/part.ts';
import { catchUp, keepUp, TopologyAdopter, takeOver } from './joining/catching-up.ts';
import { OperationLock, type WorldHome } from './repair/changeable-world.ts';
import { CrowdProcess, describeCrowdEnd } from './crowd-process.ts';
import { formatDuration } from './duration.ts';
import { type FinishableWorld, ReplacementDriver } from './repair/finishing.ts';
import type { NodeControl } from './node-process.ts';
import { answerMachine, type AskedMachine } from './machines/machine-questions.ts';
import { Network } from './faults/network.ts';
import type { ProcessEvent } from './node-process.ts';
import { answerOperator } from './operator.ts';
import { hasStockFeature } from './stock-in-world.ts';
import { kindOf } from './page/happenings.ts';
import { openCopies, type OpenedPage, openPage } from './page/open-page.ts';
import { type Findings, type Report, reportOf } from './status/report.ts';
import { withLost } from './repair/promoting.ts';
import { answerRelayed } from './staff/relay.ts';
import { Show, type ShowOptions } from './status/show.ts';
import { Stops } from './stops.ts';
import { Supervisor } from './supervisor.ts';
import type { NodeFacts, WorldView } from './status/view.ts';
import { pauseUntil, repeat, waitFor } from './waits.ts';
import { wanDelays } from './faults/wan.ts';
import { Watch } from './status/watch.ts';
import {
  adoptReplaced,
  isHere,
  nodeCommand,
  type NodeWishes,
  publishWorld,
  type RetiredNode,
  type World,
} from './world-folder.ts';

const LOOK_EVERY_MS = 1_000;
/** Followers learn of the last commit with the next heartbeat. */
const LEVEL_MS_MAX = 5_000;

const EXIT_OK = 0;
const EXIT_BROKEN = 1;
/** As a shell reports a process that Ctrl-C ended. */
const EXIT_AT_ONCE = 130;

export interface RunOptions extends ShowOptions, NodeWishes, BotsOptions {
  /** Test players; 0 for none. */
  readonly players: number;
  readonly seed: number;
  /** Links as slow as between the regions of the planet. */
  readonly isWan: boolean;
  /** Members that are given up where they can't run, and their group not without them. */
  readonly acceptsLossOf?: readonly string[] | undefined;
  /** Its logs are to have other rules than before. */
  readonly isChanging?: boolean;
}

export interface RunDoors extends CommandPorts {
  readonly entropy: Entropy;
  /** The CLI's own script: every child is one of its commands. */
  readonly script: string;
}

export class Run {
  #world: World;
  readonly #options: RunOptions;
  readonly #doors: RunDoors;
  readonly #show: Show;
  readonly #stops: Stops;
  readonly #supervisor: Supervisor;
  readonly #network: Network;
  readonly #startedAtMs: number;
  /** Where the world runs on several machines. */
  readonly #apart: MultiMachineSupervisor | undefined;
  #watch: Watch | undefined;
  #looks: { stop(): Promise<void> } | undefined;
  #crowd: CrowdProcess | undefined;
  #stopBots: (() => void) | undefined;
  #page: OpenedPage | undefined;
  readonly #inHand: OperationLock = new OperationLock();
  readonly #backup: BackupPart;
  readonly #learner: TopologyAdopter = new TopologyAdopter({
    topology: () => this.#world.topology,
    adopt: (topology, gone) => this.#adoptFromOthers(topology, gone),
  });
  #finishing: ReplacementDriver | undefined;
  #isEnding = false;
  #isChanging: boolean;

  constructor(world: World, options: RunOptions, doors: RunDoors) {
    this.#world = world;
    this.#options = options;
    this.#isChanging = options.isChanging === true;
    this.#doors = doors;
    this.#show = new Show(doors.terminal, options);
    this.#stops = new Stops(doors.terminal, doors.clock);
    this.#startedAtMs = doors.clock.monotonicMs();
    const now = (): Topology => this.#world.topology;
    this.#network = new Network({
      get topology() {
        return now();
      },
      base: options.isWan ? wanDelays(world.topology) : [],
      notify: (node, faults) => this.#supervisor.nodeControl(node)?.notify(faults),
    });
    const { folder, here } = world;
    this.#apart = here && new MultiMachineSupervisor({ folder, topology: now, here: () => this.#world.here ?? [] });
    this.#supervisor = new Supervisor({
      get topology() {
        return withoutLost(now());
      },
      here,
      clock: doors.clock,
      start: ({ name }, listener) => this.#startNode(name, listener),
      notify: (event) => this.#notify(event),
      ...(here === undefined ? { giveUp: (names) => this.#giveUp(names) } : {}),
    });
    this.#backup = new BackupPart({ folder, clock: doors.clock, facts: () => this.#supervisor.facts });
  }

  /** Resolves at the first wish to stop. */
  get stopped(): Promise<void> {
    return this.#stops.first;
  }

  get isStopping(): boolean {
    return this.#stops.isStopping;
  }

  /** Starts, runs and ends everything; the exit code. Throws `StartError` when a node can't start. */
  async toItsEnd(): Promise<number> {
    this.#stops.onSecond(() => this.#abort());
    this.#backup.start();
    try {
      await this.#apart?.openDoor((question) => this.answer(question).catch((cause) => this.#failed(cause)));
      const report = await this.#live();
      if (this.#stops.isAtOnce) return EXIT_AT_ONCE;
      if (report === undefined) return EXIT_OK;
      this.#show.report(report);
      return report.ok ? EXIT_OK : EXIT_BROKEN;
    } finally {
      this.#show.leaveScreen();
      this.#crowd?.abort();
      this.#stopBots?.();
      this.#backup.stop();
      await this.#page?.close();
      await this.#looks?.stop();
      await this.#supervisor.stop();
      await this.#apart?.close();
      this.#stops.release();
    }
  }

  /** Answers an operator at the control socket, and whoever comes by the door for other machines. */
  async answer(question: unknown): Promise<unknown> {
    const part = await this.#backup.answer(question);
    if (part !== undefined) return part;
    const said = this.#apart && (await answerMachine(this.#asked(this.#apart), question));
    if (said !== undefined) return said;
    const relayed = this.#apart && (await answerRelayed(this.#world, question, this.#doors.clock));
    if (relayed !== undefined) return relayed;
    const watch = this.#watch;
    if (watch === undefined) {
      return { kind: 'refused', sentence: 'The world is still starting: try again in a second.' };
    }
    const answer = await answerOperator(
      {
        clock: this.#doors.clock,
        view: () => this.#look(watch),
        counted: () => watch.count(),
        copies: openCopies(() => this.#world),
        hasStock: (feature) => hasStockFeature(this.#world, feature),
        nodeControl: (name) => this.#nodeControl(name),
        network: this.#network,
        pageAddress: this.#page?.operatorAddress,
        machines: this.#apart?.machines,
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

  #changeable(watch: Watch): FinishableWorld {
    return {
      clock: this.#doors.clock,
      topology: () => this.#world.topology,
      view: () => this.#look(watch),
      latest: () => watch,
      membersOf: (group) => watch.membersOf(group),
      nodeControl: (name) => this.#nodeControl(name),
      adopt: (topology, retired) => {
        this.#adopt(topology, [retired]);
        return this.#announceReplaced(topology, retired);
      },
      home: this.#home(),
      machines: this.#apart?.machines,
      inHandElsewhere: () => this.#apart?.machines.inHand ?? this.#apart?.machines.ahead,
      isFirst: () => this.#apart?.machines.isFirst !== false,
      event: (text) => this.#show.event(text),
      inHand: this.#inHand,
      isEnding: () => this.#isEnding,
    };
  }

  #home(): WorldHome {
    return {
      folder: this.#world.folder,
      nodeControl: (name) => this.#supervisor.nodeControl(name),
      world: () => this.#world,
      publish: (topology, code) => {
        const world = { ...this.#world, ...code, topology };
        publishWorld(world);
        this.#world = world;
      },
    };
  }

  /** `finishing.ts` then has a survivor take over. */
  #giveUp(names: readonly string[]): boolean {
    const { acceptsLossOf = [] } = this.#options;
    if (!names.every((name) => acceptsLossOf.includes(name))) return false;
    const lost = this.#world.topology.nodes.filter(({ name }) => names.includes(name));
    this.#home().publish(
      withLost(
        this.#world.topology,
        lost.map(({ id }) => id),
        this.#doors.clock.wallMs(),
      ),
    );
    this.#show.event(`the world continues without ${names.join(' and ')}. Data that only they had is lost`);
    return true;
  }

  #adopt(topology: Topology, gone: readonly RetiredNode[]): void {
    this.#world = adoptReplaced(this.#world, topology, gone);
    this.#network.retell();
  }

  async #announceReplaced(topology: Topology, { id: retired, name }: RetiredNode): Promise<void> {
    const silent = await this.#apart?.machines.notifyAll({ kind: 'adopt', topology, name, retired });
    if (silent === undefined || silent.length === 0) return;
    this.#show.event(`${silent.join(', ')} can't be reached, and will learn later that ${name} was replaced`);
  }

  /** What still runs here under a retired identity is heard by nobody; its successor starts where the place is still here. */
  async #adoptFromOthers(topology: Topology, gone: readonly RetiredNode[]): Promise<void> {
    const nodeControls = gone.flatMap(({ name }) => this.#supervisor.nodeControl(name) ?? []);
    await Promise.all(nodeControls.map((nodeControl) => nodeControl.kill()));
    this.#adopt(topology, gone);
    for (const nodeControl of nodeControls) if (isHere(this.#world, nodeControl.name)) nodeControl.start();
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
    const { facts } = this.#supervisor;
    if (this.#apart === undefined) return facts;
    // The place of a node that ran here may be on another machine by now.
    const all = [...facts.filter(({ name }) => isHere(this.#world, name)), ...this.#apart.machines.facts];
    return this.#world.topology.nodes.flatMap(({ name }) => all.find((each) => each.name === name) ?? []);
  }

  #asked({ keyMark }: MultiMachineSupervisor): AskedMachine {
    return {
      folder: this.#world.folder,
      report: () => {
        const { topology, own, stock, published } = this.#world;
        const { facts: nodes } = this.#supervisor;
        const inHand = this.#inHand.work;
        return {
          kind: 'machine',
          keyMark,
          nodes,
          inHand,
          finishes: true,
          relays: true,
          apiLevel: API_LEVEL,
          topology,
          own,
          stock,
          published,
        };
      },
      nodeControl: (name) => this.#supervisor.nodeControl(name),
      network: this.#network,
      adopt: ({ topology }) => this.#learner.learn(topology),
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
    const { clock } = this.#doors;
    const { topology, folder } = this.#world;
    this.#show.progress(`starting ${topology.world}: ${topology.nodes.length} nodes in ${folder}`);
    const starting = this.#supervisor.start();
    // Nodes of one machine may wait for those of others, and these for an operator, who wants to see why.
    // So do those of a group whose survivor is yet to take over, as `finishing.ts` has it do.
    const isRescue = lostIn(topology).length > 0 || this.#options.acceptsLossOf !== undefined;
    const early = this.#apart !== undefined || isRescue ? this.#openEyes() : undefined;
    await Promise.race([starting, this.#stops.first]);
    if (this.#stops.isStopping) return undefined;
    const readyAtMs = clock.monotonicMs();
    const startMs = readyAtMs - this.#startedAtMs;
    this.#show.ready(formatDuration(startMs));
    await this.#openPage();
    if (this.#options.forMs === undefined) this.#show.event('Ctrl-C stops the world');
    const watch = early ?? this.#openEyes();
    const crowd = this.#letCrowdIn();
    this.#stopBots = startBots(this.#options, { folder, script: this.#doors.script, show: this.#show });
    // Or a short run would show log-ins and little else.
    if (this.#options.forMs !== undefined) await Promise.race([crowd?.gathered, this.#stops.first]);
    const end = waitFor(clock, this.#options.forMs);
    await Promise.race([end.over, this.#stops.first]);
    end.cut();
    this.#isEnding = true;
    this.#stopBots?.();
    // A part of a world that goes on elsewhere has nothing to report, unless it was to be tried.
    if (this.#apart !== undefined && crowd === undefined && this.#options.forMs === undefined) return undefined;
    const result = await this.#endCrowd(crowd);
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
      clock: this.#doors.clock,
      facts: () => this.#facts(),
      lookElsewhere: () => this.#apart?.machines.look(),
      linkFaults: () => this.#network.faults,
      inHand: () => this.#inHand.work ?? this.#apart?.machines.inHand,
      crowd: () => this.#crowd?.stats,
    });
    this.#watch = watch;
    this.#finishing = new ReplacementDriver(this.#changeable(watch));
    this.#looks = repeat(this.#doors.clock, LOOK_EVERY_MS, async () => this.#show.view(await this.#look(watch)));
    return watch;
  }

  #letCrowdIn(): CrowdProcess | undefined {
    const { players, seed } = this.#options;
    if (players === 0) return undefined;
    const { folder } = this.#world;
    const words = ['--data', folder, '--players', String(players), '--seed', String(seed)];
    this.#crowd = new CrowdProcess(this.#doors.clock, (listener) =>
      this.#startChild('players', ['players', ...words], listener),
    );
    this.#show.event(`${players} test players are logging in`);
    void this.#crowd.gathered.then((isDone) => {
      if (!isDone || this.#isEnding) return;
      const { forMs } = this.#options;
      this.#show.event(`all test players are in${forMs === undefined ? '' : `: ${formatDuration(forMs)} begin now`}`);
    });
    // A world does not end with those who test it.
    void this.#crowd.ended.then((how) => {
      if (!this.#isEnding) this.#show.event(`${describeCrowdEnd(how)}. The world continues without them`);
    });
    return this.#crowd;
  }

  async #endCrowd(crowd: CrowdProcess | undefined): Promise<CrowdResult | undefined> {
    if (crowd === undefined) return undefined;
    this.#show.progress('the test players finish their trades and count what they own');
    const result = await crowd.finish();
    if (result !== undefined) return result;
    this.#show.progress(describeCrowdEnd(await crowd.ended));
    return undefined;
  }

  async #look(watch: Watch, recount: boolean = false): Promise<WorldView> {
    for (const { kind, text } of await watch.look(recount)) this.#happened(kind, text);
    this.#page?.broadcaster.looked(watch);
    this.#reportChange(watch.view);
    this.#finishing?.goOn();
    const world = this.#changeable(watch);
    Promise.all([catchUp(world, this.#learner), keepUp(world)]).catch((cause: unknown) => this.#failed(cause));
    return watch.view;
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
      durationMs: this.#doors.clock.monotonicMs() - readyAtMs,
      players: this.#options.players,
      leaderChanges: watch.leaderChanges,
      promotions: watch.promotions,
      lostEntries: watch.lostEntries,
      nodes: this.#supervisor.facts,
      replicas: watch.standings(),
      holdings: watch.holdings,
    });
  }

  #notify({ node, kind, words }: ProcessEvent): void {
    if (kind === 'ready' && this.#watch === undefined) {
      const { facts } = this.#supervisor;
      const up = facts.filter(({ condition }) => condition === 'up').length;
      this.#show.progress(`${up} of ${facts.length} nodes ready (${node})`);
      return;
    }
    this.#happened(kindOf(kind), `${node} is ${kind}${words === '' ? '' : ` (${words})`}`);
  }

  #happened(kind: HappeningKind, text: string): void {
    this.#show.event(text);
    this.#page?.broadcaster.happened(kind, text);
  }

  async #openPage(): Promise<void> {
    try {
      this.#page = await openPage({
        world: () => this.#world,
        clock: this.#doors.clock,
        answer: (question) => this.answer(question),
      });
      this.#show.page(this.#page);
    } catch (cause) {
      if (!(cause instanceof StartError)) throw cause;
      this.#show.event(`there is no dashboard: ${cause.message}`);
    }
  }

  #startNode(name: string, listener: ChildListener): Child {
    const child = this.#startChild(name, nodeCommand(this.#world, name, this.#options), listener);
    const faults = this.#network.reportedAtStart(name);
    if (faults !== undefined) child.notify(faults);
    return child;
  }

  #startChild(name: string, args: readonly string[], listener: ChildListener): Child {
    const stderrFile = `${this.#world.folder}/${name}.stderr`;
    return startChild({ script: this.#doors.script, args, stderrFile }, listener);
  }

  #abort(): void {
    this.#crowd?.abort();
    this.#supervisor.abort();
  }
}
