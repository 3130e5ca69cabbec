// Calls about gold and items where several shards share the economy: each session asks one of them, which sees to
// the rest.
//
// `player-session.ts` asks through it. Commands always go to the shard that the token names, so that a repeat finds
// its answer at any gateway; queries go after a player who has moved.
import { done, InvalidInputError, type Outcome } from '../../base/errors.ts';
import { duringCall } from '../../base/running-rule.ts';
import type { Logger } from '../../runtime/ports.ts';
import type { Shape } from '../../wire/calls/call-shape.ts';
import { decodeReply, type Reply } from '../../wire/calls/command.ts';
import { stacksToBring } from '../../wire/economy/goods.ts';
import { redirectOf, carriedReply, carry, firstHomeOf, shardOf } from '../../wire/economy/journeys.ts';
import { decodeWith, encodeWith } from '../../wire/schema.ts';
import { settlePlayer, whereLives } from '../../wire/economy/shard-calls.ts';
import type { Travel } from '../../world/core/feature.ts';
import { wholeGoods } from '../../world/shards/older/whole-goods.ts';
import { highestOf } from '../topology/growth.ts';
import { shardsOf } from '../topology/surroundings.ts';
import type { Topology } from '../topology/topology.ts';
import { askService } from './ask-service.ts';
import { type AskingRoute, type GroupCall, outcomeOf } from './group-calls.ts';
import { ASK_DEADLINE_MS } from './route.ts';
import { hasHomes, nearbyShards } from '../topology/homes.ts';
import { HomeQueries } from './home-queries.ts';
import { wayOf } from '../../wire/economy/query-ways.ts';

/** A player who moves is followed so often; then the client asks again later. */
const FOLLOWED_MAX = 8;
const MOVING_RETRY_MS = 20;
/** Log-in waits no longer to know the best shard: any will do. */
const SETTLE_MS_MAX = 500;
/** A home decides its players' calls, so it's worth a wait for a far hub. A log-in asks twice at most. */
const HOME_MS_MAX: number = ASK_DEADLINE_MS / 2;

/** The answer to a call that waits for the gateway's topology. */
export const SHARD_UNKNOWN: Outcome<never> = { kind: 'unavailable', retryAfterMs: 100 };

export interface ShardAsk {
  readonly call: GroupCall;
  readonly body: Uint8Array;
  /** Of the session; 0 for the first one. */
  readonly shard: number;
  settle(outcome: Outcome<unknown>): void;
}

export interface ShardCallsOptions {
  readonly route: AskingRoute;
  readonly logger: Logger;
  readonly topology: Topology;
  /** New players get their homes in this site. */
  readonly site?: string | undefined;
  /** New players get no homes in such a shard. */
  readonly isFull?: (log: number) => boolean;
}

export class ShardCalls {
  readonly hasHomes: boolean;
  readonly #o: ShardCallsOptions;
  readonly #logs: readonly [number, ...number[]];
  /** The shards that run. Only they get new players. */
  readonly #opened: readonly number[];

  private constructor(options: ShardCallsOptions, logs: readonly [number, ...number[]]) {
    this.#o = options;
    this.#logs = logs;
    this.hasHomes = hasHomes(options.topology);
    const opening = options.topology.groups.filter(({ isOpening }) => isOpening === true).map(({ number }) => number);
    this.#opened = logs.filter((log) => !opening.includes(log));
  }

  /** `undefined` where the economy is one log. */
  static open(o: ShardCallsOptions): ShardCalls | undefined {
    const [hub, ...others] = shardsOf(o.topology);
    return hub === undefined ? undefined : new ShardCalls(o, [hub, ...others]);
  }

  /** The numbers of all shards, that of the hub first. */
  get logs(): readonly number[] {
    return this.#logs;
  }

  /** The numbers of the shards that run. */
  get opened(): readonly number[] {
    return this.#opened;
  }

  /** Returns whether `ask` must take the call, unless its session has a home. */
  concerns(call: GroupCall): boolean {
    return concernsShards(call) && !(this.hasHomes && call.mode === 'query' && call.inHomes !== undefined);
  }

