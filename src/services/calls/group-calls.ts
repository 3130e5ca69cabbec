// The calls that groups and regions answer: who holds each, how it is asked, what came back as outcome.
//
// The gateway and the log-in ask through it. Built once out of the topology and the world's features,
// so that no service knows a feature by name.
import { crc32c } from '../../base/crc32c.ts';
import { type Decision, done, InvalidInputError, invariant, type Outcome, rejected } from '../../base/errors.ts';
import type { Logger } from '../../runtime/ports.ts';
import type { NodeId } from '../../base/id.ts';
import { type DescribedCalls, describedFeatures, type PlayedCall } from '../../wire/calls/described-calls.ts';
import type { OpenedSession } from '../../wire/calls/calls.ts';
import type { Shape } from '../../wire/calls/call-shape.ts';
import { decodeReply, encodeCommand, type Reply, serviceRequest } from '../../wire/calls/command.ts';
import { type AckLevel, type ReadBound, STORE } from '../../wire/calls/levels.ts';
import { type CommonRefusal, parseCommandId, type PlayerFrame } from '../../wire/clients/player.ts';
import { decodeWith, isWrittenAlike, type Schema } from '../../wire/schema.ts';
import { isOwnFeature } from '../../world/core/stock-mark.ts';
import type { Feature } from '../../world/core/feature.ts';
import { isForClients, type NamedCall, namedCalls } from '../../world/core/named-calls.ts';
import { ASK_DEADLINE_MS, type Route, type RouteAnswer } from './route.ts';
import type { Topology } from '../topology/topology.ts';
import { isDeferred, SHARDS } from '../../wire/economy/journeys.ts';
import { guardedFeatures, homeFeatures, runsAtHome } from '../../world/homes/home-features.ts';

export interface GroupCall extends NamedCall {
  /** The number of the group that holds it, or `STORE`; `undefined` for one that every region holds. */
  readonly group: number | undefined;
  /** Says what a player's home does with the call, in a world with homes. Only guarded features have it. */
  readonly inHomes?: 'runs' | 'passes-on' | undefined;
}

/** The calls that a world has a place for, by name; those of a renamed feature also by the one that it had. */
export function groupCalls(
  { groups, regions }: Pick<Topology, 'groups' | 'regions'>,
  features: readonly Feature[],
): ReadonlyMap<string, GroupCall> {
  const inHomes = sortedForHomes(groups, features);
  return new Map(
    [...formerCalls(features), ...namedCalls(features)].flatMap((call) => {
      const holds = (plan: { readonly features: readonly string[] }): boolean =>
        plan.features.includes(call.feature.name);
      const group = isOfStore(call) ? STORE : groups.find(holds)?.number;
      const isHeld = group !== undefined || regions.some(holds);
      return isHeld ? [[call.name, { ...call, group, inHomes: inHomes.get(call.feature.name) }] as const] : [];
    }),
  );
}

function sortedForHomes(
  groups: Topology['groups'],
  all: readonly Feature[],
): ReadonlyMap<string, GroupCall['inHomes']> {
  const hub = groups.find(({ features }) => features.includes(SHARDS));
  const inHub = all.filter(({ name }) => hub?.features.includes(name));
  const atHome = homeFeatures(inHub).filter(runsAtHome);
  return new Map(guardedFeatures(inHub).map((each) => [each.name, atHome.includes(each) ? 'runs' : 'passes-on']));
}

export function isOfStore({ feature: { promise } }: Pick<NamedCall, 'feature'>): boolean {
  return promise === 'convergent' || promise === 'tunable';
}

/** The names of a studio's calls whose bytes mean something else, or nothing, by the next features. */
export function misreadCalls(
  calls: ReadonlyMap<string, GroupCall>,
  next: ReadonlyMap<string, GroupCall>,
): readonly string[] {
  const isAlike = ({ name, args, value }: GroupCall): boolean => {
    const later = next.get(name);
    return later !== undefined && isWrittenAlike(args, later.args) && isWrittenAlike(value, later.value);
  };
  return [...calls.values()].filter((call) => isOwnFeature(call.feature) && !isAlike(call)).map(({ name }) => name);
}

function formerCalls(features: readonly Feature[]): readonly NamedCall[] {
  return features.flatMap((feature) => {
    const { name, formerly } = feature;
    if (formerly === undefined) return [];
    return namedCalls([feature]).map((call) => ({ ...call, name: formerly + call.name.slice(name.length) }));
  });
}

