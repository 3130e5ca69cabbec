// Gold between players and guilds, which live in two logs.
import assert from 'node:assert/strict';
import test from 'node:test';
import { Random } from '../../src/base/random.ts';
import type { Audit, HoldingsView } from '../../src/wire/calls/calls.ts';
import type { Guild, Treasury } from '../../src/stock/guilds.ts';
import { FIRST_GOLD } from '../../src/system/holdings.ts';
import { type Answer, reasonOf } from '../support/asked-group.ts';
import { ECONOMY, GUILD, LinkedLogs } from '../support/linked-logs.ts';

/** Player 1 leads, 2 is a member; both have holdings. */
function staffed(): LinkedLogs {
  const logs = new LinkedLogs();
  const { guild } = valueOf<Guild>(logs.guild.ask(1, 'guilds.found', { name: 'Wolves' }));
  for (const player of [1, 2, 3]) logs.economy.ask(player, 'holdings.open');
  logs.guild.ask(1, 'guilds.invite', { player: 2 });
  logs.guild.ask(2, 'guilds.accept', { guild });
  return logs;
}

function valueOf<Value>(answer: Answer): Value {
  assert.equal(answer.kind, 'done', reasonOf(answer));
  return (answer as { readonly value: Value }).value;
}

function move(logs: LinkedLogs, player: number, call: 'deposit' | 'withdraw', gold: number): string {
  return reasonOf(logs.guild.ask(player, `guilds.${call}`, { gold }));
}

const goldOf = (logs: LinkedLogs, player: number): number =>
  valueOf<HoldingsView>(logs.economy.query(player, 'holdings.mine')).gold;
const treasuryOf = (logs: LinkedLogs): Treasury => valueOf(logs.guild.query(1, 'guilds.treasury'));

/** All gold that ever was is in holdings or locked, and what is locked is that of guilds, here or on its way. */
function mustBalance({ economy, guild }: LinkedLogs, players: number, isSettled: boolean): void {
  const books = valueOf<Audit>(economy.query(0, 'holdings.audit'));
  assert.equal(books.players, players);
  assert.equal(books.goldMinted, players * FIRST_GOLD);
  assert.equal(books.goldHeld + books.goldLocked, books.goldMinted);
  const { gold, arriving, leaving } = valueOf<Treasury>(guild.query(0, 'guilds.audit'));
  assert.ok(gold <= books.goldLocked && books.goldLocked <= gold + arriving + leaving);
  if (isSettled) assert.deepEqual([gold, arriving, leaving], [books.goldLocked, 0, 0]);
}

test('gold goes from a member to his guild, and from the guild to whoever may take it out', () => {
  const logs = staffed();
  assert.equal(move(logs, 2, 'deposit', 300), 'done');
  assert.deepEqual(treasuryOf(logs), { gold: 0, arriving: 300, leaving: 0 });
  logs.settle();
  assert.deepEqual(treasuryOf(logs), { gold: 300, arriving: 0, leaving: 0 });
  assert.equal(goldOf(logs, 2), FIRST_GOLD - 300);
  mustBalance(logs, 3, true);
  assert.equal(move(logs, 2, 'withdraw', 100), 'rank-too-low');
  assert.equal(move(logs, 1, 'withdraw', 301), 'not-enough-gold');
  assert.equal(move(logs, 1, 'withdraw', 100), 'done');
  assert.equal(move(logs, 1, 'withdraw', 201), 'not-enough-gold');
  mustBalance(logs, 3, false);
  logs.settle();
  assert.equal(goldOf(logs, 1), FIRST_GOLD + 100);
  assert.deepEqual(treasuryOf(logs), { gold: 200, arriving: 0, leaving: 0 });
  mustBalance(logs, 3, true);
});

test('gold that a member has not is not taken, and he is told why', () => {
  const logs = staffed();
  assert.equal(move(logs, 2, 'deposit', FIRST_GOLD + 1), 'done');
  logs.send(GUILD, ECONOMY);
  const batch = logs.pending(ECONOMY, GUILD) ?? assert.fail();
  logs.deliver(batch);
  const answer = { guild: 1, player: 2, gold: FIRST_GOLD + 1, reason: 'not-enough-gold' };
  assert.deepEqual(logs.guild.notices, [{ player: 2, push: 'guilds.collected', value: answer }]);
  assert.deepEqual(treasuryOf(logs), { gold: 0, arriving: 0, leaving: 0 });
  mustBalance(logs, 3, true);
});

test('gold that its taker has no holdings for comes back into the treasury', () => {
  const logs = staffed();
  logs.guild.ask(1, 'guilds.invite', { player: 4 });
  logs.guild.ask(4, 'guilds.accept', { guild: 1 });
  logs.guild.ask(1, 'guilds.promote', { player: 4 });
  move(logs, 1, 'deposit', 50);
  logs.settle();
  assert.equal(move(logs, 4, 'withdraw', 50), 'done');
  assert.deepEqual(treasuryOf(logs), { gold: 0, arriving: 0, leaving: 50 });
  logs.settle();
  assert.deepEqual(treasuryOf(logs), { gold: 50, arriving: 0, leaving: 0 });
  mustBalance(logs, 3, true);
});

test('a guild is disbanded only when nothing belongs to it or is on its way', () => {
  const logs = staffed();
  move(logs, 1, 'deposit', 50);
  for (const step of [() => {}, () => logs.settle(), () => void move(logs, 1, 'withdraw', 50)]) {
    step();
    assert.equal(reasonOf(logs.guild.ask(1, 'guilds.disband')), 'has-gold');
  }
  logs.settle();
  assert.equal(reasonOf(logs.guild.ask(1, 'guilds.disband')), 'done');
  mustBalance(logs, 3, true);
});

test('no gold is made or lost, though messages come late, twice or to a copy that was restored', () => {
  const logs = staffed();
  const random = new Random('treasury');
  for (let step = 0; step < 600; step++) {
    const dice = random.integer(0, 9);
    const player = random.integer(1, 3);
    if (dice <= 3) move(logs, player, 'deposit', random.integer(1, 700));
    else if (dice <= 5) move(logs, player, 'withdraw', random.integer(1, 700));
    else if (dice === 6) logs.economy.ask(player, 'trade.give', { to: (player % 3) + 1, gold: 90, items: [] });
    else if (dice === 7) random.pick([logs.guild, logs.economy])?.restart();
    else {
      const [from, to] = dice === 8 ? [GUILD, ECONOMY] : [ECONOMY, GUILD];
      const batch = logs.pending(from, to);
      if (batch === undefined) continue;
      const taken = logs.deliver(batch);
      if (random.chance(1, 2)) logs.deliver(batch);
      if (random.chance(1, 2)) logs.acknowledge(from, to, taken);
    }
    mustBalance(logs, 3, false);
  }
  logs.settle();
  mustBalance(logs, 3, true);
});
