// Reports which players were at this gateway on a day, for `system/attendance.ts`.
//
// `visits.ts` says who has a link. Each player is reported once a day, and those of some seconds together: a million log-ins a day are
// some thousand entries of the log. If the gateway dies, players who were not reported yet are at another one within seconds.
import type { Clock } from '../../runtime/ports.ts';
import { DAY_MS, dayOf, REPORT_PLAYERS, reportPlayers } from '../../wire/accounts/attendance-calls.ts';
import { PARTS_MAX, PlayerSet } from '../../wire/player-sets.ts';
import type { GroupCalls } from '../calls/group-calls.ts';
import { Timers } from '../core/timers.ts';

/** Players who come within it are one entry of the log. */
export const TOGETHER_MS = 10_000;

export interface DailyPlayersOptions {
  readonly clock: Clock;
  readonly calls: Pick<GroupCalls, 'hasStock' | 'serve'>;
  /** Those who have a link now. */
  here(): Iterable<number>;
}

export class DailyPlayers {
  readonly #o: DailyPlayersOptions;
  readonly #timers: Timers;
  #day = 0;
  /** Of today: all, and those whom the log hasn't heard of. */
  #seen = new PlayerSet();
  #fresh = new PlayerSet();
  #isWaiting = false;

  constructor(options: DailyPlayersOptions) {
    this.#o = options;
    this.#timers = new Timers(options.clock);
  }

  /** Again when the world has other features. */
  start(): void {
    for (const player of this.#o.here()) this.entered(player);
  }

  stop(): void {
    this.#timers.stop();
  }

  entered(player: number): void {
    if (!this.#isAsked) return;
    const nowMs = this.#o.clock.wallMs();
    if (dayOf(nowMs) !== this.#day) this.#begin(nowMs);
    if (this.#seen.add(player)) this.#fresh.add(player);
    if (this.#isWaiting || this.#fresh.isEmpty) return;
    this.#isWaiting = true;
    this.#timers.after(TOGETHER_MS, () => this.#report());
  }

  get #isAsked(): boolean {
    return this.#o.calls.hasStock(REPORT_PLAYERS);
  }

  /** Another day: players who stay past midnight are there on both. */
  #begin(nowMs: number): void {
    this.#report();
    this.#day = dayOf(nowMs);
    this.#seen = new PlayerSet();
    this.#timers.after((this.#day + 1) * DAY_MS - nowMs + TOGETHER_MS, () => this.start());
  }

  #report(): void {
    this.#isWaiting = false;
    const { parts } = this.#fresh;
    this.#fresh = new PlayerSet();
    for (let first = 0; first < parts.length; first += PARTS_MAX)
      this.#send(this.#day, parts.slice(first, first + PARTS_MAX));
  }

  #send(day: number, parts: PlayerSet['parts']): void {
    if (!this.#isAsked || this.#timers.isStopped) return;
    this.#o.calls.serve(REPORT_PLAYERS, reportPlayers, { day, parts }, ({ kind }) => {
      if (kind !== 'done' && !this.#timers.isStopped) this.#timers.after(TOGETHER_MS, () => this.#send(day, parts));
    });
  }
}
