// The tables of `parties`, and the only functions that change a party's members.
//
// `party-members.ts` and `party-queue.ts` write their rules with them. No table depends on the options, so a publish
// that changes those converts nothing.
import { type ContextOf, event, feature, t, table } from '../authoring/index.ts';
import { type Column, column } from '../wire/columns.ts';
import { integer } from '../wire/schema.ts';
import { PARTY_MEMBERS_MAX, type PartySizes, QUEUE_NAME_MAX } from './party-options.ts';
import { removed } from '../authoring/core/table.ts';

export const playerList = t.list(t.player, PARTY_MEMBERS_MAX);
export const queueName = t.text(1, QUEUE_NAME_MAX).kept;

const onlyDeleted = (_before: unknown, after: unknown): string | undefined =>
  after === undefined ? undefined : 'staff can only delete this row';

/** Calls and events list the names. So an event of a new queue waits until its region has the new rules. */
export function queueColumn({ queues }: PartySizes): Column<string> {
  return queues.size === 0 ? queueName : t.word(...queues.keys());
}

// oxlint-disable-next-line typescript/explicit-module-boundary-types -- clients take their types from the inferred one
export function partyDefinition(sizes: PartySizes) {
  return feature('linearizable', {
    /** Each member's row lists the whole party, leader first, so a region mirrors one row. A lone player has none. */
    members: table({ player: t.player.key, party: playerList }).checkedBy(
      () => 'all members of a party have the same list, so only their own calls change it',
    ),
    /** These members have left the world. They leave their party at `leavesAt`. */
    absent: table({ player: t.player.key, leavesAt: t.time }).checkedBy(onlyDeleted),
    invitations: table({
      id: t.id,
      from: t.player.index,
      player: t.player.index,
      expiresAt: t.time,
      isDeclined: t.flag,
    }).checkedBy(onlyDeleted),
    /** A ticket stands for its leader's whole party, which has `size` members. */
    tickets: ticketTable(t.serial),
    matched: event({ queue: queueColumn(sizes), players: playerList }),
  });
}

function ticketTable(number: typeof t.serial) {
  return table({
    leader: t.player.key,
    number,
    queue: queueName,
    size: t.int,
    since: t.int,
    checkAt: t.time,
  })
    .index({ line: ['queue', 'size', 'number'] })
    .checkedBy(onlyDeleted);
}

/** Each realm counts its own tickets, so no number is unique. */
const realmSerial: typeof t.serial = column(integer(1, Number.MAX_SAFE_INTEGER), { traits: ['auto', 'index'] });

/** In a world with `realms: true`, each row lives with a player. A key can't change, so invitations get a new table. */
// oxlint-disable-next-line typescript/explicit-module-boundary-types -- rules take their types from the inferred one
export function realmPartyDefinition(sizes: PartySizes) {
  const { members, absent, matched } = partyDefinition(sizes).parts;
  return feature('linearizable', {
    members: members.ownedBy('player'),
    absent: absent.ownedBy('player'),
    invitations: removed,
    invites: table({ from: t.player.key, player: t.player.key.index, expiresAt: t.time, isDeclined: t.flag })
      .checkedBy(onlyDeleted)
      .ownedBy('from'),
    tickets: ticketTable(realmSerial).ownedBy('leader'),
    matched,
  });
}

type WorldContext = ContextOf<ReturnType<typeof partyDefinition>>;
type RealmContext = ContextOf<ReturnType<typeof realmPartyDefinition>>;
/** Timers have no calling player. */
export type PartyState = Omit<WorldContext, 'player' | 'invitations'>;
export type PartyContext = PartyState &
  Pick<WorldContext, 'player'> &
  (Pick<WorldContext, 'invitations'> | Pick<RealmContext, 'invites'>);
interface Members {
  readonly members: Pick<PartyState['members'], 'get'>;
}

/** Returns the members of a player's party, leader first. A lone player is the only member. */
export function partyOf({ members }: Members, player: number): readonly number[] {
  return members.get(player)?.party ?? [player];
}

export function leaderOf(state: Members, player: number): number {
  return partyOf(state, player)[0] ?? player;
}

/** Makes these players one party, and cancels their tickets. Pass whole parties, or what remains of one. */
export function formParty(state: PartyState, players: readonly number[]): void {
  const { members, absent, tickets } = state;
  const party = withPresentLeader(state, players);
  for (const player of party) {
    tickets.delete(player);
    if (party.length > 1) members.put({ player, party });
    else if (members.delete(player)) absent.delete(player);
  }
}

/** Gives the lead of a player's party to a member who is in the world, if its leader isn't. */
export function reviewLeader(state: PartyState, player: number): void {
  const party = partyOf(state, player);
  if (withPresentLeader(state, party) !== party) formParty(state, party);
}

/** Moves the first member who is in the world to the front. */
function withPresentLeader({ absent }: PartyState, party: readonly number[]): readonly number[] {
  const leader = party.find((player) => !absent.get(player));
  return leader === undefined || leader === party[0] ? party : [leader, ...party.filter((each) => each !== leader)];
}

/** If the player was the leader, the next member who is in the world leads. */
export function removeMember(state: PartyState, player: number): void {
  const others = partyOf(state, player).filter((each) => each !== player);
  formParty(state, others);
  formParty(state, [player]);
}
