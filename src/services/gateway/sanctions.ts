// The sanctions that a gateway knows: it ends the links of players who are banned or signed out, and answers what no log decides.
//
// Each log sends what it has learned to all gateways. A gateway also asks once a second what it has missed: the log that decides, and
// if that doesn't answer, another log by turns. So it learns of a ban as long as it reaches anybody who knows of it.
// A new gateway may need minutes for a long list. Meanwhile it asks about each player who comes.
// It resumes no session before it has read that player's sanctions, because the token may be a thief's.
// It admits nobody before it has read the door, from the log that decides if that answers in time.
// In an added realm, a gateway asks the realm's own logs first. So it knows after a restart what it knew before a cut.
// It also reads that realm's own sanctions from its home, for as long as the home's answers show that it has some.
// Commands go to their logs all the same: only a log can tell a new one from one that it has done before.
import { InvalidInputError, type Outcome, rejected } from '../../base/errors.ts';
import type { Clock } from '../../runtime/ports.ts';
import type { LoggedIn, OpenedSession } from '../../wire/calls/calls.ts';
import { serviceQuery } from '../../wire/calls/command.ts';
import { type CloseName, SIGNED_OUT } from '../../wire/clients/player.ts';
import {
  isTombstone,
  knownSanctions,
  MODERATION,
  type Sanction,
  sanctionKeyOf,
  type SanctionKind,
  SANCTIONS_AT_ONCE,
  sanctionsAbout,
  sanctionsPage,
} from '../../wire/staff/sanction-calls.ts';
import { isPass } from '../../wire/staff/door-calls.ts';
import { isOwnSanction, ownSanctions } from '../../wire/staff/realm-sanctions.ts';
import { schemaOf } from '../../wire/columns.ts';
import { barredBy, EVERYBODY, hasEnded, inForce, type SanctionList } from '../../world/core/sanctions.ts';
import type { GroupCall, GroupCalls } from '../calls/group-calls.ts';
import { Timers } from '../core/timers.ts';

const ASK_EVERY_MS = 1_000;
/** The links to all relays often change together, and one question covers them. */
const MISSED_MS = 250;
/** So old may be what a region's copy says: the log that decides doesn't answer then. */
const BOUND = { kind: 'atMostMsOld', ms: 5_000 } as const;
/** With each page of the list, a new gateway asks about this many players. The others follow with the next page. */
const CHECKS_MAX = 256;
/** For this long after its start, a gateway takes the door only from the log that decides. Other logs may have been down too. */
const DECIDER_FIRST_MS = 3_000;
/** A log-in waits this long for a new gateway to read the door. A client waits 12 s for its answer. */
const DOOR_WAIT_MS = 4_000;
const NONE: readonly Sanction[] = [];
const page = schemaOf(sanctionsPage);

export interface SanctionsOptions {
  readonly clock: Clock;
  readonly calls: Pick<GroupCalls, 'find' | 'ask'>;
  /** Stretches the time between two questions in a large world. */
  readonly spread?: (everyMs: number) => number;
  /** The numbers of the logs to ask by turns. */
  readonly logs: readonly number[];
  /** The home of the gateway's realm, if that can be cut off from the log that decides. */
  readonly realmHome?: number | undefined;
}

type Player = Pick<OpenedSession, 'player' | 'session'>;

export class Sanctions {
  readonly #o: SanctionsOptions;
  readonly #timers: Timers;
  readonly #known = new KnownSanctions();
  /** All changes up to this one are known here. */
  #upTo = 0;
  /** These players' sanctions may lie in unread pages. It's `undefined` once the gateway has read the whole list. */
  #unchecked: Set<number> | undefined;
  /** These players' sanctions have been read. It's `undefined` once any log has given its whole list. */
  #checked: Set<number> | undefined;
  /** It's true from the start until the log that decides has answered, or its time is up. */
  #awaitsDecider = false;
  /** These log-ins wait until the gateway has read the door. */
  readonly #awaitingDoor = new Set<() => void>();
  #turn = 0;
  #isMissing = false;
  #isReadingOwn = false;
  /** Hears of the players whose ban, mute, pass or sessions have changed. */
  onChanged: (players: ReadonlySet<number>) => void = () => {};
  /** Called when `refusalOf` may have other answers, except when a sanction ends at its time. */
  onBarsChanged: () => void = () => {};
  /** Called when a player was deleted, restored or erased. */
  onTombstonesChanged: () => void = () => {};

  constructor(options: SanctionsOptions) {
    this.#o = options;
    this.#timers = new Timers(options.clock);
  }

