// What became of a studio's own features in a drill, by the logs that its nodes wrote down.
//
// `run.ts` calls it when all is quiet. There is no model of such a feature: what it decided is in its log,
// and what it is in its own code. So three things are looked at. All nodes made the same of each entry; a
// fresh machine of the same features does too, also one that is saved and loaded on its way; and for each
// answer that a player got the log says what it had to be, as observations that `verify/log` judges. Where the log
// changed its rules, each entry is read and decided by those that were in force.
import type { AppliedEntry } from '../protocols/state-machine.ts';
import { logRules, type StudioCode } from '../services/topology/log-rules.ts';
import { shardsOf, surroundingsOf } from '../services/topology/surroundings.ts';
import type { GroupPlan, RegionPlan, Topology } from '../services/topology/topology.ts';
import { decodeCommand, decodeQuery, decodeReply, isSessionRefusal } from '../wire/calls/command.ts';
import { carry, CARRY, isDeferred } from '../wire/economy/journeys.ts';
import { awaitsReply } from '../wire/events/requests.ts';
import { decodeWith } from '../wire/schema.ts';
import type { TapRecord, TappedQuery } from '../wire/status/tap.ts';
import { type EconomyFindings, EconomyReplay, type EconomyScope } from '../world/economy-replay.ts';
import { areSameVersions, type FeatureRegistry, type FeatureVersions } from '../world/core/feature-versions.ts';
import type { Feature } from '../world/core/feature.ts';
import { createVersionedMachine, type VersionedMachine } from '../world/group-machine.ts';
import { type NamedCall, namedCalls } from '../world/core/named-calls.ts';
import { readable } from '../world/core/replies.ts';
import type { Promotions } from './promotions.ts';
import { type QueryAt, replay, type Wrong } from './replay.ts';
import { type Difference, type FinalLog, TappedLog } from './tapped-log.ts';

/** What one process of a node applied and answered of one log. */
export interface Taken {
  readonly node: string;
  readonly log: string;
  readonly entries: Iterable<TapRecord | TappedQuery>;
}

/** What the log says at a place, in the terms of a history. */
export interface LoggedAnswer {
  readonly log: string;
  readonly order: number;
  readonly value: {
    readonly process: string;
    readonly f: string;
    readonly args: unknown;
    readonly answer: unknown;
  };
}

/** A player's command that a shard has carried, and its final reply there. That shard may lack the command's feature. */
export interface CarriedAnswer {
  readonly player: number;
  readonly call: string;
  readonly args: Uint8Array;
  readonly reply: Uint8Array;
}

export interface OwnTruth {
  /** Logs of which not all is known, or that could not be replayed. */
  readonly unknown: readonly string[];
  /** Nodes that made different things of one entry. */
  readonly differing: readonly string[];
  /** Entries that a fresh machine answers otherwise. */
  readonly wrong: readonly string[];
  /** What is another answer, or no state, once the state was saved and loaded. */
  readonly forgotten: readonly string[];
  /** Commands of players to the studio's features, and queries that were answered. */
  readonly applied: readonly LoggedAnswer[];
  readonly shown: readonly LoggedAnswer[];
  readonly carried: readonly CarriedAnswer[];
  /** Those that are known as a whole, and how long they are. */
  readonly logs: readonly { readonly log: string; readonly entries: number }[];
  /** Covers a world with a catalogue or with requests. */
  readonly economy?: EconomyFindings;
}

/** The reply to a request, and the entry that took it. */
interface Reply {
  readonly reply: Uint8Array;
  readonly index: number;
}

/** The calls that a log understood from one of its places on. */
interface Era {
  readonly since: number;
  readonly rules: FeatureVersions;
  readonly calls: ReadonlyMap<string, NamedCall>;
}

