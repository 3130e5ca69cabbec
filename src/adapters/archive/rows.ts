// What lines of the books are in the tables of the archive. Pure; both databases enter the same.
//
// A batch says of each row once what becomes of it, the last word counting, so that rows can go in together and in
// any order.
import type { ArchiveBatch } from '../../runtime/ports.ts';
import type { AuditLine, Fact } from '../../wire/audit-log.ts';
import { ERASED } from '../../wire/personal.ts';
import { STAFF_KINDS } from './staff-things.ts';
import { BALANCES, FACT_TABLES, GAPS, ITEMS, MOVES, type Table, THINGS } from './tables.ts';

export type Value = number | string | boolean | null;
export type Row = Readonly<Record<string, Value>>;

export interface TableChange {
  readonly table: Table;
  /** Whole rows, without the name of the log. */
  readonly rows: readonly Row[];
  /** The keys of rows that are no more. */
  readonly gone: readonly Row[];
}

/** Of what was there before the books, moves tell nothing: facts say how it was. */
const STANDING: readonly Table[] = [ITEMS, { ...BALANCES, entered: 'put' }];
const FACTS_BY_NAME: ReadonlyMap<string, Table> = new Map(
  [...FACT_TABLES, ...STANDING].map((table) => [table.name, table]),
);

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
  const facts = new Map<Table, Draft>();
  for (const line of lines) {
    const { order: place, atMs: at, shares } = line;
    for (const [part, move] of line.moves.entries()) {
      if ('count' in move) continue;
      const { call, player: by_player, commandId: command } = shares?.find(({ upTo }) => part < upTo) ?? line;
      const { from: from_player, to: to_player, isLocked: is_locked } = move;
      const what =
        'gold' in move
          ? { gold: move.gold, item: null, kind: null }
          : { gold: null, item: move.item, kind: text(move.kind) };
      moves.push({ place, part, at, call, by_player, command, from_player, to_player, is_locked, ...what });
      if (what.gold === null)
        items.put(`${what.item}`, { item: what.item, kind: what.kind, owner: to_player, is_locked, at });
      else if (from_player !== to_player) {
        gold.set(from_player, (gold.get(from_player) ?? 0) - what.gold);
        gold.set(to_player, (gold.get(to_player) ?? 0) + what.gold);
      }
    }
    for (const fact of line.facts ?? []) if (fact.of !== ERASED) enterFact(facts, fact, line);
  }
  const balances = Array.from(gold, ([player, sum]) => ({ player, gold: sum }));
  return [
    { table: MOVES, rows: moves, gone: [] },
    { table: GAPS, rows: hasGap ? [{ after_place: after, place: upTo, at: atMs }] : [], gone: [] },
    items.change,
    { table: BALANCES, rows: balances, gone: [] },
    ...Array.from(facts.values(), (draft) => draft.change),
  ].filter(({ rows, gone }) => rows.length > 0 || gone.length > 0);
}

function enterFact(facts: Map<Table, Draft>, { of, key, row }: Fact, { atMs: at }: AuditLine): void {
  const table = FACTS_BY_NAME.get(of) ?? THINGS;
  const draft = facts.get(table) ?? new Draft(table);
  facts.set(table, draft);
  const [name = ''] = Object.keys(table.key);
  const place: Row = table === THINGS ? { kind: text(of), id: text(String(key)) } : { [name]: valueOf(key) };
  const id = table === THINGS ? `${of} ${key}` : `${key}`;
  if (row === null) return REMEMBERED.includes(of) ? undefined : draft.remove(id, place);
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
