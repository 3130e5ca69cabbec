// `dataTable` gives the same rows however a spreadsheet saved them, and names the place of each mistake.
import assert from 'node:assert/strict';
import test from 'node:test';
import { tablesIn } from '../../src/adapters/csv/tables.ts';
import { parseWithOrigins } from '../../src/adapters/json/json-origins.ts';
import type { CsvCells } from '../../src/base/data-file.ts';
import { type Column, type DataOptions, dataTable, decimal, t } from '../../src/index.ts';
import type { Columns } from '../../src/wire/columns.ts';

const COLUMNS = { kind: t.text(32).key, maxHp: t.int, speed: decimal(), isBoss: t.flag.default(false) };
const ROWS = [
  { kind: 'rat', maxHp: 20, speed: 1.5, isBoss: false },
  { kind: 'king, old', maxHp: 1200, speed: 2, isBoss: true },
];
const HEAD = 'kind,maxHp,speed,isBoss\n';

const csv = (text: string): CsvCells => ({ kind: 'csv', file: 'a.csv', readings: tablesIn(text) });
const json = (text: string) => parseWithOrigins(text, 'a.json') as readonly object[];

function valueOf<Value>(cell: string, value: Column<Value, never>, options?: DataOptions): unknown {
  return dataTable(csv(`id\tvalue\n1\t"${cell.replaceAll('"', '""')}"`), { value }, options).all()[0]?.value;
}

for (const [how, text] of Object.entries({
  'with commas': `${HEAD}rat,20,1.5,\n"king, old",1200,2,TRUE\n`,
  'by a German Excel': 'Kind;Max HP;Speed;Is boss\r\nrat;20;1,5;FALSCH\r\nking, old;1.200;2,00;WAHR\r\n',
  'by Google Sheets with decimal commas': `${HEAD}rat,20,"1,5",no\n"king, old",1 200,2,yes`,
  'with a title, empty rows and notes':
    'Speed,,,,\n,,,,\n IS_BOSS , kind,note,speed,max-hp\n,rat,small,1.5,20\n\nx,"king, old",,2,"1,200"\n,,,,\n',
  'by hand, with aligned columns': `${HEAD}"rat"       , 20, 1.5,\n"king, old" , 1200, 2, x`,
  'with a separator after each row': `${HEAD}rat,20,1.5,,\n"king, old",1200,2,x,`,
  'with tabs and a repeated heading': `${HEAD}rat,20,1.5\n${HEAD}`.replaceAll(',', '\t') + 'king, old\t1200\t2\t1',
})) {
  test(`a sheet that was saved ${how} gives the same rows`, () => {
    assert.deepEqual(dataTable(csv(text), COLUMNS).all(), ROWS);
  });
}

