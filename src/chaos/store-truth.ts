// Reads the nodes' records to find out what a studio's convergent and tunable features did in a drill.
//
// `own-drill.ts` asks when all is quiet. Each life of a node begins with what it found on its disk. All that it did is
// done again on fresh states: so each answer is known with the changes that it told of, and so is what every copy
// has come to. Changes are numbered, a block for each replica, for the model `changes`.
import { isEqual } from '../base/bytes.ts';
import type { Context } from '../protocols/crdt/index.ts';
import { namedRegions } from '../services/topology/growth.ts';
import { STORE_NAME, storeCopies, storeFeatures } from '../services/topology/store-plan.ts';
import type { Topology } from '../services/topology/topology.ts';
import { decodeCommand, decodeQuery, decodeReply } from '../wire/calls/command.ts';
import { canonical } from '../verify/reading.ts';
import { decodeWith } from '../wire/schema.ts';
import { STORE } from '../wire/calls/levels.ts';
import type { TapRecord, TappedQuery } from '../wire/status/tap.ts';
import { decodeRecord } from '../world/convergent/records.ts';
import { Seen, seenIn, stateIn } from '../world/convergent/seen.ts';
import { ConvergentStates } from '../world/convergent/states.ts';
import type { Feature } from '../world/core/feature.ts';
import { namedCalls } from '../world/core/named-calls.ts';
import { plain, type Taken } from './own-truth.ts';

/** More than a replica makes in a drill. */
const CHANGES_MAX = 10_000_000;

export type Changes = readonly (readonly [first: number, last: number])[];

export interface CopyEnd {
  readonly copy: string;
  readonly feature: string;
  readonly changes: Changes;
}

export interface StoreReplay {
  readonly copies: number;
  /** Gives the changes that an answer told of, or `undefined` if the nodes' notes don't identify that answer. */
  reported(call: ReportedCall): Changes | undefined;
  readonly ends: readonly CopyEnd[];
  /** Queries that fresh states answer otherwise. */
  readonly wrong: readonly string[];
  /** Features that have come to different things though the same has been seen. */
  readonly differing: readonly string[];
}

/** What changes nothing takes no place of its own: a later call with other arguments may name the same. */
export interface ReportedCall {
  readonly process: string;
  readonly f: string;
  readonly args: unknown;
  readonly order: number;
}

export interface StoreTruthOptions {
  readonly topology: Topology;
  /** All of the world's, and the studio's. */
  readonly features: readonly Feature[];
  readonly own: readonly Feature[];
  readonly taken: Iterable<Taken>;
}

export function storeTruth({ topology, features, own, taken }: StoreTruthOptions): StoreReplay {
  const reported = new ReportedChanges();
  const numbers = new ChangeNumbers();
  const wrong: string[] = [];
  const last = new Map<string, ConvergentStates>();
  for (const { node, log, entries } of taken) {
    if (log !== STORE_NAME) continue;
    const states = freshStates(topology, features);
    for (const entry of entries) redo(states, entry, { node, reported, numbers, wrong, features });
    // A drained copy stopped early.
    if (topology.drained?.includes(node) !== true) last.set(node, states);
  }
  const mine = storeFeatures(own);
  const ends = [...last].flatMap(([copy, states]) =>
    mine.map(({ name }) => ({ copy, feature: name, changes: numbers.of(name, seenBy(states, name)) })),
  );
  const differing = mine.filter((feature) => {
    const [first, ...others] = [...last.values()].map((states) => stateIn(feature, updatesOf(states)));
    return others.some((other) => first !== undefined && !isEqual(first, other));
  });
  return {
    copies: storeCopies(topology).length,
    reported: (call) => reported.of(call),
    ends,
    wrong,
    differing: differing.map(({ name }) => `${name} is not the same at all ${last.size} copies`),
  };
}

interface NodeReplay {
  readonly node: string;
  readonly reported: ReportedChanges;
  readonly numbers: ChangeNumbers;
  readonly wrong: string[];
  readonly features: readonly Feature[];
}

