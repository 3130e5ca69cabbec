// Moves a feature's hidden state to the new names when its tables or columns are renamed.
//
// `logged-feature.ts` hands it to the log, which calls it when the rules change. The hidden state is the last number of each
// `t.id`, the progress of each `.at`, the rows to try again, and the names that tables and columns had before.
// The former state never changes: a log that refuses the new rules goes on with it.
import { InvalidInputError } from '../../base/errors.ts';
import { END_OF_PASS, type HeldTable } from '../../world/goods/held-rows.ts';
import type { Hiding } from '../../world/tables/hidden-values.ts';
import type { MovedNames, Renaming } from '../../world/tables/renaming.ts';
import type { Table } from '../../world/tables/table.ts';
import type { AgainRow, ReachedRow } from './due-rows.ts';
import type { Table as TablePart } from './table.ts';

/** Longer names than authors give. */
export const NAME_MAX = 256;
/** Begins the name of a row in `reached` that lists earlier names. No table's name begins so. */
export const EARLIER = '$was ';
/** Begins the name of a row in `reached` that says what the last change has hidden. The next change deletes it. */
const HIDING = `${EARLIER}hidden in `;
/** A row's key has at most this many characters as JSON. */
export const KEY_MAX = 65_536;
/** A rename copies the rows to try again in one turn, and one entry may change only twice as many. */
export const MOVED_RETRIES_MAX = 50_000;

export interface HiddenTables {
  readonly reached: Table<ReachedRow>;
  readonly again: Table<AgainRow>;
  /** Maps each name from `.was` to today's name. A feature that 0.1.0 has retired may still have rows under it. */
  readonly aliases: ReadonlyMap<string, string>;
}

interface WithHidden {
  readonly hidden: HiddenTables | undefined;
  readonly held: HeldTable | undefined;
}

/** Lists the names that `table.column` may have had before its renames. */
export function formerColumnNames(part: string, table: TablePart, column: string): readonly string[] {
  const [tableWas = part, columnWas = column] = [table.formerly, table.columns[column]?.['~column'].formerly];
  return [`${tableWas}.${columnWas}`, `${tableWas}.${column}`, `${part}.${columnWas}`];
}

export function aliasesOf(
  tables: readonly { readonly part: string; readonly table: TablePart }[],
): HiddenTables['aliases'] {
  const all = tables.flatMap(({ part, table }) => [
    [part, table.formerly ?? part],
    ...Object.keys(table.columns).map((column) => [`${part}.${column}`, ...formerColumnNames(part, table, column)]),
  ]);
  const inUse = new Set(all.map(([name]) => name));
  return new Map(
    all.flatMap(([name = '', ...former]) => former.filter((each) => !inUse.has(each)).map((each) => [each, name])),
  );
}

export function renamingOf(): Renaming<WithHidden> {
  return {
    earlierNames({ hidden }, path) {
      const row = hidden?.reached.get(EARLIER + path);
      return row === undefined ? [] : (JSON.parse(row.key) as readonly string[]);
    },
    follow({ hidden, held }, { hidden: former, held: formerHeld }, names) {
      if (formerHeld !== undefined) held?.takeOver(formerHeld as unknown as Table);
      // The feature may return in the middle of a release.
      held?.delete(held.keyOf(END_OF_PASS));
      if (hidden === undefined || former === undefined) return;
      moveReached(hidden.reached, former, names);
      moveAgain(hidden.again, former, names);
      for (const [table, hiding] of names.hidings ?? []) keepHiding(hidden.reached, table, hiding);
    },
  };
}

/** Rows that are on their way from another log still have the former columns. So the last change leaves a note for them. */
function keepHiding(reached: Table<ReachedRow>, table: string, hiding: Hiding): void {
  // JSON can't hold the function that hides a layer's tiles.
  const dropped = hiding.dropped.filter(({ hide }) => hide === undefined);
  const [name, key] = [HIDING + table, JSON.stringify({ ...hiding, dropped })];
  if (dropped.length > 0 && name.length <= NAME_MAX && key.length <= KEY_MAX) reached.insert({ name, count: 0, key });
}

/** Returns what the last change has hidden of a table, or `undefined` if it has hidden nothing. */
export function keptHiding(hidden: HiddenTables | undefined, table: string): Hiding | undefined {
  const row = hidden?.reached.get(HIDING + table);
  return row && (JSON.parse(row.key) as Hiding);
}

function moveReached(
  next: Table<ReachedRow>,
  { reached, aliases }: HiddenTables,
  { moves, earlier }: MovedNames,
): void {
  const targets = new Set(moves.values());
  for (const row of reached) {
    if (row.name.startsWith(EARLIER) || aliases.has(row.name)) continue;
    const name = moves.get(row.name);
    // A deleted table keeps its row, so that it never repeats a number if it returns.
    if (name !== undefined || !targets.has(row.name)) next.put({ ...row, name: name ?? row.name });
  }
  for (const [alias, formerName] of aliases) {
    const [row, name] = [reached.get(alias), moves.get(formerName) ?? formerName];
    if (row !== undefined && !next.has(name)) next.insert({ ...row, name });
  }
  for (const [path, names] of earlier) {
    const name = EARLIER + path;
    if (names.length > 0 && name.length <= NAME_MAX) next.insert({ name, count: 0, key: JSON.stringify(names) });
  }
}

function moveAgain(next: Table<AgainRow>, { again, aliases }: HiddenTables, { moves }: MovedNames): void {
  const isRenamed = aliases.size > 0 || [...moves].some(([from, to]) => from !== to);
  const staying = [...moves].filter(([from, to]) => from === to && !aliases.has(from));
  const moving = again.size - staying.reduce((sum, [name]) => sum + again.count('at', name), 0);
  if (!isRenamed || moving === 0) return next.takeOver(again as unknown as Table);
  if (again.size > MOVED_RETRIES_MAX) {
    throw new InvalidInputError(
      `${again.size} rows are overdue for their .at rules, and a rename can move at most ${MOVED_RETRIES_MAX}. ` +
        'Publish without the rename, and rename once the rules have handled these rows',
    );
  }
  for (const row of again) {
    const at = moves.get(aliases.get(row.at) ?? row.at);
    if (at !== undefined) next.put({ ...row, at });
  }
}
