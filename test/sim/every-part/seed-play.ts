// Plays one seed. Players call, servers fail, and the operator and the staff work side by side, in a drawn order.
//
// The restore divides the operations between two lives of the world. Each life ends at rest, where all checks run.
// A region's restore comes last, because the twin and the audit can't replay across it. It begins a third life.
// A site is lost only in that life, for the same reason.
import assert from 'node:assert/strict';
import { MOMENT_EVERY_MS, momentAt, timeOfMoment } from '../../../src/base/moment.ts';
import { Random } from '../../../src/base/random.ts';
import { shuffled } from '../../../src/chaos/schedule.ts';
import { worldFeatures } from '../../../src/presets/registry.ts';
import { withFirstRealms } from '../../../src/services/changes/first-realms.ts';
import { hasMoment } from '../../../src/services/backup/moment-spans.ts';
import { listBackup } from '../../../src/services/backup/reader.ts';
import type { Topology } from '../../../src/services/topology/topology.ts';
import { WALL_START_MS } from '../../../src/sim/machine/queue.ts';
import { drawPlan, drawTopology, SHORT_LOGS, strike, untilShipped } from '../backup/troubled-world.ts';
import { USED_UP } from './actions.ts';
import type { Payment } from './app-store.ts';
import { type Census, takeCensus } from './census.ts';
import { CHECKS } from './checks.ts';
import { FIRST_REALM, worldOf } from './drawn-world.ts';
import { fateOf, type Known, SKEW_MS_MAX } from './fates.ts';
import { codeOf, digestOf, drawSeasonLeadMs, Life } from './life.ts';
import { type Feast, planFeasts } from './live-calls.ts';
import { doubtAnswers, loseSite, type LostSite, releaseHeld } from './lost-site.ts';
import { type Change, CHANGES, CUT_MS_MAX, Operator, SHARD_CHANGES } from './operator.ts';
import { type NotedCall, Players } from './players.ts';
import { checkAudit, checkTwin } from './replays.ts';
import { type Operation, planOf } from './seed-plan.ts';
import { HOUR_MS } from './staff-desk.ts';
import { Staff } from './staff.ts';

/** This many calls are under way beside those that meet the start of an operation. */
const HANDS = 3;
const RUSH_MS = 30;
const FAULT_MS_MAX = 2_000;
/** Half of all operations get a fault of their own within this time. */
const AIMED_MS_MAX = 100;
/** Other faults follow each other within this time, and each life lasts at least as long. */
const CALM_MS_MAX = 4_000;
/** An operation waits this long for a season's end. It then begins before the end, or while the prizes go out. */
const SEASON_WAIT_MS_MAX = 6_000;
/** A lost reservation or a silent gateway takes up to a minute. A moved slot's copy keeps erased texts for three. */
const REST_MS_MAX = 400_000;

/** An operation that has succeeded. */
interface Finished {
  readonly operation: Operation;
  readonly fromMs: number;
  readonly untilMs: number;
  /** The world had one node when it began. */
  readonly isOnOneNode: boolean;
}

export class SeedPlay implements Known {
  life: Life;
  /** This is the last life whose entries can be replayed. */
  replayable: Life;
  readonly calls: NotedCall[] = [];
  readonly erased = new Set<number>();
  readonly erasedNames = new Set<string>();
  readonly barred = new Set<number>();
  readonly feasts: Feast[] = [];
  readonly payments: Payment[] = [];
  readonly posts = new Map<number, Set<string>>();
  dropped: Known['dropped'];
  undone: Known['undone'];
  lost: Known['lost'];
  readonly finished: Finished[] = [];
  faults = 0;
  /** The last census, which has passed all checks. */
  census: Census | undefined;
  readonly #random: Random;
  readonly #names = new Set(['ann', 'bob', 'cyd']);
  readonly #order: readonly Operation[];
  readonly #areas: number[];
  /** The restore keeps at least these first calls. */
  #settledCalls = 0;