function redo(states: ConvergentStates, entry: TapRecord | TappedQuery, found: NodeReplay): void {
  const { index, timeMs } = entry;
  const { node, reported, numbers, wrong, features } = found;
  if ('asked' in entry) {
    const { request, reply } = entry.asked;
    const { call: f, player, args } = decodeQuery(request);
    if (player === 0 || isUnknownCall(reply)) return;
    if (!isEqual(states.query(request, index, timeMs), reply)) {
      wrong.push(`${f} of player ${player} at ${node}, behind record ${index}`);
    }
    const feature = states.partOf(request);
    const call = { process: String(player), f, args: argsOf(features, f, args), order: index };
    reported.add(call, numbers.of(feature, seenBy(states, feature)));
    return;
  }
  if (entry.applied === undefined) return;
  const { command: bytes } = entry.applied;
  const record = decodeRecord(bytes);
  states.apply({ index, timeMs, command: bytes });
  if (record.kind !== 'decided') return;
  const { call: f, player, args } = decodeCommand(record.command);
  if (player === 0) return;
  const feature = f.slice(0, f.lastIndexOf('.'));
  const made = seenIn(storeFeatures(features), record.updates).contextOf(feature);
  const changes = numbers.of(feature, made, states.replica);
  const { order } = decodeReply(record.reply);
  reported.add({ process: String(player), f, args: argsOf(features, f, args), order }, changes);
}

/** A copy answers so before a feature is published, and after it's removed. The replay has the feature all the time. */
function isUnknownCall(bytes: Uint8Array): boolean {
  const reply = decodeReply(bytes);
  return reply.kind === 'rejected' && reply.reason === 'unknown-call';
}

function argsOf(features: readonly Feature[], call: string, bytes: Uint8Array): unknown {
  const described = namedCalls(storeFeatures(features)).find(({ name }) => name === call);
  return described && decodeWith(described.args, bytes);
}

/**
 * Each copy counts its own places. So a try that died with its copy can have the same place as the repeat that
 * another copy answered. If the two told of different changes, nobody knows which of them the player heard.
 */
class ReportedChanges {
  readonly #changes = new Map<string, Changes | undefined>();

  add(call: ReportedCall, changes: Changes): void {
    const key = keyOf(call);
    const isAmbiguous = this.#changes.has(key) && String(this.#changes.get(key)) !== String(changes);
    this.#changes.set(key, isAmbiguous ? undefined : changes);
  }

  of(call: ReportedCall): Changes | undefined {
    return this.#changes.get(keyOf(call));
  }
}

/** Changes of one feature have numbers of their own. */
class ChangeNumbers {
  readonly #replicas = new Map<string, number>();

  /** `only`: what was replaced of others' is no change of this one's. */
  of(feature: string, { rows }: Context, only?: number): Changes {
    return rows.flatMap(({ replica, spans }) => {
      if (only !== undefined && replica !== only) return [];
      const from = this.#blockOf(`${feature} ${replica}`);
      return Array.from({ length: spans.length / 2 }, (_, place): readonly [number, number] => {
        return [from + (spans[2 * place] ?? 0), from + (spans[2 * place + 1] ?? 0)];
      });
    });
  }

  #blockOf(key: string): number {
    const known = this.#replicas.get(key) ?? this.#replicas.size;
    this.#replicas.set(key, known);
    return known * CHANGES_MAX;
  }
}

function freshStates(topology: Topology, features: readonly Feature[]): ConvergentStates {
  const here = {
    number: STORE,
    name: STORE_NAME,
    otherRegions: namedRegions(topology).map(({ number }) => number),
    homeOf: () => undefined,
  };
  return new ConvergentStates({ features: storeFeatures(features), here, failed: () => {} });
}

function seenBy(states: ConvergentStates, feature: string): Context {
  return Seen.read(states.seen(feature)).contextOf(feature);
}

function* updatesOf(states: ConvergentStates): Generator<Uint8Array, void> {
  for (const bytes of states.records()) {
    const record = decodeRecord(bytes);
    if (record.kind === 'taken') yield record.update;
  }
}

function keyOf({ process, f, args, order }: ReportedCall): string {
  return `${process} ${f} ${order} ${canonical(plain(args))}`;
}
