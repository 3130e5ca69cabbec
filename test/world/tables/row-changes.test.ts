// What stock features tell the archive of their things.
import assert from 'node:assert/strict';
import test from 'node:test';
import { FACT_TABLES } from '../../../src/adapters/archive/tables.ts';
import { cellOf, PARCEL_RESOLUTION } from '../../../src/adapters/earth/land.ts';
import type { AuditLine, Fact } from '../../../src/wire/staff/audit-log.ts';
import { onlyThese } from '../../../src/world/core/feature-versions.ts';
import type { Feature } from '../../../src/world/core/feature.ts';
import { accounts } from '../../../src/system/accounts.ts';
import { auctions } from '../../../src/stock/auctions.ts';
import { chat } from '../../../src/stock/chat.ts';
import { guilds } from '../../../src/stock/guilds.ts';
import { holdings } from '../../../src/system/holdings.ts';
import { land } from '../../../src/demo/land.ts';
import { names } from '../../../src/system/names.ts';
import { createVersionedMachine } from '../../../src/world/group-machine.ts';
import { AskedGroup } from '../../support/asked-group.ts';
import { NOWHERE } from '../../support/entry-context.ts';

class Told extends AskedGroup {
  facts: Fact[] = [];

  constructor(features: readonly Feature[]) {
    super(features);
    this.restore(this.machine.snapshot());
  }

  override restore(snapshot: Uint8Array): void {
    const books = (line: AuditLine): void => void this.facts.push(...(line.facts ?? []));
    this.machine = createVersionedMachine(onlyThese(this.features), NOWHERE, undefined, books).machine;
    this.machine.restore(snapshot);
  }

  /** What each thing of a table was told to be last. */
  table(of: string): Readonly<Record<string, Fact['row']>> {
    const columns = Object.keys(FACT_TABLES.find(({ name }) => name === of)?.columns ?? {});
    const reported = this.facts.filter((fact) => fact.of === of);
    for (const { row } of reported) assert.deepEqual(row === null ? columns : [...Object.keys(row), 'at'], columns);
    return Object.fromEntries(reported.map(({ key, row }) => [key, row]));
  }
}

test('accounts, names and guilds are told as they come, change and go', () => {
  const group = new Told([accounts, names, guilds]);
  const register = { name: 'ada', credential: new Uint8Array(3), nonce: 'n' };
  for (const _again of [1, 2]) group.serve('accounts.register', register);
  assert.deepEqual(group.facts, [{ of: 'accounts', key: 1, row: { name: 'ada' } }]);
  group.ask(1, 'names.claim', { name: 'Ada' });
  group.ask(2, 'names.claim', { name: 'Bob' });
  group.ask(2, 'names.release');
  assert.deepEqual(group.table('names'), { 1: { name: 'Ada' }, 2: null });
  const founded = group.ask(1, 'guilds.found', { name: 'Masons' });
  const guild = founded.kind === 'done' ? founded.order : 0;
  group.ask(1, 'guilds.invite', { player: 2 });
  group.ask(2, 'guilds.accept', { guild });
  group.ask(1, 'guilds.handOver', { player: 2 });
  group.ask(2, 'guilds.rename', { name: 'Builders' });
  assert.deepEqual(group.table('guilds'), { [guild]: { name: 'Builders', leader: 2, gold: 0 } });
  assert.deepEqual(group.table('guild_members'), { 1: { guild, rank: 'officer' }, 2: { guild, rank: 'leader' } });
  group.facts = [];
  group.restart();
  group.ask(2, 'guilds.disband');
  assert.deepEqual(
    group.facts.map(({ of, row }) => [of, row]),
    [
      ['guild_members', null],
      ['guild_members', null],
      ['guilds', null],
    ],
  );
});

test('land and lots are told with their owners and prices', () => {
  const group = new Told([holdings, land, auctions]);
  for (const player of [1, 2]) group.ask(player, 'holdings.open');
  const place = { lat: 471_000_000, lon: 82_000_000 };
  const cell = cellOf(place, PARCEL_RESOLUTION);
  const at = { cell, isLand: true, place };
  group.ask(1, 'land.claim', { at });
  group.ask(1, 'land.sell', { at, gold: 30 });
  assert.deepEqual(group.table('land'), { [cell]: { ...place, owner: 1, gold: 30 } });
  const reported = group.facts.length;
  group.ask(1, 'land.sell', { at, gold: 30 });
  assert.equal(group.facts.length, reported, 'a price that has not changed is no news');
  group.ask(2, 'land.buy', { at, gold: 30 });
  group.ask(2, 'land.leave', { at });
  assert.deepEqual(group.table('land'), { [cell]: null });
  const opened = group.ask(1, 'auctions.open', { items: [1, 2], gold: 10, forMs: 3_600_000 });
  const lot = opened.kind === 'done' ? opened.order : 0;
  group.ask(2, 'auctions.bid', { lot, gold: 12 });
  const row = { seller: 1, items: '1 2', gold: 12, bidder: 2 };
  assert.deepEqual(group.table('auctions'), { [lot]: { ...row, state: 'open' } });
  group.restart();
  group.timeMs += 3_600_000;
  group.ask(2, 'holdings.open');
  assert.deepEqual(group.table('auctions'), { [lot]: { ...row, state: 'sold' } });
});

test('what is said in a region is told there', () => {
  const group = new Told([chat]);
  group.ask(7, 'chat.say', { channel: 'region', text: 'hello' });
  assert.deepEqual(group.table('chat'), { 1: { channel: 'region', player: 7, text: 'hello' } });
});
