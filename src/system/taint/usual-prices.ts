// What items usually cost: the median of the latest sales.
//
// `taint.ts` notes the sales, and tells with it a price from a gift. Pure.
import type { Move } from '../../wire/staff/audit-log.ts';

/** Of one kind; older ones say little about today. */
const SALES_KEPT = 101;
/** Fewer are chance. */
const SALES_MIN = 5;
/** A studio may give each item a name of its own: kinds that are sold once have no usual price anyway. */
const KINDS_MAX = 100_000;

/** A move as a `Taint` sees it. A parcel of `parcels.ts` is like an item, and has `units`. */
export type SeenMove = Move | (Extract<Move, { readonly item: number }> & { readonly units: number });

/** Returns how many goods an item's or a parcel's move has. */
export function unitsOf(move: SeenMove): number {
  return 'units' in move ? move.units : 1;
}

interface Sales {
  readonly prices: number[];
  next: number;
  /** Of these prices, once somebody has asked. */
  median: number | undefined;
}

export class UsualPrices {
  readonly #sales = new Map<string, Sales>();

  /** A line that is a plain sale: things of one kind for gold. All others say nothing about prices. */
  note(moves: readonly SeenMove[]): void {
    let [gold, count, buyer, seller, kind] = [0, 0, -1, -1, ''];
    for (const move of moves) {
      if (move.from === move.to) continue;
      const isGold = 'gold' in move;
      const [pays, sells] = isGold ? [move.from, move.to] : [move.to, move.from];
      if (buyer === -1) [buyer, seller] = [pays, sells];
      else if (buyer !== pays || seller !== sells) return;
      if (isGold) gold += move.gold;
      else if (count === 0 || kind === move.kind) [kind, count] = [move.kind, count + unitsOf(move)];
      else return;
    }
    if (gold === 0 || count === 0) return;
    // One unit of a stack may cost less than 1.
    this.#enter(kind, moves.some((move) => 'units' in move) ? gold / count : Math.floor(gold / count));
  }

  /** `undefined` for what was seldom sold. */
  of(kind: string): number | undefined {
    const sales = this.#sales.get(kind);
    if (sales === undefined || sales.prices.length < SALES_MIN) return undefined;
    return (sales.median ??= sales.prices.toSorted((a, b) => a - b)[sales.prices.length >> 1]);
  }

  #enter(kind: string, price: number): void {
    const sales = this.#sales.get(kind);
    if (sales === undefined) {
      if (this.#sales.size < KINDS_MAX) this.#sales.set(kind, { prices: [price], next: 1, median: undefined });
      return;
    }
    sales.prices[sales.next % SALES_KEPT] = price;
    sales.next += 1;
    sales.median = undefined;
  }
}
