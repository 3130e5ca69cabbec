// A studio tests its vaults with the shipped client: failover, shards, the twin, holds and staff.
import assert from 'node:assert/strict';
import test from 'node:test';
import { simulate } from 'bluemarble/test';
import { bagNumber } from '../../../src/wire/economy/bags.ts';
import banks from '../../support/bank-world.ts';

test('two players loot one vault while its leader dies, after staff have held it and moved goods out', async () => {
  await simulate(banks, { shards: 3, twin: true }, async (game) => {
    const [ann, bob] = [await game.player('ann'), await game.player('bob')];
    const { id, bag: named } = await ann.bank.build().orThrow();
    const bag = bagNumber(named);
    let shown = -1;
    bob.bank.look.watch({ id }, ({ gold }) => void (shown = gold));
    await ann.bank.store({ id, gold: 60, items: [1] }).orThrow();
    for (const player of [bag, ann.session.player])
      await game
        .call('moderation.hold', { player, forMs: 3_000, reason: 'A check.', note: '', report: null, by: 'mia' })
        .orThrow();
    await game.pass('2 s');
    assert.equal(shown, 60);
    assert.partialDeepStrictEqual(await ann.bank.store({ id, gold: 1 }), { reason: 'goods-held' });
    assert.partialDeepStrictEqual(await bob.bank.loot({ id }), { reason: 'goods-held' });
    await game.call('holdings.move', { bag, player: bob.session.player, gold: 10 }).orThrow();
    await game.call('holdings.take', { player: bag, gold: 5 }).orThrow();
    assert.partialDeepStrictEqual(await game.call('holdings.of', { player: bag }).orThrow(), { gold: 45 });
    await game.pass('2 s');

    const looting = [ann.bank.loot({ id }), bob.bank.loot({ id })];
    game.kill('leader of economy');
    assert.deepEqual((await Promise.all(looting)).map(({ kind }) => kind).sort(), ['done', 'rejected']);
    await game.heal();
    const [hers, his] = [await ann.holdings.mine().orThrow(), await bob.holdings.mine().orThrow()];
    assert.deepEqual([hers.gold + his.gold, hers.items.length + his.items.length], [195, 2]);
    assert.equal(await bob.bank.die({ isAll: true }).orThrow(), 'dropped');
  });
});
