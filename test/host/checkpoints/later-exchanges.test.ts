// A restore keeps the rows that other logs rely on, and names whatever it can't keep.
import assert from 'node:assert/strict';
import test, { type TestContext } from 'node:test';
import { event, feature, reject, t, table, takes, world } from 'bluemarble';
import { crafting, freight, spoils, stash, wilds } from '../../../src/presets/stock.ts';
import type { HoldingsView } from '../../../src/wire/calls/calls.ts';
import { serviceCommand } from '../../../src/wire/calls/command.ts';
import { idIn } from '../../../src/wire/economy/journeys.ts';
import { reportVisits } from '../../../src/wire/accounts/region-visits.ts';
import { command, type Feature } from '../../../src/world/core/feature.ts';
import { done } from '../../../src/base/errors.ts';
import { ruleUnderWay } from '../../../src/base/rule-guard.ts';
import { shape } from '../../../src/wire/calls/call-shape.ts';
import { nothing } from '../../../src/wire/schema.ts';
import { thingLeft } from '../../../src/demo/wilds-events.ts';
import { encodeEvent } from '../../../src/wire/events/events.ts';
import { ECONOMY, EU, StoredWorld } from '../../support/stored-world.ts';
import { restorerOf } from '../../support/restored-region.ts';

const ANN = 7;
const STOCK = [crafting, freight, spoils, stash, wilds];
const OPTIONS = { stock: STOCK, newPlayers: { gold: 0, items: ['rope'] } };
/** A replay meets what this does, and the first run didn't. */
let onWave = (): void => {};

/** Gold lies in piles on the ground, or in the purse of the economy. `more` adds a column, as a publish would. */
function worldWith(more = {}) {
  const bag = feature('linearizable', {
    purse: table({ player: t.player.key, gold: t.counter }),
    dropped: event({ gold: t.int }),
  })
    .commands({ drop: ({ send }) => send('dropped', { gold: 100 }) })
    .requests({ loot: takes({ gold: t.int }, ({ purse, player }, { gold }) => void purse.add(player, { gold })) })
    .queries({ gold: ({ purse, player }) => purse.get(player)?.gold ?? 0 });
  const field = feature('regional', {
    piles: table({ id: t.id, gold: t.int, ...more }),
    mines: table({ name: t.text(8).unique, id: t.id, paysAt: t.time }),
    mined: event({ gold: t.int }),
  })
    .commands({
      wave: () => onWave(),
      lay: takes({ gold: t.int }, ({ piles }, { gold }) => piles.insert({ gold }).id),
      heap: takes({ from: t.int, to: t.int }, ({ piles }, { from, to }) => {
        piles.update(to, { gold: (piles.get(from)?.gold ?? 0) + (piles.get(to)?.gold ?? 0) });
        piles.delete(from);
      }),
      pick: takes({ id: t.int }, ({ piles, ask }, { id }) => {
        const pile = piles.get(id);
        return pile && piles.delete(id) ? ask(bag, 'loot', { gold: pile.gold }) : reject('gone');
      }),
      dig: takes(
        { name: t.text(8), inMs: t.int },
        ({ mines, now }, { name, inMs }) => mines.insert({ name, paysAt: now + inMs }).id,
      ),
      close: takes({ id: t.int }, ({ mines }, { id }) => void mines.delete(id)),
    })
    .queries({
      all: ({ piles }) => piles.all().map(({ gold }) => gold),
      names: ({ mines }) => mines.all().map(({ name }) => name),
    })
    .at('mines.paysAt', ({ send }) => send('mined', { gold: 1 }))
    .on(bag, 'dropped', ({ piles }, { gold }) => void piles.insert({ gold }));
  const bank = feature('linearizable', { paid: table({ id: t.id }) })
    .queries({ count: ({ paid }) => paid.count })
    .on(field, 'mined', ({ paid }) => void paid.insert({}));
  return world({ bag, field, bank }, OPTIONS);
}

function begin(context: TestContext, file: readonly Feature[] = worldWith()) {
  const game = new StoredWorld(file);
  const region = game.log(EU);
  const valueOf = (answer: object): unknown => ('value' in answer ? answer.value : assert.fail(JSON.stringify(answer)));
  const act = (call: string, args: unknown = null): unknown => valueOf(region.ask(ANN, `field.${call}`, args));
  const exchange = (): void => {
    game.links.send(EU, ECONOMY);
    game.links.send(ECONOMY, EU);
  };
  const gold = () => ({
    piles: valueOf(region.query(ANN, 'field.all')),
    purse: valueOf(game.log(ECONOMY).query(ANN, 'bag.gold')),
  });
  const payments = (): unknown => valueOf(game.log(ECONOMY).query(ANN, 'bank.count'));
  act('wave');
  const restoreTo = restorerOf(context, game);
  return { game, region, act, exchange, gold, payments, restoreTo, before: region.index };
}

