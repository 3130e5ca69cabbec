// `t.decimal` keeps fractions exactly. It rounds what rules compute, and refuses what people mistype.
import assert from 'node:assert/strict';
import test from 'node:test';
import { call, dataTable, feature, holdings, push, t, table, takes, world } from 'bluemarble';
import { tablesIn } from '../../src/adapters/csv/tables.ts';
import { sentPushes } from '../../src/authoring/core/push.ts';
import { editFaultIn } from '../../src/authoring/staff/row-edits.ts';
import type { CsvCells } from '../../src/base/data-file.ts';
import { Random } from '../../src/base/random.ts';
import { readDescription } from '../../src/codegen/read-description.ts';
import { worldSource } from '../../src/codegen/csharp/world-source.ts';
import { seedTopology } from '../../src/services/topology/topology.ts';
import { describedWorld } from '../../src/services/calls/described-world.ts';
import { type AnyColumn, type Column, schemaOf } from '../../src/wire/columns.ts';
import { decodeWith, encodeWith, integer, isWrittenAlike } from '../../src/wire/schema.ts';
import { argsFor } from '../../src/world/test-players/drawn-calls.ts';
import { RowFilter } from '../../src/world/rows/row-filter.ts';
import { AuthoredGroup } from '../support/authored-group.ts';
import { ChangingLog } from '../support/changing-log.ts';

const price = t.decimal(2, -1_000, 1_000);
const { schema: said, kept } = price['~column'];

test('a decimal is stored as an integer of its unit, and read as the number of its digits', () => {
  for (const places of [1, 2, 5, 9]) {
    const { schema } = t.decimal(places)['~column'];
    for (let units = 1e14; units >= 1; units = Math.floor(units * 0.97)) {
      const value = Number(`${units}e-${places}`);
      const bytes = encodeWith(schema, schema.parse(value, 'it'));
      assert.deepEqual([bytes, decodeWith(schema, bytes)], [encodeWith(integer(0, 1e14), units), value]);
    }
  }
  assert.equal(isWrittenAlike(said, t.decimal(3, -1, 1)['~column'].schema), false);
});

test("a rule's value goes to the nearest unit, and a half goes away from zero", () => {
  const given = [0.1 + 0.2, 19.99 * 1.15, 1.005, 0.5 * 1.15, -1.005, 0.3 - 0.1 - 0.2, -0.004, 1_000.004];
  assert.deepEqual(
    given.map((value) => kept.parse(value, 'it')),
    [0.3, 22.99, 1.01, 0.58, -1.01, 0, 0, 1_000],
  );
  for (const value of [1_000.005, Number.NaN, Infinity, 1e300, '0.5', null])
    assert.throws(
      () => kept.parse(value, 'it'),
      /it must be a number from -1000 to 1000, with at most 2 decimal places/,
    );
});

test("a player's value may have the noise of a double or a float, but no further place", () => {
  assert.deepEqual(
    [0.1 + 0.2, 100.1 - 100, Math.fround(0.15), Math.fround(-999.99), -0].map((value) => said.parse(value, 'it')),
    [0.3, 0.1, 0.15, -999.99, 0],
  );
  assert.throws(() => said.parse(0.155, 'it'), {
    message: 'it must have at most 2 decimal places: write 0.16 instead of 0.155',
  });
  for (const value of [0.000_001, 999.9901, Math.fround(0.155)])
    assert.throws(() => said.parse(value, 'it'), /at most 2/);
});

test('rows, results and pushes round what a rule has computed', () => {
  const taxed = 19.99 * 1.15;
  const shop = feature('linearizable', { wares: table({ id: t.id, price, tip: price.default(0.1 + 0.2) }) }).commands({
    store: takes({ price }, ({ wares }, args) => wares.insert({ price: args.price * 1.15 })),
    quote: call({ returns: { all: t.list(price, 2), none: price.optional } }, () => ({
      all: [0.1 + 0.2, taxed],
      none: null,
    })),
    tooMuch: call({ returns: price }, () => 1_001),
  });
  const ann = new AuthoredGroup(world({ shop })).player(1);
  assert.deepEqual(ann('shop.store', { price: 19.99 }), { id: 1, price: 22.99, tip: 0.3 });
  assert.deepEqual([ann('shop.quote'), ann('shop.tooMuch')], [{ all: [0.3, 22.99], none: null }, 'faulty-call']);
  assert.deepEqual(sentPushes('shop', { sold: push({ price }) })('sold').valueOf({ price: taxed }), { price: 22.99 });
});

