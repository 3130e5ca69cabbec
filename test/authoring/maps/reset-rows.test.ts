// A publish of an edited map wakes the creatures that `.opened` resets, and triggers nothing else again.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { feature, t, table, tilemaps, world } from 'bluemarble';
import { simulate } from 'bluemarble/test';

const objects = [
  { type: 'spawn', x: 0.5, y: 0.5 },
  { type: 'den', x: 6.5, y: 0.5 },
];
const sleepers = () => table({ id: t.int.key, place: t.place, wakes: t.int.seen }).zonedBy('place');

function fileWith(row: string) {
  const hunt = feature('regional', {
    maps: tilemaps({ town: { rows: ['........', row], objects } }, { start: 'town' }),
    wolves: sleepers(),
    rats: sleepers(),
    traps: sleepers(),
    counters: sleepers(),
  })
    .opened(({ wolves, rats, traps, counters }, map) => {
      for (const { id, place } of map.objects('den')) {
        rats.delete(id);
        for (const rows of [wolves, rats, traps]) rows.put({ id, place, wakes: 0 });
        if (!counters.get(id)) counters.put({ id, place, wakes: 0 });
      }
    })
    .met('wolves.place', 15, ({ wolves }, { id, wakes }) => void wolves.update(id, { wakes: wakes + 1 }))
    .met('rats.place', 2, ({ rats }, { id, wakes }) => void rats.update(id, { wakes: wakes + 1 }))
    .met(
      'traps.place',
      1,
      ({ counters }, { id }) => void counters.update(id, { wakes: (counters.get(id)?.wakes ?? 0) + 1 }),
    );
  return world({ hunt }, { stock: [] });
}

for (const options of [{}, { zones: 1 }]) {
  test(`each reset row is met once more, and an unchanged trap isn't (${JSON.stringify(options)})`, () =>
    simulate(fileWith('#.......'), options, async (game) => {
      const { position } = await game.player('ann');
      position.enter();
      await game.pass('1 s');
      position.moveTo({ x: 6.5, y: 0.5 });
      for (const rows of [[], ['.#......'], ['#.......', '.#......'], ['.#......']]) {
        for (const row of rows) await game.publish(fileWith(row));
        await game.pass('3 s');
        const wakes = Object.fromEntries(position.things.map(({ of, row }) => [of, row['wakes']]));
        assert.deepEqual(wakes, { 'hunt.wolves': 1, 'hunt.rats': 1, 'hunt.traps': 0, 'hunt.counters': 1 }, rows.join());
      }
    }));
}
