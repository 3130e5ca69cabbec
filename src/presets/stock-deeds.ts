// Draws the trades of simulated players, and learns from the answers of stock features.
//
// The simulator, the crowd and the fault tests each mix these actions in their own proportions.
// Invariant: recorded seeds replay the simulator's draws. Drawing more numbers, or in another order, changes every run.
import type { Random } from '../base/random.ts';
import type { Lock } from '../stock/locks.ts';
import type { OfferNumber } from '../system/trade.ts';
import type { ItemsView } from '../wire/economy/goods.ts';
import type { Job } from '../wire/calls/regional-calls.ts';
import type { Deed, Known, KnownGoods } from '../world/test-players/deed.ts';

const OFFERS_MAX = 64;
const GUILDS_MAX = 4;
const JOBS_MAX = 8;
const LOTS_MAX = 8;

/** A player who is about to trade, and another one. */
export interface Trader {
  readonly random: Random;
  readonly player: number;
  readonly to: number;
  readonly known: Pick<Known, 'items' | 'offers'>;
}

export function giveGold({ random, to }: Trader, goldMax: number): Deed {
  return { call: 'trade.give', args: { to, gold: random.integer(1, goldMax), items: [] } };
}

/** Returns `undefined` if the player has no known item. */
export function giveItem({ random, player, to, known }: Trader): Deed | undefined {
  const item = random.pick(known.items.get(player) ?? []);
  return item === undefined ? undefined : { call: 'trade.give', args: { to, gold: 0, items: [item] } };
}

/** Each side of the offer has gold, and usually an item. */
export function makeOffer({ random, player, to, known }: Trader, goldMax: number): Deed {
  const stakeOf = (owner: number): unknown => {
    const gold = random.integer(0, goldMax);
    const item = random.pick(known.items.get(owner) ?? []);
    return { gold, items: item === undefined || random.chance(1, 3) ? [] : [item] };
  };
  return { call: 'trade.offer', args: { to, give: stakeOf(player), want: stakeOf(to) } };
}

/** Accepts or withdraws a known offer, or offer 1 if none is known. */
export function settleOffer({ random, known }: Pick<Trader, 'random' | 'known'>, how: 'accept' | 'withdraw'): Deed {
  return { call: `trade.${how}`, args: { offer: random.pick(known.offers) ?? 1 } };
}

/** The calling player, and the region that decides the call if it's regional. */
export interface Asker {
  readonly player: number;
  readonly region?: number | string | undefined;
}

/** Updates `known` from the answer to a call. */
export function learn(known: Known, by: Asker, call: string, value: unknown): void {
  SHOWN[call]?.(known, by, value as never);
  if (known.goods !== undefined) GOODS_SHOWN[call]?.(known.goods, by, value as never);
}

export function jobsOf(known: Known, by: Asker): readonly number[] {
  return known.jobs.get(placeOf(by)) ?? [];
}

/** Maps a call to the function that learns from its answer. */
const SHOWN: Readonly<Record<string, (known: Known, by: Asker, value: never) => void>> = {
  'holdings.open': learnItems,
  'holdings.mine': learnItems,
  'trade.offer': (known, _by, { offer }: OfferNumber) => keepLatest(known.offers, offer, OFFERS_MAX),
  'guilds.found': (known, _by, { guild }: { readonly guild: number }) =>
    keepLatest(known.guilds ?? [], guild, GUILDS_MAX),
  'locks.acquire': learnLock,
  'locks.renew': learnLock,
  'locks.mine': (known, by, [lock]: readonly Lock[]) => learnLock(known, by, lock),
  'crafting.start': (known, by, { job }: Job) => {
    known.jobs.set(placeOf(by), [...jobsOf(known, by), job].slice(-JOBS_MAX));
  },
  'crafting.mine': (known, by, { jobs }: { readonly jobs: readonly Job[] }) => {
    known.jobs.set(
      placeOf(by),
      jobs.map(({ job }) => job),
    );
  },
};

type Offers = NonNullable<ReturnType<KnownGoods['offers']['get']>>;

const GOODS_SHOWN: Readonly<Record<string, (goods: KnownGoods, by: Asker, value: never) => void>> = {
  'holdings.open': learnHoldings,
  'holdings.mine': learnHoldings,
  'trade.offers': ({ offers }, { player }, open: Offers) => offers.set(player, [...open]),
  'mail.mine': ({ letters }, { player }, all: readonly { readonly letter: number; readonly to: number }[]) =>
    letters.set(
      player,
      all.filter(({ to }) => to === player).map(({ letter }) => letter),
    ),
  'auctions.open': learnLot,
  'auctions.bid': learnLot,
};

function learnHoldings({ holdings }: KnownGoods, { player }: Asker, view: Partial<ItemsView>): void {
  if (view.stacks !== undefined) holdings.set(player, view as ItemsView);
}

function learnLot({ lots }: KnownGoods, _by: Asker, shown: KnownGoods['lots'][number]): void {
  const place = lots.findIndex(({ lot }) => lot === shown.lot);
  if (place >= 0) lots[place] = shown;
  else keepLatest(lots, shown, LOTS_MAX);
}

function learnItems(
  known: Known,
  { player }: Asker,
  { items }: { readonly items: readonly { readonly id: number }[] },
): void {
  known.items.set(
    player,
    items.map(({ id }) => id),
  );
}

function learnLock({ locks }: Known, { player }: Asker, lock: Lock | undefined): void {
  if (lock === undefined) locks?.delete(player);
  else locks?.set(player, lock);
}

function keepLatest<Each>(known: Each[], one: Each, most: number): void {
  known.push(one);
  if (known.length > most) known.shift();
}

function placeOf({ player, region }: Asker): string {
  return `${player} ${region}`;
}
