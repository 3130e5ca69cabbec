// A state of tables under the next rules of its log: the rows go over in memory, however many there are.
//
// `parts.ts` asks for it when rules change, and beforehand for what can be built until then. Tables are found by name, then by the
// name that they had before. Nothing of the former state changes, so a log that refuses the rules goes on with it.
import { InvalidInputError } from '../base/errors.ts';
import type { Feature, NeededStates } from './feature.ts';
import type { Table } from './tables/table.ts';

/** A feature with its state, both of former rules. */
export interface FormerState {
  readonly feature: Feature;
  readonly state: unknown;
}

/** Whether both keep their state in tables, and nobody wrote a migration. */
export function isHandedOver(from: Feature, to: Feature): boolean {
  return from.tables !== undefined && to.tables !== undefined && to.migrate?.[from.version] === undefined;
}

/** Throws `InvalidInputError` with a sentence for the author where the rows don't fit. */
export function handedOver(feature: Feature, needed: NeededStates, former: FormerState): unknown {
  const state = feature.create(needed);
  const left = new Set(tablesOf(former));
  for (const { table, source } of pairsOf({ feature, state }, former)) {
    if (source === undefined) continue;
    table.takeOver(source);
    left.delete(source);
  }
  const removed = feature.removed?.map((name) => partOf(feature, name));
  for (const { name: full, size } of left) {
    const name = partOf(former.feature, full);
    if (size === 0 || removed?.includes(name) === true) continue;
    throw new InvalidInputError(
      `${full} is gone, and ${size === 1 ? 'a row is' : `${size} rows are`} in it: put the table back, write .was('${name}') behind ` +
        `the one that has its rows now, or delete them with \`${name}: removed\``,
    );
  }
  return state;
}

/** What can be done before the rows go over, for each table that has something. */
export function preparations(
  feature: Feature,
  needed: NeededStates,
  former: FormerState,
): readonly Generator<undefined, undefined>[] {
  const state = feature.create(needed);
  return pairsOf({ feature, state }, former).flatMap(({ table, source }) => source?.preparing(table) ?? []);
}

/** What is left to do behind a change: rows that nobody has touched since have former columns. */
export function renewals(part: FormerState): readonly Generator<undefined, undefined>[] {
  return tablesOf(part).flatMap((table) => table.renewing() ?? []);
}

function pairsOf(
  today: FormerState,
  former: FormerState,
): readonly { readonly table: Table; readonly source: Table | undefined }[] {
  const before = new Map(tablesOf(former).map((table) => [partOf(former.feature, table.name), table]));
  return tablesOf(today).map((table) => {
    const [name, wasNamed] = [table.name, table.plan.wasNamed ?? ''].map((each) => partOf(today.feature, each));
    return { table, source: before.get(name ?? '') ?? before.get(wasNamed ?? '') };
  });
}

/** A table's name without that of its feature, which may have another one by now. */
function partOf({ name }: Feature, table: string): string {
  return table.startsWith(`${name}.`) ? table.slice(name.length + 1) : table;
}

function tablesOf({ feature, state }: FormerState): readonly Table[] {
  return feature.tables?.(state) ?? [];
}
