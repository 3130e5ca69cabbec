// Says whom an order names, and carries it out in the economy.
//
// `goods-feature.ts` runs it within a rule, so a refusal takes all of that rule's moves back.
import { bagNumber, isBag, playerOfBag } from '../../wire/economy/bags.ts';
import type { ItemLedger } from '../../world/ledger/item-ledger.ts';
import { holderIn, isGift, type Owner } from '../goods/goods-moves.ts';
import type { CallUnderWay } from '../core/capability.ts';
import type { ItemHoldings } from '../goods/item-holdings.ts';
import type { OrderedWork } from './order-types.ts';

export interface OrderTools {
  readonly goods: ItemHoldings;
  readonly ledger: ItemLedger;
  readonly call: CallUnderWay;
}

/** Returns the reason of a refusal. */
export function carryOut(work: OrderedWork, tools: OrderTools): string | undefined {
  const { goods, ledger } = tools;
  if (work.kind === 'move') return goods.move(work.from, work.to, work.stake, work);
  if (work.kind === 'give') return goods.give(work.to, work.given, work.options);
  if (work.kind === 'take') return goods.take(work.from, work.stake, work);
  const holder = holderIn(tools, work.to);
  if (holder === undefined) return 'not-open';
  return ledger.bagRefusal(holder, work) ?? void ledger.move(ledger.mint, holder.gold, work.gold);
}

export function ownersIn(work: OrderedWork): readonly Owner[] {
  return work.kind === 'move' ? [work.from, work.to] : [work.kind === 'take' ? work.from : work.to];
}

export function bagsNamedBy(work: OrderedWork): readonly number[] {
  return [...new Set(ownersIn(work).filter(isBag).map(bagNumber))];
}

export function playersNamedBy(work: OrderedWork): readonly number[] {
  return namesPlayer(work)
    ? ownersIn(work).flatMap((owner) => (isBag(owner) ? (playerOfBag(owner) ?? []) : owner))
    : [];
}

/** Goods that leave a player's own bag are that player's gift, which only the economy can judge. */
export function namesPlayer(work: OrderedWork): boolean {
  return !ownersIn(work).every(isBag) || (work.kind === 'move' && isGift(work));
}
