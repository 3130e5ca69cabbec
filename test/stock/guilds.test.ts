import assert from 'node:assert/strict';
import test from 'node:test';
import {
  type Guild,
  GUILD_BANS_MAX,
  GUILD_INVITATIONS_MAX,
  GUILD_MEMBERS_MAX,
  type GuildInvitation,
  type GuildMember,
  guilds,
  INVITATION_OPEN_MS,
  MEMBERS_PER_PAGE,
  LISTED_INVITATIONS_MAX,
} from '../../src/stock/guilds.ts';
import { names } from '../../src/system/names.ts';
import { type Answer, AskedGroup, reasonOf } from '../support/asked-group.ts';

/** Player 1 leads, 2 is an officer, 3 and 4 are members, 5 and all others are in no guild. */
function staffed(): { readonly group: AskedGroup; readonly guild: number } {
  const group = new AskedGroup([names, guilds]);
  const { guild } = valueOf<Guild>(group.ask(1, 'guilds.found', { name: 'Sea Wolves' }));
  for (const player of [2, 3, 4]) join(group, player, guild);
  assert.equal(act(group, 1, 'promote', 2), 'done');
  return { group, guild };
}

function valueOf<Value>(answer: Answer): Value {
  assert.equal(answer.kind, 'done', reasonOf(answer));
  return (answer as { readonly value: Value }).value;
}

function join(group: AskedGroup, player: number, guild: number): void {
  assert.equal(act(group, 1, 'invite', player), 'done');
  assert.equal(reasonOf(group.ask(player, 'guilds.accept', { guild })), 'done');
}

function act(group: AskedGroup, by: number, call: string, player: number): string {
  return reasonOf(group.ask(by, `guilds.${call}`, { player }));
}

function rankOf(group: AskedGroup, player: number): string {
  const found = valueOf<{ readonly member: GuildMember } | null>(group.query(9, 'guilds.of', { player }));
  return found?.member.rank ?? 'none';
}

test('who founds a guild leads it, and everybody finds it by its number and its name', () => {
  const group = new AskedGroup([names, guilds]);
  group.ask(1, 'names.claim', { name: 'Ada' });
  const guild = valueOf<Guild>(group.ask(1, 'guilds.found', { name: 'Sea Wolves' }));
  const leader = { player: 1, name: 'Ada' };
  assert.deepEqual(guild, { guild: 2, name: 'Sea Wolves', leader, members: 1, foundedAtMs: group.timeMs });
  assert.deepEqual(valueOf(group.query(5, 'guilds.get', { guild: 2 })), guild);
  assert.deepEqual(valueOf(group.query(5, 'guilds.named', { name: 'sea-wolves' })), guild);
  assert.equal(reasonOf(group.ask(1, 'guilds.found', { name: 'Land Wolves' })), 'in-a-guild');
});

test('two guilds never have a name that is taken for the same, and one may be called as a player is', () => {
  const group = new AskedGroup([names, guilds]);
  group.ask(1, 'names.claim', { name: 'Sea Wolves' });
  assert.equal(reasonOf(group.ask(1, 'guilds.found', { name: 'Sea Wolves' })), 'done');
  assert.equal(reasonOf(group.ask(2, 'guilds.found', { name: 'SEA_WOLVES' })), 'name-taken');
  assert.equal(reasonOf(group.ask(2, 'guilds.found', { name: 'Land Wolves' })), 'done');
  assert.equal(reasonOf(group.ask(2, 'guilds.rename', { name: 'Sea-wolves' })), 'name-taken');
  assert.equal(reasonOf(group.ask(1, 'guilds.rename', { name: 'SEA wolves' })), 'done');
  assert.equal(reasonOf(group.ask(1, 'guilds.rename', { name: 'Sky Wolves' })), 'done');
  assert.equal(reasonOf(group.ask(2, 'guilds.rename', { name: 'Sea Wolves' })), 'done');
});

test('only who outranks another acts on him', () => {
  const { group } = staffed();
  for (const call of ['kick', 'ban', 'promote', 'demote', 'handOver']) {
    for (const [by, player] of [
      [3, 4],
      [3, 2],
      [3, 1],
      [2, 1],
      [2, 2],
      [1, 1],
    ] as const) {
      assert.equal(act(group, by, call, player), 'rank-too-low', `${by} may not ${call} ${player}`);
    }
  }
  for (const call of ['promote', 'demote', 'handOver']) assert.equal(act(group, 2, call, 3), 'rank-too-low');
  assert.equal(act(group, 2, 'kick', 3), 'done');
  assert.equal(act(group, 1, 'kick', 2), 'done');
  assert.deepEqual(
    [1, 2, 3, 4].map((player) => rankOf(group, player)),
    ['leader', 'none', 'none', 'member'],
  );
});

