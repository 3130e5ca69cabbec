// Follows gold and each kind of stack that an exploit has made, with one `Taint` for each.
//
// `host/staff/undo` hands it all lines in the order of their time. `goods-verdicts.ts` merges the findings. Pure.
// 1. The `Taint` of a kind sees that kind as gold. So all rules for gold hold for it, and it learns prices in that kind.
// 2. It sees real gold and all other stacks as parcels (`parcels.ts`), which can be bought and sold like items.
// 3. Audit logs without stacks reach the `Taint` of gold unchanged.
import type { Move } from '../../wire/staff/audit-log.ts';
import { Parcels } from './parcels.ts';
import { paidToMint, StackPayments } from './stack-payments.ts';
import { type Cause, GOLD, type LoggedMoves, type StackExcess, Taint } from './taint.ts';

/** Follows gold, or one kind of stack. */
export interface KindTaint {
  readonly kind: string;
  readonly taint: Taint;
  readonly parcels: Parcels;
  /** The gold that each player paid to the exploit for this kind. */
  readonly paid: Map<number, number>;
}

export class GoodsTaint {
  readonly #cause: Cause;
  readonly #parts: readonly Cause[];
  readonly #byKind = new Map<string, KindTaint>();
  /** Gold, then each kind that the exploit has made. Only these need the lines that don't move their kind. */
  readonly followed: Set<KindTaint> = new Set();
  readonly gold: KindTaint;
  readonly payments: StackPayments = new StackPayments();

  /** Follows only these parts of the cause, as `Taint` does. */
  constructor(cause: Cause, parts: readonly Cause[] = [cause]) {
    this.#cause = cause;
    this.#parts = parts;
    this.gold = this.#taintOf(GOLD);
    this.followed.add(this.gold);
  }

  take(line: LoggedMoves): void {
    const { moves } = line;
    if (this.#byKind.size === 1 && !moves.some((move) => 'count' in move)) return this.gold.taint.take(line);
    const concerned = new Set(this.followed);
    for (const move of moves) if ('count' in move) concerned.add(this.#taintOf(move.kind));
    const balanceOf = (player: number, kind: string): number => this.#taintOf(kind).taint.of(player).gold;
    // All split the line first, because each reads the others' balances from before it.
    const views = [...concerned].map((each) => [each, each.parcels.split(moves, balanceOf)] as const);
    const payments = paidToMint(moves).map((paid) => ({ ...paid, tainted: this.#taintedOf(paid) }));
    const made: { readonly player: number; readonly kind: string }[] = [];
    for (const [each, seen] of views) {
      const before = usesIn(each, moves);
      each.taint.take({ ...line, moves: seen });
      each.parcels.settle();
      for (const [player, earlier] of before) {
        if (madeBy(each, player) <= earlier) continue;
        this.#noteUse(each, player, moves);
        made.push({ player, kind: each.kind });
      }
    }
    for (const { player, kind, count, tainted } of payments) {
      // Only the player's own goods are refunded, and not those that the exploit has made.
      const own = count - Math.max(0, tainted - this.#taintedOf({ player, kind }));
      const kinds = made.filter((each) => each.player === player).map((each) => each.kind);
      this.payments.note(player, { kind, count: own }, [...this.#itemsMadeFor(player, moves), ...kinds]);
    }
  }

  /** Returns how much of a player's gold, or of their stack of a kind, is tainted or doubtful. */
  suspected(player: number, kind: string): number {
    const { tainted = 0, doubtful = 0 } = this.#byKind.get(kind)?.taint.of(player) ?? {};
    const heaps = [...this.followed].flatMap(({ parcels }) => parcels.of(player));
    return heaps.reduce((sum, heap) => (heap.kind === kind ? sum + heap.count : sum), tainted + doubtful);
  }

  #taintedOf({ player, kind }: { readonly player: number; readonly kind: string }): number {
    return this.#taintOf(kind).taint.of(player).tainted;
  }

  /** Returns the items that the exploit has made for a player in these moves. */
  #itemsMadeFor(player: number, moves: readonly Move[]): readonly number[] {
    const minted = moves.flatMap((move) => ('item' in move && move.from === 0 && move.to === player ? move.item : []));
    return minted.filter((item) => this.gold.taint.items.get(item)?.paid !== undefined);
  }

  /** Shares the gold that a player paid in a line evenly among the kinds that they got. */
  #noteUse(each: KindTaint, player: number, moves: readonly Move[]): void {
    this.followed.add(each);
    // If the line made items too, their refund covers the gold.
    if (this.#cause.item === undefined && moves.some((move) => 'item' in move && move.from === 0)) return;
    const kinds = moves.filter((move) => 'count' in move && move.from === 0 && move.to === player).length;
    const paid = Math.max(0, -goldFromMint(moves, player));
    each.paid.set(player, (each.paid.get(player) ?? 0) + Math.floor(paid / kinds));
  }

  #taintOf(kind: string): KindTaint {
    const known = this.#byKind.get(kind);
    if (known !== undefined) return known;
    const taint = new Taint(this.#cause, this.#parts, kind === GOLD ? undefined : this.#excessOf(kind));
    const made = { kind, taint, parcels: new Parcels(kind, taint.items), paid: new Map<number, number>() };
    this.#byKind.set(kind, made);
    return made;
  }

  /** Decides how much of a stack from the cause is too much. The rules are those for items in `taint.ts`. */
  #excessOf(kind: string): StackExcess {
    return ({ item, rightful }, count, gold) => {
      if (item !== undefined) return item === kind ? count - rightful : 0;
      // Where it gives gold and stacks, only the gold is in question, unless somebody names the kind.
      if (gold > 0) return 0;
      const usual = this.gold.taint.priceOf(kind);
      return usual !== undefined && usual * count <= -gold ? 0 : count;
    };
  }
}

/** Returns the players who get a kind from the mint in these moves, with what the exploit has made for them so far. */
function usesIn(each: KindTaint, moves: readonly Move[]): ReadonlyMap<number, number> {
  const minted = moves.filter((move) => 'count' in move && move.from === 0 && move.kind === each.kind);
  return new Map(minted.map(({ to }) => [to, madeBy(each, to)]));
}

function madeBy({ taint }: KindTaint, player: number): number {
  return taint.trails.get(player)?.made ?? 0;
}

/** Returns the gold that a player got from the mint, less the gold that they paid to it. */
function goldFromMint(moves: readonly Move[], player: number): number {
  let sum = 0;
  for (const move of moves) {
    if ('gold' in move && move.from + move.to === player) sum += move.to === 0 ? -move.gold : move.gold;
  }
  return sum;
}
