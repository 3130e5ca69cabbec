import assert from 'node:assert/strict';
import { test } from 'node:test';
import { nameOfEvent } from '../../../src/host/checkpoints/later-exchanges.ts';
import { deliverEvents } from '../../../src/wire/events/events.ts';
import { encodeWith } from '../../../src/wire/schema.ts';
import { deliversEarly } from '../../../src/world/changes/early-events.ts';
import { onlyThese } from '../../../src/world/core/feature-versions.ts';
import { alone, LinkedFarm } from '../../support/farm-world.ts';

/** The region guesses the second shard for player 1, who lives in the third. */
function misguided() {
  const farm = new LinkedFarm().teachRoutes();
  farm.hire(1, farm.shards[2]);
  return farm;
}

test('requests, owned events and mirrors work while the hub is away', () => {
  const farm = new LinkedFarm().teachRoutes();
  farm.hire(1);
  farm.stopped.add(farm.hub);
  farm.watch(1);
  assert.equal(farm.play(1, 'field.order', alone(1), farm.region).kind, 'done');
  farm.play(1, 'field.dig', alone(1), farm.region);
  assert.deepEqual([farm.seen(1), farm.told('tally.heard').length], [{ points: 2, wear: 2 }, 0]);
  farm.stopped.clear();
  farm.settle();
  assert.equal(farm.told('tally.heard').length, 1);
});

for (const lesson of ['a request', 'a mirror']) {
  test(`a region that has guessed wrongly learns a player's home from ${lesson}`, () => {
    const farm = misguided();
    if (lesson === 'a mirror') farm.watch(1);
    else farm.ask(1, 'field.order', alone(1), farm.region);
    farm.settle();
    farm.stopped.add(farm.hub).add(farm.shards[1]);
    assert.equal(farm.play(1, 'field.order', alone(1), farm.region).kind, 'done');
  });
}

test('a region stops guessing a shard that is away', () => {
  const farm = misguided();
  farm.hire(4);
  farm.stopped.add(farm.shards[1]);
  const waiting = farm.ask(4, 'field.order', alone(4), farm.region);
  farm.pass(10_000);
  assert.equal(farm.play(1, 'field.order', alone(1), farm.region).kind, 'done');
  farm.stopped.clear();
  farm.settle();
  assert.equal(waiting().kind, 'done');
});

test("a region's first routed event doesn't overtake those that it has sent to the hub", () => {
  const farm = new LinkedFarm();
  farm.hire(1);
  farm.stopped.add(farm.hub);
  farm.play(1, 'field.dig', alone(1, 1), farm.region);
  farm.teachRoutes().wait(60_000);
  farm.play(1, 'field.dig', alone(1, 2), farm.region);
  farm.stopped.clear();
  farm.settle();
  assert.deepEqual(
    farm.told('farm.worked').map(({ value }) => value.id),
    [1, 2],
  );
});

test('an event with an owner has the same limit with routes and without', () => {
  for (const farm of [new LinkedFarm(), misguided()]) {
    const sing = (length: number) => farm.play(1, 'field.sing', { song: 'a'.repeat(length) }, farm.region);
    assert.deepEqual([sing(1_900).kind, sing(1_910).reason], ['done', 'faulty-call']);
    assert.match(String(farm.faults[0]?.cause), /an event with an owner may have 1950/);
  }
});

test('a routed event waits for the publish of its handler, and a restore knows it by its own name', () => {
  const farm = misguided();
  farm.ask(1, 'field.dig', alone(1), farm.region);
  const batch = farm.pending(farm.region.number, farm.shards[1].number);
  assert.ok(batch !== undefined);
  assert.deepEqual(
    batch.events.map(({ body }) => nameOfEvent(body)),
    ['field.dug'],
  );
  const [rules, asked] = [
    onlyThese(farm.hub.features),
    { call: 'events.deliver', args: encodeWith(deliverEvents.args, batch) },
  ];
  const waitsFor = (feature: string) =>
    deliversEarly(asked, [rules.founding, rules.founding.filter(({ name }) => name !== feature)], rules);
  assert.deepEqual([waitsFor('farm'), waitsFor('tally')], [true, false]);
});

test('a mirror follows a slot that the hub keeps, and a region can subscribe meanwhile', () => {
  const farm = misguided();
  farm.hub.serve('$homes.gather', { players: [1], forMs: 60_000 });
  farm.settle();
  farm.watch(1);
  farm.settle();
  farm.play(1, 'farm.work', alone(1));
  assert.deepEqual([farm.seen(1), farm.holderOf(1).number], [{ points: 1, wear: 1 }, farm.hub.number]);
});

test('an owned timer that needs the hub runs once after an outage, and the others run meanwhile', () => {
  const farm = misguided();
  farm.play(1, 'farm.sow', { ...alone(1, 1), isShared: true, inMs: 5_000 });
  farm.play(1, 'farm.sow', { ...alone(1, 2), inMs: 6_000 });
  const ripe = () => farm.told('farm.worked').map(({ value }) => value.id);
  farm.stopped.add(farm.hub);
  farm.pass(60_000);
  assert.deepEqual(ripe(), [2]);
  farm.stopped.clear();
  farm.pass(60_000);
  assert.deepEqual(ripe(), [2, 1]);
});

test("a region keeps a wrong route while that shard still has to get the player's work", () => {
  const farm = misguided();
  const [{ region }, guessed] = [farm, farm.shards[1]];
  farm.ask(1, 'field.dig', alone(1, 1), region);
  farm.send(region.number, guessed.number);
  farm.stopped.add(region);
  farm.play(1, 'field.dig', alone(1, 2), region);
  farm.send(guessed.number, region.number);
  farm.ask(1, 'field.dig', alone(1, 3), region);
  farm.send(region.number, farm.shards[2].number);
  farm.stopped.clear();
  farm.settle();
  const ids = farm.told('farm.worked').map(({ value }) => value.id);
  assert.deepEqual(ids, [1, 2, 3]);
});