  constructor(seed: number) {
    const random = new Random(`every part ${seed}`);
    const { parts, operations } = planOf(seed);
    this.#order = operations;
    const seasonEndsAtMs = WALL_START_MS + (parts.includes('seasons') ? drawSeasonLeadMs(random) : 0);
    const design = { parts, payments: this.payments, seasonEndsAtMs };
    const editions = [false, true].flatMap((isLater) => [false, true].map((hasFair) => ({ isLater, hasFair })));
    const codes = editions.map((each) => ({ digest: digestOf(each), features: worldOf(design, each) }));
    const edition = { isLater: false, hasFair: random.chance(1, 2) };
    const plan = { ...drawPlan(random), ...(random.chance(1, 2) && SHORT_LOGS) };
    const code = codeOf({ codes }, edition);
    const hasRealms = parts.includes('realms');
    const name = parts.includes('one node') ? 'one' : undefined;
    const shards = random.integer(1, hasRealms || name ? 1 : 2);
    // A world that is founded with realms takes no further shards. The others begin as one realm.
    const isFounded =
      hasRealms && !name && !operations.some((each) => SHARD_CHANGES.includes(each)) && random.chance(1, 2);
    const founded = (topology: Topology) =>
      isFounded ? withFirstRealms(topology, [FIRST_REALM, 'asia'], worldFeatures(code.features)) : topology;
    const beginning = {
      topology: drawTopology(random, code, shards, { grown: founded, name }),
      edition,
      wallMs: WALL_START_MS,
    };
    this.life = new Life({ ...design, seed, random, codes, plan, posts: this.posts }, beginning);
    this.replayable = this.life;
    this.#random = random;
    this.#areas = [...shuffled([0, 1, 2], random)];
  }

