// Guilds of a real world that is cut in two for a while: their members go on with guilds and quests on both sides.
//
// `test/processes/regions/torn-guilds.test.ts` plays it with one guild, `npm run bench -- torn-guilds` for longer and with more.
// `west` keeps the groups; `east` is one region node alone. Each player has a link on both sides.
import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Client } from '../../src/client/index.ts';
import type { NodeStatus } from '../../src/wire/status/status.ts';
import type { RosterMember } from '../../src/stock/roster.ts';
import { FIRST_GOLD, FIRST_ITEMS } from '../../src/system/holdings.ts';
import { questRules as quests } from '../../src/demo/quests.ts';
import { type Ending, player, valueOf } from './players.ts';
import { allUp, end, order, reportOf, until, upSixNodes } from './real-world.ts';
import { waitUntil } from './wait-until.ts';

export const GUILD_SIZE = 10;
const NODES = { west: 4, east: 5, spare: 6 } as const;
const SIDES = ['west', 'east'] as const;
type Side = (typeof SIDES)[number];
/** As a person who looks at his guild now and then. */
const PAUSE_MS = 500;
const AT_ONE = { ack: 'one' } as const;
const SILENT = { cut: 'silent', delayMs: 0, jitterMs: 0, lossPerMille: 0 } as const;

interface Member extends Readonly<Record<Side, Client>> {
  readonly player: number;
}

interface Guild {
  readonly guild: number;
  readonly members: readonly Member[];
}

/** What must have become of each member, by his place in the guild. */
const ENDINGS = [
  'leader', // promotes, kicks and demotes in the west
  'officer', // kicks from the east
  'gone', // leaves in the east while he is promoted in the west
  'gone', // kicked in the west
  'gone', // kicked from the east
  'member', // was to be kicked from the east, by one who was demoted in the west
  'member', // that one
  'member', // accepts his invitation in the east
  'member', // accepts his in the west
  'member',
] as const;

/** How long it took after the heal until all regions showed the same. Throws where a rule was broken. */
export async function tearGuilds(
  t: Ending,
  { players, cutMs }: { readonly players: number; readonly cutMs: number },
): Promise<{ readonly equalAfterMs: number }> {
  assert.ok(players >= GUILD_SIZE && players % GUILD_SIZE === 0, `players come by ${GUILD_SIZE}`);
  const { world, basePort } = await upSixNodes(t, '--json');
  await until(world, allUp);
  const guilds: Guild[] = [];
  for (let number = 1; number <= players / GUILD_SIZE; number++) guilds.push(await found(t, basePort, number));
  for (const guild of guilds)
    await shown(guild, ['leader', 'officer', ...Array(4).fill('member'), 'officer', 'gone', 'gone', 'member']);

  await order(world, { kind: 'partition', sides: 'east / rest', fault: SILENT });
  const healAtMs = performance.now() + cutMs;
  await Promise.all(guilds.map((guild) => quarrel(guild)));
  await Promise.all(guilds.flatMap(({ members }) => members.map((member) => finishQuest(member))));
  await Promise.all(guilds.flatMap(({ members }) => members.map((member) => idle(member, healAtMs))));
  await order(world, { kind: 'heal' });
  const healedMs = performance.now();

  for (const guild of guilds) await shown(guild, ENDINGS);
  const equalAfterMs = performance.now() - healedMs;
  await waitUntil('no copy has an errand left', async () => {
    const left = await Promise.all(Object.values(NODES).map((node) => errandsAt(basePort + node)));
    return left.every((count) => count === 0);
  });
  for (const guild of guilds) await judge(guild);
  for (const { members } of guilds) for (const member of members) for (const side of SIDES) member[side].close();
  assert.equal(await end(world, 'SIGTERM'), 0, await world.err);
  assert.deepEqual(
    (await reportOf(world)).invariants.filter(({ held }) => !held),
    [],
  );
  return { equalAfterMs };
}

/** Six of ten are members, two of them officers, and two are invited. */
async function found(t: Ending, basePort: number, number: number): Promise<Guild> {
  const members = await Promise.all(
    ENDINGS.map(async (_, place): Promise<Member> => {
      const at = (side: Side): Promise<Client> =>
        player(t, { name: `g${number}-${place}`, ports: [basePort + NODES[side]] });
      const [west, east] = [await at('west'), await at('east')];
      valueOf(await west.call('holdings.open', null));
      return { west, east, player: west.player };
    }),
  );
  const [leader, ...others] = members;
  assert.ok(leader !== undefined);
  const { guild } = valueOf(await leader.west.call('guilds.found', { name: `Guild ${number}` }));
  for (const member of others) {
    valueOf(await leader.west.call('guilds.invite', { player: member.player }));
    const place = members.indexOf(member);
    if (place !== 7 && place !== 8) valueOf(await member.west.call('guilds.accept', { guild }));
    if (place === 1 || place === 6) valueOf(await leader.west.call('guilds.promote', { player: member.player }));
  }
  return { guild, members };
}

