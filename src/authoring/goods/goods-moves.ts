// Moves goods between players and bags, and keeps a row while its bag holds any.
//
// `item-holdings.ts` offers `move` to rules. A refused move changes nothing, so it ends no offer either.
import { type Decision, InvalidInputError, rejected } from '../../base/errors.ts';
import { addSteps, STEPS_OF } from '../../base/step-budget.ts';
import { type Bag, BAG_NOT_EMPTY, bagNumber, isBag, playerOfBag } from '../../wire/economy/bags.ts';
import type { Restriction } from '../../wire/economy/restriction-calls.ts';
import { hasOtherShards } from '../../world/ledger/catalogue-change.ts';
import type { BagRefusal, GiveRefusal, ItemLedger } from '../../world/ledger/item-ledger.ts';
import type { Holder, Stake } from '../../world/ledger/ledger.ts';
import { stillLocked } from '../../world/ledger/locks.ts';
import type { Lock } from '../../world/goods/stake.ts';
import type { Surroundings } from '../../world/core/feature.ts';
import { isRevised } from '../../world/core/revision.ts';
import { runningFeaturesOf } from '../../world/core/log-features.ts';
import { nestedContextOf } from '../../world/core/nested-context.ts';
import { traitsOf } from '../../world/core/stock-mark.ts';
import { tradeLimitsOf } from '../../world/ledger/trade-limits.ts';
import { ALL_OFFERS, endStudioHolds } from './studio-holds.ts';
import type { CallUnderWay, DroppedBag } from '../core/capability.ts';
import type { Stacks } from '../../wire/economy/goods.ts';
import { reach } from '../../world/findings/rule-reach.ts';

/** A player's number, or a row's bag. */
export type Owner = number | Bag;
export type MoveRefusal = 'not-open' | 'untradeable' | Restriction | GiveRefusal | BagRefusal;

/** The options of `goods.move` and `goods.take`. */
export interface MoveOptions {
  /**
   * The stake `'all'` first ends a player's trade offers, unclaimed letters, lots and bids, and runs your `.endOffers`
   * rules. It can overfill the receiver. `false` leaves the offers open, and keeps to the receiver's size. With another
   * stake, `'all'` ends the offers too, and `true` ends only trade offers.
   */
  readonly endOffers?: boolean | 'all';
}

interface Tools {
  readonly ledger: ItemLedger;
  readonly call: CallUnderWay;
}

interface Taking extends MoveOptions {
  readonly from: Owner;
  /** It's `null` if the goods are destroyed. */
  readonly to: Owner | null;
  readonly stake: object | 'all';
}

interface AskedMove extends Taking {
  readonly to: Owner;
  readonly stake: Stake | 'all';
}

/** A feature has this method if it holds goods that no rule can free yet. If they come back, it sends them to `to`. */
export interface ForfeitsHolds<State = unknown> {
  '~forfeit'?(state: State, player: number, to: Owner | null): void;
}

/** `followsAll` is for goods that escaped a player's `'all'`. They ignore the receiver's size. */
export function moveGoods(tools: Tools, asked: AskedMove, followsAll: boolean = false): MoveRefusal | undefined {
  const { ledger } = tools;
  mustHaveHomes(tools);
  const [giver, taker] = [ledger.owner(asked.from), ledger.owner(asked.to)];
  if (giver === undefined || taker === undefined) return 'not-open';
  const takeBack = endOffers(tools, asked);
  const isAll = asked.stake === 'all';
  const stake = asked.stake === 'all' ? allOf(ledger, giver, !isGift(asked)) : asked.stake;
  addSteps(STEPS_OF.write + stake.items.length + (stake.stacks?.length ?? 0));
  const isMoving = giver.player !== taker.player && stake.gold + stake.items.length + (stake.stacks?.length ?? 0) > 0;
  const size = followsAll || mayOverfill(tools, asked, taker) ? Infinity : ledger.sizeOf(taker);
  const refusal =
    (isAll ? undefined : ledger.giveRefusal(giver, stake)) ??
    (isMoving ? leavingRefusal(tools, asked, stake) : undefined) ??
    (isMoving ? ledger.bagRefusal(taker, { ...stake, items: stake.items.length }, {}, size) : undefined);
  if (refusal !== undefined) takeBack?.();
  else if (isMoving) {
    const [from = giver.player, to = taker.player] = [playerOf(asked.from), playerOf(asked.to)];
    ledger.countAs({ from, to }, () => ledger.hand(giver, taker, stake));
  }
  return refusal;
}

