// Lets simulated players trade, mail and auction the stacks and items of a world with a catalogue.
//
// `fault sim`, `fault chaos` and the rehearsal of `publish` mix these actions into the studio's own. Players offer what
// they last saw in their bags. That may be outdated, so some calls are refused.
import type { Random } from '../base/random.ts';
import { LOT_MS_MIN } from '../stock/auctions.ts';
import type { ItemsView, Stacks } from '../wire/economy/goods.ts';
import type { Deed, DrawDeed, KnownGoods } from '../world/test-players/deed.ts';
import type { Feature } from '../world/core/feature.ts';
import { includesStock } from '../world/core/stock-mark.ts';
import { catalogueOf } from '../world/core/world-setup.ts';
import { worldFeatures } from './registry.ts';

/** Small amounts keep players from giving all away at once. */
const COUNT_MAX = 3;
const GOLD_MAX = 5;
const LOOK: Deed = { call: 'holdings.mine', args: null };

interface Dealer {
  readonly random: Random;
  readonly player: number;
  /** Another player, unless none is known. */
  readonly to: number;
  readonly goods: KnownGoods;
}

/** Returns `drawDeed` itself for a world without a catalogue. Otherwise two actions in five deal with goods. */
export function withEconomyActions(own: readonly Feature[], drawDeed: DrawDeed): DrawDeed {
  if (catalogueOf(own) === undefined) return drawDeed;
  const features = worldFeatures(own);
  const markets = Object.entries({ trade, mail, auctions }).filter(([name]) => includesStock(features, name));
  return (random, player, known) => {
    const { goods, players } = known;
    if (goods === undefined || random.chance(3, 5)) return drawDeed(random, player, known);
    const [, deal] = random.pick(markets) ?? [];
    if (deal === undefined || random.chance(1, 4)) return LOOK;
    const to = random.pick(players.filter((other) => other !== player)) ?? player;
    return deal({ random, player, to, goods });
  };
}

function trade(dealer: Dealer): Deed {
  const { random, player, to, goods } = dealer;
  const offer = goods.offers.get(player)?.pop();
  if (offer !== undefined) {
    if (offer.to !== player) return { call: 'trade.withdraw', args: { offer: offer.offer } };
    return { call: 'trade.accept', args: { offer: offer.offer, stacks: offer.want.stacks ?? [] } };
  }
  const dice = random.integer(1, 3);
  if (dice === 1) return { call: 'trade.offers', args: null };
  const give = stakeOf(random, goods.holdings.get(player));
  if (dice === 2) return { call: 'trade.give', args: { to, ...give } };
  return { call: 'trade.offer', args: { to, give, want: stakeOf(random, goods.holdings.get(to)) } };
}

function mail({ random, player, to, goods }: Dealer): Deed {
  const letter = goods.letters.get(player)?.pop();
  if (letter !== undefined) return { call: random.chance(1, 5) ? 'mail.return' : 'mail.take', args: { letter } };
  if (random.chance(1, 2)) return { call: 'mail.mine', args: null };
  return { call: 'mail.send', args: { to, text: 'as agreed', ...stakeOf(random, goods.holdings.get(player)) } };
}

function auctions({ random, player, goods }: Dealer): Deed {
  const lot = random.pick(goods.lots);
  if (lot === undefined || random.chance(1, 3)) {
    const { items, stacks } = stakeOf(random, goods.holdings.get(player));
    return { call: 'auctions.open', args: { items, stacks, gold: 1, forMs: LOT_MS_MIN } };
  }
  if (lot.seller === player) return { call: 'auctions.cancel', args: { lot: lot.lot } };
  return { call: 'auctions.bid', args: { lot: lot.lot, gold: lot.gold + random.integer(1, GOLD_MAX) } };
}

/** A stake has some gold, part of a stack, and sometimes an item, which may be equipped. */
function stakeOf(
  random: Random,
  held: ItemsView | undefined,
): { readonly gold: number; readonly items: readonly number[]; readonly stacks: Stacks } {
  const stack = random.pick(held?.stacks.filter(({ count }) => count > 0) ?? []);
  const item = random.chance(1, 4) ? random.pick(held?.items ?? []) : undefined;
  return {
    gold: random.integer(0, Math.min(GOLD_MAX, held?.gold ?? 0)),
    items: item === undefined ? [] : [item.id],
    stacks:
      stack === undefined ? [] : [{ kind: stack.kind, count: random.integer(1, Math.min(COUNT_MAX, stack.count)) }],
  };
}
