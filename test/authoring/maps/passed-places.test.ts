// A place that a rule passes to a report or an effect never leads into a later instance.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { effect, feature, holdings, reject, t, table, tilemaps, world } from 'bluemarble';
import { simulate } from 'bluemarble/test';
import { isStamped } from '../../../src/world/maps/place-stamps.ts';

const open = { rows: ['..'], objects: [{ type: 'spawn', x: 0.5, y: 0.5 }] };
const field = feature('regional', {
  maps: tilemaps({ town: open, vault: open }, { start: 'town', instanced: ['vault'] }),
  goods: holdings.with({ kinds: [{ kind: 'rune' }] }),
  post: effect({ takes: { place: t.place } }, () => Promise.resolve()),
  heard: table({ by: t.word('report', 'effect').key, isStamped: t.flag }),
})
  .commands({
    pass({ maps, goods, post, player }) {
      const place = maps.open('vault')?.spawn;
      if (!place) return reject('no-room');
      post.start({ place });
      goods.take(player, { gold: 1 }).alone().reportTo('paid', { place });
    },
  })
  .queries({ heard: ({ heard }) => heard.all().map((row) => `${row.by} ${row.isStamped}`) })
  .reported('paid', { place: t.place }, ({ heard }, _, { place }) => {
    heard.put({ by: 'report', isStamped: isStamped(place) });
  })
  .finished('post', ({ heard }, _, { place }) => void heard.put({ by: 'effect', isStamped: isStamped(place) }));

test('the values of a report and the input of an effect name the instance of their place', async () => {
  const game = await simulate(world({ field }, { topology: 'small', newPlayers: { gold: 1 } }));
  const ann = await game.player('ann');
  await ann.position.enter();
  await ann.field.pass().orThrow();
  await game.pass('5 s');
  assert.deepEqual((await ann.field.heard().orThrow()).toSorted(), ['effect true', 'report true']);
});
