// The ladder of the manual in an economy of three shards, whose leaders die around the end of a season.
import assert from 'node:assert/strict';
import test from 'node:test';
import { feature, world } from 'bluemarble';
import { simulate } from 'bluemarble/test';
import { ladder } from '../../examples/ladder.ts';
import { untilNight } from '../support/nightly.ts';

const PRIZES = [500, 200, 100];
/** How long after the season's end the leaders die. A negative delay kills them before it. */
const DELAYS_MS = untilNight === false ? [-300, -1, 2, 5, 10, 20, 50, 80, 150] : [5];

const probe = feature('linearizable', {}).queries({ now: ({ now }) => now });
const sharded = world({ ladder, probe }, { stock: [], newPlayers: { gold: 0, items: [] } });

for (const delayMs of DELAYS_MS) {
  test(`offline winners of all shards are paid once, though leaders die ${delayMs} ms after the season`, async () => {
    const game = await simulate(sharded, { seed: 1_000 + delayMs, shards: 3 });
    const names = ['ann', 'bob', 'cid', 'dan'];
    const numbers = [];
    for (const name of names) {
      const me = await game.player(name);
      await me.ladder.hunt().orThrow();
      numbers.push(me.session.player);
      me.session.close();
    }
    const eve = await game.player('eve');
    const board = await eve.ladder.best({}).orThrow();
    const hub = (await game.call('shards.audit').orThrow()) as { readonly residents: number };
    assert.equal(hub.residents, 1, 'the other players live in other shards');

    const leftMs = (board[0]?.season ?? 0) - (await eve.probe.now().orThrow());
    await game.pass(`${leftMs + delayMs} ms`);
    game.kill('leader of economy');
    await game.pass('2 s');
    game.kill('leader of economy-2');
    await game.pass('5 s');
    await game.heal();
    await game.pass('8 d');

    const golds = [];
    for (const name of names) golds.push((await (await game.player(name)).holdings.mine().orThrow()).gold);
    const ranks = numbers.map((number) => board.find(({ player }) => player === number)?.rank ?? assert.fail());
    assert.deepEqual(
      golds,
      ranks.map((rank) => PRIZES[rank - 1] ?? 0),
    );
    game.check();
  });
}

test('simulate refuses a number of shards that no world can have', async () => {
  await assert.rejects(simulate(sharded, { shards: 0 }), /shards must be a whole number from 1/);
  await assert.rejects(simulate(sharded, { shards: 257 }), /up to 256/);
});
