// Matches a studio's tables with those of its former rules: where each table, column and field gets its values, and which go.
//
// `handed-over.ts` calls it. It changes no table, and depends only on the plans and on the names that the former state remembers.
import { formOf, type Schema } from '../../wire/schema.ts';
import { type ChangedColumn, columnsFrom } from './changed-columns.ts';
import { type Dropped, droppedAt, returningAt } from './dropped-values.ts';
import { converterOf, formerNames, type MatchNotes, type ValueShape } from './inner-values.ts';
import { type MatchedNames, matchNames } from './matched-names.ts';
import type { MovedNames } from './renaming.ts';
import { deepFrozen } from './row-form.ts';
import type { Table } from './table.ts';

/** The author's tables of one feature, by their names within it. */
export interface NamedTables {
  readonly feature: string;
  readonly tables: ReadonlyMap<string, Table>;
}

export interface TablePair {
  readonly table: Table;
  readonly source: Table;
  readonly columns: readonly ChangedColumn[];
  /** The columns and fields that the table loses. It's absent unless a studio has written the table. */
  readonly dropped?: readonly Dropped[];
}

export interface MatchedTables extends MovedNames {
  readonly pairs: readonly TablePair[];
  /** Former tables whose rows nobody takes. */
  readonly left: readonly Table[];
  /** Sentences for the author. With any of them, the rows must not go over. */
  readonly faults: readonly string[];
}

interface MatchOptions {
  /** Tables that the author deletes on purpose. */
  readonly removed: readonly string[];
  readonly earlierNames: MatchNotes['earlierNames'];
  /** Says that an empty former table stands for one with rows. */
  readonly mayHaveRows?: ((table: Table) => boolean) | undefined;
}

export function matchTables(
  from: NamedTables,
  to: NamedTables,
  { removed, earlierNames, mayHaveRows }: MatchOptions,
): MatchedTables {
  const wasOf = ({ tables }: NamedTables, name: string): string | undefined =>
    tables.get(name)?.plan.wasNamed?.split('.').at(-1);
  const names = matchNames(
    formerNames([...from.tables.keys()], (name) => wasOf(from, name), earlierNames),
    new Map([...to.tables.keys()].map((name) => [name, wasOf(to, name)])),
    { path: to.feature, deleted: removed },
  );
  const moves = new Map([...names.sources].map(([name, source]) => [source, name]));
  const earlier = new Map(names.earlier);
  const faults = [...names.doubts];
  const pairs = [...to.tables].flatMap(([name, table]): readonly TablePair[] => {
    const sourceName = names.sources.get(name);
    const source = sourceName === undefined ? undefined : from.tables.get(sourceName);
    if (sourceName === undefined || source === undefined) return [];
    const rows = mayHaveRows?.(source) === true ? 1 : source.size;
    const [dropped, added]: [Dropped[], (readonly string[])[]] = [[], []];
    const notes: MatchNotes = {
      earlierNames,
      matched(matched, paths) {
        for (const [each, was] of matched.sources) moves.set(`${paths.from}.${was}`, `${paths.to}.${each}`);
        for (const [each, before] of matched.earlier) earlier.set(`${paths.to}.${each}`, before);
        const [outer, next] = [namesBehind(sourceName, paths.from), namesBehind(name, paths.to)];
        for (const each of matched.dropped)
          dropped.push(...droppedAt([source.plan, table.plan], { from: [...outer, each], to: [...next, each] }));
        for (const each of matched.earlier.keys()) if (!matched.sources.has(each)) added.push([...next, each]);
        if (rows > 0) faults.push(...matched.doubts.map((sentence) => `${to.feature}.${sentence}`));
      },
      lacksDefault(path, field) {
        if (rows === 0) return;
        faults.push(
          `${to.feature}.${path} is new, and existing rows have no value for it. Write ${field}: ….optional or ….default(value)`,
        );
      },
    };
    const columns = matchColumns({ table: source, path: sourceName }, { table, path: name }, notes);
    return [{ table, source, dropped, columns: columns.map((column) => withReturning(column, table, added)) }];
  });
  const left = names.dropped.flatMap((name) => from.tables.get(name) ?? []);
  return { pairs, left, moves, earlier, faults };
}

/** Returns the column and the fields in a path that begins with this table's name. */
function namesBehind(table: string, path: string): readonly string[] {
  return path.slice(table.length).split('.').slice(1);
}

/** `added` has the paths of all new columns and fields. */
function withReturning(column: ChangedColumn, { plan }: Table, added: readonly (readonly string[])[]): ChangedColumn {
  const returning = added.filter(([name]) => name === column.name).flatMap((path) => returningAt(plan, path));
  return returning.length === 0 ? column : { ...column, returning };
}

interface TableAt {
  readonly table: Table;
  readonly path: string;
}

function matchColumns(from: TableAt, to: TableAt, notes: MatchNotes): readonly ChangedColumn[] {
  const [former, plan] = [from.table.plan, to.table.plan];
  const names: MatchedNames = matchNames(
    formerNames(
      Object.keys(former.columns),
      (name) => former.was?.[name],
      (name) => notes.earlierNames(`${from.path}.${name}`),
    ),
    new Map(Object.keys(plan.columns).map((name) => [name, plan.was?.[name]])),
    { path: to.path },
  );
  notes.matched(names, { from: from.path, to: to.path });
  return columnsFrom(former, plan, (name) => names.sources.get(name)).map((column): ChangedColumn => {
    const { name, source } = column;
    if (source === undefined) return column;
    const convert = converterOf(shapeOf(from, source), shapeOf(to, name), notes);
    if (convert === undefined) return { ...column, isParsed: true };
    const frozen = (value: unknown): unknown => deepFrozen(convert(value));
    return { ...column, fits: 'some', isParsed: true, convert: frozen, conversion: JSON.stringify(plan.inner?.[name]) };
  });
}

function shapeOf({ table: { plan }, path }: TableAt, column: string): ValueShape {
  const form = formOf(plan.columns[column] as Schema<unknown>);
  return { form, inner: plan.inner?.[column], path: `${path}.${column}` };
}
