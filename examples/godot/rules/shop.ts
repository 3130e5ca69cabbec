// The wares. Gold and items live in the economy's ledger, so no crash loses or doubles one.
import { feature, holdings, reject, t, takes } from 'bluemarble';

const PRICES = { potion: 5, sword: 20 };

export const ware = t.word('potion', 'sword');
export const goods = holdings.with({
  kinds: [
    { kind: 'potion', stack: 10 },
    { kind: 'sword', slot: 'weapon' },
  ],
});

export const shop = feature('linearizable', { goods })
  .queries({ prices: () => PRICES })
  // Players can't call a request. `glade.buy` asks it, if they stand at the stall. A refusal undoes the payment.
  .requests({
    buy: takes({ ware }, ({ goods, player }, { ware }) => {
      if (ware === 'sword' && goods.equipped(player).weapon) return reject('already-armed');
      if (!goods.fits(player, ware)) return reject('bag-full');
      const refused =
        goods.spend(player, PRICES[ware]) ??
        (ware === 'sword' ? goods.equip(player, goods.make(player, ware)) : goods.give(player, ware));
      return refused && reject(refused);
    }),
  });