test('indexes find, sort and rank decimals, also by a computed number', () => {
  const values = [0.3, -0.5, 1, 1.01, 0.29, -1, 0.3, 10, -1.25, 0];
  const scores = table({ id: t.id, team: t.flag, score: price.index }).index({
    byTeam: ['team', 'score'],
    byScore: ['score', 'team'],
  });
  const game = feature('linearizable', { scores }).commands({
    play({ scores: rows }) {
      const all = values.map((score) => rows.insert({ team: true, score }));
      const [noisy, where] = [0.1 + 0.2, { team: true }];
      return {
        orders: [rows.range('score'), rows.range('byTeam', { where }), rows.range('byScore')].map((found) =>
          found.map(({ score }) => score),
        ),
        ranks: [
          all.map((row) => rows.rank('score', row, { descending: true })),
          all.map((row) => rows.rank('byTeam', row, { descending: true })),
        ],
        found: [
          rows.by('score', noisy).length,
          rows.countBy('score', noisy),
          rows.range('score', { from: noisy, below: 1 }).length,
          rows.range('byTeam', { where, from: noisy, below: 0.301 }).length,
          rows.range('byScore', { where: { score: noisy } }).length,
          rows.range('byScore', { where: { score: 1 } }).length,
          rows.countBy('score', 0.295),
        ],
      };
    },
  });
  const order = values.toSorted((a, b) => a - b);
  const ranks = values.map((value) => 1 + values.filter((other) => other > value).length);
  assert.deepEqual(new AuthoredGroup(world({ game })).player(1)('game.play'), {
    orders: [order, order, order],
    ranks: [ranks, ranks],
    found: [2, 2, 2, 2, 2, 1, 0],
  });
});

function fileWith(column: AnyColumn, value?: unknown) {
  const rows = table({ player: t.player.key, value: column as Column<unknown> });
  const hero = feature('linearizable', { rows })
    .commands({ begin: (context) => void context.rows.insert({ player: 1, value }) })
    .queries({ mine: (context) => context.rows.all() });
  return world({ hero });
}

