// Logs and commands keep the limits that the manual's page "Look after players" states.
import assert from 'node:assert/strict';
import test from 'node:test';
import { Command } from 'commander';
import { erasureCommands } from '../../src/cli/erasure-commands.ts';
import { giftCommand } from '../../src/cli/gift-command.ts';
import { guestCommand } from '../../src/cli/guest-command.ts';
import { totalsOf } from '../../src/host/staff/call-totals.ts';
import { shownErasures } from '../../src/host/staff/erasures.ts';
import { seedTopology } from '../../src/services/topology/topology.ts';
import { STORE } from '../../src/wire/calls/levels.ts';
import { blankedRecord, STAFF_CALLS } from '../../src/wire/staff/staff-records.ts';
import { findFeature } from '../../src/presets/registry.ts';
import { RESET_RESTRICTION_MS } from '../../src/system/proofs.ts';
import { SELF_CONFIRM_AFTER_MS } from '../../src/system/staff.ts';
import { HOLDERS_MAX } from '../../src/world/ledger/ledger.ts';
import { AskedGroup, reasonOf } from '../support/asked-group.ts';
import { DAY_MS, IdleWorld, valueIn } from '../support/idle-world.ts';

const HOUR_MS = 3_600_000;
const [SELLER, BIDDER] = [1, 2] as const;

test('an auction that players joined before their holds still ends, and they join no other', () => {
  const names = ['holdings', 'auctions', 'sanctions', 'restrictions'];
  const group = new AskedGroup(names.map((name) => findFeature(name) ?? assert.fail(name)));
  for (const player of [SELLER, BIDDER]) valueIn(group.ask(player, 'holdings.open'));
  const open = (item: number) => group.ask(SELLER, 'auctions.open', { items: [item], gold: 10, forMs: HOUR_MS });
  const { lot } = valueIn(open(1)) as { readonly lot: number };
  valueIn(group.ask(BIDDER, 'auctions.bid', { lot, gold: 25 }));
  const hold = { kind: 'hold', session: 0, call: '', reason: 'we look', atMs: 0, untilMs: null, forgottenAtMs: null };
  valueIn(
    group.serve('sanctions.learn', { list: [SELLER, BIDDER].map((player) => ({ ...hold, player, change: player })) }),
  );
  group.timeMs += HOUR_MS;
  assert.equal(reasonOf(open(2)), 'goods-held');
  const has = (player: number) => {
    const { gold, items } = valueIn(group.query(player, 'holdings.mine')) as { gold: number; items: unknown[] };
    return [gold, items.length];
  };
  assert.deepEqual([...has(SELLER), ...has(BIDDER)], [1_025, 2, 975, 4]);
});

test('the days decide when a guest is idle, unless their game kept no device', () => {
  const world = new IdleWorld();
  const guests = [world.guest(), world.guest({ isKept: false })];
  world.auth.timeMs += 7 * DAY_MS;
  // An entry lets the log forget the device that no game kept.
  world.guest();
  const idleAfter = (days: number) => valueIn(world.auth.query(0, 'idle-guests.among', { guests, days }));
  assert.deepEqual(idleAfter(8), { idle: guests.slice(1), gone: [] });
  assert.deepEqual(idleAfter(7), { idle: guests, gone: [] });
});

test('the numbers that a gift to all goes to still include a removed guest', () => {
  const world = new IdleWorld();
  const guests = [world.guest(), world.guest()];
  world.auth.timeMs += 30 * DAY_MS;
  assert.deepEqual(valueIn(world.auth.serve('idle-guests.remove', { guests, days: 30 })), guests);
  assert.deepEqual(valueIn(world.auth.query(0, 'accounts.ranges', { from: 1 })), [{ first: 1, count: 2 }]);
});

test('an erasure keeps the reason of a call for several players', () => {
  const row = { call: 'shop.grant', why: 'summer contest', shownArgs: '{"gold":5}' };
  const blanked = (players: readonly number[]) => blankedRecord(STAFF_CALLS, { ...row, players }, new Set([1]));
  assert.deepEqual([blanked([1]), blanked([1, 2])], [{ why: '' }, {}]);
});

test('a lone person waits an hour, a reset binds goods for a day, and a shard has room for 4,000,000', () => {
  // The tests of these rules take their numbers from the same constants.
  assert.deepEqual([SELF_CONFIRM_AFTER_MS, RESET_RESTRICTION_MS, HOLDERS_MAX], [HOUR_MS, DAY_MS, 4_000_000]);
});

test('by default a gift lasts 30 days, an erasure waits 3, and a removed guest was away for 30', () => {
  const program = new Command();
  for (const add of [giftCommand, erasureCommands, guestCommand]) add(program);
  const defaults = (name: string) => program.commands.find((command) => command.name() === name)?.opts() ?? {};
  assert.deepEqual([defaults('gift')['days'], defaults('erase')['in'], defaults('remove-guests')['days']], [30, 3, 30]);
});

test("`erasures` names the logs, and then the nodes, that haven't finished", () => {
  const topology = seedTopology({ world: 'seed' });
  const erasures = [{ player: 1, askedAtMs: 0, dueAtMs: DAY_MS, by: 'mara', number: 1 }];
  const logs = [...topology.groups, ...topology.regions, { number: STORE }].map(({ number }) => ({
    log: number,
    upTo: 1,
    atMs: DAY_MS,
  }));
  const shown = (finished: typeof logs, oldestMs: number) =>
    shownErasures({ erasures, logs: finished }, { topology }, new Map([['eu', oldestMs]]), []).map(
      ({ state, left }) => [state, ...left],
    );
  assert.deepEqual(shown(logs.slice(1), 0), [['erasing', topology.groups[0]?.name]]);
  assert.deepEqual(shown(logs, DAY_MS), [['in old files', 'eu']]);
  assert.deepEqual(shown(logs, 2 * DAY_MS), [['done']]);
});

test("the totals of a studio's call also count `item`, `players` and `to`", async () => {
  const args = { gold: 5, items: 2, item: 'crown', player: 1, players: [1, 2], to: 3 };
  assert.deepEqual(await totalsOf('shop.grant', args, () => assert.fail()), { gold: 5, items: 3, players: 3 });
});
