// Exports the stock features that a world can list, as `bluemarble/stock`.
//
// A world file passes them to `world()`. Add a new stock feature here: only worlds that list it get it.
import { crafting as craftingFeature } from '../demo/crafting.ts';
import { feats as featsFeature } from '../demo/feats.ts';
import { forges as forgesFeature } from '../demo/forges.ts';
import { freight as freightFeature } from '../demo/freight.ts';
import { hunting as huntingFeature } from '../demo/hunting.ts';
import { land as landFeature } from '../demo/land.ts';
import { landStaff } from '../demo/land-staff.ts';
import { quests as questsFeature } from '../demo/quests.ts';
import { spoils as spoilsFeature } from '../demo/spoils.ts';
import { stash as stashFeature } from '../demo/stash.ts';
import { wilds as wildsFeature } from '../demo/wilds.ts';
import { auctions as auctionsFeature } from '../stock/auctions.ts';
import { avatars as avatarsFeature } from '../stock/avatars.ts';
import { chat as chatFeature } from '../stock/chat.ts';
import { friends as friendsFeature } from '../stock/friends.ts';
import { guilds as guildsFeature } from '../stock/guilds.ts';
import { locks as locksFeature } from '../stock/locks.ts';
import { mail as mailFeature } from '../stock/mail.ts';
import { mailStaff } from '../stock/mail-staff.ts';
import { registrar } from '../stock/registrar.ts';
import { reports as reportsFeature } from '../stock/reports.ts';
import { rewards as rewardsFeature } from '../stock/rewards.ts';
import { roster as rosterFeature } from '../stock/roster.ts';
import { succession } from '../stock/succession.ts';
import type { ListedFeature } from '../world/core/world-setup.ts';
import { listed } from './listed.ts';
import { guildsInEconomy } from '../stock/guild-copies.ts';
import type { MirrorableInEconomy } from '../authoring/mirrors/mirror-source.ts';
import { type GuildMirror, guildMirror } from '../stock/guild-mirror.ts';

export { type Parties, parties, type PartyMirror } from '../stock/parties.ts';
export { type PaidOrder, type Purchases, purchases } from '../stock/purchases/purchases.ts';
export type { Gives, Product, PurchaseOptions } from '../stock/purchases/purchase-options.ts';
export type { GuildMembership, GuildMirror } from '../stock/guild-mirror.ts';
export type { PartyOptions } from '../stock/party-options.ts';
export { type SeasonPlace, type Seasons, seasons } from '../stock/seasons/seasons.ts';
export type { PointsPart, SeasonPoints } from '../stock/seasons/points.ts';
export type { Prize, SeasonOptions } from '../stock/seasons/season-options.ts';
// A studio's declarations name the type of `party.nextAction`.
export type { DrawDeed } from '../world/test-players/deed.ts';

/** Players sell items to the highest bidder. */
export const auctions: ListedFeature<'auctions'> = listed('auctions', [auctionsFeature]);

/** Players choose how they look to others nearby. */
export const avatars: ListedFeature<'avatars'> = listed('avatars', [avatarsFeature]);

/** Players talk to their region or to the whole world. */
export const chat: ListedFeature<'chat'> = listed('chat', [chatFeature]);

/** Players keep lists of friends, and block other players. */
export const friends: ListedFeature<'friends'> = listed('friends', [friendsFeature]);

/** Players found guilds with ranks and a treasury. Rules read them by `mirror(guilds)`. */
export const guilds: ListedFeature<'guilds'> & MirrorableInEconomy<GuildMirror> = {
  ...listed('guilds', [guildsFeature, registrar, succession]),
  '~mirror': guildMirror,
  '~economy': guildsInEconomy,
};

/** One player at a time holds a named lock, for a limited time. */
export const locks: ListedFeature<'locks'> = listed('locks', [locksFeature]);

/** Players and staff send letters with gold and items, also to players who are offline. */
export const mail: ListedFeature<'mail'> = listed('mail', [mailFeature, mailStaff]);

/** Players report a message or another player to your staff. It needs `chat`. */
export const reports: ListedFeature<'reports'> = listed('reports', [reportsFeature]);

/** Your convergent features and sagas pay each reward once per player. */
export const rewards: ListedFeature<'rewards'> = listed('rewards', [rewardsFeature]);

/** Players see which guild members are online, even during a network split. It needs `guilds`. */
export const roster: ListedFeature<'roster'> = {
  ...listed('roster', [rosterFeature]),
  // It sends its tasks to `registrar`, which comes with `guilds`.
  needs: ['guilds'],
};

/** Players gather materials and craft items with the demo's recipes. */
export const crafting: ListedFeature<'crafting'> = listed('crafting', [craftingFeature]);

/** Players unlock the demo's achievements, and see their kills across all regions. */
export const feats: ListedFeature<'feats'> = listed('feats', [featsFeature]);

/** Players make the demo's tools at a forge. It needs `spoils`. */
export const forges: ListedFeature<'forges'> = listed('forges', [forgesFeature]);

/** Players store items in a region. It needs `stash`. */
export const freight: ListedFeature<'freight'> = listed('freight', [freightFeature], ['stash']);

/** Players hunt the demo's animals with one call. */
export const hunting: ListedFeature<'hunting'> = listed('hunting', [huntingFeature]);

/** Players claim, sell and pay tax on parcels of the Earth. */
export const land: ListedFeature<'land'> = listed('land', [landFeature, landStaff]);

/** Players complete the demo's quests, which trust the client. It needs `rewards`. */
export const quests: ListedFeature<'quests'> = listed('quests', [questsFeature]);

/** Players get items for the things that they pick up or forge in the demo. */
export const spoils: ListedFeature<'spoils'> = listed('spoils', [spoilsFeature]);

/** Players send their stored items to another region. It needs `freight`. */
export const stash: ListedFeature<'stash'> = listed('stash', [stashFeature], ['freight']);

/** The demo's herbs, wolves and lairs appear near players. It needs `spoils`. */
export const wilds: ListedFeature<'wilds'> = listed('wilds', [wildsFeature]);
