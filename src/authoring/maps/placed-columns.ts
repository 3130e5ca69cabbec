// Reads from a table's columns how its rows stand on maps, and whether they outlive an instance.
//
// `world-maps.ts` gives the result to `$plots`.
import type { Trait } from '../../wire/columns.ts';
import type { PersonalMark } from '../../wire/personal-marks.ts';
import { formOf } from '../../wire/schema.ts';
import type { PlacedColumns } from '../../world/terrain/placed-rows.ts';
import { type Table, having } from '../core/table.ts';

/** Returns `undefined` for a table without a place. */
export function placedColumnsOf(table: Table): PlacedColumns | undefined {
  const [place, ...morePlaces] = having(table, 'place');
  if (place === undefined) return undefined;
  const names = Object.keys(table.columns);
  const has = (name: string, trait: Trait): boolean => having(table, trait).includes(name);
  const players = names.filter(
    (name) => table.columns[name]?.['~column'].personal?.kind === 'player' && !has(name, 'optional'),
  );
  const owner = players.find((name) => has(name, 'key') || has(name, 'unique') || table.zoned?.column === name);
  const blocking = having(table, 'blocks');
  const hasValues = names.some((name) => name !== place && name !== owner && !has(name, 'key'));
  const isScenery = players.length === 0 && having(table, 'seen').length > 0;
  return {
    place,
    morePlaces: morePlaces.filter((name) => owner !== undefined || has(name, 'optional')),
    optional: having(table, 'optional'),
    blocking,
    owner,
    objectKeys: having(table, 'key').filter((name) => !players.includes(name) && !has(name, 'auto')),
    outlivesMap: has(place, 'optional') ? !isScenery : owner !== undefined && hasValues && blocking.length === 0,
  };
}

/** A player's own hidden row may keep a place that means "any channel", as the target of a later `move`. */
export function mayKeepOriginal(table: Table): boolean {
  return placedColumnsOf(table)?.owner !== undefined && having(table, 'seen').length === 0;
}

/** Lists the columns that may name players, also in lists and objects. */
export function namingColumnsOf({ columns }: Table): readonly string[] {
  return Object.keys(columns).filter((name) => mayNamePlayer(columns[name]?.['~column'].personal));
}

/** Whether the table's only key may be the ID of a map's object. */
export function mayBeKeyedByObject(table: Table): boolean {
  const [key, other] = having(table, 'key').map((name) => table.columns[name]?.['~column']);
  if (key === undefined || other !== undefined) return false;
  return formOf(key.kept).kind === 'integer' && key.personal === undefined && !key.traits.includes('auto');
}

function mayNamePlayer(mark: PersonalMark | undefined): boolean {
  if (mark?.kind === 'fields') return Object.values(mark.of).some(mayNamePlayer);
  return mark?.kind === 'list' ? mayNamePlayer(mark.of) : mark?.kind === 'player' || mark?.kind === 'other';
}
