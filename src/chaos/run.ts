// `bluemarble fault chaos`: one drill from the first process to the verdict.
//
// The CLI calls `runChaos`. In order: draw and print the schedule, start a world, let the players in, strike
// while they play, heal, wait until the world is whole, read everything, judge, draw the picture.
// Invariant: whatever happens in between, no process and no temporary file is left; a world that broke its
// promise keeps its folder, for whoever looks into it.
import { makeTempFolder, mustTakeFiles, removeFolder } from '../adapters/node/files/drill-files.ts';
import { enterOwnNetwork } from '../adapters/node/peers/own-network.ts';
import { pause } from '../crowd/insist.ts';
import type { ProcessEvent } from '../host/supervisor/node-process.ts';
import type { RunPorts } from '../host/run.ts';
import { renderPlain } from '../host/status/screen.ts';
import { Stops } from '../host/core/stops.ts';
import type { WorldView } from '../host/status/view.ts';
import type { DrawnWorldFile } from '../host/core/world-file.ts';
import { pauseUntil } from '../host/core/waits.ts';
import { worldFeatures } from '../presets/registry.ts';
import type { Appointment } from '../verify/invariants.ts';
import { Cluster } from './cluster.ts';
import { DrillPlayers } from './drill-players.ts';
import { type GrowthPlan, planGrowth } from './growth-plan.ts';
import { growthCheck, growWorld } from './growth.ts';
import { judgeWorld } from './judge-world.ts';
import {
  describeStop,
  EXIT_STOPPED,
  exitCodeOf,
  leaveTraces,
  type Repeatable,
  type ReportedStory,
  type Traces,
  writeStory,
} from './leave-traces.ts';
import { fightRegion, noFightIn } from './fighters.ts';
import { drawFaults, strikeAll } from './nemesis.ts';
import { mustBeNew, mustShow, type OwnDrill } from './own-drill.ts';
import { PATIENCE_MS } from './patience.ts';
import { lookEverySecond, ReportedTroubles } from './progress.ts';
import { Promotions } from './promotions.ts';
import { publishAll, publishChecks, type PublishPlan } from './publishes.ts';
import { Recorder } from './recorder.ts';
import type { Strike } from './schedule.ts';
import { lossesAmong } from './store-book.ts';
import { Timeline } from './timeline.ts';
import type { Story, Verdict } from './verdict.ts';
import { isWhole, moved } from './world-facts.ts';

/** A little of ordinary life behind the faults, so that the picture shows that it is one. */
const ORDINARY_MS = 1_000;
/** In the world's folder. */
const TAP_FOLDER = 'applied';

const NO_ATTACK: Pick<Traces, 'struck' | 'publishes' | 'changes'> = { struck: [], publishes: [], changes: [] };

export interface ChaosOptions extends Repeatable {
  /** The world's folder, which then stays; `undefined`: a temporary one. */
  readonly folder: string | undefined;
  /** A studio's features beside the stock ones, and what players do with them; `undefined`: none. */
  readonly world: DrawnWorldFile | undefined;
  /** What becomes of these features while players play; `undefined`: they stay as they are. */
  readonly publish: PublishPlan | undefined;
  readonly isJson: boolean;
}

/** What a drill came to. */
export interface Drilled {
  readonly seed: number;
  readonly verdict: Verdict;
  readonly story: Story;
  readonly traces: Traces;
  /** How many faults hit somebody. */
  readonly faults: number;
  /** The operator ended it before its time. */
  readonly isStopped: boolean;
}

/** Records the events of a drill, before any check runs. */
interface DrillRecord extends Pick<Traces, 'schedule' | 'struck' | 'publishes' | 'changes'> {
  readonly players: DrillPlayers;
  readonly timeline: Timeline;
  readonly recorder: Recorder;
  readonly promotions: Promotions;
  /** The path of the recording. */
  readonly tale: string;
  readonly areAllIn: boolean;
  /** The faults ended at this time. */
  readonly healedMs: number;
  /** How long the world took to recover, or `undefined` if it never did. */
  readonly settledMs: number | undefined;
}

