// Linearizable reads without a log entry: ReadIndex rounds.
//
// A read is answered with the commit index of the moment a confirmation round began, once a quorum has
// answered that round or a later one. Rounds are numbered by the leader, never by the asker: an answer
// to an older round then proves nothing about a newer read (pitfall 32).
// Source: Raft (thesis), section 6.4.

import type { NodeId } from '../../base/id.ts';
import type { Random } from '../../base/random.ts';

export const READS_WAITING_MAX = 16_384;

interface Round {
  readonly number: number;
  readonly index: number;
  readonly tickets: readonly number[];
}

export class Reads {
  /** The newest round; every append carries it. */
  round = 0;
  #unsent: number[] = [];
  #confirming: Round[] = [];
  #waiting = 0;

  get hasUnsent(): boolean {
    return this.#unsent.length > 0;
  }

  get isConfirming(): boolean {
    return this.#confirming.length > 0;
  }

  /** False when too many wait already: then nothing was asked. */
  ask(ticket: number): boolean {
    if (this.#waiting >= READS_WAITING_MAX) return false;
    this.#waiting += 1;
    this.#unsent.push(ticket);
    return true;
  }

  /** Begins a round for all reads that wait, at the given commit index. */
  begin(commit: number): void {
    this.round += 1;
    this.#confirming.push({ number: this.round, index: commit, tickets: this.#unsent });
    this.#unsent = [];
  }

  /** Hands out the reads of all rounds that `isConfirmed` holds for, oldest first. */
  resolve(isConfirmed: (round: number) => boolean, each: (ticket: number, index: number) => void): void {
    while (this.#confirming.length > 0) {
      const oldest = this.#confirming[0] as Round;
      if (!isConfirmed(oldest.number)) return;
      this.#confirming.shift();
      this.#waiting -= oldest.tickets.length;
      for (const ticket of oldest.tickets) each(ticket, oldest.index);
    }
  }

  /** Leadership ended: returns every read that waits. None was served. */
  abandon(): number[] {
    const tickets = [...this.#confirming.flatMap((round) => round.tickets), ...this.#unsent];
    this.#unsent = [];
    this.#confirming = [];
    this.#waiting = 0;
    this.round = 0;
    return tickets;
  }
}

// Which reads wait for an answer across the network: a follower's own, and those that a leader is asked. Bounded: a
// follower asks no more than `READS_WAITING_MAX` at a time, and a leader counts what it is asked among its own reads.
// Numbers begin at a random place: an answer to a question of a former life of this process must not fit one of today.

/** Questions on their way to the leader, and those of others that this leader is asked. */
export class ReadQuestions {
  #nextNumber: number;
  /** Our own, by number, oldest first. */
  readonly asked: Map<number, { readonly ticket: number; readonly untilMs: number }> = new Map();
  /** Whom the leader's tickets below zero belong to. */
  readonly served: Map<number, { readonly from: NodeId; readonly number: number }> = new Map();
  #nextTicket = -1;

  constructor(random: Random) {
    this.#nextNumber = random.integer(1, 2 ** 31) * 2 ** 16;
  }

  get dueMs(): number {
    for (const { untilMs } of this.asked.values()) return untilMs;
    return Number.POSITIVE_INFINITY;
  }

  takeNumber(): number {
    this.#nextNumber += 1;
    return this.#nextNumber;
  }

  takeTicket(): number {
    this.#nextTicket -= 1;
    return this.#nextTicket;
  }
}
