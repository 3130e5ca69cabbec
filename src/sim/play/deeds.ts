// What simulated players do in the stock world, drawn so that they often collide: few players, few names, small sums.
//
// `client.ts` asks for one deed after the other. A studio's own world brings deeds of its own (`worlds.ts`).
import type { Random } from '../../base/random.ts';
import type { AckLevel } from '../../wire/calls/levels.ts';
import { giveGold, giveItem, jobsOf, makeOffer, settleOffer } from '../../presets/stock-deeds.ts';
import type { Deed, DrawDeed, Known } from '../../world/test-players/deed.ts';
import { crafting, craftingBy } from '../../demo/crafting.ts';
import type { Feature } from '../../world/core/feature.ts';
import { includesStock, isOwnFeature } from '../../world/core/stock-mark.ts';
import { type CraftingRules, gathered, type Recipe } from '../../demo/recipes.ts';

const NAMES: readonly string[] = ['Ada', 'Ben', 'Cy', 'Dora', 'Eve', 'Finn', 'Gus'];

export const drawStockDeed: DrawDeed = (random, player, known) => {
  const to = random.pick(known.players) ?? player;
  const trader = { random, player, to, known };
  const dice = random.integer(0, 99);
  if (dice < 24) return giveGold(trader, 400);
  if (dice < 33) {
    const gift = giveItem(trader);
    // Now and then somebody gives nothing.
    return gift === undefined || random.chance(1, 3) ? { call: 'trade.give', args: { to, gold: 0, items: [] } } : gift;
  }
  if (dice < 42) return makeOffer(trader, 300);
  if (dice < 55) return settleOffer(trader, dice < 52 ? 'accept' : 'withdraw');
  if (dice < 77) return { call: 'holdings.mine', args: null };
  const name = random.pick(NAMES) ?? 'Ada';
  if (dice < 84) return { call: 'names.claim', args: { name } };
  if (dice < 88) return { call: 'names.release', args: null };
  if (dice < 92) return { call: 'names.owner', args: { name } };
  return drawGuildDeed(random, { name, to, known });
};

/** Draws like `drawStockDeed`, in a world that may lack guilds. */
export function stockDeedsIn(features: readonly Feature[]): DrawDeed {
  const hasGuilds = includesStock(features, 'guilds');
  return (random, player, known) => {
    const deed = drawStockDeed(random, player, known);
    return hasGuilds || !deed.call.startsWith('guilds.') ? deed : { call: 'holdings.mine', args: null };
  };
}

/** The later ones more seldom. */
const ACTIONS: readonly string[] = ['invite', 'promote', 'kick', 'demote', 'handOver', 'ban', 'unban', 'uninvite'];
const GOLD_MAX = 50;

/** Few guilds, so that all meet in them, and quarrel. */
function drawGuildDeed(
  random: Random,
  { name, to, known }: { readonly name: string; readonly to: number; readonly known: Known },
): Deed {
  const dice = random.integer(0, 99);
  const guild = random.pick(known.guilds ?? []);
  if (guild === undefined || dice < 10) return { call: 'guilds.found', args: { name } };
  if (dice < 36) return { call: 'guilds.accept', args: { guild } };
  if (dice < 62) return { call: 'guilds.invite', args: { player: to } };
  if (dice < 73)
    return { call: `guilds.${dice < 69 ? 'deposit' : 'withdraw'}`, args: { gold: random.integer(1, GOLD_MAX) } };
  if (dice < 81) return { call: dice < 80 ? 'guilds.leave' : 'guilds.disband', args: null };
  if (dice < 83) return { call: 'guilds.of', args: { player: to } };
  const action = ACTIONS[Math.min(random.integer(0, ACTIONS.length - 1), random.integer(0, ACTIONS.length - 1))];
  return { call: `guilds.${action}`, args: { player: to } };
}

