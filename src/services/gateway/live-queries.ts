// The queries that players watch at this gateway. Each is asked once for all who may see the same, and again only after a
// change.
//
// `player-session.ts` hands in what its player watches. `live-requests.ts` says what to ask for it, and
// `live-query.ts` keeps a result and sends it. Nothing of this is kept anywhere else: a player who comes from another gateway watches anew.
// 1. A result is shared only if the query never looked at who asks. Else it's for the player alone in whose name it was asked.
// 2. Logs are asked ten times a second what has changed, and a query right after. What changes faster is shown as it is then.
// 3. Thousands who watch one table cost a gateway a part of its time and no more: they see fewer states.
// 4. A query that takes long is asked seldom, so that players who watch it leave its log time for everybody else.
// 5. A watch shows what the same call would return. It moves to another query when its player's region, the sanctions
//    or the world's calls change.
import { done, InvalidInputError, type Outcome, rejected } from '../../base/errors.ts';
import type { PlayerId } from '../../base/id.ts';
import type { Clock } from '../../runtime/ports.ts';
import { encodeQuery, type GroupRefusal } from '../../wire/calls/command.ts';
import { ELSEWHERE } from '../../wire/economy/journeys.ts';
import {
  changes,
  look,
  type LookResult,
  touched,
  unwatchArgs,
  WATCH,
  watchArgs,
  type WatchRefusal,
} from '../../wire/clients/live-queries.ts';
import type { CommonRefusal } from '../../wire/clients/player.ts';
import { encodeWith, type Infer, type Schema } from '../../wire/schema.ts';
import { UNDER_WAY } from '../../wire/zones/zones.ts';
import { type GroupCall, type GroupCalls, isOfStore } from '../calls/group-calls.ts';
import { type Gathering, isRedirect, nextLogOf, type Redirect } from '../calls/zone-calls.ts';
import { Timers } from '../timers.ts';
import { longNameOf } from './live-frames.ts';
import { LiveQuery, type Watch } from './live-query.ts';
import { type AskedRequest, LiveRequests, type LiveRequestsOptions, type Watcher } from './live-requests.ts';
import type { LiveSource, Seen } from './live-source.ts';
import { TouchedSource } from './touched-source.ts';

const LOOK_MS = 100;
/** Queries that look at the time are asked again so often. */
const TIMED_MS = 1_000;
/** A query that threw may have looked at the time, too. Each run reports the exception, so these are rarer. */
const THROWN_MS = 5_000;
/** Each look checks so many watches for another region or a sanction: 20,000 a second. */
const REVIEWS_MAX = 2_000;
/**
 * Frames that a gateway sends within `LOOK_MS`: some 10 µs each, so a quarter of a core. Beyond it queries wait, and then
 * show what is there by then.
 */
const FRAMES_MAX = 2_000;
/** What asking a query counts for: some 250 can be asked within `LOOK_MS`. */
const ASKING = 8;
/** Frames between which other work of the gateway gets its turn. */
const AT_ONCE = 250;
/** A query rests so many times as long as its log took for it: all gateways together leave a log most of its time. */
const REST = 20;
/**
 * Characters of results that a gateway keeps to find out what has changed in them. Players whose results have no room are
 * sent them whole.
 */
const KEPT_MAX: number = 64 * 1024 * 1024;
/** Of one link: a page shows a few. */
const WATCHES_MAX = 64;
const RETRY_AFTER_MS = 1_000;
const UNKNOWN: GroupRefusal & CommonRefusal = 'unknown-call';
const BAD_ARGUMENTS: CommonRefusal = 'bad-arguments';

export interface LiveQueriesOptions extends LiveRequestsOptions {
  readonly clock: Clock;
  readonly calls: Pick<GroupCalls, 'find' | 'ask'>;
  readonly zones?: Gathering;
}

type Settle = (outcome: Outcome<null>) => void;

