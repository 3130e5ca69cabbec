// What lines of the books are in the tables of the archive. Pure; both databases enter the same.
//
// A batch says of each row once what becomes of it, the last word counting, so that rows can go in together and in
// any order.
import type { ArchiveBatch } from '../../runtime/ports.ts';
import type { AuditLine, Fact, Move } from '../../wire/staff/audit-log.ts';
import { PROPS_FACT, SLOTS_FACT, STACKS_FACT } from '../../wire/economy/goods.ts';
import { ERASED } from '../../wire/personal.ts';
import { STAFF_KINDS } from './staff-things.ts';
import {
  BALANCES,
  COUNTED_MOVES,
  EQUIPMENT,
  FACT_TABLES,
  GAPS,
  HOME_LOGS,
  ITEMS,
  MOVES,
  PROPERTIES,
  STACKS,
  type Table,
  THINGS,
} from './tables.ts';
import { HOMES_FACT } from '../../wire/economy/homes.ts';

export type Value = number | string | boolean | null;
export type Row = Readonly<Record<string, Value>>;

export interface TableChange {
  readonly table: Table;
  /** Whole rows, without the name of the log. */
  readonly rows: readonly Row[];
  /** Holds the key of each deleted row, and the time `at`. */
  readonly gone: readonly Row[];
}

/** Of what was there before the books, moves tell nothing: facts say how it was. */
const STANDING: readonly Table[] = [ITEMS, { ...BALANCES, entered: 'put' }];
const FACTS_BY_NAME: ReadonlyMap<string, Table> = new Map([
  ...[...FACT_TABLES, ...STANDING].map((table) => [table.name, table] as const),
  [PROPS_FACT, PROPERTIES],
  [HOMES_FACT, HOME_LOGS],
  [SLOTS_FACT, EQUIPMENT],
  [STACKS_FACT, { ...STACKS, entered: 'put' }],
]);

/** Who of the studio did what, and why: the world forgets it after 90 days. */
const REMEMBERED: readonly string[] = STAFF_KINDS;

class Draft {
  readonly #table: Table;
  readonly #rows = new Map<string, Row>();
  readonly #gone = new Map<string, Row>();

  constructor(table: Table) {
    this.#table = table;
  }

  put(id: string, row: Row): void {
    this.#gone.delete(id);
    this.#rows.set(id, row);
  }

  remove(id: string, key: Row): void {
    this.#rows.delete(id);
    this.#gone.set(id, key);
  }

  get change(): TableChange {
    return { table: this.#table, rows: [...this.#rows.values()], gone: [...this.#gone.values()] };
  }
}

export function changesBy({ after, upTo, atMs, lines, hasGap = false }: ArchiveBatch): readonly TableChange[] {
  const moves: Row[] = [];
  const items = new Draft(ITEMS);
  const gold = new Map<number, number>();
  const stacks = new Map<string, Map<number, number>>();
  const facts = new Map<Table, Draft>();
  for (const line of lines) {
    const { order: place, atMs: at, shares } = line;
    for (const [part, move] of line.moves.entries()) {
      const { call, player: by_player, commandId: command } = shares?.find(({ upTo }) => part < upTo) ?? line;
      const { from: from_player, to: to_player, isLocked: is_locked } = move;
      moves.push({ place, part, at, call, by_player, command, from_player, to_player, is_locked, ...thingIn(move) });
      if ('item' in move)
        items.put(`${move.item}`, { item: move.item, kind: text(move.kind), owner: to_player, is_locked, at });
      else if (from_player === to_player) continue;
      else if ('gold' in move) transfer(gold, move, move.gold);
      else stacks.set(move.kind, transfer(stacks.get(move.kind) ?? new Map(), move, move.count));
    }
    for (const fact of line.facts ?? []) if (fact.of !== ERASED) enterFact(facts, fact, line);
  }
  const balances = Array.from(gold, ([player, sum]) => ({ player, gold: sum }));
  const counts = [...stacks].flatMap(([kind, sums]) =>
    Array.from(sums, ([player, count]) => ({ player, kind: text(kind), count })),
  );
  return [
    { table: moves.some((row) => 'count' in row) ? COUNTED_MOVES : MOVES, rows: moves, gone: [] },
    { table: GAPS, rows: hasGap ? [{ after_place: after, place: upTo, at: atMs }] : [], gone: [] },
    items.change,
    { table: BALANCES, rows: balances, gone: [] },
    { table: STACKS, rows: counts, gone: [] },
    ...Array.from(facts.values(), (draft) => draft.change),
  ].filter(({ rows, gone }) => rows.length > 0 || gone.length > 0);
}

function thingIn(move: Move): Row {
  if ('gold' in move) return { gold: move.gold, item: null, kind: null };
  if ('item' in move) return { gold: null, item: move.item, kind: text(move.kind) };
  return { gold: null, item: null, kind: text(move.kind), count: move.count };
}

function transfer(sums: Map<number, number>, { from, to }: Move, amount: number): Map<number, number> {
  return sums.set(from, (sums.get(from) ?? 0) - amount).set(to, (sums.get(to) ?? 0) + amount);
}

function enterFact(facts: Map<Table, Draft>, { of, key, row }: Fact, line: AuditLine): void {
  const { atMs: at, order, call, player: by_player, commandId: command } = line;
  const table = FACTS_BY_NAME.get(of) ?? THINGS;
  const draft = facts.get(table) ?? new Draft(table);
  facts.set(table, draft);
  if (table === PROPERTIES) {
    const cause = { place: order, at, call, by_player, command };
    return row === null ? undefined : draft.put(`${key} ${order}`, { item: key, ...cause, ...cleaned(row) });
  }
  const [name = ''] = Object.keys(table.key);
  const place: Row = table === THINGS ? { kind: text(of), id: text(String(key)) } : { [name]: valueOf(key) };
  const id = table === THINGS ? `${of} ${key}` : `${key}`;
  if (row === null) return REMEMBERED.includes(of) ? undefined : draft.remove(id, { ...place, at });
  const columns = table === THINGS ? { row: JSON.stringify(cleaned(row)) } : cleaned(row);
  draft.put(id, { ...place, ...columns, at });
}

function cleaned(row: Row): Row {
  return Object.fromEntries(Object.entries(row).map(([name, value]) => [text(name), valueOf(value)]));
}

function valueOf<Given extends Value>(value: Given): Value {
  return typeof value === 'string' ? text(value) : value;
}

/** PostgreSQL has no U+0000 in texts, and no half of a surrogate pair. */
function text(value: string): string {
  return value.replaceAll('\0', '\uFFFD').toWellFormed();
}
