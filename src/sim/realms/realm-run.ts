// One run of `fault sim --realms`: players travel and trade through faults, while an operator adds and merges realms.
//
// `run.ts` hands it each plan with realms. The players have real sessions, so gateways and clients are tested too.
import { InvalidInputError } from '../../base/errors.ts';
import { pingOf } from '../../base/ping.ts';
import { Random } from '../../base/random.ts';
import { RuleError } from '../../base/rule-guard.ts';
import { realmsOf } from '../../services/topology/realms.ts';
import type { Sanction } from '../../wire/staff/sanction-calls.ts';
import { type Invariant, isLiveness } from '../checks/violation.ts';
import { lookAt } from '../cluster/levels.ts';
import { areOutboxesEmpty } from '../drills/region-events.ts';
import type { Plan, RealmsPlan, RealmStep } from '../plan/plan.ts';
import { worldOf, type WorldUnderTest } from '../play/worlds.ts';
import { ChangeError } from '../simulate/change-error.ts';
import { SimulatedGame } from '../simulate/game.ts';
import type { Note, Verdict } from '../verdict.ts';
import { lossFault, lostPlayMs, type Survivor } from './loss-checks.ts';
import { SiteLoss } from './site-loss.ts';
import { deedFault, goodsFault, tripFault } from './travel-checks.ts';
import { travelWorld } from './travel-world.ts';
import { DEED_KINDS, type Hero, Traveller } from './traveller.ts';

const LOOK_MS = 100;
const AGAIN_MS = 1_000;
/** A timer whose shard was away rests for 25 s, and a mirror is renewed after a minute. This is between them. */
const REST_MS_MAX = 45_000;
/** Shards look for lost slots every 30 s, and the hub checks a moved one after a minute. */
const REPAIR_MS_MAX = 100_000;

/** Describes the world for the command line. Its plans name their own realms. */
export function realmsUnderTest(): WorldUnderTest {
  const nobody = (): never => {
    throw new InvalidInputError('only travellers play in this world');
  };
  return { ...worldOf(travelWorld, nobody), asked: DEED_KINDS };
}

export class RealmRun {
  readonly #plan: Plan;
  readonly #realms: RealmsPlan;
  readonly #game: SimulatedGame;
  readonly #note: (what: string, lane?: number) => void;
  readonly #travellers: Traveller[] = [];
  readonly #changes: Partial<Record<'add-realm' | 'merge-realm' | 'restore-realm', number>> = {};
  readonly #loss: SiteLoss | undefined;
  #lostPlayMs: Verdict['lostPlayMs'];
  /** A trade that the loss has cut in half may make a rule throw. Staff must then find a held player. */
  #thrown: string | undefined;
  #endMs = 0;