export class LiveQueries {
  readonly #o: LiveQueriesOptions;
  readonly #timers: Timers;
  /** By what is asked, and of whom. */
  readonly #queries = new Map<string, LiveQuery>();
  readonly #requests: LiveRequests;
  /** By the client's number. */
  readonly #watches = new Map<Watcher, Map<number, Watch>>();
  /** Goes round the links: each look continues where the last one stopped. */
  #unreviewed = this.#watches.values();
  /** To be asked, the first one first: those that many may share, and those of one player each. */
  readonly #due = { shared: new Set<LiveQuery>(), own: new Set<LiveQuery>() };
  #isOwnFirst = false;
  #kept = 0;
  /** Frames that may be sent until the next look. A query with many watchers may take more, which the next looks lack. */
  #left = FRAMES_MAX;
  /** Whether any query is watched here. */
  isWatched = false;
  #numbers = 0;

  constructor(options: LiveQueriesOptions) {
    this.#o = options;
    this.#timers = new Timers(options.clock);
    this.#requests = new LiveRequests(options);
  }

  /** How many queries are watched here, each counted once for all who share it. */
  get count(): number {
    return this.#queries.size;
  }

  /** The characters of their results that are kept here. */
  get kept(): number {
    return this.#kept;
  }

  /** A player's call `watch` or `unwatch`. The result follows the answer, unless that is a refusal. */
  asked(watcher: Watcher, { call, args }: { readonly call: string; readonly args: unknown }, settle: Settle): void {
    try {
      if (call === WATCH) return this.#watch(watcher, watchArgs.parse(args, 'args'), settle);
      this.#unwatch(watcher, unwatchArgs.parse(args, 'args').as);
      settle(done(null));
    } catch (cause) {
      if (!(cause instanceof InvalidInputError)) throw cause;
      settle(refused(BAD_ARGUMENTS, cause.message));
    }
  }

