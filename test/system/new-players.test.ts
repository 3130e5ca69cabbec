// `newPlayers` decides what players start with, by the rules in force when they open their holdings.
import assert from 'node:assert/strict';
import test from 'node:test';
import { world } from '../../src/index.ts';
import { holdings } from '../../src/system/holdings.ts';
import { idleHoldings } from '../../src/system/idle-holdings.ts';
import { trade } from '../../src/system/trade.ts';
import type { HoldingsView } from '../../src/wire/calls/calls.ts';
import type { Feature } from '../../src/world/core/feature.ts';
import { shards } from '../../src/world/shards/older/feature.ts';
import type { Answer } from '../support/asked-group.ts';
import { ChangingLog } from '../support/changing-log.ts';
import { valueIn } from '../support/idle-world.ts';
import { HUB, LinkedShards, SECOND, THIRD } from '../support/linked-shards.ts';

const FORMER = [1_000, 'lantern', 'compass', 'rope'];

function giving(gold: number, ...items: string[]): readonly Feature[] {
  return world({}, { stock: [], newPlayers: { gold, items }, trade: 'gifts' });
}

function goodsIn(view: unknown): readonly (number | string)[] {
  const { gold, items } = view as HoldingsView;
  return [gold, ...items.map(({ kind }) => kind)];
}

test('players start with what the file in force says, and a replay gives each the same again', () => {
  const log = new ChangingLog(world({}));
  const files = [giving(25, 'sword', 'bread', 'bread'), giving(7), world({}, { stock: [] }), world({})];
  log.ask(1, 'holdings.open');
  for (const [at, file] of files.entries()) {
    assert.equal(log.publish(file), undefined);
    log.ask(at + 2, 'holdings.open');
    log.restart();
  }
  assert.deepEqual(
    [1, 2, 3, 4, 5].map((player) => goodsIn(log.ask(player, 'holdings.mine'))),
    [FORMER, [25, 'sword', 'bread', 'bread'], [7], [0], FORMER],
  );
});

test('players of every shard get the same starting goods', () => {
  for (const expected of [[25, 'sword'], [0]] as const) {
    const [gold, ...items] = expected;
    const economy = new LinkedShards(giving(gold, ...items));
    for (const [at, home] of [HUB, SECOND, THIRD].entries()) {
      assert.deepEqual(goodsIn(valueIn(economy.enter(at + 1, home))), expected);
      assert.deepEqual(goodsIn(valueIn(economy.look(at + 1) as Answer)), expected);
    }
    const gift = economy.play(2, 'trade.give', { to: 3, gold: 1, items: [] });
    assert.equal(gift.kind === 'done' ? 'done' : gift.reason, gold === 0 ? 'not-enough-gold' : 'done');
  }
});

test('in a world without mail, holdings count as untouched if they have the present or the former default goods', () => {
  const log = new ChangingLog(world({}), [holdings, trade, shards, idleHoldings] as readonly Feature[]);
  const [byDefault, earlier, idle, giver, taker] = [1, 2, 3, 4, 5] as const;
  log.ask(byDefault, 'holdings.open');
  log.publish(giving(50));
  log.ask(earlier, 'holdings.open');
  log.publish(giving(20, 'bread'));
  for (const player of [idle, giver, taker]) log.ask(player, 'holdings.open');
  log.ask(giver, 'trade.give', { to: taker, gold: 1, items: [] });
  const guests = [byDefault, earlier, idle, giver, taker];
  const sorted = { untouched: [byDefault, idle], inUse: [earlier, giver, taker] };
  assert.deepEqual(log.ask(0, 'idle-holdings.among', { guests }), sorted);
  assert.deepEqual(log.ask(0, 'idle-holdings.close', { guests }), sorted.untouched);
  log.publish(giving(50));
  log.restart();
  assert.deepEqual(log.ask(0, 'idle-holdings.among', { guests }), { untouched: [earlier], inUse: [giver, taker] });
});
