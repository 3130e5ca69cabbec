// The twin test accepts the order that the manual promises while a shard is away.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { feature, holdings, t, takes, tilemaps, world } from 'bluemarble';
import { simulate } from 'bluemarble/test';

const casino = feature('linearizable', { holdings }).commands({
  tip: takes({ to: t.player }, (call, { to }) => void call.holdings.earn(to, 1)),
  toss: takes({ to: t.player }, (call, { to }) => void call.holdings.earn(to, call.random.int(1, 6))),
  work: (call) => void call.holdings.earn(call.player, 1),
});
const square = { rows: ['..'], objects: [{ type: 'spawn', x: 0.5, y: 0.5 }] };
const field = feature('regional', { maps: tilemaps({ square }, { start: 'square', realms: true }) });
const town = world({ casino, field }, { stock: [], newPlayers: { gold: 0 } });

test('a call may at once overtake one that has drawn random numbers and needs a shard that is away', () =>
  simulate(town, { twin: true, realms: ['eu', 'asia'] }, async (game) => {
    const [ann, bob] = [await game.player('ann', 'asia'), await game.player('bob', 'eu')];
    const to = bob.session.player;
    await game.pass('5 s');
    game.cut('asia');
    await game.pass('3 s');
    assert.notEqual((await ann.casino.tip({ to })).kind, 'done');
    const toss = Promise.resolve(ann.casino.toss({ to }));
    await game.pass('1 s');
    await ann.casino.work().orThrow();
    await game.heal();
    assert.equal((await toss).kind, 'done');
    assert.equal((await game.twin()).difference, null);
  }));