for (const acceptLoss of [false, true]) {
  test(`gold that has left or come exists once after a restore${acceptLoss ? ' that accepts a loss' : ''}`, async (context) => {
    for (const hops of [0, 1, 2]) {
      const { game, region, act, exchange, gold, restoreTo } = begin(context);
      const [one, two] = [1, 2, 4].map((each) => act('lay', { gold: each }));
      const before = region.index;
      act('lay', { gold: 8 });
      act('heap', { from: one, to: two });
      region.ask(ANN, 'field.pick', { id: two });
      game.log(ECONOMY).ask(ANN, 'bag.drop');
      // The sender doesn't learn that its events have arrived, and sends them again.
      if (hops > 0) game.links.deliver(game.links.pending(EU, ECONOMY) ?? assert.fail());
      if (hops > 1) game.links.deliver(game.links.pending(ECONOMY, EU) ?? assert.fail());
      const { kept, risks } = await restoreTo(before, { acceptLoss });
      exchange();
      assert.deepEqual(gold(), { piles: [4, 100], purse: 3 });
      assert.deepEqual([kept['field.piles'], risks], [hops > 1 ? 3 : 2, []]);
    }
  });
}

test('a restore gives out no row number again, and answers a repeated command as before', async (context) => {
  const { game, region, act, exchange, gold, restoreTo, before } = begin(context);
  game.log(ECONOMY).ask(ANN, 'bag.drop');
  exchange();
  const lay = region.command(ANN, 'field.lay', { gold: 1 });
  const reply = region.apply(lay);
  await restoreTo(before);
  assert.deepEqual(region.apply(lay), reply);
  assert.equal(act('lay', { gold: 2 }), idIn({ number: EU, name: 'eu', regionNamed: () => EU }, 3));
  assert.deepEqual(gold().piles, [100, 2]);
});

test('a timer that has sent gold stays done, and a later one still runs', async (context) => {
  const { region, act, exchange, payments, restoreTo } = begin(context);
  for (const inMs of [10, 20, 1_000]) act('dig', { name: `${inMs}`, inMs });
  const before = region.index;
  const wait = (ms: number): void => {
    region.timeMs += ms;
    act('wave');
    exchange();
  };
  for (const ms of [10, 10]) wait(ms);
  await restoreTo(before);
  wait(10);
  assert.equal(payments(), 2);
  wait(1_000);
  assert.equal(payments(), 3);
});

test("a row that stays doesn't meet the former owner of its unique value", async (context) => {
  const { region, act, restoreTo } = begin(context);
  const id = act('dig', { name: 'deep', inMs: 1_000 });
  const before = region.index;
  act('close', { id });
  act('dig', { name: 'deep', inMs: 1 });
  act('dig', { name: 'flat', inMs: 1_000 });
  region.timeMs += 1;
  act('wave');
  assert.deepEqual((await restoreTo(before)).risks, []);
  assert.deepEqual(Object.values(region.query(ANN, 'field.names')).at(-1), ['deep']);
});

test('rows stay across a publish that changes their table', async (context) => {
  const { game, region, act, exchange, gold, restoreTo } = begin(context);
  const id = act('lay', { gold: 1 });
  const before = region.index;
  region.ask(ANN, 'field.pick', { id });
  assert.deepEqual(game.publish(worldWith({ shine: t.int.default(3) })), []);
  game.restart();
  act('lay', { gold: 8 });
  game.log(ECONOMY).ask(ANN, 'bag.drop');
  exchange();
  assert.deepEqual((await restoreTo(before, {})).risks, []);
  assert.deepEqual(gold(), { piles: [100], purse: 1 });
});

test('without an exchange all rows go back, and visits count as none', async (context) => {
  const { region, act, gold, restoreTo, before } = begin(context);
  act('lay', { gold: 1 });
  region.apply(serviceCommand(reportVisits, [{ player: ANN, isHere: true }]));
  const { kept, risks } = await restoreTo(before);
  assert.deepEqual([kept, risks, gold().piles], [{}, [], []]);
});

test('missing and skipped entries are named, and need consent', async (context) => {
  const { region, act, gold, restoreTo, before } = begin(context);
  for (const each of [1, 2]) act('lay', { gold: each });
  const range = `entries ${before + 1} to ${region.index}`;
  const missing = await restoreTo(before, { keptUpTo: before });
  assert.deepEqual([missing.isRefused, missing.named], [true, `The copies that the restore reads lack ${range}.`]);
  assert.equal((await restoreTo(before, { skipReplay: true })).isRefused, true);
  const skipped = await restoreTo(before, { skipReplay: true, acceptLoss: true });
  assert.deepEqual([skipped.named, gold().piles], [`--skip-replay leaves ${range} unread.`, []]);
});

