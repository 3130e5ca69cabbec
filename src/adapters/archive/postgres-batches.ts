// Writes a batch of audit lines into the archive's tables in PostgreSQL.
//
// `postgres.ts` calls it inside a transaction. A studio's features can report any row, and no row may stop the archive.
// Source: PostgreSQL 15 documentation, appendix A and chapter 67.4 (the size of a B-tree entry).
import { createHash } from 'node:crypto';
import type { Client } from 'pg';
import type { ArchiveBatch } from '../../runtime/ports.ts';
import { changesBy, type Row, type TableChange } from './rows.ts';
import {
  additionOf,
  columnsOf,
  type ColumnType,
  creationOf,
  type Dialect,
  GAPS,
  HOME_LOGS,
  STACKS,
  keyOf,
  listOf,
  onConflict,
  quoted,
  type Table,
} from './tables.ts';
import { type Database, mergeHomes, type Steps } from './home-rows.ts';
import { sumBatch } from './daily-writes.ts';

export const DIALECT: Dialect = { number: 'bigint', text: 'text', flag: 'boolean', time: 'timestamptz', json: 'jsonb' };
/** An entry of an index has 2,704 bytes at most, some of them its own. */
const KEY_BYTES_MAX = 2_600;
/** A key that is too long keeps this many characters of a text, followed by the text's hash. */
const START_LENGTH = 200;
/** Classes of errors: "data exception", and "program limit exceeded". */
const OF_ROW = /^(?:22|54)/;

/** A writer holds it while it creates or changes tables, or merges the rows of homes. The number is arbitrary. */
export const MIGRATION_LOCK = 7_400;

/** Whether the row itself is at fault, so that the database would refuse it each time. */
export function isOfRow(cause: unknown): boolean {
  return cause instanceof Error && 'code' in cause && OF_ROW.test(String(cause.code));
}

/** False if the archive has another position in the log than `after`. */
export async function enterBatch(
  client: Client,
  batch: ArchiveBatch,
  enter: typeof enterChange = enterChange,
): Promise<boolean> {
  const { log, after, upTo, atMs } = batch;
  if (after === 0) await client.query('insert into places values ($1, 0, now()) on conflict do nothing', [log]);
  const moved = await client.query(
    'update places set place = $3, at = to_timestamp($4 / 1000.0) where log = $1 and place = $2',
    [log, after, upTo, atMs],
  );
  if (moved.rowCount !== 1) return false;
  const changes = changesBy(batch);
  const hasHomes =
    changes.some(({ table }) => table === HOME_LOGS) || (await existing(client, [HOME_LOGS.name])).length > 0;
  if (hasHomes) await client.query(`select pg_advisory_xact_lock(${MIGRATION_LOCK})`);
  for (const change of changes) {
    if (change.table.feature !== undefined || change.table.isLate) await addIfMissing(client, change.table);
    if (change.table.lateColumn !== undefined) await addColumnIfMissing(client, change.table);
    await enter(client, log, change);
  }
  if (hasHomes) await withHomes(client, (database) => mergeHomes(log, changes, database));
  await runSteps(client, (database) => sumBatch(batch, database));
  return true;
}

/** Returns `undefined` in the archive of a world without homes. */
export async function withHomes<Result>(
  client: Client,
  stepsIn: (database: Database) => Steps<Result>,
): Promise<Result | undefined> {
  const tables = await existing(client, [HOME_LOGS.name, STACKS.name]);
  return tables.includes(HOME_LOGS.name) ? runSteps(client, stepsIn, tables.includes(STACKS.name)) : undefined;
}

export async function runSteps<Result>(
  client: Client,
  stepsIn: (database: Database) => Steps<Result>,
  hasStacks: boolean = false,
): Promise<Result> {
  const steps = stepsIn({
    dialect: DIALECT,
    hasStacks,
    elements: 'json_array_elements($1::json)',
    time: (ms) => `to_timestamp(${ms} / 1000.0)`,
    ms: unixMs,
  });
  let step = steps.next();
  while (step.done !== true) {
    const [text, ...values] = step.value;
    step = steps.next((await client.query<Row>(text, values)).rows);
  }
  return step.value;
}

/** Like `enterBatch`, without the rows that the database refuses: they are a gap. */
export async function enterSparing(client: Client, batch: ArchiveBatch): Promise<boolean> {
  let refused = 0;
  const isEntered = await enterBatch(client, batch, async (...given) => void (refused += await enterOrHalve(...given)));
  const gap = { after_place: batch.after, place: batch.upTo, at: batch.atMs };
  if (isEntered && refused > 0) await enterChange(client, batch.log, { table: GAPS, rows: [gap], gone: [] });
  return isEntered;
}

