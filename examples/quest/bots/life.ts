// A bot's day: errands in town, a hunt in the meadow, and now and then the vault.
import { anyOf, type Bot, oneIn, sleep } from './bot.ts';
import { attacker, fight, loot } from './fighting.ts';
import { acceptInvitations, clearVault, escort, humanNear, leadRaid } from './raiding.ts';
import { say } from './talk.ts';
import { equipBest, visitAuction, visitVendor } from './trading.ts';
import { strollNear, takePortal } from './walking.ts';

/** The level from which a bot hunts each kind. */
const PREY: Record<string, number> = { slime: 1, boar: 1, wolf: 2, bandit: 3 };
const HUNT_MS_MIN = 30_000;
/** A bot leaves a party if it has seen no human of it for this long. */
const PATIENCE_MS = 120_000;

/** Plays until the session ends. Each task returns when the bot dies or changes maps, and the bot then chooses again. */
export async function live(bot: Bot, bots: readonly Bot[]): Promise<void> {
  acceptInvitations(bot);
  let hadCompanyAt = Date.now();
  while (bot.isOnline) {
    const human = humanNear(bot, bots);
    if (human || bot.party?.members.length === 1) hadCompanyAt = Date.now();
    else if (Date.now() > hadCompanyAt + PATIENCE_MS) await bot.me.parties.leave();

    if (!bot.map || bot.health === 0) await sleep(500);
    else if (bot.map.isInstance) await clearVault(bot, bots);
    else if (human) await escort(bot, human);
    else if (bot.map.name === 'town') await doErrands(bot, bots);
    else await hunt(bot, bots);
    await sleep(10);
  }
}

async function doErrands(bot: Bot, bots: readonly Bot[]): Promise<void> {
  const isHere = bot.whileHere();
  const linger = async () => {
    const spot = bot.scenery(anyOf(['fountain', 'fountain', 'board', 'gate', 'campfire']) ?? '');
    if (spot) await strollNear(bot, spot, 3);
    say(bot, 'town', 12);
    await sleep(2_000 + Math.random() * 4_000);
  };
  const raid = async () => {
    if ((bot.sheet?.level ?? 1) >= 3 && oneIn(3)) await leadRaid(bot, bots);
  };
  const chores = [equipBest, linger, visitVendor, equipBest, linger, visitAuction, linger, equipBest, raid];
  // Some bots skip most chores, so that they don't all come and go together.
  for (const chore of oneIn(3) ? chores.slice(0, 4) : chores) {
    if (!isHere() || humanNear(bot, bots)) return;
    await chore(bot);
  }
  if (!isHere()) return;
  say(bot, 'hunt', 6);
  await takePortal(bot);
}

async function hunt(bot: Bot, bots: readonly Bot[]): Promise<void> {
  const isHere = bot.whileHere();
  const endsAt = Date.now() + HUNT_MS_MIN * (1 + 2 * Math.random());
  while (Date.now() < endsAt || attacker(bot)) {
    while (isHere() && bot.health < 0.6 && !attacker(bot)) await sleep(500);
    if (!isHere() || humanNear(bot, bots)) return;
    const monster = attacker(bot) ?? choosePrey(bot);
    await (monster ? fight(bot, monster) : sleep(2_000));
    await sleep(300);
    if (!(await loot(bot))) break;
    await equipBest(bot);
  }
  if (isHere()) await takePortal(bot);
}

/** Chooses a near monster that nobody fights. Strong bots leave the slimes to newcomers. */
function choosePrey(bot: Bot) {
  const level = bot.sheet?.level ?? 1;
  const fitting = bot.things('field.monsters').filter(({ row }) => {
    const from = PREY[String(row['kind'])] ?? Infinity;
    return row['target'] === null && from <= level && from >= Math.min(level, 3) - 1;
  });
  return anyOf(fitting.slice(0, 5));
}
