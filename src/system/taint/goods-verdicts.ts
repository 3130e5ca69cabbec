// Merges the findings about gold and about each kind of stack into one loss for each player.
//
// `host/staff/undo/follow.ts` calls it. Without stacks in the audit logs, it returns the findings of `verdicts.ts`. Pure.
import type { Stacks } from '../../wire/economy/goods.ts';
import type { GoodsTaint, KindTaint } from './goods-taint.ts';
import type { StackPayments } from './stack-payments.ts';
import { GOLD, type Trail } from './taint.ts';
import { type Findings, findingsOf, type Suspect, type Verdict } from './verdicts.ts';
import { isBagNumber } from '../../wire/economy/bags.ts';

/** If the findings about a player differ, the first of these holds. */
const GRAVEST_FIRST: readonly Verdict[] = ['guilty', 'perhaps', 'used'];

export interface GoodsSuspect extends Suspect {
  /** The stacks that a guilty player loses. */
  readonly stacks: Stacks;
  /** The stacks that they get back, because they paid them for goods that are taken. */
  readonly stacksRefund: Stacks;
  /** What the player did with each kind of stack that the exploit made. Amounts are in that kind. */
  readonly stackTrails: readonly { readonly kind: string; readonly trail: Readonly<Trail> }[];
}

export interface GoodsFindings extends Findings {
  readonly suspects: readonly GoodsSuspect[];
  /** The stacks that were made beyond the rightful. */
  readonly madeStacks: Stacks;
}

interface Finding {
  readonly of: KindTaint;
  readonly suspect: Suspect;
}

const NO_TRAIL: Trail = { uses: 0, made: 0, given: 0, gifts: 0, surplus: 0, sales: 0, givers: new Set(), unpriced: [] };

export function goodsFindingsOf(goods: GoodsTaint): GoodsFindings {
  const ofGold = findingsOf(goods.gold.taint);
  const all = [...goods.followed].map((of) => ({ of, ...(of === goods.gold ? ofGold : findingsOf(of.taint)) }));
  const byPlayer = Map.groupBy(
    all.flatMap(({ of, suspects }) => suspects.map((suspect) => ({ of, suspect }))),
    ({ suspect }) => suspect.player,
  );
  return {
    ...ofGold,
    suspects: [...byPlayer]
      .sort(([one], [other]) => one - other)
      .map(([player, found]) => merged(player, found, goods.payments))
      .filter(({ player, gold, items, stacks }) => !isBagNumber(player) || gold + items.length + stacks.length > 0),
    madeStacks: all.flatMap(({ of: { kind }, made }) => (kind === GOLD ? [] : [{ kind, count: made }])),
  };
}

function merged(player: number, found: readonly Finding[], payments: StackPayments): GoodsSuspect {
  const owed = new Map<string, number>();
  const add = (kind: string, count: number): void => void owed.set(kind, (owed.get(kind) ?? 0) + count);
  for (const { of, suspect } of found) {
    const { verdict, gold: count, refund, trail } = suspect;
    add(of.kind, count - refund);
    // As with items, a player who used it once or twice keeps what they bought.
    for (const heap of of.parcels.of(player))
      if (verdict !== 'used' || heap.paid !== undefined) add(heap.kind, heap.count);
    const paid = of.paid.get(player) ?? 0;
    const prices = [...(paid > 0 ? [{ kind: GOLD, count: paid }] : []), ...payments.paidFor(player, of.kind)];
    for (const price of prices) add(price.kind, -Math.floor(price.count * Math.min(1, count / trail.made)));
  }
  const items = [...new Set(found.flatMap(({ suspect }) => suspect.items))];
  for (const { kind, count } of items.flatMap((item) => payments.paidFor(player, item))) add(kind, -count);
  const gold = owed.get(GOLD) ?? 0;
  return {
    player,
    verdict: GRAVEST_FIRST.find((verdict) => found.some(({ suspect }) => suspect.verdict === verdict)) ?? 'used',
    gold: Math.max(0, gold),
    refund: Math.max(0, -gold),
    items,
    stacks: [...owed].flatMap(([kind, count]) => (kind === GOLD || count <= 0 ? [] : [{ kind, count }])),
    stacksRefund: [...owed].flatMap(([kind, count]) => (kind === GOLD || count >= 0 ? [] : [{ kind, count: -count }])),
    trail: found.find(({ of }) => of.kind === GOLD)?.suspect.trail ?? NO_TRAIL,
    stackTrails: found.flatMap(({ of: { kind }, suspect: { trail } }) => (kind === GOLD ? [] : [{ kind, trail }])),
    isLikely: found.some(({ suspect }) => suspect.isLikely),
  };
}