/** Runs a drill; the exit code. Throws `StartError` when the world can't start, or no fault can come. */
export function runChaos(options: ChaosOptions, ports: RunPorts): Promise<number> {
  return runDrill(options, ports, (drilled) => {
    if (options.isJson) ports.terminal.print(`${JSON.stringify(reportOf(drilled))}\n`);
  });
}

/** For scripts, as one line of JSON. */
export function reportOf({ seed, verdict, story, faults, isStopped, traces }: Drilled): object {
  return { seed, ...verdict, ...story, faults, isStopped, ...traces };
}

/** As `runChaos`, but prints nothing for scripts: `judged` is told what it came to, unless it never began. */
export async function runDrill(
  options: ChaosOptions,
  ports: RunPorts,
  judged: (drilled: Drilled) => void,
): Promise<number> {
  mustTakeFiles(options.out);
  if (options.isFight && options.world !== undefined) throw noFightIn(options.world);
  for (const world of [options.world, ...(options.publish?.files ?? [])])
    if (world !== undefined) mustShow(world, options);
  if (options.isFight) mustBeNew(options.folder, 'a fight is judged by its logs');
  if (options.isGrowing === true) mustBeNew(options.folder, '--grow plans its changes');
  if (options.stopsHub === true) mustBeNew(options.folder, "--stop-hub chooses the hub's members");
  if (options.isKernel) enterOwnNetwork();
  const folder = options.folder ?? makeTempFolder('bluemarble-chaos-');
  const drill = new Drill(options, ports, folder);
  let verdict: Verdict | undefined;
  try {
    return await drill.run((drilled) => {
      ({ verdict } = drilled);
      judged(drilled);
    });
  } finally {
    if (options.folder === undefined && verdict?.verdict !== 'violated') removeFolder(folder);
    else if (options.folder === undefined) drill.note(`the world is kept for whoever looks: ${folder}`);
  }
}

class Drill {
  readonly #options: ChaosOptions;
  readonly #ports: RunPorts;
  readonly #folder: string;
  readonly #ending = new AbortController();
  /** The operator wants no verdict any more. */
  readonly #leaving = new AbortController();
  readonly #leaders: Appointment[] = [];
  readonly #troubles = new ReportedTroubles();
  #beganMs: number = Number.POSITIVE_INFINITY;
  #growth: GrowthPlan | undefined;
  #tale: ReportedStory | undefined;

  constructor(options: ChaosOptions, ports: RunPorts, folder: string) {
    this.#options = options;
    this.#ports = ports;
    this.#folder = folder;
  }

