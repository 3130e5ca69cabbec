// A further column: how often somebody has bid on a lot.
import { feature, holdings, reject, t, table, takes, world } from 'bluemarble';
import { camp } from './camp.ts';
import { DEMO_OPTIONS } from '../../../support/demo-options.ts';

const market = feature('linearizable', {
  holdings,
  lots: table({
    lot: t.id,
    title: t.text(40),
    seller: t.player,
    gold: t.int,
    bidder: t.player.optional,
    bids: t.int.default(0),
  }),
})
  .commands({
    open: takes({ title: t.text(40) }, ({ lots, player }, { title }) =>
      lots.insert({ title, gold: 0, seller: player }),
    ),

    /** The highest bid is set aside, and free again when somebody bids more. */
    bid: takes({ lot: t.int, gold: t.int }, ({ lots, holdings, player }, { lot: number, gold }) => {
      const lot = lots.get(number);
      if (!lot) return reject('no-such-lot');
      if (gold < lot.gold + 2) return reject('too-low');
      if (lot.bidder) holdings.free(lot.bidder, { gold: lot.gold });
      const refused = holdings.hold(player, { gold });
      if (refused) return reject(refused);
      return lots.update(number, { gold, bidder: player, bids: lot.bids + 1 });
    }),
  })
  .queries({
    lots: takes({ after: t.int.default(0) }, ({ lots }, { after }) => lots.all(after, 20)),
  });

export default world({ market, camp: camp(2) }, DEMO_OPTIONS);
