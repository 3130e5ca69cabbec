// Costs that pay for tiles, traps that fill corpses, and chests whose instance closes.
import assert from 'node:assert/strict';
import test from 'node:test';
import { feature, layer, reject, t, table, takes, tilemaps, world } from 'bluemarble';
import { simulate } from 'bluemarble/test';
import { CAMP_OPTIONS, wares } from '../../support/camp-world.ts';
import { asKeptCode } from '../../support/kept-code.ts';

const room = { rows: ['....', '....'], objects: [{ type: 'spawn', x: 0.5, y: 0.5 }] };
const farm = feature('regional', {
  goods: wares,
  maps: tilemaps({ town: room, field: room, cave: room }, { start: 'town', instanced: ['cave'] }),
  land: layer({ kind: t.word('grass', 'wall').default('grass') }, { on: ['field'] }),
  traps: table({ id: t.id, place: t.place, isSet: t.flag.default(true).seen, bag: wares.bag(8) }),
})
  .commands({
    wall: takes(
      { x: t.int },
      ({ land }, { x }) =>
        land.get({ x, y: 1 })?.kind === 'grass' ? land.set({ x, y: 1 }, { kind: 'wall' }).kind : reject('taken'),
      { costs: () => ({ gold: 3 }) },
    ),
    descend: ({ maps, traps, move, player }) => {
      const cave = maps.open('cave', { lastsMs: 4_000 });
      if (!cave) return reject('no-room');
      move(player, cave.spawn);
      return traps.insert({ place: cave.spawn }).id;
    },
  })
  .reported('robbed', {}, () => {})
  // This rule also works at the end of each entry, where the log looks for the bags of vanished rows.
  .sight(() => ({}))
  .met('traps.place', 15, ({ goods, near }, { place, bag }) => {
    for (const { player } of near(place, 15)) goods.move(player, bag, 'all', { endOffers: true });
  });

test('one of two players pays for a tile of another zone, and kept code leaves the goods of a closed instance to staff', async () => {
  const game = await simulate(
    asKeptCode(() => world({ farm }, CAMP_OPTIONS)),
    { twin: true, zones: [{ map: 'field' }] },
  );
  const players = [await game.player('ann'), await game.player('bob')] as const;
  const [ann, bob] = players;
  const gold = () => Promise.all(players.map(async (me) => (await me.holdings.mine().orThrow()).gold));
  for (const me of players) await me.position.enter();
  const walls = await Promise.all(players.map((me) => me.farm.wall({ x: 2 })));
  const paid = walls.map(({ kind }) => (kind === 'done' ? 7 : 10));
  assert.deepEqual([await gold(), new Set(paid).size], [paid, 2]);
  await ann.farm.descend().orThrow();
  await game.pass('6 s');
  const [{ bag }] = (await game.call('$goods.abandoned', {}).orThrow()) as [{ bag: number }];
  await game.call('holdings.move', { bag, player: bob.session.player, gold: paid[0] }).orThrow();
  assert.deepEqual(await gold(), [0, 17]);
  // The twin test repeats a refunded rule, counts no reservation, and lists a report that never came.
  const { rules } = await game.twin();
  const counts = new Map(rules.map(({ rule, runs, succeeded }) => [rule, `${succeeded} of ${runs}`]));
  assert.deepEqual([counts.get('farm.wall'), counts.get('farm reported robbed')], ['1 of 2', '0 of 0']);
  game.check();
});
