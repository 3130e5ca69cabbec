// The benchmark's bots, as `bluemarble world load` takes them. They fight, trade and raid with the code of the game's own bots.
//
// They rest less than those, and begin spread over their day. So a short run measures the same mix as a long one.
import { anyOf, type Me, sleep, untilDone } from '../../examples/quest/bots/bot.ts';
import { attacker, fight, loot } from '../../examples/quest/bots/fighting.ts';
import { clearVault } from '../../examples/quest/bots/raiding.ts';
import { say } from '../../examples/quest/bots/talk.ts';
import { equipBest, visitAuction, visitVendor } from '../../examples/quest/bots/trading.ts';
import { strollNear, takePortal } from '../../examples/quest/bots/walking.ts';
import type world from '../../examples/quest/world.ts';
import type { Entrance } from '../../src/client/index.ts';
import { Books } from './books.ts';
import { LightBot } from './light-bot.ts';

/** Three of every 40 bots raid. */
const [RAIDERS, AMONG] = [3, 40];
const TOWN_MS = 30_000;
const HUNT_MS = 60_000;
const CHAT_EVERY_SECONDS = 300;
/** Monsters, auctions and scores go on while bots rest, and live queries follow later. So a check may need repeats. */
const CHECK_MS_MAX = 120_000;
const CHECKS_AT_ONCE = 16;
const IN_DOUBT_SHARE_MAX = 0.05;

const bots: { readonly bot: LightBot; readonly books: Books }[] = [];
const raiders: LightBot[] = [];
const kills = { meadow: 0, vault: 0 };

export async function startBot(entrance: Entrance<typeof world>, number: number): Promise<Me> {
  const me = await entrance.enter({ inLine: () => {} });
  await untilDone(() => me.position.enter());
  const isRaider = number % AMONG < RAIDERS;
  const bot = new LightBot(me);
  bots.push({ bot, books: new Books(bot) });
  me.field.slew.on(() => (kills[bot.map?.isInstance ? 'vault' : 'meadow'] += 1));
  const talk = setInterval(() => bot.isOnline && say(bot, 'town', CHAT_EVERY_SECONDS / 10), 10_000);
  me.session.on((state) => state === 'closed' && clearInterval(talk));
  if (isRaider) raiders.push(bot);
  void (isRaider ? raid(bot) : live(bot, number % 5 < 3));
  return me;
}

/** Throws unless the bots have played, and own what their calls' outcomes say. */
export async function checkBots(): Promise<string> {
  for (const { bot } of bots) bot.isResting = true;
  const giveUpAt = Date.now() + CHECK_MS_MAX;
  const unchecked = [...bots];
  const checkInTurn = async (): Promise<void> => {
    for (let next = unchecked.shift(); next !== undefined; next = unchecked.shift()) {
      const differences = await next.books.differences();
      if (differences.length === 0) continue;
      if (Date.now() > giveUpAt) throw new Error(`The bot ${next.bot.player} is wrong: ${differences.join(', ')}.`);
      unchecked.push(next);
      await sleep(250);
    }
  };
  await Promise.all(Array.from({ length: CHECKS_AT_ONCE }, checkInTurn));
  const inDoubt = bots.filter(({ books }) => books.isExcused).length;
  if (inDoubt > bots.length * IN_DOUBT_SHARE_MAX)
    throw new Error(`${inDoubt} bots lost an answer or their connection, and their books differ.`);
  const played = `Bots shared in ${kills.meadow} kills in meadows, and ${kills.vault} in dungeons.`;
  if (kills.meadow === 0 || kills.vault === 0) throw new Error(`${played} Give the run more players or seconds.`);
  return `The books of ${bots.length - inDoubt} of ${bots.length} bots were checked, and are right. ${played}`;
}

/** Call it before this process plays in another world. */
export function forgetBots(): void {
  for (const list of [bots, raiders]) list.length = 0;
  Object.assign(kills, { meadow: 0, vault: 0 });
}

async function raid(bot: LightBot): Promise<void> {
  while (bot.isOnline) {
    await sleep(1_000);
    await equipBest(bot);
    if (bot.map?.isInstance) await clearVault(bot, raiders);
    else if (bot.party && !bot.party.ticket) await bot.me.parties.queue({ name: 'vault' });
  }
}

async function live(bot: LightBot, huntsFirst: boolean): Promise<void> {
  while (bot.isOnline && huntsFirst && bot.map?.name !== 'meadow') {
    await sleep(500);
    await takePortal(bot);
  }
  for (let share = Math.random(); bot.isOnline; share = 0.7 + 0.6 * Math.random()) {
    do await sleep(500);
    while (bot.isOnline && !(bot.goods && bot.whileHere()()));
    const isHere = bot.whileHere();
    const isTown = bot.map?.name === 'town';
    const endsAt = Date.now() + share * (isTown ? TOWN_MS : HUNT_MS);
    await equipBest(bot);
    while (isHere() && Date.now() < endsAt) await (isTown ? stroll(bot) : hunt(bot));
    for (const chore of isTown ? [visitAuction, visitVendor, takePortal] : [takePortal]) if (isHere()) await chore(bot);
  }
}

async function stroll(bot: LightBot): Promise<void> {
  const here = bot.me.position.point;
  if (here) await strollNear(bot, here, 8);
  await sleep(200 + Math.random() * 1_300);
}

async function hunt(bot: LightBot): Promise<void> {
  const prey = attacker(bot) ?? anyOf(bot.things('field.monsters', (row) => row['kind'] !== 'bandit').slice(0, 4));
  await (prey ? fight(bot, prey) : stroll(bot));
  await sleep(300);
  await loot(bot);
}
