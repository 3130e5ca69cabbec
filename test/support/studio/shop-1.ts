// shop.ts: lots that players open and bid on.
import { feature, reject, t, table, takes, world } from 'bluemarble';

const shop = feature('linearizable', {
  lots: table({ lot: t.id, title: t.text(40), gold: t.int, seller: t.player }),
})
  .commands({
    open: takes({ title: t.text(40) }, ({ lots, player }, { title }) =>
      lots.insert({ title, gold: 0, seller: player }),
    ),
    bid: takes({ lot: t.int, gold: t.int }, ({ lots }, { lot, gold }) => {
      const found = lots.get(lot);
      if (found === undefined) return reject('no-such-lot');
      if (gold <= found.gold) return reject('too-low');
      return lots.update(lot, { gold });
    }),
  })
  .queries({
    all: ({ lots }) => lots.all(),
  });

export default world({ shop });
