// Finds out what a staff call would move, by trying it in its log and taking it back.
//
// `outside-calls.ts` counts the result against the daily limits of the caller's key. The names of a studio's arguments
// say nothing about that: `{ pack: 'large' }` may give 1,100 gems. The meter follows the call's events into the logs
// that take them. It says when it's unsure, and a second person then confirms the call.
import { done, type Outcome } from '../../base/errors.ts';
import type { Loss } from '../../system/undo.ts';
import { encodeQuery } from '../../wire/calls/command.ts';
import { decodeWith, encodeWith } from '../../wire/schema.ts';
import {
  type Amounts,
  MOVED_GOODS,
  type MovedGoods,
  movedGoods,
  sumOf,
  TRIED_EVENTS_MAX,
  type TriedWork,
} from '../../wire/staff/moved-goods.ts';
import { isOwnFeature } from '../../world/core/stock-mark.ts';
import { type GroupCall, isOfStore } from '../calls/group-calls.ts';

/** The meter follows a chain of events this far. */
const HOPS_MAX = 3;
const AGAIN_MS = 250;
const NOTHING: Amounts = { gold: 0, items: 0 };
/** The arguments of every other stock call name its goods, or a second person has confirmed them. */
const GIVE_BACK = 'undo.giveBack';

export interface GoodsMeterOptions {
  ask(call: GroupCall, log: number, body: Uint8Array): Promise<Outcome<unknown>>;
  /** Asks a query of a stock feature. */
  query(name: string, args: object): Promise<Outcome<unknown>>;
  isRegion(log: number): boolean;
  /** Returns the log that can fetch all rows of this one: a shard's hub, or the log itself. */
  hubOf(log: number): number;
}

export interface Measured extends Amounts {
  /** The real call may move more than its try. */
  readonly isUnsure: boolean;
}

type Placed = TriedWork & { readonly log: number };

/** Whether a call may move goods that its arguments don't name. */
export function needsMeter(call: GroupCall): boolean {
  return !isOfStore(call) && (isOwnFeature(call.feature) || call.name === GIVE_BACK);
}

export class GoodsMeter {
  readonly #o: GoodsMeterOptions;

  constructor(options: GoodsMeterOptions) {
    this.#o = options;
  }

  /** Returns `unavailable` if the call's log or a group doesn't answer. */
  async measure(call: GroupCall, log: number, args: Uint8Array): Promise<Outcome<Measured>> {
    if (call.name === GIVE_BACK && !isOwnFeature(call.feature)) return this.#measureGiveBack(call, args);
    const amounts: Amounts[] = [];
    let works: readonly Placed[] = needsMeter(call) ? [{ log, call: call.name, body: args, origin: 0 }] : [];
    /** Each tried work stands for this many. Of very many events, only the first are tried. */
    let weight = 1;
    let isUnsure = false;
    for (let hop = 0; hop <= HOPS_MAX && works.length > 0; hop++) {
      const answers = await Promise.all(works.map((work) => this.#try(call, work)));
      const moved = answers.filter((each) => each !== undefined);
      if (moved.length < answers.length) return { kind: 'unavailable', retryAfterMs: AGAIN_MS };
      amounts.push(sumOf(moved, weight));
      isUnsure ||= moved.some((each) => each.isUnsure);
      const events = moved.flatMap((each) => each.next).slice(0, TRIED_EVENTS_MAX);
      weight *= moved.reduce((sum, each) => sum + each.eventCount, 0) / Math.max(1, events.length);
      works = events;
    }
    return done({ ...sumOf(amounts), isUnsure: isUnsure || works.length > 0 });
  }

  /** Reads what the plan took. A try is impossible beside a hand-written feature with goods and no undo log. */
  async #measureGiveBack(call: GroupCall, args: Uint8Array): Promise<Outcome<Measured>> {
    const { plan, player } = decodeWith(call.args, args) as { readonly plan: number; readonly player: number };
    const answer = await this.#o.query('undo.losses', { plan, after: player - 1 });
    if (answer.kind !== 'done') return { kind: 'unavailable', retryAfterMs: AGAIN_MS };
    const loss = (answer.value as readonly Loss[]).find((each) => each.player === player);
    if (loss === undefined || loss.state === 'given-back') return done({ ...NOTHING, isUnsure: false });
    const stacks = (loss.stacksTaken ?? []).map(({ count }) => ({ gold: 0, items: count }));
    return done({ ...sumOf([{ gold: loss.goldTaken, items: loss.itemsTaken.length }, ...stacks]), isUnsure: false });
  }

  /** Returns `undefined` if the log doesn't answer. */
  async #try(
    call: GroupCall,
    { log, ...work }: Placed,
  ): Promise<(Measured & { readonly eventCount: number; readonly next: readonly Placed[] }) | undefined> {
    const asked = this.#o.hubOf(log);
    const group = work.call === '' ? { group: asked } : {};
    const query = { ...call, ...group, name: MOVED_GOODS, mode: 'query' as const, value: movedGoods.value };
    const body = encodeQuery({ player: 0, call: MOVED_GOODS, args: encodeWith(movedGoods.args, work) });
    const answer = await this.#o.ask(query, asked, body);
    // A log of the previous release lacks this query.
    if (answer.kind === 'rejected') return { ...NOTHING, isUnsure: false, eventCount: 0, next: [] };
    // A region that is cut off must not stop a call elsewhere.
    const maySkip = work.call === '' && this.#o.isRegion(log);
    if (answer.kind !== 'done') return maySkip ? { ...NOTHING, isUnsure: true, eventCount: 0, next: [] } : undefined;
    const { events, ...moved } = answer.value as MovedGoods;
    return { ...moved, next: events.map(({ to, body: event }) => ({ log: to, call: '', body: event, origin: log })) };
  }
}