  /** Where the nodes write down what they apply, if they are to. */
  get #tapFolder(): string {
    return `${this.#folder}/${TAP_FOLDER}`;
  }

  readonly note = (text: string): void => {
    const { terminal } = this.#ports;
    if (this.#options.isJson) terminal.note(`${text}\n`);
    else terminal.print(`${text}\n`);
  };

  /** With the time since the drill began. */
  #say(words: string): void {
    this.note(`${seconds(this.#sinceBeginMs())}  ${words}`);
  }

  async run(judged: (drilled: Drilled) => void): Promise<number> {
    const { terminal, clock } = this.#ports;
    const stops = new Stops(terminal, clock);
    void stops.first.then(() => this.#ending.abort());
    const shimsFolder = makeTempFolder('bluemarble-shims-');
    let cluster: Cluster | undefined;
    try {
      cluster = await this.#open(shimsFolder);
      stops.onSecond(() => {
        this.#leaving.abort();
        cluster?.abort();
      });
      const fightsIn = this.#options.isFight ? fightRegion(cluster.world.topology) : undefined;
      const schedule = drawFaults(cluster, { ...this.#options, fightsIn }, this.note);
      if (this.#options.isGrowing === true) this.#growth = this.#planGrowth(cluster);
      this.note('starting the world');
      const started = await Promise.race([cluster.start().then(() => true), stops.first.then(() => false)]);
      if (!started) {
        this.note(describeStop(0, this.#options.forMs));
        return EXIT_STOPPED;
      }
      const drilled = await this.#drill(cluster, schedule, stops.first);
      if (drilled === undefined) return EXIT_STOPPED;
      const { verdict } = drilled.verdict;
      const isStopped = this.#ending.signal.aborted;
      judged({ ...drilled, isStopped });
      return stops.isAtOnce ? EXIT_STOPPED : exitCodeOf(verdict, isStopped);
    } finally {
      await cluster?.stop();
      removeFolder(shimsFolder);
      stops.release();
    }
  }

  #planGrowth(cluster: Cluster): GrowthPlan {
    const { world, publish, seed } = this.#options;
    const versions = [world, ...(publish?.files ?? [])].map((file) => worldFeatures(file?.features ?? []));
    const plan = planGrowth(cluster.world.topology, versions, seed);
    this.note(`the operator makes ${plan.steps.length} changes meanwhile`);
    return plan;
  }

  #open(shimsFolder: string): Promise<Cluster> {
    const { basePort, isWan, isKernel, shards, topologyName, world, isFight, stopsHub } = this.#options;
    return Cluster.open({
      shards,
      stopsHub,
      topologyName,
      folder: this.#folder,
      file: world,
      tapFolder: world === undefined && !isFight ? undefined : this.#tapFolder,
      shimsFolder,
      basePort,
      isWan,
      isKernel,
      ports: this.#ports,
      notify: (event) => this.#notify(event),
      happened: (text) => this.#say(text),
    });
  }

  /** `undefined`: it was left without a verdict. */
  async #drill(
    cluster: Cluster,
    schedule: readonly Strike[],
    stopped: Promise<void>,
  ): Promise<Omit<Drilled, 'isStopped'> | undefined> {
    const { seed, forMs, out, publish } = this.#options;
    const { topology, folder } = cluster.world;
    const timeline = new Timeline(() => this.#sinceBeginMs());
    const recorder = new Recorder(out, `seed-${seed}`);
    recorder.begin('world', undefined);
    const promotions = new Promotions(
      () => cluster.world.topology,
      (node) => cluster.nameOf(node),
    );
    const where = { topology, folder, tapFolder: this.#tapFolder, clock: this.#ports.clock, note: this.note };
    const planned = { later: publish?.files ?? [], growth: this.#growth };
    const players = new DrillPlayers({ ...this.#options, ...where, ...planned, recorder, timeline });
    this.note(players.describe());
    this.#beganMs = performance.now();
    const progress = this.#showProgress(cluster, recorder, [promotions, players]);
    try {
      const areAllIn = await Promise.race([players.begin(), stopped.then(() => false)]);
      if (!areAllIn && this.#ending.signal.aborted) {
        // The histories don't have their start yet, so a verdict would blame the world.
        this.note(describeStop(0, forMs));
        return undefined;
      }
      this.#beganMs = performance.now();
      const attack = areAllIn ? await this.#attack(cluster, schedule, players.own) : NO_ATTACK;
      if (areAllIn) await pause(Math.max(0, forMs - this.#sinceBeginMs()), this.#ending.signal);
      const healedMs = this.#sinceBeginMs();
      this.note(`${seconds(healedMs)}  all faults end`);
      const settledMs = await this.#settle(cluster);
      if (this.#leaving.signal.aborted) return undefined;
      await pause(ORDINARY_MS, this.#ending.signal);
      await players.finish();
      const recorded = { players, timeline, recorder, promotions, tale: progress.tale };
      return await this.#judge(cluster, { ...recorded, ...attack, schedule, areAllIn, healedMs, settledMs });
    } finally {
      await progress.stop();
      players.leave();
    }
  }

  /** Checks the world, prints the verdict, and writes the picture. */
  async #judge(cluster: Cluster, record: DrillRecord): Promise<Omit<Drilled, 'isStopped'>> {
    const { seed, publish } = this.#options;
    const { players, timeline, promotions, struck, publishes } = record;
    const [{ clock }, note] = [this.#ports, this.note];
    const faults = struck.filter(({ nodes }) => nodes.length > 0).length;
    const losses = lossesAmong(struck, { nodes: cluster.allNodes }, this.#beganMs);
    const misread = players.own?.misread ?? [];
    const published =
      publish && publishChecks(publishes, { times: publish.times, spans: timeline.spans, struck, misread });
    const grown = this.#growth && [growthCheck(record.changes, this.#growth.steps.length)];
    const changed = [
      ...(published ?? []),
      ...(grown ?? []),
      ...(players.neighbours ? [players.neighbours.judge()] : []),
    ];
    const leaders = this.#leaders;
    const verdict = await judgeWorld(cluster, { ...record, leaders, losses, faults, changed, clock, note });
    const story = {
      ...timeline.totals,
      leaderChanges: cluster.watch.leaderChanges,
      promotions: promotions.count,
      lostEntries: promotions.lostEntries,
    };
    const ended = { troubles: this.#troubles.all, kernel: cluster.kernel, isStopped: this.#ending.signal.aborted };
    const traces = leaveTraces({ ...record, ...ended, verdict, story, faults, note }, this.#options);
    return { seed, verdict, story, faults, traces };
  }

  /** Until the last fault is over, the last file is published, and the last change is made. */
  async #attack(cluster: Cluster, schedule: readonly Strike[], own: OwnDrill | undefined): Promise<typeof NO_ATTACK> {
    const [{ clock, script }, { publish, seed, forMs }] = [this.#ports, this.#options];
    const about = {
      cluster,
      clock,
      ending: this.#ending.signal,
      sinceBeginMs: () => this.#sinceBeginMs(),
      notify: (words: string) => this.#struck(words),
    };
    const became = (file: DrawnWorldFile): void => own?.become(file);
    const publishing = publish === undefined ? [] : publishAll({ ...about, ...publish, script, seed, forMs, became });
    const growing = this.#growth === undefined ? [] : growWorld(this.#growth, { ...about, seed, forMs });
    const [struck, publishes, changes] = await Promise.all([strikeAll(schedule, about), publishing, growing]);
    return { struck, publishes, changes };
  }

  /** Heals again and again: a node that was to be killed may have been brought up by nobody. */
  async #settle(cluster: Cluster): Promise<number | undefined> {
    const beganMs = performance.now();
    const hasSettled = await pauseUntil(this.#ports.clock, PATIENCE_MS, async () => {
      if (this.#leaving.signal.aborted) return true;
      cluster.heal();
      this.#noteLeaders(await cluster.look());
      return isWhole(cluster.watch.view);
    });
    return hasSettled ? performance.now() - beganMs : undefined;
  }

  /** `tale`: the path of its story. */
  #showProgress(
    cluster: Cluster,
    recorder: Recorder,
    [promotions, { merchants, neighbours }]: readonly [Promotions, DrillPlayers],
  ): { readonly tale: string; stop(): Promise<void> } {
    const tale = writeStory(cluster, { ...this.#options, clock: this.#ports.clock });
    this.#tale = tale;
    let before = 0;
    const looks = lookEverySecond(async () => {
      const view = await cluster.look();
      this.#noteLeaders(view);
      promotions.note(cluster.watch.statuses);
      merchants.looked(view);
      neighbours?.looked(view);
      tale.looked();
      for (const words of this.#troubles.note(view, this.#sinceBeginMs())) this.#say(words);
      this.#say([`${recorder.operations - before} operations`, renderPlain(view), ...moved(view)].join(' | '));
      before = recorder.operations;
    });
    return { tale: tale.path, stop: () => looks.stop().finally(() => tale.end()) };
  }

  #struck(words: string): void {
    this.#say(words);
    this.#tale?.struck(words);
  }

  #noteLeaders({ groups }: WorldView): void {
    for (const { group, leader, term } of groups) {
      if (leader !== undefined) this.#leaders.push({ group, epoch: term, node: leader });
    }
  }

  #notify(event: ProcessEvent): void {
    const { node, kind, words } = event;
    if (this.#beganMs === Number.POSITIVE_INFINITY) return;
    this.#tale?.kept(event);
    if (kind !== 'restarting' && kind !== 'failed') return;
    this.#say(`${node} is ${kind} (${words})`);
  }

  #sinceBeginMs(): number {
    return performance.now() - this.#beganMs;
  }
}

function seconds(ms: number): string {
  return `${(Math.max(0, ms) / 1_000).toFixed(1).padStart(6)} s`;
}
