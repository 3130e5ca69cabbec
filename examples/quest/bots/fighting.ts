// How a bot fights and picks up its loot.
import type { MapThing } from 'bluemarble/client';
import { type Bot, sleep } from './bot.ts';
import { FRAME_MS, step, walkTo } from './walking.ts';

/** The bot stays a little inside the ranges and cooldowns that the server checks. */
const SKILLS = [
  { skill: 'bolt', tiles: 7, everyMs: 3_100 },
  { skill: 'strike', tiles: 1.7, everyMs: 850 },
] as const;
const SLAM_TILES = 4.5;
const FIGHT_MS_MAX = 60_000;

/** Returns a monster that attacks this bot or its party. */
export function attacker(bot: Bot): MapThing | undefined {
  const friends = bot.party?.members ?? [bot.player];
  return bot.things('field.monsters').find(({ row }) => friends.includes(Number(row['target'])));
}

/** Fights until the monster is gone. If another one attacks on the way there, the bot returns to choose again. */
export async function fight(bot: Bot, { thing }: MapThing): Promise<void> {
  const isHere = bot.whileHere();
  const readyAt = { strike: 0, bolt: 0, flask: 0 };
  const giveUpAt = Date.now() + FIGHT_MS_MAX;
  while (isHere() && Date.now() < giveUpAt) {
    const monster = bot.map?.things.get(thing);
    if (!monster || (monster.row['target'] === null && attacker(bot))) return;
    const now = Date.now();
    const tiles = bot.distanceTo(monster);

    // The bot doesn't wait for answers. It sees their effects as things.
    if (bot.health < 0.4 && bot.count('flask') > 0 && now >= readyAt.flask) {
      readyAt.flask = now + 2_000;
      void bot.me.field.drink().then(() => bot.readGoods());
    }
    const ready = SKILLS.find((each) => tiles <= each.tiles && now >= readyAt[each.skill]);
    if (ready && bot.canSee(monster)) {
      readyAt[ready.skill] = now + ready.everyMs;
      void bot.me.field.attack({ monster: Number(monster.key), skill: ready.skill });
    }

    if (monster.row['slamsAt'] !== null) await backAway(bot, monster);
    else if (tiles <= 1.4 && bot.canSee(monster)) await sleep(FRAME_MS);
    else if (!(await step(bot, monster))) return;
  }
}

async function backAway(bot: Bot, boss: MapThing): Promise<void> {
  await sleep(FRAME_MS);
  const here = bot.me.position.point;
  if (!here || bot.distanceTo(boss) >= SLAM_TILES) return;
  bot.me.position.walk({ x: (here.x - boss.x) * 100 || 1, y: (here.y - boss.y) * 100 }, FRAME_MS);
}

export const ownDrops = (bot: Bot): MapThing[] =>
  bot.things('field.drops').filter(({ row }) => row['owner'] === bot.player);

/** Picks up the bot's drops. Returns `false` if its bag is full. */
export async function loot(bot: Bot): Promise<boolean> {
  for (const drop of ownDrops(bot)) {
    if (attacker(bot) || !(await walkTo(bot, drop))) break;
    // Rules see the bot's last step a moment later.
    await sleep(300);
    const picked = await bot.me.field.pick({ drop: Number(drop.key) });
    if (picked.kind === 'rejected' && picked.reason === 'bag-full') return false;
    await bot.readGoods();
  }
  return true;
}
