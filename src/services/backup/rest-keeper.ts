// Watches over a world's rests, at the leader of the group `world`. `rest-note.ts` explains the note and the bell.
//
// `node-backup.ts` has one while its node leads, and ticks it. Reading the bell also shows whether the bucket works,
// and whether a restored world has taken it. So no other node needs a request during a rest.
import { MOMENT_EVERY_MS } from '../../base/moment.ts';
import type { NodeMoment } from '../../runtime/log-markers.ts';
import type { Clock } from '../../runtime/ports.ts';
import { ignoreDamage, valueOf } from './backup-error.ts';
import { BucketJob } from './bucket-job.ts';
import { encodeObject, type Shelf } from './format.ts';
import type { Pace } from './pace.ts';
import { bellKey, noteKey, type RestNote, restNote } from './rest-note.ts';

/** The end of a rest takes two moments. So many in a row show that something else has happened. */
const BUSY_MOMENTS = 4;

export interface RestKeeperOptions {
  readonly shelf: Shelf;
  readonly clock: Clock;
  readonly moment: NodeMoment;
  /** Somebody wants a bundle from every node. */
  rung(): void;
}

export class RestKeeper {
  /** The world was last busy at this time. */
  busyMs: number;
  readonly #o: RestKeeperOptions;
  readonly #job = new BucketJob();
  #seen = 0;
  #risenMs = 0;
  #risesInRow = 0;
  /** It's `null` if the bucket has no note, and `undefined` while that is unknown. */
  #noted: RestNote | null | undefined;

  constructor(options: RestKeeperOptions) {
    this.#o = options;
    this.busyMs = options.clock.monotonicMs();
  }

  tick(pace: Pace): void {
    const { clock, moment } = this.#o;
    const nowMs = clock.monotonicMs();
    if (moment.now === this.#seen) this.#risesInRow = 0;
    else [this.#seen, this.#risenMs, this.#risesInRow] = [moment.now, nowMs, this.#risesInRow + 1];
    const [isBusy, stillMs] = [this.#risesInRow >= BUSY_MOMENTS, nowMs - this.#risenMs];
    if (isBusy) this.busyMs = nowMs;
    // In a world that is awake, every node finds a bucket's fault by itself, and reports it.
    if (stillMs >= pace.restMs || this.#job.trouble !== undefined) moment.wake?.();
    if (this.#risesInRow === 0 || pace.bundleMs > MOMENT_EVERY_MS) {
      const from = stillMs > pace.bundleMs - MOMENT_EVERY_MS ? this.#seen : (this.#noted?.from ?? 0);
      this.#job.run(() => this.#listen({ from, restMs: Math.ceil(pace.restMs), bundleMs: pace.bundleMs }));
    } else if (isBusy) this.#job.run(() => this.#removeNote());
  }

  /** The world plays on without this timeline, so the note must cover no later time. It never fails. */
  async end(): Promise<void> {
    const { bucket, timeline } = this.#o.shelf;
    await bucket.remove([noteKey(timeline)]);
  }

  async #listen(note: RestNote): Promise<void> {
    const { bucket, timeline } = this.#o.shelf;
    const bell = await bucket.get(bellKey(timeline)).then(valueOf).catch(ignoreDamage);
    if (bell === undefined) {
      this.#o.rung();
      valueOf(await bucket.put(bellKey(timeline), Uint8Array.of(0)));
    }
    const noted = this.#noted;
    if (noted?.from === note.from && noted.restMs === note.restMs && noted.bundleMs === note.bundleMs) return;
    this.#noted = undefined;
    valueOf(await bucket.put(noteKey(timeline), encodeObject(noteKey(timeline), restNote, note)));
    this.#noted = note;
  }

  /** Without a note, a node that restarts ships sooner. */
  async #removeNote(): Promise<void> {
    if (this.#noted === null) return;
    const { bucket, timeline } = this.#o.shelf;
    this.#noted = undefined;
    valueOf(await bucket.remove([noteKey(timeline)]));
    this.#noted = null;
  }
}
