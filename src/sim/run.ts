// One simulated run: a seed goes in, a verdict comes out.
//
// `cli/sim.ts` and the tests call it. First faults come for a while, then all of them end and the world
// must be whole again; then it must stay calm, bear one node that was away, and replace a leader that
// hears nobody. Safety is looked at after every step, liveness at the end of each part.
import { crc32c } from '../base/crc32c.ts';
import { Random } from '../base/random.ts';
import { logRules } from '../services/topology/log-rules.ts';
import { surroundingsOf } from '../services/topology/surroundings.ts';
import type { Topology } from '../services/topology/topology.ts';
import { economyScopeOf, type EconomyScope } from '../world/economy-replay.ts';
import { tracksPlayers } from '../world/test-players/standing-players.ts';
import { createVersionedMachine } from '../world/group-machine.ts';
import { lostHistory } from './checks/settled-topology.ts';
import { areRegionsCommitted, type ClusterLook, isGroupLevel, lookAt } from './cluster/levels.ts';
import { topologyOfNodes } from './cluster/shipped-node.ts';
import { VirtualSpace } from './cluster/virtual-space.ts';
import { comeBack, deposePrimary } from './drills/leader-drills.ts';
import { REGIONS_SERVE_MS_MAX, RunProgress } from './drills/run-progress.ts';
import { crossTheEdge } from './drills/crossing-drill.ts';
import { deafenLeader, exchange, goHome, keepCalm, rejoin, transfer } from './drills/drills.ts';
import { bearTheEdge } from './drills/edge-drill.ts';
import { forgetCopy } from './drills/lost-copy-drill.ts';
import { putFolderBack } from './drills/older-folder-drill.ts';
import { areEventsTaken, areOutboxesEmpty, compareChat, orderChat, primariesOf } from './drills/region-events.ts';
import { areWorkshopsAnswered, countRareItems } from './drills/rare-items.ts';
import { countPurchases, openSaga } from './drills/sagas.ts';
import { rotMemory } from './drills/rot-drill.ts';
import { JudgedWorld } from './judged-world.ts';
import { Growth } from './nemesis/growth.ts';
import { SIM_TICK_MS } from './plan/motion-plan.ts';
import { hasNewCode, isNewCode, type Plan } from './plan/plan.ts';
import { checkEconomy } from './checks/economy-checks.ts';
import { isLiveness } from './checks/violation.ts';
import { Walkers } from './drills/walkers.ts';
import {
  onTopology,
  heldEverywhere,
  readyForShards,
  shardedWorld,
  withoutHomes,
  sharingWorld,
  wildWorld,
  type WorldUnderTest,
} from './play/worlds.ts';
import { evolvingWorld } from './play/evolving-world.ts';
import { marketWorld } from './play/market-world.ts';
import { replay } from './checks/replay.ts';
import { Foragers } from './wilds/foragers.ts';
import type { Note, Verdict } from './verdict.ts';
import type { TopologyName } from '../wire/topology/topology-names.ts';

/** Players who walk are in the world by then. */
const FORAGE_US = 900_000;
/** A healed world serves again within so many of the longest election timeouts. */
const ELECTION_MS = 300;
/** A group that spans oceans is so many times more patient (`protocols/raft/progress.ts`). */
const WIDE_PATIENCE = 4;
const SERVE_ELECTIONS_MAX = 27;
/** Regions serve again first. Then several changes may have to take their turns in one log. */
const GROWTH_MS_MAX = 40_000;
const CHANGE_ELECTIONS_MAX = 27;
const CONVERGE_ELECTIONS_MAX = 27;
/** From one bite of a wolf to the next. */
const BITE_MS = 1_000;

/** What was lost on a link is noticed by the next comparison. */
const SPREAD_MS_MAX = 8_000;

export type { Note, Verdict };

