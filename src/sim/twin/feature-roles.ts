// Says which features the twin test runs on both sides, and which ones only give rules their surroundings.
//
// The features that carry calls and rows between logs are in neither list: the whole world needs none of their work.
import type { FeatureState } from '../../authoring/core/feature-state.ts';
import { Call } from '../../authoring/core/entry.ts';
import { BOARD } from '../../stock/seasons/season-news.ts';
import { REGION_VISITS, WHEREABOUTS } from '../../wire/accounts/region-visits.ts';
import { BAG_STAFF } from '../../wire/economy/bags.ts';
import { SHARDS } from '../../wire/economy/journeys.ts';
import { MIRRORS } from '../../wire/events/mirrors.ts';
import { REPLIES } from '../../wire/events/requests.ts';
import { EVENTS } from '../../world/core/events.ts';
import type { Feature } from '../../world/core/feature.ts';
import { LEVEL_STAYS } from '../../world/maps/level-stays.ts';
import { STAYS } from '../../world/maps/stays.ts';
import { PLOTS } from '../../world/terrain/terrain.ts';
import type { Table } from '../../world/tables/table.ts';
import { SANCTIONS } from '../../wire/staff/sanction-calls.ts';
import { CALENDAR_COPY } from '../../wire/settings/copy-calls.ts';
import { GUILD_COPIES } from '../../wire/economy/guild-bags.ts';
import { GOODS, ORDERS } from '../../wire/economy/orders.ts';
import type { ZonedState } from '../../world/partitions/table-zoning.ts';

/** The rows of these features depend on when messages arrive, at any size. The whole world gets them with each rule. */
const SURROUNDINGS: ReadonlySet<string> = new Set([
  SANCTIONS,
  CALENDAR_COPY,
  PLOTS,
  MIRRORS,
  ORDERS,
  REGION_VISITS,
  REPLIES,
  WHEREABOUTS,
  GUILD_COPIES,
  BOARD,
]);

interface Part {
  readonly feature: Feature;
  readonly state: unknown;
}

/** Returns whether the feature has rules of the game. */
export function hasGameRules({ name, isEverywhere, asksLogs }: Feature): boolean {
  if (name === BAG_STAFF) return true;
  return !name.startsWith('$') && name !== SHARDS && name !== EVENTS && isEverywhere !== true && asksLogs === undefined;
}

/** The whole world also repeats the rules of `$goods`, because they change the ledger. */
export function isRepeated(feature: Feature): boolean {
  return hasGameRules(feature) || feature.name === GOODS;
}

export function surroundingTables(parts: readonly Part[]): readonly Table[] {
  return parts.flatMap(({ feature, state }) =>
    SURROUNDINGS.has(feature.name) ? ((state as ZonedState).whole ?? (state as ZonedState)).tables : [],
  );
}

/** Returns the tables that must have the same rows on both sides. Hidden tables count and wait for each log apart. */
export function gameTables({ feature, state }: Part): readonly Table[] {
  return isRepeated(feature) ? (feature.tables?.(state) ?? []).filter(({ name }) => !name.includes('$', 1)) : [];
}

/** Returns the tables in which a rule must make the same changes on both sides. A `move` changes a stay. */
export function writtenTables(part: Part): readonly Table[] {
  return [
    ...gameTables(part),
    ...surroundingTables([part]).filter(({ name }) => name === STAYS || name === LEVEL_STAYS),
  ];
}

/** Returns whether `feature()` has made the feature of this state. */
export function isAuthored(state: unknown): state is FeatureState {
  return (state as Partial<FeatureState> | undefined)?.call instanceof Call;
}
