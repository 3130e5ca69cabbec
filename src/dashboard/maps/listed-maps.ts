// Chooses the rows of the list of maps. A search and a limit keep it short, however many instances are open.
//
// `map-list.tsx` shows them. It's pure.
import type { MapKind } from '../../wire/page/map-views.ts';

export interface MapRow {
  readonly id: number;
  readonly label: string;
  readonly players: number;
  readonly things: number;
}

/** Names an instance by its map and its ID, such as "vault 17". */
export function labelOf(map: { readonly id: number; readonly name: string; readonly isInstance: boolean }): string {
  return map.isInstance ? `${map.name} ${map.id}` : map.name;
}

/**
 * Returns the maps or the instances whose label has `search` in it. Instances with players come first. Otherwise rows
 * keep the order of their opening, so that they don't jump under the pointer.
 */
export function rowsOf(kinds: readonly MapKind[], areInstances: boolean, search: string): readonly MapRow[] {
  const wanted = search.trim().toLowerCase();
  const rows = kinds
    .filter(({ isInstance }) => isInstance === areInstances)
    .flatMap((kind) =>
      kind.open.map(([id, players, things]) => ({ id, label: labelOf({ ...kind, id }), players, things })),
    )
    .filter(({ label }) => label.toLowerCase().includes(wanted));
  return areInstances ? rows.sort((a, b) => Number(b.players > 0) - Number(a.players > 0) || a.id - b.id) : rows;
}