/**
 * A player must not save goods from `'all'` by having too many. A full receiver refuses only their own command, or a
 * "store all" could fill one chest without end.
 */
function mayOverfill({ ledger, call }: Tools, asked: AskedMove, taker: Holder): boolean {
  if (!forfeitsAll(asked, call.here)) return false;
  return call.askingPlayer !== asked.from || ledger.placesOf(taker.player) < ledger.sizeOf(taker);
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

/** Lists the numbers whose restrictions apply to an owner's goods. A hold on a player covers their own bags. */
export function restrictedAs(owner: Owner): readonly number[] {
  return isBag(owner) ? [bagNumber(owner), playerOfBag(owner) ?? []].flat() : [owner];
}

/** Returns `undefined` for a shared bag. */
function playerOf(owner: Owner): number | undefined {
  return isBag(owner) ? playerOfBag(owner) : owner;
}

/** Returns whether a player parts with the goods. Those in their own bags are still theirs. */
export function isGift({ from, to }: Pick<AskedMove, 'from' | 'to'>): boolean {
  return playerOf(from) !== undefined && (from === to || playerOf(from) !== playerOf(to));
}

function leavingRefusal({ ledger, call }: Tools, asked: AskedMove, stake: Stake): MoveRefusal | undefined {
  const restrictions = call.heedsOwners ? restrictedAs(asked.from).map((each) => call.restrictionOf(each)) : [];
  if (!isGift(asked)) return restrictions.find((each) => each === 'goods-held');
  return restrictions.find((each) => each !== undefined) ?? ledger.tradeRefusal(stake);
}

/** Returns which offers a move ends. A player must not save goods from `'all'` by setting them aside. */
export function offersEndedBy(taking: Omit<Taking, 'to'>, here: Surroundings): boolean | 'all' {
  return forfeitsAll(taking, here) ? 'all' : (taking.endOffers ?? false);
}

/** Whether a player loses all their goods, as in a death. */
function forfeitsAll({ from, stake, endOffers: asked }: Omit<Taking, 'to'>, here: Surroundings): boolean {
  return stake === 'all' && asked !== false && !isBag(from) && isRevised(here, 'all-goods-count');
}

/** Ends the offers that a move reaches. Returns the function that opens them again. */
export function endOffers(tools: Tools, taking: Taking): (() => void) | undefined {
  const ended = offersEndedBy(taking, tools.call.here);
  const [player, isAll] = [taking.from, ended === 'all'];
  if (isBag(player) || !(isAll || ended === true)) return undefined;
  mustHaveHomes(tools);
  const { ledger, call } = tools;
  const [holder, takeBack] = [ledger.holder(player) as Holder, nestedContextOf(call.entry).mark()];
  // A realm's shard asks afterwards whether the hub's features hold anything (`studio-holds.ts`).
  if (isAll) (reach.realm ?? (ledger.guard?.isKeeper ? undefined : ledger.guard))?.needsHub(ALL_OFFERS);
  const endsBids = isAll && tradeLimitsOf(call.here) !== null;
  const asked = { player: holder.player, isAll, endsBids, tell: call.entry.tell };
  const locks = runningFeaturesOf(call).flatMap(
    ({ feature, state }) => traitsOf(feature).withdraw?.(state, asked) ?? [],
  );
  for (const lock of locks) unlock(tools, lock.owner ?? player, lock);
  if (isAll && taking.stake === 'all') {
    for (const { feature, state } of runningFeaturesOf(call))
      (feature as ForfeitsHolds)['~forfeit']?.(state, player, taking.to);
  }
  try {
    if (isAll) endStudioHolds(ledger, call, player);
  } catch (cause) {
    // The rule may catch this and go on.
    takeBack();
    throw cause;
  }
  return takeBack;
}

function unlock({ ledger, call }: Tools, player: number, lock: Lock): void {
  const holder = ledger.holder(player);
  // Another shard has the player, so this run will be undone.
  if (holder === undefined) return;
  const { gold, items, stacks } = stillLocked(lock, player, call.here);
  ledger.move(holder.goldLocked, holder.gold, gold);
  for (const id of items) ledger.lock(id, 0);
  ledger.stacks.unlock(player, stacks);
}

/** Throws unless the rule can reach all goods of an owner. */
export function mustHaveHomes({ ledger, call }: Tools): void {
  if (ledger.guard !== undefined || !hasOtherShards(runningFeaturesOf(call), call.here)) return;
  throw new InvalidInputError(
    "bags and move() need shards with homes, and this world's shards have none yet: see docs/reference/older-shards.md",
  );
}
