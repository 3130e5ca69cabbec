// Finds the rows of a log that say something of a player: for exports, and to blank them when the player is erased.
//
// `group-machine` asks here for the query `$personal`. Only the copy that is asked looks, so no entry waits for it. Tables whose players have an index
// or are the key are asked for these rows alone. Others are read a page at a time, in the order of their keys.
import { done, InvalidInputError } from '../../base/errors.ts';
import type { QueryEnvelope } from '../../wire/calls/command.ts';
import { blankedIn, isAbout, type PersonalMarks, readableBy } from '../../wire/personal-marks.ts';
import { findPersonal, type PersonalPage, type PersonalPlace, type PersonalRow } from '../../wire/personal.ts';
import { STAFF_CALLS } from '../../wire/staff/staff-records.ts';
import { isOwnFeature } from '../core/stock-mark.ts';
import { argsOf, mayAsk, refusal, valueReply } from '../core/replies.ts';
import { keyName, keysOf } from '../tables/plan.ts';
import type { Value } from '../tables/slots.ts';
import type { Table } from '../tables/table.ts';
import { type HeldFeature, type MarkedTable, markedTablesOf, tablesOf, unmarkedRowsIn } from './declared-rows.ts';
import { HIDDEN_BY, hiddenRows } from './hidden-rows.ts';
import { isScanned, namingColumns } from './naming-columns.ts';
import { CHARACTERS_MAX, type FoundRows, lengthOf, pageOf, ROWS_MAX, type Source } from './pages.ts';
import { SKIPPED_ROWS, skippedRowsOf } from './skipped-rows.ts';
import { staffCallRow } from './staff-rows.ts';
import { bagNumber, isBag, playerOfBag } from '../../wire/economy/bags.ts';

/** About a millisecond. */
export const READ_MAX = 5_000;
/** Stands before the name of a removed feature's table, in an edit. */
export const RETIRED = '$retired/';

const NO_ROWS: FoundRows = { rows: [], next: null };

type Row = Readonly<Record<string, unknown>>;

/** The answer to `$personal`, which only our own services ask. */
export function personalReply(
  { player, args: bytes }: Pick<QueryEnvelope, 'player' | 'args'>,
  parts: readonly HeldFeature[],
  index: number,
  traffic?: PersonalPage['traffic'],
): Uint8Array {
  if (!mayAsk('service', player > 0)) return refusal('not-allowed', index);
  const args = argsOf(findPersonal.args, bytes);
  if (args instanceof InvalidInputError) return refusal('invalid-input', index, args.message);
  return valueReply(findPersonal.value, done({ ...personalPage(parts, args), ...(traffic && { traffic }) }), index);
}

export function personalPage(
  parts: readonly HeldFeature[],
  { player, from }: { readonly player: number; readonly from: PersonalPlace | null },
): PersonalPage {
  const skipped: Source = { of: SKIPPED_ROWS, read: (after) => pageOf(skippedRowsOf(parts, player), after) };
  const sources = [...parts.flatMap((part) => sourcesOf(part, player)), skipped];
  const first = Math.max(
    0,
    sources.findIndex(({ of }) => of === from?.of),
  );
  const rows: PersonalRow[] = [];
  let characters = 0;
  for (const [at, source] of sources.slice(first).entries()) {
    const found = source.read(at === 0 ? (from?.after ?? null) : null);
    rows.push(...found.rows);
    characters += lengthOf(found.rows);
    if (found.next !== null) return { rows, next: { of: source.of, after: found.next } };
    const following = sources[first + at + 1];
    if (following !== undefined && (rows.length >= ROWS_MAX || characters >= CHARACTERS_MAX))
      return { rows, next: { of: following.of, after: null } };
  }
  return { rows, next: null };
}

function sourcesOf(part: HeldFeature, player: number): readonly Source[] {
  const { name } = part.feature;
  const isStock = !isOwnFeature(part.feature);
  const known = (): readonly PersonalRow[] => unmarkedRowsIn(part)(player);
  const marked = (found: PersonalRow): PersonalRow =>
    part.isRetired === true && found.erased !== undefined
      ? { ...found, erased: { ...found.erased, of: RETIRED + found.of } }
      : found;
  const adapt = (found: PersonalRow, row: Row): PersonalRow =>
    isStock && found.of === STAFF_CALLS ? staffCallRow(found, row, player) : marked(found);
  return [
    // A studio's feature may have the name of a stock one.
    ...(isStock || name.startsWith('$')
      ? [{ of: `${name}.`, read: (after: unknown) => pageOf(known().map(marked), after) }]
      : []),
    ...markedTablesOf(part).flatMap((table) =>
      sourceIn(table, player, (found, row) => [adapt(found, row), ...ownBagRows(part, table.table, row, player)]),
    ),
    ...tablesOf(part).map((table): Source => ({
      of: `${table.name}.${HIDDEN_BY}`,
      read: (after) =>
        table.mayHide ? scanned(table, after, (row) => hiddenRows(table, row, player).map(marked)) : NO_ROWS,
    })),
  ];
}

