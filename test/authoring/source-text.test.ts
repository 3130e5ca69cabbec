// A feature declares what it needs. How its functions are written changes nothing.
import assert from 'node:assert/strict';
import test from 'node:test';
import { type ContextOf, feature, holdings, positions, world } from 'bluemarble';
import { simulate } from 'bluemarble/test';
import { nothing } from '../../src/wire/schema.ts';
import { command, type Feature } from '../../src/world/core/feature.ts';
import { createGroupMachine } from '../../src/world/group-machine.ts';
import { missingSpends } from '../../src/world/shards/older/missing-spends.ts';
import { AskedGroup, reasonOf } from '../support/asked-group.ts';

const STALL = { lat: 488_566_000, lon: 23_522_000 };
const OPTIONS = { stock: [] };
const bare = feature('regional', {});
const isAtStall = ({ isNear }: ContextOf<typeof bare>) => isNear(STALL, 5);

test('a feature that lists positions may ask for them in a helper', async () => {
  const stall = feature('regional', { positions }).commands({ buy: (context) => isAtStall(context) });
  await simulate(world({ stall }, OPTIONS), {}, async (game) => {
    const ann = await game.player('ann');
    await ann.position.enter(STALL);
    assert.equal(await ann.stall.buy().orThrow(), true);
  });
});

test('without positions, each way to ask for them fails with advice', () => {
  const shop = feature('linearizable', {}).requests({ sell: () => 1 });
  const stall = feature('regional', {}).commands({
    near: ({ isNear }) => isNear(STALL, 5),
    where: ({ standsAt }) => standsAt,
    own: ({ placeOf, player }) => placeOf(player),
    copy: ({ ask, ...rest }) => (rest.player > 0 ? ask(shop, 'sell') : 0),
  });
  return simulate(world({ shop, stall }, OPTIONS), {}, async (game) => {
    const ann = await game.player('ann');
    assert.equal(await ann.stall.copy().orThrow(), 1);
    for (const call of ['near', 'where', 'own'] as const)
      await assert.rejects(async () => ann.stall[call](), /write feature\('regional', \{ positions \}\)/);
  });
});

test('only a regional feature can list positions', () => {
  // @ts-expect-error -- players stand in regions
  assert.throws(() => feature('linearizable', { positions }), /make it regional/);
});

test('a comment gives a feature no positions', () => {
  const stall = bare.commands({ buy: (context) => /* isNear */ isAtStall(context) });
  assert.equal(
    world({ stall }).some(({ seesPlaces }) => seesPlaces === true),
    false,
  );
});

test('a comment hides no rule from `shard add`', () => {
  const shop = feature('linearizable', { holdings }).commands({
    buy: (context) => /* .bring( */ context.holdings.spend(context.player, 5),
  });
  assert.deepEqual(missingSpends(world({ shop }, OPTIONS)), ['shop.buy']);
});

test('a hand-written `advance` with a rest parameter runs in an idle log, and gets its context', () => {
  const orders = new Set<number | undefined>();
  const clock: Feature = {
    name: 'clock',
    promise: 'linearizable',
    version: 1,
    needs: [],
    commands: {},
    queries: {},
    create: () => ({}),
    save() {},
    *load() {
      yield;
      return {};
    },
    advance: (...words) => void orders.add(words[4]?.order),
  };
  return simulate(world({}, OPTIONS, clock), {}, async (game) => {
    await game.player('ann');
    orders.clear();
    await game.pass('5 s');
    assert.ok(orders.size > 0 && !orders.has(undefined), [...orders].join());
  });
});

test('a helper without positions fails with the same advice', () => {
  const stall = bare.commands({ buy: (context) => isAtStall(context) });
  return simulate(world({ stall }, { stock: [] }), {}, async (game) => {
    const ann = await game.player('ann');
    await assert.rejects(async () => ann.stall.buy(), /write feature\('regional', \{ positions \}\)/);
  });
});

/** Counts the entries of its log. Its `advance` has a rest parameter, as a wrapper would. */
const counter: Feature<{ entries: number }> = {
  name: 'counter',
  promise: 'linearizable',
  version: 1,
  needs: [],
  commands: { fail: command('player', { args: nothing, value: nothing, refusals: [] }, () => assert.fail()) },
  queries: {},
  create: () => ({ entries: 0 }),
  save: ({ entries }, writer) => void writer.varint(entries),
  *load(reader) {
    yield;
    return { entries: reader.varint() };
  },
  advance: (...words) => void words[0].entries++,
};

function savedAfterException(restarts: boolean): Uint8Array {
  const other = feature('linearizable', {}).commands({ pass: () => null });
  const group = new AskedGroup([counter, ...world({ other })], undefined, createGroupMachine);
  group.ask(1, 'other.pass');
  if (restarts) group.restart();
  assert.equal(reasonOf(group.ask(1, 'counter.fail')), 'faulty-call');
  return group.machine.snapshot();
}

test('an exception keeps the earlier work of an `advance` with a rest parameter on every copy', () => {
  assert.deepEqual(savedAfterException(false), savedAfterException(true));
});
