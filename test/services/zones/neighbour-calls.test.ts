// A player's commands take turns between two zones, although each zone must first fetch the player's rows.
import assert from 'node:assert/strict';
import test from 'node:test';
import { feature, t, table, takes, tilemaps, world } from 'bluemarble';
import { simulate } from 'bluemarble/test';

const blank = { width: 8, height: 8, objects: [{ type: 'spawn', x: 0.5, y: 0.5 }] };
const camp = feature('regional', {
  maps: tilemaps({ isle: blank, cellar: blank }, { start: 'isle' }),
  fires: table({ id: t.id, place: t.place }),
  heroes: table({ player: t.player.key, lit: t.counter }),
})
  .joined(({ heroes, player }) => void heroes.add(player, { lit: 0 }))
  .commands({
    kindle: takes({ map: t.word('isle', 'cellar') }, ({ fires, heroes, maps, player }, { map }) => {
      const place = maps.get(map).spawn;
      if (fires.near(place, 1).length === 0) fires.insert({ place });
      return heroes.add(player, { lit: 1 }).lit;
    }),
  });

for (const pingMs of [0, 150]) {
  test(`a feature with .joined takes commands for both zones in turn, at a ping of ${pingMs} ms`, async () => {
    await simulate(world({ camp }, { topology: 'small', stock: [] }), { pingMs }, async (game) => {
      const ann = await game.player('ann');
      await ann.position.enter();
      await game.split('eu', { map: 'isle' });
      for (let lit = 1; lit <= 8; lit++)
        assert.equal(await ann.camp.kindle({ map: lit % 2 === 0 ? 'cellar' : 'isle' }).orThrow(), lit);
    });
  });
}