  /** `undefined` while there are none. */
  get list(): SanctionList | undefined {
    return this.#known.count() === 0 ? undefined : this.#known;
  }

  start(): void {
    // Worlds whose studio has features of these names do without.
    if (this.#o.calls.find(knownSanctions.name) === undefined) return;
    this.#unchecked = new Set([EVERYBODY]);
    if (this.#home !== undefined) this.#checked = new Set();
    this.#awaitsDecider = this.#home !== undefined;
    this.#timers.after(DECIDER_FIRST_MS, () => this.#heardDecider());
    this.#look();
    this.#askRealm(this.#o.logs);
    if (this.#home !== this.#decider) this.#askDecider();
  }

  /** Whether the gateway has read the sanctions that concern everybody. Until then, maintenance may be on. */
  get knowsDoor(): boolean {
    return !this.#awaitsDecider && (this.#checked?.has(EVERYBODY) ?? true);
  }

  /** Calls `then` once: when the gateway knows the door, or after a few seconds. */
  awaitDoor(then: () => void): void {
    const once = (): void => void (this.#awaitingDoor.delete(once) && then());
    this.#awaitingDoor.add(once);
    this.#timers.after(DOOR_WAIT_MS, once);
    this.missed(0);
  }

  /** Calls `then` if the log of accounts, which also decides sanctions, answers now. */
  ifAccountsAnswer(then: () => void): void {
    const [call, log] = [this.#o.calls.find(knownSanctions.name), this.#decider];
    if (call === undefined || log === undefined) return;
    this.#o.calls.ask({
      call,
      value: knownSanctions.shape.value,
      body: serviceQuery(knownSanctions, { after: Number.MAX_SAFE_INTEGER }),
      log,
      settle: ({ kind }) => void (kind === 'done' && then()),
    });
  }

  #askDecider(): void {
    const decider = this.#decider;
    if (this.#awaitsDecider && decider !== undefined)
      this.#ask(decider, () => this.#timers.after(MISSED_MS, () => this.#askDecider()));
  }

  #heardDecider(): void {
    this.#awaitsDecider = false;
    this.#endWaits();
  }

  #endWaits(): void {
    if (this.knowsDoor) for (const then of this.#awaitingDoor) then();
  }

  /** Notes a player who has logged in or resumed here. */
  entered(player: number): void {
    this.#unchecked?.add(player);
  }

  stop(): void {
    this.#timers.stop();
  }

  /** A push may have been lost, so the gateway asks soon, and until the log that decides has answered. */
  missed(afterMs: number = MISSED_MS): void {
    if (this.#isMissing) return;
    this.#isMissing = true;
    this.#timers.after(afterMs, () => {
      this.#isMissing = false;
      this.#catchUp(() => this.missed(ASK_EVERY_MS));
    });
  }

  /** What a log has pushed, as JSON. */
  heard(value: string): void {
    try {
      const { list } = page.parse(JSON.parse(value), 'sanctions');
      this.#take(list);
      if (list.some(isOwnSanction) && this.#o.realmHome !== undefined) this.missed(0);
    } catch (cause) {
      // A later release may say more: it is asked for in a moment.
      if (!(cause instanceof InvalidInputError || cause instanceof SyntaxError)) throw cause;
    }
  }

  /** Why the player's link ends, if it does. */
  closingOf({ player, session }: Player): CloseName | undefined {
    const [own, nowMs] = [this.#known.of(player), this.#o.clock.wallMs()];
    if (hasEnded(this.#known, { player, session, nowMs })) return 'signed-out';
    return inForce(own, 'ban', nowMs) === undefined ? undefined : 'banned';
  }

  /** Whether the session has ended, at its time or before it. */
  isOver({ player, session, expiresAtMs }: OpenedSession): boolean {
    const nowMs = this.#o.clock.wallMs();
    return expiresAtMs <= nowMs || hasEnded(this.#known, { player, session, nowMs });
  }

  isBanned(player: number): boolean {
    return inForce(this.#known.of(player), 'ban', this.#o.clock.wallMs()) !== undefined;
  }

  /** The outcome of `account.resume`: a token is good for as long as its session. */
  resumed(outcome: Outcome<LoggedIn>): Outcome<LoggedIn> {
    if (outcome.kind !== 'done') return outcome;
    const { player, session } = outcome.value;
    if (this.#checked !== undefined && !(this.#checked.has(player) && this.#checked.has(EVERYBODY))) {
      this.entered(player);
      return { kind: 'unavailable', retryAfterMs: MISSED_MS };
    }
    return hasEnded(this.#known, { player, session, nowMs: this.#o.clock.wallMs() })
      ? rejected('token-expired', SIGNED_OUT)
      : outcome;
  }

  /** Why a call isn't made that no log decides, such as a query. */
  refusalOf(
    { player, session }: Player,
    { name: call, forBanned }: Pick<GroupCall, 'name' | 'forBanned'>,
  ): ReturnType<typeof barredBy> {
    const { list } = this;
    return list && barredBy(list, { player, session, call, forBanned, nowMs: this.#o.clock.wallMs() });
  }

  #look(): void {
    this.#known.forget(this.#o.clock.wallMs());
    this.#catchUp(() => {});
    this.#timers.atNextTick(this.#o.spread?.(ASK_EVERY_MS) ?? ASK_EVERY_MS, () => this.#look());
  }

  /** `unanswered` is called if the log that decides has given no answer. */
  #catchUp(unanswered: () => void): void {
    const home = this.#home;
    if (home === undefined) return;
    this.#ask(home, () => {
      this.#ask(this.#next(home), () => {});
      unanswered();
    });
  }

  /** A cut may have come between the realm's logs, so each may know a ban that the others lack. */
  #askRealm(logs: readonly number[]): void {
    if (this.#o.realmHome === undefined) return;
    for (const log of logs.filter((each) => this.#o.logs.includes(each)))
      this.#ask(log, () => this.#timers.after(MISSED_MS, () => this.#askRealm([log])));
  }

  get #home(): number | undefined {
    const decider = this.#decider;
    return decider && (this.#o.realmHome ?? decider);
  }

  get #decider(): number | undefined {
    return this.#o.calls.find(`${MODERATION}.mine`)?.group;
  }

  #next(home: number): number {
    const others = [...this.#o.logs, this.#decider].filter((log) => log !== home);
    this.#turn += 1;
    return others[this.#turn % others.length] ?? home;
  }

  #ask(log: number, unanswered: () => void): void {
    const call = this.#o.calls.find(knownSanctions.name);
    if (call === undefined || this.#timers.isStopped) return;
    const { shape } = knownSanctions;
    const body = serviceQuery(knownSanctions, { after: this.#upTo });
    this.#o.calls.ask({
      call,
      value: shape.value,
      body,
      log,
      bound: BOUND,
      settle: (outcome) => {
        // A log rejects the question if a studio's feature has taken its name. Such a world has no sanctions.
        if (outcome.kind === 'rejected' && log === this.#home) this.#checked = undefined;
        if (outcome.kind === 'rejected' && log === this.#decider) this.#heardDecider();
        if (outcome.kind !== 'done') return unanswered();
        const { list } = outcome.value;
        if (list.length < SANCTIONS_AT_ONCE) this.#checked = undefined;
        const before = this.#upTo;
        this.#upTo = Math.max(before, list.at(-1)?.change ?? 0);
        this.#take(list);
        if (log === this.#o.realmHome) this.#followOwn(log, list);
        if (list.length === SANCTIONS_AT_ONCE) this.#checkPlayers(log);
        else if (log === this.#home) this.#unchecked = undefined;
        if (log === this.#decider) this.#awaitsDecider = false;
        this.#endWaits();
        // Each look asks too. Only the first answer with a page goes on, or the questions would multiply.
        if (list.length === SANCTIONS_AT_ONCE && this.#upTo > before) this.#ask(log, unanswered);
      },
    });
  }

  /** An answer with room and without an own sanction also has the sanctions that have replaced those. */
  #followOwn(home: number, answer: readonly Sanction[]): void {
    if (answer.some(isOwnSanction)) return this.#isReadingOwn ? undefined : this.#readOwn(home, NONE);
    if (answer.length + 1 < SANCTIONS_AT_ONCE) this.#takeOwn(NONE);
  }

  #readOwn(log: number, earlier: readonly Sanction[]): void {
    const call = this.#o.calls.find(ownSanctions.name);
    if (call === undefined || this.#timers.isStopped) return;
    this.#isReadingOwn = true;
    this.#o.calls.ask({
      call,
      value: ownSanctions.shape.value,
      body: serviceQuery(ownSanctions, { after: earlier.length }),
      log,
      bound: BOUND,
      settle: (outcome) => {
        this.#isReadingOwn = false;
        if (outcome.kind !== 'done') return;
        const all = [...earlier, ...outcome.value.list];
        if (outcome.value.list.length === SANCTIONS_AT_ONCE) this.#readOwn(log, all);
        else this.#takeOwn(all);
      },
    });
  }

  #takeOwn(all: readonly Sanction[]): void {
    const players = this.#known.replaceOwn(all);
    if (players.size === 0) return;
    this.onBarsChanged();
    this.onChanged(players);
  }

  #checkPlayers(log: number): void {
    for (const player of this.#unchecked?.values().take(CHECKS_MAX).toArray() ?? []) {
      this.#unchecked?.delete(player);
      this.#askAbout(player, log, 0);
    }
  }

  #askAbout(player: number, log: number, after: number): void {
    const call = this.#o.calls.find(sanctionsAbout.name);
    if (call === undefined || this.#timers.isStopped) return;
    this.#o.calls.ask({
      call,
      value: sanctionsAbout.shape.value,
      body: serviceQuery(sanctionsAbout, { player, after }),
      log,
      bound: BOUND,
      settle: (outcome) => {
        // A repeat would get the same refusal. The whole list still brings the player's sanctions.
        if (outcome.kind === 'rejected') return;
        if (outcome.kind !== 'done') return this.entered(player);
        this.#take(outcome.value.list);
        const last = outcome.value.list[SANCTIONS_AT_ONCE - 1];
        if (last === undefined) this.#checked?.add(player);
        else this.#askAbout(player, log, last.change);
        this.#endWaits();
      },
    });
  }

  #take(list: readonly Sanction[]): void {
    const taken = list.filter((each) => !isOwnSanction(each) && this.#known.take(each));
    if (taken.some(isTombstone)) this.onTombstonesChanged();
    if (taken.length > 0) this.onBarsChanged();
    const news = taken.filter((each) => ['ban', 'mute', 'signed-out', 'ended'].includes(each.kind) || isPass(each));
    if (news.length > 0) this.onChanged(new Set(news.map(({ player }) => player)));
  }
}

class KnownSanctions implements SanctionList {
  readonly #byPlayer = new Map<number, Map<string, Sanction>>();
  /** Tombstones never expire, so `forget` needn't read them. */
  readonly #tombstones = new Map<number, Sanction>();
  /** The gateway's realm has imposed these by itself. */
  #ofRealm = new Map<number, readonly Sanction[]>();
  #count = 0;
  tombstoneChanges = 0;

  of(player: number): readonly Sanction[] {
    const ofRealm = this.#ofRealm.get(player);
    return ofRealm === undefined ? this.#ofWorld(player) : [...this.#ofWorld(player), ...ofRealm];
  }

  /** Returns the players whose sanctions of the realm have changed. */
  replaceOwn(all: readonly Sanction[]): ReadonlySet<number> {
    const [before, after] = [this.#ofRealm, Map.groupBy(all, ({ player }) => player)];
    const timesOf = (own: readonly Sanction[] = NONE): string => own.map(({ atMs }) => atMs).join();
    this.#ofRealm = after;
    const players = [...before.keys(), ...after.keys()];
    return new Set(players.filter((player) => timesOf(before.get(player)) !== timesOf(after.get(player))));
  }

  #ofWorld(player: number): readonly Sanction[] {
    const own = this.#byPlayer.get(player);
    const tombstone = this.#tombstones.get(player);
    if (tombstone !== undefined) return [...(own?.values() ?? NONE), tombstone];
    return own === undefined ? NONE : [...own.values()];
  }

  count(): number {
    return this.#count + this.#tombstones.size + this.#ofRealm.size;
  }

  countOf(kind: SanctionKind): number {
    let count = kind === 'ended' ? this.#tombstones.size : 0;
    for (const own of this.#byPlayer.values()) for (const each of own.values()) count += Number(each.kind === kind);
    for (const own of this.#ofRealm.values()) for (const each of own) count += Number(each.kind === kind);
    return count;
  }

  /** False for what is no news. */
  take(sanction: Sanction): boolean {
    if (isTombstone(sanction)) {
      const isNews = sanction.change > (this.#tombstones.get(sanction.player)?.change ?? 0);
      if (isNews) this.#tombstones.set(sanction.player, sanction);
      if (isNews) this.tombstoneChanges += 1;
      return isNews;
    }
    const own = this.#byPlayer.get(sanction.player) ?? new Map<string, Sanction>();
    const about = sanctionKeyOf(sanction);
    const known = own.get(about);
    if (known !== undefined && known.change >= sanction.change) return false;
    if (known === undefined) this.#count += 1;
    this.#byPlayer.set(sanction.player, own.set(about, sanction));
    return true;
  }

  /** What can't be in force any more, whatever comes late. */
  forget(nowMs: number): void {
    for (const [player, own] of this.#byPlayer) {
      for (const [about, { forgottenAtMs }] of own) {
        if ((forgottenAtMs ?? Infinity) <= nowMs && own.delete(about)) this.#count -= 1;
      }
      if (own.size === 0) this.#byPlayer.delete(player);
    }
  }
}
