// Counts the rows of a region or zone that its realm's merge leaves behind.
//
// `$realms` answers with it. It leaves out the engine's hidden tables, which mean nothing to an operator.
import type { CountedRows } from '../../wire/topology/realm-rows.ts';
import type { RunningFeature } from '../core/running-features.ts';
import { isStudios } from '../core/duties.ts';
import { editedTilesIn } from '../layers/layer-edits.ts';

export function countedRows(parts: readonly RunningFeature[]): readonly CountedRows[] {
  return parts
    .filter(({ feature }) => feature.promise === 'regional' && !feature.name.startsWith('$'))
    .flatMap(rowsOf)
    .filter(({ count }) => count > 0);
}

function rowsOf({ feature, state }: RunningFeature): readonly CountedRows[] {
  const { name, shownTables } = feature;
  if (feature.tables === undefined) return isStudios(feature) ? [{ of: name, unit: 'state', count: 1 }] : [];
  return feature.tables(state).flatMap((table): readonly CountedRows[] => {
    const tiles = editedTilesIn(table);
    if (tiles !== undefined) return [{ of: table.name, unit: 'edited tile', count: tiles }];
    const isShown = shownTables === undefined || Object.hasOwn(shownTables, table.name.slice(name.length + 1));
    return isShown ? [{ of: table.name, unit: 'row', count: table.size }] : [];
  });
}
