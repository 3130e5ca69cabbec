// No amount and no length stops the goods between shards, and stored work that was stuck goes on.
import assert from 'node:assert/strict';
import test from 'node:test';
import { takeReachedLimits } from '../../../src/base/reached-limits.ts';
import { call, event, feature, holdings, reject, t, table, takes, world } from '../../../src/index.ts';
import { simulate } from '../../../src/sim/simulate/index.ts';
import { GOLD_MAX } from '../../../src/wire/calls/calls.ts';
import { encodeWith } from '../../../src/wire/schema.ts';
import { retryEvents } from '../../../src/wire/events/skipped-events.ts';
import type { Feature } from '../../../src/world/core/feature.ts';
import { onlyThese } from '../../../src/world/core/feature-versions.ts';
import { type createGroupMachine, createVersionedMachine } from '../../../src/world/group-machine.ts';
import { goodsReturned, returnDue } from '../../../src/world/shards/events.ts';
import { encodeEvent } from '../../../src/wire/events/events.ts';
import { lead, wrappedSum } from '../../../src/world/shards/flow-totals.ts';
import { RETURNED_AT_ONCE } from '../../../src/world/shards/older/due-returns.ts';
import { reasonOf, serviceCommand } from '../../support/asked-group.ts';
import { EU, HUB, LinkedShards, SECOND, THIRD } from '../../support/linked-shards.ts';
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

function opened(machineOf?: typeof createGroupMachine): LinkedShards {
  const shards = new LinkedShards(world({ town: townWith(holdings) }), machineOf);
  for (const player of [ANN, BOB]) shards.enter(player, SECOND);
  shards.settle();
  return shards;
}

function goldOf(shards: LinkedShards, player: number): number {
  return (shards.look(player) as { value: { gold: number } }).value.gold;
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

test('a long answer survives a restart between its pieces', () => {
  const shards = opened();
  const number = shards.ask(ANN, 'town.chest', { length: 5_000 });
  shards.send(SECOND, HUB);
  const batch = shards.pending(HUB, SECOND) ?? assert.fail('the hub has answered');
  shards.deliver({ ...batch, events: batch.events.slice(0, -1) });
  assert.equal(shards.isAnswered(ANN, number), false);
  shards.log(SECOND).restart();
  shards.settle();
  assert.partialDeepStrictEqual(shards.answer(ANN, number, 'town.chest'), { value: 'x'.repeat(5_000) });
});

test('a hub fetches a fraction for a timer, and goes on returning goods', () => {
  const shards = opened();
  shards.hub.ask(ANN, 'town.rent');
  shards.wait(1_000);
  shards.hub.serve('town.prize', { player: BOB, gold: 50 });
  shards.settle();
  assert.deepEqual([goldOf(shards, ANN), goldOf(shards, BOB)], [993, 1_050]);
});

/** Opens shards whose feature `shards` has other hooks. They bring about the states that earlier releases have left. */
function openedWith(hooksOf: (real: Feature) => Partial<Feature>): LinkedShards {
  return opened((features, here) => {
    const changed = features.map((each) => (each.name === 'shards' ? { ...each, ...hooksOf(each) } : each));
    return createVersionedMachine(onlyThese(changed), here ?? assert.fail()).machine;
  });
}

test('a stored event returns the stranded goods of many players', () => {
  let isStuck = false;
  const shards = openedWith((real) => ({ after: (...words) => (isStuck ? undefined : real.after?.(...words)) }));
  isStuck = true;
  const players = Array.from({ length: RETURNED_AT_ONCE + 1 }, (_, at) => 10 + at);
  for (const player of players) {
    shards.hub.serve('shards.settle', { player, among: [THIRD] });
    shards.hub.ask(player, 'holdings.open');
  }
  isStuck = false;
  shards.hub.restart();
  shards.settle();
  assert.throws(() => goldOf(shards, 10));
  shards.deliver({ origin: EU, to: HUB, events: [{ number: 1, body: encodeEvent(returnDue, { after: 0 }) }] });
  shards.settle();
  assert.deepEqual(new Set(players.map((player) => goldOf(shards, player))), new Set([1_000]));
});

for (const isOvertaken of [false, true]) {
  test(`a retry completes a move that was skipped${isOvertaken ? ' before other events' : ''}`, () => {
    let isSkipping = false;
    const shards = openedWith(({ events = [] }) => ({
      events: events.map((taker) => ({
        ...taker,
        take(state, args, context) {
          if (isSkipping && taker.event === goodsReturned && context.here.number === HUB) throw new Error('a bug');
          taker.take(state, args, context);
        },
      })),
    }));
    isSkipping = true;
    moveRichAnn(shards, HUB);
    isSkipping = false;
    assert.throws(() => shards.look(ANN), /lives nowhere/);
    if (isOvertaken) shards.play(BOB, 'town.chest', { length: 1 });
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
