// Calls as forms: which fields there are, and what was typed into them.
import assert from 'node:assert/strict';
import test from 'node:test';
import { knownCalls } from '../../src/client/known-calls.ts';
import { callsToName } from '../../src/dashboard/named-calls.ts';
import { changedColumns, fieldsOf, hintOf, valueOf } from '../../src/forms/fields.ts';
import { factsOf } from '../../src/host/page/page-facts.ts';
import { withAllFeatures } from '../../src/presets/world-topology.ts';
import { makeOffer } from '../../src/system/trade.ts';
import { stacksSchema } from '../../src/wire/economy/goods.ts';
import { formOf, type Schema } from '../../src/wire/schema.ts';
import type { ShownForm } from '../../src/wire/calls/world-description.ts';
import { stockFeatures } from '../../src/presets/registry.ts';
import { topology } from '../support/world-views.ts';

const form = formOf(makeOffer.args);

test('an offer is asked for field by field, and what is typed is an offer', () => {
  const paths = fieldsOf(form).map(({ path }) => path);
  assert.deepEqual(paths, ['to', 'give.gold', 'give.items', 'want.gold', 'want.items']);
  const typed = { to: ' 12', 'give.gold': '0', 'give.items': '4, 5', 'want.gold': '7' };
  assert.deepEqual(makeOffer.args.parse(valueOf(form, typed), 'args'), {
    to: 12,
    give: { gold: 0, items: [4, 5] },
    want: { gold: 7, items: [] },
  });
});

test('a field that has a default may be left empty, and then the world fills it in', () => {
  const number = { kind: 'integer', min: 0, max: 99 } as const;
  const star = { kind: 'object', fields: { note: number, stars: number }, defaults: { stars: 1 } } as const;
  assert.deepEqual(fieldsOf(star), [
    { path: 'note', form: number },
    { path: 'stars', form: number, fallback: 1 },
  ]);
  assert.deepEqual(valueOf(star, { note: '3', stars: '' }), { note: 3 });
  assert.deepEqual(valueOf(star, { note: '3', stars: '0' }), { note: 3, stars: 0 });
});

test("a field that can't be read is refused, and never becomes null, zero or false", () => {
  assert.throws(() => valueOf(form, {}), /to is empty/);
  assert.throws(() => valueOf(form, { to: 'mia' }), /to can't be "mia"/);
  const whole = { kind: 'integer', min: 0, max: 1e9 } as const;
  const slips: readonly (readonly [ShownForm, string])[] = [
    ...['1d', '1.000', '1,00', '0x10', '1e999', '5k'].map((text) => [whole, text] as const),
    [{ kind: 'number' }, '1,5'],
    [{ kind: 'flag' }, 'yes'],
    [{ kind: 'list', of: whole, max: 9 }, '1,000'],
    [{ kind: 'list', of: whole, max: 9 }, '1,,2'],
    [{ kind: 'list', of: whole, max: 9 }, '[1e999]'],
  ];
  for (const [of, text] of slips)
    assert.throws(() => valueOf({ kind: 'optional', of }, { '': text }), /can't be/, text);
  assert.equal(valueOf(whole, { '': '1,000' }), 1_000);
});

test('a sanction lasts for good only if staff type that', () => {
  const forMs = { kind: 'optional', of: { kind: 'integer', min: 1_000, max: 1e15 } } as const;
  const typed = (text: string): unknown => valueOf({ kind: 'object', fields: { forMs } }, { forMs: text });
  assert.deepEqual(['1d', '2 hours', '60s', 'good'].map(typed), [
    { forMs: 86_400_000 },
    { forMs: 7_200_000 },
    { forMs: 60_000 },
    { forMs: null },
  ]);
  for (const text of ['', 'null', '1440', '1 month', '1M', '0d', 'Infinity'])
    assert.throws(() => typed(text), /12h or 7d/);
});

test("a corrected column gets a value of the column's own kind", () => {
  const name = { kind: 'text', min: 0, max: 9 } as const;
  const columns = { name, title: { kind: 'optional', of: name }, xp: { kind: 'integer', min: 0, max: 1e9 } } as const;
  const row = { id: 1, name: 'a\nb', title: 'Sir', xp: 5 };
  assert.deepEqual(changedColumns(row, columns, { id: '2', name: 'ab', title: '', xp: '1,000' }), {
    title: null,
    xp: 1_000,
  });
  assert.deepEqual(changedColumns(row, columns, { name: 'null', title: 'null' }), { name: 'null', title: null });
  assert.deepEqual(changedColumns({ ...row, title: null }, columns, { title: '12' }), { title: '12' });
  assert.throws(() => changedColumns(row, columns, { xp: '' }), /xp is empty/);
});

test("a studio's description that does not say what it takes is asked for as JSON", () => {
  const own: Schema<unknown> = { parse: (input) => input, encode() {}, decode: () => null };
  assert.equal(hintOf(formOf(own)), 'JSON');
  assert.deepEqual(valueOf(formOf(own), { '': '{"a":[1]}' }), { a: [1] });
  assert.equal(valueOf(formOf(own), { '': 'a word' }), 'a word');
});

test('every call of the stock world that has a place has a form', () => {
  const { calls, features } = factsOf(topology, { all: stockFeatures, own: [] }, 'build');
  assert.ok(calls.length > 10 && features.length > 5);
  for (const { name, args } of calls) {
    for (const field of fieldsOf(args)) assert.notEqual(field.form.kind, 'any', `${name} ${field.path}`);
  }
});

test("the page's player can make every call that the page shows", () => {
  const { calls } = factsOf(withAllFeatures(topology, []), { all: stockFeatures, own: [] }, 'build');
  const known = knownCalls(callsToName(calls));
  assert.deepEqual(
    calls.filter(({ name }) => known.get(name) === undefined),
    [],
  );
  assert.ok(calls.some(({ name }) => name === 'wilds.strike'));
});

test('staff type stacks as kind=count or as JSON, and anything else is refused', () => {
  const typed = (text: string): unknown => stacksSchema.parse(valueOf(formOf(stacksSchema), { '': text }), 'stacks');
  const gems = { kind: 'gems', count: 50 };
  assert.deepEqual(typed('gems=50, flask = 3'), [gems, { kind: 'flask', count: 3 }]);
  assert.deepEqual([typed(JSON.stringify([gems])), typed('')], [[gems], []]);
  assert.throws(() => typed('gems'), /gems=50/);
});
