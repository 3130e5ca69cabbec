// The auction house, as a live list of the realm's lots. Players offer items from the bag, which opens beside this window.
import { liveStore } from 'bluemarble/stores';
import type { AnswerOf, Game, Me } from '../play/game.ts';
import { button, coins, element, fill, keyed, part } from './elements.ts';
import { itemRow, titleOf } from './item-row.ts';
import { toast } from './notices.ts';

type Lot = AnswerOf<Me['market']['lots']>[number];

export function showAuction(game: Game): void {
  const { market } = game.me;
  const lots = liveStore(market.lots);
  market.unsold.on(({ kind }) => toast(`Nobody bought your ${titleOf(game, kind)}.`));
  market.forfeited.on(({ kind, gold }) => {
    toast(`Your bag had no room for the ${titleOf(game, kind)}. The seller keeps it, and ${gold} gold of your bid.`);
  });
  market.outbid.on(({ kind, gold }) => toast(`Somebody has bid ${gold} gold for the ${titleOf(game, kind)}.`));
  market.sold.on(({ kind, gold, isSeller }) => {
    toast(`You ${isSeller ? 'sold' : 'bought'} the ${titleOf(game, kind)} for ${gold} gold.`);
  });
  const draw = () => {
    const rows = (lots.get().value ?? []).map((lot) => rowOf(game, lot));
    fill(part('lots'), ...rows, rows.length === 0 && element('p', 'quiet', 'Nothing is on offer right now.'));
  };
  for (const live of [lots, game.wares, game.names]) live.subscribe(draw);
}

function rowOf(game: Game, { lot, kind, bonus, crit, seller, buyout, bid, bidder }: Lot): HTMLElement {
  const { market, session } = game.me;
  const row = keyed(lot, itemRow(game, kind, { bonus, crit }));
  row.querySelector('.words')?.append(element('small', '', `from ${game.nameOf(seller)}`));
  const offer = (verb: string, gold: number) =>
    button(
      `${verb} ${titleOf(game, kind)} for ${gold} gold`,
      () => game.act(market.bid({ seller, lot, gold })),
      `${verb} `,
      coins(gold),
    );
  const next = bid + Math.ceil(buyout / 10);
  if (seller === session.player) row.append(element('small', 'quiet', bid > 0 ? `Yours, ${bid} bid` : 'Yours, no bid'));
  else if (bidder === session.player) row.append(element('small', 'quiet', `You bid ${bid}`), offer('Buy', buyout));
  else row.append(next < buyout ? offer('Bid', next) : '', offer('Buy', buyout));
  return row;
}
