// No amount and no length stops the goods between shards, and a world that release 0.2.0 left stuck recovers.
import assert from 'node:assert/strict';
import test from 'node:test';
import { takeReachedLimits } from '../../../src/base/reached-limits.ts';
import { call, event, feature, holdings, reject, t, table, takes, world } from '../../../src/index.ts';
import { simulate } from '../../../src/sim/simulate/index.ts';
import { GOLD_MAX } from '../../../src/wire/calls/calls.ts';
import { encodeWith } from '../../../src/wire/schema.ts';
import { retryEvents } from '../../../src/wire/events/skipped-events.ts';
import { REVISE, reviseTo, REVISION } from '../../../src/world/core/revision.ts';
import { lead, wrappedSum } from '../../../src/world/shards/flow-totals.ts';
import { RETURNED_AT_ONCE } from '../../../src/world/shards/older/due-returns.ts';
import { reasonOf, serviceCommand } from '../../support/asked-group.ts';
import { HUB, LinkedShards, SECOND, THIRD } from '../../support/linked-shards.ts';
import { unrevisedMachine } from '../../support/unrevised-logs.ts';
import { olderShards } from '../../support/older-shards.ts';

const [ANN, BOB] = [1, 2];
const unless = (refused: string | undefined) => (refused === undefined ? null : reject(refused));
const WARES: Readonly<Record<string, { readonly price: number }>> = { rope: { price: 4.5 } };
const withCatalogue = holdings.with({ kinds: [{ kind: 'sword' }], currencies: ['gems'] });

function townWith(goods: typeof holdings) {
  const bill = { player: t.player, items: t.list(t.int, 50), note: t.text(9_000) };
  const parts = feature('linearizable', {
    goods,
    due: event(bill),
    rents: table({ player: t.player.key, at: t.time }),
  });
  return parts
    .commands({
      chest: takes({ length: t.int }, (c, { length }) => unless(c.goods.spend(c.player, 10)) ?? 'x'.repeat(length), {
        spends: () => ({ gold: 10 }),
      }),
      buy: takes({ kind: t.text(9) }, (c) => unless(c.goods.spend(c.player, 5)), {
        spends: ({ kind }) => ({ gold: (WARES[kind] as { price: number }).price }),
      }),
      tome: call(
        { returns: t.text(3_000_000), spends: () => ({ gold: 10 }) },
        (c) => c.goods.spend(c.player, 10) ?? 'x'.repeat(3_000_000),
      ),
      rent: (c) => c.rents.insert({ player: c.player, at: c.now + 1 }),
      forge: (c) => Array.from({ length: 40 }, () => c.goods.make(c.player, 'sword')),
    })
    .commandsBy('operator', {
      prize: takes({ player: t.player, gold: t.int }, (c, { player, gold }) => unless(c.goods.earn(player, gold))),
      bill: takes({ ...bill, gold: t.text(30) }, (c, { gold, ...due }) =>
        c.goods.bring(due.player, { gold: Number(gold), items: due.items }, 'due', due),
      ),
      seize: takes(
        { player: t.player, items: bill.items },
        (c, { player, items }) => unless(c.goods.useUp(player, items)),
        { spends: (args) => args },
      ),
    })
    .at('rents.at', (c, { player }) => {
      c.rents.delete(player);
      c.goods.bring(player, { gold: 7.5 }, 'due', { player, items: [], note: '' });
    })
    .on(
      parts,
      'due',
      (c, { player, items }) => unless(c.goods.spend(player, 7) ?? c.goods.useUp(player, items)) ?? undefined,
    );
}

const OPTIONS = { stock: [], newPlayers: { gold: 100, items: [] } } as const;

for (const [name, goods] of [
  ['without a catalogue', holdings],
  ['with a catalogue', withCatalogue as unknown as typeof holdings],
] as const) {
  const file = world({ town: townWith(goods) }, OPTIONS);

  test(`${name}, players of every shard get long answers`, () =>
    simulate(file, olderShards(2), async (game) => {
      for (const me of [await game.player('ann'), await game.player('bob')]) {
        for (const length of [1_880, 1_950, 59_000])
          assert.equal((await me.town.chest({ length }).orThrow()).length, length);
        assert.equal((await me.holdings.mine().orThrow()).gold, 70);
      }
    }));

  test(`${name}, fractions, huge amounts, many items and long events are fetched`, () =>
    simulate(file, olderShards(2), async (game) => {
      const ann = await game.player('ann');
      const [billed, seized] = [await ann.town.forge().orThrow(), await ann.town.forge().orThrow()];
      await game.pass('1 s');
      for (const odd of [{ gold: '7.5' }, { gold: 'Infinity' }, { items: billed }, { note: 'é'.repeat(9_000) }]) {
        assert.equal(
          await game.call('town.bill', { player: ANN, gold: '7', items: [], note: '', ...odd }).orThrow(),
          true,
        );
        await game.pass('1 s');
      }
      await game.call('town.seize', { player: ANN, items: seized }).orThrow();
      const { gold, items } = await ann.holdings.mine().orThrow();
      assert.deepEqual([gold, items], [72, []]);
    }));
}

test('a `spends` that throws fails its own call, with its own error', () =>
  simulate(world({ town: townWith(holdings) }, OPTIONS), olderShards(2), async (game) => {
    const ann = await game.player('ann');
    await assert.rejects(async () => ann.town.buy({ kind: 'lamp' }), /reading 'price'/);
    await ann.town.buy({ kind: 'rope' }).orThrow();
    assert.equal((await ann.holdings.mine().orThrow()).gold, 95);
  }));

