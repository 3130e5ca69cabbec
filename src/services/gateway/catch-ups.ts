// Answers the call `catchUp`: it brings a link's watches up to date with commands that the player has seen answered.
//
// `player-session.ts` hands it in. Positions in logs can't say whether a result includes a command, because rows move
// between zones and shards. So this waits for the command's events (`event-trail.ts`), and then runs the query again.
// Invariant: the answer follows the frames of each watch that it doesn't name as behind.
import { done, InvalidInputError, type Outcome, rejected } from '../../base/errors.ts';
import type { NodeId, PlayerId } from '../../base/id.ts';
import type { Clock } from '../../runtime/ports.ts';
import { STORE } from '../../wire/calls/levels.ts';
import { type CatchUp, catchUpArgs } from '../../wire/clients/live-queries.ts';
import type { CommonRefusal } from '../../wire/clients/player.ts';
import { ORDERS } from '../../wire/economy/orders.ts';
import type { EventProgress } from '../../wire/events/events.ts';
import { MIRRORS } from '../../wire/events/mirrors.ts';
import { REQUESTS } from '../../wire/events/requests.ts';
import type { RealmPlan } from '../../wire/topology/realms.ts';
import type { AskingRoute, GroupCall, GroupCalls } from '../calls/group-calls.ts';
import { shardsOf } from '../topology/homes.ts';
import type { Topology } from '../topology/topology.ts';
import { EventProbes } from './event-probes.ts';
import { type Answers, followEvents, type LogFamily, type Trail } from './event-trail.ts';
import type { LiveQueries } from './live-queries.ts';
import type { Watch } from './live-query.ts';
import type { Watcher } from './live-requests.ts';
import { type BucketLimits, TokenBucket } from './token-bucket.ts';

/** Clients expect an answer within about 3 s. They ask again for the watches that are still behind. */
const WAIT_MS_MAX = 2_500;
/** Each watch costs a token. So one link takes at most a twentieth of a gateway's runs, and the rest stay behind. */
const LIMITS: BucketLimits = { perSecond: 120, burst: 256, debtMax: 0 };

export interface CatchUpsOptions {
  readonly clock: Clock;
  readonly route: AskingRoute;
  readonly calls: Pick<GroupCalls, 'find'>;
  readonly live: Pick<LiveQueries, 'watchOf' | 'refresh'>;
  topology(): Topology;
  /** Returns the gateway's realm, if the world has several. */
  realm?(): Pick<RealmPlan, 'shard'> | undefined;
  reaches?(node: NodeId): boolean;
  regionFor(player: PlayerId, name: string | null): number | undefined;
}

/** One call that has no answer yet. */
interface OpenCall {
  isOver: boolean;
  /** Each ends the wait for a watch's result. */
  readonly stops: (() => void)[];
  end(outcome?: Outcome<readonly number[]>): void;
}

export class CatchUps {
  readonly #o: CatchUpsOptions;
  readonly #probes: EventProbes;
  readonly #buckets = new WeakMap<Watcher, TokenBucket>();

  constructor(options: CatchUpsOptions) {
    this.#o = options;
    const isRegion = (log: number): boolean => options.topology().regions.some(({ number }) => number === log);
    const isFar = (log: number): boolean => (options.realm?.()?.shard ?? log) !== log && !isRegion(log);
    this.#probes = new EventProbes({ ...options, isRegion, isFar });
  }

  /** The answer lists the watches that are still behind, or that this link doesn't have. */
  asked(watcher: Watcher, args: unknown, settle: (outcome: Outcome<readonly number[]>) => void): void {
    let wanted: CatchUp;
    try {
      wanted = catchUpArgs.parse(args, 'args');
    } catch (cause) {
      if (!(cause instanceof InvalidInputError)) throw cause;
      return settle(rejected<CommonRefusal>('bad-arguments', cause.message));
    }
    const { clock, live } = this.#o;
    const behind = new Set(wanted.watches);
    const watches = [...behind].flatMap((as) => live.watchOf(watcher, as) ?? []).filter(() => this.#pays(watcher));
    if (watches.length === 0) return settle(done([...behind]));
    const end: OpenCall['end'] = (outcome = done([...behind])) => {
      if (open.isOver) return;
      open.isOver = true;
      for (const stop of open.stops) stop();
      settle(outcome);
    };
    const open: OpenCall = { isOver: false, stops: [], end };
    open.stops.push(clock.wakeAt(clock.monotonicMs() + WAIT_MS_MAX, () => end()));
    let left = watches.length;
    for (const watch of watches) {
      const ended = (isFresh: boolean): void => {
        if (isFresh) behind.delete(watch.as);
        if (--left === 0) end();
      };
      this.#follow(this.#trailsTo(watch, wanted), open, () => open.stops.push(live.refresh(watch, ended)));
    }
  }

  #pays(watcher: Watcher): boolean {
    const nowMs = this.#o.clock.monotonicMs();
    const bucket = this.#buckets.get(watcher) ?? new TokenBucket(LIMITS, nowMs);
    this.#buckets.set(watcher, bucket);
    return bucket.tryTake(nowMs);
  }

