// Hands a state of tables over to the next rules of its log. The rows go over in memory, however many there are.
//
// `next-features.ts` calls it when the rules change, and beforehand for what can be built until then. Nothing of the
// former state changes, so a log that refuses the rules goes on with it.
//
// A studio's tables are matched by `matched-tables.ts`. Other features find a table or column by its name, then by its
// `.was`.
import { InvalidInputError } from '../../base/errors.ts';
import { RELEASE_GOODS } from '../../wire/economy/held-goods.ts';
import type { Feature, NeededStates } from '../core/feature.ts';
import { mustKeepMaps } from '../maps/maps-change.ts';
import { changedColumns } from '../tables/changed-columns.ts';
import { type MatchedTables, matchTables, type NamedTables } from '../tables/matched-tables.ts';
import type { Hiding } from '../tables/hidden-values.ts';
import { hidingOf, rowsWithValues } from '../tables/dropped-values.ts';
import { type LostValues, unnamedLossText } from '../tables/renaming.ts';
import type { Table } from '../tables/table.ts';
import { mustKeepBags } from '../ledger/bag-changes.ts';

/** A feature with its state, both of former rules. */
export interface FormerState {
  readonly feature: Feature;
  readonly state: unknown;
}

export interface HandOver {
  readonly needed: NeededStates;
  readonly former: FormerState;
  /** Hears which values the change takes away. Counting them reads all rows of their tables. */
  readonly loses?: ((lost: readonly LostValues[]) => void) | undefined;
}

/** Whether both keep their state in tables, and nobody wrote a migration. */
export function isHandedOver(from: Feature, to: Feature): boolean {
  return from.tables !== undefined && to.tables !== undefined && to.migrate?.[from.version] === undefined;
}

/** Throws `InvalidInputError` with a sentence for the author where the rows don't fit. */
export function handedOver(feature: Feature, handOver: HandOver, keepsValues: boolean = true): unknown {
  const { needed, former, loses } = handOver;
  mustKeepGoods(feature, former);
  const state = feature.create(needed);
  const matched = match({ feature, state }, former);
  if (matched.faults.length > 0) throw new InvalidInputError(matched.faults.join('. '));
  mustKeepBags(former, matched);
  const isHiding = keepsValues && isAuthors(feature);
  if (isHiding) mustKeepValues(matched);
  if (isAuthors(feature)) loses?.(lostValues(matched));
  const hidings = new Map<string, Hiding>();
  for (const { table, source, columns, dropped } of matched.pairs) {
    if (isHiding && dropped !== undefined) hidings.set(table.name, hidingOf([source.plan, table.plan], dropped));
    table.takeOver(source, columns, hidings.get(table.name));
  }
  mustKeepMaps(former.feature, state);
  const left = matched.left.filter(({ size }) => size > 0);
  for (const { name: full, size } of left) {
    const name = partOf(former.feature, full);
    if (removedBy(feature).includes(name)) continue;
    throw new InvalidInputError(
      `${full} is gone, and ${size === 1 ? 'a row is' : `${size} rows are`} in it: put the table back, write .was('${name}') behind ` +
        `the one that has its rows now, or delete them with \`${name}: removed\``,
    );
  }
  if (followsRenames(feature, former.feature)) {
    feature.renaming?.follow(state, former.state, { ...matched, hidings });
    feature.undoLog?.(state).commit();
  }
  return state;
}

/** The features that `world()` adds keep copies and work of their own, which no author can name. */
function isAuthors({ name }: Feature): boolean {
  return !name.startsWith('$');
}

/** Values that can't be hidden go only if the file says so, even in a rollback. */
function mustKeepValues({ pairs }: MatchedTables): void {
  for (const { source, dropped = [] } of pairs) {
    const stuck = dropped.find((each) => each.fate === 'stuck' && rowsWithValues(source, each, 1) > 0);
    if (stuck !== undefined) throw new InvalidInputError(unnamedLossText([source.name, ...stuck.from].join('.')));
  }
}

