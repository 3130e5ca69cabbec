// Each split takes half of the plots that are left, and the logs still share the dungeons evenly.
import assert from 'node:assert/strict';
import test from 'node:test';
import { event, feature, t, table, tilemaps, world } from 'bluemarble';
import { simulate } from 'bluemarble/test';
import { tileAt } from '../../../src/base/zone-tiles.ts';
import { BLOCK_SHIFT, isPlotIn, originOf, PLOT_COUNT } from '../../../src/world/terrain/plot-grid.ts';
import { EAST, ZonedRegion } from '../../sim/steps/zones/zoned-region.ts';
import { by } from '../../support/zoned-logs.ts';

const room = { rows: ['..'], objects: [{ type: 'spawn', x: 0.5, y: 0.5 }] };
const keep = feature('regional', {
  maps: tilemaps({ town: room, vault: room }, { start: 'town', instanced: ['vault'] }),
  marks: table({ id: t.id, place: t.place }),
  began: event({ log: t.int }),
})
  .opened(({ marks, send }, { isInstance, spawn }) => {
    // A new row's ID names the log that has made it.
    if (isInstance) send('began', { log: Math.floor(marks.insert({ place: spawn }).id / 2 ** 40) });
  })
  .commands({ open: ({ maps }) => void maps.open('vault') });
const tally = feature('linearizable', { logs: table({ log: t.int.key, count: t.counter }) })
  .on(keep, 'began', ({ logs }, { log }) => void logs.add(log, { count: 1 }))
  .queries({ counts: ({ logs }) => logs.all().map(({ count }) => count) });

for (const opener of ['the region', 'a zone']) {
  test(`after three splits, four logs share the instances that ${opener} opens`, async () => {
    await simulate(world({ keep, tally }, { topology: 'small', stock: [] }), { seed: 1 }, async (game) => {
      for (let splits = 0; splits < 3; splits++) await game.split('eu', { map: 'vault' });
      if (opener === 'a zone') await game.split('eu', { map: 'town' });
      const ann = await game.player('ann');
      await ann.position.enter();
      for (let opened = 0; opened < 48; opened++) await ann.keep.open().orThrow();
      await game.pass('2 s');
      const counts = await ann.tally.counts().orThrow();
      assert.deepEqual(counts, [12, 12, 12, 12]);
    });
  });
}

test('a zone with a sixteenth of the plots gets half of the instances', () => {
  const sixteenth = tileAt(originOf(PLOT_COUNT - 1), BLOCK_SHIFT);
  const all = new ZonedRegion(world({ keep, tally }, { stock: [] }).filter(({ promise }) => promise === 'regional'));
  all.join();
  assert.equal(all.region.append('$zones.seal', { ...sixteenth, to: EAST, players: [] }).kind, 'done');
  for (let number = 1; number <= 32; number++)
    assert.equal(all.region.append('keep.open', null, by(1, number)).kind, 'done');
  const inZone = all.region
    .rows<{ plot: number }>('$plots.plots')
    .filter(({ plot }) => isPlotIn(plot, sixteenth)).length;
  assert.equal(inZone, 16);
});
