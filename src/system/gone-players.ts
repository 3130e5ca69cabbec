// Reads in the log of accounts which players are erased or deleted.
//
// `moderation.ts` keeps a tombstone for each of them among the sanctions, so that every log knows.
import type { FeatureState } from '../authoring/core/feature-state.ts';
import type { ReadRows } from '../authoring/core/rows.ts';
import { CHARACTERS } from '../wire/accounts/character-calls.ts';
import type { ObjectOf } from '../wire/columns.ts';
import { SEARCHED_AT_ONCE, type searchedPage, type searchStart } from '../wire/staff/sanction-calls.ts';
import { runningFeaturesOf } from '../world/core/log-features.ts';
import { isOwnFeature } from '../world/core/stock-mark.ts';
import type { InLog } from './account-characters.ts';

/** No erasure and no account has this number. */
const END: number = Number.MAX_SAFE_INTEGER;

export interface Departure {
  readonly reason: 'deleted' | 'erased';
  readonly atMs: number;
}

/** Returns why and since when a player is gone, or `undefined` if they aren't. */
export function departureOf(context: InLog, player: number): Departure | undefined {
  const { erasures, members } = tablesIn(context);
  const erasure = erasures?.get(player);
  if (erasure !== undefined && erasure['number'] !== 0) return { reason: 'erased', atMs: Number(erasure['dueAtMs']) };
  const atMs = members?.get(player)?.['deletedAtMs'];
  return typeof atMs === 'number' ? { reason: 'deleted', atMs } : undefined;
}

/** Returns a page of the gone players. Pages overlap by one account. */
export function searchGone(context: InLog, start: ObjectOf<typeof searchStart>): ObjectOf<typeof searchedPage> {
  const { erasures, members } = tablesIn(context);
  const erased = erasures?.range('number', { from: Math.max(1, start.erasure), max: SEARCHED_AT_ONCE }) ?? [];
  const characters = members?.range('account', { from: start.account, max: SEARCHED_AT_ONCE }) ?? [];
  const erasure = Number(erased[SEARCHED_AT_ONCE - 1]?.['number'] ?? END);
  const account = Number(characters[SEARCHED_AT_ONCE - 1]?.['account'] ?? END);
  const gone = [...erased, ...characters.filter((row) => row['deletedAtMs'] !== null)];
  return {
    players: gone.map((row) => Number(row['player'])),
    next: erasure === END && account === END ? null : { erasure, account },
  };
}

function tablesIn(context: InLog): Readonly<Record<'erasures' | 'members', ReadRows | undefined>> {
  const rowsOf = (name: string, table: string): ReadRows | undefined => {
    const part = runningFeaturesOf(context).find(({ feature }) => feature.name === name && !isOwnFeature(feature));
    return (part?.state as FeatureState | undefined)?.reading[table] as ReadRows | undefined;
  };
  return { erasures: rowsOf('erasures', 'erasures'), members: rowsOf(CHARACTERS, 'members') };
}
