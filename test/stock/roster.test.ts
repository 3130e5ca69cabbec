import assert from 'node:assert/strict';
import test from 'node:test';
import { Random } from '../../src/base/random.ts';
import { LEASE_MS, roster, WISHES_MAX } from '../../src/stock/roster.ts';
import { answersOf } from '../support/asked-copies.ts';
import { RosteredGuilds } from '../support/rostered-guilds.ts';

const [ADA, BOB, EVE, DAN, ZOE] = [1, 2, 3, 4, 5];

test('every region shows who is in a guild, with rank and name, as their log has told', () => {
  const world = new RosteredGuilds();
  world.log.ask(BOB, 'names.claim', { name: 'Bob' });
  const guild = world.found(BOB, EVE);
  world.act(ADA, 'promote', { player: BOB });
  world.act(ADA, 'kick', { player: EVE });
  assert.deepEqual(world.ranks(1, guild), { [ADA]: 'leader', [BOB]: 'member', [EVE]: 'member' });
  world.notify(0);
  world.world.join();
  for (const copy of [0, 1]) assert.deepEqual(world.ranks(copy, guild), { [ADA]: 'leader', [BOB]: 'officer' });
  assert.deepEqual(
    world.members(1, guild).map(({ name }) => name),
    [null, 'Bob'],
  );
});

test('a late event never undoes a newer one, at whichever copy it comes in', () => {
  for (let seed = 1; seed <= 30; seed++) {
    const random = new Random(`roster ${seed}`);
    const world = new RosteredGuilds(3);
    const guild = world.found();
    for (let step = 0; step < 40; step++) {
      const player = random.integer(BOB, ZOE);
      const call = random.pick(['invite', 'accept', 'accept', 'leave', 'kick', 'promote', 'demote']) ?? '';
      if (call === 'accept' || call === 'leave') world.act(player, call, call === 'accept' ? { guild } : null);
      else world.act(ADA, call, { player });
      const isMixed = random.chance(1, 2);
      const ordered = <Event>(events: readonly Event[]): readonly Event[] => (isMixed ? events.toReversed() : events);
      if (random.chance(1, 3)) world.notify(random.integer(0, 2), ordered);
      if (random.chance(1, 4)) world.world.notify(random.integer(0, 2), random.integer(0, 2));
    }
    world.notify(random.integer(0, 2));
    world.world.join();
    for (const copy of [0, 1, 2]) assert.deepEqual(world.ranks(copy, guild), world.truth(guild), `seed ${seed}`);
  }
});

test('what was lost on the way is told anew while somebody of the guild is here', () => {
  const world = new RosteredGuilds();
  const guild = world.found(BOB, EVE, DAN);
  world.act(ADA, 'kick', { player: BOB });
  world.act(ADA, 'promote', { player: EVE });
  for (let player = 100; player < 125; player++) world.join(player, guild);
  world.lose();
  assert.equal(Object.keys(world.ranks(0, guild)).length, 4);
  world.wish(0, DAN, 'here', { isHere: true });
  world.run(0);
  world.notify(1);
  world.world.join();
  for (const copy of [0, 1]) assert.deepEqual(world.ranks(copy, guild), world.truth(guild));
  assert.equal(world.ranks(0, guild)[BOB], undefined);
  world.wish(0, EVE, 'here', { isHere: true });
  assert.deepEqual(world.world.errands(0), []);
});

test('who is online says so again, or is taken to be gone by the time of who asks', () => {
  const world = new RosteredGuilds(1);
  const guild = world.found(BOB);
  const online = (): readonly number[] =>
    world.members(0, guild).flatMap(({ isOnline, player }) => (isOnline ? player : []));
  assert.deepEqual(online(), []);
  world.wish(0, ADA, 'here', { isHere: true });
  world.wish(0, BOB, 'here', { isHere: true });
  const seenAtMs = world.world.timeMs;
  assert.deepEqual(online(), [ADA, BOB]);
  world.wish(0, BOB, 'here', { isHere: false });
  assert.deepEqual(online(), [ADA]);
  world.wish(0, BOB, 'here', { isHere: true });
  world.wait(LEASE_MS - 1_500);
  assert.deepEqual(online(), [BOB]);
  world.wait(LEASE_MS);
  assert.deepEqual(online(), []);
  assert.equal(world.members(0, guild)[1]?.seenAtMs, seenAtMs + 2_000);
});

test('a wish is shown as pending in all regions until the guilds’ log has decided it', () => {
  const world = new RosteredGuilds();
  const guild = world.found(BOB, EVE);
  assert.equal(world.wish(0, ADA, 'kick', { player: EVE }), 'done');
  assert.equal(world.wish(0, BOB, 'leave'), 'done');
  world.world.join();
  assert.deepEqual(
    world.members(1, guild).map(({ pending }) => pending),
    [null, 'leave', 'kick'],
  );
  assert.deepEqual(
    world.pending(1, guild).map(({ by, kind, player }) => [by, kind, player]),
    [
      [ADA, 'kick', EVE],
      [BOB, 'leave', BOB],
    ],
  );
  world.run(0);
  // The other copy hears how it ended before it hears that it was done.
  world.notify(1);
  assert.deepEqual(world.pending(1, guild), []);
  world.world.join();
  for (const copy of [0, 1]) assert.deepEqual(world.ranks(copy, guild), { [ADA]: 'leader' });
  assert.deepEqual(
    world.wishes(0, BOB).map(({ kind, state }) => [kind, state]),
    [['leave', 'done']],
  );
});