export interface OwnTruthOptions {
  readonly topology: Topology;
  /** The topology at the end, which may have further shards and zones. */
  readonly last?: Topology;
  /** All of the world's. */
  readonly features: readonly Feature[];
  /** The studio's, including those that were published later. */
  readonly own: readonly Feature[];
  /** Has the logs with the features of each file that was published later. */
  readonly later?: readonly Topology[];
  /** Where the code of these may have changed meanwhile. */
  readonly studio?: StudioCode | undefined;
  /** Says what else to check in a world with a catalogue or with requests. */
  readonly economy?: EconomyScope | undefined;
  readonly taken: Iterable<Taken>;
  /** See `Promotions.startOf`. */
  startOf?(region: string, epoch: number): ReturnType<Promotions['startOf']>;
}

/** `topology` and `features` are those that the logs began with. */
export function ownTruth(options: OwnTruthOptions): OwnTruth {
  const { features, own, later = [], last = options.topology, studio, taken, startOf } = options;
  const topology = withAddedLogs(options.topology, last, features);
  const economy = options.economy && new EconomyReplay(options.economy);
  const { regions } = topology;
  const isOwn = (name: string): boolean => own.some((feature) => feature.name === name);
  const needsShards = economy !== undefined || shardsOf(topology).length > 0;
  const isJudged = (name: string): boolean => isOwn(name) || (needsShards && name === 'holdings');
  const withOwn = [topology, last, ...later].flatMap(logsOf).filter((plan) => plan.features.some(isJudged));
  const plans = logsOf(topology).filter(({ name }) => withOwn.some((plan) => plan.name === name));
  const isRegion = (log: string): boolean => regions.some(({ name }) => name === log);
  const logs = new Map(plans.map(({ name }) => [name, new TappedLog(isRegion(name))]));
  for (const { log, node, entries } of taken) logs.get(log)?.add(node, entries);
  const truth: Findings = {
    unknown: [],
    differing: [],
    wrong: [],
    forgotten: [],
    applied: [],
    shown: [],
    carried: [],
    logs: [],
  };
  for (const plan of plans) {
    const log = logs.get(plan.name)?.finish((epoch) => startOf?.(plan.name, epoch)) ?? NOTHING_TOLD;
    const rules = logRules(plan, { features, studio });
    const machine = (): VersionedMachine => createVersionedMachine(rules, surroundingsOf(topology, plan.number));
    new LogTruth(plan.name, rules, isOwn).judge(log, machine, truth);
    if (truth.unknown.length === 0) economy?.replay(surroundingsOf(topology, plan.number), rules, commandsIn(log));
  }
  return economy === undefined ? truth : { ...truth, economy: economy.findings() };
}

/** An added log names the code that it began with, so it needs none of the features that were published later. */
function withAddedLogs(first: Topology, last: Topology, features: readonly Feature[]): Topology {
  const isKnown = (name: string): boolean => features.some((feature) => feature.name === name);
  const withAdded = <Plan extends GroupPlan | RegionPlan>(before: readonly Plan[], after: readonly Plan[]): Plan[] =>
    after.map(
      (plan) =>
        before.find(({ number }) => number === plan.number) ?? { ...plan, features: plan.features.filter(isKnown) },
    );
  return { ...first, groups: withAdded(first.groups, last.groups), regions: withAdded(first.regions, last.regions) };
}

/** `late` has the replies that other shards have sent, by session and number. */
function* carriedIn(entries: readonly TapRecord[], late: ReadonlyMap<string, Reply>): Iterable<CarriedAnswer> {
  // A command that finds no room is deferred again by its next attempt, and still has one reply.
  const unclaimed = new Map(late);
  for (const { index, applied } of entries) {
    const command = applied && readable(applied.command, decodeCommand);
    if (applied === undefined || command === undefined || command.player === 0) continue;
    const isLate = awaitsShard(applied.reply);
    if (decodeReply(applied.reply).order !== index || (command.call !== CARRY && !isLate)) continue;
    const key = `${command.session}.${command.number}`;
    const reply = isLate ? unclaimed.get(key)?.reply : applied.reply;
    if (isLate) unclaimed.delete(key);
    const { call, args } = command.call === CARRY ? decodeWith(carry.args, command.args) : command;
    if (reply !== undefined) yield { player: command.player, call, args, reply };
  }
}

