// Shows a `Taint` all goods that are counted, other than the one that it follows, as things like items.
//
// `goods-taint.ts` has one for each `Taint`. A parcel is an amount of one kind that changes hands in one line. Pure.
// 1. Players give their own goods first. A move splits into a clean parcel and a tainted one.
// 2. Parcels have numbers below 0, and last for one line. Then each player's tainted goods of a kind become one heap.
import type { Move } from '../../wire/staff/audit-log.ts';
import { GOLD, type TaintedItem } from './taint.ts';
import type { SeenMove } from './usual-prices.ts';
import { type Flow, OwnDeposits } from './own-deposits.ts';

/** A player's tainted goods of one kind. */
export interface Heap extends TaintedItem {
  readonly count: number;
}

/** Returns how much of a kind a player had before the line. */
export type BalanceOf = (player: number, kind: string) => number;

export class Parcels {
  readonly #followed: string;
  readonly #things: Map<number, TaintedItem>;
  readonly #deposits = new OwnDeposits();
  readonly #heaps = new Map<number, Map<string, Heap>>();
  /** The size of each parcel of the current line. The first has the number -1. */
  #counts: number[] = [];

  /** `things` are the tainted items of the `Taint` that follows this kind. */
  constructor(followed: string, things: Map<number, TaintedItem>) {
    this.#followed = followed;
    this.#things = things;
  }

  of(player: number): readonly Heap[] {
    return [...(this.#heaps.get(player)?.values() ?? [])];
  }

  /** Returns the moves with the followed kind as gold, and with other counted goods as parcels. */
  split(moves: readonly Move[], balanceOf: BalanceOf): readonly SeenMove[] {
    const gained = new Map<string, number>();
    return moves.flatMap((move): readonly SeenMove[] => {
      if ('item' in move) return [move];
      const { from, to, isLocked } = move;
      const [kind, count] = 'gold' in move ? [GOLD, move.gold] : [move.kind, move.count];
      if (kind === this.#followed) return [{ from, to, isLocked, gold: count }];
      if (from === to) return [];
      const earlier = gained.get(`${from} ${kind}`) ?? 0;
      gained.set(`${from} ${kind}`, earlier - count);
      gained.set(`${to} ${kind}`, (gained.get(`${to} ${kind}`) ?? 0) + count);
      const tainted = this.#takeOut({ from, to, kind, count }, balanceOf(from, kind) + earlier);
      const parcels: SeenMove[] = [];
      for (const [units, heap] of [[count - (tainted?.count ?? 0)], [tainted?.count ?? 0, tainted]] as const) {
        if (units === 0) continue;
        const item = -this.#counts.push(units);
        if (heap !== undefined) this.#things.set(item, heap);
        parcels.push({ from, to, isLocked, item, kind, units });
      }
      return parcels;
    });
  }

  /** Adds the parcels that are tainted after the line to their owners' heaps. */
  settle(): void {
    for (const [place, units] of this.#counts.entries()) {
      const parcel = this.#things.get(-place - 1);
      if (parcel === undefined) continue;
      this.#things.delete(-place - 1);
      const { owner, kind, gold, paid, count = units } = parcel;
      const known = this.#heaps.get(owner)?.get(kind);
      this.#put({
        owner,
        kind,
        count: count + (known?.count ?? 0),
        gold: gold + (known?.gold ?? 0),
        paid: paid ?? known?.paid,
      });
    }
    this.#counts = [];
  }

  /** Returns the tainted goods that have to go, since the player's own don't suffice. */
  #takeOut(flow: Flow, balance: number): Heap | undefined {
    const heap = this.#heaps.get(flow.from)?.get(flow.kind);
    const moved = this.#deposits.follow(flow, balance, heap?.count ?? 0);
    if (heap === undefined || moved <= 0) return undefined;
    const gold = Math.floor((heap.gold * moved) / heap.count);
    this.#put({ ...heap, count: heap.count - moved, gold: heap.gold - gold });
    return { ...heap, count: moved, gold };
  }

  #put(heap: Heap): void {
    const heaps = this.#heaps.get(heap.owner) ?? new Map<string, Heap>();
    if (heap.count === 0) heaps.delete(heap.kind);
    else this.#heaps.set(heap.owner, heaps.set(heap.kind, heap));
  }
}