  /** The arguments of `shards.carry` for a command. */
  carried({ name, group = 0, travels }: GroupCall, value: unknown, args: Uint8Array): Uint8Array {
    const { to = 0, made, isFirst = false, gold = 0, isAtMost, items = [], stacks } = travelOf(name, travels, value);
    const log = made === undefined ? (to === 0 ? group : 0) : (this.#logs[shardOf(made)] ?? group);
    const likely = to === 0 ? 0 : (firstHomeOf(to, this.#opened) ?? 0);
    const goods = { gold, isAtMost: Boolean(isAtMost), items, stacks: stacksToBring(stacks) };
    return encodeWith(carry.args, { log, partner: to, likely, isFirst, ...goods, call: name, args });
  }

  ask({ call, body, shard, settle }: ShardAsk): void {
    const [hub] = this.#logs;
    const first = this.#logs.includes(shard) ? shard : hub;
    if (call.mode === 'command') this.#ask(call, { log: first, body, read: (reply) => replyTo(call, reply) }, settle);
    else if (call.isGathered === true) this.#gather(call, { body, first }, settle);
    else this.#follow(call, { body, log: first, left: FOLLOWED_MAX }, settle);
  }

  /** Where the commands of a new session go: where its player lives, if that can be known quickly. */
  async homeOf(player: number): Promise<number> {
    const { topology, site, isFull } = this.#o;
    // Any shard passes calls on. While the hub is away, the player's likely home serves them best.
    const likely = this.hasHomes ? (firstHomeOf(player, nearbyShards(topology, site)) ?? 0) : 0;
    const known = await this.#serve('query', 'shards.where', whereLives, { player });
    if (known.kind !== 'done') return likely;
    if (known.value.isKnown) return known.value.log;
    const among = this.hasHomes ? nearbyShards(topology, site, isFull) : this.#opened;
    const settled = await this.#serve('command', 'shards.settle', settlePlayer, { player, among });
    return settled.kind === 'done' ? settled.value.log : likely;
  }

  #ask(
    { name, mode, value }: Pick<GroupCall, 'name' | 'mode' | 'value'>,
    o: { readonly log: number; readonly body: Uint8Array; readonly read: (reply: Uint8Array) => Reply },
    settle: (outcome: Outcome<unknown>) => void,
  ): void {
    const unreadable = (cause: string): void => this.#o.logger.log('error', 'unreadable-reply', { call: name, cause });
    this.#o.route.ask({
      group: o.log,
      mode,
      body: o.body,
      deadlineMs: ASK_DEADLINE_MS,
      answer: (answer) => settle(withoutPlace(outcomeOf(answer, value, unreadable, o.read))),
    });
  }

  #follow(
    call: GroupCall,
    { body, log, left }: { readonly body: Uint8Array; readonly log: number; readonly left: number },
    settle: (outcome: Outcome<unknown>) => void,
  ): void {
    let next: number | undefined;
    const read = (bytes: Uint8Array): Reply => {
      const reply = decodeReply(bytes);
      next = redirectOf(reply);
      return reply;
    };
    this.#ask(call, { log, body, read }, (outcome) => {
      if (next === undefined) settle(outcome);
      else if (left === 0) settle({ kind: 'unavailable', retryAfterMs: MOVING_RETRY_MS });
      else this.#follow(call, { body, log: next, left: left - 1 }, settle);
    });
  }

  /** The parts of all shards in one list, that of the player's own first. */
  #gather(
    call: GroupCall,
    { body, first }: { readonly body: Uint8Array; readonly first: number },
    settle: (outcome: Outcome<unknown>) => void,
  ): void {
    const logs = [first, ...this.#opened.filter((log) => log !== first)];
    const outcomes = new Map<number, Outcome<unknown>>();
    for (const log of logs) {
      this.#ask(call, { log, body, read: decodeReply }, (outcome) => {
        outcomes.set(log, outcome);
        if (outcomes.size < logs.length) return;
        const all = logs.map((each) => outcomes.get(each) ?? outcome);
        const missing = all.find(({ kind }) => kind !== 'done');
        const rows = all.flatMap((each) => (each.kind === 'done' ? (each.value as readonly unknown[]) : []));
        // If homes have just begun, two shards may have had the same slot, one after the other.
        settle(missing ?? done([...new Map(rows.map((row) => [JSON.stringify(row), row])).values()]));
      });
    }
  }

  #serve<Args, Value>(
    mode: GroupCall['mode'],
    call: string,
    shape: Shape<Args, Value>,
    args: Args,
  ): Promise<Outcome<Value>> {
    const deadlineMs = this.hasHomes ? HOME_MS_MAX : SETTLE_MS_MAX;
    return askService(this.#o.route, { group: this.#logs[0], mode, deadlineMs }, { name: call, shape }, args);
  }
}

