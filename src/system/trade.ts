// Trade: players give goods, or make offers in which both sides move atomically.
//
// Players call it. Guarantee: linearizable. Every call is one command on the ledger of `holdings`. So one side never
// gives without the other, and no lock can be lost. Both sides are in one log, so it needs no saga.
// 1. A command checks everything before it moves anything, so a rejection changes nothing.
// 2. Offered goods are locked (gold moved aside, items marked) until the offer is settled. It's settled when it's
//    accepted, withdrawn by either side, or expired by the log's time.
// This feature is written by hand, because most of an economy's commands are trades. With several shards, each command
// also names the player or offer that it's routed to. `catalogue-trade.ts` runs the same rules with other `Terms`.
import { amountWithin } from '../base/reached-limits.ts';
import type { ByteReader } from '../base/bytes.ts';
import { CorruptionError, type Decision, done, invariant, rejected } from '../base/errors.ts';
import { playerId } from '../base/id.ts';
import type { Loading } from '../base/slices.ts';
import { type Shape, shape } from '../wire/calls/call-shape.ts';
import { GOLD_MAX, OPEN_OFFERS_MAX, TRADE_ITEMS_MAX } from '../wire/calls/calls.ts';
import { column, type Columns, schemaOf, t } from '../wire/columns.ts';
import type { Stacks } from '../wire/economy/goods.ts';
import type { PersonalRow } from '../wire/personal.ts';
import { type Infer, integer, list, nothing, type Schema } from '../wire/schema.ts';
import {
  command,
  type CommandContext,
  type EntryContext,
  type Feature,
  type NeededStates,
  query,
  type QueryContext,
  type Surroundings,
  type Tell,
  travelling,
} from '../world/core/feature.ts';
import { isIdle, vouched } from '../world/core/idle-promise.ts';
import { createTable } from '../world/tables/of-tables.ts';
import type { Table } from '../world/tables/table.ts';
import type { UndoLog } from '../world/tables/undo-log.ts';
import {
  type Holder,
  type Ledger,
  ledgerOf,
  type RoomRefusal,
  roomRefusals,
  type Stake,
  type StakeRefusal,
  stakeRefusals,
} from '../world/ledger/ledger.ts';
import { isIntact, stillLocked } from '../world/ledger/locks.ts';
import type { Lock } from '../world/goods/stake.ts';
import { forgetOffer, isHere, offerSlots } from './offer-slots.ts';
import type { Guests, Withdrawal } from '../world/hooks/stock-traits.ts';
import { isGone } from '../world/core/player-status.ts';
import { isRevised } from '../world/core/revision.ts';
import { fairlyListed } from './sender-shares.ts';
import { dealRefusal, hadUsedShare, hasUsedShare, tradeLimitsOf } from '../world/ledger/trade-limits.ts';

/** An offer stays open this long, by the log's time. */
export const OFFER_OPEN_MS = 60_000;
/** A large batch of expired offers is settled over several commands. None can be accepted meanwhile. */
const EXPIRED_PER_COMMAND_MAX = 256;

export interface Trade {
  readonly ledger: Ledger;
  /** All offers stay open equally long, so the oldest expires next. Their goods are locked in the ledger. */
  readonly offers: Table<KeptOffer, number>;
  readonly terms: Terms;
}

/** The parts of the rules that depend on whether the world has a catalogue. */
export interface Terms {
  stakeRefusal(holder: Holder, stake: Stake): StakeRefusal | undefined;
  /** Returns why a holder has no room for `comes` once `goes` has left, if they have none. */
  roomRefusal(holder: Holder, comes: Stake, goes: Stake): RoomRefusal | undefined;
  readonly stacks?: StackMoves;
  /** Adds to a gift what its recipient sees besides gold and item IDs. */
  showGift?(received: TradePushes['received'], stake: Stake): TradePushes['received'];
  /** Returns an offer as players see it. */
  showOffer?(offer: KeptOffer): Offer;
}

interface StackMoves {
  give(from: number, to: number, stacks: Stacks | undefined): void;
  pass(from: number, to: number, stacks: Stacks | undefined): void;
  lock(player: number, stacks: Stacks | undefined): void;
  unlock(player: number, stacks: Stacks | undefined): void;
}

export type KeptOffer = Offer & { readonly give: Stake; readonly want: Stake };