/** Both sides at once: the west asks the guilds' log, the east can only wish. */
async function quarrel({ guild, members }: Guild): Promise<void> {
  const [leader, officer, leaver, kicked, kickedToo, spared, demoted, joiner, joinerToo] = members as readonly [
    Member,
    Member,
    Member,
    Member,
    Member,
    Member,
    Member,
    Member,
    Member,
  ];
  const inWest = async (): Promise<void> => {
    valueOf(await leader.west.call('guilds.promote', { player: leaver.player }));
    valueOf(await leader.west.call('guilds.kick', { player: kicked.player }));
    valueOf(await leader.west.call('guilds.demote', { player: demoted.player }));
    valueOf(await joinerToo.west.call('guilds.accept', { guild }));
  };
  const inEast = async (): Promise<void> => {
    const [invitation] = valueOf(await joiner.west.call('guilds.invitations', null));
    valueOf(await leaver.east.call('roster.leave', null));
    valueOf(await officer.east.call('roster.kick', { player: kickedToo.player }));
    valueOf(await demoted.east.call('roster.kick', { player: spared.player }));
    valueOf(await joiner.east.call('roster.accept', { guild, expiresAtMs: invitation?.expiresAtMs ?? 0 }));
    const pending = valueOf(await spared.east.call('roster.pending', { guild }));
    assert.deepEqual(
      pending.map(({ kind }) => kind),
      ['leave', 'kick', 'kick', 'accept'],
    );
  };
  await Promise.all([inWest(), inEast()]);
}

/** On both sides, each of which takes him for the first. */
async function finishQuest(member: Member): Promise<void> {
  const [{ name: quest, steps }] = quests as readonly [(typeof quests)[number]];
  await Promise.all(
    SIDES.map(async (side) => {
      for (const step of steps) valueOf(await member[side].call('quests.step', { quest, step }, AT_ONE));
      valueOf(await member[side].call('quests.claim', { quest }, AT_ONE));
    }),
  );
}

async function idle(member: Member, untilMs: number): Promise<void> {
  for (let round = 0; performance.now() < untilMs; round++) {
    const client = member[SIDES[round % 2] ?? 'west'];
    valueOf(await client.call('roster.here', { isHere: true }));
    const step = quests[1]?.steps[round % 4] ?? '';
    valueOf(await client.call('quests.step', { quest: quests[1]?.name ?? '', step }, AT_ONE));
    await sleep(PAUSE_MS);
  }
}

/** Both regions show these ranks, and nothing that is still wished. */
function shown({ guild, members }: Guild, ranks: readonly string[]): Promise<true> {
  const expected = members.flatMap(({ player: number }, place) => {
    return ranks[place] === 'gone' ? [] : [{ player: number, rank: ranks[place], pending: null }];
  });
  const wanted = JSON.stringify(expected.toSorted((a, b) => a.player - b.player));
  return waitUntil(`both regions show ${wanted}`, async () => {
    const rosters = await Promise.all(SIDES.map((side) => rosterOf(members[0]?.[side], guild)));
    const seen = rosters.map((roster) =>
      roster.map(({ player: number, rank, pending }) => ({ player: number, rank, pending })),
    );
    return seen.every((roster) => JSON.stringify(roster) === wanted);
  });
}

async function rosterOf(client: Client | undefined, guild: number): Promise<readonly RosterMember[]> {
  assert.ok(client !== undefined);
  return valueOf(await client.call('roster.members', { guild, after: 0 })).members;
}

/** The log agrees with the roster, each wish has its end, and each reward was paid once. */
async function judge({ guild, members }: Guild): Promise<void> {
  const [leader] = members;
  assert.ok(leader !== undefined);
  const truth = valueOf(await leader.west.call('guilds.members', { guild, after: 0 })).members;
  const roster = await rosterOf(leader.east, guild);
  const ranks = (list: readonly { readonly player: number; readonly rank: string }[]): unknown =>
    list.map(({ player: number, rank }) => [number, rank]).toSorted(([a], [b]) => Number(a) - Number(b));
  assert.deepEqual(ranks(roster), ranks(truth));
  const ends = await Promise.all(members.map(async ({ west }) => valueOf(await west.call('roster.wishes', null))));
  const reported = ends.flat().map(({ kind, state, reason }) => `${kind} ${state} ${reason}`.trim());
  assert.deepEqual(reported.toSorted(), ['accept done', 'kick done', 'kick refused rank-too-low', 'leave done']);
  const [first] = quests;
  for (const { east, west } of members) {
    const { gold, items } = valueOf(await west.call('holdings.mine', null));
    assert.deepEqual([gold, items.length], [FIRST_GOLD + (first?.gold ?? 0), FIRST_ITEMS.length + 1]);
    const mine = valueOf(await east.call('quests.mine', null));
    assert.equal(mine.find(({ quest }) => quest === first?.name)?.state, 'rewarded');
  }
}

async function errandsAt(port: number): Promise<number | undefined> {
  const { store } = (await (await fetch(`http://127.0.0.1:${port}/v1/status`)).json()) as NodeStatus;
  return store?.errands;
}
