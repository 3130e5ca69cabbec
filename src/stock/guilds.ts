// Guilds: keeps each guild's members, ranks and gold.
//
// Players call it. Guarantee: linearizable, so one order decides whether an officer's kick or demotion came first.
// `registrar` applies players' requests from the roster here.
// 1. A player is in at most one guild. A guild has one leader until it's disbanded, and never too many members.
// 2. Only players who outrank a member can act on them.
// 3. The economy holds the gold and decides each transfer by event. The treasury reserves room for gold in transit, so
//    it can always come back. A guild with gold, even in transit, can't disband, so each answer finds its guild.
import {
  call,
  type ContextOf,
  eventTo,
  feature,
  playerNames,
  push,
  reject,
  type StockFeature,
  stockFeature,
  table,
} from '../authoring/index.ts';
import { atOnce } from '../base/slices.ts';
import { GOLD_MAX } from '../wire/calls/calls.ts';
import { column, keptSchema, type ObjectOf, t } from '../wire/columns.ts';
import type { Rejection } from '../wire/calls/offer.ts';
import { STORE } from '../wire/calls/levels.ts';
import { type Schema, text } from '../wire/schema.ts';
import { withCountedAudit } from '../world/core/counting.ts';
import { formsOf, namesAlike } from '../world/names/name-forms.ts';
import { NAME_BYTES_MAX, worldName } from '../world/names/world-name.ts';
import { countGuilds, guildTotals, sumOf, treasury, type Treasury } from './guild-treasury.ts';
import { GONE, guildRanks, memberChanged, type Membership } from './roster-events.ts';
import { type AnsweredGold, collectGold, goldCollected, goldPaid, payGold } from '../system/events/treasury-events.ts';
import { guildTraits } from './guild-traits.ts';
import { isActive, isGone } from '../world/core/player-status.ts';
import { isRevised } from '../world/core/revision.ts';
import { fairlyListed } from '../system/sender-shares.ts';
import { hasForfeited, heirOf } from './guild-heirs.ts';
import { noteLimit } from '../base/reached-limits.ts';
import { noTradeRefusal } from '../world/ledger/trade-limits.ts';
import { returningGoods } from './held-goods.ts';

const name = t.text(NAME_BYTES_MAX);
/** `name` is `null` if the player has none. */
const person = { player: t.player, name: name.optional };
/** `members` is the number of members, including the leader. */
const guild = { guild: t.int, name, leader: t.object(person), members: t.int, foundedAtMs: t.int };
/** `joined` rises with each player who joins any guild. `order` rises with each change of a membership. */
const member = { ...person, rank: t.word(...guildRanks), joined: t.int, order: t.int };
const invitation = { ...person, guild: t.int, guildName: name, by: t.object(person), expiresAtMs: t.int };
/** The treasury records the economy's answers without validation, because it can't refuse gold that has moved. */
const booked: Schema<unknown> = { ...keptSchema(treasury), parse: (input) => input };
/** `reason` says why no gold moved. It's empty on success. */
const moved = { guild: t.int, player: t.player, gold: t.int, reason: t.text(64) };

const named = { name: column(worldName, { kept: text(0, NAME_BYTES_MAX) }) };
const numbered = { guild: t.int(1) };
const other = { player: t.player };
const some = { gold: t.int(1, GOLD_MAX) };

/** This many guilds and their members still fit in a node's memory. */
export const GUILDS_MAX = 1_000_000;
/** The leader counts as a member. */
export const GUILD_MEMBERS_MAX = 1_000;
export const MEMBERS_PER_PAGE = 100;
/** A guild can have this many open invitations. */
export const GUILD_INVITATIONS_MAX = 100;
/** One answer lists this many of a player's invitations. They can accept the others too. */
export const LISTED_INVITATIONS_MAX = 256;
/** Before the gate `sender-shares`, a player can have only this many. */
const RECEIVED_INVITATIONS_MAX = 32;
export const GUILD_BANS_MAX = 200;
export const INVITATION_OPEN_MS: number = 7 * 86_400_000;
/** Invitations expire on whole minutes, so a batch of them needs one log entry instead of one each. */
const MINUTE_MS = 60_000;
/** A large batch of expired invitations is deleted over several entries. None can be accepted meanwhile. */
const EXPIRED_PER_ENTRY = 1_024;

