// The audit log names the timer, the event or the order behind each move that no call made.
import assert from 'node:assert/strict';
import test, { type TestContext } from 'node:test';
import { feature, holdings, reject, t, table, world } from 'bluemarble';
import { simulate } from 'bluemarble/test';
import { goldRowsOf } from '../../src/adapters/archive/daily-rows.ts';
import { type GroupAuditLine, storyOf, withoutShardTransfers } from '../../src/host/audit/audit-lines.ts';
import { textOf } from '../../src/host/staff/audit.ts';
import { causeOf, describeCause } from '../../src/host/staff/undo/cause.ts';
import { VirtualAuditLogs } from '../../src/sim/cluster/virtual-audit-logs.ts';
import type { AuditLine } from '../../src/wire/staff/audit-log.ts';
import { openShop } from '../support/open-shop.ts';

/** Returns a function that reads a player's history, without the goods of a new player. */
function histories(context: TestContext): (player: number) => readonly GroupAuditLine[] {
  const lines: GroupAuditLine[] = [];
  const open = (group: string) => (line: AuditLine) => void lines.push({ group, ...line });
  context.mock.method(VirtualAuditLogs.prototype, 'open', open);
  return (id) =>
    withoutShardTransfers(storyOf({ kind: 'player', id }, lines)).filter(({ call }) => call !== 'holdings.open');
}

for (const shards of [1, 3]) {
  test(`a history names the order of a delivery, a refund and a chargeback, with ${shards} shards`, async (context) => {
    const historyOf = histories(context);
    const { game, ann, buy, news } = await openShop({ shards });
    const [purse, gems] = [await buy(ann, 'purse'), await buy(ann, 'gems')];
    await news(purse.receipt, { state: 'refunded' });
    await ann.game.spend({ gems: 50 }).orThrow();
    await news(gems.receipt, { state: 'disputed' });
    await ann.game.find({ kind: 'gems', count: 50 }).orThrow();
    await game.pass('10 min');
    const story = historyOf(ann.session.player).filter(({ call }) => !call.startsWith('game.'));
    assert.deepEqual(
      story.map((line) => textOf(line).split(/ {2}|: /)[2]),
      [
        `purchases.delivery (order ${purse.order})`,
        `purchases.delivery (order ${gems.order})`,
        `purchases.refund (order ${purse.order})`,
        `purchases.chargeback (order ${gems.order})`,
        'purchases.debt',
      ],
    );
    assert.partialDeepStrictEqual(goldRowsOf(story).rules, [
      { call: 'purchases.delivery', made: 100 },
      { call: 'purchases.refund', destroyed: 100 },
    ]);
  });

  test(`each timer of an entry has its own gold, and one that rejects has none, with ${shards} shards`, async (context) => {
    const historyOf = histories(context);
    const plots = table({ player: t.player.key, rotsAt: t.time, ripeAt: t.time, paidAt: t.time });
    const farm = feature('linearizable', { holdings, plots })
      .commands({
        sow: ({ plots: all, player, now }) =>
          void all.put({ player, rotsAt: now + 1_000, ripeAt: now + 1_000, paidAt: now + 1_000 }),
      })
      .at('plots.rotsAt', ({ holdings: goods }, { player }) => (goods.earn(player, 1), reject('not-yet')))
      .at('plots.ripeAt', ({ holdings: goods }, { player }) => void goods.earn(player, 7))
      .at('plots.paidAt', ({ holdings: goods }, { player }) => void goods.earn(player, 9));
    const game = await simulate(world({ farm }), { shards });
    const ann = await game.player('ann');
    await ann.farm.sow().orThrow();
    await game.pass('10 s');
    assert.deepEqual(
      goldRowsOf(historyOf(ann.session.player))
        .rules.map(({ call, made }) => `${call} ${made}`)
        .toSorted(),
      ['farm.plots.paidAt 9', 'farm.plots.ripeAt 7'],
    );
  });
}

test("an undo takes a timer's name as its cause", () => {
  const cause = causeOf({ call: 'farm.plots.ripeAt', from: '2h ago', rightful: 0, once: false }, 86_400_000);
  assert.match(typeof cause === 'string' ? cause : describeCause(cause), /^farm\.plots\.ripeAt from/);
});
