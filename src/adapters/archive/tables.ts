// The tables of the archive, as data: both databases make theirs of this, and docs/reference/archive.md lists them.
//
// Each row belongs to one log and has its name first, so that logs are entered independently of each other. Only
// `home-rows.ts` merges some. A row says how its thing is after the last line that was entered, and since when.
// Changes go into `MIGRATIONS` as a new step; what a released step says is never changed.
import type { LoggedLine, NewestRows } from '../../runtime/ports.ts';
import type { Move } from '../../wire/staff/audit-log.ts';
import { PROPS_FACT } from '../../wire/economy/goods.ts';

/** `time`: Unix ms here. `json`: text that is JSON. */
export type ColumnType = 'number' | 'text' | 'flag' | 'time' | 'json';

export interface Table {
  readonly name: string;
  /** After `log`. */
  readonly key: Readonly<Record<string, ColumnType>>;
  readonly columns: Readonly<Record<string, ColumnType>>;
  /**
   * What a row does to one with the same key: `put` takes its place, `add` adds its amount to it. Of those that are
   * only appended there never is one.
   */
  readonly entered: 'appended' | 'put' | 'added';
  /** The stock feature that fills it. The archive of a world without that feature doesn't have the table. */
  readonly feature?: string;
  /** The table appears with its first row, so the archive of a world without a catalogue stays as it is. */
  readonly isLate?: true;
  /** This column is added with the first row that needs it, for the same reason. */
  readonly lateColumn?: string;
}

export const MOVES: Table = {
  name: 'moves',
  key: { place: 'number', part: 'number' },
  columns: {
    at: 'time',
    call: 'text',
    by_player: 'number',
    command: 'text',
    from_player: 'number',
    to_player: 'number',
    is_locked: 'flag',
    gold: 'number',
    item: 'number',
    kind: 'text',
  },
  entered: 'appended',
};

/** `moves`, for a batch that moves a stack. */
export const COUNTED_MOVES: Table = { ...MOVES, columns: { ...MOVES.columns, count: 'number' }, lateColumn: 'count' };

export const STACKS: Table = {
  name: 'stacks',
  key: { player: 'number', kind: 'text' },
  columns: { count: 'number' },
  entered: 'added',
  isLate: true,
};

/** Has a row for each entry that changed an item's properties. */
export const PROPERTIES: Table = {
  name: 'properties',
  key: { item: 'number', place: 'number' },
  columns: {
    at: 'time',
    call: 'text',
    by_player: 'number',
    command: 'text',
    owner: 'number',
    kind: 'text',
    props: 'json',
  },
  entered: 'put',
  isLate: true,
};

export const EQUIPMENT: Table = {
  ...facts('equipment', { item: 'number' }, { player: 'number', slot: 'text' }),
  isLate: true,
};

/** Lists the shards with homes. `at` is the time of each one's first slot. */
export const HOME_LOGS: Table = { ...facts('homes', { shard: 'number' }, { hub: 'number' }), isLate: true };

/** Says when a shard with homes has deleted a row. `mark` is a hash of the table and the key. */
export const REMOVALS: Table = { ...facts('removals', { mark: 'text' }, {}), isLate: true };

/** Only the archive of a world with a catalogue or with homes has these. */
export const LATE_TABLES: readonly Table[] = [STACKS, PROPERTIES, EQUIPMENT, HOME_LOGS, REMOVALS];

export const GAPS: Table = {
  name: 'gaps',
  key: { after_place: 'number' },
  columns: { place: 'number', at: 'time' },
  entered: 'put',
};

export const ITEMS: Table = {
  name: 'items',
  key: { item: 'number' },
  columns: { kind: 'text', owner: 'number', is_locked: 'flag', at: 'time' },
  entered: 'put',
};

export const BALANCES: Table = {
  name: 'balances',
  key: { player: 'number' },
  columns: { gold: 'number' },
  entered: 'added',
};

/** Facts of a studio's own features, by what they call them. */
export const THINGS: Table = {
  name: 'things',
  key: { kind: 'text', id: 'text' },
  columns: { row: 'json', at: 'time' },
  entered: 'put',
};

/** Made of the facts of stock features: what they note is what stands there. */
export const FACT_TABLES: readonly Table[] = [
  facts('accounts', { player: 'number' }, { name: 'text' }),
  facts('names', { player: 'number' }, { name: 'text' }),
  filledBy('guilds', facts('guilds', { guild: 'number' }, { name: 'text', leader: 'number', gold: 'number' })),
  filledBy('guilds', facts('guild_members', { player: 'number' }, { guild: 'number', rank: 'text' })),
  filledBy('land', facts('land', { cell: 'text' }, { lat: 'number', lon: 'number', owner: 'number', gold: 'number' })),
  filledBy(
    'auctions',
    facts(
      'auctions',
      { lot: 'number' },
      { seller: 'number', items: 'text', gold: 'number', bidder: 'number', state: 'text' },
    ),
  ),
  filledBy('chat', facts('chat', { number: 'number' }, { channel: 'text', player: 'number', text: 'text' })),
];

