// Guests who never played make room, and nobody else is removed.
import assert from 'node:assert/strict';
import test from 'node:test';
import { type AskWorld, sweepGuests } from '../../src/host/staff/remove-guests.ts';
import { GUESTS_AT_ONCE } from '../../src/wire/accounts/played.ts';
import { idleGuests } from '../../src/system/idle-guests.ts';
import { answersOf } from '../support/asked-copies.ts';
import { DAY_MS, digestOf, IdleWorld, valueIn } from '../support/idle-world.ts';
import { OF_ALL_TABLES } from '../support/seen-refusals.ts';

const REMOVAL = { days: 30, why: 'a program made them' };

function counts({ auth, economy }: IdleWorld): readonly number[] {
  const answers = [auth.query(0, 'accounts.count'), economy.query(0, 'holdings.audit')];
  return answers.map((answer) => (valueIn(answer) as { readonly players: number }).players);
}

test('only guests who entered once, long ago, are removed', () => {
  const world = new IdleWorld();
  const { auth } = world;
  const [idle, returned, linked, helped] = [world.guest(), world.guest(), world.guest(), world.guest()];
  const forgotten = world.guest({ isKept: false });
  valueIn(auth.serve('accounts.register', { name: 'ada', credential: Uint8Array.of(1), nonce: 'one' }));
  valueIn(world.comeBack(returned));
  valueIn(auth.serve('proofs.link', { player: linked, session: 3, issuer: 'steam', subject: '7' }));
  auth.timeMs += DAY_MS;
  const recent = world.guest();
  auth.timeMs += 29 * DAY_MS;
  valueIn(auth.serve('proofs.addCode', { player: helped, code: digestOf('code') }));
  const asked = { guests: [1, 2, 3, 4, 5, 6, recent, 99], days: 30 };
  assert.deepEqual(valueIn(auth.query(0, 'idle-guests.among', asked)), { idle: [idle, forgotten], gone: [99] });
  assert.deepEqual(valueIn(auth.serve('idle-guests.remove', asked)), [idle, forgotten]);
  assert.deepEqual(valueIn(auth.serve('idle-guests.remove', asked)), []);
  const refused = world.comeBack(idle);
  assert.equal(refused.kind === 'rejected' && refused.reason, 'unknown-device');
  assert.deepEqual(valueIn(auth.serve('idle-guests.bringBack', { guests: [idle, forgotten, 99] })), [idle]);
  for (const [call, answers] of answersOf(idleGuests, 'operator')) {
    if (!OF_ALL_TABLES.some((each) => call.endsWith(each))) assert.deepEqual(auth.reasons.get(call), answers, call);
  }
});

test('a player whose only linked account staff have removed stays, so that a code can still let them in', async () => {
  const world = new IdleWorld();
  const steam = { issuer: 'steam', subject: '7' };
  valueIn(world.auth.serve('proofs.identify', { ...steam, device: null }));
  valueIn(world.auth.serve('proofs.removeIdentity', { player: 1, ...steam, by: 'mara' }));
  assert.deepEqual(await sweepGuests(REMOVAL, world), { guests: 0, kept: 0 });
  world.auth.timeMs += 30 * DAY_MS;
  assert.deepEqual(valueIn(world.auth.serve('idle-guests.remove', { guests: [1], days: 30 })), []);
});

test('a guest whom staff have signed out stays, also once their devices are forgotten', () => {
  const world = new IdleWorld();
  const player = world.guest();
  valueIn(world.auth.serve('proofs.signOut', { player, by: 'mara' }));
  world.auth.timeMs += 400 * DAY_MS;
  assert.deepEqual(valueIn(world.auth.serve('idle-guests.remove', { guests: [player], days: 30 })), []);
});

test('an erased player is neither counted nor removed', async () => {
  const world = new IdleWorld();
  const [erased] = [world.guest(), world.guest()];
  valueIn(world.auth.serve('erasures.erase', { player: erased, by: 'mara', days: 0 }));
  world.auth.timeMs += 30 * DAY_MS;
  assert.deepEqual(valueIn(world.auth.serve('idle-guests.remove', { guests: [erased], days: 30 })), []);
  assert.deepEqual(await sweepGuests({ days: 30, why: undefined }, world), { guests: 1, kept: 0 });
});

test('the command frees the room of guests, and their numbers are never given out again', async () => {
  const world = new IdleWorld();
  for (let made = 0; made < GUESTS_AT_ONCE; made++) world.holder();
  valueIn(world.auth.serve('accounts.jumpNumbers', { rewind: 'monday', keepsKeys: false }));
  const [giver, taker, last] = [world.holder(), world.holder(), world.guest()];
  valueIn(world.economy.ask(giver, 'trade.give', { to: taker, gold: 1, items: [] }));
  world.auth.timeMs += 30 * DAY_MS;
  const expected = { guests: GUESTS_AT_ONCE + 1, kept: 2 };
  assert.deepEqual(await sweepGuests({ days: 30, why: undefined }, world), expected);
  assert.deepEqual(counts(world), [GUESTS_AT_ONCE + 3, GUESTS_AT_ONCE + 2], 'counting changes nothing');
  assert.deepEqual(await sweepGuests(REMOVAL, world), expected);
  for (const log of [world.auth, world.economy]) log.restart();
  assert.deepEqual(counts(world), [2, 2]);
  assert.deepEqual(await sweepGuests(REMOVAL, world), { guests: 0, kept: 2 });
  assert.equal(world.holder(), last + 1);
  const ada = world.auth.serve('accounts.register', { name: 'ada', credential: Uint8Array.of(1), nonce: 'one' });
  assert.equal((valueIn(ada) as { readonly player: number }).player, last + 2);
});

test('a guest who comes back while the command runs keeps everything, and a second run finishes a broken one', async () => {
  const world = new IdleWorld();
  const [, returning] = [world.holder(), world.holder()];
  world.auth.timeMs += 30 * DAY_MS;
  const unlucky: AskWorld = async (call, args, more) => {
    if (call === 'idle-guests.remove') valueIn(world.comeBack(returning));
    return call === 'idle-holdings.close' ? undefined : world.ask(call, args, more);
  };
  assert.equal(await sweepGuests(REMOVAL, { ask: unlucky, logs: world.logs }), undefined);
  assert.deepEqual(counts(world), [1, 2]);
  await sweepGuests(REMOVAL, world);
  assert.deepEqual(counts(world), [1, 1]);
  assert.equal(world.economy.query(returning, 'holdings.mine').kind, 'done');
});

function enterAgain({ auth }: IdleWorld, device: number): number {
  const proof = { device: digestOf(device), key: digestOf('key'), name: 'phone', isKept: true };
  return (valueIn(auth.serve('proofs.enterAsGuest', proof)) as { readonly player: number }).player;
}

test('a guest who repeats their first entry weeks later stays, and a removed one becomes a new player', () => {
  const world = new IdleWorld();
  const guests = [world.guest(), world.guest()];
  world.auth.timeMs += 30 * DAY_MS;
  assert.equal(enterAgain(world, 1), 1);
  assert.deepEqual(valueIn(world.auth.serve('idle-guests.remove', { guests, days: 30 })), [2]);
  assert.equal(enterAgain(world, 2), 3);
});
