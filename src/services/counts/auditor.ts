// Counts a node's copies for its operator: how far they are, their hash, and what the features count.
//
// `global-node.ts` and `region-copies.ts` own one each. It reads each copy as it stands, without asking the group, so
// that the asker can compare copies. A count walks over a whole state, so it runs in slices and is kept for a while.
// A count of an unchanged copy takes the hash and the totals from the last walk.
// Invariants: the hash and the facts of a count are of one moment; each count says how old that moment is.
// Only the facts of `slowQueries` may be older, and each says its own age.
import type { Group, Inspection } from '../../runtime/group.ts';
import { inPieces, pauseFor } from '../../runtime/in-pieces.ts';
import type { Clock } from '../../runtime/ports.ts';
import type { GroupAudit } from '../../wire/status/status.ts';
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
/** Busy copies are rarely counted at the same position, so their hashes prove little. They rest so many times as long. */
const BUSY_TIMES = 4;
/** Otherwise a small busy copy would be counted at every question, which takes 2 % of a game's processor time. */
const BUSY_KEPT_MS_MIN = 5_000;
/** A copy is busy once it has moved at more questions in a row than this. */
const BUSY_MOVES = 2;
/** Only damaged memory or a query that writes can change a state without an entry. A rare walk finds that too. */
export const UNCHANGED_MS_MIN = 60_000;
const UNCHANGED_TIMES = 10;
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

/** A walk over a whole state, which serves later counts of that state until `untilMs`. */
interface Walk {
  /** A snapshot or new rules replace the parts, even at the same position. The walk must not keep the old ones alive. */
  readonly parts: WeakSet<AuditedPart>;
  readonly inspection: Inspection;
  readonly facts: GroupAudit['facts'];
  readonly untilMs: number;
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
  #walk: Walk | undefined;
  /** The copy's position at the previous question, and at how many questions in a row it had moved. */
  #asked = { applied: 0, moves: 0 };
  #keptUntilMs = Number.NEGATIVE_INFINITY;
  #keptIfBusyUntilMs = Number.NEGATIVE_INFINITY;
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
    const { applied } = this.#group().status();
    this.#asked = { applied, moves: applied === this.#asked.applied ? 0 : this.#asked.moves + 1 };
    const untilMs = this.#asked.moves > BUSY_MOVES ? this.#keptIfBusyUntilMs : this.#keptUntilMs;
    if (this.#running !== undefined || this.#clock.monotonicMs() < untilMs) return;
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
      const known = this.#walkOf(group, this.#parts());
      const inspecting = known?.inspection ?? inspect(group);
      if (inspecting === undefined) {
        await pauseFor(clock, RETRY_MS);
        continue;
      }
      // An inspection applies waiting entries, and one of them may change the features.
      const parts = this.#parts();
      const held = heldGoodsFact(group);
      this.#slow.begin(this.#isFreshWanted);
      this.#isFreshWanted = false;
      const counting = finish(countFacts(parts, group, this.#slow, known?.facts), clock);
      const [inspection, facts] = await Promise.all([inspecting, counting]);
      const { bytes = 0, ...hashed } = inspection;
      const tookMs = Math.round(clock.monotonicMs() - beganMs);
      this.#latest = { audit: { group: group.name, ...hashed, facts: { ...facts, ...held }, tookMs }, beganMs };
      this.#keptUntilMs = clock.monotonicMs() + keptMs(tookMs, bytes);
      const busyMs = Math.max(keptMs(tookMs * BUSY_TIMES, bytes * BUSY_TIMES), BUSY_KEPT_MS_MIN);
      this.#keptIfBusyUntilMs = clock.monotonicMs() + busyMs;
      const untilMs = beganMs + Math.max(UNCHANGED_MS_MIN, keptMs(tookMs, bytes) * UNCHANGED_TIMES);
      this.#walk = known ?? { parts: new WeakSet(parts), inspection, facts, untilMs };
      this.#restsUntilMs = clock.monotonicMs() + Math.min(tookMs, REST_MS_MAX);
      return;
    }
  }

  /** Returns the last walk if it can stand in for another. */
  #walkOf(group: Group, parts: readonly AuditedPart[]): Walk | undefined {
    const walk = this.#walk;
    if (walk === undefined || this.#isFreshWanted || this.#clock.monotonicMs() >= walk.untilMs) return undefined;
    const isSame = group.status().applied === walk.inspection.applied && parts.every((part) => walk.parts.has(part));
    return isSame ? walk : undefined;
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
