// Before 0.3.0, a rule could free an item that a stock offer had locked. The log must still load its own state.
import assert from 'node:assert/strict';
import test from 'node:test';
import { feature, holdings, t, takes } from 'bluemarble';
import type { Feature } from '../../src/world/core/feature.ts';
import { holdings as stockHoldings } from '../../src/system/holdings.ts';
import { trade } from '../../src/system/trade.ts';
import { AskedGroup, reasonOf } from '../support/asked-group.ts';
import { withoutLockChecks } from '../support/kept-code.ts';

test("a log restarts after a studio's rule has freed an item of an open offer", () => {
  const pawn = feature('linearizable', { holdings }).commands({
    redeem: takes({ items: t.items(5) }, ({ holdings: goods, player }, stake) => goods.free(player, stake)),
  });
  const log = new AskedGroup([stockHoldings as Feature, trade as Feature, withoutLockChecks('pawn', pawn)]);
  for (const player of [1, 2]) log.ask(player, 'holdings.open');
  const offer = { to: 2, give: { gold: 0, items: [1] }, want: { gold: 5, items: [] } };
  assert.equal(reasonOf(log.ask(1, 'trade.offer', offer)), 'done');
  assert.equal(reasonOf(log.ask(1, 'pawn.redeem', { items: [1] })), 'done');
  const saved = log.machine.snapshot();
  log.restart();
  assert.deepEqual(log.machine.snapshot(), saved);
});
