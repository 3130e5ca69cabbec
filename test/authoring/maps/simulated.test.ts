// A studio's test of a world with maps.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { event, feature, reject, t, table, takes, tilemaps, world } from 'bluemarble';
import { simulate } from 'bluemarble/test';
import { untilNight } from '../../support/nightly.ts';

const town = {
  rows: ['######', '#....#', '#.#..#', '######'],
  objects: [
    { type: 'spawn', x: 1.5, y: 1.5 },
    { type: 'door', x: 3.5, y: 1.5 },
  ],
};
const vault = {
  rows: ['....', '..~.'],
  objects: [
    { type: 'spawn', x: 0.5, y: 0.5 },
    { type: 'mob', name: 'rat', x: 3.5, y: 1.5 },
  ],
};
const maps = tilemaps({ town, vault }, { start: 'town', instanced: ['vault'], metresPerTile: 2, speed: 8 });

const tickets = feature('linearizable', { bought: event({ player: t.player }) }).commands({
  buy: takes({ player: t.player }, ({ send }, { player }) => send('bought', { player })),
});
const field = feature('regional', {
  maps,
  doors: table({ id: t.int.key, place: t.place, isClosed: t.flag.blocks }),
  mobs: table({ id: t.int.key, place: t.place, kind: t.text(8).seen }),
})
  .opened(({ doors, mobs }, map) => {
    for (const { id, place } of map.objects('door')) doors.put({ id, place, isClosed: true });
    for (const { id, name, place } of map.objects('mob')) mobs.put({ id, place, kind: name });
  })
  .on(tickets, 'bought', (call, { player }) => {
    const run = call.maps.open('vault');
    return run ? call.move(player, run.spawn) : reject('full');
  })
  .commands({ root: (call) => call.maps.setSpeed(call.player, 0) })
  .queries({ mine: (call) => ({ map: call.maps.of(call.player).name, mobs: call.mobs.count }) });
const game = world({ tickets, field }, { stock: [] });

test(
  'an event opens an instance, where its player is back after a reload and a failover',
  { skip: untilNight },
  async () => {
    const played = await simulate(game);
    const [ann, bob] = [await played.player('ann', 'asia'), await played.player('bob')];
    ann.position.enter();
    bob.position.enter();
    await played.pass('1 s');
    assert.deepEqual(ann.position.point, { x: 1.5, y: 1.5 });
    assert.equal(ann.position.map?.isClosed({ x: 3.2, y: 1.9 }), true);
    assert.throws(() => ann.position.moveTo({ x: 2.5, y: 2.5 }), /nobody can stand at .* on "town"/);
    ann.position.moveTo({ x: 4.5, y: 2.5 });

    await bob.tickets.buy({ player: ann.session.player }).orThrow();
    await played.pass('1 s');
    assert.deepEqual(await ann.field.mine().orThrow(), { map: 'vault', mobs: 1 });
    assert.deepEqual(
      ann.position.things.map(({ row, point }) => [row, point]),
      [[{ kind: 'rat' }, { x: 3.5, y: 1.5 }]],
    );
    assert.deepEqual(
      bob.position.things.map(({ of }) => of),
      ['field.doors'],
    );

    ann.position.moveTo({ x: 1.5, y: 1.5 });
    await ann.field.root().orThrow();
    ann.session.close();
    played.kill('primary of eu');
    await played.heal();
    const again = await played.player('ann');
    again.position.enter();
    assert.deepEqual([again.position.map?.name, again.position.map?.speed], ['vault', 0]);
    assert.deepEqual(again.position.point, { x: 1.5, y: 1.5 });

    await played.pass('6 min');
    assert.equal(again.position.map?.name, 'vault');
    again.position.leave();
    await played.pass('6 min');
    again.position.enter();
    assert.deepEqual(again.position.point, { x: 4.5, y: 2.5 });
    assert.deepEqual(await again.field.mine().orThrow(), { map: 'town', mobs: 0 });
    played.check();
  },
);

test('a hero who lies dead in a closing instance keeps their level, and rises', async () => {
  const heroes = table({ player: t.player.key, level: t.int, diedAt: t.place.optional, risesAt: t.time.optional });
  const life = feature('regional', { maps, heroes })
    .commands({
      die(call) {
        const diedAt = call.maps.open('vault', { lastsMs: 1_000 })?.spawn ?? null;
        call.heroes.insert({ player: call.player, level: 60, diedAt, risesAt: call.now + 3_000 });
      },
    })
    .queries({ me: (call) => call.heroes.get(call.player) ?? null })
    .at('heroes.risesAt', (call, { player }) => void call.heroes.update(player, { level: 59, risesAt: null }));
  await simulate(world({ life }, { stock: [] }), {}, async (played) => {
    const ann = await played.player('ann');
    ann.position.enter();
    await ann.life.die().orThrow();
    await played.pass('5 s');
    assert.partialDeepStrictEqual(await ann.life.me().orThrow(), { level: 59, diedAt: null });
  });
});
