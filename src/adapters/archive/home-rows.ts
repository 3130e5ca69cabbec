// Merges the rows that shards with homes have entered, so that the archive holds what one log would give.
//
// Any shard may change a player's goods, and the archive takes the shards in any order. Both databases run these steps
// after each batch, in its transaction and one at a time.
// 1. The hub's rows hold all sums of gold and stacks.
// 2. An item or a row of a feature stays only in the log that has changed it last. `world/homes/books.ts` orders the times.
import { createHash } from 'node:crypto';
import type { ArchivedBalances } from '../../runtime/ports.ts';
import type { Row, TableChange, Value } from './rows.ts';
import {
  BALANCES,
  columnsOf,
  creationOf,
  type Dialect,
  EQUIPMENT,
  ITEMS,
  listOf,
  onConflict,
  REMOVALS,
  STACKS,
  type Table,
  THINGS,
} from './tables.ts';
import { SANCTIONS } from '../../wire/staff/sanction-calls.ts';

/** Yields each statement with its parameters `$1` and so on, and gets its rows back. */
export type Steps<Result> = Generator<readonly [text: string, ...values: Value[]], Result, readonly Row[]>;

export interface Database {
  readonly dialect: Dialect;
  readonly hasStacks: boolean;
  /** Lists the elements of the JSON array `$1` as `value`. */
  readonly elements: string;
  /** Converts an expression in Unix ms to a time. */
  readonly time: (ms: string) => string;
  /** Converts a column with a time to Unix ms. */
  ms(column: string): string;
}

const HUB = 'select log from homes where shard = hub';
const OTHER_HOMES = 'select log from homes where shard <> hub';

/** Call it only if the archive has the table `homes`. */
export function* mergeHomes(log: string, changes: readonly TableChange[], database: Database): Steps<void> {
  const homes = yield ['select log, shard, hub from homes'];
  const isHome = homes.some((home) => home['log'] === log);
  const hasHub = homes.some(({ shard, hub }) => shard === hub);
  if (isHome && hasHub)
    for (const table of database.hasStacks ? [BALANCES, STACKS] : [BALANCES]) yield* addToHub(table);
  for (const change of changes) {
    const { table, gone } = change;
    // Until the archive knows the hub, any log may be the hub from before its switch.
    if (table !== ITEMS && table !== EQUIPMENT && (table !== THINGS || (hasHub && !isHome))) continue;
    yield [creationOf(REMOVALS, database.dialect)];
    if (isHome && gone.length > 0) {
      const rows = `select $2, value ->> 0, ${database.time('cast(value ->> 1 as bigint)')} from ${database.elements} where true`;
      const marks = JSON.stringify(gone.map((row) => [markOf(table, row), row['at']]));
      yield [`insert into removals ${rows}${onConflict(REMOVALS)}`, marks, log];
    }
    yield* removeOutdated(change, database);
  }
}

function* addToHub(table: Table): Steps<void> {
  const [key, amount] = [listOf(Object.keys(table.key)), listOf(Object.keys(table.columns))];
  const others = `from ${table.name} where log in (${OTHER_HOMES})`;
  const sums = `select (${HUB}), ${key}, sum(${amount}) ${others} group by ${key}`;
  yield [`insert into ${table.name} (${listOf(Object.keys(columnsOf(table)))}) ${sums}${onConflict(table)}`];
  yield [`delete ${others}`];
}

/** Only the times from a shard's first slot on can be compared with those of other shards. */
function* removeOutdated({ table, rows, gone }: TableChange, { dialect, elements }: Database): Steps<void> {
  const { name } = table;
  const names = Object.keys(table.key);
  // Every log has its own copy of the sanctions.
  const moving = [...rows, ...gone].filter(({ kind }) => table !== THINGS || kind !== `${SANCTIONS}.list`);
  const key = (of: string): string => names.map((column) => `${of}.${column}`).join(', ');
  const read = Object.entries(table.key).map(
    ([column, type], at) => `cast(value ->> ${at + 1} as ${dialect[type]}) as ${column}`,
  );
  const times = (from: string, matches: string): string =>
    `select ${key('batch')}, found.at from batch cross join homes cross join ${from} as found ` +
    `where found.log = homes.log and ${matches} and found.at >= homes.at`;
  const all = `${times(name, `(${key('found')}) = (${key('batch')})`)} union all ${times('removals', 'found.mark = batch.mark')}`;
  yield [
    `with batch as (select value ->> 0 as mark, ${read.join(', ')} from ${elements}), ` +
      `newest as (select ${key('times')}, max(times.at) as at from (${all}) as times group by ${key('times')}) ` +
      `delete from ${name} where (log, ${listOf(names)}) in (select older.log, ${key('older')} ` +
      `from newest cross join places cross join ${name} as older ` +
      `where older.log = places.log and (${key('older')}) = (${key('newest')}) and older.at < newest.at)`,
    JSON.stringify(moving.map((row) => [markOf(table, row), ...names.map((column) => row[column])])),
  ];
}

/** A key may be a text that a player wrote, so the archive must not keep it. */
function markOf({ name, key }: Table, row: Row): string {
  const whole = JSON.stringify([name, ...Object.keys(key).map((column) => row[column])]);
  return createHash('sha256').update(whole).digest('base64url').slice(0, 22);
}

/**
 * Returns the balances of all shards at one moment, or `undefined` if the log has no homes. One shard's moves alone
 * explain no balance. The busiest shard has `moves` moves between that moment and `atMs`.
 */
export function* balancesOfHomes(
  log: string,
  { atMs, moves }: { readonly atMs: number; readonly moves: number },
  { time, hasStacks }: Database,
): Steps<ArchivedBalances | undefined> {
  const last = (column: string, before: string): string =>
    `select ${column} from moves where moves.log = homes.log and moves.at < ${before} order by place desc limit 1`;
  const moment = `(select max((${last('moves.at', time('$1'))} offset $2)) from homes)`;
  const starts = yield [`select log, coalesce((${last('place', moment)}), 0) as place from homes`, atMs, moves];
  const places = new Map(starts.map((start) => [String(start['log']), Number(start['place'])]));
  const place = places.get(log);
  if (place === undefined) return undefined;
  const isLater = [...places.values()].map((each, at) => `log = $${at + 1} and place > ${each}`).join(' or ');
  const sums = function* ({ name }: Table, amount: string, kind: string): Steps<readonly Row[]> {
    const since = `from moves where (${isLater}) and ${amount} is not null`;
    const changes =
      `select player${kind}, ${amount} as amount from ${name} where log in (select log from homes) ` +
      `union all select to_player${kind}, -${amount} ${since} union all select from_player${kind}, ${amount} ${since}`;
    const rest = `where player > 0 group by player${kind} having sum(amount) > 0`;
    return yield [
      `select player${kind}, cast(sum(amount) as bigint) as amount from (${changes}) as changes ${rest}`,
      ...places.keys(),
    ];
  };
  const gold = yield* sums(BALANCES, 'gold', '');
  const stacks = hasStacks ? yield* sums(STACKS, '"count"', ', kind') : [];
  return {
    place,
    places,
    players: gold.map(({ player, amount }) => ({ player: Number(player), gold: Number(amount) })),
    stacks: stacks.map(({ player, kind, amount }) => ({
      player: Number(player),
      kind: String(kind),
      count: Number(amount),
    })),
  };
}