test('an entry that hangs is named, and the entries before it still count', async (context) => {
  const { region, act, exchange, gold, restoreTo } = begin(context);
  const id = act('lay', { gold: 1 });
  const before = region.index;
  region.ask(ANN, 'field.pick', { id });
  exchange();
  act('wave');
  const hung = region.index;
  context.after(() => void (onWave = () => {}));
  let waves = 0;
  // Each machine first replays the wave of `begin`.
  onWave = () => void (++waves === 3 && Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0));
  const { named } = await restoreTo(before, { acceptLoss: true, entryMsMax: 2_000 });
  assert.equal(named, `The restore can't read entry ${hung}, because the replay hangs.`);
  assert.deepEqual([gold(), ruleUnderWay()], [{ piles: [], purse: 1 }, '']);
});

test('a hand-written feature that has changed beside an exchange is named', async (context) => {
  const tally: Feature<{ count: number }> = {
    name: 'tally',
    promise: 'regional',
    version: 1,
    needs: [],
    events: [],
    commands: {
      add: command(
        'player',
        shape(nothing, nothing, []),
        (state: { count: number }) => ((state.count += 1), done(null)),
      ),
    },
    queries: {},
    create: () => ({ count: 0 }),
    advance() {},
    save: ({ count }, writer) => void writer.varint(count),
    *load(reader) {
      return { count: reader.varint() };
    },
  };
  const { game, region, exchange, restoreTo, before } = begin(context, [...worldWith(), tally]);
  region.ask(ANN, 'tally.add');
  game.log(ECONOMY).ask(ANN, 'bag.drop');
  exchange();
  const { isRefused, named } = await restoreTo(before);
  assert.deepEqual(
    [isRefused, named],
    [true, '"tally" isn\'t written with `feature()`, so its whole state goes back.'],
  );
});

test('events of stock features are named, and a stash keeps what has arrived', async (context) => {
  const { game, region, restoreTo, before } = begin(context);
  const { value } = game.log(ECONOMY).ask(ANN, 'holdings.open') as { readonly value: HoldingsView };
  game.log(ECONOMY).ask(ANN, 'freight.store', { item: value.items[0]?.id, region: 'eu' });
  game.links.send(ECONOMY, EU);
  const { stockEvents, kept } = await restoreTo(before, { acceptLoss: true });
  assert.deepEqual([stockEvents, kept], [{ 'stash.arrives': 1 }, { stashes: 1 }]);
  assert.match(JSON.stringify(region.query(ANN, 'stash.mine')), /rope/);
});

test('a rare job outlives a restore and makes one item, wherever its event was', async (context) => {
  for (const isDelivered of [true, false]) {
    const { game, region, exchange, restoreTo, before } = begin(context);
    const { value } = game.log(ECONOMY).ask(ANN, 'holdings.open') as { readonly value: HoldingsView };
    const act = (call: string, args: object): number => {
      region.timeMs += 10_000;
      assert.equal(region.ask(ANN, `crafting.${call}`, args).kind, 'done');
      return region.index;
    };
    for (const material of ['wood', 'fibre']) act('gather', { material });
    for (const recipe of ['plank', 'plank', 'cord']) act('collect', { job: act('start', { recipe, item: null }) });
    const job = act('start', { recipe: 'rope-ladder', item: value.items[0]?.id });
    if (isDelivered) exchange();
    await restoreTo(before);
    exchange();
    act('collect', { job });
    exchange();
    assert.deepEqual(JSON.stringify(game.log(ECONOMY).query(ANN, 'holdings.mine')).match(/rope[-\w]*/g), [
      'rope-ladder',
    ]);
  }
});

test("a find that was picked can't be picked again after a restore, and its neighbour can", async (context) => {
  const { region, restoreTo } = begin(context);
  const place = { lat: 480_000_000, lon: 110_000_000 };
  region.serve('wilds.grow', { finds: ['herb', 'wood'].map((kind) => ({ kind, place })), beasts: [] });
  const grown = region.index;
  const pick = (counter: number) => {
    const find = idIn({ number: EU, name: 'eu', regionNamed: () => EU }, counter);
    const answer = region.ask(ANN, 'wilds.pick', { find }, place);
    return answer.kind === 'rejected' ? answer.reason : answer.kind;
  };
  assert.equal(pick(1), 'done');
  await restoreTo(grown);
  assert.deepEqual([pick(1), pick(2)], ['gone', 'done']);
});

test('a find that the economy has returned since stays on the ground, once', async (context) => {
  const { game, region, restoreTo, before } = begin(context);
  const place = { lat: 480_000_000, lon: 110_000_000 };
  const events = [{ number: 1, body: encodeEvent(thingLeft, { kind: 'herb', ...place }) }];
  const deliver = () => game.links.deliver({ origin: ECONOMY, to: EU, events });
  deliver();
  await restoreTo(before);
  const pick = (counter: number): string => {
    const find = idIn({ number: EU, name: 'eu', regionNamed: () => EU }, counter);
    return region.ask(ANN, 'wilds.pick', { find }, place).kind;
  };
  assert.equal(pick(1), 'done');
  deliver();
  assert.deepEqual([pick(1), pick(2)], ['rejected', 'rejected']);
});
