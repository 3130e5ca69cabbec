// A rule's value is rounded once, when it leaves the rule. Code with other places then reads it exactly, or refuses it.
import assert from 'node:assert/strict';
import test from 'node:test';
import { call, effect, event, feature, holdings, t, table, takes, world } from 'bluemarble';
import { integer, nothing, object, saga, sagaFeature } from 'bluemarble/feature';
import { eventSchema } from '../../src/authoring/core/event-schema.ts';
import { PastTable } from '../../src/host/staff/rows/past-table.ts';
import { differencesOf, restoredTable } from '../../src/host/staff/rows/row-differences.ts';
import { refuseUnsound } from '../../src/presets/sound-features.ts';
import type { AnyColumn } from '../../src/wire/columns.ts';
import { ROUTES } from '../../src/wire/economy/homes.ts';
import { decodeWith, encodeWith } from '../../src/wire/schema.ts';
import { LinkedHomes, type Loose } from '../support/linked-homes.ts';

const OPTIONS = { stock: [] };
const [two, three] = [t.decimal(2), t.decimal(3)];
/** Each has the former column, a value, the next column, and whether that column takes the value. */
const CHANGES: readonly (readonly [AnyColumn, unknown, AnyColumn, boolean])[] = [
  [three, 0.155, two, false],
  [t.decimal(9), 1e-9, two, false],
  [t.list(t.object({ a: three }), 2), [{ a: 0.155 }], t.list(t.object({ a: two }), 2), false],
  [two, 0.15, t.int, false],
  [three, 0.15, two, true],
  [two, 0.15, three, true],
  [t.int, 15, two, true],
];

function bankWith(column: AnyColumn, value?: unknown) {
  const rates: Loose = table({ player: t.player.key, rate: column }).ownedBy('player');
  const bank = feature('linearizable', { rates }).commands({
    write: (it: Loose) => void it.rates.put({ player: it.player, rate: value }),
    read: (it: Loose) => it.rates.get(it.player).rate,
  });
  return world({ bank }, OPTIONS);
}

function written(file: ReturnType<typeof bankWith>, shards: number) {
  const homes = new LinkedHomes(file, shards);
  homes.enter(1);
  homes.play(1, 'bank.write');
  return homes;
}