/** `guilds` and `registrar` share these parts. */
export const guildsDefinition = feature('linearizable', {
  names: playerNames,
  guilds: table({
    guild: t.id,
    ...named,
    leader: t.int,
    foundedAtMs: t.int,
    banned: t.list(t.int, GUILD_BANS_MAX),
    treasury: t.object(treasury),
  }).foundBy({ form: (row) => formsOf(row.name) }),
  members: table({ player: t.int.key, guild: t.int.index, isOfficer: t.flag, joined: t.int, order: t.int }),
  invitations: table({ number: t.id, guild: t.int.index, player: t.int.index, by: t.int, expiresAtMs: t.time }),
  invited: push(invitation),
  changed: push({ guild: t.int, player: t.player, rank: t.word(...guildRanks, GONE), order: t.int }),
  collected: push(moved),
  paid: push(moved),
  collect: eventTo(collectGold),
  pay: eventTo(payGold),
  memberChanged: eventTo(memberChanged, () => [STORE]),
});

export type Guilds = ContextOf<typeof guildsDefinition>;
type Row<Name extends 'guilds' | 'members' | 'invitations'> = ReturnType<Guilds[Name]['insert']>;
/** Queries can read this part of the context too. */
type Seen = Pick<Guilds, 'names'> & {
  readonly [Name in 'guilds' | 'members' | 'invitations']: Pick<Guilds[Name], 'get' | 'by' | 'countBy'>;
};
export type GuildRank = (typeof guildRanks)[number];
export type Member = Row<'members'> & { readonly rank: GuildRank; readonly of: Row<'guilds'> };

export type Guild = ObjectOf<typeof guild>;
export type GuildMember = ObjectOf<typeof member>;
export type GuildInvitation = ObjectOf<typeof invitation>;
export type { Treasury };

/** Calls that need a rank reject with `byRank`. Calls that act on a member reject with `onMember`. */
const byRank = ['no-guild', 'rank-too-low'] as const;
const onMember = ['no-guild', 'not-a-member', 'rank-too-low'] as const;

