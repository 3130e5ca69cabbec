// A realm's side of a pledge: it sends the hub only what one job may take, and a copy of the player's slot to read.
//
// `shown-slots.ts` is the hub's side. A loan would leave all of a player's goods behind a cut.
// 1. The stake's goods are in one log or one letter, like a slot. The other goods and all rows stay here.
// 2. No rule uses the slot until the stake is back, or the hub is away. So a pledge usually acts like a loan.
// 3. The rows of a staked feature always wait, because the hub's rows will replace them.
// 4. A player has one pledge at most, and their slot goes nowhere meanwhile.
// 5. Goods that a feature of this home has locked are at stake only together with that feature's rows.
import { invariant } from '../../base/errors.ts';
import { DEPART } from '../../wire/accounts/travel.ts';
import { isBagNumber } from '../../wire/economy/bags.ts';
import type { GoodsOrder, LetterBody, Slot, SlotGoods, SlotStake, Work } from '../../wire/economy/home-letters.ts';
import { HOMES } from '../../wire/economy/homes.ts';
import { RESTRICTIONS } from '../../wire/economy/restriction-calls.ts';
import { isRevised } from '../core/revision.ts';
import { GOLD, STACKS } from '../goods/held-rows.ts';
import { ItemLedger } from '../ledger/item-ledger.ts';
import { claimedBy, onRecord, stockClaims } from '../ledger/locks.ts';
import { realmsIn } from '../realms/realms-feature.ts';
import { takeDeal } from './deals.ts';
import { withoutDoubles } from './doubles.ts';
import { doubt, noteRepair } from './doubts.ts';
import { firstDue, nextSerial, type Pledged } from './home-state.ts';
import { isRealmsOrder } from './kept-bags.ts';
import { post, reach } from './letters.ts';
import { waitingTimers, wakeAll } from './lines.ts';
import { noteArrival } from './online-marks.ts';
import type { Shard } from './shard.ts';
import { isEmpty, joinedGoods, NO_STAKE, stakeIn, without } from './slot-stakes.ts';
import { countSent, countTaken, putSlot, takeSlot } from './slots.ts';

/** A home checks this often whether the hub is away. */
const CHECK_MS = 1_000;
/** A stake whose rows don't fit is put again after this time. */
const UNFIT_AGAIN_MS = 5_000;
const NO_ORDER: GoodsOrder = { items: [], stacks: [] };

/** Returns whether this home's players pledge for such work. Other work changes the engine's own rows in a slot. */
export function isPledgedFor(shard: Shard, work: Work, home: number): boolean {
  const { kind, rule } = work;
  if (kind === 'timer' || kind === 'hook' || kind === 'handler' || rule === DEPART.name) return false;
  return isFarHome(shard, home) && !isRealmsOrder(shard, work);
}

function isFarHome({ here }: Shard, home: number): boolean {
  return realmsIn(here).some(({ shard, site }) => shard === home && site !== null) && isRevised(here, 'pledges');
}

/**
 * Sends a pledge along with the caller's work, if the hub has asked for one for this rule before. A hub of the previous
 * release never has. Returns `false` if the slot must be lent.
 */
export function pledgeAlong(shard: Shard, work: Work): boolean {
  if (!isPledgedFor(shard, work, shard.number)) return false;
  const features = shard.state.stakedRules.get(work.rule)?.features;
  if (features === undefined) return canPledge(shard, work.player);
  return pledge(shard, work.player, work.seed, { ...NO_STAKE, features });
}

/** Answers the hub's request for a stake. Returns `false` if the slot must be lent. */
export function grantStake(shard: Shard, { player, seed, rule, stake }: LetterBody<'stake'>): boolean {
  if (!isFarHome(shard, shard.number)) return false;
  const { stakedRules, pledged } = shard.state;
  // The rule will probably change these rows again. Staking them at once saves a round trip.
  // A restriction changes with a session, whatever the rule.
  const features = stake.features.filter((name) => name !== RESTRICTIONS);
  if (features.length > 0 || !stakedRules.has(rule)) stakedRules.put({ rule, features });
  return !pledged.has(player) && pledge(shard, player, seed, stake);
}

function canPledge(shard: Shard, player: number): boolean {
  const { pledged, wanted } = shard.state;
  if (isBagNumber(player) || pledged.has(player) || wanted.has(player) || !shard.has(player)) return false;
  if (shard.isComparing) return false;
  return shard.shards.hasHoldings(player) && waitingTimers(shard, player).length === 0;
}