/** These pushes go to the player who didn't make the call. */
export interface TradePushes {
  readonly received: { readonly from: number; readonly gold: number; readonly items: readonly number[] };
  readonly offered: Offer;
  /** Both players get this push when an offer expires. */
  readonly settled: OfferNumber & { readonly result: 'accepted' | 'withdrawn' | 'expired' };
}

const NOTHING: Stake = { gold: 0, items: [] };
const partnerRefusals = ['not-open', 'no-such-player', 'same-player', 'nothing-given'] as const;
const gold = t.int(0, GOLD_MAX);
const stake = { gold, items: t.items(TRADE_ITEMS_MAX) };
const number = { offer: t.int(1) };
const sides = { to: t.player, give: t.object(stake), want: t.object(stake) };
const offer = schemaOf({ ...number, from: t.player, ...sides, expiresAtMs: t.int });

/** These shapes define each call's arguments, result and rejections. */
export const give = shape(schemaOf({ to: t.player, ...stake }), schemaOf({ gold }), [
  ...partnerRefusals,
  ...stakeRefusals,
  ...roomRefusals,
]);
/** The offered goods are locked until the offer is settled. An offer may ask for nothing in return. */
export const makeOffer = shape(schemaOf(sides), schemaOf(number), [
  ...partnerRefusals,
  ...stakeRefusals,
  'too-many-offers',
]);
/** Rejections about a stake refer to the accepting player. Both sides must have room. */
export const acceptOffer = shape(schemaOf(number), schemaOf({ gold }), [
  'no-such-offer',
  'not-for-you',
  ...stakeRefusals,
  ...roomRefusals,
]);
/** Either the sender or the recipient can withdraw an offer. */
export const withdrawOffer = shape(schemaOf(number), nothing, ['no-such-offer', 'not-for-you']);
/** Lists the offers that the player made, then those made to them, each oldest first. */
export const myOffers = shape(nothing, list(offer, 2 * OPEN_OFFERS_MAX), []);

export type Gift = Infer<typeof give.args>;
export type GoldLeft = Infer<typeof give.value>;
export type Offer = Infer<typeof offer>;
export type OfferNumber = Infer<typeof makeOffer.value>;

/** A rule handles a call of this shape. */
type Rule<Call> =
  Call extends Shape<infer Args, infer Value, infer Refusal>
    ? (state: Trade, args: Args, context: CommandContext) => Decision<Value, Refusal>
    : never;

export const applyGive: Rule<typeof give> = ({ ledger, terms }, stake: Gift & Stake, context) => {
  const { player, order, nowMs: now, tell, here } = context;
  const { to, gold, items } = stake;
  const partners = partnersOf(ledger, player, to, stake);
  if (typeof partners === 'string') return rejected(partners);
  if (isGone(here, to)) return rejected('no-such-player');
  const { giver, taker } = partners;
  const refusal = terms.stakeRefusal(giver, stake) ?? terms.roomRefusal(taker, stake, NOTHING);
  if (refusal !== undefined) return rejected(refusal);
  const closed = dealRefusal('trade.give', { from: player, to, give: stake }, { player, order, now, here });
  if (closed !== undefined) return closed;
  terms.stacks?.give(player, to, stake.stacks);
  ledger.move(giver.gold, taker.gold, gold);
  for (const id of items) ledger.pass(id, taker);
  const received: TradePushes['received'] = { from: player, gold, items };
  tell(taker.player, 'trade.received', terms.showGift?.(received, stake) ?? received);
  return done(goldLeft(ledger.goldOf(giver)));
};

