// Nobody sees a row whose audience is missing, unless its table says otherwise.
import assert from 'node:assert/strict';
import test from 'node:test';
import { t, table } from '../../src/index.ts';
import { ShownParts } from '../../src/authoring/places/shown-parts.ts';
import type { Table } from '../../src/authoring/core/table.ts';
import type { Table as Stored } from '../../src/world/tables/table.ts';

const thing = { id: t.id, place: t.place.seen };
const stored = { name: 'field.traps', factOf: (key: number) => ({ key }) } as unknown as Stored;

function audienceOf(traps: Table, to: unknown): unknown {
  const row = { id: 1, place: { lat: 0, lon: 0 }, to };
  return new ShownParts('field', { traps }).changed([{ table: stored.name, key: 1, row }], [stored])[0]?.shownTo;
}

test('a row without a group, a player or a list reaches nobody', () => {
  for (const column of [t.text(32), t.player, t.word('red'), t.list(t.player, 4)]) {
    const traps = table({ ...thing, to: column.optional });
    assert.deepEqual(audienceOf(traps.shownTo('to'), null), []);
    assert.equal(audienceOf(traps.shownTo('to', { ifNull: 'everybody' }), null), null);
  }
});

test('a row with an audience reaches only that audience, whatever null means', () => {
  const traps = table({ ...thing, to: t.text(32).optional }).shownTo('to', { ifNull: 'everybody' });
  assert.deepEqual(audienceOf(traps, 'red'), ['red']);
});
