// Checks the answers of a studio's calls that travel between shards, or that homes decide.
//
// `own-drill.ts` has one. Such an answer names no log position, so the model `log` can't judge it. This book compares
// the answers with those that all shards together have given.
import type { Outcome } from '../base/errors.ts';
import { replyTo } from '../services/calls/shard-calls.ts';
import type { CommonRefusal } from '../wire/clients/player.ts';
import { decodeWith, isWrittenAlike, type Schema } from '../wire/schema.ts';
import type { Feature } from '../world/core/feature.ts';
import { type NamedCall, namedCalls } from '../world/core/named-calls.ts';
import { check, type Check } from './check.ts';
import { type CountedCall, isRefusal, surplusOf, wordsOf } from './counted-calls.ts';
import type { CarriedAnswer, LoggedAnswer, OwnTruth } from './own-truth.ts';

const SENTENCES_MAX = 10;
/** A gateway gives these by itself, around a publish or a log-in. */
const GATEWAY_REFUSALS: readonly CommonRefusal[] = [
  'unknown-call',
  'not-allowed',
  'bad-arguments',
  'not-logged-in',
  'foreign-command-id',
];

interface AskedCall extends CountedCall {
  readonly outcome: Outcome<unknown>;
}

export class ShardBook {
  /** Each call, as each of the drill's files has it. */
  readonly #versions: ReadonlyMap<string, readonly NamedCall[]>;
  readonly #calls: AskedCall[] = [];
  readonly #names = new Set<string>();

  constructor(files: readonly { readonly features: readonly Feature[] }[]) {
    this.#versions = Map.groupBy(
      files.flatMap(({ features }) => namedCalls(features)),
      ({ name }) => name,
    );
  }

  /** Whether this book checks the call. */
  covers(call: string): boolean {
    return this.#names.has(call);
  }

  add(call: AskedCall): void {
    this.#calls.push(call);
    this.#names.add(call.f);
  }

  /** Returns `undefined` if no player has made such a call. */
  judge({
    applied,
    carried,
    unknown,
    shown = [],
  }: Pick<OwnTruth, 'applied' | 'carried' | 'unknown'> & Partial<OwnTruth>): Check | undefined {
    if (this.#calls.length === 0) return undefined;
    const name = 'each command with spends ran once, and got the answer of its shard';
    if (unknown.length > 0) return { name, result: 'unknown', sentences: unknown };
    // Commands are plain until the world gets its second shard.
    const logged = [
      ...applied.map(({ value }) => value).filter(({ f }) => this.covers(f)),
      ...carried.filter(({ call }) => this.covers(call)).flatMap((each) => this.#read(each)),
    ];
    const ran = logged.filter(({ answer }) => !isRefusal(answer));
    const mayHaveRun = this.#calls.filter(({ outcome: { kind } }) => kind === 'done' || kind === 'uncertain');
    const read = shown.map(({ value }) => value).filter(({ f }) => this.covers(f));
    const faults = [...this.#unexplained([...logged, ...read]), ...surplusOf(ran, mayHaveRun)];
    if (faults.length > 0) return check(name, faults.slice(0, SENTENCES_MAX));
    return { name, result: 'held', sentences: [`${logged.length} answers, ${ran.length} of them done`] };
  }

  *#unexplained(logged: readonly LoggedAnswer['value'][]): Iterable<string> {
    const unclaimed = Map.groupBy(logged, (each) => this.#wordsOf(each, each.answer));
    for (const { outcome, ...call } of this.#calls) {
      if (outcome.kind !== 'done' && outcome.kind !== 'rejected') continue;
      if (outcome.kind === 'rejected' && GATEWAY_REFUSALS.some((reason) => reason === outcome.reason)) continue;
      const words = this.#wordsOf(call, outcome.kind === 'done' ? outcome.value : { rejected: outcome.reason });
      if (unclaimed.get(words)?.pop() === undefined) yield `${words}, but no shard gave that answer`;
    }
  }

  #read({ player, call: f, args, reply: bytes }: CarriedAnswer): readonly LoggedAnswer['value'][] {
    const [call] = this.#versions.get(f) ?? [];
    if (call === undefined) return [];
    const value = this.#valueOf(f) ?? { ...call.value, decode: (reader) => reader.rawView(reader.remaining) };
    const reply = replyTo({ value }, bytes);
    const answer = reply.kind === 'done' ? decodeWith(value, reply.value) : { rejected: reply.reason };
    return [{ process: String(player), f, args: decodeWith(call.args, args), answer }];
  }

  #wordsOf(call: CountedCall, answer: unknown): string {
    return wordsOf(call, isRefusal(answer) || this.#valueOf(call.f) !== undefined ? answer : 'done');
  }

  /** It's `undefined` if a publish changes it. A shard that only passes an answer on can't tell which version gave it. */
  #valueOf(call: string): Schema<unknown> | undefined {
    const [first, ...later] = this.#versions.get(call) ?? [];
    return first && later.every(({ value }) => isWrittenAlike(first.value, value)) ? first.value : undefined;
  }
}
