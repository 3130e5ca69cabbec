// `range`, `rank` and `countBy` give what sorting all rows gives, whatever has happened to the table.
import assert from 'node:assert/strict';
import test from 'node:test';
import type { RangeOptions } from '../../../src/authoring/core/ranking.ts';
import { ReadRows, type Row } from '../../../src/authoring/core/rows.ts';
import { ByteReader, ByteWriter } from '../../../src/base/bytes.ts';
import { Random } from '../../../src/base/random.ts';
import { atOnce } from '../../../src/base/slices.ts';
import { boolean, integer, nullable, text } from '../../../src/wire/schema.ts';
import type { Fields, Plan } from '../../../src/world/tables/plan.ts';
import type { Value } from '../../../src/world/tables/slots.ts';
import { Table } from '../../../src/world/tables/table.ts';
import { UndoLog } from '../../../src/world/tables/undo-log.ts';
import { untilNight } from '../../support/nightly.ts';

const SEEDS = untilNight === false ? 200 : 6;
const FAR = 2 ** 52 - 1;
const VALUES: Readonly<Record<string, readonly Value[]>> = {
  season: [1, 2, 10],
  points: [-FAR, -10, -9, -1, 0, 1, 9, 10, 11, FAR],
  guild: ['', 'a', 'a\u0000', 'a\u0000b', 'a~', 'ab', 'é', '\uffff', null],
  isPro: [false, true],
};
const NAMES = Object.keys(VALUES);
const COLUMNS = {
  id: integer(0, 9_999),
  season: integer(0, 10),
  points: integer(-FAR, FAR),
  guild: nullable(text(0, 9)),
  isPro: boolean(),
} as Fields;

function compared(a: unknown, b: unknown): number {
  return a === b ? 0 : (a as number) < (b as number) ? -1 : 1;
}

function comparedBy(columns: readonly string[], a: Row, b: Row): number {
  for (const name of columns) if (a[name] !== b[name]) return compared(a[name], b[name]);
  return 0;
}

/** A table with one compound index, `board`, and an index on each column. */
class Played {
  table: Table<Row>;
  board: readonly string[];
  #log = new UndoLog();
  readonly #random: Random;
  readonly #ids: number;
  readonly #key: readonly string[];