for (const [what, text, message] of [
  ['a bad cell', `${HEAD}"two\nlines",1,1,\nrat,2O,1,`, /^a\.csv, line 4, column B: maxHp is "2O", but it must be a n/],
  ['a fraction in a whole number', `${HEAD}rat,1.5,1,`, /line 2, column B: .* must be an integer/],
  ['an empty cell without a default', `${HEAD}rat,,1,`, /column B: maxHp is empty, but it needs a value/],
  ['an empty key', `${HEAD},1,1,`, /column A: kind is empty/],
  ['a number with two readings', `${HEAD}rat,"1,200",1,`, /can mean 1200 or 1\.2\. .*decimalMark/],
  [
    'a key that is there twice',
    `${HEAD}rat,1,1,\nrat,2,2,`,
    /line 3, column A: kind "rat" is already in a\.csv, line 2/,
  ],
  ['a misspelled optional heading', 'kind,maxHp,speed,isBos\nrat,1,1,x', /line 1: the heading lacks isBoss.*isBos/],
  ['a heading that is there twice', 'kind,maxHp,speed,isBoss,Speed\n', /columns C and E are both called speed/],
  ['an unquoted decimal comma', `${HEAD}rat,1,1,0,0`, /line 2: this has more cells/],
  ['a decimal comma that shifts an empty cell out', `${HEAD}bat,1,1,\nrat,1,2,0,`, /line 3: this has more separators/],
  [
    'a second heading in another order',
    `${HEAD}rat,1,1,\nkind,speed,maxHp,isBoss`,
    /line 3: this looks like another h/,
  ],
  ['a stray quote that swallows rows', `note,${HEAD}"old,rat,1,1,\n5" tall,bat,1,1,`, /line 2 has a quote/],
  ['a price that one typed point would shrink', `${HEAD}rat,1.000,2.5,`, /column B: .* can mean 1 or 1000/],
  ['two numbers in one cell', `${HEAD}rat,"100\n200",1,`, /column B: .* must be a number/],
  ["a formula's error in French", `${HEAD}#VALEUR!,1,1,`, /column A: .* a formula's error/],
  ['a row of totals', `${HEAD}rat,1,1,\nTotal,1,1,`, /line 3: this looks like a sum/],
  ['a row that was sorted above the heading', `bat,1,1,\n${HEAD}rat,1,1,`, /line 1 looks like a row of the table/],
  ["a formula's error", `${HEAD}#REF!,1,1,`, /column A: .* a formula's error/],
  ['an open quote', `${HEAD}rat,1,1,\n"bat,1,1,\n`, /^a\.csv, line 3 has a quote/],
  ['an empty file', '', /^a\.csv has no heading/],
  ['many mistakes', HEAD + 'rat,x,1,\n'.repeat(50), /^(?:a\.csv, line \d+.*\n){10}The file has more mistakes\.$/],
] as const) {
  test(`a sheet with ${what} is refused`, () => {
    assert.throws(() => dataTable(csv(text), COLUMNS), { name: 'InvalidInputError', message });
  });
}

test('cells are read as their columns say', () => {
  assert.equal(valueOf('1,200', t.int, { decimalMark: '.' }), 1200);
  assert.equal(valueOf('1,200', decimal(), { decimalMark: ',' }), 1.2);
  assert.equal(valueOf('0,125', decimal()), 0.125);
  assert.equal(valueOf('\u22121.234.567', t.int(-9_999_999)), -1_234_567);
  assert.deepEqual([valueOf('1E-05', decimal()), valueOf('2,5E+01', decimal())], [0.00001, 25]);
  assert.throws(() => valueOf('1.23457E+11', t.int), /an exponent/);
  assert.throws(() => valueOf('\u001b[32maxe', t.text(32)), /invisible character/);
  assert.equal(valueOf('007', t.text(8)), '007');
  assert.equal(valueOf('Weapon', t.word('weapon', 'armor')), 'weapon');
  assert.deepEqual(valueOf('axe, rope', t.list(t.slug(8), 4)), ['axe', 'rope']);
  assert.deepEqual(valueOf('1,5 | 2', t.list(decimal(), 4)), [1.5, 2]);
  assert.throws(() => valueOf('1,5', t.list(decimal(), 4)), /Write \| between/);
  assert.throws(() => valueOf('100 200', t.list(t.int, 4)), /Write \| between/);
  assert.throws(() => valueOf('1||3', t.list(t.int, 4)), /has an empty value/);
  assert.equal(valueOf('1.000', t.int, { decimalMark: '.' }), 1);
  assert.equal(valueOf('"Run!"\nshe said', t.text(32)), '"Run!"\nshe said');
  assert.equal(dataTable(csv('a\tb\n"Old" axe\t1'), { a: t.text(32) }).all()[0]?.a, '"Old" axe');
  assert.deepEqual(valueOf('{"gold": 5}', t.object({ gold: t.int })), { gold: 5 });
  assert.throws(() => valueOf('25%', decimal()), /percent sign/);
  assert.throws(() => valueOf('maybe', t.flag), /true or false/);
});

test('a time is read only in forms that have one reading', () => {
  const timeOf = (cell: string) => dataTable([{ at: cell }], { at: t.time }).all()[0]?.at;
  for (const time of ['2028-02-29', '2027-12-31T23:59:59.250Z', '2100-03-01T06:30-05:30']) {
    assert.equal(timeOf(time), Date.parse(time));
  }
  for (const cell of ['2027-03-01 18:00', '2027/3/1 18:00', '01.03.2027 18:00:00']) {
    assert.equal(timeOf(cell), Date.parse('2027-03-01T18:00Z'));
  }
  for (const cell of ['01/02/2027', '2027-02-29', '2027-13-01', '46400']) assert.throws(() => timeOf(cell), /a date/);
});

test('rows are found by key and by index, in the order of the file, and no rule can change them', () => {
  const loot = dataTable(csv('monster,kind,Odds,tags\nrat,tail,9,a|b\nbat,wing,5,\nrat,axe,1,'), {
    monster: t.text(8).key.index,
    kind: t.text(8).key,
    chance: t.int.was('odds'),
    tags: t.list(t.text(8), 2),
  });
  const chance: number | undefined = loot.get({ monster: 'rat', kind: 'axe' })?.chance;
  assert.deepEqual([chance, loot.get({ monster: 'bat', kind: 'axe' }), loot.count], [1, undefined, 3]);
  const ofRat = loot.by('monster', 'rat');
  assert.deepEqual([ofRat.map(({ kind }) => kind), loot.by('monster', 'cat')], [['tail', 'axe'], []]);
  assert.ok([loot.all(), ofRat, ...loot, ofRat[0]?.tags].every(Object.isFrozen));
  // @ts-expect-error The column has no index.
  assert.throws(() => loot.by('chance', 1), /write \.index/);
  // @ts-expect-error The key has two columns.
  assert.throws(() => loot.get('rat'), /write get\(\{ monster, kind \}\)/);
});

test('JSON gives the same rows, and its mistakes have a line and a column', () => {
  const rows = (last: string) => json(`[\n{ "kind": "rat", "max_hp": "20", "speed": 1.5, "icon": 3 },\n${last}\n]`);
  const king = '"kind": "king, old", "maxHp": 1200, "speed": 2';
  assert.deepEqual(dataTable(rows(`{ ${king}, "isBoss": true }`), COLUMNS).all(), ROWS);
  for (const [last, message] of [
    ['{ "kind": "bat", "maxHp": -1, "speed": 1 }', /^a\.json, line 3, column 27: maxHp is -1, but/],
    ['  { "kind": "bat", "speed": 1 }', /^a\.json, line 3, column 3: maxHp is missing/],
    [`{ ${king}, "isBos": true }`, /line 3, column 1: this has "isBos", but no "isBoss"/],
    [`{ ${king}, "speed": 3 }`, /line 3, column 1: this has "speed" twice/],
    [`{ ${king} },`, /^a\.json, line 4, column 1: JSON needs a value here.*trailing commas/],
    ["{ 'kind': 1 }", /^a\.json, line 3, column 3: JSON needs a name in double quotes/],
    ['null', /line 3, column 1: this must be an object/],
  ] as const) {
    assert.throws(() => dataTable(rows(last), COLUMNS), { message });
  }
});

test('JSON values are read as strictly as cells', () => {
  const read = (value: unknown, column: Columns[string]) => dataTable([{ value }], { value: column }).all()[0]?.value;
  assert.equal(read('épée\u200b', t.text(8)), 'épée');
  assert.deepEqual(read([' é'], t.list(t.text(8), 1)), ['é']);
  assert.throws(() => read(['\ufffdp'], t.list(t.text(8), 1)), /damaged/);
  assert.throws(() => read(46_477, t.time), /must be a date/);
  assert.equal(read(1_806_451_200_000, t.time), 1_806_451_200_000);
  const orFive = t.int.optional.default(5);
  assert.deepEqual([read(null, orFive), read(undefined, orFive)], [null, 5]);
});

test('wrong use gets a sentence, because Node checks no types', () => {
  assert.throws(() => dataTable('items.csv' as never, COLUMNS), /Write import rows from/);
  assert.throws(() => dataTable({ items: [] } as never, COLUMNS), /the list in its field "items"/);
  assert.throws(() => dataTable([], { price: 5 } as never), /"price" is no column/);
  assert.throws(() => dataTable([], COLUMNS, { decimal: ',' } as never), /has two options/);
});

test('a field that stands beside a column in any row is no misspelling of it', () => {
  const columns = { kind: t.text(32).key, maxHP: t.int.default(1) };
  const [wolf, wisp] = [
    { kind: 'wolf', maxHP: 30, maxAP: 4 },
    { kind: 'wisp', maxAP: 9 },
  ];
  assert.deepEqual(dataTable([wisp, wolf], columns).all()[0], { kind: 'wisp', maxHP: 1 });
  assert.throws(() => dataTable([wisp, { kind: 'rat', maxHP: 2 }], columns), /has "maxAP", but no "maxHP"/);
});

test('JSON may have flags as 1 and 0 at any depth, but no other number', () => {
  const columns = { on: t.flag.optional, days: t.list(t.flag, 3), traits: t.object({ flies: t.flag, legs: t.int }) };
  const row = { on: 0, days: [1, 0], traits: { flies: 1, legs: 1 } };
  assert.deepEqual(dataTable([row], columns).all(), [
    { on: false, days: [true, false], traits: { flies: true, legs: 1 } },
  ]);
  assert.throws(() => dataTable([{ ...row, on: 2 }], columns), /on is 2/);
});

test('commas separate the numbers of a list, unless the cell has two readings', () => {
  const [whole, broken] = [t.list(t.int, 8), t.list(decimal(), 8)];
  assert.deepEqual(valueOf('9,14,7,0', whole), [9, 14, 7, 0]);
  assert.deepEqual(valueOf('1,5', whole), [1, 5]);
  assert.deepEqual(valueOf('1200,300', whole), [1200, 300]);
  assert.deepEqual(valueOf('0.5,1,2.25', broken), [0.5, 1, 2.25]);
  for (const cell of ['1,200', '100,200,300', '1,200, 3,400', '1200,00', '5,1,000'])
    assert.throws(() => valueOf(cell, whole), /can be part of a number/, cell);
  for (const cell of ['0,5', '0,5, 1,5', '1,200.5', '1.200,5'])
    assert.throws(() => valueOf(cell, broken), /can be part of a number/, cell);
});

test('a sheet of tiny cells is refused at its limit, before all of it is split', () => {
  const limit = { bytesMax: 1_000, refusal: 'too large' };
  assert.equal(tablesIn('1,2\n'.repeat(30) + ',\n'.repeat(500), limit)[0]?.rows.length, 30);
  for (const text of ['1,2\n'.repeat(40), '1,'.repeat(300), '1,2;3\n'.repeat(20), '\n'.repeat(2 ** 21)])
    assert.throws(() => tablesIn(text, limit), /too large/);
});

test('a row of plain data costs one look for a heading, and no reading of thousands separators', (context) => {
  const rows = Array.from({ length: 1_000 }, (_, at) => `rat-${at},${at},${at},\n`);
  const file = csv(HEAD + rows.join(''));
  // Both the key of a heading and the reading of separators replace characters.
  const replaced = context.mock.method(String.prototype, 'replaceAll').mock;
  assert.equal(dataTable(file, COLUMNS).get('rat-999')?.maxHp, 999);
  assert.ok(replaced.callCount() < 1.1 * rows.length, `${replaced.callCount()} texts were rewritten`);
});