/** A region's request is deferred too, but its answer names a log position. */
function awaitsShard(reply: Uint8Array): boolean {
  return isDeferred(decodeReply(reply)) && !awaitsReply(reply);
}

function commandsIn({ entries }: FinalLog): readonly AppliedEntry[] {
  return entries.flatMap(({ index, timeMs, applied }) =>
    applied ? [{ index, timeMs, command: applied.command }] : [],
  );
}

function logsOf({ groups, regions }: Topology): readonly (GroupPlan | RegionPlan)[] {
  return [...groups, ...regions];
}

/** What each log adds to. */
type Findings = { readonly [Name in Exclude<keyof OwnTruth, 'economy'>]: OwnTruth[Name][number][] };

/** Arguments and values as JSON carries them. */
export function plain(value: unknown): unknown {
  return JSON.parse(JSON.stringify(value ?? null));
}

const NOTHING_TOLD: FinalLog = { entries: [], isWhole: false, queries: [], differences: [] };

class LogTruth {
  readonly #name: string;
  readonly #rules: FeatureRegistry;
  readonly #isOwn: (feature: string) => boolean;
  /** The latest last. */
  readonly #eras: Era[] = [];

  constructor(name: string, rules: FeatureRegistry, isOwn: (feature: string) => boolean) {
    this.#name = name;
    this.#rules = rules;
    this.#isOwn = isOwn;
    this.#versionOfFeature(rules.founding, 0);
  }