/** The registrar calls some of these rules too. Each rejects before it changes anything. */
export const rules = {
  /** The founder leads the guild. Its name follows the rules for player names, and is unique among guilds. */
  found: call(
    { takes: named, returns: guild, refuses: ['in-a-guild', 'name-taken', 'world-full'] },
    (state: Guilds, { name }) => {
      const { guilds, members, player, now } = state;
      if (members.get(player)) return reject('in-a-guild');
      if (namesAlike(guilds, name).length > 0) return reject('name-taken');
      if (guilds.count >= GUILDS_MAX) return reject('world-full');
      const founded = guilds.insert({
        name,
        leader: player,
        foundedAtMs: now,
        banned: [],
        treasury: { gold: 0, arriving: 0, leaving: 0 },
      });
      join(state, founded.guild);
      return shown(state, founded);
    },
  ),
  rename: call(
    { takes: named, returns: guild, refuses: [...byRank, 'name-taken'] },
    requiringRank('leader', (state, { guild }, { name }) => {
      if (namesAlike(state.guilds, name).some((each) => each.guild !== guild)) return reject('name-taken');
      return shown(state, state.guilds.update(guild, { name }));
    }),
  ),
  /** The treasury must be empty, with no gold in transit. */
  disband: call(
    { refuses: [...byRank, 'has-gold'] },
    requiringRank('leader', (state, { guild, of }) => {
      if (sumOf(of.treasury) > 0) return reject('has-gold');
      for (const each of state.members.by('guild', guild)) dismiss(state, each);
      for (const { number } of state.invitations.by('guild', guild)) state.invitations.delete(number);
      state.guilds.delete(guild);
    }),
  ),
  /** The leader becomes an officer. */
  handOver: call(
    { takes: other, returns: guild, refuses: onMember },
    outranking('leader', (state, { player, of }) =>
      isActive(state, player)
        ? shown(state, makeLeader(state, of, player))
        : reject('not-a-member', "a banned or deleted member can't lead"),
    ),
  ),
  promote: call(
    { takes: other, returns: member, refuses: [...onMember, 'already-officer'] },
    rankChangeRule('officer', reject('already-officer')),
  ),
  demote: call(
    { takes: other, returns: member, refuses: [...onMember, 'not-an-officer'] },
    rankChangeRule('member', reject('not-an-officer')),
  ),
  /** Members hold no invitation, so a player who was kicked, was banned or left needs a new one. */
  kick: call(
    { takes: other, returns: guild, refuses: onMember },
    outranking('officer', (state, kicked) => {
      dismiss(state, kicked);
      return shown(state, kicked.of);
    }),
  ),
  /** The leader stays until the guild is handed over or disbanded. */
  leave: call({ refuses: ['no-guild', 'leader-stays'] }, (state: Guilds) => {
    const asker = memberOf(state, state.player);
    if (asker === undefined) return reject('no-guild');
    if (asker.rank === 'leader') return reject('leader-stays');
    dismiss(state, asker);
  }),
  invite: call(
    {
      takes: other,
      returns: invitation,
      refuses: [...byRank, 'in-a-guild', 'banned', 'already-invited', 'too-many-invitations'],
    },
    requiringRank('officer', (state, { guild, of }, { player }) => {
      const { invitations, now, player: by } = state;
      if (state.members.get(player)) return reject('in-a-guild');
      if (of.banned.includes(player)) return reject('banned');
      if (isGone(state.here, player)) return reject('banned', 'this player is deleted or erased');
      if (invitationOf(state, guild, player)) return reject('already-invited');
      const isFull =
        invitations.countBy('guild', guild) >= GUILD_INVITATIONS_MAX ||
        (!isRevised(state.here, 'sender-shares') && invitations.countBy('player', player) >= RECEIVED_INVITATIONS_MAX);
      if (isFull) return reject('too-many-invitations');
      const expiresAtMs = Math.ceil((now + INVITATION_OPEN_MS) / MINUTE_MS) * MINUTE_MS;
      const sent = invitationShown(state, invitations.insert({ guild, player, by, expiresAtMs }));
      state.tell(player, 'invited', sent);
      return sent;
    }),
  ),
  uninvite: call(
    { takes: other, refuses: [...byRank, 'not-invited'] },
    requiringRank('officer', (state, { guild }, { player }) => uninvite(state, guild, player)),
  ),
  accept: call(
    { takes: numbered, returns: guild, refuses: ['not-invited', 'in-a-guild', 'guild-full'] },
    (state: Guilds, { guild }) => {
      const { guilds, members, player } = state;
      const joined = guilds.get(guild);
      if (joined === undefined || !invitationOf(state, guild, player)) return reject('not-invited');
      if (members.get(player)) return reject('in-a-guild');
      if (members.countBy('guild', guild) >= GUILD_MEMBERS_MAX) return reject('guild-full');
      uninvite(state, guild, player);
      join(state, guild);
      return shown(state, callerOf(state)?.of ?? joined);
    },
  ),
  decline: call({ takes: numbered, refuses: ['not-invited'] }, (state: Guilds, { guild }) =>
    uninvite(state, guild, state.player),
  ),
  /** Also removes the player from the guild, and withdraws their invitation. */
  ban: call(
    { takes: other, returns: guild, refuses: [...byRank, 'already-banned', 'too-many-bans'] },
    requiringRank('officer', (state, asker, { player }) => {
      const { guild, banned } = asker.of;
      const found = memberOf(state, player);
      const banished = found?.guild === guild ? found : undefined;
      if (banished && !isAbove(asker, banished)) return reject('rank-too-low');
      if (banned.includes(player)) return reject('already-banned');
      if (banned.length >= GUILD_BANS_MAX) return reject('too-many-bans');
      if (banished) dismiss(state, banished);
      uninvite(state, guild, player);
      return shown(state, state.guilds.update(guild, { banned: [...banned, player] }));
    }),
  ),
  unban: call(
    { takes: other, refuses: [...byRank, 'not-banned'] },
    requiringRank('officer', ({ guilds }, { guild, of: { banned } }, { player }) => {
      if (!banned.includes(player)) return reject('not-banned');
      guilds.update(guild, { banned: banned.filter((each) => each !== player) });
    }),
  ),
  /** Asks the economy for the player's gold. The player gets `collected` once that is decided. */
  deposit: call(
    { takes: some, returns: treasury, refuses: ['no-guild', 'too-much-gold', 'too-busy'] },
    (state: Guilds, { gold }) => {
      const { guilds, player, send, here } = state;
      const closed = noTradeRefusal(here);
      if (closed) return closed;
      const of = memberOf(state, player)?.of;
      if (of === undefined) return reject('no-guild');
      const { guild, treasury } = of;
      if (sumOf(treasury) + gold > GOLD_MAX) return reject('too-much-gold');
      send('collect', { guild, player, gold });
      return guilds.update(guild, { treasury: { ...treasury, arriving: treasury.arriving + gold } }).treasury;
    },
  ),
  /** Sends gold to the player, who gets `paid` once that is decided. Gold that doesn't fit comes back. */
  withdraw: call(
    { takes: some, returns: treasury, refuses: [...byRank, 'not-enough-gold', 'too-busy'] },
    requiringRank('officer', ({ guilds, player, send }, { guild, of }, { gold }) => {
      const { gold: free, arriving, leaving } = of.treasury;
      if (free < gold) return reject('not-enough-gold');
      send('pay', { guild, player, gold });
      return guilds.update(guild, { treasury: { gold: free - gold, arriving, leaving: leaving + gold } }).treasury;
    }),
  ),
};

