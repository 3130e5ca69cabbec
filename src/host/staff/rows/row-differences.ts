// Compares a table's past with its rows of today, and says what a restore would do to each row.
//
// The preview shows the result. The restore compares again, and makes only the changes that the preview had.
import { StartError } from '../../../adapters/node/start-error.ts';
import { InvalidInputError } from '../../../base/errors.ts';
import { isOfStore } from '../../../services/calls/group-calls.ts';
import { storedDecimals } from '../../../wire/decimals.ts';
import type { RowValues } from '../../../wire/personal.ts';
import { formOf } from '../../../wire/schema.ts';
import { type FoundRow, isSameValue, type RestoredRow } from '../../../wire/staff/row-search.ts';
import { PLAYERS_MAX } from '../../../wire/staff/staff-calls.ts';
import type { Correctable, Restorable } from '../../../world/rows/corrections.ts';
import type { Feature } from '../../../world/core/feature.ts';
import { RowFilter } from '../../../world/rows/row-filter.ts';
import { type Fields, keysOf, type Plan } from '../../../world/tables/plan.ts';
import { type PastRow, type PastTable, rowName } from './past-table.ts';

/** With more missing rows than this, reading the whole table is quicker than asking for each. */
const LOOK_UPS_MAX = 200;

export interface RestoredTable {
  readonly feature: Feature & Correctable & Restorable;
  readonly table: string;
  readonly plan: Plan<Fields>;
  /** Has all features of the studio. */
  readonly features: readonly Feature[];
}

export interface Difference extends Pick<PastRow, 'region' | 'key'> {
  readonly name: string;
  readonly kind: 'added' | 'changed' | 'removed';
  readonly edit: RestoredRow;
  /** Names the log that has the row today. */
  readonly log: string | undefined;
  readonly players: readonly number[];
  readonly isErased: boolean;
  /** Says why the row must stay as it is. */
  readonly fault: string | undefined;
}

export interface Comparing extends RestoredTable {
  readonly past: PastTable;
  /** A row counts if it had these values then, or has them today. */
  readonly where: RowValues;
  readonly erased: ReadonlySet<number>;
  readonly nowMs: number;
  /** Returns all of today's rows with these values. */
  read(where: RowValues): Promise<readonly FoundRow[]>;
}

/** `of` is `feature.table`. Throws `StartError` for a table that can't go back. */
export function restoredTable(features: readonly Feature[], of: string): RestoredTable {
  const [name, table = ''] = of.split('.');
  const feature = features.find((each) => each.name === name) as RestoredTable['feature'] | undefined;
  if (feature !== undefined && isOfStore({ feature }))
    throw new StartError(`Copies of ${of} change apart, so a restore could overwrite a newer write. Use \`rows set\`.`);
  const plan = feature?.tableFault === undefined ? undefined : feature.plans.get(table);
  if (feature === undefined || plan === undefined)
    throw new StartError(
      `Your own features have no table ${of}. Stock and hand-written features go back only with the whole world.`,
    );
  const fault = feature.tableFault(table, features);
  if (fault !== undefined) throw new StartError(`Nothing was changed: ${fault}.`);
  return { feature, table, plan, features };
}

/** Removed rows come first, because they may hold a unique value that another row needs. */
export async function differencesOf(o: Comparing): Promise<readonly Difference[]> {
  const { plan, past, where, read } = o;
  const filter = new RowFilter(plan, { where, hidden: true });
  const today = new Map((await read(where)).map((row) => [rowName(row), row]));
  const missing = [...past.rows].filter(([name, { row }]) => !today.has(name) && filter.has(row));
  const names = [...today.keys(), ...missing.map(([name]) => name)];
  const keys = keysOf(plan);
  // A missing row may only have other values by now.
  if (Object.keys(where).some((column) => !keys.includes(column))) {
    const byKey = missing.map(([, { row }]) => Object.fromEntries(keys.map((column) => [column, row[column]])));
    for (const each of byKey.length > LOOK_UPS_MAX ? [{}] : byKey)
      for (const row of await read(each)) today.set(rowName(row), row);
  }
  const all = names.flatMap((name) => differenceOf(o, name, today.get(name)) ?? []);
  return ['removed', 'changed', 'added'].flatMap((kind) => all.filter((each) => each.kind === kind));
}

function differenceOf(o: Comparing, name: string, now: FoundRow | undefined): Difference | undefined {
  const { feature, table, plan, past, erased } = o;
  const then = past.rows.get(name);
  const goesBack = ([column, value]: readonly [string, unknown]): boolean =>
    plan.bags?.includes(column) !== true &&
    (now === undefined || !(past.newColumns.has(column) || isSameValue(value, now.row[column])));
  const columns = then && Object.entries(then.row).filter(goesBack);
  if (columns?.length === 0) return undefined;
  const edit = { was: now?.row ?? null, set: columns ? Object.fromEntries(columns) : null, ran: then?.ran ?? [] };
  const players = [...new Set([edit.was, edit.set].flatMap((row) => feature.playersIn(table, row ?? {})))];
  const isErased = players.some((player) => erased.has(player));
  const { region, key } = (then ?? now) as PastRow | FoundRow;
  const kind = now === undefined ? 'added' : then === undefined ? 'removed' : 'changed';
  const fault = players.length > PLAYERS_MAX ? `it names over ${PLAYERS_MAX} players` : faultOf(o, edit);
  return { name, region, key, kind, edit, log: now?.log, players, isErased, fault };
}

function faultOf({ feature, table, plan, features, nowMs }: Comparing, edit: RestoredRow): string | undefined {
  try {
    for (const [column, value] of Object.entries(edit.set ?? {})) {
      const schema = plan.columns[column];
      schema?.parse(storedDecimals(formOf(schema), value, column), column);
    }
    return feature.rowFault(table, edit, features, nowMs);
  } catch (cause) {
    return cause instanceof InvalidInputError ? cause.message : `its .checkedBy has thrown: ${String(cause)}`;
  }
}