/** Follows a gateway's topology, so that it uses a new shard without a restart. */
export class KnownShards {
  readonly queries: HomeQueries = new HomeQueries();
  readonly #o: ShardCallsOptions;
  #known: { readonly topology: Topology; readonly calls: ShardCalls | undefined } | undefined;

  /** `options.topology` is read again at each use. */
  constructor(options: ShardCallsOptions) {
    this.#o = options;
  }

  /** It's `undefined` while the economy is one log. */
  get calls(): ShardCalls | undefined {
    const { topology } = this.#o;
    if (this.#known?.topology !== topology)
      this.#known = { topology, calls: ShardCalls.open({ ...this.#o, topology }) };
    return this.#known.calls;
  }

  /**
   * Whether the call must wait, because its session's shard is newer than this gateway's topology. No other shard may
   * get it, or a repeat would be decided twice.
   */
  isAhead(shard: number, call: GroupCall, isHome: boolean): boolean {
    if (shard === 0 || this.calls?.logs.includes(shard) === true) return false;
    return (concernsShards(call) || (isHome && call.inHomes !== undefined)) && shard > highestOf(this.#o.topology).log;
  }

  /** Returns the log of a session's shard if it has homes, and the hub otherwise. */
  homeFor(shard: number, { group = 0 }: GroupCall, isHome: boolean): number {
    const { calls } = this;
    return calls?.logs.includes(shard) === true && (isHome || calls.hasHomes) ? shard : group;
  }
}

/**
 * If a studio's `spends` throws, the command goes without goods. A log that needs them runs `spends` again, fails the
 * call and reports the fault. The gateway can't refuse it, because the command may be a repeat of one that was done.
 */
function travelOf(name: string, travels: GroupCall['travels'], args: unknown): Travel {
  try {
    const travel = duringCall(name, 0, () => travels?.(args)) ?? {};
    return { ...travel, ...wholeGoods(travel) };
  } catch {
    return {};
  }
}

function concernsShards({ travels, isAtHome, isGathered }: GroupCall): boolean {
  return travels !== undefined || isAtHome === true || isGathered === true;
}

/**
 * Reads the reply to a carried command. The first attempt may have been a plain command, from before the second shard.
 * The session has then remembered a plain reply.
 */
export function replyTo({ value }: Pick<GroupCall, 'value'>, bytes: Uint8Array): Reply {
  try {
    const reply = carriedReply(bytes);
    if (reply.kind === 'done') decodeWith(value, reply.value);
    return reply;
  } catch (cause) {
    if (!(cause instanceof InvalidInputError)) throw cause;
    return decodeReply(bytes);
  }
}

/** Places of several logs say nothing about what came first. */
export function withoutPlace(outcome: Outcome<unknown>): Outcome<unknown> {
  if (outcome.kind === 'done') return { kind: 'done', value: outcome.value };
  if (outcome.kind !== 'rejected') return outcome;
  // A shard may have homes before this gateway's topology says so.
  if (wayOf(outcome) !== undefined) return SHARD_UNKNOWN;
  const { kind, reason, detail } = outcome;
  return detail === undefined ? { kind, reason } : { kind, reason, detail };
}
