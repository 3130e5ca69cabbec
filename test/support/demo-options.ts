// Options of `world()` for tests whose players need the demo's first goods, or its stock features too.
import { auctions, avatars, chat, friends, guilds, locks, mail, reports, rewards, roster } from 'bluemarble/stock';
import { crafting, feats, forges, freight, hunting, land, quests, spoils, stash, wilds } from 'bluemarble/stock';
import type { WorldOptions } from 'bluemarble';

/** New players get gold and three items, and may give them away. */
export const DEMO_GOODS = {
  newPlayers: { gold: 1_000, items: ['lantern', 'compass', 'rope'] },
  trade: 'gifts',
} as const;

const social = [avatars, chat, friends, guilds, mail, reports, roster];
const economy = [auctions, crafting, freight, land, locks, rewards, stash];
const adventure = [feats, forges, hunting, quests, spoils, wilds];

/** The world has all that a world without a file has. */
export const DEMO_OPTIONS: WorldOptions = { ...DEMO_GOODS, stock: [...social, ...economy, ...adventure] };
