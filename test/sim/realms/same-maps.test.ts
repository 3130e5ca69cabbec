// A traveller's rows may hold places and the IDs of objects. Those mean the same in every realm.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { event, feature, t, table, takes, tilemaps, world } from 'bluemarble';
import { simulate } from 'bluemarble/test';

const room = { rows: ['....'], objects: [{ type: 'spawn', x: 0.5, y: 0.5 }] };

function worldWith(names: readonly string[], options: object = { realms: true, channels: { town: 5 } }) {
  const drawn = Object.fromEntries([...names, 'vault'].map((name) => [name, room]));
  const herald = feature('linearizable', { feast: event({}) }).commands({
    call: ({ send }) => void send('feast', {}, { everyRealm: true }),
  });
  const land = feature('regional', {
    maps: tilemaps(drawn, { start: 'town', instanced: ['vault'], ...options }),
    signs: table({ id: t.id, place: t.place, text: t.text(16) }),
  })
    .opened(({ signs }, { spawn, name }) => void signs.insert({ place: spawn, text: name }))
    .on(herald, 'feast', ({ maps, signs }) => void signs.insert({ place: maps.get('moor').spawn, text: 'feast' }))
    .commands({
      descend: ({ maps }) => maps.open('vault')?.id,
      read: takes({ at: t.place }, ({ signs }, { at }) => signs.near(at, 5).map(({ text }) => text)),
      recall: takes({ to: t.place }, ({ move, player }, { to }) => void move(player, to)),
    })
    .queries({
      shrines: ({ maps }) => names.flatMap((name) => maps.get(name).objects()).map(({ id, place }) => ({ id, place })),
    });
  return world({ herald, land }, { topology: 'small', stock: [] });
}

test('a realm that is added to an old world has its places, also for the events that come while it opens', async () => {
  const game = await simulate(worldWith(['town', 'bog'], {}));
  const ann = await game.player('ann');
  await ann.land.descend().orThrow();
  await game.publish(worldWith(['town', 'moor'], { removed: ['bog'] }));
  await game.publish(worldWith(['town', 'moor', 'abbey']));
  const shrines = await ann.land.shrines().orThrow();

  const adding = { isOver: false };
  const added = game.addRealm('asia').finally(() => (adding.isOver = true));
  while (!adding.isOver) await Promise.all([ann.herald.call(), game.pass('50 ms')]);
  await added;
  await ann.session.travel('asia').orThrow();
  await game.pass('3 s');
  assert.deepEqual(await ann.land.shrines().orThrow(), shrines);
  const [moor = [], abbey] = await Promise.all(
    shrines.slice(1).map(({ place }) => ann.land.read({ at: place }).orThrow()),
  );
  assert.deepEqual([new Set(moor), abbey], [new Set(['moor', 'feast']), ['abbey']]);

  await game.publish(worldWith(['town', 'moor', 'abbey', 'cave']));
  const bao = await game.player('bao', 'eu');
  assert.deepEqual(await ann.land.shrines().orThrow(), await bao.land.shrines().orThrow());
  await game.check();
});

test('a published map has the same IDs in all realms, whatever instances and zones they have', async () => {
  const game = await simulate(worldWith(['town']), { realms: ['eu', 'asia'], walking: true, pingMs: 150 });
  const [ann, bao] = [await game.player('ann', 'eu'), await game.player('bao', 'asia')];
  await bao.position.enter();
  await ann.land.descend().orThrow();
  await game.publish(worldWith(['town', 'moor']));
  await game.split('asia', { map: 'moor' });
  await game.publish(worldWith(['town', 'moor', 'abbey']));
  const shrines = await ann.land.shrines().orThrow();

  const visited = [];
  for (const { place } of shrines) {
    await bao.land.recall({ to: place }).orThrow();
    await game.pass('2 s');
    visited.push(bao.position.map?.name);
    assert.deepEqual(await bao.land.shrines().orThrow(), shrines);
  }
  assert.deepEqual(visited, ['town', 'moor', 'abbey']);
  await game.check();
});
