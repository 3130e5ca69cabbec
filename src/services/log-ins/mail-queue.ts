// Paces a gateway's mails to the limits of the mail service, and repeats a mail that the service has deferred.
//
// `mail-sender.ts` owns it. Services limit connections or mails a second, and don't announce those limits. So the queue
// starts with few mails at once, adds one after each success, and halves that number after a deferral.
// Invariant: a mail is repeated only after a deferral. Any other failure is lasting, or the mail may have gone out.
import type { Clock } from '../../runtime/ports.ts';

/** Exchange Online allows three connections. */
export const AT_ONCE_MIN = 3;
const AT_ONCE_MAX = 200;
/** With this many unsent mails, players can't ask for further codes. */
export const UNSENT_MAX = 1_000;
/** By then, the player has asked for another code or given up. */
export const UNSENT_MS_MAX = 600_000;
/** After a deferral, no other mail takes its place for this long. They would all be deferred too. */
const REST_MS = 1_000;
/** The number of mails at once grows again this long after a deferral. */
const CALM_MS = 10_000;
/** A mail's pause doubles with each of its deferrals, up to this. */
const PAUSE_MS_MAX = 30_000;

export type TryResult = 'sent' | 'deferred' | 'failed';

export interface QueuedMail {
  /** Tries the mail, and calls `ended` once. `tries` is 1 the first time. */
  attempt(tries: number, ended: (result: TryResult) => void): void;
  /** The mail has waited for `UNSENT_MS_MAX`, and gets no further try. */
  dropped(): void;
}

interface Waiting {
  readonly mail: QueuedMail;
  readonly addedMs: number;
  tries: number;
}

export class MailQueue {
  readonly #clock: Clock;
  /** These go first, so that mails to an address which is always deferred hold up no others. */
  readonly #untried: Waiting[] = [];
  readonly #repeats: Waiting[] = [];
  #unsent = 0;
  #underWay = 0;
  #atOnce = AT_ONCE_MIN;
  #deferredMs = -Infinity;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  get isFull(): boolean {
    return this.#unsent >= UNSENT_MAX;
  }

  /** Takes the mail even if the queue is full, because its cause has already happened. */
  add(mail: QueuedMail): void {
    const waiting = { mail, addedMs: this.#clock.monotonicMs(), tries: 0 };
    this.#unsent += 1;
    // The player's answer leaves first.
    this.#startAfter(1, () => this.#untried.push(waiting));
  }

  #startAfter(ms: number, change: () => void): void {
    this.#clock.wakeAt(this.#clock.monotonicMs() + ms, () => {
      change();
      this.#start();
    });
  }

  #start(): void {
    while (this.#underWay < this.#atOnce) {
      const next = this.#untried.shift() ?? this.#repeats.shift();
      if (next === undefined) return;
      if (this.#clock.monotonicMs() - next.addedMs >= UNSENT_MS_MAX) {
        this.#unsent -= 1;
        next.mail.dropped();
        continue;
      }
      this.#underWay += 1;
      next.tries += 1;
      next.mail.attempt(next.tries, (result) => this.#end(next, result));
    }
  }

  #end(tried: Waiting, result: TryResult): void {
    const nowMs = this.#clock.monotonicMs();
    this.#startAfter(result === 'deferred' ? REST_MS : 0, () => (this.#underWay -= 1));
    if (result === 'deferred') {
      this.#deferredMs = nowMs;
      this.#atOnce = Math.max(AT_ONCE_MIN, Math.floor(this.#atOnce / 2));
      return this.#startAfter(Math.min(PAUSE_MS_MAX, REST_MS * 2 ** (tried.tries - 1)), () =>
        this.#repeats.push(tried),
      );
    }
    this.#unsent -= 1;
    const needsMore = this.#untried.length + this.#repeats.length > 0;
    if (result === 'sent' && needsMore && nowMs - this.#deferredMs >= CALM_MS)
      this.#atOnce = Math.min(AT_ONCE_MAX, this.#atOnce + 1);
  }
}
