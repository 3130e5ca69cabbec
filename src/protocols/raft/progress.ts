// What a leader knows of one other member: how far its disk is, what is on the way to it.
//
// `replication.ts` keeps one per member while it leads.
// States: `replicate` (a pipeline of appends, which also is the hopeful beginning), `probe` (only empty
// appends until the logs meet again), `snapshot` (it lacks what the log no longer holds).
// Invariants: match < next; match falls within one term only when the member says that its disk has lost
// what it had acknowledged.
import { invariant } from '../../base/errors.ts';
import { IN_FLIGHT_APPENDS_MAX, IN_FLIGHT_BYTES_MAX } from './messages.ts';
import { SnapshotWindow } from './snapshot-window.ts';

/** Election timeouts are at least so many round trips. */
const ROUND_TRIPS_MIN = 10;
/** However far away the members are, a lost leader is noticed within twice this. */
export const PACED_ELECTION_MS_MAX = 3_000;
/** Lateness is remembered in full for so long, and then by half of what it was, again and again. */
const REMEMBERED_MS = 2_000;

export class Progress {
  state: 'probe' | 'replicate' | 'snapshot' = 'replicate';
  /** Highest index known to be the leader's and on the member's disk. */
  match = 0;
  /** The next index to send. */
  next: number;
  /** The highest confirmation round that the member has answered. */
  answeredRound = 0;
  heardMs: number;
  /** The member hasn't answered since the election or a broken link, so its silence says nothing about its load. */
  wasAway = true;
  /** Since when a learner has been near the end of the log; `undefined` while it is not. */
  nearSinceMs: number | undefined;
  sentMs: number;
  /** The member last got entries at this time. */
  appendedMs: number = Number.NEGATIVE_INFINITY;
  /** The last commit didn't need this member (`spare-followers.ts`). */
  isSpare = false;
  /** The last batch filled the pipeline before it had all entries. */
  isCutShort = false;
  /** Where the snapshot transfer stands. */
  snapshotWindow: SnapshotWindow = new SnapshotWindow();
  /** The round trip to the member and back, as far as it is known. */
  roundTripMs: number | undefined;
  /** When the newest of our appends that it has answered was sent. */
  answeredSentMs: number = Number.NEGATIVE_INFINITY;
  readonly #inFlightAppendsMax: number;
  /** Last index of each append on its way, oldest first, and beside it its bytes. */
  #inFlight: number[] = [];
  #inFlightSizes: number[] = [];
  #inFlightBytes = 0;

  constructor(next: number, nowMs: number, inFlightAppendsMax: number = IN_FLIGHT_APPENDS_MAX) {
    this.#inFlightAppendsMax = inFlightAppendsMax;
    this.next = next;
    this.heardMs = nowMs;
    this.sentMs = nowMs;
  }

  get canSend(): boolean {
    const { length } = this.#inFlight;
    const hasRoom = length < this.#inFlightAppendsMax && this.#inFlightBytes < IN_FLIGHT_BYTES_MAX;
    return this.state === 'replicate' && hasRoom;
  }

  /** The member answered what was sent at `sentMs`, by our own clock; 0: a snapshot, which is not timed. */
  answered(sentMs: number, nowMs: number): void {
    if (sentMs === 0) return;
    this.roundTripMs = smoothed(this.roundTripMs, Math.max(0, nowMs - sentMs));
    this.answeredSentMs = Math.max(this.answeredSentMs, sentMs);
  }

  /** An append that ends at `lastIndex` left for the member. */
  sent(lastIndex: number, bytes: number): void {
    this.#inFlight.push(lastIndex);
    this.#inFlightSizes.push(bytes);
    this.#inFlightBytes += bytes;
    this.next = lastIndex + 1;
  }

  /** The member's disk holds everything up to `index`. Returns whether that is news. */
  matched(index: number): boolean {
    while (this.#inFlight.length > 0 && (this.#inFlight[0] as number) <= index) {
      this.#inFlight.shift();
      this.#inFlightBytes -= this.#inFlightSizes.shift() ?? 0;
    }
    if (this.state !== 'replicate') {
      this.state = 'replicate';
      this.next = Math.max(this.match, index) + 1;
    }
    this.next = Math.max(this.next, index + 1);
    const news = index > this.match;
    if (news) this.match = index;
    invariant(this.match < this.next, 'a member is never sent what it is known to hold');
    return news;
  }

  /**
   * The member lacks our entry at `prevIndex`; it proposes to go on from `nextIndex`. Returns false for
   * the answer to an append that is no longer the newest question: it means nothing now.
   */
  conflicted(prevIndex: number, nextIndex: number): boolean {
    if (this.state === 'snapshot' || prevIndex <= this.match) return false;
    if (this.state === 'probe' && prevIndex !== this.next - 1) return false;
    if (prevIndex >= this.next) return false;
    this.probe(Math.max(this.match + 1, Math.min(nextIndex, prevIndex)));
    return true;
  }

  /** The member's disk has lost what it held from `index` on. */
  lost(index: number): void {
    this.match = Math.min(this.match, index - 1);
  }

  /** The pipeline was lost: ask where the logs meet, from `next`. */
  probe(next: number = this.match + 1): void {
    invariant(this.match < next, 'a probe starts after the entries that the member has');
    this.state = 'probe';
    this.#forgetSent();
    this.next = next;
  }

  needsSnapshot(): void {
    this.state = 'snapshot';
    this.#forgetSent();
    this.snapshotWindow = new SnapshotWindow();
  }

  #forgetSent(): void {
    this.#inFlight = [];
    this.#inFlightSizes = [];
    this.#inFlightBytes = 0;
  }
}

// How patient a group is: its timeouts follow the round trips between its members. Members of one machine or city answer
// in a millisecond or two and keep the timeouts that were set. A group that spans oceans would call its leader dead for
// being far away: it waits at least ten round trips. The leader measures and notifies everybody; who campaigns measures
// too, since a group that starts across oceans could otherwise give up every campaign before an answer can arrive. A
// machine that has too much to do lets its leader speak late, and its followers hear late: they remember how late, for a
// while, and wait so much longer. Invariant: never less patient than the options say. Integers only. Source: Raft
// (thesis), section 9.3 (timeouts of ten times the spread of the network latency).

/**
 * Towards the least of what was measured lately: it halves its distance to a shorter round trip at once
 * and approaches longer ones slowly, so that one late answer of a busy machine means little.
 */
export function smoothed(formerMs: number | undefined, measuredMs: number): number {
  if (formerMs === undefined) return measuredMs;
  if (measuredMs < formerMs) return formerMs - Math.ceil((formerMs - measuredMs) / 2);
  return formerMs + Math.ceil((measuredMs - formerMs) / 8);
}

/** The shortest election timeout for a group with this round trip. */
export function pacedElectionMs(configuredMs: number, roundTripMs: number): number {
  return Math.max(configuredMs, Math.min(ROUND_TRIPS_MIN * roundTripMs, PACED_ELECTION_MS_MAX));
}

/** By how much a leader that lives has lately exceeded the time between two heartbeats. */
export class Lateness {
  #ms = 0;
  #atMs = Number.NEGATIVE_INFINITY;

  get ms(): number {
    return this.#ms;
  }

  /** It spoke at `nowMs`, so much later than it should. */
  note(lateMs: number, nowMs: number): void {
    if (lateMs >= this.#ms) this.#ms = Math.max(0, lateMs);
    else if (nowMs - this.#atMs < REMEMBERED_MS) return;
    else this.#ms = Math.floor(this.#ms / 2);
    this.#atMs = nowMs;
  }
}
