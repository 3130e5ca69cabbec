// The archive in SQLite: a file, by what Node brings with it. The default that needs no server.
//
// `open.ts` opens it, in a thread or process that nobody waits for: its calls hold up who makes them. Several
// processes of a machine may write to one file.
import { mkdirSync } from 'node:fs';
import { dirname } from 'node:path';
import { DatabaseSync, type SQLInputValue, type StatementSync } from 'node:sqlite';
import type {
  Archive,
  ArchiveBatch,
  ArchivedBalances,
  ArchivedLog,
  ArchivedMessage,
  ArchiveGap,
  EngineAnswer,
  LoggedLine,
  NewestRows,
} from '../../runtime/ports.ts';
import type { AuditLine } from '../../wire/staff/audit-log.ts';
import type { Fact } from '../../wire/staff/audit-log.ts';
import { changesBy, type Row, type TableChange, type Value } from './rows.ts';
import { blankedThings, SQLITE_STAFF, STAFF_KINDS, type StaffThing } from './staff-things.ts';
import {
  additionOf,
  type ArchivedWorld,
  columnsOf,
  creationOf,
  type Dialect,
  ERASED_AT_ONCE,
  gapRemovals,
  HOME_LOGS,
  keyOf,
  LATE_TABLES,
  linesOf,
  listOf,
  MIGRATIONS,
  migrationsAfter,
  type MoveRow,
  onConflict,
  PROPERTIES,
  PROPS_OF_ITEM,
  propsLineOf,
  type PropsRow,
  quoted,
  readingStatements,
  STACKS,
  TABLES,
  unfit,
  WRITTEN,
  newestOf,
  valuesOf,
} from './tables.ts';
import { keepDatabaseOutOfGit, keepFolderOutOfGit } from '../node/files/keep-out-of-git.ts';
import { balancesOfHomes, type Database, mergeHomes, type Steps } from './home-rows.ts';
import type { DailySums, PlayerDay, SumsSpan } from '../../wire/staff/daily-sums.ts';
import { readSums } from './daily-reads.ts';
import { dailyCreations, SUM_TABLES } from './daily-rows.ts';
import { dropLastDay, keepPlayerDays, sumBatch, sumOlder } from './daily-writes.ts';

const DIALECT: Dialect = { number: 'integer', text: 'text', flag: 'integer', time: 'integer', json: 'text' };
const READING = readingStatements({ mark: '?', time: (parameter) => parameter, all: '*' });
/** How long one of several writers waits for the others. */
const BUSY_MS_MAX = 10_000;

/** The file is opened, and made, when it is needed first. */
export function openSqliteArchive(file: string, world: string, stock?: ArchivedWorld['stock']): Archive {
  return new SqliteArchive(file, () => openFile(file, { world, stock }));
}

export interface OwnSums extends Archive {
  /** Removes a log's last day, and returns the position after which `take` goes on. */
  dropLastDay(log: string): Promise<EngineAnswer<ArchivedLog>>;
}

/** Opens a file that keeps only the daily sums, and no rows. A world without an archive draws its charts from it. */
export function openSqliteSums(file: string, world: string): OwnSums {
  return new SqliteArchive(file, () => openFile(file, { world, stock: [] }), { keepsRows: false });
}

/** A file that is another world's, or a newer version's, is left as it is. */
class UnfitFile extends Error {}

function openFile(file: string, world: ArchivedWorld): DatabaseSync {
  const isNewFolder = mkdirSync(dirname(file), { recursive: true }) !== undefined;
  if (isNewFolder) keepFolderOutOfGit(dirname(file));
  else keepDatabaseOutOfGit(file);
  const database = new DatabaseSync(file, { timeout: BUSY_MS_MAX });
  try {
    // What is deleted is overwritten, and not only taken out of the tables.
    database.exec('pragma journal_mode = wal; pragma synchronous = normal; pragma secure_delete = on');
    migrate(database, world);
    return database;
  } catch (cause) {
    database.close();
    throw cause;
  }
}