const calls = guildsDefinition
  .savedAs(
    1,
    {
      guilds: {
        name: 'guilds',
        told: ['name', 'leader', 'treasury'],
        ordered: [],
        manyOf: ['name'],
        // Other logs may still grant access to a lost guild's number.
        skipsLostNumbers: true,
        columns: { treasury: booked },
        archived: ({ name, leader, treasury: { gold } }) => ({ name, leader, gold }),
      },
      members: {
        name: 'guild_members',
        ordered: [],
        archived: ({ player, guild }, state) => ({ guild, rank: memberOf(state, player)?.rank ?? GONE }),
      },
      invitations: { name: 'invitations', told: [], ordered: ['expiresAtMs'] },
    },
    EXPIRED_PER_ENTRY,
  )
  .commands(rules)
  .commandsBy('operator', {
    /** Pays each treasury to the guild's leader. If the leader is banned or gone, their successor gets it. */
    returnGoods: returningGoods(
      ({ guilds }: Omit<Guilds, 'player'>) => guilds.oldest(guilds.count).filter(({ treasury }) => sumOf(treasury) > 0),
      (state, { guild, leader, treasury: { gold, arriving, leaving } }) => {
        const mayTake = (each: number): boolean => isActive(state, each);
        const player = mayTake(leader)
          ? leader
          : (heirOf(state, { guild, player: leader, rank: 'leader' }, mayTake) ?? leader);
        if (gold === 0 || !state.trySend('pay', { guild, player, gold })) return false;
        state.guilds.update(guild, { treasury: { gold: 0, arriving, leaving: leaving + gold } });
        return true;
      },
    ),
  })
  .queries({
    get: call({ takes: numbered, returns: guild, refuses: ['no-such-guild'] }, (state, { guild }) =>
      guildViewOrRejection(state, state.guilds.get(guild)),
    ),
    named: call({ takes: named, returns: guild, refuses: ['no-such-guild'] }, (state, { name }) =>
      guildViewOrRejection(state, namesAlike(state.guilds, name)[0]),
    ),
    /** Returns the player's guild and membership, or `null` if they have none. */
    of: call(
      { takes: other, returns: t.object({ guild: t.object(guild), member: t.object(member) }).optional },
      (state, { player }) => {
        const found = memberOf(state, player);
        return found === undefined ? null : { guild: shown(state, found.of), member: memberShown(state, found) };
      },
    ),
    /** Lists members in joining order, starting after `after`. `more` says whether others follow. */
    members: call(
      {
        takes: { ...numbered, after: t.int },
        returns: { members: t.list(t.object(member), MEMBERS_PER_PAGE), more: t.flag },
        refuses: ['no-such-guild'],
      },
      (state, { guild, after }) => {
        if (!state.guilds.get(guild)) return reject('no-such-guild');
        const left = state.members.by('guild', guild).filter(({ joined }) => joined > after);
        const members = left.slice(0, MEMBERS_PER_PAGE).flatMap(({ player }) => memberOf(state, player) ?? []);
        return { members: members.map((each) => memberShown(state, each)), more: left.length > MEMBERS_PER_PAGE };
      },
    ),
    /** Lists the invitations to the player, oldest first. */
    invitations: call({ returns: t.list(t.object(invitation), LISTED_INVITATIONS_MAX) }, (state) =>
      open(state, 'player', state.player),
    ),
    /** Lists the invitations from the player's guild, oldest first. */
    invited: call({ returns: t.list(t.object(invitation), GUILD_INVITATIONS_MAX), refuses: ['no-guild'] }, (state) => {
      const guild = state.members.get(state.player)?.guild;
      return guild === undefined ? reject('no-guild') : open(state, 'guild', guild);
    }),
    /** Lists the players banned from the player's guild, oldest ban first. */
    banned: call({ returns: t.list(t.object(person), GUILD_BANS_MAX), refuses: ['no-guild'] }, (state) => {
      return memberOf(state, state.player)?.of.banned.map((each) => personOf(state, each)) ?? reject('no-guild');
    }),
    /** Returns the treasury of the player's guild. */
    treasury: call(
      { returns: treasury, refuses: ['no-guild'] },
      (state) => memberOf(state, state.player)?.of.treasury ?? reject('no-guild'),
    ),
  })
  .queriesBy('operator', {
    /** Adds up all guilds. The audit of holdings counts their gold as locked. */
    audit: call({ returns: { guilds: t.int, members: t.int, ...treasury } }, ({ guilds, members }) =>
      atOnce(guildTotals(guilds.oldest(guilds.count), members.count)),
    ),
  })
  .at('invitations.expiresAtMs', ({ invitations }, { number }) => void invitations.delete(number))
  .onEvent(goldCollected, (state, answer) => settle(state, answer, 'arriving'))
  .onEvent(goldPaid, (state, answer) => settle(state, answer, 'leaving'));