test('a row that moves during a publish keeps its value, or waits for code that takes it', () => {
  for (const [before, value, after, isTaken] of CHANGES) {
    const homes = written(bankWith(before, value), 3);
    homes.hub.serve('$homes.gather', { players: [1], forMs: 0 });
    homes.send(homes.hub.number, homes.shards[1].number);
    assert.equal(homes.publish(bankWith(after), 'b', homes.shards.toReversed()), undefined);
    homes.pass(1_000);
    assert.equal(/bank.rates doesn't fit/.test(String(homes.faults[0]?.cause)), !isTaken, JSON.stringify(value));
    if (!isTaken) homes.publish(bankWith(before), 'c');
    homes.pass(6_000);
    assert.deepEqual(homes.play(1, 'bank.read').value, value);
  }
});

test("the preview of a table's restore names a row that today's column would round", async () => {
  for (const [before, value, after, isTaken] of CHANGES) {
    const { hub } = written(bankWith(before, value), 1);
    const restored = restoredTable(bankWith(after), 'bank.rates');
    const past = new PastTable(restored.feature, restored.table);
    past.add(null, [{ number: hub.number, parts: hub.current.versioned.parts() }]);
    const comparing = { ...restored, past, where: {}, erased: new Set<number>(), nowMs: 0, read: async () => [] };
    const [{ fault, edit } = assert.fail()] = await differencesOf(comparing);
    assert.deepEqual([fault === undefined, edit.set?.['rate']], [isTaken, value]);
  }
});

test("other code reads the values of an event and of an effect's work exactly, or not at all", () => {
  for (const [before, value, after, isTaken] of CHANGES) {
    const work = effect({ takes: { value: after }, returns: { value: after } }, (input) => input)['~effect'];
    const sent = encodeWith(eventSchema({ value: before }), { value });
    for (const read of [
      () => decodeWith(eventSchema({ value: after }), sent),
      () => work.readInput({ value }),
      () => work.readStoredResult({ value }),
    ]) {
      if (isTaken) assert.deepEqual(read(), { value });
      else assert.throws(read, { name: 'InvalidInputError' });
    }
  }
});

/** The commands of `camp` compute a price, and send it on. Its query lists what came back. */
function campWith(price: typeof two) {
  const taxed = { price: 19.99 * 1.15 };
  const goods = holdings.with({ kinds: [{ kind: 'wood', stack: 50 }] });
  const shop = feature('linearizable', {}).requests({ quote: takes({ price }, (_, args) => args.price) });
  const parts = { goods, sold: event({ price }), notes: table({ id: t.id, text: t.text(40) }) };
  const camp = feature('regional', parts)
    .commands({
      asks: ({ ask }) => ask(shop, 'quote', taxed),
      orders: (it: Loose) => void it.goods.give(it.player, 'wood').reportTo('given', taxed),
      sends: ({ send }) => send('sold', taxed),
    })
    .reported('given', { price }, ({ notes }, _outcome, values) => void notes.insert({ text: `${values.price}` }))
    .queries({ notes: ({ notes }) => notes.all().map(({ text }) => text) });
  const sales = feature('linearizable', { notes: parts.notes })
    .on(camp, 'sold', ({ notes }, values) => void notes.insert({ text: `${values.price}` }))
    .queries({ notes: ({ notes }) => notes.all().map(({ text }) => text) });
  const homes = new LinkedHomes(world({ shop, camp, sales }, OPTIONS), 1);
  homes.enter(1);
  return homes;
}

/** Makes the three calls. Returns the request's answer, the reported price, and the event's price. */
function trade(homes: LinkedHomes, meanwhile: () => void = () => {}) {
  const [asked] = ['asks', 'orders', 'sends'].map((name) => homes.ask(1, `camp.${name}`, null, homes.region));
  meanwhile();
  homes.pass(1_000);
  const { value, reason } = asked?.() ?? {};
  return [value ?? reason, homes.region.query(1, 'camp.notes').value, homes.hub.query(1, 'sales.notes').value];
}

test('requests, reports and events round what a rule has computed', () => {
  assert.deepEqual(trade(campWith(two)), [22.99, ['22.99'], ['22.99']]);
});

test('a publish rounds no request, report or event that is under way', () => {
  const published = (before: typeof two, after: typeof two) => {
    const [homes, next] = [campWith(before), campWith(after)];
    return trade(homes, () => {
      const regional = next.region.features.filter(({ name }) => name !== ROUTES);
      assert.equal(homes.hub.publish(next.hub.features, 'b') ?? homes.region.publish(regional, 'b'), undefined);
    });
  };
  assert.deepEqual(published(two, three), [22.99, ['22.99'], ['22.99']]);
  assert.deepEqual(published(three, two), ['invalid-input', [], []]);
});

test("a saga's step can't name a command with a decimal, which would read 15 as 0.15", () => {
  const step = { name: 'bank.pay', args: object({ price: integer(0, 99) }), value: nothing };
  const sagas = [saga('buy', 1, nothing).step('pay', step, () => ({ price: 15 }))];
  const start = (pay: Loose) => {
    const bank = feature('linearizable', {}).commandsBy('service', { pay });
    refuseUnsound(world({ bank }, OPTIONS, sagaFeature({ name: 'shop', version: 1, sagas })));
  };
  start(takes({ price: t.int }, () => null));
  for (const pay of [takes({ price: two }, () => null), call({ takes: { price: t.int }, returns: two }, () => 1)])
    assert.throws(() => start(pay), /names "bank.pay", which has a t.decimal/);
});
