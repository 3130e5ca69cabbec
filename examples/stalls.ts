// A purchase in one call: the region checks where the player stands, and the economy takes the gold.
import { feature, holdings, reject, t, table, takes, world } from 'bluemarble';

const PRICE = 30;
const ware = t.word('rope', 'lamp');

export const shop = feature('linearizable', { holdings }).requests({
  buy: takes(
    { kind: ware },
    ({ holdings, player }, { kind }) => {
      const refused = holdings.room(player, { items: 1 }) ?? holdings.spend(player, PRICE);
      return refused ? reject(refused) : { item: holdings.make(player, kind) };
    },
    { spends: () => ({ gold: PRICE }) },
  ),
});

export const town = feature('regional', {
  stalls: table({ kind: ware.key, place: t.place, left: t.int }),
})
  .commands({
    buy: takes({ kind: ware }, ({ stalls, isNear, ask }, { kind }) => {
      const stall = stalls.get(kind);
      if (!stall || stall.left === 0) return reject('sold-out');
      if (!isNear(stall.place, 4)) return reject('too-far');
      stalls.update(kind, { left: stall.left - 1 });
      return ask(shop, 'buy', { kind });
    }),
  })
  .commandsBy('operator', {
    open: takes({ kind: ware, place: t.place, left: t.int }, ({ stalls }, stall) => stalls.put(stall)),
  })
  .replied(shop, 'buy', ({ stalls }, outcome, { kind }) => {
    const stall = stalls.get(kind);
    if (stall && outcome.kind === 'rejected') stalls.update(kind, { left: stall.left + 1 });
  });

export default world({ shop, town }, { stock: [], newPlayers: { gold: 50, items: [] } });