export const guilds: StockFeature<typeof calls> = {
  ...withCountedAudit(stockFeature('guilds', calls), countGuilds),
  stockTraits: guildTraits,
};

/** Wraps a rule that needs at least the rank `least`. */
function requiringRank<Args, Result>(least: GuildRank, run: (state: Guilds, asker: Member, args: Args) => Result) {
  return (state: Guilds, args: Args): Result | Rejection<'no-guild'> | Rejection<'rank-too-low'> => {
    const asker = callerOf(state);
    if (asker === undefined) return reject('no-guild');
    return heightOf(asker.rank) >= heightOf(least) ? run(state, asker, args) : reject('rank-too-low');
  };
}

/** Wraps a rule that acts on a lower-ranked member of the caller's guild. */
function outranking<Result>(least: GuildRank, run: (state: Guilds, member: Member) => Result) {
  return (
    state: Guilds,
    { player }: { readonly player: number },
  ): Result | Rejection<'no-guild'> | Rejection<'not-a-member'> | Rejection<'rank-too-low'> => {
    const [asker, acted] = [callerOf(state), memberOf(state, player)];
    if (asker === undefined) return reject('no-guild');
    if (acted?.guild !== asker.guild) return reject('not-a-member');
    return isAbove(asker, acted) && heightOf(asker.rank) >= heightOf(least)
      ? run(state, acted)
      : reject('rank-too-low');
  };
}

/** Nobody can promote others to their own rank, so only the leader appoints officers. */
function rankChangeRule<Already>(rank: 'officer' | 'member', already: Rejection<Already & string>) {
  return outranking('leader', (state, { player, guild, ...before }) => {
    if (before.rank === rank) return already;
    const { order } = state.members.update(player, { isOfficer: rank === 'officer', order: state.order });
    notify(state, guild, player);
    return { ...personOf(state, player), rank, joined: before.joined, order };
  });
}

function heightOf(rank: GuildRank): number {
  return -guildRanks.indexOf(rank);
}

function isAbove(one: Member, other: Member): boolean {
  return heightOf(one.rank) > heightOf(other.rank);
}

export function memberOf({ guilds, members }: Pick<Seen, 'guilds' | 'members'>, player: number): Member | undefined {
  const found = members.get(player);
  const of = found && guilds.get(found.guild);
  return of && { ...found, of, rank: of.leader === player ? 'leader' : found.isOfficer ? 'officer' : 'member' };
}

/**
 * Returns the caller's membership. First it replaces a leader who has forfeited the guild, because `succession` may
 * have found no heir at its time.
 */
function callerOf(state: Guilds): Member | undefined {
  const caller = memberOf(state, state.player);
  if (caller === undefined || !hasForfeited(state, caller.of.leader)) return caller;
  const leader = { guild: caller.guild, player: caller.of.leader, rank: 'leader' };
  const heir = heirOf(state, leader, (other) => isActive(state, other));
  if (heir !== undefined) makeLeader(state, caller.of, heir);
  return memberOf(state, state.player);
}

/** The former leader becomes an officer. */
export function makeLeader(state: Guilds, { guild, leader }: Row<'guilds'>, heir: number): Row<'guilds'> {
  const both = [leader, heir];
  for (const each of both) state.members.update(each, { isOfficer: true, order: state.order });
  const led = state.guilds.update(guild, { leader: heir });
  for (const each of both) notify(state, guild, each);
  return led;
}