  #watch(watcher: Watcher, { as, state, edits, ...wanted }: Infer<typeof watchArgs>, settle: Settle): void {
    const read = this.#requests.read(watcher.player, wanted);
    // A watch that has worked before a break goes on: the next published file may take its arguments again.
    const goesOn = !('refused' in read) || (state !== null && read.refused.reason === BAD_ARGUMENTS);
    if (!goesOn) return settle(rejected(read.refused.reason, read.refused.detail ?? undefined));
    const former = this.#watches.get(watcher)?.get(as);
    if (former !== undefined && (former.read.key !== read.key || former.wanted.region !== wanted.region))
      return settle(refused('already-watched', `this link watches another query as ${as}: use another number`));
    const asked = this.#requests.requestFor({ watcher, wanted, read });
    if (asked === undefined) return settle({ kind: 'unavailable', retryAfterMs: LOOK_MS });
    // A repeat begins again with the whole result, since changes to the stated one may be on their way.
    const knows = former === undefined && state !== null ? longNameOf(state) : null;
    this.#unwatch(watcher, as);
    const mine = this.#watches.get(watcher) ?? new Map<number, Watch>();
    if (mine.size >= WATCHES_MAX)
      return settle(refused('too-many-watches', `a link watches ${WATCHES_MAX} queries at most`));
    const wantsEdits = edits === true;
    const watch: Watch = { as, wantsEdits, watcher, wanted, read, asked, number: 0, knows, query: undefined, settle };
    this.#watches.set(watcher, mine.set(as, watch));
    this.#join(watch, asked.key);
    this.#goOn();
    if (!this.isWatched) this.#look();
  }

  #unwatch(watcher: Watcher, as: number): void {
    const mine = this.#watches.get(watcher);
    const watch = mine?.get(as);
    if (mine === undefined || watch === undefined) return;
    mine.delete(as);
    if (mine.size === 0) this.#watches.delete(watcher);
    this.#leave(watch);
    // Each call gets an answer, also if its first result never came.
    watch.settle?.(done(null));
  }

  /** The link has ended. */
  ended(watcher: Watcher): void {
    for (const watch of this.#watches.get(watcher)?.values() ?? []) this.#leave(watch);
    this.#watches.delete(watcher);
  }

  /** A player of this gateway has changed something: they shall see it at once. */
  decided({ feature, mode }: GroupCall): void {
    if (mode === 'query') return;
    const nowMs = this.#o.clock.monotonicMs();
    for (const source of this.#requests.sources.values()) {
      if (source.feature === feature.name && nowMs - source.askedAtMs >= LOOK_MS / 2) this.#askChanges(source);
    }
  }

  /** The world has other calls, or may have other rules: all watches are read again, and all queries run again. */
  codeChanged(): void {
    for (const mine of this.#watches.values()) {
      for (const watch of mine.values()) {
        watch.read = this.#requests.read(watch.watcher.player, watch.wanted);
        this.#review(watch);
      }
    }
    for (const query of this.#queries.values()) query.seen = undefined;
  }

  stop(): void {
    this.#timers.stop();
  }

  #reviewSome(): void {
    for (let reviewed = 0; reviewed < REVIEWS_MAX;) {
      const { value: mine } = this.#unreviewed.next();
      if (mine === undefined) {
        this.#unreviewed = this.#watches.values();
        return;
      }
      for (const watch of mine.values()) this.#review(watch);
      reviewed += mine.size;
    }
  }

  /** Moves the watch if its player would get another query's result by now. */
  #review(watch: Watch): void {
    const asked = this.#requests.requestFor(watch, watch.asked);
    if (asked === undefined) return;
    const isSame = asked.key === watch.asked.key;
    watch.asked = asked;
    if (isSame) return;
    this.#leave(watch);
    this.#join(watch, asked.key);
    this.#left -= 1;
  }

  #join(watch: Watch, key: string): void {
    // The answer to another watch may just have closed a slow link.
    if (!this.#watches.has(watch.watcher)) return;
    let query = this.#queries.get(key);
    if (query === undefined) {
      query = new LiveQuery({ number: ++this.#numbers, asked: watch.asked, key });
      this.#queries.set(key, query);
      if ('source' in watch.asked) watch.asked.source.queries.add(query);
      this.#askSoon(query);
    }
    const isTwin = [...(this.#watches.get(watch.watcher)?.values() ?? [])].some((other) => other.query === query);
    watch.number = isTwin ? ++this.#numbers : query.number;
    query.add(watch);
    if (query.isMissed) this.#askSoon(query);
  }

  #askSoon(query: LiveQuery): void {
    (query.isOwn ? this.#due.own : this.#due.shared).add(query);
  }

  #isDone(query: LiveQuery): void {
    this.#due.own.delete(query);
    this.#due.shared.delete(query);
  }

  #leave(watch: Watch): void {
    const { query } = watch;
    query?.remove(watch);
    if (query?.watches.size === 0) this.#drop(query);
  }

  #drop(query: LiveQuery): void {
    if (this.#queries.get(query.key) !== query) return;
    this.#queries.delete(query.key);
    this.#isDone(query);
    this.#kept -= query.kept;
    if ('source' in query.asked) query.asked.source.queries.delete(query);
  }

  #look(): void {
    this.isWatched = this.#queries.size > 0;
    const { sources } = this.#requests;
    if (!this.isWatched) return sources.clear();
    this.#left = Math.min(FRAMES_MAX, this.#left + FRAMES_MAX);
    this.#reviewSome();
    for (const [key, source] of sources) {
      if (source.queries.size === 0) sources.delete(key);
      else this.#askChanges(source);
    }
    for (const query of this.#queries.values()) {
      if (query.isMissed) this.#askSoon(query);
      else if (query.isBehind && !query.isUnderWay) this.#send(query, query.catchUp());
    }
    this.#goOn();
    this.#timers.after(LOOK_MS, () => this.#look());
  }

  #askChanges(source: LiveSource): void {
    if (source.isUnderWay) return;
    source.isUnderWay = true;
    source.askedAtMs = this.#o.clock.monotonicMs();
    if (source instanceof TouchedSource) {
      const after = source.checkedUpTo;
      this.#askSource(source, touched, { after }, (value, { order }) => source.touched(value, { after, order }));
    } else this.#askSource(source, changes, null, (parts, { epoch }) => source.changed(parts, epoch));
  }

  #askSource<Args, Value>(
    source: LiveSource,
    shape: { readonly args: Schema<Args>; readonly value: Schema<Value> },
    args: Args,
    take: (value: Value, at: Pick<Seen, 'order' | 'epoch'>) => void,
  ): void {
    const body = encodeQuery({ player: 0, call: source.changes.name, args: encodeWith(shape.args, args) });
    this.#ask({ source, call: source.changes, value: shape.value, body }, (outcome, epoch) => {
      source.isUnderWay = false;
      if (outcome.kind !== 'done') return;
      const nowMs = this.#o.clock.monotonicMs();
      source.answeredInMs = nowMs - source.askedAtMs;
      take(outcome.value, { order: outcome.order ?? 0, epoch });
      for (const seen of source.queries) {
        const stale = source.isStale(seen, nowMs) ? this.#queries.get(seen.key) : undefined;
        if (stale?.isUnderWay === false) this.#askSoon(stale);
      }
      this.#goOn();
    });
  }

  #goOn(): void {
    const { shared, own } = this.#due;
    this.#isOwnFirst = !this.#isOwnFirst;
    // By turns: a query that runs for each of thousands holds up no list that they share.
    for (const query of this.#isOwnFirst ? byTurns(own, shared) : byTurns(shared, own)) {
      if (this.#left <= 0) return;
      // Changes arrive in their order: the next one waits until all have been sent this one.
      if (query.isUnderWay) continue;
      this.#left -= ASKING;
      this.#isDone(query);
      const { asked } = query;
      if ('source' in asked) this.#askQuery(query, asked);
      else this.#send(query, query.show({ refused: asked.refused, isList: false, rows: [] }));
    }
  }

  #askQuery(query: LiveQuery, { call, args, source }: AskedRequest): void {
    const [first] = query.watches;
    if (first === undefined) return;
    const { player } = first.watcher;
    query.isUnderWay = true;
    const askedAtMs = this.#o.clock.monotonicMs();
    // The player may use a former name of the feature.
    const name = call.name.slice(call.name.indexOf('.') + 1);
    const body = encodeQuery({
      player: 0,
      call: source.look.name,
      args: encodeWith(look.args, { player, call: name, args }),
    });
    this.#ask({ source, call: source.look, value: look.value, body, runs: call.name }, (outcome, epoch) => {
      query.isUnderWay = false;
      if (this.#queries.get(query.key) !== query) return;
      if (outcome.kind === 'rejected' && outcome.reason === ELSEWHERE)
        return this.#follow(query, Number(outcome.detail));
      if (isRedirect(outcome)) this.#o.zones?.gather(source.log ?? 0, outcome);
      if (isRedirect(outcome)) return this.#followZone(query, player, outcome);
      const looked = lookedOf(outcome);
      if (looked === undefined) return this.#askLater(query);
      const { isOwn, isTimed, reads } = looked;
      const shown = this.#placed(query, { isOwn, player });
      if (shown === undefined || shown.isUnderWay) return;
      const order = 'order' in outcome ? (outcome.order ?? 0) : 0;
      const nowMs = this.#o.clock.monotonicMs();
      const workedMs = Math.max(0, nowMs - askedAtMs - source.answeredInMs);
      // A single slow answer may have waited for an election.
      const restsUntilMs = nowMs + REST * Math.min(workedMs, shown.workedMs);
      const holdsMs = outcome.kind === 'done' ? (isTimed ? TIMED_MS : Infinity) : THROWN_MS;
      shown.workedMs = workedMs;
      shown.seen = { order, epoch, reads, untilMs: nowMs + holdsMs, restsUntilMs };
      this.#isDone(shown);
      this.#send(shown, shown.show(looked));
    });
  }

  /** The player lives in another shard. The next look asks there, so a player between two shards causes no busy loop. */
  #follow(query: LiveQuery, shard: number): void {
    query.seen = undefined;
    for (const watch of [...query.watches]) {
      watch.shard = shard;
      this.#review(watch);
    }
  }

  /** Only the player in whose name the query ran goes on to the other log. The next look asks again. */
  #followZone(query: LiveQuery, player: PlayerId, refusal: Redirect): void {
    query.seen = undefined;
    if (refusal.reason === UNDER_WAY) return;
    for (const watch of [...query.watches].filter(({ watcher }) => watcher.player === player)) {
      watch.zone = { first: this.#requests.firstLogOf(watch), log: nextLogOf(refusal, 0) };
      this.#review(watch);
    }
  }

  #send(query: LiveQuery, frames: Iterator<void>): void {
    query.isUnderWay = true;
    for (let sent = 0; sent < AT_ONCE; sent++) {
      if (frames.next().done === true) return this.#sent(query);
      this.#left -= 1;
    }
    this.#o.clock.defer(() => this.#timers.isStopped || this.#send(query, frames));
  }

  #sent(query: LiveQuery): void {
    query.isUnderWay = false;
    if (this.#queries.get(query.key) !== query) return;
    this.#kept -= query.kept;
    query.keep(KEPT_MAX - this.#kept);
    this.#kept += query.kept;
  }

  /**
   * Where the result belongs that the query came to for `player`: to all who ask the same, or to that player alone. Everybody
   * else then has a query of their own. `undefined` if the player watches no more.
   */
  #placed(
    query: LiveQuery,
    { isOwn, player }: { readonly isOwn: boolean; readonly player: PlayerId },
  ): LiveQuery | undefined {
    const { key } = query.asked;
    if (isOwn === (query.key !== key)) return query;
    const watches = [...query.watches];
    this.#drop(query);
    for (const watch of watches) {
      query.remove(watch);
      this.#join(watch, isOwn ? `${watch.watcher.player}'s ${key}` : key);
    }
    return watches.find(({ watcher }) => watcher.player === player)?.query;
  }

  /** The log can't answer, or doesn't know the query yet. Those who have a result keep it. */
  #askLater(query: LiveQuery): void {
    query.seen = undefined;
    for (const watch of [...query.watches]) {
      const { settle, watcher, as } = watch;
      if (settle === undefined) continue;
      watch.settle = undefined;
      this.#unwatch(watcher, as);
      settle({ kind: 'unavailable', retryAfterMs: RETRY_AFTER_MS });
    }
  }

  #ask<Value>(
    o: {
      readonly source: LiveSource;
      readonly call: GroupCall;
      readonly value: Schema<Value>;
      readonly body: Uint8Array;
      readonly runs?: string;
    },
    settle: (outcome: Outcome<Value>, epoch?: number) => void,
  ): void {
    const {
      source: { log },
      call,
      value,
      body,
      runs,
    } = o;
    const bound = isOfStore(call)
      ? ({ kind: 'copies', level: 'one' } as const)
      : call.group !== undefined || log === undefined
        ? undefined
        : ({ kind: 'primary' } as const);
    this.#o.calls.ask({ call, runs, value, body, bound, ...(log === undefined ? {} : { log }), settle });
  }
}

/** The first of each, then the second of each. */
function* byTurns<Item>(...all: readonly Iterable<Item>[]): Generator<Item> {
  const left = new Set(all.map((each) => each[Symbol.iterator]()));
  while (left.size > 0) {
    for (const each of left) {
      const step = each.next();
      if (step.done === true) left.delete(each);
      else yield step.value;
    }
  }
}

/** `undefined`: to be asked again. A query that threw may have thrown for this player alone. */
function lookedOf(outcome: Outcome<LookResult>): (Omit<LookResult, 'reads'> & Pick<Seen, 'reads'>) | undefined {
  if (outcome.kind === 'done') return outcome.value;
  if (outcome.kind !== 'rejected' || outcome.reason === UNKNOWN) return undefined;
  const { reason } = outcome;
  return { isOwn: true, isTimed: false, reads: undefined, refused: { reason, detail: null }, isList: false, rows: [] };
}

function refused(reason: WatchRefusal | CommonRefusal, detail: string): Outcome<null> {
  return rejected(reason, detail);
}