/** Those that players may make, as clients have to know them. */
export function describedCalls(calls: ReadonlyMap<string, GroupCall>): DescribedCalls {
  const played = [...calls].filter(([, call]) => refusedToPlayers(call) === undefined);
  const features = describedFeatures(
    new Map(
      played.map(([name, { mode, feature }]): [string, PlayedCall] => [name, { kind: mode, promise: feature.promise }]),
    ),
  );
  const playerTables = [...new Set([...calls.values()].flatMap(({ feature }) => feature.playerTables ?? []))];
  const version = crc32c(new TextEncoder().encode(JSON.stringify(features) + playerTables.join())).toString(16);
  // Clients of 0.4.0 take a broken limit for an outcome only with its flag. The version's suffix names the flags.
  const flags = { limitOutcomes: true, opensHoldings: true } as const;
  return { version: `${version}lh`, features, ...(playerTables.length > 0 && { playerTables }), ...flags };
}

/** Why players may not make a call; `undefined` where they may. What our own services ask of each other they don't hear of. */
export function refusedToPlayers(call: GroupCall | undefined): 'unknown-call' | 'not-allowed' | undefined {
  if (call !== undefined && isForClients(call)) return undefined;
  return call !== undefined && isOwnFeature(call.feature) ? 'not-allowed' : 'unknown-call';
}

/** What a frame says that its call does not know; `undefined` when there is no such thing. */
export function misplacedIn({ region, ack, bound }: PlayerFrame, call: GroupCall): string | undefined {
  if (call.feature.promise === 'tunable') {
    return (region ?? bound) === undefined
      ? undefined
      : `${call.name} is in all regions: region and bound are not for it`;
  }
  if (call.group !== undefined && (region ?? ack ?? bound) !== undefined) {
    return `${call.name} is no regional call: region, ack and bound are not for it`;
  }
  if (call.mode === 'query' && ack !== undefined) return 'ack is for commands';
  return call.mode === 'command' && bound !== undefined ? 'bound is for queries' : undefined;
}

/** A player's command as groups and regions get it. What a session may not claim is refused here, before it costs a group. */
export function commandBody(
  { call, commandId, answeredBelow }: PlayerFrame,
  { player, session, expiresAtMs: sessionExpiresAtMs }: OpenedSession,
  args: Uint8Array,
  carrier: string = call,
): Decision<Uint8Array, CommonRefusal> {
  const parsed = commandId === undefined ? undefined : parseCommandId(commandId);
  if (parsed === undefined) {
    return rejected('command-id-missing', 'commandId must be "<session>.<number>", with numbers from 1');
  }
  if (parsed.session !== session) return rejected('foreign-command-id');
  const { number } = parsed;
  if (answeredBelow > number) {
    return rejected('bad-arguments', "answeredBelow may not be above the command's own number");
  }
  return done(encodeCommand({ session, sessionExpiresAtMs, number, answeredBelow, player, call: carrier, args }));
}

/** The way to the groups, or a shorter one. */
export type AskingRoute = Pick<Route, 'ask'>;

/** Machines are upgraded within minutes. */
const UPGRADING_RETRY_MS = 1_000;
/** Running nodes take published code in less. */
const HELD_RETRY_MS = 20;

export interface GroupCallsOptions {
  readonly route: AskingRoute;
  readonly logger: Logger;
  readonly topology: Topology;
  readonly features: readonly Feature[];
  readonly releases?: { readonly isOutdated?: boolean; isMisread(call: string, log: number): boolean } | undefined;
}

export interface CallAsk<Value> {
  readonly call: GroupCall;
  /** The call whose arguments the body carries, if that is another one. It waits whenever that one would. */
  readonly runs?: string | undefined;
  readonly value: Schema<Value>;
  readonly body: Uint8Array;
  readonly log?: number;
  readonly level?: AckLevel | undefined;
  readonly bound?: ReadBound | undefined;
  readonly prefer?: NodeId | undefined;
  /** See `Ask.doubted`. */
  readonly doubted?: (() => void) | undefined;
  settle(outcome: Outcome<Value>, epoch?: number): void;
}

export class GroupCalls {
  readonly #o: GroupCallsOptions;
  #calls: ReadonlyMap<string, GroupCall>;
  #described: DescribedCalls | undefined;
  /** By name. */
  #held: ReadonlySet<string> = new Set();
  /** How many of each call wait for their answers, by name. */
  readonly #underWay = new Map<string, number>();
  /** Resolve `hold` once no call that is held waits for its answer. */
  readonly #holding: (() => void)[] = [];

  constructor(options: GroupCallsOptions) {
    this.#o = options;
    this.#calls = groupCalls(options.topology, options.features);
  }