function pledge(shard: Shard, player: number, seed: string, wanted: SlotStake): boolean {
  if (!canPledge(shard, player)) return false;
  const { state, ledger, nowMs, hub } = shard;
  const ticket = nextSerial(state, nowMs);
  const takeBack = shard.means.mark();
  const view = takeSlot(shard, player, ticket, shard.showing);
  takeBack();
  const features = shard.stakeable(wanted.features);
  const goods = stakeIn(without(view.goods, lockedAtHome(shard, view, features)), wanted);
  if (!isEmpty(goods)) ledger.putSlot(player, without(ledger.takeSlot(player), goods));
  const stake = { ...view, goods, parts: view.parts.filter(({ feature }) => features.includes(feature)) };
  state.pledged.insert({
    player,
    stake,
    features,
    sinceMs: nowMs,
    isFreed: false,
    isBack: false,
    dueMs: nowMs + CHECK_MS,
  });
  post(shard, hub, { kind: 'pledge', body: { seed, view, features, stake: countSent(shard, hub, stake) } });
  return true;
}

/**
 * Returns the goods that this home's features have locked, except the staked features. The hub may have judged an older
 * copy. If it got those goods, their offer could end here without them, and they would stay locked for ever.
 */
function lockedAtHome(shard: Shard, { player, goods }: Slot, features: readonly string[]): SlotGoods {
  const { ledger, here, parts } = shard;
  const unstaked = parts.filter(({ feature }) => !features.includes(feature.name));
  const claimed = (item: number): number =>
    unstaked.reduce(
      (sum, { feature, state }) => sum + onRecord(ledger, feature.goods?.rowsOf(state), { player, item }),
      claimedBy(stockClaims(ledger, here, player, item)),
    );
  const stacks = goods.stacks.flatMap(({ kind, locked }) =>
    locked > 0 && ledger instanceof ItemLedger
      ? { kind, count: 0, locked: claimed(STACKS + ledger.stacks.numberOf(kind)) }
      : [],
  );
  const items = goods.items.filter(({ id, lockedIn }) => lockedIn !== 0 && claimed(id) > 0);
  return { ...goods, gold: 0, goldLocked: goods.goldLocked && claimed(GOLD), items, worn: [], stacks };
}

/** Takes a stake that returns, with all that the rule has given. */
export function takeStakeBack(shard: Shard, origin: number, { stake: counted, order }: LetterBody<'redeem'>): void {
  const { deal } = counted;
  takeDeal(shard, origin, deal);
  const stake = countTaken(shard, origin, counted);
  const row = shard.state.pledged.get(stake.player);
  if (row?.stake.ticket === stake.ticket && !row.isBack) return redeem(shard, { ...row, stake }, order, deal !== null);
  // One of the logs has lost entries, and this home has the stake already.
  if (deal !== null) doubt(shard, deal);
}

/** The hub has lost a pledge, so its stake is again as it left. */
export function restoreStake(shard: Shard, player: number, beforeMs: number): void {
  const row = shard.state.pledged.get(player);
  if (row === undefined || row.isBack || row.sinceMs >= beforeMs) return;
  if (!isEmpty(row.stake.goods) || row.features.length > 0) noteRepair(shard, player);
  shard.state.pledged.update(player, { isBack: true, dueMs: shard.nowMs });
}

/** Ends an entry: frees the slots whose hub is away, and puts the stakes that have waited. */
export function settlePledged(shard: Shard): void {
  const { nowMs, state, hub } = shard;
  for (let row; (row = firstDue(state.pledged, nowMs)) && shard.takesStep();) {
    if (row.isBack) redeem(shard, row, NO_ORDER, true);
    else if (reach(shard, hub) !== 'away') state.pledged.update(row.player, { dueMs: nowMs + CHECK_MS });
    else {
      state.pledged.update(row.player, { isFreed: true, dueMs: null });
      wakeUsers(shard, row.player, true);
    }
  }
}

function redeem(shard: Shard, row: Pledged, order: GoodsOrder, hasChanged: boolean): void {
  const { state, nowMs } = shard;
  const { player } = row;
  invariant(!shard.isHub, 'only a home gets a stake back');
  // The player has left only if a log has lost entries.
  if (!shard.holds(player)) noteRepair(shard, player);
  const failure = shard.holds(player) ? putStake(shard, row, order) : undefined;
  if (failure !== undefined) {
    state.pledged.put({ ...row, isBack: true, dueMs: nowMs + UNFIT_AGAIN_MS });
    return shard.means.failed(HOMES, failure.cause);
  }
  state.pledged.delete(player);
  if (state.wanted.has(player)) state.wanted.update(player, { dueMs: nowMs });
  wakeUsers(shard, player, hasChanged);
}

function putStake(shard: Shard, { player, stake, features }: Pledged, order: GoodsOrder): ReturnType<typeof putSlot> {
  const takeBack = shard.means.mark();
  const staked = shard.staked(features);
  const single = withoutDoubles(shard, stake);
  const rest = takeSlot(shard, player, 0, staked).goods;
  const failure = putSlot(shard, { ...single, goods: joinedGoods(rest, single.goods, order) }, staked);
  if (failure !== undefined) takeBack();
  return failure;
}

function wakeUsers(shard: Shard, player: number, hasChanged: boolean): void {
  for (const { feature, state } of shard.owning) feature.slots?.resume?.(state, player, hasChanged);
  noteArrival(shard, player);
  wakeAll(shard, 'needing', player);
}