test('an officer who was demoted kicks nobody, though he asked before he knew', () => {
  const { group } = staffed();
  const kick = group.command(2, 'guilds.kick', { player: 3 });
  assert.equal(act(group, 1, 'demote', 2), 'done');
  assert.equal(reasonOf(group.answer('guilds.kick', group.apply(kick))), 'rank-too-low');
  assert.equal(rankOf(group, 3), 'member');
});

test('a guild has one leader until it is disbanded', () => {
  const { group, guild } = staffed();
  assert.equal(reasonOf(group.ask(1, 'guilds.leave')), 'leader-stays');
  const after = valueOf<Guild>(group.ask(1, 'guilds.handOver', { player: 3 }));
  assert.deepEqual(after.leader, { player: 3, name: null });
  assert.deepEqual(
    [1, 2, 3, 4].map((player) => rankOf(group, player)),
    ['officer', 'officer', 'leader', 'member'],
  );
  assert.equal(reasonOf(group.ask(1, 'guilds.disband')), 'rank-too-low');
  assert.equal(reasonOf(group.ask(1, 'guilds.leave')), 'done');
  assert.equal(act(group, 3, 'invite', 5), 'done');
  assert.equal(reasonOf(group.ask(3, 'guilds.disband')), 'done');
  assert.deepEqual(
    [1, 2, 3, 4].map((player) => rankOf(group, player)),
    ['none', 'none', 'none', 'none'],
  );
  assert.equal(reasonOf(group.query(5, 'guilds.get', { guild })), 'no-such-guild');
  assert.equal(reasonOf(group.ask(5, 'guilds.accept', { guild })), 'not-invited');
  assert.equal(reasonOf(group.ask(4, 'guilds.found', { name: 'Sea Wolves' })), 'done');
});

test('a kicked player comes back only by an invitation that was made after the kick', () => {
  const { group, guild } = staffed();
  assert.equal(act(group, 2, 'invite', 3), 'in-a-guild');
  assert.equal(act(group, 2, 'kick', 3), 'done');
  assert.equal(reasonOf(group.ask(3, 'guilds.accept', { guild })), 'not-invited');
  assert.equal(act(group, 2, 'invite', 3), 'done');
  assert.equal(reasonOf(group.ask(3, 'guilds.accept', { guild })), 'done');
});

test('who has left is not promoted, and not kicked', () => {
  const { group } = staffed();
  assert.equal(reasonOf(group.ask(3, 'guilds.leave')), 'done');
  for (const call of ['promote', 'kick', 'handOver']) assert.equal(act(group, 1, call, 3), 'not-a-member');
});

test('who is banned is out and is not invited until that is over', () => {
  const { group, guild } = staffed();
  assert.equal(act(group, 2, 'invite', 5), 'done');
  for (const player of [3, 5]) assert.equal(act(group, 2, 'ban', player), 'done');
  assert.equal(act(group, 2, 'ban', 5), 'already-banned');
  assert.equal(reasonOf(group.ask(5, 'guilds.accept', { guild })), 'not-invited');
  assert.equal(act(group, 1, 'invite', 3), 'banned');
  const banned = valueOf<readonly { readonly player: number }[]>(group.query(4, 'guilds.banned'));
  assert.deepEqual(
    banned.map(({ player }) => player),
    [3, 5],
  );
  assert.equal(act(group, 2, 'unban', 3), 'done');
  assert.equal(act(group, 2, 'unban', 3), 'not-banned');
  join(group, 3, guild);
});

test('an invitation lasts a week by the log’s time, and is open no longer though nobody asks anything', () => {
  const { group, guild } = staffed();
  const { expiresAtMs } = valueOf<GuildInvitation>(group.ask(2, 'guilds.invite', { player: 5 }));
  assert.ok(expiresAtMs >= group.timeMs + INVITATION_OPEN_MS);
  assert.equal(act(group, 2, 'invite', 5), 'already-invited');
  const invitations = (): readonly GuildInvitation[] => valueOf(group.query(5, 'guilds.invitations'));
  group.timeMs = expiresAtMs - 1;
  assert.deepEqual(
    invitations().map((each) => [each.guild, each.guildName, each.by.player]),
    [[guild, 'Sea Wolves', 2]],
  );
  assert.equal(group.machine.dueMs?.(group.timeMs), expiresAtMs);
  group.timeMs = expiresAtMs;
  assert.deepEqual(invitations(), []);
  const later = { session: 7, sessionExpiresAtMs: expiresAtMs + 1_000, number: 1 };
  const accept = group.command(5, 'guilds.accept', { guild }, later);
  assert.equal(reasonOf(group.answer('guilds.accept', group.apply(accept))), 'not-invited');
  assert.equal(group.machine.dueMs?.(group.timeMs), undefined);
});