test('a publish keeps each value, or is refused', () => {
  const [two, three] = [t.decimal(2), t.decimal(3)];
  const cases: readonly (readonly [AnyColumn, unknown, AnyColumn, boolean])[] = [
    [t.int(0, 99), 15, two, true],
    [t.int, 15, t.decimal(2, 0, 1), false],
    [t.int, 2 ** 50, two, false],
    [two, 0.15, three, true],
    [two, 0.15, price, true],
    [three, 0.15, two, true],
    [three, 0.155, two, false],
    [t.decimal(9), 1e-9, two, false],
    [t.list(three, 2), [0.5, 0.155], t.list(two, 2), false],
    [t.object({ a: t.int }), { a: 3 }, t.object({ a: two }), true],
    [two, 15, t.int, true],
    [two, 0.15, t.int, false],
  ];
  for (const [before, value, after, isTaken] of cases) {
    const log = new ChangingLog(fileWith(before, value));
    log.ask(1, 'hero.begin');
    const refusal = log.publish(fileWith(after));
    if (isTaken) assert.equal(refusal, undefined);
    else assert.match(refusal ?? '', /1 row has a value that hero.rows.value doesn't take any more/);
    assert.deepEqual(log.ask(1, 'hero.mine'), [{ player: 1, value }]);
    log.restart();
    assert.deepEqual(log.ask(1, 'hero.mine'), [{ player: 1, value }]);
  }
});

test("staff's searches and corrections are never rounded", () => {
  const plan = { name: 'wares', key: 'id', columns: { id: integer(0, 9), price: kept } };
  assert.equal(new RowFilter(plan, { where: { price: '0.16' }, hidden: null }).has({ price: 0.16 }), true);
  assert.throws(() => new RowFilter(plan, { where: { price: '0.155' }, hidden: null }), /write 0.16 instead of 0.155/);
  const faultOf = (value: number) =>
    editFaultIn(
      { wares: table({ id: t.id, price }) },
      { table: 'wares', before: { id: 1, price: 1 }, set: { price: value }, nowMs: 0 },
    );
  assert.equal(faultOf(0.15), undefined);
  assert.match(faultOf(0.155) ?? '', /write 0.16 instead of 0.155/);
});

test("a designer's cell is read exactly, or refused", () => {
  const csv = (cell: string): CsvCells => ({ kind: 'csv', file: 'a.tsv', readings: tablesIn(`id\tprice\n1\t${cell}`) });
  const read = (cell: string) => dataTable(csv(cell), { price }).all()[0]?.price;
  assert.deepEqual(['0.15', '0,15', '0,150', '1.5E-01'].map(read), [0.15, 0.15, 0.15, 0.15]);
  assert.throws(() => read('15%'), /so that 15% reads 0.15/);
  assert.throws(() => read('0,155'), /write 0.16 instead of 0.155/);
  assert.throws(() => read('1,200'), /can mean 1200 or 1.2/);
  assert.throws(() => dataTable([{ price: 0.155 }], { price }), /write 0.16 instead of 0.155/);
});

test("a data table's index finds a computed decimal, and rounds no search", () => {
  const loot = dataTable([{ kind: 'ore', chance: 0.3 }], { kind: t.text(8).key, chance: t.decimal(2, 0, 1).index });
  assert.deepEqual(
    [0.3, 0.1 + 0.2, Math.fround(0.3), 0.304].map((chance) => loot.by('chance', chance).length),
    [1, 1, 1, 0],
  );
  assert.throws(() => dataTable([{ chance: 0.3 }], { chance: t.decimal(2, 0, 1).key }), /decimal/);
});

test('random calls draw decimals that fit', () => {
  const [random, args] = [new Random(1), schemaOf({ chance: t.decimal(3, 0.25, 0.75) })];
  const drawn = Array.from({ length: 50 }, () => JSON.stringify(argsFor(args, random, new Map())));
  assert.ok(new Set(drawn).size > 20);
  for (const json of drawn) assert.match(json, /^\{"chance":0\.[2-7]\d{0,2}\}$/);
});

test('generated C# reads a decimal as a double, and never as the row of a table with whole numbers', () => {
  const shop = feature('linearizable', {
    counts: table({ id: t.id, value: t.int }),
    prices: table({ id: t.id, value: price }),
  }).commands({ put: takes({ price }, ({ prices }, args) => prices.insert({ value: args.price })) });
  const { groups, regions } = seedTopology({ world: 'test' });
  const topology = { groups: groups.slice(0, 1).map((group) => ({ ...group, features: ['shop'] })), regions };
  const row = { kind: 'object', fields: { id: { kind: 'number' }, value: { kind: 'number' } } } as const;
  const answers = () => ({ shop: { put: { args: { kind: 'any' } as const, value: row, refusals: [] } } });
  const description = JSON.parse(describedWorld({ topology, answers, features: world({ shop }) }) ?? '');
  const { args, value } = description.features.shop.calls.put;
  assert.deepEqual([args.fields.price, value.row], [{ kind: 'decimal', places: 2, min: -1_000, max: 1_000 }, 'prices']);
  const source = worldSource(readDescription(description).features, 'Game');
  assert.match(source, /From -1000 to 1000, with at most 2 decimal places.*\s+public double Value /);
});

test('each misuse is refused with a sentence that says what to write', () => {
  const misuses: readonly (readonly [() => unknown, RegExp])[] = [
    [() => t.decimal(0), /1 to 9 places/],
    [() => Reflect.apply(t.decimal, t, [1, 100]), /both bounds or none/],
    [() => t.decimal(2, 0, 0.155), /can't have the bound 0.155/],
    [() => t.decimal(2, 0, 1e13), /write one from -1000000000000 to/],
    [() => t.decimal(2, 1, 0), /the lower one first/],
    [() => price.default(0.155), /a default must have at most 2/],
    [() => t.object({ price }).default({ price: 0.155 }), /a default must have at most 2/],
    [() => price.optional.key, /can't be a key: count its smallest unit/],
    [() => t.set(price), /use t.distinct/],
    [() => holdings.with({ kinds: [{ kind: 'axe' }], props: { price } }), /as 15 for 0.15/],
  ];
  for (const [misuse, message] of misuses) assert.throws(misuse, { name: 'InvalidInputError', message });
});
