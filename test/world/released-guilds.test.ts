// Guilds and those of a release: random calls come to the same, whoever decides them.
import assert from 'node:assert/strict';
import test from 'node:test';
import { Random } from '../../src/base/random.ts';
import { trimEvents } from '../../src/wire/events/events.ts';
import { encodeWith } from '../../src/wire/schema.ts';
import { STORE } from '../../src/wire/calls/levels.ts';
import type { Guild, GuildInvitation, GuildMember } from '../../src/stock/guilds.ts';
import { formerCode } from '../released/former-code.ts';
import { ComparedLogs } from '../support/compared-logs.ts';
import { NOWHERE } from '../support/entry-context.ts';
import { GuildCalls } from '../support/guild-calls.ts';

const FORMER = await formerCode('e418477');
const ECONOMY = 2;
const PLAYERS = 5;
const SEEDS = 3;
const STEPS = 800;
const DAY_MS = 86_400_000;
/** What the calls have come to at least once, so that the comparison is one. */
const SEEN = [
  ...['found', 'rename', 'disband', 'handOver', 'promote', 'demote', 'kick', 'leave', 'invite', 'uninvite'],
  ...['accept', 'decline', 'ban', 'unban', 'deposit', 'withdraw'],
].map((call) => `guilds.${call} done`);
const REFUSED = [
  'found name-taken',
  'found in-a-guild',
  'rename name-taken',
  'invite already-invited',
  'invite banned',
  'disband has-gold',
  'accept not-invited',
];
const PUSHED = ['invited', 'changed', 'collected', 'paid'];

function lookAround(log: ComparedLogs, random: Random): void {
  const player = random.integer(1, PLAYERS);
  log.open();
  for (const call of ['invitations', 'invited', 'banned', 'treasury']) log.look(player, `guilds.${call}`);
  log.look(player, 'guilds.of', { player });
  log.look(player, 'guilds.named', { name: random.pick(['Wolves', 'Foxes', 'Волки']) });
  const guild = random.integer(1, log.today.index);
  log.look(player, 'guilds.get', { guild });
  log.look(player, 'guilds.members', { guild, after: random.integer(0, guild) });
  log.look(0, 'guilds.audit');
}

/** What others have taken makes the bytes that are compared no longer. */
function trim(log: ComparedLogs): void {
  for (const to of [ECONOMY, STORE])
    log.serve('events.trim', encodeWith(trimEvents.args, { to, upTo: Number.MAX_SAFE_INTEGER }));
}

/** As the roster does, which may know less than is true by now. Returns what became of the wish. */
function askRegistrar(log: ComparedLogs, random: Random): string {
  const [player, kind] = [
    random.integer(1, PLAYERS),
    random.pick(['leave', 'accept', 'accept', 'kick', 'promote', 'promote', 'demote']) ?? '',
  ];
  const known = valueOf<{ readonly member: GuildMember; readonly guild: Guild } | null>(log, player, 'of', { player });
  const other = random.chance(2, 3) ? known?.guild.leader.player : undefined;
  const by = kind === 'leave' || kind === 'accept' ? player : (other ?? random.integer(1, PLAYERS));
  const [invitation] = valueOf<readonly GuildInvitation[]>(log, player, 'invitations', null);
  const guild = (kind === 'accept' ? invitation?.guild : known?.guild.guild) ?? 1;
  const { joined, order } = known?.member ?? { joined: 1, order: 1 };
  const wish = {
    wish: '1.1',
    kind,
    guild,
    by,
    player,
    joined: random.chance(1, 9) ? 1 : joined,
    order: random.chance(1, 9) ? 1 : order,
    expiresAtMs: invitation?.expiresAtMs ?? 0,
  };
  log.serve('registrar.count', log.today.argsOf('registrar.count', { player }));
  log.serve('registrar.decide', log.today.argsOf('registrar.decide', wish));
  const { reason } = log.today.notices.find(({ push }) => push === 'roster.decided')?.value as {
    readonly reason: string;
  };
  return `${kind} ${reason === '' ? 'done' : reason}`;
}

test('guilds decide, notify, book, save and are due as in e418477, and each opens what the other saved', () => {
  const seen = new Set<string>();
  for (let seed = 1; seed <= SEEDS; seed++) {
    const random = new Random(`released guilds ${seed}`);
    const here = { ...NOWHERE, number: 3, homeOf: () => ECONOMY };
    const log = new ComparedLogs({ former: FORMER, features: ['names', 'guilds', 'registrar'], seen, here });
    const calls = new GuildCalls(random.split('calls'), PLAYERS);
    for (let step = 0; step < STEPS; step++) {
      const call = calls.next();
      calls.answered(call, log.play(call.player, call.call, call.args), (player) => guildOf(log, player));
      const answer = random.chance(1, 5) ? calls.nextAnswer() : undefined;
      if (answer !== undefined) log.serve('events.deliver', answer);
      if (step % 20 === 0) trim(log);
      if (random.chance(1, 8)) lookAround(log, random.split(`look ${step}`));
      if (random.chance(1, 40)) log.swap();
      log.pass(random.chance(1, 60) ? 4 * DAY_MS : random.integer(0, 90_000));
    }
  }
  const wanted = [...SEEN, ...REFUSED.map((each) => `guilds.${each}`), ...PUSHED.map((each) => `push guilds.${each}`)];
  assert.deepEqual(
    wanted.filter((each) => !seen.has(each)),
    [],
    'the calls come to all of these',
  );
});

test('the registrar decides wishes and reports members as in e418477', () => {
  const random = new Random('released registrar');
  const log = new ComparedLogs({
    former: FORMER,
    features: ['names', 'guilds', 'registrar'],
    seen: new Set(),
    here: { ...NOWHERE, number: 3 },
  });
  const calls = new GuildCalls(random.split('calls'), PLAYERS);
  const seen = new Set<string>();
  for (let step = 0; step < 500; step++) {
    const call = calls.next();
    calls.answered(call, log.play(call.player, call.call, call.args), (player) => guildOf(log, player));
    seen.add(askRegistrar(log, random.split(`wish ${step}`)));
    if (step % 20 === 0) trim(log);
  }
  const wanted = [
    'accept done',
    'accept not-invited',
    'leave done',
    'kick done',
    'kick rank-too-low',
    'promote done',
    'promote not-a-member',
    'demote done',
    'promote changed-since',
  ];
  assert.deepEqual(
    wanted.filter((each) => !seen.has(each)),
    [],
    [...seen].join(),
  );
});

function guildOf(log: ComparedLogs, player: number): number {
  return valueOf<{ readonly guild: Guild }>(log, player, 'of', { player }).guild.guild;
}

function valueOf<Value>(log: ComparedLogs, player: number, call: string, args: unknown): Value {
  return (log.today.query(player, `guilds.${call}`, args) as { readonly value: Value }).value;
}