  constructor(plan: Plan, realms: RealmsPlan, note?: Note) {
    this.#plan = plan;
    this.#realms = realms;
    this.#note = (what, lane = 0) => note?.(this.#nowMs, lane, what, () => lookAt(this.#game.judged.cluster));
    this.#game = new SimulatedGame(travelWorld, {
      ...{ seed: plan.seed, plan: { ...plan, clients: 0 }, regions: true, isDrawn: true },
      ...{ zones: realms.zones, walking: realms.isWalking, ping: pingOf(realms.pingMs, 0) },
      realms: realms.first.length > 1 ? realms.first : undefined,
      note: (lane, what) => this.#note(what, lane),
    });
    this.#loss = realms.loss && new SiteLoss(this.#game, realms.loss, this.#note);
    this.#game.onUnasked = ({ at, cause }) => this.#threw(`${at} threw ${String(cause)}`);
  }

  async verdict(): Promise<Verdict> {
    const { cluster, verdicts } = this.#game.judged;
    await this.#orBroken(this.#play());
    this.#game.end();
    const { first } = verdicts;
    if (first !== undefined) this.#note(`${first.invariant}: ${first.what}`);
    const deeds = this.#travellers.flatMap((traveller) => traveller.deeds);
    const {
      done = [],
      rejected = [],
      unavailable = [],
      uncertain = [],
    } = Object.groupBy(deeds, ({ outcome }) => outcome?.kind ?? 'uncertain');
    return {
      result: first === undefined ? 'ok' : isLiveness(first) ? 'liveness' : 'safety',
      invariant: first?.invariant,
      what: first?.what ?? '',
      steps: cluster.steps,
      virtualMs: this.#nowMs,
      digest: cluster.digest.toString(16).padStart(8, '0'),
      decided: done.length + rejected.length,
      decidedOf: Object.fromEntries(DEED_KINDS.map((kind) => [kind, done.filter((deed) => deed.kind === kind).length])),
      exercised: ['regions', 'goods'],
      changes: this.#changes,
      unavailable: unavailable.length,
      uncertain: uncertain.length,
      ...(this.#lostPlayMs && { lostPlayMs: this.#lostPlayMs }),
    };
  }

  async #play(): Promise<void> {
    const game = this.#game;
    const random = new Random(`travellers ${this.#plan.seed}`);
    await game.start();
    await this.#enter(random);
    const { steps } = this.#realms;
    await this.#operate(steps.filter(({ atMs }) => atMs === 0));
    await this.#loss?.startBackup();
    this.#note('faults begin');
    this.#endMs = this.#nowMs + this.#plan.chaosMs;
    game.judged.nemesis.schedule(this.#nowMs);
    const underWay = [this.#orBroken(this.#operate(steps.filter(({ atMs }) => atMs > 0)))];
    const players = this.#travellers.map(({ hero }) => hero.session.player);
    const restored = this.#loss && this.#orBroken(this.#loss.happen(players));
    while (this.#nowMs < this.#endMs) {
      for (const traveller of this.#travellers)
        if (random.chance(2 * LOOK_MS, this.#plan.thinkMsMax)) underWay.push(this.#act(traveller));
      await game.wait(LOOK_MS);
      game.relink();
    }
    this.#note('all faults end');
    game.judged.nemesis.heal();
    await restored;
    await game.heal();
    game.relink();
    await Promise.all(underWay);
    await (this.#loss === undefined ? this.#judge() : this.#judgeLoss(this.#loss));
    game.check();
  }

  async #enter(random: Random): Promise<void> {
    const { first, steps } = this.#realms;
    const realms = [...new Set([...first, ...steps.map(({ realm }) => realm)])];
    const company = { random, realms, all: this.#travellers, note: this.#note, nowMs: () => this.#nowMs };
    const entering = Array.from({ length: this.#plan.clients }, async (_, place) => {
      const hero = (await this.#game.player(`hero-${place}`, this.#startOf(place))) as Hero;
      await hero.position.enter();
      return new Traveller(hero, company);
    });
    this.#travellers.push(...(await Promise.all(entering)));
  }

  #startOf(place: number): string {
    return this.#realms.first[place % this.#realms.first.length] ?? '';
  }

  async #operate(steps: readonly RealmStep[]): Promise<void> {
    const beganMs = this.#nowMs;
    for (const step of steps) {
      await this.#game.wait(Math.max(1, beganMs + step.atMs - this.#nowMs));
      while (!(await this.#change(step))) await this.#game.wait(AGAIN_MS);
    }
  }

  /** Returns `false` if the operator must repeat the command. */
  async #change({ realm, into }: RealmStep): Promise<boolean> {
    const kind = into === undefined ? 'add-realm' : 'merge-realm';
    this.#note(`${kind} ${realm}`);
    try {
      await (into === undefined
        ? this.#game.addRealm(realm)
        : this.#game.mergeRealm(realm, into, { acceptLoss: true }));
    } catch (cause) {
      if (!(cause instanceof ChangeError)) throw cause;
      if (this.#nowMs > this.#endMs + REST_MS_MAX) this.#broken('GROW', cause.message);
      return false;
    }
    this.#note(`${kind} ${realm} is finished`);
    this.#changes[kind] = (this.#changes[kind] ?? 0) + 1;
    return true;
  }

  #judge(): Promise<void> {
    const asked = () => Promise.all(this.#travellers.map((each, place) => this.#faultOf(each, place)));
    return this.#untilSound(REST_MS_MAX, async () => this.#strayRow() ?? (await asked()).find(Boolean));
  }

  async #judgeLoss(loss: SiteLoss): Promise<void> {
    await this.#untilSound(REPAIR_MS_MAX, async () => {
      const all = await Promise.all(this.#travellers.map((each) => this.#survivorOf(each)));
      const survivors = all.filter((each) => typeof each !== 'string');
      this.#lostPlayMs = lostPlayMs(survivors, loss);
      const thrown = survivors.some(({ isHeld }) => isHeld) ? undefined : this.#thrown;
      return all.find((each) => typeof each === 'string') ?? lossFault(survivors, loss) ?? thrown;
    });
    this.#changes['restore-realm'] = 1;
  }

  async #survivorOf({ hero, deeds }: Traveller): Promise<Survivor | string> {
    const { player, realm } = hero.session;
    const asked = [hero.market.books(), hero.field.seen(), this.#game.call('moderation.list', { player })] as const;
    const [read, seen, listed, goods] = await Promise.all([...asked, hero.holdings.mine()]);
    if (read.kind !== 'done' || seen.kind !== 'done' || listed.kind !== 'done' || goods.kind !== 'done')
      return `player ${player} can't play: ${JSON.stringify([read, seen, listed, goods].find(({ kind }) => kind !== 'done'))}`;
    if (read.value.realm !== realm || seen.value.realm !== realm)
      return `player ${player} lives in ${read.value.realm}, and plays in ${realm}`;
    const isHeld = (listed.value as readonly Sanction[]).some(({ kind }) => kind === 'hold');
    return { player, deeds, books: read.value, goldLocked: goods.value.goldLocked, isHeld };
  }

  /** Lots end, loot drops and players leave regions late. So a difference counts only if it stays. */
  async #untilSound(waitMs: number, findFault: () => Promise<string | undefined>): Promise<void> {
    const endMs = this.#nowMs + waitMs;
    const { books, cluster } = this.#game.judged;
    let fault: string | undefined;
    while (this.#nowMs < endMs) {
      if (books.areAtRest && areOutboxesEmpty(cluster)) {
        fault = await findFault();
        if (fault === undefined) return;
      }
      await this.#game.wait(AGAIN_MS / 2);
    }
    this.#broken(fault === undefined ? 'CONVERGE' : 'TRAVEL', fault ?? 'goods or events are still under way');
  }

  /** Each player has joined the region of their own realm, and has left all others. */
  #strayRow(): string | undefined {
    for (const { name, into } of realmsOf(this.#game.judged.cluster.world.topology)) {
      for (const { hero } of this.#travellers) {
        const { player, realm } = hero.session;
        const tables = this.#game
          .leftBehind(hero, name)
          .map(({ table }) => table)
          .filter((table) => into === null || table !== 'field.drops')
          .join();
        if (tables !== (name === realm ? 'field.present' : ''))
          return `player ${player} plays in ${realm}, and has the rows [${tables}] in ${name}`;
      }
    }
    return undefined;
  }

  async #faultOf({ hero, deeds }: Traveller, place: number): Promise<string | undefined> {
    const { player, realm } = hero.session;
    const [read, seen, lots] = await Promise.all([hero.market.books(), hero.field.seen(), hero.market.lots()]);
    if (read.kind !== 'done' || seen.kind !== 'done' || lots.kind !== 'done')
      return `player ${player} can't play: ${JSON.stringify([read, seen, lots].find(({ kind }) => kind !== 'done'))}`;
    const books = read.value;
    const shown = JSON.stringify({
      client: realm,
      region: seen.value.realm,
      mirrored: seen.value.deeds,
      links: books.links,
      lots: lots.value,
    });
    const due = JSON.stringify({
      client: books.realm,
      region: books.realm,
      mirrored: books.deeds.length,
      links: 1,
      lots: 0,
    });
    const way = { start: this.#startOf(place), merge: this.#realms.steps.find(({ into }) => into !== undefined) };
    // A merged realm runs no more timers, so its last loot never drops.
    const stopped = way.merge ? this.#game.leftBehind(hero, way.merge.realm).map(({ row }) => row['deed']) : [];
    const fault =
      deedFault(
        deeds.filter(({ number }) => !stopped.includes(number)),
        books,
      ) ??
      goodsFault(books) ??
      tripFault(deeds, books, way) ??
      (shown === due ? undefined : `they see ${shown}, and not ${due}`);
    return fault && `player ${player}: ${fault}`;
  }

  /** After a broken guarantee, everything that waits for the game throws. Only the first verdict counts. */
  #act(traveller: Traveller): Promise<void> {
    return this.#orBroken(
      traveller.act().catch((cause: unknown) => {
        if (!(cause instanceof RuleError)) throw cause;
        this.#threw(String(cause));
      }),
    );
  }

  #threw(what: string): void {
    if (this.#nowMs < (this.#loss?.lostMs ?? Infinity)) this.#broken('TRAVEL', what);
    else this.#thrown ??= what;
  }

  #orBroken(work: Promise<void>): Promise<void> {
    return work.catch((cause: unknown) => this.#broken('SERVE', String(cause)));
  }

  #broken(invariant: Invariant, what: string): void {
    this.#game.judged.verdicts.broken(invariant, what.split('\n', 1)[0] ?? '');
  }

  get #nowMs(): number {
    return this.#game.judged.queue.nowMs;
  }
}
