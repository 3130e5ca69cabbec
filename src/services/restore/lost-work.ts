// Collects the outside work that a restore takes back, and the times about which the backup knows nothing.
//
// `work-watch.ts` reports the work, in any order, and often more than once. Its idempotency key identifies it.
import { MOMENT_EVERY_MS } from '../../base/moment.ts';

/** Each call has its own limit, so that a busy webhook can't push purchases out. The rest is only counted. */
export const LOST_OF_CALL_MAX = 50_000;

/** One effect, or one outside step of a saga. */
export interface OutsideWork {
  /** Names the effect, or the saga's feature and its function. */
  readonly call: string;
  /** The service got this idempotency key. */
  readonly key: string;
  /** The effect or the saga started then, in Unix ms. */
  readonly startedAtMs: number;
  readonly players: readonly number[];
  readonly input: unknown;
  /** After `uncertain`, the work may or may not have happened. */
  readonly outcome: 'done' | 'rejected' | 'uncertain';
  readonly result: unknown;
  readonly saga: { readonly name: string; readonly input: unknown } | null;
}

export interface LostWork extends OutsideWork {
  /** The work began before the restored moment, or close to it. So the restored world may finish it by itself. */
  readonly mayRepeat: boolean;
  /** The work named an erased player, so it has no players, input or result. */
  readonly isErased: boolean;
}

/** `toMs` is `null` if the span has no end. */
export interface UnknownSpan {
  readonly fromMs: number;
  readonly toMs: number | null;
}

export interface SeenSpan {
  readonly fromMs: number;
  readonly toMs: number;
}

export interface LostWorkList {
  /** The world went back to this time, in Unix ms. */
  readonly restoredToMs: number;
  /** Has the oldest first. */
  readonly work: readonly LostWork[];
  /** The list may lack work of these times. */
  readonly unknown: readonly UnknownSpan[];
  /** Counts the finished work beyond the limit, by call. */
  readonly unlisted: Readonly<Record<string, number>>;
}

export class LostWorkCollector {
  readonly #restoredToMs: number;
  readonly #byCall = new Map<string, Map<string, OutsideWork>>();
  readonly #unlisted = new Map<string, number>();
  readonly #seen = new Map<number, SeenSpan[]>();

  constructor(restoredToMs: number) {
    this.#restoredToMs = restoredToMs;
  }

  /** The list needs all later entries of this log. */
  expect(log: number): void {
    if (!this.#seen.has(log)) this.#seen.set(log, []);
  }

  saw(log: number, span: SeenSpan): void {
    this.#seen.get(log)?.push(span);
  }

  add(work: OutsideWork): void {
    const { call, key, outcome } = work;
    const listed = this.#byCall.get(call) ?? new Map<string, OutsideWork>();
    this.#byCall.set(call, listed);
    const known = listed.get(key);
    if (known === undefined && listed.size >= LOST_OF_CALL_MAX) {
      this.#unlisted.set(call, (this.#unlisted.get(call) ?? 0) + Number(outcome !== 'uncertain'));
    } else if (known === undefined || known.outcome === 'uncertain' || outcome === 'done') listed.set(key, work);
  }

  list(): LostWorkList {
    const restoredToMs = this.#restoredToMs;
    const work = [...this.#byCall.values()]
      .flatMap((listed) => [...listed.values()])
      .toSorted((a, b) => a.startedAtMs - b.startedAtMs)
      // A log's marker follows its moment by a little, and the work may have started in between.
      .map((each) => ({ ...each, mayRepeat: each.startedAtMs < restoredToMs + MOMENT_EVERY_MS, isErased: false }));
    const holes = [...this.#seen.values()].flatMap((seen) => holesIn(seen, restoredToMs));
    return { restoredToMs, work, unknown: merged(holes), unlisted: Object.fromEntries(this.#unlisted) };
  }
}

/** Removes all that the list says about these players. */
export function withoutPlayers(list: LostWorkList, erased: ReadonlySet<number>): LostWorkList {
  const work = list.work.map((each) => {
    if (!each.players.some((player) => erased.has(player))) return each;
    const saga = each.saga && { name: each.saga.name, input: null };
    return { ...each, players: [], input: null, result: null, saga, isErased: true };
  });
  return { ...list, work };
}

function holesIn(seen: readonly SeenSpan[], startMs: number): readonly UnknownSpan[] {
  const holes: UnknownSpan[] = [];
  let fromMs = startMs;
  for (const span of seen.toSorted((a, b) => a.fromMs - b.fromMs)) {
    if (span.fromMs > fromMs) holes.push({ fromMs, toMs: span.fromMs });
    fromMs = Math.max(fromMs, span.toMs);
  }
  return [...holes, { fromMs, toMs: null }];
}

function merged(spans: readonly UnknownSpan[]): readonly UnknownSpan[] {
  const all: UnknownSpan[] = [];
  for (const span of spans.toSorted((a, b) => a.fromMs - b.fromMs)) {
    const last = all.at(-1);
    if (last === undefined || span.fromMs > (last.toMs ?? Infinity)) all.push(span);
    else if ((span.toMs ?? Infinity) > (last.toMs ?? Infinity)) all[all.length - 1] = { ...last, toMs: span.toMs };
  }
  return all;
}