export const applyOffer: Rule<typeof makeOffer> = ({ ledger, offers, terms }, { to, give: stake, want }, context) => {
  const { player, order, nowMs, tell, here } = context;
  const partners = partnersOf(ledger, player, to, stake);
  if (typeof partners === 'string') return rejected(partners);
  if (isGone(here, to)) return rejected('no-such-player');
  const { giver, taker } = partners;
  const refusal = terms.stakeRefusal(giver, stake);
  if (refusal !== undefined) return rejected(refusal);
  const hasShares = isRevised(here, 'sender-shares');
  const isFull = !hasShares && offers.count('to', to) >= OPEN_OFFERS_MAX;
  const isShut = hasShares
    ? hasUsedShare(offers.by('from', player), { to, max: OPEN_OFFERS_MAX }, here)
    : offers.count('from', player) >= OPEN_OFFERS_MAX ||
      (tradeLimitsOf(here) === null ? isFull : hadUsedShare(player, offers.by('to', to), OPEN_OFFERS_MAX));
  if (isShut) return rejected('too-many-offers');
  const offer: KeptOffer = { offer: order, from: player, to, give: stake, want, expiresAtMs: nowMs + OFFER_OPEN_MS };
  const closed = dealRefusal('trade.offer', offer, { player, order, now: nowMs, here });
  if (closed !== undefined) return closed;
  if (isFull) makeRoom({ ledger, offers, terms }, to, context);
  ledger.move(giver.gold, giver.goldLocked, stake.gold);
  for (const id of stake.items) ledger.lock(id, order);
  terms.stacks?.lock(player, offer.give.stacks);
  offers.insert(offer);
  tell(taker.player, 'trade.offered', terms.showOffer?.(offer) ?? offer);
  return done({ offer: order });
};

export const applyAccept: Rule<typeof acceptOffer> = ({ ledger, offers, terms }, { offer: number }, context) => {
  const { player, order, nowMs, tell, here } = context;
  const offer = openOffer({ ledger, offers }, number, { player, nowMs });
  if (offer === undefined) return rejected('no-such-offer');
  if (offer.to !== player) return rejected('not-for-you');
  if (!isIntact(lockOf(offer), offer.from, here)) return rejected('no-such-offer', 'its goods are no longer set aside');
  const giver = holderOf(ledger, offer.from);
  const taker = holderOf(ledger, offer.to);
  const refusal =
    terms.stakeRefusal(taker, offer.want) ??
    terms.roomRefusal(taker, offer.give, offer.want) ??
    terms.roomRefusal(giver, offer.want, offer.give);
  if (refusal !== undefined) return rejected(refusal);
  const closed = dealRefusal('trade.accept', offer, { player, order, now: nowMs, here });
  if (closed !== undefined) return closed;
  offers.delete(number);
  ledger.move(giver.goldLocked, taker.gold, offer.give.gold);
  ledger.move(taker.gold, giver.gold, offer.want.gold);
  for (const id of offer.give.items) ledger.pass(id, taker);
  for (const id of offer.want.items) ledger.pass(id, giver);
  terms.stacks?.pass(offer.from, offer.to, offer.give.stacks);
  terms.stacks?.give(offer.to, offer.from, offer.want.stacks);
  tellSettled(tell, offer.from, { offer: number, result: 'accepted' });
  return done(goldLeft(taker.gold.balance));
};

const applyWithdraw: Rule<typeof withdrawOffer> = (state, { offer: number }, { player, nowMs, tell, here }) => {
  const offer = openOffer(state, number, { player, nowMs });
  if (offer === undefined) return rejected('no-such-offer');
  if (offer.from !== player && offer.to !== player) return rejected('not-for-you');
  returnStake(state, offer, here);
  const other = offer.from === player ? offer.to : offer.from;
  tellSettled(tell, other, { offer: number, result: 'withdrawn' });
  return done(null);
};

export function listOffers(
  state: Trade,
  _none: null,
  { player, nowMs }: QueryContext,
): Decision<readonly Offer[], never> {
  const open = offersOf(state, player).filter((offer) => offer.expiresAtMs > nowMs);
  const [made, received] = [open.filter(({ from }) => from === player), open.filter(({ from }) => from !== player)];
  const listed = fairlyListed(received, 2 * OPEN_OFFERS_MAX - made.length, ({ from }) => from);
  return done(shownOffers(state, [...made, ...listed]));
}

