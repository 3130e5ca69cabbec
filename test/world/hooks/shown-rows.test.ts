// Rows that players see leave an entry with it, however many it has changed.
import assert from 'node:assert/strict';
import test from 'node:test';
import { feature, t, table, takes, world } from 'bluemarble';
import { SHOWN_PUSH, type ShownRow } from '../../../src/world/hooks/shown-rows.ts';
import { AuthoredGroup } from '../../support/authored-group.ts';

const SIGNS = 100;
/** More than a notice between nodes has room for, if each sign has so much. */
const TEXT = 'x'.repeat(900);

const signs = feature('regional', {
  signs: table({ id: t.id, place: t.place.seen, text: t.text(900).seen, until: t.time }),
})
  .commands({
    paint: takes({ count: t.int }, ({ signs: all, now }, { count }) => {
      for (let sign = 0; sign < count; sign++)
        all.insert({ place: { lat: sign, lon: 0 }, text: TEXT, until: now + 1_000 });
    }),
  })
  .at('signs.until', ({ signs: all, now }, { id }) => void all.update(id, { text: 'faded', until: now + 86_400_000 }));

function shownBy({ notices }: AuthoredGroup): readonly ShownRow[] {
  // A new primary drops the inherited notices that name a player or a region.
  const forNode = notices.filter(({ player, region }) => player === 0 && region === undefined);
  return forNode.flatMap(({ push, value }) =>
    push === SHOWN_PUSH ? (value as { readonly rows: readonly ShownRow[] }).rows : [],
  );
}

test('a call that changes many rows shows them all, and so does due work', () => {
  const group = new AuthoredGroup(world({ signs }));
  const ask = group.player(1);
  assert.equal(ask('signs.paint', { count: SIGNS }), null);
  assert.equal(shownBy(group).length, SIGNS);
  group.timeMs += 1_000;
  assert.equal(ask('signs.paint', { count: SIGNS }), null);
  assert.equal(shownBy(group).length, 2 * SIGNS);
  assert.deepEqual(group.faults, []);
});
