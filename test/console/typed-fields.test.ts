// The console understands what staff type, or refuses it. It never guesses.
import assert from 'node:assert/strict';
import test from 'node:test';
import { fieldsFor, readFields } from '../../src/console/kit/field-values.ts';
import { Trouble } from '../../src/console/kit/trouble.ts';
import { kindsIn, propsIn, stacksIn } from '../../src/console/players/typed-goods.ts';
import { saidSchema, t } from '../../src/wire/columns.ts';
import { formOf } from '../../src/wire/schema.ts';

const HOUR_MS = 3_600_000;

function read(columns: Parameters<typeof saidSchema>[0], typed: Readonly<Record<string, string>>) {
  return readFields(fieldsFor(formOf(saidSchema(columns))), typed);
}

test('a span is read as people write it, and lasts for good only if they say so', async () => {
  const spans = {
    '1d': 24,
    '2 weeks': 336,
    '2 Weeks': 336,
    'an hour': 1,
    '1.5h': 1.5,
    '90m': 1.5,
    '1h30m': 1.5,
    '1 day and 2 hours': 26,
    'for good': null,
  };
  for (const [forMs, hours] of Object.entries(spans))
    assert.deepEqual(
      await read({ forMs: t.int(1_000).optional }, { forMs }),
      { values: { forMs: hours && hours * HOUR_MS }, faults: {} },
      forMs,
    );
  for (const forMs of ['', '1440', '1M', 'null', 'soon', '-1d', '1 month', '1h30', '0', '5ms'])
    assert.deepEqual(Object.keys((await read({ forMs: t.int(1_000).optional }, { forMs })).faults), ['forMs'], forMs);
});

test("a studio's span needs its unit too", async () => {
  assert.match((await read({ cooldownMs: t.int }, { cooldownMs: '60' })).faults['cooldownMs'] ?? '', /such as 30m/);
  assert.deepEqual((await read({ cooldownMs: t.int }, { cooldownMs: '60s' })).values, { cooldownMs: 60_000 });
});

test('an amount may have commas, and one that has two meanings or breaks a limit is refused', async () => {
  const gold = t.int(1, 5_000);
  assert.deepEqual((await read({ gold }, { gold: ' 1,000 ' })).values, { gold: 1_000 });
  for (const text of ['1.000', '1,00', '1k', '1e3', '', '0'])
    assert.deepEqual(Object.keys((await read({ gold }, { gold: text })).faults), ['gold'], text);
  assert.deepEqual((await read({ gold }, { gold: '5,001' })).faults, { gold: 'It can be at most 5,000.' });
});

test('an empty field takes its default or nothing, and a choice must be made', async () => {
  const columns = {
    count: t.int.default(3),
    note: t.text(9).optional,
    prize: t.object({ gold: t.int, kind: t.word('a', 'b') }),
  };
  assert.deepEqual((await read(columns, { 'prize.gold': '2' })).faults, { 'prize.kind': 'Choose one.' });
  const typed = { 'prize.gold': '2', 'prize.kind': 'b' };
  assert.deepEqual((await read(columns, typed)).values, { note: null, prize: { gold: 2, kind: 'b' } });
  assert.equal((await read(columns, { ...typed, note: 'null' })).values['note'], 'null');
});

test("a date is read in the browser's time zone", async () => {
  const { values } = await read({ endsAtMs: t.int }, { endsAtMs: '2027-01-06T10:00' });
  assert.deepEqual(values, { endsAtMs: new Date(2027, 0, 6, 10).getTime() });
  assert.deepEqual((await read({ endsAtMs: t.int }, { endsAtMs: '1' })).faults, {
    endsAtMs: 'Choose a day and a time.',
  });
});

test('goods are listed with their numbers first', () => {
  const gems = { kind: 'gems', count: 1_000 };
  for (const text of ['1,000 gems, flask', '1000 × gems,1 flask', 'gems=1,000, flask=1', '1,000x gems, flask'])
    assert.deepEqual(stacksIn(text), [gems, { kind: 'flask', count: 1 }], text);
  assert.deepEqual(stacksIn('2 xylophone,100 arrow'), [
    { kind: 'xylophone', count: 2 },
    { kind: 'arrow', count: 100 },
  ]);
  assert.deepEqual(kindsIn('2 sword, old ring'), ['sword', 'sword', 'old ring']);
  assert.deepEqual(propsIn('bonus=9, cursed=true, element: fire'), { bonus: 9, cursed: true, element: 'fire' });
  for (const text of [
    '50',
    '1.000 gems',
    '1,00 gems',
    'gems 50',
    '0 gems',
    '-5 gems',
    'gems, gems',
    'gems,',
    'sword x2',
  ])
    assert.throws(() => stacksIn(text), Trouble, text);
  assert.throws(() => kindsIn('9,000,000,000 sword'), /at most 100 items/);
});
