// What a bot does with its goods: it wears the best, sells or auctions the rest, and buys what it lacks.
import { anyOf, type Bot, sleep } from './bot.ts';
import { strollNear, walkTo } from './walking.ts';

const FLASKS = 4;

const wareOf = (bot: Bot, kind: string) => bot.catalogue.find((ware) => ware.kind === kind);
const spareItems = (bot: Bot) => bot.goods?.items.filter(({ slot, locked }) => !slot && !locked) ?? [];

/** Whether an item would be stronger than the one that the bot wears in its slot. */
function isUpgrade(bot: Bot, kind: string, bonus: number): boolean {
  const ware = wareOf(bot, kind);
  if (!ware?.slot) return false;
  const worn = bot.goods?.items.find(({ slot }) => slot === ware.slot);
  return !worn || ware.power + bonus > (wareOf(bot, worn.kind)?.power ?? 0) + worn.props.bonus;
}

export async function equipBest(bot: Bot): Promise<void> {
  for (const { id, kind, props } of spareItems(bot)) {
    if (!isUpgrade(bot, kind, props.bonus)) continue;
    await bot.me.heroes.equip({ item: id });
    await bot.readGoods();
  }
}

async function visit(bot: Bot, kind: string): Promise<boolean> {
  const trader = bot.scenery(kind);
  if (!trader || !(await walkTo(bot, trader, 2))) return false;
  await strollNear(bot, trader, 1.5);
  await sleep(2_000);
  return true;
}

/** Offers spare equipment that has a bonus or is rare, and bids for a lot that the bot can use. */
export async function visitAuction(bot: Bot): Promise<void> {
  if (!(await visit(bot, 'auctioneer'))) return;
  for (const { id, kind, props } of spareItems(bot)) {
    const ware = wareOf(bot, kind);
    if (!ware || (ware.isSold && props.bonus === 0) || isUpgrade(bot, kind, props.bonus)) continue;
    await bot.me.market.open({ item: id, buyout: Math.ceil(ware.price / 2) + 10 * props.bonus });
  }
  await bidForUpgrade(bot);
  await bot.readGoods();
}

async function bidForUpgrade(bot: Bot): Promise<void> {
  const gold = bot.goods?.gold ?? 0;
  const open = bot.lots.filter(({ seller, bidder }) => seller !== bot.player && bidder !== bot.player);
  const lot = anyOf(open.filter(({ kind, bonus }) => isUpgrade(bot, kind, bonus)));
  if (!lot) return;
  const bid = gold >= lot.buyout ? lot.buyout : Math.max(lot.bid + 5, Math.ceil(lot.buyout / 3));
  if (bid <= gold) await bot.me.market.bid({ lot: lot.lot, gold: bid });
}

export async function visitVendor(bot: Bot): Promise<void> {
  const { vendor } = bot.me;
  if (!(await visit(bot, 'vendor'))) return;
  for (const { kind, count } of bot.goods?.stacks ?? []) {
    if (kind !== 'flask' && count > 0) await vendor.sellStack({ kind, count: Math.min(count, 20) });
  }
  // The bot keeps a few finds for the auction.
  for (const [index, { id, kind, props }] of spareItems(bot).entries()) {
    const isPlain = wareOf(bot, kind)?.isSold && props.bonus === 0;
    if ((isPlain || index >= 4) && !isUpgrade(bot, kind, props.bonus)) await vendor.sell({ item: id });
  }
  await bot.readGoods();
  const affordable = bot.catalogue.filter(({ isSold, price }) => isSold && price <= (bot.goods?.gold ?? 0));
  const upgrade = anyOf(affordable.filter(({ kind }) => isUpgrade(bot, kind, 0)));
  if (upgrade) await vendor.buy({ kind: upgrade.kind, count: 1 });
  if (bot.count('flask') < FLASKS) await vendor.buy({ kind: 'flask', count: 2 });
  await bot.readGoods();
}