/** How a call of a region is asked. */
export interface Levels {
  /** `undefined`: what the feature declares. */
  readonly ack: AckLevel | undefined;
  /** `undefined`: as new as the session has seen. */
  readonly msOld: number | undefined;
}

const TEXTS: readonly string[] = ['Hail', 'Who trades here?', 'North', 'Well met', 'Beware'];
const MATERIALS: readonly string[] = ['wood', 'stone', 'fibre', 'gold'];
const RECIPES: readonly string[] = ['plank', 'brick', 'cord', 'castle'];
const AGES_MS: readonly number[] = [0, 50, 300, 1_000, 5_000];
/** Jobs are numbered by the log: one of the newest is often a player's own. */
const JOBS_MAX = 200;

/** In some region, at every level and bound. Few things are made and much is said, so that its guarantees often meet. */
export function drawRegionalDeed(random: Random): Deed & Levels {
  const dice = random.integer(0, 99);
  const { ack, msOld } = drawLevels(random);
  const level = { ack, msOld: undefined };
  const bound = { ack: undefined, msOld };
  const channel = random.chance(2, 3) ? 'region' : 'world';
  if (dice < 30) return { call: 'chat.say', args: { channel, text: random.pick(TEXTS) }, ...level };
  if (dice < 55) return { call: 'chat.history', args: { channel }, ...bound };
  if (dice < 72) return { call: 'crafting.gather', args: { material: random.pick(MATERIALS) }, ...level };
  if (dice < 80) return { call: 'crafting.start', args: { recipe: random.pick(RECIPES), item: null }, ...level };
  if (dice < 86) return { call: 'crafting.collect', args: { job: random.integer(1, JOBS_MAX) }, ...level };
  return { call: 'crafting.mine', args: null, ...bound };
}

/** A level for a command and a bound for a query. */
export function drawLevels(random: Random): Levels {
  const acks = [undefined, undefined, undefined, 'one', 'one', 'quorum', 'all'] as const;
  const ack = acks[random.integer(0, acks.length - 1)];
  const msOld = random.chance(1, 2) ? random.pick(AGES_MS) : undefined;
  return { ack, msOld };
}

/** So quick that rare items are claimed, made and used again within a run, and asked for by two workshops at once. */
const QUICK_RULES: CraftingRules = {
  gatherEveryMs: 60,
  recipes: [
    { name: 'plank', materials: [{ kind: 'wood', count: 2 }], item: undefined, takesMs: 60 },
    quick('rope-ladder', 'rope', 'wood'),
    quick('beacon', 'lantern', 'stone'),
    quick('sextant', 'compass', 'fibre'),
    quick('lighthouse', 'beacon', 'stone'),
    quick('rope', 'rope-ladder', 'fibre'),
  ],
};
const RARE: readonly Recipe[] = QUICK_RULES.recipes.filter(({ item }) => item !== undefined);

function quick(name: string, item: string, material: string): Recipe {
  return { name, materials: [{ kind: material, count: 1 }], item, takesMs: 80 };
}

/** The feature of a simulated world in the place of the one that is shipped. */
export function quickened(feature: Feature<unknown>): Feature<unknown> {
  return feature.name === crafting.name && !isOwnFeature(feature)
    ? (craftingBy(QUICK_RULES) as Feature<unknown>)
    : feature;
}

/** The next thing that a player does at their workshop in that region. */
export function drawCraftDeed(random: Random, player: number, o: { known: Known; region: number }): Deed {
  const { known, region } = o;
  const job = random.pick(jobsOf(known, { player, region }));
  const item = random.pick(known.items.get(player) ?? []);
  const dice = random.integer(0, 99);
  if (job !== undefined && dice < 45) return { call: 'crafting.collect', args: { job } };
  if (item !== undefined && dice < 75)
    return { call: 'crafting.start', args: { recipe: random.pick(RARE)?.name, item } };
  if (dice < 85) return { call: 'crafting.mine', args: null };
  return { call: 'crafting.gather', args: { material: random.pick(gathered) } };
}
