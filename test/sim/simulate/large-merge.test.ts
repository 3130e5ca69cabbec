// A map can outgrow one move between zones.
import assert from 'node:assert/strict';
import test from 'node:test';
import { feature, t, table, tilemaps, world } from 'bluemarble';
import { simulate } from 'bluemarble/test';
import { untilNight } from '../../support/nightly.ts';

const blank = { width: 64, height: 64, objects: [{ type: 'spawn', x: 1.5, y: 1.5 }] };
const maps = tilemaps({ inn: blank, isle: blank }, { start: 'isle' });
const town = feature('regional', { maps, books: table({ id: t.id, place: t.place, text: t.text(2_000) }) }).commands({
  write(it) {
    const place = it.maps.get('isle').placeOf({ x: 1.5, y: 1.5 });
    for (let count = 0; count < 700; count++) it.books.insert({ place, text: 'a'.repeat(2_000) });
  },
});

test('a merge stops at a map that is too large to move, and the zone goes on', { skip: untilNight }, async () => {
  const game = await simulate(world({ town }, { apiLevel: 3, stock: [] }), { seed: 1 });
  const ann = await game.player('ann');
  await ann.position.enter();
  const zone = await game.split('eu', { map: 'isle' });
  for (let count = 0; count < 3; count++) await ann.town.write().orThrow();
  await assert.rejects(game.merge(zone), /The merge has stopped/);
  await ann.town.write().orThrow();
  game.check();
});
