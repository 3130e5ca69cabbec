// Knows what has changed in one feature of one log, and so which watched results are out of date.
//
// `live-queries.ts` hands in the log's answers to `$changes`.
import { type PartChange, RULES_PART } from '../../wire/clients/live-queries.ts';
import type { GroupCall } from '../calls/group-calls.ts';

/** A result was read from these tables, at this position of its log. */
export interface Seen {
  order: number;
  /** Only a region's log has an epoch. */
  readonly epoch: number | undefined;
  /** `undefined`: nobody knows. */
  readonly reads: readonly string[] | undefined;
  /** A result that depends on the time is good until then. `touched-source.ts` sets 0 after a change. */
  untilMs: number;
  /** Before that the query isn't asked again. */
  readonly restsUntilMs: number;
}

/** A watched query, as far as its source needs it. */
export interface SeenQuery {
  readonly key: string;
  /** `undefined`: it has to be asked. */
  seen: Seen | undefined;
}

export interface SourceOptions {
  readonly feature: string;
  /** A region or a shard. It's `undefined` for the call's own group, and for the store. */
  readonly log: number | undefined;
  readonly look: GroupCall;
  readonly changes: GroupCall;
}

/** A feature in one log, as far as a gateway knows what has changed in it since its players' queries were asked. */
export class LiveSource implements SourceOptions {
  readonly feature: string;
  readonly log: number | undefined;
  readonly look: GroupCall;
  readonly changes: GroupCall;
  readonly queries: Set<SeenQuery> = new Set();
  isUnderWay = false;
  askedAtMs: number = Number.NEGATIVE_INFINITY;
  /** How long the latest answer took, which costs the log nothing: the way there and back. */
  answeredInMs: number = Number.POSITIVE_INFINITY;
  #orders: ReadonlyMap<string, number> = new Map();
  #epoch: number | undefined;

  constructor({ feature, log, look, changes }: SourceOptions) {
    this.feature = feature;
    this.log = log;
    this.look = look;
    this.changes = changes;
  }

  /** What the log answered. */
  changed(parts: readonly PartChange[], epoch: number | undefined): void {
    // Another copy answers, which may have had other entries at the same places.
    const isOther = epoch !== this.#epoch || parts.some(({ part, order }) => order < (this.#orders.get(part) ?? 0));
    this.#epoch = epoch;
    this.#orders = new Map(parts.map(({ part, order }) => [part, order]));
    if (isOther) for (const query of this.queries) query.seen = undefined;
  }

  /** Whether the query may have another result by now. */
  isStale({ seen }: SeenQuery, nowMs: number): boolean {
    if (seen !== undefined && nowMs < seen.restsUntilMs) return false;
    if (seen === undefined || seen.epoch !== this.#epoch || seen.untilMs <= nowMs) return true;
    const { order, reads = [...this.#orders.keys()] } = seen;
    // Every query depends on the rules. Logs from before 0.2.0 don't report them.
    if ((this.#orders.get(RULES_PART) ?? 0) > order) return true;
    return reads.some((part) => (this.#orders.get(part) ?? Infinity) > order);
  }
}
