// Features of the new form where several logs have a part of the world: shards of the economy, and regions.
import assert from 'node:assert/strict';
import test from 'node:test';
import { feature, holdings, reject, t, table, takes, world } from '../../src/index.ts';
import { surroundingsOf } from '../../src/services/topology/surroundings.ts';
import { shardOf } from '../../src/wire/economy/journeys.ts';
import { AskedGroup } from '../support/asked-group.ts';
import { HUB, LinkedShards, SECOND, THIRD, threeShards } from '../support/linked-shards.ts';

const finds = world({
  finds: feature('regional', { finds: table({ find: t.id, player: t.player }) }).commands({
    add: ({ finds: all, player }) => all.insert({ player }).find,
  }),
});

const stalls = world({
  stall: feature('linearizable', { holdings, sales: table({ sale: t.id, player: t.player }) })
    .commands({
      buy: takes(
        { gold: t.int },
        ({ sales, holdings: purses, player }, { gold }) => {
          const refused = purses.spend(player, gold);
          return refused ? reject(refused) : sales.insert({ player }).sale;
        },
        { spends: ({ gold }) => ({ gold }) },
      ),
    })
    .commandsBy('operator', {
      grant: takes({ player: t.player, gold: t.int }, ({ holdings: purses }, { player, gold }) => {
        const refused = purses.earn(player, gold);
        return refused ? reject(refused) : null;
      }),
      fine: takes(
        { player: t.player, gold: t.int },
        ({ holdings: purses }, { player, gold }) => {
          const refused = purses.spend(player, gold);
          return refused ? reject(refused) : null;
        },
        { spends: ({ player, gold }) => ({ player, gold }) },
      ),
    }),
});

function addedIn(log: number): readonly unknown[] {
  const group = new AskedGroup(finds, surroundingsOf(threeShards(), log));
  return [1, 2].map((player) => {
    const answer = group.ask(player, 'finds.add');
    return answer.kind === 'done' ? answer.value : answer.reason;
  });
}

test('rows that two logs number never have the same number', () => {
  const { regions } = threeShards();
  const numbers = [HUB, SECOND, THIRD, ...regions.map(({ number }) => number)].flatMap(addedIn);
  assert.equal(new Set(numbers).size, numbers.length);
  assert.deepEqual(addedIn(HUB), [1, 2]);
  assert.deepEqual(
    addedIn(SECOND).map((number) => shardOf(Number(number))),
    [1, 1],
  );
});

test('a player of another shard buys with the gold that the call says it spends', () => {
  const shards = new LinkedShards(stalls);
  const gold = (player: number): unknown => {
    const mine = shards.look(player) as { readonly value: { readonly gold: number } };
    return mine.value.gold;
  };
  const buy = (player: number, price: number): unknown => {
    const answer = shards.play(player, 'stall.buy', { gold: price });
    return answer.kind === 'done' ? answer.value : answer.reason;
  };
  for (const [player, home] of [
    [1, SECOND],
    [2, HUB],
  ] as const)
    assert.equal(shards.enter(player, home).kind, 'done');
  assert.deepEqual([buy(1, 50), buy(2, 5), buy(1, 2_000)], [1, 2, 'not-enough-gold']);
  assert.deepEqual([gold(1), gold(2)], [950, 995]);
});

test('an operator gives to players of other shards, and takes from them', () => {
  const shards = new LinkedShards(stalls);
  assert.equal(shards.enter(1, SECOND).kind, 'done');
  const goldAfter = (number: number, call: string, gold: number): unknown => {
    let answer = shards.step(number, call, { player: 1, gold });
    for (let round = 0; round < 12; round++) {
      shards.settleOnce();
      answer ??= shards.step(number, call, { player: 1, gold });
    }
    assert.deepEqual(answer?.kind, 'done', JSON.stringify(answer));
    return (shards.look(1) as { readonly value: { readonly gold: number } }).value.gold;
  };
  assert.equal(goldAfter(1, 'stall.grant', 50), 1_050);
  assert.equal(goldAfter(2, 'stall.fine', 30), 1_020);
});