/** How many rows were refused. */
async function enterOrHalve(client: Client, log: string, change: TableChange): Promise<number> {
  await client.query('savepoint whole');
  try {
    await enterChange(client, log, change);
    await client.query('release whole');
    return 0;
  } catch (cause) {
    if (!isOfRow(cause)) throw cause;
    await client.query('rollback to whole; release whole');
  }
  const { table, rows, gone } = change;
  if (rows.length + gone.length === 1) return 1;
  const middle = Math.ceil(Math.max(rows.length, gone.length) / 2);
  // Removed and present rows are about different things, so their order does not matter.
  const parts =
    rows.length > 0 && gone.length > 0
      ? [{ rows }, { gone }]
      : [
          { rows: rows.slice(0, middle), gone: gone.slice(0, middle) },
          { rows: rows.slice(middle), gone: gone.slice(middle) },
        ];
  let refused = 0;
  for (const part of parts) refused += await enterOrHalve(client, log, { table, rows: [], gone: [], ...part });
  return refused;
}

async function enterChange(client: Client, log: string, { table, rows, gone }: TableChange): Promise<void> {
  const { name } = table;
  const texts = Object.entries(table.key).flatMap(([column, type]) => (type === 'text' ? [column] : []));
  const json = (given: readonly Row[]): string =>
    JSON.stringify(texts.length === 0 ? given : given.map((row) => fitted(row, texts)));
  if (gone.length > 0) {
    const key = Object.keys(table.key);
    const found = `select $1, ${listOf(key)} from ${recordset(table.key)}`;
    await client.query(`delete from ${quoted(name)} where (${listOf(keyOf(table))}) in (${found})`, [log, json(gone)]);
  }
  if (rows.length === 0) return;
  const given = { ...table.key, ...table.columns };
  const values = Object.entries(given).map(([column, type]) => {
    if (type === 'time') return `to_timestamp(${quoted(column)} / 1000.0)`;
    return type === 'json' ? `${quoted(column)}::jsonb` : quoted(column);
  });
  const found = `select $1, ${values.join(', ')} from ${recordset(given)}`;
  const names = listOf(Object.keys(columnsOf(table)));
  await client.query(`insert into ${quoted(name)} (${names}) ${found}${onConflict(table)}`, [log, json(rows)]);
}

/** Shortens keys that are too long for an index. Equal keys stay equal, and different ones different. */
function fitted(row: Row, texts: readonly string[]): Row {
  const key = texts.map((column) => [column, String(row[column])] as const);
  if (key.reduce((sum, [, text]) => sum + Buffer.byteLength(text), 0) <= KEY_BYTES_MAX) return row;
  return { ...row, ...Object.fromEntries(key.map(([column, text]) => [column, shortened(text)])) };
}

function shortened(text: string): string {
  if (text.length <= START_LENGTH) return text;
  return `${text.slice(0, START_LENGTH).toWellFormed()}... ${createHash('sha256').update(text).digest('hex')}`;
}

/** The rows of the second parameter, which is JSON: one statement for all of them. JSON within it is text. */
function recordset(columns: Readonly<Record<string, ColumnType>>): string {
  const types = { ...DIALECT, time: 'bigint', json: 'text' };
  const typed = Object.entries(columns).map(([name, type]) => `${quoted(name)} ${types[type]}`);
  return `json_to_recordset($2::json) as given(${typed.join(', ')})`;
}

/** Returns those of the tables that the database has. */
export async function existing(client: Client, tables: readonly string[]): Promise<readonly string[]> {
  const text = 'select name from unnest($1::text[]) as name where to_regclass(name) is not null';
  return (await client.query<{ name: string }>(text, [tables])).rows.map(({ name }) => name);
}

export function unixMs(column: string): string {
  return `(extract(epoch from ${quoted(column)}) * 1000)::bigint`;
}

async function addColumnIfMissing(client: Client, table: Table): Promise<void> {
  const text = 'select 1 from pg_attribute where attrelid = to_regclass($1::text) and attname = $2';
  const isMissing = async (): Promise<boolean> =>
    (await client.query(text, [table.name, table.lateColumn])).rowCount === 0;
  if (!(await isMissing())) return;
  await client.query(`select pg_advisory_xact_lock(${MIGRATION_LOCK})`);
  // Another writer may have added it while this one waited.
  if (await isMissing()) await client.query(additionOf(table, DIALECT));
}

async function addIfMissing(client: Client, table: Table): Promise<void> {
  if ((await existing(client, [table.name])).length > 0) return;
  await client.query(`select pg_advisory_xact_lock(${MIGRATION_LOCK})`);
  await client.query(creationOf(table, DIALECT));
}
