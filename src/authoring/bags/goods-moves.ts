// Moves goods between players and bags, and keeps a row while its bag holds any.
//
// `item-holdings.ts` offers `move` to rules. A refused move changes nothing, so it ends no offer either.
import { FIRST_LEVELS, supports } from '../../base/api-level.ts';
import { type Decision, InvalidInputError, rejected } from '../../base/errors.ts';
import { addSteps, STEPS_OF } from '../../base/step-budget.ts';
import { type Bag, BAG_NOT_EMPTY, bagNumber, isBag } from '../../wire/economy/bags.ts';
import type { Restriction } from '../../wire/economy/restriction-calls.ts';
import { hasOtherShards } from '../../world/ledger/catalogue-change.ts';
import type { BagRefusal, GiveRefusal, ItemLedger } from '../../world/ledger/item-ledger.ts';
import type { Holder, Stake } from '../../world/ledger/ledger.ts';
import { runningFeaturesOf } from '../../world/log-features.ts';
import { nestedContextOf } from '../../world/nested-context.ts';
import { traitsOf } from '../../world/stock-mark.ts';
import type { CallUnderWay } from '../capability.ts';
import type { DroppedBag } from './row-bags.ts';
import type { Stacks } from '../../wire/economy/goods.ts';

/** A player's number, or a row's bag. */
export type Owner = number | Bag;
export type MoveRefusal = 'not-open' | 'untradeable' | Restriction | GiveRefusal | BagRefusal;

/** The options of `goods.move`. */
export interface MoveOptions {
  /** First withdraws the offers that the giving player has made, so that their goods can move too. */
  readonly endOffers?: boolean;
}

interface Tools {
  readonly ledger: ItemLedger;
  readonly call: CallUnderWay;
}

interface AskedMove extends MoveOptions {
  readonly from: Owner;
  readonly to: Owner;
  readonly stake: Stake | 'all';
}

export function moveGoods(tools: Tools, asked: AskedMove): MoveRefusal | undefined {
  const { ledger, call } = tools;
  mustBeMovable(tools, 'holdings.move()');
  const [giver, taker] = [ledger.owner(asked.from), ledger.owner(asked.to)];
  if (giver === undefined || taker === undefined) return 'not-open';
  const takeBack = asked.endOffers === true && !isBag(asked.from) ? endOffers(call, asked.from) : undefined;
  const isAll = asked.stake === 'all';
  const stake = asked.stake === 'all' ? allOf(ledger, giver, isBag(asked.from)) : asked.stake;
  addSteps(STEPS_OF.write + stake.items.length + (stake.stacks?.length ?? 0));
  const isMoving = giver.player !== taker.player && stake.gold + stake.items.length + (stake.stacks?.length ?? 0) > 0;
  const refusal =
    (isAll ? undefined : ledger.giveRefusal(giver, stake)) ??
    (isMoving ? leavingRefusal(tools, asked.from, stake) : undefined) ??
    (isMoving ? ledger.bagRefusal(taker, { ...stake, items: stake.items.length }) : undefined);
  if (refusal !== undefined) takeBack?.();
  else if (isMoving) ledger.hand(giver, taker, stake);
  return refusal;
}

/** Returns the holder of a player's goods or a bag's. Throws for a bag in shards that have no homes. */
export function holderIn(tools: Tools, owner: Owner): Holder | undefined {
  if (isBag(owner)) mustHaveHomes(tools);
  return tools.ledger.owner(owner);
}

/** Returns the refusal for a rule that has deleted a row, and has left goods in its bag. */
export function droppedRefusal(ledger: ItemLedger, { bag, table }: DroppedBag): Decision<never> | undefined {
  if (!ledger.isFilled(bagNumber(bag))) return undefined;
  return rejected(BAG_NOT_EMPTY, `a row of ${table} can't be deleted while its bag holds goods`);
}

/** Throws unless the rule can reach all goods of an owner. */
export function mustBeMovable(tools: Tools, method: string): void {
  mustHaveLevel(tools.call, method);
  mustHaveHomes(tools);
}

/** Older releases lack the method, and their nodes would decide the rule differently. */
export function mustHaveLevel({ author }: CallUnderWay, method: string): void {
  if (author === undefined || supports(author, 'bags')) return;
  throw new InvalidInputError(`${method} needs a newer API level: write { apiLevel: ${FIRST_LEVELS.bags} } in world()`);
}

/** Returns all goods that aren't set aside, with equipment. */
export function allOf(
  ledger: ItemLedger,
  { player, gold }: Holder,
  hasUntradeable: boolean,
): Stake & { readonly stacks: Stacks } {
  const mayLeave = (kind: string): boolean => hasUntradeable || !ledger.catalogue.isUntradeable(kind);
  const items = ledger.rows.itemsOf(player).filter(({ kind, lockedIn }) => lockedIn === 0 && mayLeave(kind));
  const stacks = ledger.stacks.of(player).filter(({ kind, count }) => count > 0 && mayLeave(kind));
  return { gold: gold.balance, items: items.map(({ id }) => id), stacks };
}

function leavingRefusal({ ledger, call }: Tools, from: Owner, stake: Stake): MoveRefusal | undefined {
  const restriction = call.heedsOwners ? call.restrictionOf(isBag(from) ? bagNumber(from) : from) : undefined;
  return restriction ?? (isBag(from) ? undefined : ledger.tradeRefusal(stake));
}

/** Returns the function that opens the offers again. */
function endOffers(call: CallUnderWay, player: number): () => void {
  const takeBack = nestedContextOf(call.entry).mark();
  for (const { feature, state } of runningFeaturesOf(call))
    traitsOf(feature).withdrawOffers?.(state, player, call.entry as never);
  return takeBack;
}

function mustHaveHomes({ ledger, call }: Tools): void {
  if (ledger.guard !== undefined || !hasOtherShards(runningFeaturesOf(call), call.here)) return;
  throw new InvalidInputError(
    "bags and move() need shards with homes, and this world's shards have none yet: see docs/scale/shards.md",
  );
}
