// Calls that players may not make: for operators, and for services of the studio.
import assert from 'node:assert/strict';
import test from 'node:test';
import { feature, holdings, reject, t, table, takes, world } from '../../src/index.ts';
import { playerCalls } from '../../src/world/core/named-calls.ts';
import { AuthoredGroup } from '../support/authored-group.ts';

const shop = feature('linearizable', {
  holdings,
  sales: table({ sale: t.id, player: t.player, gold: t.int }),
})
  .commandsBy('service', {
    grant: takes({ player: t.player, gold: t.int(1) }, ({ sales, holdings: purse }, { player, gold }) => {
      const refused = purse.earn(player, gold);
      return refused ? reject(refused) : sales.insert({ player, gold });
    }),
  })
  .commandsBy('operator', { forget: ({ sales }) => [...sales].map(({ sale }) => sales.delete(sale)).length })
  .queriesBy('operator', { count: ({ sales }) => sales.count })
  .queries({ mine: ({ sales, player }) => [...sales].filter((sale) => sale.player === player) });

test('services and operators make their calls, and a player gets not-allowed', () => {
  const group = new AuthoredGroup(world({ shop }));
  const ann = group.player(1);
  const said = { player: 1, gold: 50 };
  const granted = group.serve('shop.grant', said);
  assert.deepEqual(granted.kind === 'done' && granted.value, { sale: 1, ...said });
  assert.deepEqual(ann('shop.mine'), [{ sale: 1, ...said }]);
  assert.equal(ann('shop.grant', said), 'not-allowed');
  assert.equal(ann('shop.forget'), 'not-allowed');
  assert.equal(ann('shop.count'), 'not-allowed');
  const count = group.query(0, 'shop.count');
  assert.equal(count.kind === 'done' && count.value, 1);
  const forgotten = group.serve('shop.forget', null);
  assert.equal(forgotten.kind === 'done' && forgotten.value, 1);
});

test('clients are told of players’ calls alone', () => {
  assert.deepEqual(Object.keys(playerCalls(world({ shop }))), ['shop.mine']);
});

test('a call for operators knows no player, and copies that are changed apart have none', () => {
  // @ts-expect-error: nobody plays here.
  shop.commandsBy('operator', { whose: ({ player }) => player });
  const notes = feature('convergent', { notes: table({ player: t.player.key, text: t.text(20) }) });
  // @ts-expect-error: operators and services call linearizable and regional features only.
  const called = notes.commandsBy('operator', { wipe: () => null });
  assert.throws(
    () => world({ called }),
    /"called" is convergent: operators and services call linearizable and regional features only/,
  );
});
