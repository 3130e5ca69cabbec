// Measures `purchases` with the pretend store, in a world with many delivered orders.
import { world } from '../../src/index.ts';
import { purchases } from '../../src/presets/stock.ts';
import { mustEqual } from '../proof.ts';
import { type Scene, scene } from './scene.ts';
import { called, crowdIn, openGame, operated, passing, untilPushed } from './simulated.ts';

const ORDERS_OF_A_PLAYER = 5;
const shop = purchases({ products: { purse: { gives: { gold: 100 } } } });

const orders = scene('delivered orders', 100, async (size, ending) => {
  const game = await openGame(world({}, { stock: [shop] }), ending);
  const ann = await game.player('ann');
  const buy = async (buyer: typeof ann) => {
    const opened = Promise.withResolvers<number>();
    const stop = buyer.purchases.begun.on(({ order }) => opened.resolve(order));
    await buyer.purchases.begin({ product: 'purse', store: 'pretend' }).orThrow();
    const order = await opened.promise.finally(stop);
    await game.call('purchases.pretend', { order, news: 'pay' }).orThrow();
    // A player may begin an order every two seconds.
    await game.pass('2 s');
    return buyer.purchases.mine();
  };
  const [first = ann] = await crowdIn(game, size / ORDERS_OF_A_PLAYER, async (buyer) => {
    for (let count = 0; count < ORDERS_OF_A_PLAYER; count++) await buy(buyer);
  });
  const check = async () =>
    mustEqual('the gold', (await first.holdings.mine().orThrow()).gold, 100 * ORDERS_OF_A_PLAYER);
  return { game, ann, first, buy, check };
}).cases({
  'purchases.begin, a payment, and 2 s': called(({ ann, buy }) => buy(ann), 5),
  'purchases.mine': called(({ first }) => first.purchases.mine()),
  'purchases.owed': called(({ first }) => first.purchases.owed()),
  'purchases.collect': called(({ first }) => first.purchases.collect(), 2),
  'purchases.redeem: an unknown receipt': called(
    ({ first }) =>
      untilPushed(first.purchases.redeemed, () => first.purchases.redeem({ store: 'pretend', receipt: 'none' })),
    2,
  ),
  'purchases.find': operated(({ game }) => game.call('purchases.find', { id: '1' })),
  'purchases.of': operated(({ game, first }) => game.call('purchases.of', { player: first.session.player })),
  'purchases: nothing happens': passing('30 s'),
});

export const PURCHASE_SCENES: readonly Scene[] = [orders];