/** The goods in a player's own bags are theirs. A shared bag also shows what others did, so exports leave it out. */
function ownBagRows(
  { feature, state }: HeldFeature,
  { plan }: Table,
  row: Row,
  player: number,
): readonly PersonalRow[] {
  return (plan.bags ?? [])
    .map((column) => row[column])
    .filter(isBag)
    .filter((bag) => playerOfBag(bag) === player && feature.bags?.isFilled(state, bag) === true)
    .map((bag) => ({ of: 'bags', key: bagNumber(bag), row: { ...feature.bags?.goodsOf(state, bag) } }));
}

function sourceIn(
  marked: MarkedTable,
  player: number,
  adapt: (found: PersonalRow, row: Row) => readonly PersonalRow[],
): readonly Source[] {
  const { table, marks } = marked;
  const naming = namingColumns(marks);
  if (naming.length === 0) return [];
  const told = (row: Row): readonly PersonalRow[] => adapt(personalRow(marked, row, player), row);
  if (isScanned(table.plan, marks))
    return [
      {
        of: table.name,
        read: (after) => scanned(table, after, (row) => (isAbout(marksIn(marked, row), row, player) ? told(row) : [])),
      },
    ];
  const all = (): readonly PersonalRow[] =>
    [...new Set(naming.flatMap((name) => rowsBy(table, name, player)))].flatMap(told);
  return [{ of: table.name, read: (after) => pageOf(all(), after) }];
}

export function rowsBy(table: Table, name: string, player: number): readonly Row[] {
  if (keyName(table.plan) !== name) return table.by(name, player) as readonly Row[];
  const row = table.get(player) as Row | undefined;
  return row === undefined ? [] : [row];
}

/** Returns the next page of a table, in the order of its keys. */
export function rowsBehind(table: Table, after: unknown): readonly Row[] {
  const bounds = after === null ? {} : { from: after as Value, afterKey: after as Value };
  return table.inOrder(undefined, { ...bounds, max: READ_MAX }) as readonly Row[];
}

function scanned(table: Table, after: unknown, read: (row: Row) => readonly PersonalRow[]): FoundRows {
  const looked = rowsBehind(table, after);
  const rows: PersonalRow[] = [];
  let characters = 0;
  for (const row of looked) {
    const found = read(row);
    rows.push(...found);
    characters += lengthOf(found);
    if (rows.length >= ROWS_MAX || characters >= CHARACTERS_MAX) return { rows, next: table.keyOf(row) };
  }
  const last = looked.at(-1);
  return { rows, next: last === undefined || looked.length < READ_MAX ? null : table.keyOf(last) };
}

function marksIn({ table, marks }: MarkedTable, row: Row): PersonalMarks {
  return table.plan.personalOf?.(row as never) ?? marks;
}

export function personalRow(marked: MarkedTable, row: Row, player: number): PersonalRow {
  const { table, areDeleted, versionColumn } = marked;
  const marks = marksIn(marked, row);
  const key = table.keyOf(row);
  const ranks = table.plan.ranksOf?.(table, row as never);
  const told = { of: table.name, key, row: readableBy(marks, row, player), ...(ranks && { ranks }) };
  const changes = blankedIn(marks, row, player);
  const names = Object.keys(changes);
  if (areDeleted === true) return { ...told, erased: { was: {}, set: null } };
  if (names.length === 0) return told;
  const players = Object.fromEntries(
    Object.entries(marks).flatMap(([name, { kind }]) => (kind === 'player' ? [[name, row[name]]] : [])),
  );
  const was = versionColumn === undefined ? players : { ...players, [versionColumn]: row[versionColumn] };
  // A key never changes, and is all that its row is found by.
  if (names.some((name) => keysOf(table.plan).includes(name))) return { ...told, erased: { was, set: null } };
  const unique = names.filter((name) => table.plan.unique?.includes(name) === true && changes[name] !== null);
  return {
    ...told,
    erased: { was, set: { ...changes, ...Object.fromEntries(unique.map((name) => [name, `#${String(key)}`])) } },
  };
}
