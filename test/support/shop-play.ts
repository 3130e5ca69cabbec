// Plays many orders through crashes, cuts, repeats, lost answers and lost webhooks, and compares the books afterwards.
import assert from 'node:assert/strict';
import { feature, tilemaps, world } from 'bluemarble';
import { openGame } from '../../bench/features/simulated.ts';
import type { Ending } from './players.ts';
import { pingOf } from '../../src/base/ping.ts';
import { Random } from '../../src/base/random.ts';
import type { StoreOrder } from '../../src/wire/economy/stores.ts';
import { shopParts } from './shop-world.ts';
import { WITH_KEY } from './test-store.ts';

const ORDERS_IN_A_ROUND = 2;
const STORES = ['web', 'app', 'overlay'] as const;
const town = { rows: ['....'], objects: [{ type: 'spawn', x: 0.5, y: 0.5 }] };

export interface ShopPlay {
  readonly seed: number;
  /** The play ends once the stores have charged this many orders. */
  readonly orders: number;
  readonly players: number;
  readonly hasRealms: boolean;
}

interface Sale {
  readonly store: (typeof STORES)[number];
  readonly buyer: number;
  readonly receipt: string;
}

/** Throws unless each player has exactly the gems of their paid orders. Returns what has happened. */
export async function playShop(
  t: Ending,
  { seed, orders, players: count, hasRealms }: ShopPlay,
): Promise<Record<string, number>> {
  const [random, outages] = [new Random(`shop ${seed}`), new Random(`stores ${seed}`)];
  const { shop, game: rules, stores } = shopParts();
  const land = feature('regional', { maps: tilemaps({ town }, { start: 'town', realms: true }) });
  const file = world({ game: rules, land }, { stock: [shop] });
  const division = hasRealms ? { realms: ['eu', 'asia'] } : { shards: 3 };
  const chosen = (hasRealms ? file : world({ game: rules }, { stock: [shop] })) as typeof file;
  // This game checks its copies and its ledger at the end, and not after each entry.
  const ends: (() => unknown)[] = [];
  t.after(async () => {
    for (const end of ends) await end();
  });
  const game = await openGame(
    chosen,
    { after: (end) => void ends.unshift(end) },
    { seed, ...division, ping: pingOf(150, 0), effects: WITH_KEY },
  );
  const players = await Promise.all(
    Array.from({ length: count }, (_, at) => game.player(`buyer${at}`, at % 2 === 0 ? 'eu' : 'asia')),
  );
  for (const { session } of players)
    await game
      .call('proofs.link', {
        player: session.player,
        session: 2 ** 40,
        issuer: 'steam',
        subject: `s${session.player}`,
      })
      .orThrow();
  const seen = { faults: 0, failedCalls: 0, lostWebhooks: 0, refunds: 0 };
  for (const store of Object.values(stores)) {
    store.now = () => players[0]?.session.now ?? 0;
    store.fails = () => outages.chance(1, 10) && ++seen.failedCalls > 0;
  }
  const sales: Sale[] = [];
  const spent = players.map(() => 0);
  const orderOf = ({ store, receipt }: Sale): StoreOrder => stores[store].get(receipt);
  const notify = async ({ store, receipt }: Sale): Promise<void> => {
    const request = {
      body: `${receipt} ${random.integer(0, 2)}`,
      headers: { signature: 'right' },
      ...WITH_KEY.purchases,
    };
    const times = random.pick([0, 0, 1, 2]) ?? 0;
    if (times === 0) seen.lostWebhooks++;
    for (let time = 0; time < times; time++) await game.webhook(`purchases.${store}`, request);
  };
  const buy = async (buyer: number): Promise<void> => {
    const [player, store] = [players[buyer], random.pick(STORES) ?? 'web'];
    const begun = await player?.purchases.begin({ product: 'gems', store });
    if (player === undefined || begun?.kind !== 'done') return;
    const { tag } = begun.value;
    const isOpened = async () => (await player.purchases.mine(), stores[store].receiptOf(tag) !== undefined);
    for (let looks = 0; store !== 'app' && looks < 12 && !(await isOpened());) looks++;
    const receipt = store === 'app' ? stores.app.sell('gems', { tag }) : stores[store].receiptOf(tag);
    if (receipt === undefined) return;
    const sale = { store, buyer, receipt };
    sales.push(sale);
    if (store === 'web') stores.web.change(receipt, { state: 'paid' });
    if (store === 'overlay') stores.overlay.approve(receipt);
    // Another player may bring the receipt first.
    const bringer = random.pick([player, random.pick(players), undefined]);
    await Promise.all([notify(sale), bringer?.purchases.redeem({ store, receipt })]);
  };
  const takeBack = async (sale: Sale | undefined): Promise<void> => {
    if (sale === undefined || orderOf(sale).state === 'open') return;
    const isLost = ['refunded', 'disputed'].includes(orderOf(sale).state);
    stores[sale.store].change(sale.receipt, {
      state: isLost ? 'reinstated' : (random.pick(['refunded', 'disputed'] as const) ?? 'refunded'),
    });
    seen.refunds++;
    await notify(sale);
  };
  const faults = [
    () => game.kill('leader of economy'),
    () => game.kill('leader of auth'),
    () => game.cut('asia'),
    () => game.kill(hasRealms ? 'primary of asia' : 'leader of economy-2'),
  ];
  while (sales.length < orders) {
    const playing = Promise.all(
      players.map(async (_player, buyer) => {
        for (let order = 0; order < ORDERS_IN_A_ROUND; order++) await buy(buyer);
        if (random.chance(1, 3)) await takeBack(random.pick(sales));
      }),
    );
    await game.pass(`${random.integer(100, 2_500)} ms`);
    faults[(seed + seen.faults++) % faults.length]?.();
    await playing;
    await game.heal();
    await game.pass('3 s');
    await Promise.all(
      players.map(async (player, at) => {
        const spending = await player.game.spend({ gems: 300 });
        assert.notEqual(spending.kind, 'uncertain');
        if (spending.kind === 'done') spent[at] = (spent[at] ?? 0) + 300;
      }),
    );
  }
  for (const store of Object.values(stores)) store.fails = () => false;
  // An app offers each receipt again at its next start, until the world has finished it.
  for (const sale of sales.filter((each) => each.store === 'app' && orderOf(each).isFinished !== true)) {
    await players[sale.buyer]?.purchases.redeem({ store: 'app', receipt: sale.receipt }).orThrow();
    await game.pass('1 s');
  }
  await game.pass('20 min');
  const salesOf = Map.groupBy(sales, ({ buyer }) => buyer);
  for (const [at, player] of players.entries()) {
    const states = (salesOf.get(at) ?? []).map((sale) => orderOf(sale).state);
    const paid = states.filter((state) => state === 'paid' || state === 'reinstated').length;
    const held = (await player.holdings.mine().orThrow()).stacks[0]?.count ?? 0;
    const owed = (await player.purchases.owed().orThrow())[0]?.count ?? 0;
    const heard = await player.game.heard().orThrow();
    const events = heard.reduce((sum, text) => sum + (text.startsWith('paid') ? 1 : -1), 0);
    assert.deepEqual(
      {
        at,
        gems: held + (spent[at] ?? 0) - owed,
        events,
        open: states.includes('open'),
        owesAndHolds: held > 0 && owed > 0,
      },
      { at, gems: 550 * paid, events: paid, open: false, owesAndHolds: false },
    );
  }
  const days = (await game.call('purchases.revenue', { fromMs: 0, toMs: 2 ** 50 }).orThrow()) as readonly {
    amount: number;
  }[];
  assert.equal(
    days.reduce((sum, { amount }) => sum + amount, 0),
    499 * sales.length,
  );
  game.check();
  return { orders: sales.length, ...seen };
}