export const trade: Feature<Trade> = vouched<Feature<Trade>>({
  name: 'trade',
  stockName: 'trade',
  stockTraits: {
    personal: { rowsOf: offerRowsOf },
    locks: ({ offers }, player) => offers.by('from', player).map(lockOf),
    endOffers,
    withdraw: withdrawOffers,
  },
  promise: 'linearizable',
  version: 1,
  isSharded: true,
  slots: offerSlots((kept: KeptOffer) => kept),
  needs: ['holdings'],
  commands: {
    give: travelling(({ to, gold, items }) => ({ to, gold, items }), command('player', give, applyGive)),
    offer: travelling(({ to, give: stake }) => ({ to, ...stake }), command('player', makeOffer, applyOffer)),
    accept: travelling(
      ({ offer: made }, state?: Trade) => ({ made, ...state?.offers.get(made)?.want }),
      command('player', acceptOffer, applyAccept),
    ),
    withdraw: travelling(({ offer: made }) => ({ made }), command('player', withdrawOffer, applyWithdraw)),
  },
  pushes: {
    received: schemaOf({ from: t.player, ...stake }),
    offered: offer,
    settled: schemaOf({ ...number, result: t.word('accepted', 'withdrawn', 'expired') }),
  } satisfies { readonly [Name in keyof TradePushes]: Schema<TradePushes[Name]> },
  queries: {
    offers: { ...query('player', myOffers, listOffers), isGathered: true },
  },
  create,
  advance: expireOffers,
  due: (state) => nextToExpire(state)?.expiresAtMs,
  [isIdle]: () => true,
  undoLog: ({ ledger }) => ledger.undoLog,
  save: ({ offers }, writer) => offers.save(writer),
  load: (reader, needed) => loadOffers(create(needed), reader),
  slices: ({ offers }) => offers.slices(),
});

function create(needed: NeededStates): Trade {
  const ledger = ledgerOf(needed);
  const terms: Terms = {
    stakeRefusal: (holder, stake) => ledger.stakeRefusal(holder, stake),
    roomRefusal: (holder, comes, goes) =>
      ledger.roomRefusal(holder, { gold: comes.gold - goes.gold, items: comes.items.length - goes.items.length }),
  };
  return { ledger, offers: createOffers(ledger.undoLog), terms };
}

/** `more` has the further fields of each side. */
export function createOffers(
  undoLog: UndoLog,
  more: { readonly give?: Columns; readonly want?: Columns } = {},
): Trade['offers'] {
  const id = integer(0, Number.MAX_SAFE_INTEGER);
  const stake = { gold: column(id), items: column(list(id, TRADE_ITEMS_MAX)) };
  const side = (fields: Columns | undefined): Schema<Stake> => schemaOf<typeof stake>({ ...stake, ...fields });
  const columns = { offer: id, from: id, to: id, expiresAtMs: id, give: side(more.give), want: side(more.want) };
  const plan = {
    name: 'offers',
    columns,
    key: 'offer',
    by: ['from', 'to'],
    ordered: ['expiresAtMs'],
    told: [],
    isFrozen: false,
  } as const;
  return createTable(plan, undoLog);
}

export function* loadOffers(state: Trade, reader: ByteReader): Loading<Trade> {
  yield* state.offers.load(reader);
  for (const offer of state.offers) mustHaveHolders(state.ledger, offer);
  return state;
}

function expireOffers(state: Trade, nowMs: number, tell: Tell, here?: Surroundings): void {
  for (let count = 0; count < EXPIRED_PER_COMMAND_MAX; count++) {
    const offer = nextToExpire(state);
    if (offer === undefined || offer.expiresAtMs > nowMs) return;
    expire(state, offer, tell, here);
  }
}

function expire(state: Trade, offer: KeptOffer, tell: Tell, here: Surroundings | undefined): void {
  if (isHere(state.ledger, offer.from)) returnStake(state, offer, here);
  else forgetOffer(state, offer);
  for (const player of [offer.from, offer.to])
    if (isHere(state.ledger, player)) tellSettled(tell, player, { offer: offer.offer, result: 'expired' });
}

/** Before the gate `sender-shares`, a new offer ends the oldest of those senders who have the most waiting. */
function makeRoom(state: Trade, player: number, { tell, here }: CommandContext): void {
  const waiting = state.offers.by('to', player);
  const countOf = (offer: KeptOffer): number => waiting.filter(({ from }) => from === offer.from).length;
  const [oldest] = waiting.toSorted((a, b) => countOf(b) - countOf(a) || byAge(a, b));
  invariant(oldest !== undefined, 'a full list has an offer');
  state.ledger.touched(oldest.from);
  expire(state, oldest, tell, here);
}

/** A borrowed player's offers arrive in any order. */
function byAge(one: KeptOffer, other: KeptOffer): number {
  return one.expiresAtMs - other.expiresAtMs || one.offer - other.offer;
}