function migrate(database: DatabaseSync, { world, stock }: ArchivedWorld): void {
  inTransaction(database, () => {
    database.exec(
      'create table if not exists archive (world text, version integer);' +
        'create table if not exists places (log text primary key, place integer, at integer)',
    );
    const found = database.prepare('select world, version from archive').get();
    const version = Number(found?.['version'] ?? 0);
    const refusal = unfit({ world: String(found?.['world'] ?? world), version }, world);
    if (refusal !== undefined) throw new UnfitFile(refusal);
    for (const statement of migrationsAfter(version, DIALECT, { world, stock })) database.exec(statement);
    for (const statement of dailyCreations(DIALECT)) database.exec(statement);
    database.exec('delete from archive');
    database.prepare('insert into archive values (?, ?)').run(world, MIGRATIONS.length);
    return true;
  });
}

class SqliteArchive implements OwnSums {
  readonly #file: string;
  readonly #open: () => DatabaseSync;
  readonly #statements = new Map<string, StatementSync>();
  readonly #keepsRows: boolean;
  #opened: DatabaseSync | undefined;

  constructor(file: string, open: () => DatabaseSync, { keepsRows } = { keepsRows: true }) {
    this.#keepsRows = keepsRows;
    this.#file = file;
    this.#open = open;
  }

  get #database(): DatabaseSync {
    return (this.#opened ??= this.#open());
  }

