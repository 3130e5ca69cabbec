// Charges the time of timers and event handlers to the players who have caused them.
//
// `time-shares.ts` has one, and a leader lets it watch its own entries. No entry depends on it.
// 1. The leader notes who sends each event and sets each timer, and measures their rules.
// 2. Each measured run makes a bill. The bills lapse unless the node has spent much time on such work.
// 3. The node that leads the causing log charges the player. So it refuses the commands that cause more.
// 4. If a handler or timer has caused the work, the bill goes on to that rule's cause.
import { type LaterWatcher, watchLaterWork } from '../base/later-work.ts';
import { noted } from '../base/rule-call.ts';
import { TIME_BILLS_MAX, type TimeBill } from '../wire/peers/time-bills.ts';
import type { Clock } from './ports.ts';
import { RecentCauses } from './recent-causes.ts';

/** A node gathers its bills for this time. */
const GATHER_MS = 100;
/** They lapse if their sum is less. So a node with quick rules searches and sends nothing. */
const BILLED_MS_MIN = 5;
/** A bill goes back through this many rules without a player. They may form a circle. */
const HOPS_MAX = 8;

export interface LaterTimeOptions {
  readonly clock: Clock;
  /** `isFar` says that another node has spent the time. */
  readonly charge: (player: number, ms: number, isFar: boolean) => void;
  /** Sends bills to the other nodes that may lead logs. */
  readonly tell: ((bills: readonly TimeBill[]) => void) | undefined;
}

/** `player` pays if no note says who has caused the work. */
type OwnBill = TimeBill & { readonly player?: number };

export class LaterTime implements LaterWatcher {
  readonly #o: LaterTimeOptions;
  readonly #causes = new Map<number, RecentCauses>();
  readonly #running = { log: 0, work: 0, player: 0, sinceMs: 0 };
  #bills: OwnBill[] = [];
  #log = 0;
  /** Counts the handlers and timers under way. One inside another counts as a part of it. */
  #depth = 0;
  #spentMs = 0;

  constructor(options: LaterTimeOptions) {
    this.#o = options;
  }

  /** This log's leader applies its own entry next. Each call needs its `leave`. */
  enter(log: number): void {
    this.#log = log;
    this.#depth = 0;
    this.#spentMs = 0;
    watchLaterWork(this);
  }

  /** Returns the time of the entry's timers and handlers. */
  leave(): number {
    watchLaterWork(undefined);
    return this.#spentMs;
  }

  /** Another node leads this log. */
  forget(log: number): void {
    this.#causes.delete(log);
  }

  caused(work: number): void {
    const running = this.#depth > 0 ? this.#running : undefined;
    const { player } = running ?? noted;
    // A repeating timer keeps its first note.
    if (running === undefined ? player <= 0 : running.work === work) return;
    let causes = this.#causes.get(this.#log);
    if (causes === undefined) this.#causes.set(this.#log, (causes = new RecentCauses()));
    causes.note(work, player, player > 0 ? undefined : running);
  }

  begin(log: number | undefined, work: number, player: number): void {
    if (this.#depth++ > 0) return;
    const running = this.#running;
    running.log = log ?? this.#log;
    running.work = work;
    running.player = player;
    running.sinceMs = this.#o.clock.monotonicMs();
  }

  end(): void {
    if (--this.#depth > 0) return;
    const { log, work, player, sinceMs } = this.#running;
    const nowMs = this.#o.clock.monotonicMs();
    const ms = Math.round(nowMs - sinceMs);
    if (ms === 0) return;
    this.#spentMs += ms;
    if (this.#bills.length === 0) this.#o.clock.wakeAt(nowMs + GATHER_MS, () => this.#settleOwn());
    if (this.#bills.length < TIME_BILLS_MAX) this.#bills.push({ log, work, ms, hops: 0, player });
  }

  /** Another node has sent these bills. Only the leader of a bill's log acts on it. */
  heard(bills: readonly TimeBill[]): void {
    const mine = bills.filter(({ log }) => this.#causes.has(log));
    this.#settle(mine, true);
  }

  #settleOwn(): void {
    const bills = this.#bills;
    this.#bills = [];
    if (bills.reduce((sum, { ms }) => sum + ms, 0) >= BILLED_MS_MIN) this.#settle(bills, false);
  }

  #settle(bills: readonly OwnBill[], isFar: boolean): void {
    const others = bills.flatMap((bill) => this.#pay(bill, isFar) ?? []);
    if (others.length > 0) this.#o.tell?.(others);
  }

  /** Returns the bill for another node, if this one doesn't know the cause. */
  #pay({ log, work, ms, hops, player = 0 }: OwnBill, isFar: boolean): TimeBill | undefined {
    const causes = this.#causes.get(log);
    const cause = causes?.take(work);
    if (cause?.player === 0 && player === 0)
      return hops < HOPS_MAX ? this.#pay({ ...cause, ms, hops: hops + 1 }, isFar) : undefined;
    const payer = cause?.player || player;
    if (payer > 0) this.#o.charge(payer, ms, isFar);
    return payer === 0 && causes === undefined ? { log, work, ms, hops } : undefined;
  }
}
