// Opens the holdings of new players, for clients whose log-in has `"holdings":true`.
//
// `player-session.ts` hands it each such link. Other clients call `holdings.open` themselves, and may use its answer.
// 1. A player gets their starting goods once, because the log refuses a second `holdings.open`.
// 2. The command is the player's, so the logs need no rule for it, and those of 0.4.0 decide it too.
// 3. No gateway has to remember anything. Each log-in and each resume looks again.
import type { Outcome } from '../../base/errors.ts';
import type { Clock } from '../../runtime/ports.ts';

/** A log-in waits this long for the economy, which covers a failover. Clients allow a log-in 10 s. */
const WAIT_MS = 3_000;
const RETRY_MS = 2_000;
/** A ban or a full economy lasts longer. The log remembers its refusal, so the command's number changes as often. */
export const REFUSED_MS = 60_000;
const FINAL_REFUSALS: readonly string[] = ['already-open', 'unknown-call', 'session-expired'];

/** A link whose player may lack holdings. */
export interface Owner {
  /** Makes a call for the player, and tells the client nothing. */
  askForPlayer(call: 'holdings.mine' | 'holdings.open', settle: (outcome: Outcome<unknown>) => void): void;
}

export class HoldingsOpener {
  readonly #clock: Clock;
  /** These links' holdings aren't known to be open. A link that waits for its next attempt has that timer's cancel. */
  readonly #unsure = new Map<Owner, (() => void) | undefined>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Calls `then` once: after the first attempt, or after `WAIT_MS`. Further attempts follow until `forget`. */
  open(owner: Owner, then: () => void): void {
    let isWaiting = true;
    const endWait = (): void => {
      if (!isWaiting) return;
      isWaiting = false;
      cancel();
      then();
    };
    const cancel = this.#after(WAIT_MS, endWait);
    this.#attempt(owner, endWait);
  }

  /** Begins after a pause, so that a crowd's reconnection gets the economy first. */
  openLater(owner: Owner, pauseMs: number = RETRY_MS): void {
    this.#unsure.set(
      owner,
      this.#after(pauseMs, () => this.#attempt(owner)),
    );
  }

  forget(owner: Owner): void {
    this.#unsure.get(owner)?.();
    this.#unsure.delete(owner);
  }

  /** A query comes first, so a returning player costs no log entry. */
  #attempt(owner: Owner, then?: () => void): void {
    this.#unsure.set(owner, undefined);
    const settle = (outcome: Outcome<unknown>): void => {
      const isRefused = outcome.kind === 'rejected';
      if (outcome.kind === 'done' || (isRefused && FINAL_REFUSALS.includes(outcome.reason))) this.forget(owner);
      else if (this.#unsure.has(owner)) this.openLater(owner, isRefused ? REFUSED_MS : RETRY_MS);
      then?.();
    };
    owner.askForPlayer('holdings.mine', (held) => {
      const isNew = held.kind === 'rejected' && held.reason === 'not-open';
      if (isNew && this.#unsure.has(owner)) owner.askForPlayer('holdings.open', settle);
      else settle(held);
    });
  }

  #after(ms: number, wake: () => void): () => void {
    return this.#clock.wakeAt(this.#clock.monotonicMs() + ms, wake);
  }
}
