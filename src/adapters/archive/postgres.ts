// The archive in PostgreSQL: a primary, best with synchronous standbys, and the driver `pg` beside BlueMarble.
//
// `open.ts` opens it. One connection, made when it is needed and given up after any fault. A commit without an answer
// is uncertain: the place of each log, in the same transaction as its rows, tells what became of it. TLS goes by the rules
// of `pg`, in the address or the environment.
// Each transaction brings its own settings: behind PgBouncer the next one may be on another connection.
// Source: PostgreSQL 15 documentation, chapters 20.6 (replication settings), 34 and appendix A (error codes).
import type { Client, ClientConfig, QueryConfig, QueryResult } from 'pg';
import { parseArchiveAddress, postgresServers, type TlsFiles } from '../../base/engine-address.ts';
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
import { type FileNames, missingDriver, readTlsFiles, parseOrFailStart, tlsFault } from '../node/keys/engine-tls.ts';
import {
  type ArchivedWorld,
  ERASED_AT_ONCE,
  gapRemovals,
  LATE_TABLES,
  linesOf,
  MIGRATIONS,
  migrationsAfter,
  type MoveRow,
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
import type { Fact } from '../../wire/staff/audit-log.ts';
import {
  DIALECT,
  enterBatch,
  enterSparing,
  existing,
  isOfRow,
  MIGRATION_LOCK,
  runSteps,
  unixMs,
  withHomes,
} from './postgres-batches.ts';
import { blankedThings, POSTGRES_STAFF, STAFF_KINDS, type StaffThing } from './staff-things.ts';
import { balancesOfHomes } from './home-rows.ts';
import type { DailySums, PlayerDay, SumsSpan } from '../../wire/staff/daily-sums.ts';
import { readSums } from './daily-reads.ts';
import { dailyCreations, PLAYER_DAYS, SUM_TABLES } from './daily-rows.ts';
import { keepPlayerDays, sumOlder } from './daily-writes.ts';

type Driver = new (config: ClientConfig) => Client;

const CONNECT_MS_MAX = 5_000;
/** The server gives up first, so that no statement goes on whose answer nobody waits for. */
const STATEMENT_MS_MAX = 60_000;
const ANSWER_MS_MAX = 65_000;
/** Then its synchronous standbys are taken to be gone. The server's own limit ends before a commit begins to wait for them. */
const COMMIT_MS_MAX = 10_000;
/** The first that replaces a row which is there. */
const VERSION_MIN = { number: 90_500, name: '9.5' };
const RELEASE = "select pg_cancel_backend(pid) from pg_stat_activity where pid = $1 and wait_event = 'SyncRep'";
/** `int8`: what we store in one fits a number. */
const INT8 = 20;

const READING = readingStatements({
  mark: '$',
  time: (parameter) => `to_timestamp(${parameter} / 1000.0)`,
  all: `*, ${unixMs('at')} as at`,
});

const FILE_NAMES: FileNames = { ca: 'sslrootcert=FILE', own: 'sslcert=FILE&sslkey=FILE' };

/** Throws `StartError` for an address that is none, and where the driver is not installed. */
export async function openPostgresArchive(
  address: string,
  world: string,
  stock?: ArchivedWorld['stock'],
): Promise<Archive> {
  const files = parseOrFailStart(() => parseArchiveAddress(address));
  const addresses = parseOrFailStart(() => postgresServers(address));
  const { default: driver } = await import('pg').catch(missingDriver('pg', 'An archive in PostgreSQL'));
  return new PostgresArchive(driver.Client, { addresses, files }, { world, stock });
}

/** The database is another world's, or a newer version's, or its server too old. */
class UnfitDatabase extends Error {}

class PostgresArchive implements Archive {
  readonly #driver: Driver;
  /** One for each server; the first of them was there last. */
  #addresses: readonly string[];
  readonly #files: TlsFiles;
  readonly #world: ArchivedWorld;
  #client: Client | undefined;
  /** One transaction at a time. */
  #turn: Promise<unknown> = Promise.resolve();
  /** A commit is under way, whose answer decides. */
  #isCommitting = false;
  /** What the server said while it did what was asked all the same. */
  #warning: string | undefined;
  /** A process of the server that waits for standbys, with what it has locked. */
  #waiting: number | undefined;

  constructor(
    driver: Driver,
    { addresses, files }: { readonly addresses: readonly string[]; readonly files: TlsFiles },
    world: ArchivedWorld,
  ) {
    this.#driver = driver;
    this.#addresses = addresses;
    this.#files = files;
    this.#world = world;
  }

  places(): Promise<EngineAnswer<ReadonlyMap<string, ArchivedLog>>> {
    return this.#answer(async (client) => {
      const { rows } = await this.#transact(client, () =>
        client.query<{ log: string; place: number; at: number }>(
          `select log, place, ${unixMs('at')} as at from places`,
        ),
      );
      return new Map(rows.map(({ log, place, at: atMs }) => [log, { place, atMs }]));
    });
  }

  gaps(): Promise<EngineAnswer<readonly ArchiveGap[]>> {
    return this.#answer(async (client) => {
      const text = 'select log, after_place as after, place as "upTo" from gaps';
      return (await this.#transact(client, () => client.query<ArchiveGap>(text))).rows;
    });
  }

  take(batch: ArchiveBatch): Promise<EngineAnswer<boolean>> {
    return this.#answer(async (client) => {
      try {
        return await this.#transact(client, () => enterBatch(client, batch));
      } catch (cause) {
        if (!isOfRow(cause)) throw cause;
        await client.query('rollback');
        return this.#transact(client, () => enterSparing(client, batch));
      }
    });
  }

  lines(log: string, after: number): Promise<EngineAnswer<readonly AuditLine[]>> {
    return this.#answer((client) =>
      this.#transact(client, async () => {
        const {
          rows: [end],
        } = await client.query<{ place: number | null }>(READING.end, [log, after]);
        if (end === undefined || end.place === null) return [];
        const { rows } = await client.query<MoveRow>(READING.lines, [log, after, end.place]);
        return linesOf(rows).map(({ line }) => line);
      }),
    );
  }

  balancesBefore(
    log: string,
    { atMs, moves }: { readonly atMs: number; readonly moves: number },
  ): Promise<EngineAnswer<ArchivedBalances>> {
    return this.#answer((client) =>
      this.#transact(client, async () => {
        const shared = await withHomes(client, (database) => balancesOfHomes(log, { atMs, moves }, database));
        if (shared !== undefined) return shared;
        const {
          rows: [start],
        } = await client.query<{ place: number }>(READING.start, [log, atMs, moves]);
        if (start === undefined) return { place: 0, players: [] };
        const { rows: players } = await client.query<{ player: number; gold: number }>(READING.balances, [
          log,
          start.place,
        ]);
        if ((await existing(client, [STACKS.name])).length === 0) return { place: start.place, players };
        const { rows: stacks } = await client.query<{ player: number; kind: string; count: number }>(READING.stacks, [
          log,
          start.place,
        ]);
        return { place: start.place, players, stacks };
      }),
    );
  }

  story(
    { kind, id }: Parameters<Archive['story']>[0],
    newest?: NewestRows,
  ): Promise<EngineAnswer<readonly LoggedLine[]>> {
    const isMeant = kind === 'item' ? 'item = $1' : '(from_player = $1 or to_player = $1)';
    const within = (rows: string): string =>
      newest ? newestOf(rows, 'to_timestamp($2::bigint / 1000.0)', '$3') : rows;
    const values = [id, ...valuesOf(newest)];
    return this.#answer(async (client) => {
      const select = `select *, ${unixMs('at')} as at ${within(`from moves where ${isMeant}`)} order by log, place, part`;
      const { rows } = await this.#transact(client, () => client.query<MoveRow>(select, values));
      if (kind !== 'item') return linesOf(rows);
      const changes = await this.#transact(client, async () => {
        if ((await existing(client, [PROPERTIES.name])).length === 0) return [];
        const text = `select *, props::text as props, ${unixMs('at')} as at ${within(`${PROPS_OF_ITEM} $1`)}`;
        return (await client.query<PropsRow>(text, values)).rows;
      });
      return [...linesOf(rows), ...changes.map(propsLineOf)];
    });
  }

  numbers(select: string): Promise<EngineAnswer<readonly number[]>> {
    return this.#answer(async (client) => {
      await client.query(`begin transaction read only; set local statement_timeout = ${STATEMENT_MS_MAX}`);
      // A part of another query can't end the transaction. Nor can a second statement: with a parameter, a server takes one alone.
      const text = `select * from (\n${select.replace(/;\s*$/, '')}\n) as asked limit $1::bigint`;
      const { rows } = await client.query<unknown[]>({ text, rowMode: 'array', values: [null] });
      await client.query('rollback');
      return rows.map(([first]) => Number(first));
    });
  }

  things(
    of: string,
    column: string,
    texts: readonly string[],
    newest?: NewestRows,
  ): Promise<EngineAnswer<readonly Fact[]>> {
    const isMeant = 'exists (select 1 from unnest($3::text[]) as part where position(part in "row" ->> $2) > 0)';
    const meant = `from things where kind = $1 and ${isMeant}`;
    // The offset keeps the planner from casting the rows of other tables, whose `atMs` may be any text.
    const timed = `from (select id, "row", ("row" ->> 'atMs')::bigint as at ${meant} offset 0) as timed where true`;
    const select = `select id, "row" ${newest ? newestOf(timed, '$4', '$5') : meant}`;
    return this.#answer(async (client) => {
      const { rows } = await this.#transact(client, () =>
        client.query<{ id: string; row: Fact['row'] }>(select, [of, column, texts, ...valuesOf(newest)]),
      );
      return rows.map(({ id: key, row }) => ({ of, key, row }));
    });
  }

  said(player: number): Promise<EngineAnswer<readonly ArchivedMessage[]>> {
    const { table } = WRITTEN;
    const select = `select log, "number", channel, "text", ${unixMs('at')} as "timeMs" from ${quoted(table)} where player = $1 order by 1, 2`;
    return this.#answer((client) =>
      this.#transact(client, async () =>
        (await existing(client, [table])).length === 0
          ? []
          : (await client.query<ArchivedMessage>(select, [player])).rows,
      ),
    );
  }

  erase(log: string, players: readonly number[]): Promise<EngineAnswer<null>> {
    const { table, key, player, text } = WRITTEN;
    return this.#answer(async (client) => {
      const newest = `select max(${quoted(key)}) as last from ${quoted(table)} where log = $1`;
      const rows = await this.#transact(client, async () =>
        (await existing(client, [table])).length === 0
          ? []
          : (await client.query<{ last: number | null }>(newest, [log])).rows,
      );
      const statement = `update ${quoted(table)} set ${quoted(text)} = '' where log = $1 and ${quoted(key)} between $2 and $3 and ${quoted(player)} = any($4)`;
      for (let from = 0; from <= (rows[0]?.last ?? -1); from += ERASED_AT_ONCE) {
        await this.#transact(client, () => client.query(statement, [log, from, from + ERASED_AT_ONCE - 1, players]));
      }
      const things = await this.#transact(client, () =>
        client.query<StaffThing>(POSTGRES_STAFF.find, [log, STAFF_KINDS, players]),
      );
      for (const { kind, id, row } of blankedThings(things.rows, players))
        await this.#transact(client, () => client.query(POSTGRES_STAFF.update, [row, log, kind, id]));
      return null;
    });
  }

  clear(kept: ReadonlyMap<string, ArchivedLog | undefined> = new Map()): Promise<EngineAnswer<null>> {
    return this.#answer(async (client) => {
      await this.#transact(client, () => clearAllBut(client, kept));
      return null;
    });
  }

  sums(span: SumsSpan): Promise<EngineAnswer<DailySums>> {
    return this.#answer(async (client) => {
      const begin = 'begin transaction isolation level repeatable read, read only';
      await client.query(`${begin}; set local statement_timeout = ${STATEMENT_MS_MAX}`);
      const sums = await runSteps(client, (database) => readSums(span, database));
      await client.query('rollback');
      return sums;
    });
  }

  sumOlder(): Promise<EngineAnswer<boolean>> {
    return this.#answer((client) => this.#transact(client, () => runSteps(client, sumOlder)));
  }

  keepPlayerDays(days: readonly PlayerDay[]): Promise<EngineAnswer<null>> {
    return this.#answer((client) =>
      this.#transact(client, () => runSteps(client, (database) => keepPlayerDays(days, database))),
    );
  }

  async close(): Promise<void> {
    await this.#turn;
    const client = this.#client;
    this.#client = undefined;
    await client?.end();
  }

  #answer<Answered>(work: (client: Client) => Promise<Answered>): Promise<EngineAnswer<Answered>> {
    const answered = this.#turn.then(async (): Promise<EngineAnswer<Answered>> => {
      this.#isCommitting = false;
      try {
        return { kind: 'done', value: await work(await this.#connected()) };
      } catch (cause) {
        if (!(cause instanceof Error)) throw cause;
        // What the connection is in the middle of, nobody knows.
        const client = this.#client;
        this.#client = undefined;
        client?.end().catch(() => {});
        const why = tlsFault(cause, FILE_NAMES) ?? cause.message;
        return { kind: this.#isCommitting ? 'uncertain' : 'unavailable', why };
      }
    });
    this.#turn = answered;
    return answered;
  }

  /** To the first server that accepts changes: after a failover it is another one. */
  async #connected(): Promise<Client> {
    if (this.#client !== undefined) return this.#client;
    // The driver reads them, too, and would say less of one that is of no use.
    readTlsFiles(this.#files);
    const faults: Error[] = [];
    for (const address of this.#addresses) {
      try {
        this.#client = await this.#connect(address);
        this.#addresses = [address, ...this.#addresses.filter((each) => each !== address)];
        return this.#client;
      } catch (cause) {
        if (!(cause instanceof Error)) throw cause;
        faults.push(cause);
      }
    }
    throw new AggregateError(faults, [...new Set(faults.map(({ message }) => message))].join('; '));
  }

  async #connect(address: string): Promise<Client> {
    const client = new this.#driver({
      connectionString: address,
      application_name: 'bluemarble',
      connectionTimeoutMillis: CONNECT_MS_MAX,
      query_timeout: ANSWER_MS_MAX,
      keepAlive: true,
    });
    client.setTypeParser(INT8, Number);
    client.on('error', () => {
      if (this.#client === client) this.#client = undefined;
    });
    client.on('notice', ({ severity, message }) => {
      if (severity === 'WARNING') this.#warning = message;
    });
    try {
      await client.connect();
      await refuseUnfit(client);
      // It is committed by that, in the primary alone: the place of each log tells.
      await client.query(RELEASE, [this.#waiting ?? 0]);
      this.#waiting = undefined;
      await this.#transact(client, () => this.#migrate(client));
      return client;
    } catch (cause) {
      client.end().catch(() => {});
      throw cause;
    }
  }

  /** If the work returns `false`, nothing has changed. */
  async #transact<Value>(client: Client, work: () => Promise<Value>): Promise<Value> {
    const server = await begin(client);
    const value = await work();
    if (value === false) {
      await client.query('rollback');
      return value;
    }
    this.#warning = undefined;
    this.#isCommitting = true;
    this.#waiting = server;
    await client.query({ text: 'commit', query_timeout: COMMIT_MS_MAX } as QueryConfig).catch((cause: Error) => {
      throw new Error(
        `nobody knows whether it is committed; perhaps its synchronous standbys are gone (${cause.message})`,
        { cause },
      );
    });
    this.#waiting = undefined;
    // "The transaction has already committed locally, but might not have been replicated to the standby."
    if (this.#warning !== undefined) throw new Error(this.#warning);
    this.#isCommitting = false;
    return value;
  }

  async #migrate(client: Client): Promise<boolean> {
    await client.query(`select pg_advisory_xact_lock(${MIGRATION_LOCK})`);
    await client.query('create table if not exists archive (world text, version bigint)');
    await client.query('create table if not exists places (log text primary key, place bigint, at timestamptz)');
    const { rows } = await client.query<{ world: string; version: number }>('select world, version from archive');
    const { world } = this.#world;
    const [found = { world, version: 0 }] = rows;
    const refusal = unfit(found, world);
    if (refusal !== undefined) throw new UnfitDatabase(refusal);
    // Even a creation that changes nothing waits for the table's writers.
    if ((await existing(client, [PLAYER_DAYS.name])).length === 0)
      for (const statement of dailyCreations(DIALECT)) await client.query(statement);
    if (found.version === MIGRATIONS.length) return true;
    for (const statement of migrationsAfter(found.version, DIALECT, this.#world)) await client.query(statement);
    await client.query('delete from archive');
    await client.query('insert into archive values ($1, $2)', [world, MIGRATIONS.length]);
    return true;
  }
}

/** Which process of the server has the transaction: a pool in between has numbers of its own. */
async function begin(client: Client): Promise<number> {
  const found: unknown = await client.query(
    `begin; set local statement_timeout = ${STATEMENT_MS_MAX}; select pg_backend_pid() as pid`,
  );
  const [, , { rows }] = found as readonly [unknown, unknown, QueryResult<{ pid: number }>];
  return rows[0]?.pid ?? 0;
}

async function clearAllBut(client: Client, kept: ReadonlyMap<string, ArchivedLog | undefined>): Promise<void> {
  // Each writer changes this table first, so all writers wait here.
  await client.query('lock table places in exclusive mode');
  const logs = [...kept.keys()];
  await client.query('delete from places where log <> all($1)', [logs]);
  const tables = [...TABLES, ...LATE_TABLES, ...SUM_TABLES].map(({ name }) => name);
  for (const table of (await existing(client, tables)).map(quoted)) {
    const { rowCount } = await client.query(`select 1 from ${table} where log = any($1) limit 1`, [logs]);
    // Deleting years of moves would exceed the time limit of a statement.
    if (rowCount === 0) await client.query(`truncate ${table}`);
    else await client.query(`delete from ${table} where log <> all($1)`, [logs]);
  }
  for (const [log, restart] of kept) {
    if (restart === undefined) continue;
    const { place, atMs } = restart;
    await client.query('update places set place = $2, at = to_timestamp($3 / 1000.0) where log = $1', [
      log,
      place,
      atMs,
    ]);
    for (const removal of gapRemovals('$')) await client.query(removal, [log, place]);
  }
}

async function refuseUnfit(client: Client): Promise<void> {
  const { rows } = await client.query<{ server_version_num: string }>('show server_version_num');
  const number = Number(rows[0]?.server_version_num);
  if (number < VERSION_MIN.number) {
    throw new UnfitDatabase(
      `its server has version number ${number}, and an archive needs PostgreSQL ${VERSION_MIN.name} or newer`,
    );
  }
  const {
    rows: [reported],
  } = await client.query<{ transaction_read_only: string }>('show transaction_read_only');
  if (reported?.transaction_read_only === 'on')
    throw new UnfitDatabase('its server is a standby, or this user may not write: add the primary to the address');
}
