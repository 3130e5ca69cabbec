// Estimates the world's time and the ping, from round trips to the gateway.
//
// `connection.ts` owns one. It asks nothing until the game reads it, so other games pay nothing.
// The fastest round trip says the most about the difference of two clocks (Cristian 1989).
import type { ClientClock } from './client-clock.ts';
import type { Outcome } from '../base/errors.ts';

/** With 30 ms of jitter, the fastest of so many answers is about 2 ms late. */
const SAMPLES_MAX = 16;
/** The first samples follow each other quickly. */
const FIRST_SAMPLES = 4;
const FIRST_EVERY_MS = 250;
const EVERY_MS = 2_000;
/** Two clocks drift apart by less than this while a sample is kept. */
const DRIFT_MS = 10;
/** After a smaller correction the clock waits, so that it doesn't run backwards. */
const SET_BACK_MS = 1_000;

/** A part of the client makes its calls to the gateway through this. */
export interface GatewayAsker {
  readonly clock: ClientClock;
  isReady(): boolean;
  ask(call: string, args: unknown, settle: (outcome: Outcome<unknown>) => void): void;
}

interface Sample {
  readonly tripMs: number;
  /** The world's time minus the client's. */
  readonly aheadMs: number;
}

export class WorldClock {
  readonly #link: GatewayAsker;
  #samples: readonly Sample[] = [];
  #isWanted = false;
  #isAsking = false;
  #cancel: (() => void) | undefined;
  #lastMs = 0;

  constructor(link: GatewayAsker) {
    this.#link = link;
  }

  get now(): number {
    const [fastest] = this.#sorted();
    const { clock } = this.#link;
    const nowMs = Math.round(fastest === undefined ? clock.wallMs() : clock.nowMs() + fastest.aheadMs);
    if (nowMs > this.#lastMs || nowMs < this.#lastMs - SET_BACK_MS) this.#lastMs = nowMs;
    return this.#lastMs;
  }

  /** Screens show the world as the fastest frames bring it. So only the way back counts, and no half of a trip. */
  get shownMs(): number {
    const aheadMs = Math.max(...this.#sorted().map((sample) => sample.aheadMs - sample.tripMs / 2));
    return aheadMs === -Infinity ? this.now : Math.round(this.#link.clock.nowMs() + aheadMs);
  }

  get pingMs(): number {
    const samples = this.#sorted();
    return Math.round(samples[samples.length >> 1]?.tripMs ?? 0);
  }

  /** The client has got or lost its link. Another gateway has another ping. */
  linkChanged(): void {
    this.#cancel?.();
    this.#samples = this.#samples.slice(-1);
    if (this.#isWanted) this.#ask();
  }

  #sorted(): readonly Sample[] {
    if (!this.#isWanted) this.#ask();
    return [...this.#samples].sort((a, b) => a.tripMs - b.tripMs);
  }

  #ask(): void {
    const { clock } = this.#link;
    this.#isWanted = true;
    if (this.#isAsking || !this.#link.isReady()) return;
    this.#isAsking = true;
    const askedAtMs = clock.nowMs();
    this.#link.ask('position.time', null, (outcome) => {
      this.#isAsking = false;
      const tripMs = clock.nowMs() - askedAtMs;
      if (outcome.kind === 'done' && typeof outcome.value === 'number' && Number.isFinite(outcome.value))
        this.#add({ tripMs, aheadMs: outcome.value + tripMs / 2 - clock.nowMs() });
      const pauseMs = this.#samples.length < FIRST_SAMPLES ? FIRST_EVERY_MS : EVERY_MS;
      if (this.#link.isReady()) this.#cancel = clock.after(pauseMs, () => this.#ask());
    });
  }

  /** If no delay explains the difference to an earlier sample, a clock was set or the device has slept. */
  #add(sample: Sample): void {
    const fits = ({ tripMs, aheadMs }: Sample): boolean =>
      Math.abs(aheadMs - sample.aheadMs) <= (tripMs + sample.tripMs) / 2 + DRIFT_MS;
    this.#samples = [...this.#samples.filter(fits), sample].slice(-SAMPLES_MAX);
  }
}