  #follow(trail: Trail, open: OpenCall, then: () => void, answers: Answers = new Map()): void {
    if (open.isOver) return;
    const step = trail.next(answers);
    if (step.done === true) return then();
    const next = new Map<number, EventProgress>();
    let left = step.value.length;
    for (const log of step.value) {
      this.#probes.ask(log, (progress) => {
        if (progress !== undefined) next.set(log, progress);
        if (--left === 0) this.#follow(trail, open, then, next);
      });
    }
  }

  *#trailsTo({ watcher, asked }: Watch, { after }: CatchUp): Trail {
    if (!('source' in asked)) return;
    const { calls, regionFor } = this.#o;
    const watchedLog = asked.source.log ?? asked.call.group;
    if (watchedLog === undefined || watchedLog === STORE) return;
    const followed = new Set<string>();
    for (const { call: name, region } of after) {
      const call = calls.find(name);
      const log = call?.group ?? regionFor(watcher.player, region);
      if (call?.mode !== 'command' || log === undefined || log === STORE) continue;
      const way = [log, ...this.#detoursOf(call, asked.call), watchedLog];
      const families = way
        .map((each) => this.#familyOf(each, watcher, [call, asked.call]))
        .filter((family, place, all) => family.logs[0] !== all[place - 1]?.logs[0]);
      const isOneLog = families.length === 1 && families[0]?.logs.length === 1;
      // A feature's query follows its rows, so it sees the command's own changes. An event runs later, even in one log.
      const isDirect = way.length === 2 && (isOneLog || call.feature.name === asked.call.feature.name);
      if ((isDirect && call.feature.events === undefined) || followed.has(way.join())) continue;
      followed.add(way.join());
      yield* followEvents(families);
    }
  }

  /** Returns the logs that run a command's orders or its request. Their events and mirrors belong to the command. */
  #detoursOf(command: GroupCall, watched: GroupCall): readonly number[] {
    const { calls, topology } = this.#o;
    const orders = command.feature.needs?.includes(ORDERS) ? calls.find('holdings.mine')?.group : undefined;
    // Any regional command may ask. A watch that no other log can change needn't wait for that log.
    const mayAsk = command.group === undefined && hearsOtherLogs(watched);
    const requests = mayAsk ? topology().groups.find(({ features }) => features.includes(REQUESTS))?.number : undefined;
    return [orders, requests].filter((log) => log !== undefined);
  }

  #familyOf(log: number, watcher: Watcher, calls: readonly GroupCall[]): LogFamily {
    const topology = this.#o.topology();
    const shards = shardsOf(topology).map(({ number }) => number);
    if (shards.includes(log)) {
      // Another shard may be away for long, and holds up nobody whose rows it doesn't have.
      const homes = calls.map((call) => watcher.homeFor?.(call));
      const family = { logs: shards, near: shards.filter((shard, place) => place === 0 || homes.includes(shard)) };
      return this.#o.realm?.() === undefined ? family : this.#withinReach(family, homes, calls);
    }
    const region = topology.regions.find(({ number }) => number === log)?.zoneOf ?? log;
    const zones = topology.regions.filter(({ zoneOf }) => zoneOf === region).map(({ number }) => number);
    const logs = [region, ...zones];
    return { logs, near: logs };
  }

  /** In a realm, the hub matters only if the home has written to it. Nobody waits for a shard behind a cut. */
  #withinReach({ logs, near }: LogFamily, homes: readonly unknown[], calls: readonly GroupCall[]): LogFamily {
    const { topology, reaches = () => true } = this.#o;
    const cut = shardsOf(topology()).filter(({ number, members }) => !homes.includes(number) && !members.some(reaches));
    const isReached = (log: number): boolean => cut.every(({ number }) => number !== log);
    const reached = { logs: logs.filter(isReached), near: near.filter(isReached) };
    const own = near.filter((log) => homes.includes(log));
    return calls[0]?.inHomes === undefined || own.length === 0 ? reached : { ...reached, first: own };
  }
}

/** A feature that this one uses may have handlers or mirrors, too. The names of the engine's own start with `$`. */
function hearsOtherLogs({ feature: { events = [], needs = [] } }: GroupCall): boolean {
  return events.length > 0 || needs.some((name) => name === MIRRORS || !name.startsWith('$'));
}