  places(): Promise<EngineAnswer<ReadonlyMap<string, ArchivedLog>>> {
    return this.#answer(() => {
      const rows = this.#prepared('select log, place, at from places').all();
      return new Map(rows.map(({ log, place, at }) => [String(log), { place: Number(place), atMs: Number(at) }]));
    });
  }

  gaps(): Promise<EngineAnswer<readonly ArchiveGap[]>> {
    return this.#answer(() => {
      const rows = this.#prepared('select log, after_place, place from gaps').all();
      return rows.map((row) => ({
        log: String(row['log']),
        after: Number(row['after_place']),
        upTo: Number(row['place']),
      }));
    });
  }

  take(batch: ArchiveBatch): Promise<EngineAnswer<boolean>> {
    return this.#answer(() => inTransaction(this.#database, () => this.#enter(batch)));
  }

  lines(log: string, after: number): Promise<EngineAnswer<readonly AuditLine[]>> {
    return this.#answer(() => {
      const end = this.#prepared(READING.end).get(log, after)?.['place'] ?? null;
      if (end === null) return [];
      const rows = this.#prepared(READING.lines).all(log, after, end) as unknown as readonly MoveRow[];
      return linesOf(rows).map(({ line }) => line);
    });
  }

  balancesBefore(
    log: string,
    { atMs, moves }: { readonly atMs: number; readonly moves: number },
  ): Promise<EngineAnswer<ArchivedBalances>> {
    return this.#answer(() => {
      const shared = this.#withHomes((database) => balancesOfHomes(log, { atMs, moves }, database));
      if (shared !== undefined) return shared;
      const place = Number(this.#prepared(READING.start).get(log, atMs, moves)?.['place'] ?? 0);
      const rows = place === 0 ? [] : this.#prepared(READING.balances).all(log, place);
      const players = rows.map(({ player, gold }) => ({ player: Number(player), gold: Number(gold) }));
      if (place === 0 || !this.#has(STACKS.name)) return { place, players };
      const stacks = this.#prepared(READING.stacks)
        .all(log, place)
        .map(({ player, kind, count }) => ({ player: Number(player), kind: String(kind), count: Number(count) }));
      return { place, players, stacks };
    });
  }

  story(
    { kind, id }: Parameters<Archive['story']>[0],
    newest?: NewestRows,
  ): Promise<EngineAnswer<readonly LoggedLine[]>> {
    const isMeant = kind === 'item' ? 'item = ?1' : '?1 in (from_player, to_player)';
    const read = (rows: string, order = '') =>
      this.#prepared(`select * ${newest ? newestOf(rows, '?2', '?3') : rows}${order}`).all(id, ...valuesOf(newest));
    return this.#answer(() => {
      const rows = read(`from moves where ${isMeant}`, ' order by log, place, part');
      const changes = kind === 'item' && this.#has(PROPERTIES.name) ? read(`${PROPS_OF_ITEM} ?1`) : [];
      return [
        ...linesOf(rows as unknown as readonly MoveRow[]),
        ...(changes as unknown as readonly PropsRow[]).map(propsLineOf),
      ];
    });
  }

  numbers(select: string): Promise<EngineAnswer<readonly number[]>> {
    return this.#answer(() => {
      const reader = new DatabaseSync(this.#file, { readOnly: true, timeout: BUSY_MS_MAX });
      try {
        return reader
          .prepare(select)
          .all()
          .map((row) => Number(Object.values(row)[0]));
      } finally {
        reader.close();
      }
    });
  }

  things(
    of: string,
    column: string,
    texts: readonly string[],
    newest?: NewestRows,
  ): Promise<EngineAnswer<readonly Fact[]>> {
    const isMeant = 'exists (select 1 from json_each(?2) where instr(json_extract("row", ?3), value) > 0)';
    const meant = `from things where kind = ?1 and ${isMeant}`;
    const timed = `from (select id, "row", json_extract("row", '$.atMs') as at ${meant}) where true`;
    return this.#answer(() => {
      const select = this.#prepared(`select id, "row" ${newest ? newestOf(timed, '?4', '?5') : meant}`);
      const rows = select.all(of, JSON.stringify(texts), `$."${column}"`, ...valuesOf(newest));
      return rows.map(({ id, row }) => ({ of, key: String(id), row: JSON.parse(String(row)) as Fact['row'] }));
    });
  }

  said(player: number): Promise<EngineAnswer<readonly ArchivedMessage[]>> {
    const select = `select * from ${quoted(WRITTEN.table)} where player = ? order by log, number`;
    return this.#answer(() =>
      (this.#has(WRITTEN.table) ? this.#prepared(select).all(player) : []).map(
        ({ log, number, channel, text, at }) => ({
          log: String(log),
          number: Number(number),
          channel: String(channel),
          text: String(text),
          timeMs: Number(at),
        }),
      ),
    );
  }

  erase(log: string, players: readonly number[]): Promise<EngineAnswer<null>> {
    return this.#answer(() => {
      if (this.#has(WRITTEN.table)) this.#blankMessages(log, players);
      const things = this.#prepared(SQLITE_STAFF.find).all(log, JSON.stringify(STAFF_KINDS), JSON.stringify(players));
      for (const { kind, id, row } of blankedThings(things as unknown as readonly StaffThing[], players))
        this.#prepared(SQLITE_STAFF.update).run(row, log, kind, id);
      // The log of changes still has the texts. Where somebody else reads it, the next one empties it.
      this.#database.exec('pragma wal_checkpoint(truncate)');
      return null;
    });
  }

  #blankMessages(log: string, players: readonly number[]): void {
    const { table, key, player, text } = WRITTEN;
    const last = Number(
      this.#prepared(`select max(${quoted(key)}) as last from ${quoted(table)} where log = ?`).get(log)?.['last'] ?? 0,
    );
    const blank = this.#prepared(
      `update ${quoted(table)} set ${quoted(text)} = '' where log = ? and ${quoted(key)} between ? and ? and ${quoted(player)} in (select value from json_each(?))`,
    );
    for (let from = 0; from <= last; from += ERASED_AT_ONCE)
      blank.run(log, from, from + ERASED_AT_ONCE - 1, JSON.stringify(players));
  }

  #has(table: string): boolean {
    return this.#prepared("select 1 from sqlite_schema where type = 'table' and name = ?").get(table) !== undefined;
  }

  clear(kept: ReadonlyMap<string, ArchivedLog | undefined> = new Map()): Promise<EngineAnswer<null>> {
    return this.#answer(() => {
      inTransaction(this.#database, () => {
        const logs = JSON.stringify([...kept.keys()]);
        for (const { name } of [...TABLES, ...LATE_TABLES, ...SUM_TABLES, { name: 'places' }]) {
          const removal = `delete from ${quoted(name)} where log not in (select value from json_each(?))`;
          if (this.#has(name)) this.#prepared(removal).run(logs);
        }
        for (const [log, restart] of kept) {
          if (restart === undefined) continue;
          const { place, atMs } = restart;
          this.#prepared('insert or replace into places values (?, ?, ?)').run(log, place, atMs);
          for (const removal of gapRemovals('?')) this.#prepared(removal).run(log, place);
        }
        return true;
      });
      return null;
    });
  }

  sums(span: SumsSpan): Promise<EngineAnswer<DailySums>> {
    return this.#transact((database) => readSums(span, database), 'deferred');
  }

  sumOlder(): Promise<EngineAnswer<boolean>> {
    return this.#transact(sumOlder, 'immediate');
  }

  keepPlayerDays(days: readonly PlayerDay[]): Promise<EngineAnswer<null>> {
    return this.#transact((database) => keepPlayerDays(days, database), 'immediate');
  }

  dropLastDay(log: string): Promise<EngineAnswer<ArchivedLog>> {
    return this.#transact((database) => dropLastDay(log, database), 'immediate');
  }

  #transact<Result>(stepsIn: (database: Database) => Steps<Result>, mode: Locking): Promise<EngineAnswer<Result>> {
    return this.#answer(() => inTransaction(this.#database, () => this.#run(stepsIn), mode));
  }

  async close(): Promise<void> {
    this.#opened?.close();
    this.#opened = undefined;
  }

  /** False where it follows something else than what is here: nothing is entered then. */
  #enter(batch: ArchiveBatch): boolean {
    const { log, after, upTo, atMs } = batch;
    const place = this.#prepared('select place from places where log = ?').get(log)?.['place'] ?? 0;
    if (place !== after) return false;
    this.#prepared('insert or replace into places values (?, ?, ?)').run(log, upTo, atMs);
    const changes = changesBy(this.#keepsRows ? batch : { ...batch, lines: [] });
    for (const change of changes) this.#change(log, change);
    this.#withHomes((database) => mergeHomes(log, changes, database));
    this.#run((database) => sumBatch(batch, database));
    return true;
  }

  /** Returns `undefined` in the archive of a world without homes. */
  #withHomes<Result>(stepsIn: (database: Database) => Steps<Result>): Result | undefined {
    return this.#has(HOME_LOGS.name) ? this.#run(stepsIn) : undefined;
  }

  #run<Result>(stepsIn: (database: Database) => Steps<Result>): Result {
    const steps = stepsIn({
      dialect: DIALECT,
      hasStacks: this.#has(STACKS.name),
      elements: 'json_each($1)',
      time: (ms) => ms,
      ms: (column) => column,
    });
    let step = steps.next();
    while (step.done !== true) {
      const [text, ...values] = step.value;
      step = steps.next(this.#prepared(text.replaceAll('$', '?')).all(...values.map(plain)) as readonly Row[]);
    }
    return step.value;
  }

  #change(log: string, { table, rows, gone }: TableChange): void {
    if (table.feature !== undefined || table.isLate) this.#prepared(creationOf(table, DIALECT)).run();
    if (table.lateColumn !== undefined) {
      const found = this.#prepared('select 1 from pragma_table_info(?) where name = ?').get(
        table.name,
        table.lateColumn,
      );
      if (found === undefined) this.#database.exec(additionOf(table, DIALECT));
    }
    const names = Object.keys(columnsOf(table));
    const marks = names.map(() => '?').join(', ');
    const put = `insert into ${quoted(table.name)} (${listOf(names)}) values (${marks})${onConflict(table)}`;
    const remove = `delete from ${quoted(table.name)} where (${listOf(keyOf(table))}) = (${keyOf(table)
      .map(() => '?')
      .join(', ')})`;
    const run = (statement: string, columns: readonly string[], row: Readonly<Record<string, Value>>): void => {
      this.#prepared(statement).run(...columns.map((name) => (name === 'log' ? log : plain(row[name] ?? null))));
    };
    for (const row of gone) run(remove, keyOf(table), row);
    for (const row of rows) run(put, names, row);
  }

  #prepared(statement: string): StatementSync {
    const known = this.#statements.get(statement) ?? this.#database.prepare(statement);
    this.#statements.set(statement, known);
    return known;
  }

  /** A file that can't be read or written is an archive that is away. */
  async #answer<Answered>(work: () => Answered): Promise<EngineAnswer<Answered>> {
    try {
      return { kind: 'done', value: work() };
    } catch (cause) {
      const isOfFile =
        cause instanceof Error && (cause instanceof UnfitFile || 'errcode' in cause || 'syscall' in cause);
      if (!isOfFile) throw cause;
      return { kind: 'unavailable', why: cause.message };
    }
  }
}

/** A `deferred` transaction that only reads makes no writer wait. */
type Locking = 'immediate' | 'deferred';

/** If the work returns `false`, nothing has changed. */
function inTransaction<Result>(database: DatabaseSync, work: () => Result, mode: Locking = 'immediate'): Result {
  database.exec(`begin ${mode}`);
  try {
    const result = work();
    database.exec(result === false ? 'rollback' : 'commit');
    return result;
  } catch (cause) {
    if (database.isTransaction) database.exec('rollback');
    throw cause;
  }
}

function plain(value: Value): SQLInputValue {
  return typeof value === 'boolean' ? Number(value) : value;
}