/** Its rows stay for ever, whoever wrote them: all other tables have what there is now. */
export const WRITTEN = { table: 'chat', key: 'number', player: 'player', text: 'text' } as const;
/** An erasure looks at so many places of a log at once: nothing else has to wait for it. */
export const ERASED_AT_ONCE = 1_000_000;

export const TABLES: readonly Table[] = [MOVES, GAPS, ITEMS, BALANCES, THINGS, ...FACT_TABLES];

export interface Index {
  readonly table: string;
  readonly column: string;
  /** Only rows that have a value there. */
  readonly isSparse?: boolean;
}

export interface Migration {
  readonly tables: readonly Table[];
  readonly indexes: readonly Index[];
}

/** Step n makes of version n - 1 version n. */
export const MIGRATIONS: readonly Migration[] = [
  {
    tables: TABLES,
    indexes: [
      { table: 'moves', column: 'item', isSparse: true },
      { table: 'moves', column: 'from_player' },
      { table: 'moves', column: 'to_player' },
      { table: 'items', column: 'owner' },
    ],
  },
];

function facts(name: string, key: Table['key'], columns: Table['columns']): Table {
  return { name, key, columns: { ...columns, at: 'time' }, entered: 'put' };
}

function filledBy(feature: string, table: Table): Table {
  return { ...table, feature };
}

/** Identifies the world that an archive belongs to. */
export interface ArchivedWorld {
  /** The name of the world. */
  readonly world: string;
  /** The stock features that the world has chosen. The default is all. Other tables appear with their first row. */
  readonly stock?: readonly string[] | undefined;
}

/** Returns false for the table of a stock feature that the world hasn't chosen. */
export function isWanted({ feature }: Table, { stock }: ArchivedWorld): boolean {
  return feature === undefined || stock === undefined || stock.includes(feature);
}

// What both databases of the archive have in common: names, definitions and the statements that enter rows.

/** The type of each column in a database's own words. */
export type Dialect = Readonly<Record<ColumnType, string>>;

export function quoted(name: string): string {
  return `"${name}"`;
}

export function listOf(names: readonly string[]): string {
  return names.map(quoted).join(', ');
}

/** With the name of the log first, then the key. */
export function columnsOf(table: Table): Readonly<Record<string, ColumnType>> {
  return { log: 'text', ...table.key, ...table.columns };
}

export function keyOf(table: Table): readonly string[] {
  return ['log', ...Object.keys(table.key)];
}

/** What makes of one version the next, in order; `from` is 0 for an empty database. */
export function migrationsAfter(from: number, dialect: Dialect, world: ArchivedWorld): readonly string[] {
  return MIGRATIONS.slice(from).flatMap(({ tables, indexes }) => [
    ...tables.filter((table) => isWanted(table, world)).map((table) => `create table ${definitionOf(table, dialect)}`),
    ...indexes.map(({ table, column, isSparse }) => {
      const where = isSparse === true ? ` where ${quoted(column)} is not null` : '';
      return `create index ${quoted(`${table}_by_${column}`)} on ${quoted(table)} (${quoted(column)})${where}`;
    }),
  ]);
}

/** Returns the statement that adds the table of a stock feature which joined the world later. */
export function creationOf(table: Table, dialect: Dialect): string {
  return `create table if not exists ${definitionOf(table, dialect)}`;
}

/** Returns the statement that adds a table's `lateColumn`. */
export function additionOf({ name, columns, lateColumn = '' }: Table, dialect: Dialect): string {
  return `alter table ${quoted(name)} add column ${quoted(lateColumn)} ${dialect[columns[lateColumn] ?? 'text']}`;
}

function definitionOf(table: Table, dialect: Dialect): string {
  const columns = Object.entries(columnsOf(table)).map(([name, type]) => `${quoted(name)} ${dialect[type]}`);
  return `${quoted(table.name)} (${columns.join(', ')}, primary key (${listOf(keyOf(table))}))`;
}

/** Why what was found in a database can't be gone on with. */
export function unfit(found: { readonly world: string; readonly version: number }, world: string): string | undefined {
  if (found.world !== world) return `it holds ${found.world}, not ${world}: give each world a database of its own`;
  if (found.version <= MIGRATIONS.length) return undefined;
  return `it has version ${found.version}, and this BlueMarble knows up to ${MIGRATIONS.length}: use a newer one`;
}

/** What follows the rows of an `insert`. */
export function onConflict(table: Table): string {
  if (table.entered === 'appended') return '';
  const sets = Object.keys(table.columns).map((name) => {
    const sum = table.entered === 'added' ? `${quoted(table.name)}.${quoted(name)} + ` : '';
    return `${quoted(name)} = ${sum}excluded.${quoted(name)}`;
  });
  return ` on conflict (${listOf(keyOf(table))}) do update set ${sets.join(', ')}`;
}

