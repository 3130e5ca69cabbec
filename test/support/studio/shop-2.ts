// shop.ts: lots that players open and bid on, each with a least bid, and found by their sellers.
import { feature, reject, t, table, takes, world } from 'bluemarble';

const shop = feature('linearizable', {
  lots: table({
    lot: t.id,
    name: t.text(60).was('title'),
    gold: t.int,
    least: t.int.default(10),
    seller: t.player.index,
  }),
})
  .commands({
    open: takes({ title: t.text(40) }, ({ lots, player }, { title }) =>
      lots.insert({ name: title, gold: 0, seller: player }),
    ),
    bid: takes({ lot: t.int, gold: t.int }, ({ lots }, { lot, gold }) => {
      const found = lots.get(lot);
      if (found === undefined) return reject('no-such-lot');
      if (gold <= found.gold || gold < found.least) return reject('too-low');
      return lots.update(lot, { gold });
    }),
  })
  .queries({
    all: ({ lots }) => lots.all(),
    mine: ({ lots, player }) => lots.by('seller', player),
  });

export default world({ shop });