function join(state: Guilds, guild: number): void {
  const { members, player, order } = state;
  members.insert({ player, guild, isOfficer: false, joined: order, order });
  notify(state, guild, player);
}

function dismiss(state: Guilds, { player, guild }: Pick<Member, 'player' | 'guild'>): void {
  state.members.delete(player);
  notify(state, guild, player);
}

/** Sends a changed membership to every region's roster, and to the player unless they made the change. */
function notify(state: Guilds, guild: number, player: number): void {
  const now = membershipNow(state, player);
  if (player !== state.player) state.tell(player, 'changed', { guild, player, rank: now.rank, order: state.order });
  // If the queue is full, the guild's next count sends the change.
  state.trySend('memberChanged', now);
}

/** Returns a player's current membership for the roster. A departure sorts after the entry's other changes. */
export function membershipNow(state: Seen & Pick<Guilds, 'now' | 'order'>, player: number): Membership {
  const { now: atMs, order: entry } = state;
  const { guild, rank, joined, order } = memberOf(state, player) ?? { guild: 0, rank: GONE, joined: 0, order: entry };
  return {
    player,
    guild,
    rank,
    name: state.names.of(player),
    joined,
    order,
    atMs,
    at: 2 * entry + (rank === GONE ? 1 : 0),
  };
}

/** Finds an open invitation. An expired one doesn't count, even before it's deleted. */
export function invitationOf(
  { invitations, now }: Pick<Guilds, 'now'> & Pick<Seen, 'invitations'>,
  guild: number,
  player: number,
): Row<'invitations'> | undefined {
  // A guild's invitations are bounded, and a player's aren't.
  return invitations.by('guild', guild).find((each) => each.player === player && each.expiresAtMs > now);
}

function uninvite(state: Guilds, guild: number, player: number): Rejection<'not-invited'> | undefined {
  const found = invitationOf(state, guild, player);
  if (found === undefined) return reject('not-invited');
  state.invitations.delete(found.number);
}

/** Records that gold in transit has arrived or come back. */
function settle(
  { guilds, tell }: Pick<Guilds, 'guilds' | 'tell'>,
  answer: AnsweredGold,
  way: 'arriving' | 'leaving',
): void {
  const { guild, player, gold, reason } = answer;
  const found = guilds.get(guild);
  // An accepted loss may have taken the guild, or only its request.
  if (found === undefined) return noteLimit('lost-guilds', `player ${player} with ${gold} gold`);
  const { treasury } = found;
  const reserved = Math.min(gold, treasury[way]);
  const free = treasury.gold - (way === 'leaving' ? gold - reserved : 0);
  const isOurs = (reason === '') === (way === 'arriving');
  guilds.update(guild, {
    treasury: { ...treasury, [way]: treasury[way] - reserved, gold: Math.max(0, free + (isOurs ? gold : 0)) },
  });
  tell(player, way === 'arriving' ? 'collected' : 'paid', answer);
}

function personOf({ names }: Pick<Seen, 'names'>, player: number): ObjectOf<typeof person> {
  return { player, name: names.of(player) };
}

function shown(state: Pick<Seen, 'names' | 'members'>, { guild, name, leader, foundedAtMs }: Row<'guilds'>): Guild {
  return { guild, name, leader: personOf(state, leader), members: state.members.countBy('guild', guild), foundedAtMs };
}

function guildViewOrRejection(state: Seen, found: Row<'guilds'> | undefined): Guild | Rejection<'no-such-guild'> {
  return found === undefined ? reject('no-such-guild') : shown(state, found);
}

function memberShown(state: Seen, { player, rank, joined, order }: Member): GuildMember {
  return { ...personOf(state, player), rank, joined, order };
}

function invitationShown(state: Seen, { guild, player, by, expiresAtMs }: Row<'invitations'>): GuildInvitation {
  return {
    ...personOf(state, player),
    guild,
    guildName: state.guilds.get(guild)?.name ?? '',
    by: personOf(state, by),
    expiresAtMs,
  };
}

function open(state: Seen & Pick<Guilds, 'now'>, column: 'guild' | 'player', value: number): GuildInvitation[] {
  const all = state.invitations.by(column, value).filter(({ expiresAtMs }) => expiresAtMs > state.now);
  return fairlyListed(all, LISTED_INVITATIONS_MAX, ({ by }) => by).map((each) => invitationShown(state, each));
}