/** These statements remove a log's gaps after a position. Their two parameters begin with `mark`. */
export function gapRemovals(mark: string): readonly string[] {
  return [
    `delete from gaps where log = ${mark}1 and after_place >= ${mark}2`,
    `update gaps set place = ${mark}2 where log = ${mark}1 and place > ${mark}2`,
  ];
}

/** A row of `moves`, with `at` in Unix ms. */
export interface MoveRow {
  readonly log: string;
  readonly place: number;
  readonly at: number;
  readonly call: string;
  readonly by_player: number;
  readonly command: string;
  readonly from_player: number;
  readonly to_player: number;
  readonly is_locked: boolean | number;
  readonly gold: number | null;
  readonly item: number | null;
  readonly kind: string | null;
  /** The column is absent until a stack has moved. */
  readonly count?: number | null;
}

/** A row of `properties`, with `props` as text. */
export interface PropsRow extends Pick<MoveRow, 'log' | 'place' | 'at' | 'call' | 'by_player' | 'command'> {
  readonly item: number;
  readonly owner: number;
  readonly kind: string;
  readonly props: string;
}

/** Ends a statement that reads an item's properties. Naming the logs lets it use the table's key. */
export const PROPS_OF_ITEM = 'from properties where log in (select log from places) and item = ';

/** Adds the conditions of `NewestRows` to `rows`, which is `from … where …` and has a column `at`. */
export function newestOf(rows: string, before: string, moments: string): string {
  const earlier = `${rows} and at < ${before}`;
  return `${earlier} and at >= (select min(at) from (select distinct at ${earlier} order by at desc limit ${moments}) as newest)`;
}

/** Returns the two parameters of `newestOf`, or none. */
export function valuesOf(newest: NewestRows | undefined): readonly number[] {
  return newest === undefined ? [] : [newest.beforeMs, newest.moments];
}

export function propsLineOf(row: PropsRow): LoggedLine {
  const { log, place: order, at: atMs, call, by_player: player, command: commandId, item, owner, kind, props } = row;
  const facts = [{ of: PROPS_FACT, key: item, row: { owner, kind, props } }];
  return { log, line: { order, atMs, call, player, commandId, moves: [], facts } };
}

/** Of a page of lines, unless a single entry has more. */
const MOVES_AT_ONCE = 10_000;

/** How lines are read in their order. Parameters begin with `mark`, a time is `time(parameter)`, and `all` are the columns of a row. */
export function readingStatements({
  mark,
  time,
  all,
}: {
  readonly mark: string;
  readonly time: (parameter: string) => string;
  readonly all: string;
}): {
  readonly end: string;
  readonly lines: string;
  readonly start: string;
  readonly balances: string;
  readonly stacks: string;
} {
  const [log, second, third] = [1, 2, 3].map((place) => `${mark}${place}`);
  const since = `from moves where log = ${log} and place > ${second} and gold is not null and from_player <> to_player`;
  const changes = `select player, gold from balances where log = ${log} union all select to_player, -gold ${since} union all select from_player, gold ${since}`;
  const stacksSince = `from moves where log = ${log} and place > ${second} and item is null and gold is null and from_player <> to_player`;
  const stackChanges = `select player, kind, "count" from stacks where log = ${log} union all select to_player, kind, -"count" ${stacksSince} union all select from_player, kind, "count" ${stacksSince}`;
  return {
    stacks: `select player, kind, cast(sum("count") as bigint) as "count" from (${stackChanges}) as changes where player > 0 group by player, kind having sum("count") > 0`,
    end: `select max(place) as place from (select place from moves where log = ${log} and place > ${second} order by place limit ${MOVES_AT_ONCE}) as next`,
    lines: `select ${all} from moves where log = ${log} and place > ${second} and place <= ${third} order by place, part`,
    start: `select place from moves where log = ${log} and at < ${time(`${second}`)} order by place desc limit 1 offset ${third}`,
    balances: `select player, cast(sum(gold) as bigint) as gold from (${changes}) as changes where player > 0 group by player`,
  };
}

/** Rows that lie in the order of logs and places, as a line for each command that moved something. */
export function linesOf(rows: Iterable<MoveRow>): readonly LoggedLine[] {
  const lines = new Map<string, LoggedLine & { readonly line: { readonly moves: Move[] } }>();
  for (const row of rows) {
    const { log, place: order, at: atMs, call, by_player: player, command: commandId } = row;
    const key = `${log} ${order} ${call} ${player} ${commandId}`;
    const found = lines.get(key) ?? { log, line: { order, atMs, call, player, commandId, moves: [] } };
    found.line.moves.push(moveOf(row));
    lines.set(key, found);
  }
  return [...lines.values()];
}

function moveOf({ from_player: from, to_player: to, is_locked, gold, item, kind, count }: MoveRow): Move {
  const move = { from, to, isLocked: Boolean(is_locked) };
  if (typeof count === 'number') return { ...move, kind: kind ?? '', count };
  return gold === null ? { ...move, item: item ?? 0, kind: kind ?? '' } : { ...move, gold };
}
