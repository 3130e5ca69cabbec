// Remembers the clean goods that each owner has put into each bag, so that a shared chest launders nothing.
//
// `taint.ts` and `parcels.ts` each have one. Pure.
// A taker first gets their own clean deposits back, then tainted goods, and only then the clean goods of others.
import { isBagNumber } from '../../wire/economy/bags.ts';

/** Gold has the empty kind. */
export interface Flow {
  readonly from: number;
  readonly to: number;
  readonly kind: string;
  readonly count: number;
}

export class OwnDeposits {
  readonly #counts = new Map<string, number>();

  /** Notes a move, and returns how much of it is tainted. The giver had `balance` before it, with `tainted` among that. */
  follow({ from, to, kind, count }: Flow, balance: number, tainted: number): number {
    const own = isBagNumber(from) ? (this.#counts.get(`${from} ${to} ${kind}`) ?? 0) : Infinity;
    const clean = Math.min(own, count, Math.max(balance, count) - tainted);
    const moved = Math.min(count, tainted, count - clean);
    if (isBagNumber(from)) this.#add(`${from} ${to} ${kind}`, -count);
    if (isBagNumber(to)) this.#add(`${to} ${from} ${kind}`, count - moved);
    return moved;
  }

  #add(key: string, more: number): void {
    const count = (this.#counts.get(key) ?? 0) + more;
    if (count > 0) this.#counts.set(key, count);
    else this.#counts.delete(key);
  }
}
