// One long span of a test gives the same seats and sessions as many short ones.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { feature, t, table, tilemaps, world } from 'bluemarble';
import { simulate } from 'bluemarble/test';

const room = { rows: ['....'], objects: [{ type: 'spawn', x: 1.5, y: 0.5 }] };
const fight = feature('regional', {
  maps: tilemaps({ room }, { start: 'room', realms: true }),
  blows: table({ player: t.player.key, count: t.counter }),
}).commands({ strike: ({ blows, player }) => blows.add(player, { count: 1 }).count });
const file = world({ fight }, { topology: 'small', newPlayers: { gold: 1 } });

for (const comes of ['before', 'after'] as const) {
  test(`a player who comes ${comes} a long span gets the seat of one who has left`, async () => {
    const game = await simulate(file);
    await game.addRealm('asia', { playersMax: 1 });
    const ann = await game.player('ann', 'asia');
    const places: number[] = [];
    let isIn = false;
    const enter = () => void game.player('bob', 'asia', (place) => places.push(place)).then(() => (isIn = true));
    if (comes === 'before') enter();
    await game.pass('2 h');
    assert.equal(isIn, false);
    ann.session.close();
    await game.pass('1 h');
    if (comes === 'after') enter();
    await game.pass('2 s');
    assert.deepEqual([isIn, places.length > 0], [true, comes === 'before']);
  });
}

for (const call of ['a query', 'nothing'] as const) {
  test(`a player who sends ${call} after their session's end plays on when their realm is cut off`, async () => {
    const game = await simulate(file, { realms: ['eu', 'asia'] });
    const bao = await game.player('bao', 'asia');
    await bao.position.enter();
    await game.pass('25 h');
    if (call === 'a query') await bao.holdings.mine().orThrow();
    else for (let second = 0; second < 30; second++) await game.pass('1 s');
    game.cut('asia');
    await game.pass('3 s');
    assert.equal(await bao.fight.strike().orThrow(), 1);
  });
}

for (const span of ['1438 min', '1 d'] as const) {
  test(`a player who has been connected for ${span} plays on through a cut of 11 hours`, async () => {
    const game = await simulate(file, { realms: ['eu', 'asia'], pingMs: 150 });
    const bao = await game.player('bao', 'asia');
    await bao.position.enter();
    await game.pass(span);
    game.cut('asia');
    await game.pass('11 h');
    assert.equal(await bao.fight.strike().orThrow(), 1);
  });
}

test('a player whose session gets half old during a cut keeps it', async () => {
  const game = await simulate(file, { realms: ['eu', 'asia'] });
  const bao = await game.player('bao', 'asia');
  await bao.position.enter();
  await game.pass('11 h');
  game.cut('asia');
  await game.pass('2 h');
  assert.equal(bao.session.state, 'ready');
  assert.equal(await bao.fight.strike().orThrow(), 1);
});
