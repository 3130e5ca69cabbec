// Edits turn a live query's former result into the new one, and name only the fields that differ.
import assert from 'node:assert/strict';
import test from 'node:test';
import { Random } from '../../src/base/random.ts';
import { differenceOf } from '../../src/wire/clients/differences.ts';
import { type Edit, edited, listEdits, valueEdits } from '../../src/wire/clients/edits.ts';
import { MARK_MAX, shapedRow } from '../support/live/shaped-row.ts';

const textsOf = (rows: readonly unknown[]): string[] => rows.map((row) => JSON.stringify(row));

/** Compares texts, so the order of fields counts. */
function checked(before: unknown, after: unknown, text: string): readonly Edit[] {
  const former = JSON.stringify(before);
  const value: unknown = JSON.parse(former);
  const edits = JSON.parse(`[${text}]`) as Edit[];
  assert.equal(JSON.stringify(edited(value, edits)), JSON.stringify(after));
  assert.equal(JSON.stringify(value), former);
  return edits;
}

function editsOfList(before: readonly unknown[], after: readonly unknown[]): readonly Edit[] {
  const [from, to] = [textsOf(before), textsOf(after)];
  return checked(before, after, listEdits(from, to, differenceOf(from, to)));
}

const lot = (number: number, gold = 0): object => ({ lot: number, title: `a rope of ${number} metres`, gold });

test('a changed field travels alone, also beside rows that leave and join', () => {
  assert.deepEqual(editsOfList([lot(1), lot(2)], [lot(1), lot(2, 9)]), [[1, 'gold', 9]]);
  assert.deepEqual(editsOfList([lot(1), lot(2), lot(3)], [lot(2, 9), lot(3), lot(4)]), [
    { gone: [0], put: [[2, lot(4)]] },
    [0, 'gold', 9],
  ]);
});

test('edits give the new result after any mix of changed, moved, equal, new and removed rows', () => {
  const random = new Random(1);
  const drawn = (): unknown =>
    random.chance(1, 5)
      ? [null, 0, 'a', [], {}][random.integer(0, 4)]
      : shapedRow({ id: random.integer(1, 4), mark: random.integer(0, MARK_MAX) });
  let before: readonly unknown[] = [];
  for (let round = 0; round < 500; round++) {
    const after = before.filter(() => random.chance(5, 6)).map((row) => (random.chance(1, 4) ? drawn() : row));
    for (let left = random.integer(0, 2); left > 0; left--) after.splice(random.integer(0, after.length), 0, drawn());
    if (random.chance(1, 4)) after.push(...after.splice(0, 2));
    editsOfList(before, after);
    checked({ before }, { before: after }, valueEdits(JSON.stringify({ before }), JSON.stringify({ before: after })));
    before = after;
  }
});

test('a value below the eighth level is replaced whole', () => {
  const nested = (leaf: number): string => `${'{"a":'.repeat(50)}${leaf}${'}'.repeat(50)}`;
  const [edit] = checked(JSON.parse(nested(1)), JSON.parse(nested(2)), valueEdits(nested(1), nested(2)));
  assert.equal((edit as unknown[]).length, 9);
});