function opened(machineOf?: typeof unrevisedMachine): LinkedShards {
  const shards = new LinkedShards(world({ town: townWith(holdings) }), machineOf);
  for (const player of [ANN, BOB]) shards.enter(player, SECOND);
  shards.settle();
  return shards;
}

function goldOf(shards: LinkedShards, player: number): number {
  return (shards.look(player) as { value: { gold: number } }).value.gold;
}

function revise(shards: LinkedShards, revision: number = REVISION): void {
  for (const log of shards.logs) log.apply(reviseTo(revision));
  shards.settle();
}

function moveRichAnn(shards: LinkedShards, to: number): void {
  shards.hub.serve('town.prize', { player: ANN, gold: GOLD_MAX });
  shards.settle();
  shards.hub.serve('shards.move', { from: ANN, upTo: ANN, to });
  shards.settle();
}

test('a command whose answer fits no frame changes nothing', () => {
  const shards = opened();
  shards.enter(3, HUB);
  for (const player of [ANN, 3]) {
    assert.equal(reasonOf(shards.play(player, 'town.tome')), 'faulty-call');
    assert.equal(goldOf(shards, player), 1_000);
  }
});

test('an entry of 0.2.0 whose answer fits no frame replays with its effect', () => {
  const shards = opened(unrevisedMachine);
  shards.enter(3, HUB);
  shards.play(3, 'town.tome');
  assert.notEqual(goldOf(shards, 3), 1_000);
});

test('a player with more than the most gold moves with all of it', () => {
  const shards = opened();
  moveRichAnn(shards, THIRD);
  assert.partialDeepStrictEqual(shards.play(ANN, 'trade.give', { to: BOB, gold: 1, items: [] }), { kind: 'done' });
  shards.play(ANN, 'trade.give', { to: BOB, gold: 1_000, items: [] });
  assert.equal(goldOf(shards, ANN), GOLD_MAX - 1);
});

test('an answer that shows less gold than the player has reports it', () => {
  const shards = opened();
  moveRichAnn(shards, THIRD);
  takeReachedLimits();
  assert.equal(goldOf(shards, ANN), GOLD_MAX);
  assert.partialDeepStrictEqual(takeReachedLimits(), [{ limit: 'shown-gold' }]);
});

test('a long answer waits for a shard that is not revised yet, and survives a restart between its pieces', () => {
  const shards = opened(unrevisedMachine);
  assert.equal(reasonOf(shards.play(ANN, 'town.chest', { length: 5_000 })), 'answer-too-long', 'old entries replay');
  shards.hub.apply(REVISE);
  const number = shards.ask(ANN, 'town.chest', { length: 5_000 });
  shards.send(SECOND, HUB);
  const batch = shards.pending(HUB, SECOND) ?? assert.fail('the hub has answered');
  shards.deliver(batch);
  assert.equal(shards.isAnswered(ANN, number), false);
  shards.log(SECOND).apply(REVISE);
  shards.deliver({ ...batch, events: batch.events.slice(0, -1) });
  shards.log(SECOND).restart();
  shards.settle();
  assert.partialDeepStrictEqual(shards.answer(ANN, number, 'town.chest'), { value: 'x'.repeat(5_000) });
});

for (const revision of [1, REVISION]) {
  test(`a hub that a fraction has stopped fetches and returns all goods once it has revision ${revision}`, () => {
    const shards = opened(unrevisedMachine);
    shards.hub.ask(ANN, 'town.rent');
    shards.wait(1_000);
    shards.hub.serve('town.prize', { player: BOB, gold: 50 });
    shards.settle();
    assert.deepEqual([goldOf(shards, ANN), goldOf(shards, BOB)], [1_000, 1_000]);
    revise(shards, revision);
    assert.deepEqual([goldOf(shards, ANN), goldOf(shards, BOB)], [993, 1_050]);
  });
}

test('the stranded goods of many players return, also if the hub has restarted from a checkpoint', () => {
  const shards = opened(unrevisedMachine);
  shards.hub.ask(ANN, 'town.rent');
  shards.wait(1_000);
  const players = Array.from({ length: RETURNED_AT_ONCE + 1 }, (_, at) => 10 + at);
  for (const player of players) {
    shards.hub.serve('shards.settle', { player, among: [THIRD] });
    shards.hub.ask(player, 'holdings.open');
  }
  shards.hub.restart();
  shards.settle();
  assert.throws(() => goldOf(shards, 10));
  revise(shards);
  assert.deepEqual(new Set(players.map((player) => goldOf(shards, player))), new Set([1_000]));
});

for (const isOvertaken of [false, true]) {
  test(`a retry completes a move that was skipped${isOvertaken ? ' before other events' : ''}`, () => {
    const shards = opened(unrevisedMachine);
    moveRichAnn(shards, HUB);
    assert.throws(() => shards.look(ANN), /lives nowhere/);
    if (isOvertaken) shards.play(BOB, 'town.chest', { length: 1 });
    revise(shards);
    shards.hub.apply(serviceCommand('events.retry', encodeWith(retryEvents.args, { after: 0 })));
    shards.play(BOB, 'town.chest', { length: 1 });
    assert.equal(goldOf(shards, ANN), GOLD_MAX);
    assert.partialDeepStrictEqual(shards.hub.query(0, 'shards.audit'), { value: { miscounts: 0 } });
  });
}

test('totals of travelled gold wrap around, and their differences stay exact', () => {
  const taken = Number.MAX_SAFE_INTEGER - 2;
  const sent = wrappedSum(taken, GOLD_MAX);
  assert.deepEqual([sent, lead(sent, taken), lead(taken, sent)], [GOLD_MAX - 3, GOLD_MAX, -GOLD_MAX]);
});