/** `untilMs`: what comes later in the run is not asked for. */
export async function runPlan(plan: Plan, world: WorldUnderTest, note?: Note, untilMs?: number): Promise<Verdict> {
  if (plan.realms !== undefined) {
    // It brings the whole client, which no other run needs.
    const { RealmRun } = await import('./realms/realm-run.ts');
    return new RealmRun(plan, plan.realms, note).verdict();
  }
  // The space of players who stand still takes the place of the one that walkers need.
  const played = arePlayersPlaced(world) ? { ...plan, motion: undefined } : plan;
  const drawn = peopled(plan, world);
  const sized = drawn === world ? drawn : onTopology(nameOfNodes(world.topology), drawn);
  const chosen = plan.hasHomes === true ? sized : withoutHomes(sized);
  const addsShard = plan.growth?.some(({ kind }) => kind === 'add-shard') === true;
  return new Run(played, addsShard ? readyForShards(chosen) : chosen, note).verdict(untilMs);
}

function nameOfNodes({ nodes }: Topology): TopologyName {
  if (nodes.length === 1) return 'one';
  return nodes.some(({ isCombined }) => isCombined) ? 'small' : 'standard';
}

function arePlayersPlaced(world: WorldUnderTest): boolean {
  return [world, ...world.later].some(({ features }) => tracksPlayers(features));
}

/** The stock world has no code of a studio's that could change, and little without one order. */
function peopled(plan: Plan, world: WorldUnderTest): WorldUnderTest {
  if (plan.hasWilds === true) return wildWorld;
  if (world.codeChanges === 'some' && hasNewCode(plan)) return evolvingWorld;
  if (world.stores === 'some' && plan.hasStore === true) return sharingWorld;
  if (plan.shards !== undefined) return shardedWorld(plan.shards);
  return plan.hasMarket === true ? marketWorld : world;
}

function asPlanned(topology: Topology, { isMobile, homeCalmMs, readsAnywhere, growth }: Plan): Topology {
  const held = isMobile ? heldEverywhere(topology) : topology;
  const reads = readsAnywhere ? 'any' : 'leader';
  const groups = held.groups.map((group) => ({ ...group, reads }) as const);
  // Spaces take their tick from each later topology.
  const regions = growth === undefined ? held.regions : held.regions.map((plan) => ({ ...plan, tickMs: SIM_TICK_MS }));
  return { ...held, groups, regions, ...(homeCalmMs === undefined ? {} : { homeAfterMs: homeCalmMs }) };
}

class Run {
  readonly #plan: Plan;
  readonly #judged: JudgedWorld;
  readonly #queue: JudgedWorld['queue'];
  readonly #verdicts: JudgedWorld['verdicts'];
  readonly #invariants: JudgedWorld['invariants'];
  readonly #regionInvariants: JudgedWorld['regionInvariants'];
  readonly #cluster: JudgedWorld['cluster'];
  readonly #operator: JudgedWorld['operator'];
  readonly #nemesis: JudgedWorld['nemesis'];
  readonly #workload: JudgedWorld['workload'];
  readonly #growth: Growth;
  readonly #walkers: Walkers;
  /** `undefined` where there are no things. */
  readonly #foragers: Foragers | undefined;
  readonly #answerChecker: JudgedWorld['answerChecker'];
  readonly #store: JudgedWorld['store'];
  readonly #books: JudgedWorld['books'];
  readonly #progress: RunProgress;
  readonly #note: Note | undefined;
  readonly #hasOwnMint: boolean;
  readonly #economy: EconomyScope | undefined;
  readonly #look = (): ClusterLook => lookAt(this.#cluster);

