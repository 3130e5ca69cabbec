// Lets a rule free or pass on only the goods that are its feature's to free, and takes them off the record.
//
// `free` and `pass` of `holdings` call it before they move anything.
// 1. No studio's rule can free what a stock feature has locked.
// 2. It can't free what another of the studio's features has on record, unless it lists that feature.
// 3. Any rule can free goods that no feature claims. Code of 0.1.0 has locked goods without a record.
import { InvalidInputError } from '../../base/errors.ts';
import { NO_STACKS } from '../../wire/economy/goods.ts';
import { GOLD, type HeldTable, isAmount, STACKS } from '../../world/goods/held-rows.ts';
import { ItemLedger } from '../../world/ledger/item-ledger.ts';
import type { Ledger, Stake } from '../../world/ledger/ledger.ts';
import { type Claim, claimedBy, onRecord, stockClaims } from '../../world/ledger/locks.ts';
import { runningFeaturesOf } from '../../world/core/log-features.ts';
import type { CallUnderWay } from '../core/capability.ts';
import { lockedAmount, noteFreed } from './held-record.ts';
import { reach } from '../../world/findings/rule-reach.ts';
import { GOODS } from '../../wire/economy/orders.ts';

export interface Unlocking {
  readonly ledger: Ledger;
  readonly call: CallUnderWay;
  /** The record of the rule's own feature. */
  readonly held: HeldTable | undefined;
}

/** A player's gold, one item or one stack. `item` names it as the column of `HeldRow` does. */
interface Wanted {
  readonly player: number;
  readonly item: number;
  readonly amount: number;
  /** Names it for messages. */
  readonly text: string;
}

interface RecordedClaim extends Claim {
  readonly rows: HeldTable;
  /** The rule's feature lists this one among its parts. */
  readonly isListed: boolean;
}

/** Reports that the rule uses its feature's record. Unless that lies in the slots, only the hub has it. */
export function needRecord({ ledger, call, held }: Unlocking): void {
  // The costs of a realm travel in slots, with their record.
  if (ledger.guard?.isKeeper === true && call.author?.feature === GOODS) return;
  if (held?.plan.isInSlots !== true) (reach.realm ?? ledger.guard)?.needsHub('goods that are set aside');
}

/** Throws if the goods are another feature's. They must be locked. */
export function mustOwnLocks(unlocking: Unlocking, player: number, stake: Stake): void {
  const { ledger, call, held } = unlocking;
  if (call.author === undefined) return;
  for (const wanted of wantedIn(ledger, player, stake)) {
    const { item, amount, text } = wanted;
    if (held?.plan.isInSlots === true) {
      if (onRecord(ledger, held, wanted) >= amount) continue;
      // Only the hub knows the claims of all features.
      (reach.realm ?? ledger.guard)?.needsHub('goods that another feature has set aside');
    }
    const locked = isAmount(wanted) ? lockedAmount(ledger, wanted) : 1;
    const others = recordedClaims(unlocking, wanted);
    const own = onRecord(ledger, held, wanted) + claimedBy(others.filter(({ isListed }) => isListed));
    // A record may name more than is locked, if older code has freed its goods. That must not block other records.
    const foreign = own >= amount ? [] : others.filter(({ isListed }) => !isListed);
    const claims = [...stockClaims(ledger, call.here, player, item), ...foreign];
    if (amount <= locked - claimedBy(claims)) continue;
    const owners = claims.map(({ feature }) => `"${feature}"`).join(' and ');
    const advice = foreign.length === 0 ? '' : ', or list the other feature among its parts';
    throw new InvalidInputError(
      `"${call.author.feature}" can't free or pass ${text} of player ${player}, because the lock belongs to ${owners}: ` +
        `free only what this feature has set aside with hold()${advice}`,
    );
  }
}

/** Takes goods off the feature's own record, and then off those of the features that it lists. They must still be locked. */
export function takeOffRecords(unlocking: Unlocking, player: number, stake: Stake): void {
  const { ledger, call, held } = unlocking;
  if (call.author === undefined) return;
  for (const wanted of wantedIn(ledger, player, stake)) {
    const own = onRecord(ledger, held, wanted);
    let rest = wanted.amount;
    for (const { rows, amount, isListed } of recordedClaims(unlocking, wanted)) {
      const taken = isListed ? Math.min(amount, rest - own) : 0;
      if (taken <= 0) continue;
      noteFreed(rows, wanted, taken);
      rest -= taken;
    }
    if (held !== undefined) noteFreed(held, wanted, rest);
  }
}

function wantedIn(ledger: Ledger, player: number, { gold, items, stacks = NO_STACKS }: Stake): readonly Wanted[] {
  const numberOf = (kind: string): number => (ledger instanceof ItemLedger ? ledger.stacks.numberOf(kind) : 0);
  return [
    ...(gold === 0 ? [] : [{ player, item: GOLD, amount: gold, text: `${gold} gold` }]),
    ...items.map((item) => ({ player, item, amount: 1, text: `item ${item}` })),
    ...stacks.map(({ kind, count }) => ({
      player,
      item: STACKS + numberOf(kind),
      amount: count,
      text: `${count} of "${kind}"`,
    })),
  ];
}

/** Returns the claims of the studio's other features. */
function recordedClaims({ ledger, call, held }: Unlocking, wanted: Wanted): readonly RecordedClaim[] {
  const { author } = call;
  if (author === undefined) return [];
  const parts = runningFeaturesOf(call);
  const listed = parts.find(({ feature }) => feature.name === author.feature)?.feature.needs ?? [];
  return parts.flatMap(({ feature, state }) => {
    const rows = feature.goods?.rowsOf(state);
    const amount = rows === held ? 0 : onRecord(ledger, rows, wanted);
    return rows === undefined || amount === 0
      ? []
      : [{ feature: feature.name, amount, rows, isListed: listed.includes(feature.name) }];
  });
}
