// The rules by which players join and leave parties. `parties.ts` adds them to the feature.
//
// An invitation keeps its row until it's accepted or expires, even if it's declined. So nobody can repeat it sooner.
import { call, reject, t } from '../authoring/index.ts';
import { PARTY_MEMBERS_MAX, type PartySizes } from './party-options.ts';
import { formParty, leaderOf, type PartyContext, partyOf, removeMember, reviewLeader } from './party-tables.ts';
import { isRevised } from '../world/core/revision.ts';
import { isActive } from '../world/core/player-status.ts';

const INVITATION_OPEN_MS = 60_000;
/** A player sees at most this many invitations. They can accept the others too. */
export const LISTED_MAX = 256;
/** Before the gate `sender-shares`, a player can have only this many. */
const RECEIVED_MAX = 8;
/** A leader can invite the largest party at once, and then waits for answers. */
export const SENT_MAX: number = PARTY_MEMBERS_MAX;
/** A reload keeps the party. A player who never returns doesn't hold a place in it for ever. */
const ABSENT_MS_MAX = 600_000;
const UNINVITED = ['self', 'not-leader', 'party-full', 'in-party', 'already-invited', 'too-many-invitations'] as const;

export interface Invitation {
  /** Only the table `invitations` has it. */
  readonly id?: number;
  readonly from: number;
  readonly player: number;
  readonly expiresAt: number;
  readonly isDeclined: boolean;
}

export interface Invitations {
  by(column: 'from' | 'player', player: number): readonly Invitation[];
}

// oxlint-disable-next-line typescript/explicit-module-boundary-types -- clients take their types from the inferred one
export function memberCommands({ max }: PartySizes, ofRealms: readonly 'other-realm'[] = []) {
  return {
    invite: call(
      { takes: { player: t.player }, refuses: [...UNINVITED, ...ofRealms] },
      (state: PartyContext, { player }) => {
        const { members, now, player: from } = state;
        const invitations = invitationsIn(state);
        if (player === from) return reject('self');
        if (leaderOf(state, from) !== from) return reject('not-leader');
        if (partyOf(state, from).length >= max) return reject('party-full');
        if (members.get(player)) return reject('in-party');
        const sent = invitations.by('from', from);
        if (sent.some((each) => each.player === player)) return reject('already-invited');
        const isFull =
          !isRevised(state.here, 'sender-shares') &&
          invitations.by('player', player).filter(({ isDeclined }) => !isDeclined).length >= RECEIVED_MAX;
        if (sent.length >= SENT_MAX || isFull) return reject('too-many-invitations');
        invitations.insert({ from, player, expiresAt: now + INVITATION_OPEN_MS, isDeclined: false });
      },
    ),
    accept: call(
      { takes: { from: t.player }, refuses: ['no-invitation', 'in-party', 'party-full', ...ofRealms] },
      (state: PartyContext, { from }) => {
        const invitation = invitationFrom(state, from);
        if (invitation === undefined) return reject('no-invitation');
        if (state.members.get(state.player)) return reject('in-party');
        const party = partyOf(state, from);
        if (party.length >= max) return reject('party-full');
        if ('invites' in state) state.invites.delete({ from, player: state.player });
        else state.invitations.delete(invitation.id ?? 0);
        formParty(state, [...party, state.player]);
      },
    ),
    decline: call(
      { takes: { from: t.player }, refuses: ['no-invitation', ...ofRealms] },
      (state: PartyContext, { from }) => {
        const invitation = invitationFrom(state, from);
        if (invitation === undefined) return reject('no-invitation');
        decline(state, invitation);
      },
    ),
    leave: call({ refuses: ['not-in-party'] }, (state: PartyContext) =>
      state.members.get(state.player) ? removeMember(state, state.player) : reject('not-in-party'),
    ),
    kick: call(
      { takes: { player: t.player }, refuses: ['self', 'not-leader', 'not-a-member'] },
      (state: PartyContext, { player }) => {
        if (player === state.player) return reject('self');
        if (leaderOf(state, state.player) !== state.player) return reject('not-leader');
        return leaderOf(state, player) === state.player ? removeMember(state, player) : reject('not-a-member');
      },
    ),
  };
}

/** An invitation counts only while its sender leads a party, or is alone. */
export function isOpen(state: Parameters<typeof leaderOf>[0], { from, isDeclined }: Invitation): boolean {
  return !isDeclined && leaderOf(state, from) === from;
}

/** Runs when a player leaves the world. Nobody is then matched with them, or accepts their invitations. */
export function noteAbsence(state: PartyContext): void {
  const { members, absent, tickets, player, now } = state;
  tickets.delete(leaderOf(state, player));
  declineSent(state);
  if (!members.get(player)) return;
  if (!isActive(state, player)) return removeMember(state, player);
  absent.put({ player, leavesAt: now + ABSENT_MS_MAX });
  reviewLeader(state, player);
}

/** Runs when a player enters the world. They lead their party if all others are away. */
export function noteReturn(state: PartyContext): void {
  if (state.absent.delete(state.player)) reviewLeader(state, state.player);
}

/** Runs after a player has changed realms. */
export function noteTravel(state: PartyContext): void {
  declineSent(state);
  removeMember(state, state.player);
}

function invitationsIn(state: PartyContext): Invitations & { insert(row: Omit<Invitation, 'id'>): unknown } {
  return 'invites' in state ? state.invites : state.invitations;
}

function declineSent(state: PartyContext): void {
  for (const invitation of invitationsIn(state).by('from', state.player)) decline(state, invitation);
}

function decline(state: PartyContext, { id = 0, from, player }: Invitation): void {
  if ('invites' in state) state.invites.update({ from, player }, { isDeclined: true });
  else state.invitations.update(id, { isDeclined: true });
}

function invitationFrom(state: PartyContext, from: number): Invitation | undefined {
  const found = invitationsIn(state)
    .by('from', from)
    .find(({ player }) => player === state.player);
  return found !== undefined && found.expiresAt > state.now && isOpen(state, found) ? found : undefined;
}
