// Remembers when a node saw its world in play, also across short restarts.
//
// `rival-watch.ts` feeds it. A restore replaces only a world that had stopped, and this record proves that one hadn't.
// It lives on the node's disk, because the bucket may be away just when it matters.
// Invariant: the record may lack seconds of play, and it never covers the time between two processes.
import type { Clock } from '../../runtime/ports.ts';
import { type PlaySpan, type PlaySpansFile, SPANS_MAX } from '../core/play-spans.ts';
import { BucketJob } from './bucket-job.ts';

/** An election or a busy machine takes less. A longer silence ends a span, as after a paused machine. */
const SILENCE_S_MAX = 60;
/** A reboot takes less. After a longer stop, the earlier play no longer counts. */
const STOP_S_MAX = 300;
const SAVE_EVERY_S = 10;

export class PlayRecord {
  readonly #clock: Pick<Clock, 'wallMs'>;
  readonly #file: PlaySpansFile | undefined;
  readonly #saving = new BucketJob();
  /** These are the spans of this process. */
  #own: readonly PlaySpan[] = [];
  #earlier: Promise<readonly PlaySpan[]> | undefined;
  #savedS = -Infinity;

  constructor(clock: Pick<Clock, 'wallMs'>, file: PlaySpansFile | undefined) {
    this.#clock = clock;
    this.#file = file;
  }

  /** Notes that the world plays now. */
  note(): void {
    const [nowS, last] = [this.#nowS, this.#current];
    const before = last === undefined ? this.#own : this.#own.slice(0, -1);
    this.#own = [...before, { fromS: last?.fromS ?? nowS, toS: nowS }].slice(-SPANS_MAX);
    if (Math.abs(nowS - this.#savedS) < SAVE_EVERY_S) return;
    this.#savedS = nowS;
    this.#saving.run(async () => this.#file?.write(await this.#spans()));
  }

  /** Says whether this process has seen the world play without a break, from about this Unix time on. */
  isUnbrokenSince(sinceMs: number): boolean {
    return (this.#current?.fromS ?? Infinity) <= sinceMs / 1_000 + SILENCE_S_MAX;
  }

  /** Says whether the world played at this Unix time, and has made only short stops since. */
  async hasPlayedSince(atMs: number): Promise<boolean> {
    return (await this.#spans()).some(({ fromS, toS }) => fromS * 1_000 < atMs && atMs < toS * 1_000);
  }

  get #nowS(): number {
    return Math.floor(this.#clock.wallMs() / 1_000);
  }

  get #current(): PlaySpan | undefined {
    const last = this.#own.at(-1);
    return last !== undefined && Math.abs(this.#nowS - last.toS) <= SILENCE_S_MAX ? last : undefined;
  }

  /** Returns the spans since the last long stop. */
  async #spans(): Promise<readonly PlaySpan[]> {
    const earlier = await (this.#earlier ??= this.#file?.read() ?? Promise.resolve([]));
    const all = [...earlier, ...this.#own];
    const stop = all.findLastIndex(({ toS }, at) => (all[at + 1]?.fromS ?? this.#nowS) - toS > STOP_S_MAX);
    return all.slice(stop + 1).slice(-SPANS_MAX);
  }
}