test('the log decides by the ranks of its own moment, and says why not', () => {
  const world = new RosteredGuilds();
  const guild = world.found(BOB, EVE);
  world.act(ADA, 'promote', { player: BOB });
  world.notify(0);
  assert.equal(world.wish(0, BOB, 'kick', { player: EVE }), 'done');
  world.act(ADA, 'demote', { player: BOB });
  world.run(0);
  world.notify(0);
  assert.deepEqual(
    world.wishes(0, BOB).map(({ state, reason }) => [state, reason]),
    [['refused', 'rank-too-low']],
  );
  assert.deepEqual(world.ranks(0, guild), { [ADA]: 'leader', [BOB]: 'member', [EVE]: 'member' });
});

test('a leave beats whatever promotion came at the same time', () => {
  for (const rank of ['officer', 'leader'] as const) {
    const world = new RosteredGuilds();
    const guild = world.found(BOB, EVE);
    world.wish(0, BOB, 'leave');
    world.act(ADA, rank === 'leader' ? 'handOver' : 'promote', { player: BOB });
    world.run(0);
    world.notify(0);
    assert.deepEqual(world.ranks(0, guild), { [ADA]: 'leader', [EVE]: 'member' }, rank);
  }
});

test('a wish that is asked again later does not touch who has come back since', () => {
  const world = new RosteredGuilds();
  const guild = world.found(BOB, EVE);
  world.wish(0, ADA, 'kick', { player: BOB });
  world.wish(0, ADA, 'promote', { player: EVE });
  world.run(0, false);
  assert.deepEqual(world.truth(guild), { [ADA]: 'leader', [EVE]: 'officer' });
  world.join(BOB, guild);
  world.act(ADA, 'demote', { player: EVE });
  world.run(0, false);
  assert.deepEqual(world.truth(guild), { [ADA]: 'leader', [BOB]: 'member', [EVE]: 'member' });
  world.notify(0);
  // What was told first is what became of them.
  assert.deepEqual(
    world.wishes(0, ADA).map(({ state }) => state),
    ['done', 'done'],
  );
});

test('an invitation that is accepted while the log is away makes a member of it, and a withdrawn one does not', () => {
  const world = new RosteredGuilds();
  const guild = world.found();
  const accept = (player: number): string => {
    const answer = world.log.ask(ADA, 'guilds.invite', { player });
    const { expiresAtMs } = (answer as { readonly value: { readonly expiresAtMs: number } }).value;
    return world.wish(0, player, 'accept', { guild, expiresAtMs });
  };
  assert.deepEqual([accept(BOB), accept(EVE)], ['done', 'done']);
  world.act(ADA, 'uninvite', { player: EVE });
  world.run(0);
  world.notify(0);
  assert.deepEqual(world.ranks(0, guild), { [ADA]: 'leader', [BOB]: 'member' });
  assert.equal(world.wishes(0, EVE)[0]?.reason, 'not-invited');
});

test('what nobody may wish is refused at once, and so are too many wishes', () => {
  const world = new RosteredGuilds(1);
  const guild = world.found(BOB, EVE, DAN);
  const wish = (by: number, call: string, args: unknown = null): string => world.wish(0, by, call, args);
  world.act(ADA, 'promote', { player: BOB });
  for (let player = 100; player <= 100 + WISHES_MAX; player++) world.join(player, guild);
  world.notify(0);
  assert.deepEqual([wish(ZOE, 'leave'), wish(ADA, 'leave')], ['no-guild', 'leader-stays']);
  assert.deepEqual([wish(ZOE, 'note', { note: 'hello' }), wish(BOB, 'note', { note: 'hello' })], ['no-guild', 'done']);
  assert.equal(world.members(0, guild)[1]?.note, 'hello');
  assert.equal(wish(BOB, 'accept', { guild, expiresAtMs: 1 }), 'in-a-guild');
  for (const call of ['kick', 'promote', 'demote']) {
    assert.equal(wish(ZOE, call, { player: BOB }), 'no-guild');
    assert.equal(wish(ADA, call, { player: ZOE }), 'not-a-member');
    assert.equal(wish(EVE, call, { player: DAN }), 'rank-too-low');
  }
  for (const call of ['promote', 'demote']) assert.equal(wish(BOB, call, { player: EVE }), 'rank-too-low');
  for (const player of [ADA, BOB]) assert.equal(wish(BOB, 'kick', { player }), 'rank-too-low');
  for (let player = 100; player < 100 + WISHES_MAX; player++) assert.equal(wish(ADA, 'kick', { player }), 'done');
  assert.equal(wish(ADA, 'kick', { player: 100 }), 'done');
  for (const call of ['kick', 'promote', 'demote']) assert.equal(wish(ADA, call, { player: EVE }), 'too-many-wishes');
  for (let player = 100; player < 100 + WISHES_MAX; player++) assert.equal(wish(BOB, 'kick', { player }), 'done');
  assert.equal(wish(BOB, 'leave'), 'too-many-wishes');
  assert.equal(world.pending(0, guild).length, 2 * WISHES_MAX);
  world.run(0);
  world.notify(0);
  assert.deepEqual([wish(ADA, 'promote', { player: EVE }), wish(ADA, 'demote', { player: BOB })], ['done', 'done']);
  assert.equal(world.wishes(0, ADA).length, 2);
  for (let other = 1; other <= WISHES_MAX; other++)
    assert.equal(wish(ZOE, 'accept', { guild: other, expiresAtMs: 1 }), 'done');
  assert.equal(wish(ZOE, 'accept', { guild: 99, expiresAtMs: 1 }), 'too-many-wishes');
  wish(DAN, 'here', { isHere: true });
  wish(DAN, 'leave');
  assert.deepEqual(new Map([...world.world.reasons].toSorted()), new Map([...answersOf(roster)].toSorted()));
});
