// Records which features, and which versions of them, released worlds have.
//
// Nodes replay old entries by this record, and announce their rules as 0.4.0 does. Frozen: only add to it.
import { hasStacks } from '../item-holdings.ts';

/** A world file without options has these features, in this order. The list is frozen. */
export const defaultFeatureNames: readonly string[] = [
  'accounts sanctions moderation proofs sessions staff looks erasures cases',
  'names names-staff guilds registrar succession',
  'holdings holdings-staff trade shards locks auctions mail mail-staff land land-staff freight rewards gifts',
  'attendance spoils undo idle-guests idle-holdings restrictions',
  'placement',
  'chat reports erased crafting hunting stash wilds forges spawns avatars',
  'friends feats quests roster',
].flatMap((line) => line.split(' '));

/** These features came with 418a08b, and stayed at version 1 until `sessions` was added. */
const BEFORE_SESSIONS: Readonly<Record<string, number>> = {
  moderation: 1653036940,
  proofs: 2031528936,
  staff: 1380808519,
};

/** Only the former engine has these versions. It changes a log to today's before it hands the state over. */
export const formerVersions: Readonly<Record<string, number>> = { names: 1, accounts: 1, ...BEFORE_SESSIONS };

/** Maps a stock feature to an earlier version whose calls its newest version still accepts in full. */
export const sameCallsAs: Readonly<Record<string, number>> = { accounts: 1, ...BEFORE_SESSIONS };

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

/**
 * Returns the versions that a log started with, if nothing records them. Its features show how old it is. `today` has
 * the versions that the world wants for them.
 */
export function foundingVersions(
  features: readonly string[],
  today: Readonly<Record<string, number>> = {},
): Readonly<Record<string, number>> {
  const { holdings, trade } = today;
  // A publish records the first versions, so this world has always had its catalogue. The plain ledger would give its
  // first players numbered items of kinds that stack, and then refuse the catalogue for good.
  const goods = holdings !== undefined && hasStacks(holdings) && trade !== undefined ? { holdings, trade } : {};
  const versions = { ...(features.includes('guilds') ? WITH_GUILDS : firstVersions), ...goods };
  if (features.includes('sessions')) return { ...versions, accounts: 2 };
  return {
    ...versions,
    ...Object.fromEntries(Object.entries(BEFORE_SESSIONS).filter(([name]) => features.includes(name))),
  };
}
