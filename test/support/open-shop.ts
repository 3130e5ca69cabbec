// Simulates the world of `shop-world.ts`, with a player and the steps of a purchase.
import { type SimulateOptions, simulate } from 'bluemarble/test';
import { shopWorld } from './shop-world.ts';
import { WITH_KEY } from './test-store.ts';

/** With `isReal`, the store `app` answers as it does in a real world, where its sandbox needs a tester. */
export async function openShop({ isReal = false, ...options }: SimulateOptions & { readonly isReal?: boolean } = {}) {
  const { file, stores } = shopWorld();
  const ask = ({ receipt }: { readonly receipt: string }) => {
    const order = stores.app.get(receipt);
    return { ...order, needsTester: order.isSandbox };
  };
  const effects = { ...WITH_KEY, ...(isReal && { 'purchases.appAsk': ask, 'purchases.appRedeem': ask }) };
  const game = await simulate(file, { ...options, effects });
  const ann = await game.player('ann');
  for (const store of Object.values(stores)) store.now = () => ann.session.now;
  type Player = typeof ann;
  let hooks = 0;
  const notify = async (store: string, receipt: string) => {
    await game.webhook(`purchases.${store}`, {
      body: `${receipt} ${hooks++}`,
      headers: { signature: 'right' },
      ...WITH_KEY.purchases,
    });
    await game.pass('3 s');
  };
  const begin = async (player: Player, product: 'gems' | 'purse' | 'mount', store: keyof typeof stores = 'web') => {
    const { order, tag } = await player.purchases.begin({ product, store }).orThrow();
    await game.pass('3 s');
    return { order, tag, receipt: stores[store].receiptOf(tag) ?? '' };
  };
  const news = async (receipt: string, changes: Parameters<typeof stores.web.change>[1]) => {
    stores.web.change(receipt, changes);
    await notify('web', receipt);
  };
  const buy = async (player: Player, product: 'gems' | 'purse' | 'mount') => {
    const begun = await begin(player, product);
    await news(begun.receipt, { state: 'paid' });
    return begun;
  };
  const redeem = async (player: Player, receipt: string, store: keyof typeof stores = 'app') => {
    const results: string[] = [];
    const stop = player.purchases.redeemed.on(({ result }) => void results.push(result));
    await player.purchases.redeem({ store, receipt }).orThrow();
    await game.pass('3 s');
    stop();
    return results.join();
  };
  const gems = async (player: Player) =>
    (await player.holdings.mine().orThrow()).stacks.find(({ kind }) => kind === 'gems')?.count ?? 0;
  const states = async (player: Player) =>
    (await player.purchases.mine().orThrow()).map(({ state, reason }) =>
      reason === null ? state : `${state} ${reason}`,
    );
  return { game, ann, stores, notify, begin, news, buy, redeem, gems, states };
}

export function reasonOf(outcome: { readonly kind: string; readonly reason?: string }): string {
  return outcome.reason ?? outcome.kind;
}