function endOffers(state: Trade, { isGuest, max }: Guests, { tell, here }: EntryContext): number {
  const ended = [...state.offers].filter(({ from, to }) => isGuest(from) || isGuest(to)).slice(0, max);
  for (const offer of ended) {
    returnStake(state, offer, here);
    for (const player of [offer.from, offer.to]) tellSettled(tell, player, { offer: offer.offer, result: 'expired' });
  }
  return ended.length;
}

function withdrawOffers({ ledger, offers }: Trade, { player, tell }: Withdrawal): readonly Lock[] {
  const open = offers.by('from', ledger.touched(player)).toSorted(byAge);
  return open.map((made) => {
    offers.delete(made.offer);
    for (const side of [player, ledger.touched(made.to)])
      tellSettled(tell, side, { offer: made.offer, result: 'withdrawn' });
    return lockOf(made);
  });
}

function returnStake({ ledger, offers, terms }: Trade, offer: KeptOffer, here: Surroundings | undefined): void {
  const locked = stillLocked(lockOf(offer), offer.from, here);
  const giver = holderOf(ledger, offer.from);
  offers.delete(offer.offer);
  ledger.move(giver.goldLocked, giver.gold, locked.gold);
  for (const id of locked.items) ledger.lock(id, 0);
  terms.stacks?.unlock(offer.from, locked.stacks);
}

function lockOf({ offer: number, give: { gold, items, stacks } }: KeptOffer): Lock {
  return { number, gold, items, stacks };
}

/** Gold from other shards can take a player above the limit, and no gateway could read that answer. */
function goldLeft(gold: number): GoldLeft {
  return { gold: amountWithin(gold, GOLD_MAX, 'shown-gold') };
}

function tellSettled(tell: Tell, player: number, settled: TradePushes['settled']): void {
  tell(playerId(player), 'trade.settled', settled);
}

function partnersOf(
  ledger: Ledger,
  from: number,
  to: number,
  { gold, items, stacks }: Stake,
): { readonly giver: Holder; readonly taker: Holder } | (typeof partnerRefusals)[number] {
  const giver = ledger.holder(from);
  if (giver === undefined) return 'not-open';
  if (to === from) return 'same-player';
  const taker = ledger.holder(to);
  if (taker === undefined) return 'no-such-player';
  const isEmpty = gold === 0 && items.length === 0 && (stacks?.length ?? 0) === 0;
  return isEmpty ? 'nothing-given' : { giver, taker };
}

/** An offer that is due is no longer open, even if it is not settled yet. */
export function openOffer(
  { ledger, offers }: Omit<Trade, 'terms'>,
  number: number,
  { player, nowMs }: Pick<QueryContext, 'player' | 'nowMs'>,
): KeptOffer | undefined {
  ledger.touched(player);
  const offer = offers.get(number);
  if (offer === undefined || offer.expiresAtMs <= nowMs) return undefined;
  if (player === offer.from || player === offer.to) ledger.touched(player === offer.from ? offer.to : offer.from);
  return offer;
}

/** Offers arrive with slots in any order. Without homes, the oldest expires first. */
function nextToExpire({ ledger, offers }: Trade): KeptOffer | undefined {
  return ledger.guard === undefined ? offers.oldest : offers.first('expiresAtMs');
}

function holderOf(ledger: Ledger, player: number): Holder {
  const holder = ledger.holder(player);
  invariant(holder !== undefined, 'both sides of an offer have holdings');
  return holder;
}

/** Every reachable state must load. A studio's rule may have freed the items, and one player may be in another shard. */
function mustHaveHolders(ledger: Ledger, { offer, from, to }: Offer): void {
  if (ledger.holder(from) === undefined && ledger.holder(to) === undefined) {
    throw new CorruptionError(`offer ${offer} is of players who have no holdings`);
  }
}

function offersOf({ ledger, offers }: Trade, player: number): readonly KeptOffer[] {
  return ['from', 'to'].flatMap((side) =>
    offers.by(side, ledger.touched(player)).toSorted((a, b) => a.expiresAtMs - b.expiresAtMs),
  );
}

function shownOffers({ terms }: Trade, kept: readonly KeptOffer[]): readonly Offer[] {
  return terms.showOffer === undefined ? kept : kept.map(terms.showOffer);
}

function offerRowsOf(player: number, state: Trade): readonly PersonalRow[] {
  return shownOffers(state, offersOf(state, player)).map((each) => ({
    of: 'offers',
    key: each.offer,
    row: { ...each },
  }));
}
