// Lists the stock world's replicated features, each after the features that it needs.
//
// `services/topology` names them per group, and `services/node` looks them up here.
import { isConvergent } from '../world/convergent/feature.ts';
import type { Feature } from '../world/feature.ts';
import { asOwn } from '../world/stock-mark.ts';
import { accounts, accounts1 } from '../system/accounts.ts';
import { attendance } from '../system/attendance.ts';
import { auctions } from '../stock/auctions.ts';
import { avatars } from '../stock/avatars.ts';
import { cases } from '../system/cases.ts';
import { chat } from '../stock/chat.ts';
import { crafting } from '../demo/crafting.ts';
import { erased } from '../system/erased.ts';
import { erasures } from '../system/erasures.ts';
import { feats } from '../demo/feats.ts';
import { forges } from '../demo/forges.ts';
import { freight } from '../demo/freight.ts';
import { friends } from '../stock/friends.ts';
import { gifts } from '../system/gifts.ts';
import { guilds } from '../stock/guilds.ts';
import { holdings } from '../system/holdings.ts';
import { holdingsStaff } from '../system/holdings-staff.ts';
import { hunting } from '../demo/hunting.ts';
import { idleGuests } from '../system/idle-guests.ts';
import { idleHoldings } from '../system/idle-holdings.ts';
import { locks } from '../stock/locks.ts';
import { land } from '../demo/land.ts';
import { landStaff } from '../demo/land-staff.ts';
import { looks } from '../system/looks.ts';
import { mail } from '../stock/mail.ts';
import { mailStaff } from '../stock/mail-staff.ts';
import { moderation, moderation1 } from '../system/moderation.ts';
import { names } from '../system/names.ts';
import { namesStaff } from '../system/names-staff.ts';
import { placement } from '../system/placement.ts';
import { proofs, proofs1 } from '../system/proofs.ts';
import { quests } from '../demo/quests.ts';
import { registrar } from '../stock/registrar.ts';
import { reports } from '../stock/reports.ts';
import { restrictions } from '../system/restrictions.ts';
import { rewards } from '../stock/rewards.ts';
import { roster } from '../stock/roster.ts';
import { sanctions } from '../system/sanctions.ts';
import { sessions } from '../system/sessions.ts';
import { spawns } from '../system/spawns.ts';
import { spoils } from '../demo/spoils.ts';
import { staff, staff1 } from '../system/staff.ts';
import { stash } from '../demo/stash.ts';
import { succession } from '../stock/succession.ts';
import { trade } from '../system/trade.ts';
import { undo } from '../system/undo.ts';
import { wilds } from '../demo/wilds.ts';
import { shards } from '../world/shards/feature.ts';
import { names1 } from '../system/names-1.ts';

/** Lists every feature that comes with BlueMarble. */
export const stockFeatures: readonly Feature[] = [
  accounts,
  sanctions,
  moderation,
  proofs,
  sessions,
  staff,
  looks,
  erasures,
  cases,
  names,
  namesStaff,
  guilds,
  registrar,
  succession,
  holdings,
  holdingsStaff,
  trade,
  shards,
  locks,
  auctions,
  mail,
  mailStaff,
  land,
  landStaff,
  freight,
  rewards,
  gifts,
  attendance,
  spoils,
  undo,
  idleGuests,
  idleHoldings,
  restrictions,
  placement,
  chat,
  reports,
  erased,
  crafting,
  hunting,
  stash,
  wilds,
  forges,
  spawns,
  avatars,
  friends,
  feats,
  quests,
  roster,
];

/** These features run in logs. The others run in the CRDT store, on each of its replicas. */
export const loggedFeatures: readonly Feature[] = stockFeatures.filter((feature) => !isConvergent(feature));

/** Maps a feature to the one that handles its events or outbox tasks. That one must be a stock feature too. */
const ERRANDS_TO: Readonly<Record<string, string>> = {
  moderation: 'sanctions',
  quests: 'rewards',
  roster: 'registrar',
  wilds: 'spoils',
  forges: 'spoils',
  reports: 'cases',
};

/** Returns the names that must be stock features for this one to work: its own, and those it depends on. */
export function standsOn({ name, needs }: Pick<Feature, 'name' | 'needs'>): readonly string[] {
  const errands = ERRANDS_TO[name];
  return errands === undefined ? [name, ...needs] : [name, errands, ...needs];
}

/**
 * Returns the stock features plus a studio's own. A studio's feature replaces the stock feature of the same name. Stock
 * features that depend on a replaced one are left out.
 */
export function worldFeatures(own: readonly Feature[]): readonly Feature[] {
  const out = new Set(own.map(({ name }) => name));
  const kept = stockFeatures.filter((feature) => {
    if (standsOn(feature).some((name) => out.has(name))) out.add(feature.name);
    return !out.has(feature.name);
  });
  return [...kept, ...own.map(asOwn)];
}

/** These features came after the first releases, and stayed at version 1 until `sessions` was added. */
const BEFORE_SESSIONS = [moderation1, proofs1, staff1] as readonly unknown[] as readonly Feature[];

/** These earlier versions of stock features replay the log entries of their time. */
export const formerFeatures: readonly Feature[] = [names1 as Feature, accounts1 as Feature, ...BEFORE_SESSIONS];

/** Maps a stock feature to an earlier version whose calls its newest version still accepts in full. */
export const sameCallsAs: Readonly<Record<string, number>> = { accounts: 1, ...versionsOf(BEFORE_SESSIONS) };

/** Stock features had these versions in 0.1.0. */
export const firstVersions: Readonly<Record<string, number>> = {
  accounts: 1,
  names: 1,
  holdings: 3,
  trade: 1,
  placement: 2,
  chat: 1,
  crafting: 1,
};
const WITH_GUILDS: Readonly<Record<string, number>> = { ...firstVersions, names: 2, guilds: 1 };

/** Returns the versions that a log started with, if nothing records them. Its features show how old it is. */
export function foundingVersions(features: readonly string[]): Readonly<Record<string, number>> {
  const versions = features.includes('guilds') ? WITH_GUILDS : firstVersions;
  if (features.includes('sessions')) return { ...versions, accounts: 2 };
  return { ...versions, ...versionsOf(BEFORE_SESSIONS.filter(({ name }) => features.includes(name))) };
}

function versionsOf(features: readonly Feature[]): Readonly<Record<string, number>> {
  return Object.fromEntries(features.map(({ name, version }) => [name, version]));
}

/** Every call looks up its feature here. */
const byName: ReadonlyMap<string, Feature> = new Map(stockFeatures.map((feature) => [feature.name, feature]));

/** Returns `undefined` if the stock world has no replicated feature of this name. */
export function findFeature(name: string): Feature | undefined {
  return byName.get(name);
}