function lostValues({ left, pairs }: MatchedTables): readonly LostValues[] {
  const columns = pairs.flatMap(({ source, dropped = [] }) =>
    dropped.map((each): LostValues => {
      const [name, rows] = [[source.name, ...each.from].join('.'), rowsWithValues(source, each)];
      return { kind: each.fate === 'removed' ? 'column' : 'hidden', name, rows };
    }),
  );
  const tables = left.map(({ name, size }): LostValues => ({ kind: 'table', name, rows: size }));
  return [...tables, ...columns].filter(({ rows }) => rows > 0);
}

/** Without `holdings`, neither a rule nor an operator could free the goods. A hand-written feature can, without a record. */
function mustKeepGoods(next: Feature, { feature: { name, goods }, state }: FormerState): void {
  if (goods === undefined || next.goods !== undefined) return;
  if (next.renaming === undefined && next.needs.includes(goods.keeper)) return;
  for (const { held } of goods.rowsOf(state)) {
    if (held === 0) continue;
    throw new InvalidInputError(
      `"${name}" still holds gold or items, which would stay locked without \`${goods.keeper}\`. Keep \`${goods.keeper}\` ` +
        `among its parts until its rules have freed them, or remove the feature and run \`${RELEASE_GOODS}\``,
    );
  }
}

/** What can be done before the rows go over, for each table that has something. */
export function preparations(feature: Feature, handOver: HandOver): readonly Generator<undefined, undefined>[] {
  const matched = match({ feature, state: feature.create(handOver.needed) }, handOver.former);
  if (isAuthors(feature)) handOver.loses?.(lostValues(matched));
  return matched.pairs.flatMap(({ table, source, columns }) => source.preparing(table, columns) ?? []);
}

/** What is left to do behind a change: rows that nobody has touched since have former columns. */
export function renewals(part: FormerState): readonly Generator<undefined, undefined>[] {
  return tablesOf(part).flatMap((table) => table.renewing() ?? []);
}

function followsRenames(next: Feature, former: Feature): boolean {
  return next.renaming !== undefined && former.renaming !== undefined;
}

/** Finds where each table of `next` gets its rows. It changes nothing. */
export function match(next: FormerState, former: FormerState, mayHaveRows?: (table: Table) => boolean): MatchedTables {
  if (!followsRenames(next.feature, former.feature)) return matchByName(next, former);
  return matchTables(authorsTables(former), authorsTables(next), {
    removed: removedBy(next.feature),
    mayHaveRows,
    earlierNames: (path) => former.feature.renaming?.earlierNames(former.state, path) ?? [],
  });
}

function matchByName(next: FormerState, former: FormerState): MatchedTables {
  const before = new Map(tablesOf(former).map((table) => [partOf(former.feature, table.name), table]));
  const pairs = tablesOf(next).flatMap((table) => {
    const [name, wasNamed] = [table.name, table.plan.wasNamed ?? ''].map((each) => partOf(next.feature, each));
    const source = before.get(name ?? '') ?? before.get(wasNamed ?? '');
    return source === undefined ? [] : [{ table, source, columns: changedColumns(source.plan, table.plan) }];
  });
  const left = tablesOf(former).filter((table) => !pairs.some(({ source }) => source === table));
  return { pairs, left, moves: new Map(), earlier: new Map(), faults: [] };
}

function authorsTables(part: FormerState): NamedTables {
  const named = tablesOf(part).map((table) => [partOf(part.feature, table.name), table] as const);
  return { feature: part.feature.name, tables: new Map(named.filter(([name]) => !name.startsWith('$'))) };
}

function removedBy(feature: Feature): readonly string[] {
  return feature.removed?.map((name) => partOf(feature, name)) ?? [];
}

/** A table's name without that of its feature, which may have another one by now. */
function partOf({ name }: Feature, table: string): string {
  return table.startsWith(`${name}.`) ? table.slice(name.length + 1) : table;
}

function tablesOf({ feature, state }: FormerState): readonly Table[] {
  return feature.tables?.(state) ?? [];
}