test('invitations are bounded for the guild but not for the player, and can be declined or taken back', () => {
  const { group, guild } = staffed();
  for (let player = 11; player < 11 + GUILD_INVITATIONS_MAX; player++) act(group, 1, 'invite', player);
  assert.equal(act(group, 1, 'invite', 5), 'too-many-invitations');
  assert.equal(reasonOf(group.ask(11, 'guilds.decline', { guild })), 'done');
  assert.equal(act(group, 1, 'uninvite', 12), 'done');
  assert.equal(valueOf<readonly GuildInvitation[]>(group.query(3, 'guilds.invited')).length, GUILD_INVITATIONS_MAX - 2);
  for (let other = 0; other < LISTED_INVITATIONS_MAX; other++) {
    const leader = 1_000 + other;
    group.ask(leader, 'guilds.found', { name: `Guild ${other}` });
    assert.equal(act(group, leader, 'invite', 5), 'done');
  }
  assert.equal(act(group, 1, 'invite', 5), 'done');
  const listed = valueOf<readonly GuildInvitation[]>(group.query(5, 'guilds.invitations'));
  assert.deepEqual([listed.length, listed[0]?.by.player, listed.at(-1)?.guild], [LISTED_INVITATIONS_MAX, 1_000, guild]);
  assert.equal(reasonOf(group.ask(5, 'guilds.accept', { guild })), 'done');
});

test('a guild never has more members than its limit, however many were invited before', () => {
  const group = new AskedGroup([names, guilds]);
  const { guild } = valueOf<Guild>(group.ask(1, 'guilds.found', { name: 'Sea Wolves' }));
  for (let player = 2; player < GUILD_MEMBERS_MAX; player++) join(group, player, guild);
  for (const player of [5_000, 5_001]) assert.equal(act(group, 1, 'invite', player), 'done');
  assert.equal(reasonOf(group.ask(5_000, 'guilds.accept', { guild })), 'done');
  assert.equal(reasonOf(group.ask(5_001, 'guilds.accept', { guild })), 'guild-full');
  const seen: number[] = [];
  for (let after = 0, more = true; more;) {
    const page = valueOf<{ members: readonly GuildMember[]; more: boolean }>(
      group.query(9_999, 'guilds.members', { guild, after }),
    );
    assert.ok(page.members.length <= MEMBERS_PER_PAGE);
    seen.push(...page.members.map(({ player }) => player));
    after = page.members.at(-1)?.joined ?? 0;
    more = page.more;
  }
  const expected = Array.from({ length: GUILD_MEMBERS_MAX - 1 }, (_, place) => place + 1);
  assert.deepEqual(seen, [...expected, 5_000]);
});

test('a guild bans no more players than its limit', () => {
  const { group } = staffed();
  for (let player = 11; player < 11 + GUILD_BANS_MAX; player++) assert.equal(act(group, 1, 'ban', player), 'done');
  assert.equal(act(group, 1, 'ban', 5), 'too-many-bans');
});

test('whose membership changes is told, with a number that grows, unless he did it himself', () => {
  const { group, guild } = staffed();
  const told = (): unknown => group.notices.map(({ player, push, value }) => [player, push, value]);
  group.ask(1, 'guilds.handOver', { player: 3 });
  const order = group.index;
  assert.deepEqual(told(), [[3, 'guilds.changed', { guild, player: 3, rank: 'leader', order }]]);
  group.ask(3, 'guilds.kick', { player: 2 });
  assert.deepEqual(told(), [[2, 'guilds.changed', { guild, player: 2, rank: 'gone', order: order + 1 }]]);
  group.ask(4, 'guilds.leave');
  assert.deepEqual(told(), []);
  group.ask(3, 'guilds.disband');
  assert.deepEqual(told(), [[1, 'guilds.changed', { guild, player: 1, rank: 'gone', order: order + 3 }]]);
});
