// Players who call one command, and what became of each call.
//
// `bench/overload.ts` uses it. Only `done` counts as served.
import { setTimeout as sleep } from 'node:timers/promises';
import type { Outcome } from '../../src/client/index.ts';

/** So many players who wait for each answer keep a log busy, and overload nothing. */
const CLOSED_LOOP_PLAYERS = 32;
const OFFER_EVERY_MS = 10;

/** One player's calls of one feature. */
export interface Worker {
  work(): PromiseLike<Outcome<number>>;
  count(): PromiseLike<Outcome<number>>;
}

export interface Offered {
  /** Calls that were done while the load lasted. */
  readonly donePerSecond: number;
  /** Of the calls that were made then, once they have ended. A call that wasn't done took for ever. */
  readonly latenciesMs: readonly number[];
}

interface Tally {
  readonly worker: Worker;
  done: number;
  uncertain: number;
}

export class Load {
  readonly #tallies: readonly Tally[];
  readonly #open = new Set<Promise<unknown>>();
  #done = 0;
  #next = 0;

  constructor(workers: readonly Worker[]) {
    this.#tallies = workers.map((worker) => ({ worker, done: 0, uncertain: 0 }));
  }

  /** Calls a second that are done when each player waits for the answer. */
  async capacity(seconds: number): Promise<number> {
    const [beganMs, before] = [performance.now(), this.#done];
    const play = async (tally: Tally): Promise<void> => {
      while (performance.now() - beganMs < seconds * 1_000) await this.#call(tally);
    };
    await Promise.all(this.#tallies.slice(0, CLOSED_LOOP_PLAYERS).map(play));
    return ((this.#done - before) * 1_000) / (performance.now() - beganMs);
  }

  /** Makes calls at a fixed rate, whatever becomes of them. */
  async offer(perSecond: number, seconds: number): Promise<Offered> {
    const [beganMs, before] = [performance.now(), this.#done];
    const latenciesMs: number[] = [];
    for (let made = 0; performance.now() - beganMs < seconds * 1_000; await sleep(OFFER_EVERY_MS)) {
      for (const due = ((performance.now() - beganMs) / 1_000) * perSecond; made < due; made++) {
        const tally = this.#tallies[this.#next++ % this.#tallies.length] as Tally;
        const call = this.#call(tally).then((tookMs) => {
          latenciesMs.push(tookMs);
          this.#open.delete(call);
        });
        this.#open.add(call);
      }
    }
    return { donePerSecond: ((this.#done - before) * 1_000) / (performance.now() - beganMs), latenciesMs };
  }

  async ended(): Promise<void> {
    await Promise.all(this.#open);
  }

  /** Players whose row lacks a call that was done, or counts one that was refused. */
  async wrongRows(): Promise<number> {
    let wrong = 0;
    for (const { worker, done, uncertain } of this.#tallies) {
      const count = await worker.count();
      if (count.kind === 'done' && count.value >= done && count.value <= done + uncertain) continue;
      console.error(`A player had ${done} calls done and ${uncertain} uncertain, but read ${JSON.stringify(count)}.`);
      wrong += 1;
    }
    return wrong;
  }

  async #call(tally: Tally): Promise<number> {
    const beganMs = performance.now();
    const { kind } = await tally.worker.work();
    if (kind === 'uncertain') tally.uncertain += 1;
    if (kind !== 'done') return Number.POSITIVE_INFINITY;
    tally.done += 1;
    this.#done += 1;
    return performance.now() - beganMs;
  }
}
