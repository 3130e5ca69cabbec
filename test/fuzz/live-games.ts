// Plays short games with settings, purchases and seasons, whose messages and states `played-games.ts` keeps.
import { simulate } from 'bluemarble/test';
import { openShop } from '../support/open-shop.ts';
import { enter, startSeasons } from '../support/season-world.ts';
import tuned from '../support/settings-world.ts';

export async function planEvents(): Promise<void> {
  const game = await simulate(tuned, { realms: ['eu', 'asia'] });
  await game.settings.setTimeZone('Asia/Tokyo', 'asia');
  const later = { from: '2027-02-01 18:00', until: '2027-02-02', isLocal: true, realms: ['asia'] };
  for (const times of [{}, later]) {
    const values = { 'tuning.lootTimes': 2, 'tuning.motto': 'fair', 'tuning.wares.rope.price': 9 };
    await game.call('$calendar.plan', { values, ...times }).orThrow();
  }
  await (await game.player('ann')).bank.sow({ ms: 60_000 }).orThrow();
  await game.pass('2 s');
}

export async function buyGoods(): Promise<void> {
  const { ann, begin, buy, news } = await openShop({ shards: 2 });
  const { receipt } = await buy(ann, 'gems');
  await ann.game.spend({ gems: 400 }).orThrow();
  await news(receipt, { state: 'disputed' });
  await begin(ann, 'purse');
}

export async function playSeason(): Promise<void> {
  const game = await startSeasons({ shards: 2 });
  for (const name of ['ann', 'bob']) {
    const { field, shop, notes } = await enter(game, name);
    for (const { earn } of [field, shop, notes]) await earn({ points: 3 }).orThrow();
  }
  await game.pass('15 s');
}