  constructor(random: Random, ids: number) {
    this.#random = random;
    this.#ids = ids;
    this.#key = random.chance(1, 2) ? ['id'] : ['season', 'id'];
    this.board = this.#drawBoard();
    this.table = new Table(this.#plan(this.board), this.#log);
  }

  /** Rolls some of the changes back. */
  change(count: number): void {
    for (let left = count; left > 0; left--) {
      const row = this.drawRow();
      const key = this.table.keyOf(row);
      const column = this.#random.pick(NAMES.slice(1)) as string;
      if (this.#random.chance(1, 6)) this.table.delete(key);
      else if (this.table.has(key) && this.#random.chance(1, 2)) this.table.update(key, { [column]: row[column] });
      else this.table.put(row);
      if (this.#random.chance(1, 20)) this.#log.undo();
      else if (this.#random.chance(1, 3)) this.#log.commit();
    }
    this.#log.commit();
  }

  /** Empties whole runs of the index, and looks at the table before and after the rollback or commit. */
  deleteMany(look: () => void): void {
    const [first = ''] = this.board;
    const value = this.drawRow()[first];
    for (const row of Array.from(this.table)) if (row[first] === value) this.table.delete(this.table.keyOf(row));
    look();
    if (this.#random.chance(1, 2)) this.#log.undo();
    else this.#log.commit();
  }

  restart(): void {
    const writer = new ByteWriter();
    this.table.save(writer);
    this.table = new Table(this.table.plan, (this.#log = new UndoLog()));
    atOnce(this.table.load(new ByteReader(writer.finish())));
  }

  /** The index may be built whole, in part or not at all when the rules change. */
  publish(): void {
    const board = this.#random.chance(1, 4) ? this.board : this.#drawBoard();
    const preparing = this.table.preparing(new Table(this.#plan(board), new UndoLog()));
    for (let slices = this.#random.integer(0, 5); slices > 0; slices--) {
      preparing?.next();
      this.change(40);
    }
    const next = new Table<Row>(this.#plan(board), (this.#log = new UndoLog()));
    next.takeOver(this.table as Table);
    [this.table, this.board] = [next, board];
  }

  drawRow(): Row {
    const values = NAMES.map((name) => [name, this.#random.pick(VALUES[name] ?? [])]);
    return { id: this.#random.integer(0, this.#ids), ...Object.fromEntries(values) };
  }

  sorted(columns: readonly string[]): readonly Row[] {
    const order = [...columns, ...this.#key];
    const rows = [...this.table].filter((row) => columns.every((name) => row[name] !== null));
    return rows.sort((a, b) => comparedBy(order, a, b));
  }

  #drawBoard(): readonly string[] {
    const left = [...NAMES];
    const length = this.#random.integer(1, 4);
    return Array.from({ length }, () => left.splice(this.#random.integer(0, left.length - 1), 1)).flat();
  }

  #plan(board: readonly string[]): Plan<Fields> {
    return { name: 'scores', columns: COLUMNS, key: this.#key, ordered: NAMES, compound: new Map([['board', board]]) };
  }
}

function mustEqualSorting(played: Played, random: Random, index: string): void {
  const columns = index === 'board' ? played.board : [index];
  const [rows, sorted] = [new ReadRows(played.table, ''), played.sorted(columns)];
  for (let count = 0; count < 8; count++) {
    const [descending, max] = [random.chance(1, 2), random.pick([0, 1, 4, 5, 40]) ?? 0];
    const row = random.pick(sorted) ?? assert.fail('the index is empty');
    const isGiven = index === 'board' && random.chance(2, 3);
    const leading = columns.slice(0, isGiven ? random.integer(0, columns.length) : -1);
    const where = Object.fromEntries(leading.map((name) => [name, row[name]]));
    const scope = sorted.filter((each) => comparedBy(leading, each, row) === 0);
    if (descending) scope.reverse();
    const options = { descending, ...(isGiven ? { where } : {}) };
    const mustRead = (more: RangeOptions, expected: readonly Row[]): void =>
      assert.deepEqual(rows.range(index, { ...options, max, ...more }), expected, JSON.stringify([columns, more]));

    assert.equal(rows.rank(index, row, options), 1 + scope.findIndex((each) => comparedBy(columns, each, row) === 0));
    if (index === 'board') assert.equal(rows.countBy(index, where), scope.length);
    const start = Math.max(0, Math.min(scope.indexOf(row) - Math.floor((max - 1) / 2), scope.length - max));
    mustRead({ around: row }, scope.slice(start, start + max));
    const offset = random.integer(0, scope.length + 2);
    mustRead({ where, offset }, scope.slice(offset, offset + max));

    const next = columns[leading.length];
    if (next === undefined) continue;
    const [from, below] = [played.drawRow()[next] ?? '', played.drawRow()[next] ?? ''] as [Value, Value];
    const within = scope.filter((each) => compared(each[next], from) >= 0 && compared(each[next], below) < 0);
    mustRead({ where, from, below, offset: offset >> 3 }, within.slice(offset >> 3, (offset >> 3) + max));
    if (leading.length < columns.length - 1) continue;
    const ahead = scope.filter((each) => compared(each[next], from) === (descending ? 1 : -1));
    assert.equal(rows.rank(index, { ...where, [next]: from }, options), 1 + ahead.length);
  }
}

test('ranks, pages and neighbours equal those of sorting all rows, after rollbacks, restarts and new indexes', async (t) => {
  for (let seed = 0; seed < SEEDS; seed++) {
    await t.test(`seed ${seed}`, () => {
      const random = new Random(`ranks ${seed}`);
      const ids = seed % 3 === 0 ? 60 : 2_000;
      const played = new Played(random, ids);
      const look = (): void => {
        for (const index of ['board', random.pick(NAMES) ?? ''])
          if (played.sorted(index === 'board' ? played.board : [index]).length > 0)
            mustEqualSorting(played, random, index);
      };
      const steps = [
        () => played.change(ids),
        () => played.change(ids >> 1),
        () => played.change(10),
        () => played.deleteMany(look),
        () => played.publish(),
        () => played.change(10),
        () => played.restart(),
      ];
      for (const step of steps) {
        step();
        look();
      }
    });
  }
});

test('a new compound index is built in slices, and one that only gets another name or renamed columns is kept', () => {
  const planOf = (more: object): Plan<Fields> => ({ name: 'scores', columns: COLUMNS, key: 'id', ...more });
  const tableOf = (more: object): Table => new Table(planOf(more), new UndoLog());
  const former = tableOf({});
  for (let id = 0; id < 2_000; id++) former.insert({ id, season: 1, points: -id, guild: null, isPro: false });
  const indexed = {
    columns: { ...COLUMNS, level: integer(0, 9) },
    defaults: { level: 3 },
    compound: new Map([['board', ['level', 'points']]]),
  };
  assert.ok([...(former.preparing(tableOf(indexed)) ?? [])].length >= 4, 'a slice has 500 rows at most');
  const next = tableOf(indexed);
  next.takeOver(former);

  const { points, ...others } = indexed.columns as Fields;
  const renamed = {
    columns: { ...others, xp: points },
    was: { xp: 'points' },
    compound: new Map([['best', ['level', 'xp']]]),
  };
  assert.equal(next.preparing(tableOf(renamed)), undefined);
  const last = tableOf(renamed) as Table<Row>;
  last.takeOver(next);
  last.update(1_999, { xp: 1 });
  assert.equal(new ReadRows(last, '').rank('best', { level: 3, xp: -7 }, { descending: true }), 9);
});
