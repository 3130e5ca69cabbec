import assert from 'node:assert/strict';
import test from 'node:test';
import { Random } from '../../src/base/random.ts';
import { differenceOf, patched } from '../../src/wire/clients/differences.ts';

function sent(
  before: readonly string[],
  after: readonly string[],
): { readonly list: readonly unknown[]; readonly gone: number; readonly put: number } {
  const { gone, put } = differenceOf(before, after);
  const list = patched(before, { gone, put: put.map((place) => [place, after[place]] as const) });
  return { list, gone: gone.length, put: put.length };
}

test('a client makes the new list of the old one and of what differs, whatever has changed', () => {
  const random = new Random('differences');
  const drawn = (): string[] => Array.from({ length: random.integer(0, 12) }, () => String(random.integer(0, 9)));
  for (let round = 0; round < 3_000; round++) {
    const [before, after] = [drawn(), drawn()];
    assert.deepEqual(sent(before, after).list, after, `${String(before)} to ${String(after)}`);
  }
});

test('a row that changes, comes, goes or moves costs itself, in a list of any order', () => {
  const rows = Array.from({ length: 1_000 }, (_, place) => `row ${place}`);
  const costs = (after: readonly string[]): readonly [number, number] => {
    const { list, gone, put } = sent(rows, after);
    assert.deepEqual(list, after);
    return [gone, put];
  };
  assert.deepEqual(costs(rows), [0, 0]);
  assert.deepEqual(costs(rows.with(500, 'another')), [1, 1]);
  assert.deepEqual(costs(rows.slice(1)), [1, 0]);
  assert.deepEqual(costs(['new', ...rows]), [0, 1]);
  assert.deepEqual(costs([...rows.slice(0, 3), 'row 900', ...rows.slice(3, 900), ...rows.slice(901)]), [1, 1], 'up');
  assert.deepEqual(costs([...rows.slice(0, 3), ...rows.slice(4, 900), 'row 3', ...rows.slice(900)]), [1, 1], 'down');
  assert.deepEqual(costs([]), [1_000, 0]);
});

test('rows that have not changed stay the same objects', () => {
  const [one, two] = [{ lot: 1 }, { lot: 2 }];
  const [first, , last] = patched([one, two], { gone: [], put: [[1, { lot: 9 }]] });
  assert.equal(first, one);
  assert.equal(last, two);
});
