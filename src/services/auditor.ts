// Counts a node's copies for its operator: how far they are, their hash, and what the features count.
//
// `global-node.ts` and `region-copies.ts` own one each. It reads each copy as it stands, without asking the group, so
// that the asker can compare copies. A count walks over a whole state, so it runs in slices and is kept for a while.
// Invariants: the hash and the facts of a count are of one moment; each count says how old that moment is.
// Only the facts of `slowQueries` may be older, and each says its own age.
import type { Group, Inspection } from '../runtime/group.ts';
import { inPieces, pauseFor } from '../runtime/in-pieces.ts';
import type { Clock } from '../runtime/ports.ts';
import type { GroupAudit } from '../wire/status/status.ts';
import { type AuditedPart, countFacts } from './audit-facts.ts';
import { heldGoodsFact } from './held-goods-fact.ts';
import { SlowQueries } from './slow-queries.ts';

/** A finished count is kept for so many times as long as it took. */
const KEPT_TIMES = 20;
/** The limit of that. A count may have been slow only because the machine was busy. */
export const KEPT_MS_MAX = 10_000;
/** A large state's count is kept until the state could be read at this rate. Counting then takes under 1 % of a core. */
const BYTES_PER_MS = 25;
/** Even the largest state is counted again after this time. */
export const LARGE_KEPT_MS_MAX = 60_000;
/** The state can't be saved during a count. So even counts that an operator insists on leave a gap. */
const REST_MS_MAX = 250;
/** A question waits so long for the count that it began. Small states are counted by then. */
const SHORT_WAIT_MS = 20;
const PIECE_MS = 1;
/** A count can't begin while the state is being saved. It tries again at this interval, for a limited time. */
const RETRY_MS = 50;
const RETRIES_MAX = 600;
/** Questions that wait for a count. Further ones get the latest count at once. */
const WAITING_MAX = 256;

export class Auditor {
  readonly #clock: Clock;
  #counters: readonly CopyCounter[] = [];
  #waiting = 0;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** `parts`: the features that decide in this copy at the moment, with their states. Returns a function that removes the copy. */
  add(group: () => Group, parts: () => readonly AuditedPart[]): () => void {
    const added = new CopyCounter(this.#clock, group, parts);
    this.#counters = [...this.#counters, added];
    return () => void (this.#counters = this.#counters.filter((counter) => counter !== added));
  }

  /**
   * The latest count of each copy. Begins another one where that is old.
   * `fresh`: waits for counts that begin after this call.
   */
  async audit(fresh: boolean): Promise<readonly GroupAudit[]> {
    if (this.#waiting < WAITING_MAX) {
      this.#waiting += 1;
      try {
        await Promise.all(this.#counters.map((counter) => (fresh ? counter.countAgain() : counter.countIfOld())));
      } finally {
        this.#waiting -= 1;
      }
    }
    return this.#counters.flatMap((counter) => counter.latest ?? []);
  }
}

/** Makes the counts of one copy, one at a time. */
class CopyCounter {
  readonly #clock: Clock;
  readonly #group: () => Group;
  readonly #parts: () => readonly AuditedPart[];
  readonly #slow: SlowQueries;
  /** Whether an operator waits for a count that runs the slow queries too. */
  #isFreshWanted = false;
  #latest: { readonly audit: GroupAudit; readonly beganMs: number } | undefined;
  #keptUntilMs = Number.NEGATIVE_INFINITY;
  #restsUntilMs = Number.NEGATIVE_INFINITY;
  #running: Promise<void> | undefined;

  constructor(clock: Clock, group: () => Group, parts: () => readonly AuditedPart[]) {
    this.#clock = clock;
    this.#group = group;
    this.#parts = parts;
    this.#slow = new SlowQueries(clock);
  }

  get latest(): GroupAudit | undefined {
    const latest = this.#latest;
    if (latest === undefined) return undefined;
    const ageMs = Math.round(this.#clock.monotonicMs() - latest.beganMs);
    const slowQueries = this.#slow.resting;
    return { ...latest.audit, ageMs, ...(slowQueries.length === 0 ? {} : { slowQueries }) };
  }

  /** Waits long only for the first count. */
  async countIfOld(): Promise<void> {
    if (this.#latest === undefined) return this.#join();
    if (this.#running !== undefined || this.#clock.monotonicMs() < this.#keptUntilMs) return;
    await Promise.race([this.#join(), pauseFor(this.#clock, SHORT_WAIT_MS)]);
  }

  async countAgain(): Promise<void> {
    // A count that is under way shows an earlier moment.
    if (this.#running !== undefined) await this.#running;
    this.#isFreshWanted = true;
    await this.#join();
  }

  #join(): Promise<void> {
    return (this.#running ??= this.#count().finally(() => (this.#running = undefined)));
  }

  async #count(): Promise<void> {
    const clock = this.#clock;
    if (clock.monotonicMs() < this.#restsUntilMs) await pauseFor(clock, this.#restsUntilMs - clock.monotonicMs());
    for (let retries = 0; retries < RETRIES_MAX; retries++) {
      const [group, beganMs] = [this.#group(), clock.monotonicMs()];
      const inspecting = inspect(group);
      if (inspecting === undefined) {
        await pauseFor(clock, RETRY_MS);
        continue;
      }
      const held = heldGoodsFact(group);
      this.#slow.begin(this.#isFreshWanted);
      this.#isFreshWanted = false;
      const counting = finish(countFacts(this.#parts(), group, this.#slow), clock);
      const [{ bytes = 0, ...inspection }, facts] = await Promise.all([inspecting, counting]);
      const tookMs = Math.round(clock.monotonicMs() - beganMs);
      this.#latest = { audit: { group: group.name, ...inspection, facts: { ...facts, ...held }, tookMs }, beganMs };
      this.#keptUntilMs = clock.monotonicMs() + keptMs(tookMs, bytes);
      this.#restsUntilMs = clock.monotonicMs() + Math.min(tookMs, REST_MS_MAX);
      return;
    }
  }
}

/** Returns how long a count answers questions before the next one begins. */
function keptMs(tookMs: number, bytes: number): number {
  return Math.max(Math.min(tookMs * KEPT_TIMES, KEPT_MS_MAX), Math.min(bytes / BYTES_PER_MS, LARGE_KEPT_MS_MAX));
}

/** `undefined` while something else walks over the state. */
function inspect(group: Group): Promise<Inspection> | undefined {
  if (group.inspectInPieces === undefined) return Promise.resolve(group.inspect());
  const { promise, resolve } = Promise.withResolvers<Inspection>();
  return group.inspectInPieces(resolve) ? promise : undefined;
}

/** Takes the first step at once. A count that throws fails the question, and the node goes on. */
function finish<Value>(work: Generator<undefined, Value>, clock: Clock): Promise<Value> {
  return new Promise((resolve, reject) => {
    const guarded = (piece: () => void): void => {
      try {
        piece();
      } catch (cause) {
        reject(cause);
      }
    };
    inPieces(work, { clock, pieceMs: PIECE_MS, guarded }, resolve);
  });
}