  /**
   * Calls that these features would misread are `unavailable` until `become`: clients ask again by themselves. Resolves once
   * those that were asked before have their answers, since a log with other rules would answer in other bytes.
   */
  hold(topology: Topology, features: readonly Feature[]): Promise<void> {
    // Calls stay held if a refused change is taken back, because some logs may have its rules.
    this.#held = new Set([...this.#held, ...misreadCalls(this.#calls, groupCalls(topology, features))]);
    const { promise, resolve } = Promise.withResolvers<void>();
    this.#holding.push(resolve);
    this.#answered();
    return promise;
  }

  /** From now on the world has these features, and its logs know that. */
  become(topology: Topology, features: readonly Feature[]): void {
    this.#held = new Set();
    this.#answered();
    this.#calls = groupCalls(topology, features);
    this.#described = undefined;
  }

  find(name: string): GroupCall | undefined {
    return this.#calls.get(name);
  }

  /** Whether a stock feature of this world has the call. A studio's feature with the same name doesn't count. */
  hasStock(name: string): boolean {
    const call = this.#calls.get(name);
    return call?.group !== undefined && !isOwnFeature(call.feature);
  }

  /** What players may call. */
  get described(): DescribedCalls {
    this.#described ??= describedCalls(this.#calls);
    return this.#described;
  }

  /**
   * Asks the call's group, or the region `log`, with a `CommandEnvelope` or `QueryEnvelope` in bytes;
   * `settle` is called exactly once, with the epoch where a region answered. An answer that can't be
   * read counts as one that was not received.
   */
  ask<Value>(o: CallAsk<Value>): void {
    const { call, runs = call.name, body, log = call.group, level, bound, prefer } = o;
    invariant(log !== undefined, 'a call is asked of a group or of a region');
    if (this.#held.has(runs)) {
      o.settle({ kind: 'unavailable', retryAfterMs: HELD_RETRY_MS });
      return;
    }
    const { releases } = this.#o;
    if (releases?.isOutdated || releases?.isMisread(runs, call.inHomes === undefined ? log : (call.group ?? log))) {
      o.settle({ kind: 'unavailable', retryAfterMs: UPGRADING_RETRY_MS });
      return;
    }
    this.#count(runs, 1);
    this.#o.route.ask({
      group: log,
      mode: call.mode,
      body,
      level,
      bound,
      prefer,
      doubted: o.doubted,
      mayHang: call.mode === 'query' && isOwnFeature(call.feature),
      deadlineMs: ASK_DEADLINE_MS,
      answer: (answer) => this.#settle(o, answer),
    });
  }

  #settle<Value>(o: CallAsk<Value>, answer: RouteAnswer): void {
    const { call, runs = call.name } = o;
    this.#count(runs, -1);
    if (answer.kind !== 'answered') return o.settle(answer, undefined);
    const unreadable = (cause: string): void =>
      this.#o.logger.log('error', 'unreadable-reply', { call: call.name, cause });
    o.settle(outcomeOf(answer, o.value, unreadable), answer.epoch);
  }

  /**
   * Asks a call as one of our own services does, without a player or session. A repeat must change nothing, also if it
   * arrives after the answer and after later calls.
   */
  serve<Args, Value>(
    name: string,
    shape: Shape<Args, Value>,
    args: Args,
    settle: (outcome: Outcome<Value>) => void,
  ): void {
    const call = this.#calls.get(name);
    invariant(call !== undefined, `the world has the call ${name}`);
    this.ask({ call, value: shape.value, body: serviceRequest(call.mode, { name, shape }, args), settle });
  }

  #count(call: string, more: 1 | -1): void {
    // A count of 0 stays: a map that loses and gains a key for each call keeps rebuilding its table.
    this.#underWay.set(call, (this.#underWay.get(call) ?? 0) + more);
    if (more < 0 && this.#holding.length > 0) this.#answered();
  }

  #answered(): void {
    if ([...this.#held].some((name) => (this.#underWay.get(name) ?? 0) > 0)) return;
    for (const resolve of this.#holding.splice(0)) resolve();
  }
}

/** What an answer means to the caller. An answer that can't be read counts as one that was not received; `unreadable` gets the reason. */
export function outcomeOf<Value>(
  answer: RouteAnswer,
  value: Schema<Value>,
  unreadable?: (cause: string) => void,
  read: (reply: Uint8Array) => Reply = decodeReply,
): Outcome<Value> {
  if (answer.kind !== 'answered') return answer;
  try {
    const reply = read(answer.reply);
    // A leader whose topology lacks the other shards doesn't wait for their answers.
    if (reply.kind === 'rejected') return isDeferred(reply) ? { kind: 'uncertain' } : reply;
    return { kind: 'done', order: reply.order, value: decodeWith(value, reply.value) };
  } catch (cause) {
    if (!(cause instanceof InvalidInputError)) throw cause;
    unreadable?.(cause.message);
    return { kind: 'uncertain' };
  }
}