  async play(): Promise<void> {
    const order = this.#order.filter((each) => each !== 'lose a site');
    const { game, bucket } = this.life;
    const { cluster } = game.judged;
    for (const node of cluster.nodes) cluster.machine(node).jumpWall(this.#random.integer(-SKEW_MS_MAX, SKEW_MS_MAX));
    try {
      await game.start();
      await untilShipped(game, bucket, 0);
      await this.#live(order.slice(0, order.indexOf('restore')));
      await this.#restore();
      await this.#live(order.slice(order.indexOf('restore') + 1));
      if (order.includes('restore a region')) await this.#restoreRegion();
      else if (order.length < this.#order.length) await this.#restart();
      if (this.life !== this.replayable) await this.#live(order.length < this.#order.length ? ['lose a site'] : []);
    } catch (cause) {
      throw this.life.game.explain(cause);
    } finally {
      this.life.game.end();
    }
  }

  /** A part meets an operation if one of its calls succeeds meanwhile. It meets a restore by calls on both sides. */
  meetings(): readonly string[] {
    // A share that refuses its player works, too.
    const done = this.calls.filter(
      ({ outcome }) => outcome.kind === 'done' || (outcome.kind === 'rejected' && outcome.reason === USED_UP),
    );
    const partsOf = (counts: (call: NotedCall) => boolean) =>
      new Set(done.filter(counts).flatMap(({ parts }) => parts));
    return this.finished.flatMap(({ operation, fromMs, untilMs, isOnOneNode }) => {
      const kept = partsOf((call) => call.beganMs < fromMs && fateOf(call, this.dropped) === call.outcome.kind);
      const parts =
        operation.startsWith('restore') || operation === 'lose a site'
          ? kept.intersection(partsOf(({ beganMs }) => beganMs > untilMs))
          : partsOf(({ beganMs, endedMs }) => beganMs <= untilMs && endedMs >= fromMs);
      // Nobody can travel across a cut, so a try counts.
      const tries = this.calls.filter(({ way, beganMs, endedMs }) => way && beganMs <= untilMs && endedMs >= fromMs);
      if (operation === 'cut a realm off' && tries.length > 0) parts.add('realms');
      if (isOnOneNode && parts.size > 0) parts.add('one node');
      return [...parts].map((part) => `${part}: ${operation}`);
    });
  }

  async #live(operations: readonly Operation[]): Promise<void> {
    const { life } = this;
    const players = new Players(life, this.calls);
    const [operator, staff] = [new Operator(life, this.#areas, players), new Staff(life, players)];
    // The restore may have gone back to the time of a ban.
    for (const player of new Set(this.calls.map((call) => call.player)))
      await life.desk.ask('moderation.unban', { player });
    if (life.setting.parts.includes('settings')) this.feasts.push(...(await planFeasts(life)));
    await players.enterAll(this.#names);
    if (life.setting.parts.includes('realms') && life.openRealms.length < 2) await operator.make('add a realm');
    if (life.setting.parts.includes('realms') && this.dropped === undefined) await this.#settle(players);
    // Half of all worlds have a zone from the start, so that more operations meet one.
    if (this.dropped === undefined && this.#random.chance(1, 2) && !life.isOnOneNode) await operator.make('split');
    // The log-ins must outlast the hub's loss.
    if (operations.includes('lose a site'))
      await players.useParts().then(() => untilShipped(life.game, life.bucket, momentAt(life.nowMs) + 1));
    let isOver = false;
    const work = Promise.all([
      this.#operate(operations, operator, players),
      this.#moderate(operations, staff, players),
      operations.includes('lose a site') &&
        this.#perform('lose a site', players, async () => void (this.lost = await loseSite(life))),
      life.game.wait(CALM_MS_MAX),
    ]);
    await Promise.all([
      work.finally(() => (isOver = true)),
      this.#disturb(() => isOver),
      ...Array.from({ length: HANDS }, () => players.play(() => isOver)),
    ]);
    await life.game.heal();
    if (this.lost !== undefined) await this.#repair(players, this.lost);
    // A region can't go back past a move between its zones, so most of them merge before the last calls.
    const isRegionNext = this.dropped && life === this.replayable && this.#order.includes('restore a region');
    if (isRegionNext && this.#random.chance(3, 4)) await operator.mergeAll();
    // The census reads only running features. Their rows must have outlasted all that happened while they were away.
    if (!life.edition.hasFair && this.calls.some(({ action }) => action.isOfFair)) await operator.make('add a feature');
    if (this.dropped !== undefined) await players.tryAll();
    // Only players on other maps show their layers, so half of all lives end there.
    if (life.setting.parts.includes('channels') && this.#random.chance(1, 2)) await players.gather('channels');
    else if (life.setting.parts.includes('levels') && this.#random.chance(1, 2)) await players.gather('levels');
    // The world would read the store's list by itself within 15 minutes.
    if (life.setting.parts.includes('purchases')) await life.desk.valueOf('purchases.reread', { sinceMs: 0 });
    life.record.mark('stopped');
    await this.#checkAtRest(players);
  }

  /** Calls across realms are slow. Without this, few of them would end before the moment of the restore. */
  async #settle(players: Players): Promise<void> {
    await players.useParts();
    await this.life.game.wait(MOMENT_EVERY_MS);
    this.#settledCalls = this.calls.length;
  }

  async #operate(operations: readonly Operation[], operator: Operator, players: Players): Promise<void> {
    for (const change of operations.filter((each): each is Change => CHANGES.includes(each as Change)))
      for (const each of [operator.neededBy(change) ?? [], change].flat()) {
        // A region with zones refuses to lose a feature.
        if (each === 'remove a feature') await operator.mergeAll();
        await this.#perform(each, players, () => operator.make(each));
      }
  }

  async #moderate(operations: readonly Operation[], staff: Staff, players: Players): Promise<void> {
    for (const operation of operations) {
      const hero = this.#random.pick(players.all) ?? assert.fail();
      if (operation === 'ban' || operation === 'erase')
        for (const { player } of players.of(hero.name)) this.barred.add(player);
      if (operation === 'ban' || operation === 'undo')
        await this.#perform(operation, players, () => staff[operation](hero));
      else if (operation === 'erase') {
        for (const { player } of players.of(hero.name)) this.erased.add(player);
        this.erasedNames.add(hero.name);
        await this.#perform(operation, players, () => staff.erase(hero, this.erased.size));
        this.#names.add('dee').delete(hero.name);
        await players.enter('dee');
      } else await this.life.game.wait(this.#random.integer(1, 1_500));
    }
  }

  /** The hub looks for lost prizes and deliveries within an hour, and staff release the held players. */
  async #repair(players: Players, lost: LostSite): Promise<void> {
    doubtAnswers(this.calls, lost);
    await releaseHeld(this.life, players, lost);
    this.life.skip(HOUR_MS);
    await players.useParts();
  }

  async #perform(operation: Operation, players: Players, work: () => Promise<void>): Promise<void> {
    const { life } = this;
    await life.game.wait(this.#random.integer(1, 500));
    if (life.seasonEndsInMs < SEASON_WAIT_MS_MAX)
      await life.game.wait(Math.max(1, life.seasonEndsInMs + this.#random.integer(-500, 2_000)));
    const timed = async () => {
      await life.game.wait(RUSH_MS / 3);
      const { nowMs: fromMs, isOnOneNode } = life;
      const finish = () => this.finished.push({ operation, fromMs, untilMs: life.nowMs, isOnOneNode });
      await Promise.all([players.useParts(), work().then(finish)]);
    };
    const isStruck = this.#random.chance(1, 2);
    await Promise.all([players.rush(RUSH_MS), timed(), isStruck && this.#strikeWithin(AIMED_MS_MAX)]);
  }

  async #disturb(isOver: () => boolean): Promise<void> {
    while (!isOver()) await this.#strikeWithin(CALM_MS_MAX, isOver);
  }

  async #strikeWithin(msMax: number, isOver = () => false): Promise<void> {
    const [life, random] = [this.life, this.#random];
    const { game } = life;
    await game.wait(random.integer(1, msMax));
    if (isOver()) return;
    // So all other operations meet a realm that is cut off, too.
    const isCut = life.setting.parts.includes('realms') && random.chance(1, 5);
    const forMs = random.integer(50, isCut && random.chance(1, 2) ? CUT_MS_MAX : FAULT_MS_MAX);
    const end = isCut ? life.cutOff(life.pickRealm()) : strike(game, random, forMs);
    this.faults += 1;
    await game.wait(forMs);
    end();
  }

  /** Goes back to a moment at which players called, and perhaps an operation was under way. */
  async #restore(): Promise<void> {
    const { bucket } = this.life;
    await this.#stop();
    const timelines = await listBackup(bucket);
    const [spans, silences] = [timelines.flatMap((each) => each.spans), timelines.flatMap((each) => each.silences)];
    const first = this.#settledCalls + (this.calls.length - this.#settledCalls) / 3;
    const busy = this.calls.slice(first).map(({ beganMs }) => momentAt(beganMs + MOMENT_EVERY_MS / 2));
    // A restore beside a silent realm accepts a loss, which these checks would take for a fault.
    const listed = busy.filter((each) => hasMoment(spans, each) && !hasMoment(silences, each));
    const moment = this.#random.pick(listed) ?? spans.at(-1)?.from ?? 0;
    this.dropped = { fromMs: timeOfMoment(moment), untilMs: this.life.nowMs };
    this.life = await this.life.restored(moment);
    this.replayable = this.life;
    this.finished.push({ operation: 'restore', ...this.dropped, isOnOneNode: this.life.isOnOneNode });
  }

  /** Goes back to some call since the world's restore. */
  async #restoreRegion(): Promise<void> {
    await this.#stopLate();
    const call = this.#random.pick(this.calls.filter(({ beganMs }) => beganMs > (this.dropped?.untilMs ?? 0)));
    const { next, reachedMs } = await this.life.withRegionAt(call?.beganMs ?? assert.fail());
    this.undone = { fromMs: reachedMs, untilMs: this.life.nowMs };
    this.life = next;
    this.finished.push({ operation: 'restore a region', ...this.undone, isOnOneNode: next.isOnOneNode });
  }

  async #restart(): Promise<void> {
    await this.#stopLate();
    this.life = await this.life.restarted();
  }

  /** The last moment must lie after the last call. */
  async #stopLate(): Promise<void> {
    await this.life.game.wait(MOMENT_EVERY_MS);
    await this.#stop();
  }

  async #stop(): Promise<void> {
    const { game, bucket } = this.life;
    await untilShipped(game, bucket, momentAt(this.life.nowMs));
    game.finish();
    game.end();
  }

  /** Events, goods and timers that are under way must end first. */
  async #checkAtRest(players: Players): Promise<void> {
    const { life } = this;
    for (let waitMs = 1_500; ; waitMs *= 2) {
      await life.game.wait(waitMs);
      // The shards may find a half-done trade late.
      if (this.lost) await releaseHeld(life, players, this.lost);
      try {
        this.census = await takeCensus(life, players, this.erasedNames);
        for (const check of Object.values(CHECKS)) check(this.census, this);
        break;
      } catch (cause) {
        if (!(cause instanceof assert.AssertionError) || 4 * waitMs > REST_MS_MAX) throw cause;
      }
    }
    for (const ms of [130, 270]) await life.game.wait(ms).then(() => life.record.mark('rested'));
    life.game.check();
    if (life === this.replayable) for (const check of [checkTwin, checkAudit]) check(life, life.moments());
  }
}
