// Measures `purchases` with the pretend store, in a world with many delivered orders.
import { world } from '../../src/index.ts';
import { purchases } from '../../src/presets/stock.ts';
import { mustEqual } from '../proof.ts';
import { type Scene, scene } from './scene.ts';
import { called, crowdIn, openGame, operated, passing, untilPushed } from './simulated.ts';

const ORDERS_OF_A_PLAYER = 5;
const PURSE = { product: 'purse', store: 'pretend' } as const;
const shop = purchases({ products: { purse: { gives: { gold: 100 } } } });

const orders = scene('delivered orders', 50, async (size, ending) => {
  const game = await openGame(world({}, { stock: [shop] }), ending);
  const ann = await game.player('ann');
  const buy = async (buyers: readonly (typeof ann)[]) => {
    const begun = await Promise.all(buyers.map((each) => each.purchases.begin(PURSE).orThrow()));
    await game.pass('1 s');
    await Promise.all(begun.map(({ order }) => game.call('purchases.pretend', { order, news: 'pay' }).orThrow()));
    // A player may begin an order every two seconds.
    await game.pass('1 s');
  };
  const crowd = await crowdIn(game, size / ORDERS_OF_A_PLAYER);
  const [first = ann] = crowd;
  for (let count = 0; count < ORDERS_OF_A_PLAYER; count++) await buy(crowd);
  const check = async () =>
    mustEqual('the gold', (await first.holdings.mine().orThrow()).gold, 100 * ORDERS_OF_A_PLAYER);
  return { game, ann, first, buy, check };
}).cases({
  'purchases.begin, a payment, and 2 s': called(({ ann, buy }) => buy([ann]).then(() => ann.purchases.mine()), 5),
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
