// Remembers which stacks players paid to an exploit, so that they get them back for the goods that they lose.
//
// `goods-taint.ts` notes the payments, and `goods-verdicts.ts` reads the refunds. Pure.
// A payment is shared evenly among the items and the kinds of stacks that its line has made.
import type { Move } from '../../wire/staff/audit-log.ts';
import type { Stack, Stacks } from '../../wire/economy/goods.ts';
import { partOf } from './taint.ts';

/** Names a numbered item by its ID, or a stack by its kind. */
type Bought = number | string;

export class StackPayments {
  readonly #byPlayer = new Map<number, Map<Bought, Map<string, number>>>();

  note(player: number, { kind, count }: Stack, bought: readonly Bought[]): void {
    if (count <= 0 || bought.length === 0) return;
    const known = this.#byPlayer.get(player) ?? new Map<Bought, Map<string, number>>();
    this.#byPlayer.set(player, known);
    for (const [place, each] of bought.entries()) {
      const paid = known.get(each) ?? new Map<string, number>();
      known.set(each, paid.set(kind, (paid.get(kind) ?? 0) + partOf(count, place, bought.length)));
    }
  }

  /** Returns what this player paid for an item, or for all that they got of a kind. */
  paidFor(player: number, bought: Bought): Stacks {
    return Array.from(this.#byPlayer.get(player)?.get(bought) ?? [], ([kind, count]) => ({ kind, count }));
  }
}

/** Returns the stacks that players paid to the mint in these moves, less those that they got from it. */
export function paidToMint(moves: readonly Move[]): readonly (Stack & { readonly player: number })[] {
  const sums = new Map<string, Stack & { readonly player: number }>();
  for (const move of moves) {
    if (!('count' in move) || move.isLocked || (move.from !== 0 && move.to !== 0)) continue;
    const { from, to, kind, count } = move;
    const key = `${from + to} ${kind}`;
    sums.set(key, { player: from + to, kind, count: (sums.get(key)?.count ?? 0) + (to === 0 ? count : -count) });
  }
  return [...sums.values()].filter(({ count }) => count > 0);
}
