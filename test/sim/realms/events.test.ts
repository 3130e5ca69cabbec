// An event for regional handlers reaches the realms that its sender means, and no others.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { event, feature, holdings, t, table, takes, tilemaps, world } from 'bluemarble';
import { simulate } from 'bluemarble/test';

const town = { rows: ['..'], objects: [{ type: 'spawn', x: 0.5, y: 0.5 }] };
const bell = feature('linearizable', { holdings, rung: event({ by: t.player }) })
  .commands({
    somewhere: ({ send, player: by }) => send('rung', { by }),
    everywhere: ({ send, player: by }) => send('rung', { by }, { everyRealm: true }),
    at: takes({ realm: t.text(32) }, ({ send, player: by }, aim) => send('rung', { by }, aim)),
    beside: takes({ player: t.player }, ({ send, player: by }, aim) => send('rung', { by }, aim)),
  })
  .commands({ nearby: ({ send, player: by }) => send('rung', { by }) }, { perRealm: true });
const tower = feature('regional', {
  maps: tilemaps({ town }, { start: 'town', realms: true }),
  rings: table({ id: t.int.key, count: t.counter }),
})
  .on(bell, 'rung', ({ rings }) => void rings.add(1, { count: 1 }))
  .queries({ count: ({ rings }) => rings.get(1)?.count ?? 0 });
const bells = world({ bell, tower }, { topology: 'small', stock: [] });

for (const [shape, options] of Object.entries({ founded: { realms: ['eu', 'asia'], twin: true }, grown: {} })) {
  test(`events find their realms in a ${shape} world, also after a merge`, async () => {
    const game = await simulate(bells, options);
    await game.addRealm('asia');
    const [ann, bao] = [await game.player('ann', 'eu'), await game.player('bao', 'asia')];
    const countsAfter = async (call: { orThrow(): Promise<unknown> }) => {
      await call.orThrow();
      await game.pass('1 s');
      return [await ann.tower.count().orThrow(), await bao.tower.count().orThrow()];
    };
    assert.deepEqual(await countsAfter(bao.bell.nearby()), [0, 1]);
    assert.deepEqual(await countsAfter(ann.bell.nearby()), [1, 1]);
    assert.deepEqual(await countsAfter(ann.bell.beside({ player: bao.session.player })), [1, 2]);
    assert.deepEqual(await countsAfter(bao.bell.at({ realm: 'eu' })), [2, 2]);
    assert.deepEqual(await countsAfter(bao.bell.everywhere()), [3, 3]);
    if ('twin' in options) assert.equal((await game.twin()).difference, null);
    await game.mergeRealm('asia', 'eu', { acceptLoss: true });
    await game.pass('3 s');
    assert.deepEqual(await countsAfter(ann.bell.at({ realm: 'asia' })), [4, 4]);
    assert.deepEqual(await countsAfter(ann.bell.everywhere()), [5, 5]);
    game.check();
  });
}

test('a rule that belongs to no realm must name one, even while the world is one realm', async () => {
  const game = await simulate(bells);
  const { bell: calls, tower: heard, session } = await game.player('ann');
  await assert.rejects(calls.somewhere().orThrow(), /say which realm gets this event/);
  await assert.rejects(calls.at({ realm: 'asia' }).orThrow(), /no realm "asia"/);
  const all = [calls.at({ realm: 'eu' }), calls.everywhere(), calls.nearby(), calls.beside({ player: session.player })];
  await Promise.all(all.map((call) => call.orThrow()));
  await game.pass('1 s');
  assert.equal(await heard.count().orThrow(), all.length);
});
