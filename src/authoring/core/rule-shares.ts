// Holds a rule to its player's shares of the log's storage and of crowded queues.
//
// `entry.ts` calls it for each rule that has succeeded and taken something.
// 1. A command beyond its player's share is refused if it adds rows or sends anything. One that frees storage passes.
// 2. A timer that adds rows far beyond its player's share is refused, and runs again later. An event is never refused.
// 3. The players who caused a rule without a player pay for its lasting rows, by a bill.
// 4. While a heap is full, the first two hold for all players and timers. So events soon stop coming too.
import { InvalidInputError } from '../../base/errors.ts';
import type { EntryContext } from '../../world/core/feature.ts';
import { billFor, billSent, type EntryShares, sharesOf } from '../../world/core/share-service.ts';
import type { Source } from '../../world/tables/recent-senders.ts';
import { FOLLOWING_BYTES_MAX, ruleUse } from '../../world/tables/rule-use.ts';
import type { RuleAuthor } from './capability.ts';

/** Says who pays for a rule that has no caller. */
export type Payer =
  | { readonly kind: 'report' | 'timer' | 'turn'; readonly player: number }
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
): 'storage' | 'full' | 'places' | undefined {
  const { entry, payer } = call;
  const [bytes, places] = [ruleUse.bytes - before.bytes, ruleUse.crowdedPlaces - before.crowdedPlaces];
  const isOverfull = bytes > 0 && ruleUse.overfullWrites > before.overfullWrites;
  const mayGrow = bytes > 0 || (bytes === 0 && ruleUse.places > before.places && author !== undefined);
  // An outer rule must not pay for it again.
  Object.assign(ruleUse, before);
  const shares = sharesOf(entry.here);
  if (shares === undefined) return undefined;
  const spent = shares.spent();
  const player = playerOf(call, bytes > 0 && spent.isBilling);
  if (hasCaller === true && player > 0) {
    if (mayGrow && spent.isFull) return 'full';
    if (isOverfull || (mayGrow && spent.storage.has(player))) return 'storage';
    if (places > 0 && spent.places.has(player)) return 'places';
  } else if (isOverfull) {
    throw new InvalidInputError(
      `${at} gives a player over ${FOLLOWING_BYTES_MAX / 1e6} MB of rows in one table, which is too much to follow them to another log: delete their old rows`,
    );
  } else if (mayGrow && (payer?.kind === 'timer' || payer?.kind === 'turn')) {
    if (spent.isFull && author !== undefined) return 'full';
    if (spent.timers.has(player)) return 'storage';
  }
  // A new row may start a timer.
  const causes = bytes > 0 && author !== undefined ? [...(call.causes ?? []), author.feature] : call.causes;
  if (player > 0) {
    if (bytes !== 0 || places > 0 || causes !== undefined) shares.took({ player, bytes, places, causes });
    return undefined;
  }
  const source = sourceOf(call, author);
  if (source !== undefined && causes !== undefined) shares.took({ source, causes });
  if (source !== undefined && bytes > 0 && spent.isBilling) sendBill(shares, entry, source, bytes);
  else if (bytes !== 0) shares.took({ player: 0, bytes, places: 0 });
  return undefined;
}

/** Returns the player whose command, request, order, log-in or timer has caused the rule, or 0. */
export function actorOf({ entry, payer }: ChargedCall): number {
  if (payer === undefined) return entry.player ?? 0;
  return payer.kind === 'event' || payer.kind === 'turn' ? 0 : payer.player;
}

/** Returns the player who pays for the rule at once, or 0. */
function playerOf(call: ChargedCall, isLasting: boolean): number {
  // A creature's row may name its prey, so that player pays only for rows that nobody deletes again.
  return call.payer?.kind === 'turn' && isLasting ? call.payer.player : actorOf(call);
}

function sourceOf({ entry, payer }: ChargedCall, author: RuleAuthor | undefined): Source | undefined {
  if (payer === undefined) return undefined;
  if (payer.kind !== 'event') return { log: 0, cause: author?.feature ?? '' };
  return { log: payer.sentBy === entry.here.number ? 0 : payer.sentBy, cause: payer.name };
}

function sendBill(shares: EntryShares, { order, emit }: EntryContext, { log, cause }: Source, bytes: number): void {
  const bill = billFor(cause, bytes, order);
  if (bill === undefined) return;
  if (log === 0) shares.took(bill);
  else emit(billSent, bill, { to: log, keep: 'latest' });
}
