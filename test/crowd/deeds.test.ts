// What test players do: always something they can, and everything some day.
import assert from 'node:assert/strict';
import test from 'node:test';
import { Random } from '../../src/base/random.ts';
import { drawTrade } from '../../src/crowd/test-player.ts';
import { chooseCraft } from '../../src/crowd/workshop.ts';
import type { HoldingsView } from '../../src/wire/calls/calls.ts';
import type { Job } from '../../src/wire/calls/regional-calls.ts';
import type { Trader } from '../../src/presets/stock-deeds.ts';
import { crafting } from '../../src/demo/crafting.ts';
import { give, makeOffer } from '../../src/system/trade.ts';

const trader = (seed: string, offers: readonly number[] = [70]): Trader => {
  return {
    random: new Random(seed),
    player: 4,
    to: 5,
    known: {
      items: new Map([
        [4, [1]],
        [5, [9]],
      ]),
      offers: [...offers],
    },
  };
};

test('every kind of trade comes up, with arguments that the calls accept', () => {
  const kinds = new Set<string>();
  const rich = trader('trades');
  for (let i = 0; i < 500; i++) {
    const deed = drawTrade(rich, 1_000);
    assert.ok(deed !== undefined);
    if (deed.call === 'trade.give') {
      const { gold, items } = give.args.parse(deed.args, 'gift');
      kinds.add(items.length > 0 ? 'give item' : 'give gold');
      assert.ok(gold > 0 || items[0] === 1);
    } else if (deed.call === 'trade.offer') {
      const { give: given, want } = makeOffer.args.parse(deed.args, 'offer');
      kinds.add(
        `offer ${given.items.length > 0 ? 'an item' : 'gold'} for ${want.items.length > 0 ? 'an item' : 'gold'}`,
      );
    } else kinds.add(deed.call);
  }
  assert.deepEqual([...kinds].sort(), [
    'give gold',
    'give item',
    'offer an item for an item',
    'offer an item for gold',
    'offer gold for an item',
    'offer gold for gold',
    'trade.withdraw',
  ]);
});

test('a player with too many open offers withdraws one of them', () => {
  assert.equal(drawTrade(trader('many', [1, 2, 3, 4, 5, 6, 7, 8]), 1_000)?.call, 'trade.withdraw');
});

test('a player without gold gives only items, and one with nothing doesn’t trade', () => {
  const poor = trader('poor', []);
  for (let i = 0; i < 50; i++) {
    assert.deepEqual(drawTrade(poor, 0), { call: 'trade.give', args: { to: 5, gold: 0, items: [1] } });
    assert.equal(drawTrade({ ...poor, player: 6 }, 0), undefined);
  }
});

const HELD: HoldingsView = { gold: 100, goldLocked: 0, items: [] };
const NOW_MS = 1_000;
const job = (number: number, changes: Partial<Job>): Job => ({
  job: number,
  recipe: 'plank',
  item: 0,
  state: 'working',
  finishesAtMs: NOW_MS,
  made: 0,
  reason: '',
  ...changes,
});

test('what is finished is collected first, and what is not is left alone', () => {
  const o = { nowMs: NOW_MS, random: new Random('crafts') };
  const waiting = [
    job(1, { finishesAtMs: NOW_MS + 1 }),
    job(2, { state: 'claiming', item: 5, finishesAtMs: 0 }),
    job(3, { state: 'delivering', item: 5 }),
  ];
  const mine = HELD;
  assert.equal(chooseCraft({ materials: [], jobs: waiting }, mine, o).call, 'crafting.gather');
  for (const changes of [{}, { state: 'made', made: 9 }, { state: 'refused' }] as const) {
    const jobs = [...waiting, job(4, changes)];
    assert.deepEqual(chooseCraft({ materials: [], jobs }, mine, o), { call: 'crafting.collect', args: { job: 4 } });
  }
});

test('a rare thing is made where it can be, out of an item that is free; else what it needs', () => {
  const o = { nowMs: NOW_MS, random: new Random('crafts') };
  const stock = [
    { kind: 'plank', count: 2 },
    { kind: 'cord', count: 1 },
  ];
  const items = [
    { id: 7, kind: 'rope', locked: true },
    { id: 8, kind: 'rope', locked: false },
  ];
  const mine = { ...HELD, items };
  const start = chooseCraft({ materials: stock, jobs: [] }, mine, o);
  assert.deepEqual(start, { call: 'crafting.start', args: { recipe: 'rope-ladder', item: 8 } });
  (crafting.commands['start'] ?? assert.fail()).args.parse({ recipe: 'rope-ladder', item: 8 }, 'args');
  const inUse = [job(1, { state: 'claiming', item: 8 })];
  assert.equal(chooseCraft({ materials: stock, jobs: inUse }, mine, o).call, 'crafting.gather');
  const wood = [{ kind: 'wood', count: 2 }];
  const plank = { call: 'crafting.start', args: { recipe: 'plank', item: null } };
  assert.deepEqual(chooseCraft({ materials: wood, jobs: [] }, mine, o), plank);
  const found = chooseCraft({ materials: [], jobs: [] }, mine, o);
  assert.equal(found.call, 'crafting.gather');
  (crafting.commands['gather'] ?? assert.fail()).args.parse(found.args, 'args');
});
