// The staff commands do what the manual's page "Look after players" promises, against a world in this process.
import assert from 'node:assert/strict';
import type { TestContext } from 'node:test';
import { sendGift } from '../../src/host/staff/gift/send-gift.ts';
import { addKey, listKeys } from '../../src/host/staff/keys.ts';
import { resetPlayer } from '../../src/host/staff/reset.ts';
import { imposeOn } from '../../src/host/staff/sanctions.ts';
import { DAY_MS } from '../../src/wire/accounts/attendance-calls.ts';
import type { FoundCase } from '../../src/system/cases.ts';
import { StaffedWorld } from './staffed-world.ts';

const [ANN, BOB] = [1, 2] as const;
const BAN = { kind: 'ban', forMs: DAY_MS, reason: 'insults', note: '', report: undefined, mayShorten: false } as const;
const PREVIEW = { gold: 1, items: [], text: '', days: 30, why: '', isPreview: true };

/** Returns the reason of a refusal, or the kind of the outcome. */
async function resultOf(outcome: Promise<Readonly<Record<string, unknown>>>): Promise<unknown> {
  const { kind, reason } = await outcome;
  return reason ?? kind;
}

async function listsBothPlayers(world: StaffedWorld): Promise<void> {
  await world.valueOf('names.assign', { player: BOB, name: 'Ann' });
  const { code, err } = await world.run((...rest) => imposeOn({ ...BAN, player: 'ann' }, ...rest));
  assert.equal(code, 2);
  assert.match(err, /fits 2 players[^]*\(log-in ann\)\n.*Ann \(log-in bob\)/);
  assert.deepEqual(await world.valueOf('moderation.list', { player: null }), []);
}

async function previewsDays(world: StaffedWorld): Promise<void> {
  const dateOf = (daysAgo: number) => new Date(world.seed.clock.wallMs() - daysAgo * DAY_MS).toISOString().slice(0, 10);
  const preview = (to: string) =>
    world.run((options, ports) => sendGift({ ...PREVIEW, to }, { ...options, isJson: false }, ports));
  assert.match((await preview('online yesterday')).err, new RegExp(`no such players \\(online on ${dateOf(1)} UTC`));
  assert.match((await preview(`online ${dateOf(3)}`)).err, new RegExp(`online on ${dateOf(3)} UTC`));
  assert.match((await preview('all')).out, /for 2 players[^]*log-in ann[^]*log-in bob/);
  assert.deepEqual(await world.valueOf('gifts.sent', null), []);
}

async function showsUseOfKey(world: StaffedWorld): Promise<void> {
  const request = { name: 'shop', may: ['holdings.give'], goldADay: 100, itemsADay: 500, callsAMinute: 60, days: 1 };
  const { key } = JSON.parse((await world.run((...rest) => addKey(request, ...rest))).out) as { readonly key: string };
  const given = await world.ask('holdings.give', { player: ANN, gold: 7, items: ['crown'] }, { key, by: undefined });
  assert.equal(given.kind, 'done', JSON.stringify(given));
  const { out } = await world.run((options, ports) => listKeys({ ...options, isJson: false }, ports));
  assert.match(out, /^shop .* today 1 calls?, 7 of 100 gold, 1 of 500 items/);
  assert.ok(!out.includes(key));
}

async function endsOldPassword(world: StaffedWorld): Promise<void> {
  const call = (name: string, args: object) => resultOf(world.seed.link().call(`account.${name}`, args));
  const reset = await world.run((...rest) => resetPlayer({ name: `#${ANN}`, why: 'lost password' }, ...rest));
  const { code, endsAtMs } = JSON.parse(reset.out) as { readonly code: string; readonly endsAtMs: number };
  assert.equal(Math.round((endsAtMs - world.seed.clock.wallMs()) / 60_000), 60);
  assert.equal(await call('logInByCode', { code, password: 'another horse' }), 'done');
  assert.equal(await call('logIn', { name: 'ann', password: 'long enough' }), 'wrong-credentials');
}

async function bansForReport(world: StaffedWorld): Promise<void> {
  const ban = (player: number) =>
    world.run((...rest) => imposeOn({ ...BAN, player: `#${player}`, report: 1 }, ...rest));
  assert.match((await ban(ANN)).err, /Report 1 is about player 2/);
  assert.equal((await ban(BOB)).code, 0);
  assert.equal((await world.valueOf<FoundCase>('cases.get', { case: 1 })).case.isOpen, false);
}

async function letsBannedAskForErasure(world: StaffedWorld): Promise<void> {
  const link = world.seed.link();
  const { value } = await link.call('account.logIn', { name: 'bob', password: 'long enough' });
  const { session } = value as { readonly session: number };
  const results = [];
  for (const [place, call] of ['holdings.open', 'erasures.ask', 'erasures.cancel'].entries()) {
    results.push(await resultOf(link.call(call, null, `${session}.${place + 1}`)));
  }
  assert.deepEqual(results, ['player-banned', 'done', 'done']);
}

/** Each step is a subtest, and builds on those before it. */
export async function lookAfterTwoPlayers(t: TestContext): Promise<void> {
  const world = await StaffedWorld.open(t);
  const { link, session } = await world.seed.player('ann');
  await world.seed.player('bob');
  assert.equal(await resultOf(link.call('holdings.open', null, `${session}.1`)), 'done');
  assert.equal(await resultOf(link.call('reports.player', { player: BOB, why: 'insult' }, `${session}.2`)), 'done');
  await t.test('a name that fits two players does nothing, and both are listed', () => listsBothPlayers(world));
  await t.test('a gift counts days in UTC, and its preview sends nothing', () => previewsDays(world));
  await t.test('`keys` shows what a key has used today, and not the key', () => showsUseOfKey(world));
  await t.test('a reset code lasts an hour, and its use ends the old password', () => endsOldPassword(world));
  await t.test("a ban closes its report, and is refused with another player's report", () => bansForReport(world));
  await t.test('a banned player asks for their erasure, and cancels it', () => letsBannedAskForErasure(world));
}