  constructor(plan: Plan, world: WorldUnderTest, note: Note | undefined) {
    this.#plan = plan;
    this.#note = note;
    this.#hasOwnMint = world.hasOwnMint;
    this.#economy = economyScopeOf([world, ...world.later].map(({ features }) => features));
    const marks =
      note && ((lane: number, what: string): void => note(this.#queue.nowUs / 1_000, lane, what, this.#look));
    const topology = asPlanned(world.topology, plan);
    const wallMs = (): number => this.#cluster.machine(topology.regions[0]?.copies[0] ?? 0).wallMs;
    const virtualSpace = arePlayersPlaced(world) ? new VirtualSpace(topology.regions, wallMs) : undefined;
    const judged = new JudgedWorld({ plan, world, topology, virtualSpace, note: marks });
    const { queue, verdicts, cluster, operator, workload, invariants, regionInvariants } = judged;
    virtualSpace?.follow(cluster);
    this.#judged = judged;
    [this.#queue, this.#verdicts, this.#cluster, this.#operator, this.#workload] = [
      queue,
      verdicts,
      cluster,
      operator,
      workload,
    ];
    [this.#invariants, this.#regionInvariants] = [invariants, regionInvariants];
    [this.#nemesis, this.#answerChecker] = [judged.nemesis, judged.answerChecker];
    [this.#store, this.#books] = [judged.store, judged.books];
    this.#foragers = judged.things && new Foragers(cluster, plan, { stage: workload, things: judged.things });
    this.#walkers = new Walkers(cluster, plan, this.#foragers && ((...shown) => this.#foragers?.sees(...shown)));
    this.#growth = new Growth(cluster, operator);
    this.#progress = new RunProgress({
      queue,
      verdicts,
      cluster,
      operator,
      workload,
      invariants,
      regionInvariants,
      electionMs: ELECTION_MS * (plan.network.isWide ? WIDE_PATIENCE : 1),
      mark: (what) => this.#mark(what),
    });
  }

  async verdict(untilMs?: number): Promise<Verdict> {
    const progress = this.#progress;
    if (untilMs !== undefined) this.#queue.at(untilMs * 1_000, () => this.#verdicts.end());
    const { deafLeaderOf, ...drill } = this.#plan.drill;
    this.#cluster.startAll();
    this.#nemesis.schedule();
    this.#growth.schedule();
    this.#queue.at(300_000, () => this.#workload.begin());
    this.#walkers.begin();
    this.#queue.at(FORAGE_US, () => this.#foragers?.begin(this.#walkers.all));
    await progress.for(this.#plan.chaosMs);
    await this.#recover();
    if (this.#plan.homeCalmMs !== undefined) await goHome(progress, this.#plan.homeCalmMs);
    await keepCalm(progress);
    this.#unwatchIfCombined();
    await rejoin(progress, this.#nemesis, this.#plan.drill);
    this.#walkers.unwatch();
    if (drill.transfer !== undefined) await transfer(progress, drill.transfer);
    if (drill.exchange !== undefined) {
      await exchange(progress, drill.exchange, new Random(`drills ${this.#plan.seed}`));
    }
    if (drill.edge !== undefined) {
      const random = new Random(`edge ${this.#plan.seed}`);
      await bearTheEdge(progress, this.#nemesis, { drill: drill.edge, random });
    }
    if (deafLeaderOf !== undefined) await deafenLeader(progress, this.#nemesis, deafLeaderOf);
    if (drill.depose !== undefined) {
      const random = new Random(`depose ${this.#plan.seed}`);
      await deposePrimary(progress, this.#nemesis, { drill: drill.depose, random });
    }
    if (drill.losesCopyOf !== undefined) {
      const random = new Random(`lost copy ${this.#plan.seed}`);
      await forgetCopy(progress, this.#nemesis, { region: drill.losesCopyOf, random, serveMs: REGIONS_SERVE_MS_MAX });
    }
    if (drill.comesBack) await comeBack(progress, this.#nemesis);
    this.#workload.isOver = true;
    await this.#foragers?.bearPromotion(progress);
    await this.#cross();
    if (drill.putsBack || drill.rotsMemory) this.#unwatchIfCombined();
    if (drill.putsBack) await this.#putBack();
    if (drill.rotsMemory) await this.#rot();
    this.#workload.isOver = true;
    await progress.until(() => this.#workload.open === 0, 4_000);
    this.#answerChecker.finish();
    await this.#spreadAll();
    return await this.#conclude();
  }

  /** A drill that strikes a combined member of a group also strikes its gateway and regions. */
  #unwatchIfCombined(): void {
    if (this.#cluster.world.topology.nodes.some(({ isCombined }) => isCombined)) this.#walkers.unwatch();
  }

  async #conclude(): Promise<Verdict> {
    const economy = this.#economy && !this.#progress.isOver && (await checkEconomy(this.#progress, this.#economy));
    const { first } = this.#verdicts;
    const publish = first === undefined ? this.#plan.faults.filter(isNewCode).length : 0;
    if (first !== undefined) this.#note?.(this.#queue.nowMs, 0, `${first.invariant}: ${first.what}`, this.#look);
    return {
      result: first === undefined ? 'ok' : isLiveness(first) ? 'liveness' : 'safety',
      invariant: first?.invariant,
      what: first?.what ?? '',
      steps: this.#cluster.steps,
      virtualMs: this.#queue.nowMs,
      digest: this.#cluster.digest.toString(16).padStart(8, '0'),
      decided: this.#answerChecker.decided,
      decidedOf: Object.fromEntries(this.#workload.decidedOf),
      exercised: this.#judged.exercised(),
      changes: { ...this.#growth.finished, ...(publish > 0 && { publish }) },
      unavailable: this.#answerChecker.unavailable,
      uncertain: this.#answerChecker.uncertain,
      ...(economy && { economy }),
    };
  }

  /** Behind a broken promise nothing happens any more: whatever part of the run comes next is not told. */
  #mark(what: string): void {
    if (!this.#verdicts.isOver) this.#note?.(this.#queue.nowMs, 0, what, this.#look);
  }

  /** Where most is decided. */
  get #busiest(): number | undefined {
    const { groups } = this.#cluster.world.topology;
    return groups.find(({ features }) => features.includes('holdings'))?.number;
  }

  async #putBack(): Promise<void> {
    const group = this.#busiest;
    const random = new Random(`older folder ${this.#plan.seed}`);
    if (group !== undefined) await putFolderBack(this.#progress, this.#nemesis, { group, random });
  }

  async #rot(): Promise<void> {
    const group = this.#busiest;
    const random = new Random(`rot ${this.#plan.seed}`);
    if (group !== undefined) await rotMemory(this.#progress, { group, random });
  }

  /** Somebody is struck while he walks over an edge; in the end all who walk are where they are. */
  async #cross(): Promise<void> {
    const crossing = this.#plan.motion?.crossing;
    const walkers = this.#walkers;
    if (crossing !== undefined) await crossTheEdge(this.#progress, this.#nemesis, { drill: crossing, walkers });
    await walkers.settle(this.#progress, 'when all is over', crossing === undefined);
  }

  /**
   * All faults end: fresh commands are done at every gateway, changes of members that were begun come to
   * their end, and all copies become equal.
   */
  async #recover(): Promise<void> {
    const progress = this.#progress;
    const { electionMs, mark } = progress.parts;
    mark('all faults end');
    this.#nemesis.heal();
    if (this.#plan.growth === undefined) this.#operator.tend();
    else await this.#finishGrowth();
    const regionsMs = this.#plan.regions === undefined ? 0 : REGIONS_SERVE_MS_MAX;
    const serveMs = Math.max(SERVE_ELECTIONS_MAX * electionMs, regionsMs);
    await progress.serve(serveMs, 'after all faults ended');
    const changeMs = CHANGE_ELECTIONS_MAX * electionMs;
    if (!(await progress.until(() => this.#operator.isDone, changeMs))) {
      const what = `a change of members has not ended within ${changeMs} ms`;
      progress.broken('CHANGE', `${what}: ${progress.picture()}`);
    }
    this.#workload.isOver = true;
    const limitMs = CONVERGE_ELECTIONS_MAX * electionMs;
    if (await this.#converges(limitMs)) this.#compare();
    else progress.broken('CONVERGE', `${limitMs} ms after all faults ended, ${this.#unfinished()}`);
    await this.#walkers.settle(progress, 'after all faults ended');
    await this.#foragers?.settle(progress, 'after all faults ended');
  }

  /** Every change that the log has accepted must finish, while players play on. */
  async #finishGrowth(): Promise<void> {
    const [progress, growth] = [this.#progress, this.#growth];
    const isFinished = (): boolean => {
      growth.replaceDamaged();
      return growth.unfinished() === undefined;
    };
    if (!(await progress.until(isFinished, GROWTH_MS_MAX))) {
      progress.broken(
        'GROW',
        `${GROWTH_MS_MAX} ms after all faults ended, ${growth.unfinished()}: ${progress.picture()}`,
      );
    }
    const lost = lostHistory(this.#cluster.world, growth.lost);
    if (lost !== undefined) progress.broken('HISTORY', lost);
    this.#mark('all changes are finished');
  }

  /** Wolves keep biting players who stand still. Each bite is an event, so an outbox may never be trimmed to its end. */
  async #converges(limitMs: number): Promise<boolean> {
    const [progress, cluster] = [this.#progress, this.#cluster];
    if (await progress.until(() => this.#unfinished() === undefined, limitMs)) return true;
    if (this.#plan.hasWilds !== true || areOutboxesEmpty(cluster)) return false;
    return progress.until(() => this.#unfinished(areEventsTaken(primariesOf(cluster))) === undefined, BITE_MS);
  }

  /** What is not over; `undefined` once all who vote have applied all that is there, and so have all copies of regions. */
  #unfinished(areTaken?: boolean): string | undefined {
    const { open, known } = this.#workload;
    if (open > 0) return `${open} calls of players have no answer`;
    if (!this.#progress.areRegionsLevel) return `not all copies of regions have caught up: ${this.#progress.picture()}`;
    if (!(areTaken ?? areOutboxesEmpty(this.#cluster))) return 'an event of a region has not been taken';
    if (this.#store?.invariants.areLevel === false)
      return `copies of the store differ: ${this.#store.invariants.picture()}`;
    const hasWorkshops = this.#workload.hasStock('crafting');
    if (hasWorkshops && !areWorkshopsAnswered(this.#cluster, known.players))
      return 'a workshop waits for its rare item';
    if (!this.#books.areAtRest) return 'gold or items are on their way between shards';
    const group = this.#cluster.world.topology.groups.find(({ number }) => !isGroupLevel(this.#cluster, number));
    if (group !== undefined) return `not all copies of ${group.name} have caught up: ${this.#progress.picture()}`;
    // Copies of a region apply an entry before it is committed, but the checks read only committed entries.
    if (!areRegionsCommitted(this.#cluster)) return 'the last entry of a region is not committed';
    return openSaga(this.#cluster);
  }

  #compare(): void {
    this.#store?.compare();
    if (this.#plan.hasMarket === true) countPurchases(this.#cluster, this.#verdicts);
    if (this.#judged.keepsStock('chat')) {
      compareChat(this.#cluster, this.#verdicts);
      orderChat(this.#cluster, this.#verdicts);
    }
    const { all: books, startingItems } = this.#books;
    if (books !== undefined && this.#judged.keepsStock('crafting')) {
      this.#judged.rareClaims = countRareItems(this.#regionInvariants.histories.values(), this.#verdicts, {
        books,
        startingItems,
        hasOwnMint: this.#hasOwnMint,
      });
    }
    this.#judged.things?.countItems(this.#invariants.histories.values());
    this.#judged.things?.countFinds();
    this.#judged.compareCopies();
    if (hasNewCode(this.#plan)) this.#replay();
  }

  /** What drills have left behind of features without one order: nothing may be missing. */
  async #spreadAll(): Promise<void> {
    const store = this.#store;
    if (store === undefined || this.#progress.isOver) return;
    // A drill may have restarted a combined node whose journal was damaged earlier. That node rightly stays down.
    const mayRun = (node: number): boolean => this.#cluster.globals.get(node)?.isRefused !== true;
    const areLevel = (): boolean => store.invariants.areLevelAt(store.invariants.copies.filter(mayRun));
    if (await this.#progress.until(areLevel, SPREAD_MS_MAX)) store.compare();
    else {
      const what = `copies of the store are not the same within ${SPREAD_MS_MAX} ms`;
      this.#progress.broken('CONVERGE', `${what}: ${store.invariants.picture()}`);
    }
  }

  #replay(): void {
    const { world } = this.#cluster;
    const topology = topologyOfNodes(world);
    const { groups, regions } = topology;
    const histories = [...this.#invariants.histories, ...this.#regionInvariants.histories];
    for (const plan of [...groups, ...regions]) {
      const [, log] = histories.find(([number]) => number === plan.number) ?? [];
      const rules = logRules(plan, world);
      const { machine } = createVersionedMachine(rules, surroundingsOf(topology, plan.number));
      if (log !== undefined) replay(log, machine, { features: world.features, verdicts: this.#verdicts });
    }
  }
}

/** A checksum of many digests, in their order. */
export function digestOf(digests: readonly string[]): string {
  const bytes = new TextEncoder().encode(digests.join(' '));
  return crc32c(bytes).toString(16).padStart(8, '0');
}
