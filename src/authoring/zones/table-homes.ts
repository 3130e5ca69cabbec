// Finds the partition of each row of a regional feature, and names the tables that can't be zoned.
//
// `feature-zoning.ts` asks once for each feature. A table names its partition with `.zonedBy()`. Without that, this file
// infers the partition only where no rule could silently miss a row. Faults stop only `zone split`: the feature runs as
// before.
// Logs reply with these sentences, so a new wording needs a gate in `zoned-rule-changes.ts`.
import type { Home } from '../../world/partitions/table-zoning.ts';
import type { FeaturePlan, SavedTable } from '../core/plan.ts';
import { type Table, having } from '../core/table.ts';
import { storedTables } from '../core/part-kind.ts';

export interface TableHomes {
  /** By part. It lacks the tables that have a fault. */
  readonly homes: ReadonlyMap<string, Home>;
  readonly faults: readonly string[];
}

const APART = 'give it a place or a player, or move it to a linearizable feature';

export function tableHomes(feature: string, plan: FeaturePlan): TableHomes {
  const tables = storedTables(plan);
  const homes = new Map<string, Home>();
  const faults: string[] = [];
  for (const [part, table] of tables) {
    const isOnMaps = '~atlas' in (plan.parts[table.zoned?.of ?? ''] ?? {});
    const home = isOnMaps ? objectHome(table) : homeOf(table, feature);
    const fault =
      typeof home === 'string'
        ? home
        : ((isOnMaps ? undefined : anchorFault(table, tables, feature)) ??
          homeFault(table, home) ??
          savedFault(table, plan.saved?.tables[part]));
    if (fault !== undefined) faults.push(`${feature}.${part} ${fault}`);
    else if (typeof home !== 'string') homes.set(part, home);
  }
  return { homes, faults };
}

/** Returns the end of a sentence instead, if the table has no partition. */
function homeOf(table: Table, feature: string): Home | string {
  if (table.zoned === undefined) return inferredHome(table) ?? `names no partition for its rows: ${adviceFor(table)}`;
  const { column, of } = table.zoned;
  if (!Object.hasOwn(table.columns, column))
    return `is zoned by "${column}", but has no such column: name one of its own`;
  if (of !== undefined) return { kind: 'row', column, of: `${feature}.${of}` };
  if (having(table, 'place').includes(column)) return { kind: 'place', column };
  if (playersOf(table).includes(column)) return { kind: 'player', column };
  return `is zoned by "${column}", which is no t.place and no t.player: name its table, as in .zonedBy('${column}', { of: 'beasts' })`;
}

function objectHome(table: Table): Home | string {
  const { column = '', of } = table.zoned ?? {};
  if (having(table, 'key').join() === column && !hasId(table)) return { kind: 'object', column };
  return `belongs to an object of "${of}": make "${column}" its only key, and store the object's ID there`;
}

function inferredHome(table: Table): Home | undefined {
  const [[place, ...morePlaces], keys] = [having(table, 'place'), having(table, 'key')];
  if (place !== undefined)
    return hasId(table) && morePlaces.length === 0 ? { kind: 'place', column: place } : undefined;
  const [player, ...morePlayers] = playersOf(table).filter((name) => keys.includes(name));
  if (player === undefined || morePlayers.length > 0) return undefined;
  // Such an index finds the rows of many players. They may rather belong to the thing that it names.
  const isSearched = having(table, 'index').some((name) => name !== player) || Object.keys(table.found).length > 0;
  return isSearched ? undefined : { kind: 'player', column: player };
}

function adviceFor(table: Table): string {
  const keys = having(table, 'key');
  const [[place], players] = [having(table, 'place'), playersOf(table)];
  const fits = (name: string): boolean => hasId(table) || keys.includes(name);
  const reference = having(table, 'index').find((name) => fits(name) && !players.includes(name));
  const choices = [
    ...(place === undefined ? [] : [`.zonedBy('${place}') if each key is used once in a region`]),
    ...(reference === undefined ? [] : [`.zonedBy('${reference}', { of: '…' }) if rows belong to a row with a place`]),
    ...players.filter(fits).map((name) => `.zonedBy('${name}') if rows follow that player`),
  ];
  return choices.length === 0 ? APART : `write ${choices.join(', or ')}`;
}

function anchorFault({ zoned }: Table, tables: ReadonlyMap<string, Table>, feature: string): string | undefined {
  if (zoned?.of === undefined) return undefined;
  const anchors = tables.get(zoned.of);
  const home = anchors && homeOf(anchors, feature);
  if (anchors && typeof home === 'object' && home.kind === 'place' && having(anchors, 'key').length === 1)
    return undefined;
  return `belongs to "${zoned.of}": name a table of the same feature that has one key column and is zoned by its place`;
}

function homeFault(table: Table, { kind, column }: Home): string | undefined {
  if (having(table, 'optional').includes(column))
    return `has no partition while "${column}" is null: remove .optional from that column`;
  if (kind !== 'place' && !hasId(table) && !having(table, 'key').includes(column))
    return `could have one key in two zones: add .key to "${column}", or make the key a t.id`;
  if (kind === 'player' && having(table, 'bag').length > 0 && !having(table, 'key').includes(column))
    return `has a bag, which can't follow a row from player to player: add .key to "${column}"`;
  const [place] = having(table, 'place');
  if (place !== undefined && place !== column && having(table, 'seen').length > 0)
    return `is seen at its place, so its rows must live there: write .zonedBy('${place}')`;
  const unique = having(table, 'unique').find((name) => name !== column && !having(table, 'auto').includes(name));
  if (unique !== undefined)
    return `can't keep "${unique}" unique across zones: make it .index, or move the table to a linearizable feature`;
  const ranking = Object.entries(table.compound).find(([, [first]]) => first !== column);
  if (ranking !== undefined)
    return `can't sort the rows of all zones in the index "${ranking[0]}": move the ranking to a linearizable feature`;
  const raw = Object.keys(table.columns).find((name) => table.columns[name]?.['~column'].kept.form === undefined);
  return raw === undefined ? undefined : `has bytes of its own in "${raw}", which can't travel: use a column of t`;
}

function savedFault(table: Table, saved: SavedTable | undefined): string | undefined {
  if (saved?.isSingle === true) return `is saved as one row, which has no partition: ${APART}`;
  if (saved?.archivedLast !== undefined) return "has archivedLast, which can't tell a move from a delete: remove it";
  if (saved === undefined || having(table, 'auto').length === 0) return undefined;
  return 'numbers its rows by log position, so two zones would give one number: remove .savedAs()';
}

export function hasId(table: Table): boolean {
  return having(table, 'auto').some((name) => having(table, 'key').includes(name));
}

export function playersOf({ columns }: Table): readonly string[] {
  return Object.keys(columns).filter((name) => columns[name]?.['~column'].personal?.kind === 'player');
}
