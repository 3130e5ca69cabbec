// Names the tables whose rows stay in their realm when their players leave it.
//
// `realm merge` lists them before it begins, and `simulate` at each travel.
import type { Feature } from '../core/feature.ts';
import { studioFeatures } from '../core/stock-mark.ts';
import { type HeldFeature, markedTablesOf } from './declared-rows.ts';
import { namingColumns } from './naming-columns.ts';

export interface TableLeftBehind {
  /** Names it as `feature.part`. */
  readonly table: string;
  readonly rows: number;
  /** Its rows may be players' property, because a column names a player. */
  readonly namesPlayers: boolean;
}

/** Returns whether a table belongs to a studio's regional feature. Hidden tables only count and wait. */
export function staysBehind(features: readonly Feature[], table: string): boolean {
  const isOwner = ({ name, promise }: Feature): boolean => promise === 'regional' && table.startsWith(`${name}.`);
  return !table.includes('$') && studioFeatures(features).some(isOwner);
}

/** Lists such tables of one region or zone, unless they are empty. */
export function tablesLeftBehind(parts: readonly HeldFeature[]): readonly TableLeftBehind[] {
  return parts.flatMap((part) =>
    markedTablesOf(part)
      .filter(({ table }) => table.size > 0 && staysBehind([part.feature], table.name))
      .map(({ table, marks }) => ({
        table: table.name,
        rows: table.size,
        namesPlayers: namingColumns(marks).length > 0,
      })),
  );
}
