// Names the causes of moves that no call made, and says which causes took goods on purpose. It's pure.
//
// `stock/purchases` writes these names into the audit log. Histories and charts turn them into words.
// Audit files keep the names, so they must stay.
import type { MoveSource } from './audit-log.ts';

export const PURCHASE_CAUSES = {
  delivery: 'purchases.delivery',
  refund: 'purchases.refund',
  chargeback: 'purchases.chargeback',
  debt: 'purchases.debt',
} as const;

const WORDS: ReadonlyMap<string, string> = new Map([
  [PURCHASE_CAUSES.delivery, 'a purchase'],
  [PURCHASE_CAUSES.refund, 'a refund'],
  [PURCHASE_CAUSES.chargeback, 'a chargeback'],
  [PURCHASE_CAUSES.debt, 'a debt from a refund or a chargeback'],
  ['seasons.unpaid.at', "a season's prize"],
  ['auctions.lots.endsAtMs', 'the end of an auction'],
  ['mail.letters.endsAtMs', 'the end of an unclaimed letter'],
]);

const TAKINGS: readonly string[] = [
  PURCHASE_CAUSES.refund,
  PURCHASE_CAUSES.chargeback,
  PURCHASE_CAUSES.debt,
  'holdings.take',
  'undo.take',
];

/** Returns the plain words for a stock feature's timer, or `undefined` for any other cause. */
export function causeWords(call: string): string | undefined {
  return WORDS.get(call);
}

/** Returns whether the world or its staff took these goods on purpose, so that the player hasn't lost them. */
export function isTaking({ call }: Pick<MoveSource, 'call'>): boolean {
  return TAKINGS.includes(call);
}

/** A timer has no command, so a purchase's order stands in `commandId`. The archive then keeps it too. */
export function orderMark(order: number): string {
  return `#${order}`;
}

export function orderIn({ commandId }: Pick<MoveSource, 'commandId'>): number | undefined {
  return /^#\d+$/.test(commandId) ? Number(commandId.slice(1)) : undefined;
}
