// Shows that work which reaches a limit ends by itself, and stops no shard.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { event, feature, holdings, t, table, takes, world } from '../../../src/index.ts';
import { SKIPPED_EVENTS_MAX } from '../../../src/wire/events/skipped-events.ts';
import { CHANGES_MAX } from '../../../src/world/tables/undo-log.ts';
import { reasonOf } from '../../support/asked-group.ts';
import { LinkedHomes, type Loose } from '../../support/linked-homes.ts';

const some = { to: t.player, count: t.int };
const fieldParts = feature('regional', { counted: event(some), broke: event(some) });
function census({ holdings: goods }: Loose, { to, count }: Loose) {
  for (let player = to; player < to + count; player++) goods.has(player);
}
const bank = feature('linearizable', { holdings })
  .commands({
    census: takes(some, census),
    drip: takes(some, ({ holdings: goods, player }, { to, count }) => {
      for (let left = goods.has(player) ? count : 0; left > 0; left--) goods.earn(to, 1);
    }),
  })
  .on(fieldParts, 'counted', census)
  .on(fieldParts, 'broke', ({ holdings: goods }, { to }) => assert.fail(`a bug meets ${goods.has(to)}`));
const field = fieldParts.commands({
  count: takes(some, ({ send }, args) => send('counted', args)),
  break: takes(some, ({ send }, args) => send('broke', args)),
});
const game = world({ bank, field }, { stock: [] });
const FIRST_ABSENT = 10;

/** Player 1 lives in the second shard, 2 in the third, and 3 in the hub. The hub also lists `absent` further players. */
function entered(absent = 0) {
  const homes = new LinkedHomes(game);
  for (const player of [1, 2, 3]) homes.enter(player);
  for (let at = 0; at < absent; at++) {
    homes.hub.stateOf('shards').livesIn(FIRST_ABSENT + at, homes.shards[2].number);
    homes.hub.stateOf('holdings').undoLog.commit();
  }
  return homes;
}

const assertHubLends = (homes: LinkedHomes) =>
  assert.equal(reasonOf(homes.play(1, 'bank.drip', { to: 3, count: 1 })), 'done');

test('a visit that leaves its entry no room to return the slot runs in the hub', () => {
  const homes = entered();
  const count = Math.floor(CHANGES_MAX / 3) - 1;
  assert.equal(reasonOf(homes.play(1, 'bank.drip', { to: 2, count })), 'done');
  assert.deepEqual([homes.goodsOf(2).gold, homes.faults], [count, []]);
});

test('a failed event waits while the list of skipped events is full, and the hub goes on', () => {
  const homes = entered();
  const { skipped } = homes.hub.stateOf('events');
  while (skipped.size < SKIPPED_EVENTS_MAX) skipped.keep({ event: 'old', origin: 1, body: new Uint8Array(1) });
  homes.play(1, 'field.break', { to: 1, count: 0 }, homes.region);
  assertHubLends(homes);
  assert.equal(homes.hub.query(0, '$homes.standing').value.late, 1);
  skipped.drop('old');
  homes.pass(30_000);
  assert.equal(homes.hub.query(0, '$homes.standing').value.waiting, 0);
  assert.ok(skipped.counts().some((each: Loose) => each.event === 'field.broke'));
});

test('a rule that needs 100,000 players of other shards is refused, or kept as a skipped event', () => {
  const homes = entered(CHANGES_MAX);
  const all = { to: FIRST_ABSENT, count: CHANGES_MAX };
  assert.equal(reasonOf(homes.play(1, 'bank.census', all)), 'across-shards');
  homes.play(1, 'field.count', all, homes.region);
  assert.equal(homes.hub.stateOf('events').skipped.size, 1);
  assert.match(String(homes.faults[0]?.cause), /players of other shards/u);
  assertHubLends(homes);
});

test('the hub takes a batch of events that together name over 100,000 absent players', () => {
  const homes = entered(2_000);
  homes.stopped.add(homes.shards[2]);
  for (let sent = 0; sent < 60; sent++) homes.ask(1, 'field.count', { to: FIRST_ABSENT, count: 2_000 }, homes.region);
  homes.settle();
  assert.deepEqual([homes.hub.query(0, '$homes.standing').value.waiting, homes.faults], [60, []]);
});

test('the hub goes on if a publish removes the rule of a ported timer that waits', () => {
  const plain = feature('linearizable', { holdings, debts: table({ to: t.player.key, at: t.time }) })
    .savedAs(1, { debts: { name: 'debts' } })
    .commands({ owe: ({ debts, now }) => void debts.insert({ to: 1, at: now + 500 }) });
  const timed = plain.at('debts.at', ({ holdings: goods, debts }, { to }) => void (goods.has(to) && debts.delete(to)));
  const homes = new LinkedHomes(world({ loans: timed }, { stock: [] }));
  for (const player of [1, 3]) homes.enter(player);
  homes.play(3, 'loans.owe');
  homes.stopped.add(homes.shards[1]);
  homes.pass(1_000);
  assert.equal(homes.publish(world({ loans: plain }, { stock: [] }), 'next'), undefined);
  homes.stopped.clear();
  homes.pass(1_000);
  assert.deepEqual([homes.hub.query(0, '$homes.standing').value.waiting, homes.faults], [0, []]);
});

test('a timer that waits for a shard runs at its return, though a publish has renamed its column', () => {
  const loans = (column: string, time: typeof t.time) =>
    world(
      {
        loans: feature('linearizable', { holdings, debts: table({ to: t.player.key, [column]: time }) })
          .commands({ owe: ({ debts, now }: Loose) => void debts.insert({ to: 1, [column]: now + 500 }) })
          .at(`debts.${column}` as never, ({ holdings: goods }) => void goods.earn(1, 7)),
      },
      { stock: [] },
    );
  const homes = new LinkedHomes(loans('at', t.time));
  for (const player of [1, 3]) homes.enter(player);
  const { gold } = homes.goodsOf(1);
  homes.play(3, 'loans.owe');
  homes.stopped.add(homes.shards[1]);
  homes.pass(1_000);
  assert.equal(homes.publish(loans('dueAt', t.time.was('at')), 'next'), undefined);
  homes.stopped.clear();
  for (const ms of [1_000, 30_000]) {
    homes.pass(ms);
    assert.deepEqual([homes.goodsOf(1).gold, homes.faults], [gold + 7, []]);
  }
});
