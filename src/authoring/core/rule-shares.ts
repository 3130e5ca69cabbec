// Holds a rule to its player's shares of the log's storage and of crowded queues.
//
// `entry.ts` calls it for each rule that has succeeded and taken something.
// 1. A command beyond its player's share is refused if it adds rows or sends anything. One that frees storage passes.
// 2. A timer that adds rows far beyond its player's share is refused, and runs again later. An event is never refused.
// 3. The players who caused a rule without a player pay for its lasting rows, by a bill.
import { InvalidInputError } from '../../base/errors.ts';
import type { EntryContext } from '../../world/core/feature.ts';
import { billFor, billSent, type EntryShares, sharesOf } from '../../world/core/share-service.ts';
import { FOLLOWING_BYTES_MAX, ruleUse } from '../../world/tables/rule-use.ts';
import type { RuleAuthor } from './capability.ts';

/** Says who pays for a rule that has no caller. */
export type Payer =
  | { readonly kind: 'report' | 'timer'; readonly player: number }
  | { readonly kind: 'event'; readonly name: string; readonly sentBy: number };

interface ChargedCall {
  readonly entry: EntryContext & { readonly player?: number };
  readonly payer: Payer | undefined;
  /** Names the events that the rule has caused. */
  readonly causes: readonly string[] | undefined;
}

interface ChargedRule {
  readonly at: string;
  readonly hasCaller?: boolean | undefined;
  /** Only a studio's rule has one. */
  readonly author?: RuleAuthor | undefined;
}

/**
 * Charges what the rule has taken since `ruleUse` was `before`. Returns the share that refuses it instead.
 * Throws if a rule that isn't a player's command gives a player more rows than can follow them.
 */
export function chargeRule(
  call: ChargedCall,
  { at, hasCaller, author }: ChargedRule,
  before: typeof ruleUse,
): 'storage' | 'places' | undefined {
  const { entry, payer } = call;
  const [bytes, places] = [ruleUse.bytes - before.bytes, ruleUse.crowdedPlaces - before.crowdedPlaces];
  const isOverfull = bytes > 0 && ruleUse.overfullWrites > before.overfullWrites;
  const mayGrow = bytes > 0 || (bytes === 0 && ruleUse.places > before.places && author !== undefined);
  // An outer rule must not pay for it again.
  Object.assign(ruleUse, before);
  const shares = sharesOf(entry.here);
  if (shares === undefined) return undefined;
  const player = payer === undefined ? (entry.player ?? 0) : payer.kind === 'event' ? 0 : payer.player;
  const spent = shares.spent();
  if (hasCaller === true && player > 0) {
    if (isOverfull || (mayGrow && spent.storage.has(player))) return 'storage';
    if (places > 0 && spent.places.has(player)) return 'places';
  } else if (isOverfull) {
    throw new InvalidInputError(
      `${at} gives a player over ${FOLLOWING_BYTES_MAX / 1e6} MB of rows in one table, which is too much to follow them to another log: delete their old rows`,
    );
  } else if (payer?.kind === 'timer' && mayGrow && spent.timers.has(player)) return 'storage';
  if (player > 0) {
    // A new row may start a timer.
    const causes = bytes > 0 && author !== undefined ? [...(call.causes ?? []), author.feature] : call.causes;
    if (bytes !== 0 || places > 0 || causes !== undefined) shares.took({ player, bytes, places, causes });
  } else if (bytes > 0 && spent.isBilling && payer !== undefined) {
    const { name, sentBy } =
      payer.kind === 'event' ? payer : { name: author?.feature ?? '', sentBy: entry.here.number };
    sendBill(shares, entry, { name, sentBy, bytes });
  } else if (bytes !== 0) shares.took({ player: 0, bytes, places: 0 });
  return undefined;
}

function sendBill(
  shares: EntryShares,
  { here, order, emit }: EntryContext,
  { name, sentBy, bytes }: { readonly name: string; readonly sentBy: number; readonly bytes: number },
): void {
  const bill = billFor(name, bytes, order);
  if (bill === undefined) return;
  if (sentBy === here.number) shares.took(bill);
  else emit(billSent, bill, { to: sentBy, keep: 'latest' });
}
