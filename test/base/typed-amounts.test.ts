import assert from 'node:assert/strict';
import test from 'node:test';
import { parseDecimal, parseJson, parseSpan, parseStacks, parseWhole } from '../../src/base/typed-amounts.ts';
import { jsonOrText } from '../../src/wire/staff/row-search.ts';

function assertRefused(parse: (text: string) => unknown, texts: readonly string[]): void {
  for (const text of texts) assert.equal(parse(text), undefined, text);
}

test('a span needs a unit that has one meaning', () => {
  assert.deepEqual(['90s', '1.5 h', '40d', '1 week'].map(parseSpan), [90_000, 5_400_000, 3_456_000_000, 604_800_000]);
  assertRefused(parseSpan, ['', '7', 'd', '0d', '-1d', '1M', '1 month', '1,5h', '1h30', '999999999d']);
});

test('a number is read only if it has one meaning', () => {
  assert.deepEqual(['0', '-0', '-12', ' 1,000 ', '1,234,567'].map(parseWhole), [0, 0, -12, 1_000, 1_234_567]);
  assertRefused(parseWhole, ['', ' ', '1.000', '1,00', '0,100', '1e3', '0x10', '1 000', '9007199254740993']);
  assert.deepEqual(['0.25', '-3', '.5'].map(parseDecimal), [0.25, -3, 0.5]);
  assertRefused(parseDecimal, ['', '1,250', 'Infinity', '1e999']);
  assertRefused(parseJson, ['', '{"forMs":1e999}', '{forMs:1}']);
  assert.deepEqual(['1,000', '1.000', '1e999', '', '0.5', 'null'].map(jsonOrText), [
    1_000,
    '1.000',
    '1e999',
    '',
    0.5,
    null,
  ]);
});

test('a comma in a list of stacks parts kinds or thousands', () => {
  assert.deepEqual(parseStacks('gems=1,000,flask = 3'), [
    { kind: 'gems', count: 1_000 },
    { kind: 'flask', count: 3 },
  ]);
  assertRefused(parseStacks, ['', 'gems', 'gems=', 'gems=0', 'gems=1,00', 'gems=1,gems=2', 'gems=1,']);
});