  judge(log: FinalLog, machine: Parameters<typeof replay>[0]['machine'], truth: Findings): void {
    const from = log.entries[0]?.index;
    if (log.isWhole) this.#replay(log, machine, truth);
    else
      truth.unknown.push(
        `${this.#name}: the nodes wrote down ${from === undefined ? 'nothing of it' : `only what stands from ${from} on`}`,
      );
    // Only a replay shows by which rules they are read.
    truth.differing.push(...log.differences.map((difference) => this.#differs(difference)));
  }

  #replay({ entries, queries }: FinalLog, machine: Parameters<typeof replay>[0]['machine'], truth: Findings): void {
    const shown: LoggedAnswer[] = [];
    const replies = new Map<string, Reply>();
    const byIndex = Map.groupBy(queries, ({ index }) => index);
    try {
      const { wrong, forgotten, unloadable } = replay({
        machine,
        entries,
        answeredLate: ({ session, number, reply }, index) => replies.set(`${session}.${number}`, { reply, index }),
        applied: (query, index, rules) => {
          this.#versionOfFeature(rules, index);
          for (const asked of byIndex.get(index) ?? []) shown.push(...this.#shown(asked, query));
        },
      });
      // There may be more of them than a call takes arguments.
      for (const entry of entries) truth.applied.push(...this.#saidOf(entry, replies));
      for (const each of carriedIn(entries, replies)) truth.carried.push(each);
      for (const each of shown) truth.shown.push(each);
      if (wrong !== undefined) truth.wrong.push(this.#replayedOtherwise(wrong));
      if (forgotten !== undefined) truth.forgotten.push(this.#replayedOtherwise(forgotten));
      if (unloadable !== undefined) truth.forgotten.push(`${this.#name}: ${unloadable}`);
      truth.logs.push({ log: this.#name, entries: entries.length });
    } catch (cause) {
      const why = cause instanceof Error ? cause.message : String(cause);
      truth.unknown.push(`${this.#name} could not be replayed: ${why}`);
    }
  }

  #versionOfFeature(rules: FeatureVersions, since: number): void {
    const last = this.#eras.at(-1);
    if (last !== undefined && areSameVersions(last.rules, rules)) return;
    const features = rules.flatMap((featureVersion) =>
      featureVersion.isAsleep ? [] : (this.#rules.find(featureVersion) ?? []),
    );
    this.#eras.push({ since, rules, calls: new Map(namedCalls(features).map((call) => [call.name, call])) });
  }

  #callAt(index: number, name: string): NamedCall | undefined {
    return this.#eras.findLast(({ since }) => since <= index)?.calls.get(name);
  }

  #ownCallAt(index: number, name: string): NamedCall | undefined {
    const call = this.#callAt(index, name);
    return call !== undefined && this.#isOwn(call.feature.name) ? call : undefined;
  }

  /** What is said of a player's command that a studio's feature decided; of a repeat, at its first place. */
  #saidOf({ index, applied }: TapRecord, replies: ReadonlyMap<string, Reply>): readonly LoggedAnswer[] {
    if (applied === undefined) return [];
    const { session, number, player, call, args } = decodeCommand(applied.command);
    const described = this.#ownCallAt(index, call);
    const reply = decodeReply(applied.reply);
    if (described === undefined || player === 0 || reply.order !== index) return [];
    if (isSessionRefusal(reply) || awaitsShard(applied.reply)) return [];
    // A command that asked another log is answered at the place of its reply.
    const final = awaitsReply(applied.reply) ? replies.get(`${session}.${number}`) : { reply: applied.reply, index };
    if (final === undefined) return [];
    const answer = answerOf(described, final.reply);
    const value = { process: String(player), f: call, args: argsOf(described, args), answer };
    return [{ log: this.#name, order: final.index, value }];
  }

  /** What a player's query of a studio's feature had to be answered, by the time that it was given. */
  #shown({ index: order, timeMs, asked: { request } }: TappedQuery, query: QueryAt): readonly LoggedAnswer[] {
    const { player, call, args } = decodeQuery(request);
    const described = this.#ownCallAt(order, call);
    if (described === undefined || player === 0) return [];
    const answer = answerOf(described, query(request, timeMs));
    const value = { process: String(player), f: call, args: argsOf(described, args), answer };
    return [{ log: this.#name, order, value }];
  }

  #differs({ one, other }: Difference): string {
    const reported = ({ node, entry }: Difference['one']): string =>
      `${this.#asked(entry)} -> ${this.#answered(entry, entry.applied?.reply)} at ${node}`;
    return `${this.#name} at ${one.entry.index}: ${reported(one)}; ${reported(other)}`;
  }

  #replayedOtherwise({ entry, reply, loadedAt }: Wrong): string {
    const was = `${this.#asked(entry)} -> ${this.#answered(entry, entry.applied?.reply)}`;
    const how = loadedAt === 0 ? 'replayed' : `replayed from the state that was saved after ${loadedAt}`;
    return `${this.#name} at ${entry.index}: ${was}; ${how} it is ${this.#answered(entry, reply)}`;
  }

  #asked({ index, applied }: TapRecord): string {
    if (applied === undefined) return 'no command';
    const { player, call, args } = decodeCommand(applied.command);
    const described = this.#callAt(index, call);
    if (described === undefined) return `${call} of player ${player}`;
    return `${call} ${JSON.stringify(argsOf(described, args))} of player ${player}`;
  }

  #answered({ index, applied }: TapRecord, reply: Uint8Array | undefined): string {
    if (applied === undefined || reply === undefined) return 'nothing';
    const { call } = decodeCommand(applied.command);
    return JSON.stringify(answerOf(this.#callAt(index, call), reply));
  }
}

/** Those that the rules in force can't read, they refused. */
function argsOf({ args: schema }: NamedCall, args: Uint8Array): unknown {
  return plain(readable(args, (bytes) => decodeWith(schema, bytes)) ?? null);
}

/** As a history writes it. */
function answerOf(described: NamedCall | undefined, bytes: Uint8Array): unknown {
  const reply = decodeReply(bytes);
  if (reply.kind === 'rejected') return { rejected: reply.reason };
  return described === undefined ? null : plain(decodeWith(described.value, reply.value));
}
