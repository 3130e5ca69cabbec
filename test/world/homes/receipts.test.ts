// A restored region sends its events a second time, and another realm's player may be paid twice.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { RECEIPTS_MAX } from '../../../src/world/homes/receipts.ts';
import { alone, LinkedFarm } from '../../support/farm-world.ts';
import { accept, closeDoubts, doubtsOf, losesSite, namedIn } from '../../support/lost-shards.ts';

/** The region sends to the second shard, which shares its site. Player 4 lives there, 2 in the third, and 3 in the hub. */
function realms() {
  const farm = new LinkedFarm();
  farm.teachRoutes([farm.shards[1]]);
  for (const player of [2, 3, 4, 5]) farm.hire(player);
  farm.spreadOverRealms().pass(2_000);
  const dig = (player: number) => farm.play(4, 'field.dig', alone(player), farm.region);
  return { farm, dig, site: [farm.region, farm.shards[1]] };
}

for (const [where, player] of [
  ['another home', 2],
  ['the hub', 3],
] as const) {
  test(`an event of a realm's lost seconds names the player in ${where} that it has paid`, () => {
    const { farm, dig, site } = realms();
    dig(5);
    farm.pass(2_000);
    accept(
      farm,
      losesSite(farm, site, () => [dig(player), dig(4)]),
    );
    farm.settle();
    assert.deepEqual(namedIn(farm), [player]);
    assert.partialDeepStrictEqual(farm.shards.flatMap(doubtsOf), [
      { what: 'a run of farm on field.dug may count twice' },
    ]);
  });
}

test('a realm names the traveller whose events another realm has taken, and then lost', () => {
  const { farm, dig } = realms();
  accept(
    farm,
    losesSite(farm, [farm.shards[2]], () => [farm.ask(4, 'field.dig', alone(2), farm.region), dig(2), dig(3), dig(4)]),
  );
  farm.settle();
  assert.deepEqual(namedIn(farm), [2]);
  assert.partialDeepStrictEqual(farm.shards.flatMap(doubtsOf), [{ what: '2 runs of farm on field.dug may be lost' }]);
});

test('no timer passes goods on from a named player before their hold', () => {
  const { farm, dig, site } = realms();
  farm.play(3, 'farm.sow', { ...alone(3), other: 2, inMs: 3_000 });
  accept(
    farm,
    losesSite(farm, site, () => dig(3)),
  );
  farm.pass(5_000);
  assert.equal(farm.told('farm.worked').length, 1);
  closeDoubts(farm);
  farm.pass(2_000);
  assert.equal(farm.told('farm.worked').length, 2);
});

test('an event after the restore names nobody, and neither does a later loss of another site', () => {
  const { farm, dig, site } = realms();
  const first = losesSite(farm, site, () => {});
  accept(farm, first);
  farm.pass(1_000);
  dig(3);
  const second = losesSite(farm, [farm.shards[2]], () => {});
  accept(farm, { ...second, lostTimes: [...first.lostTimes, ...second.lostTimes] });
  farm.pass(1_000);
  assert.deepEqual([namedIn(farm), farm.told('farm.worked').length], [[], 1]);
});

test('an event of the lost seconds that waits beyond the restore names its player when it runs', () => {
  const { farm, site } = realms();
  const [, , third] = farm.shards;
  const deed = { ...alone(3), other: 2 };
  farm.stopped.add(third);
  accept(
    farm,
    losesSite(farm, site, () => [farm.play(4, 'field.dig', deed, farm.region), farm.pass(1_000)]),
  );
  farm.pass(15_000);
  assert.deepEqual(namedIn(farm), []);
  farm.stopped.clear();
  farm.pass(2_000);
  assert.partialDeepStrictEqual(namedIn(farm), [3]);
});

test('a shard accepts the loss of many busy zones, and counts the receipts that one entry has no room for', () => {
  const { farm, site } = realms();
  const { receipts, undoLog } = farm.hub.stateOf('$homes');
  const loss = losesSite(farm, site, () => {});
  for (let origin = 900; origin < 913; origin++) {
    loss.lostTimes[0]?.logs.push(origin);
    for (let at = 1; at < RECEIPTS_MAX; at++)
      receipts.insert({
        place: `${origin} ${at}`,
        log: origin,
        atMs: loss.atMs,
        isSent: false,
        rule: `rule${origin}`,
        players: [at],
      });
    undoLog.commit();
  }
  accept(farm, loss);
  assert.deepEqual(farm.faults, []);
  assert.equal(doubtsOf(farm.hub).length + farm.hub.query(0, '$homes.audit').value.unnamed, 13 * (RECEIPTS_MAX - 1));
});

test('a shard keeps a limited number of receipts, and counts a loss that goes beyond them', () => {
  const { farm, dig, site } = realms();
  const { receipts, undoLog } = farm.hub.stateOf('$homes');
  const loss = losesSite(farm, site, () => {
    dig(3);
    const [first] = receipts;
    for (let more = 1; more < RECEIPTS_MAX; more++) receipts.insert({ ...first, place: `${first.place} ${more}` });
    undoLog.commit();
    dig(3);
  });
  assert.equal(receipts.size, RECEIPTS_MAX);
  accept(farm, loss);
  assert.equal(farm.hub.query(0, '$homes.audit').value.unnamed, 1);
});
