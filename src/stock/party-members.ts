// The rules by which players join and leave parties. `parties.ts` adds them to the feature.
//
// An invitation keeps its row until it's accepted or expires, even if it's declined. So nobody can repeat it sooner.
import { call, reject, t } from '../authoring/index.ts';
import { PARTY_MEMBERS_MAX, type PartySizes } from './party-options.ts';
import { formParty, leaderOf, type PartyContext, partyOf, removeMember, reviewLeader } from './party-tables.ts';
import { isActive } from '../world/core/player-status.ts';

const INVITATION_OPEN_MS = 60_000;
/** A player sees at most this many invitations. Declining one makes room. */
export const RECEIVED_MAX = 8;
/** A leader can invite the largest party at once, and then waits for answers. */
export const SENT_MAX: number = PARTY_MEMBERS_MAX;
/** A reload keeps the party. A player who never returns doesn't hold a place in it for ever. */
const ABSENT_MS_MAX = 600_000;

type Invitation = ReturnType<PartyContext['invitations']['insert']>;

// oxlint-disable-next-line typescript/explicit-module-boundary-types -- clients take their types from the inferred one
export function memberCommands({ max }: PartySizes) {
  return {
    invite: call(
      {
        takes: { player: t.player },
        refuses: ['self', 'not-leader', 'party-full', 'in-party', 'already-invited', 'too-many-invitations'],
      },
      (state: PartyContext, { player }) => {
        const { members, invitations, now, player: from } = state;
        if (player === from) return reject('self');
        if (leaderOf(state, from) !== from) return reject('not-leader');
        if (partyOf(state, from).length >= max) return reject('party-full');
        if (members.get(player)) return reject('in-party');
        const sent = invitations.by('from', from);
        if (sent.some((each) => each.player === player)) return reject('already-invited');
        const received = invitations.by('player', player).filter(({ isDeclined }) => !isDeclined);
        if (sent.length >= SENT_MAX || received.length >= RECEIVED_MAX) return reject('too-many-invitations');
        invitations.insert({ from, player, expiresAt: now + INVITATION_OPEN_MS, isDeclined: false });
      },
    ),
    accept: call(
      { takes: { from: t.player }, refuses: ['no-invitation', 'in-party', 'party-full'] },
      (state: PartyContext, { from }) => {
        const invitation = invitationFrom(state, from);
        if (invitation === undefined) return reject('no-invitation');
        if (state.members.get(state.player)) return reject('in-party');
        const party = partyOf(state, from);
        if (party.length >= max) return reject('party-full');
        state.invitations.delete(invitation.id);
        formParty(state, [...party, state.player]);
      },
    ),
    decline: call({ takes: { from: t.player }, refuses: ['no-invitation'] }, (state: PartyContext, { from }) => {
      const invitation = invitationFrom(state, from);
      if (invitation === undefined) return reject('no-invitation');
      state.invitations.update(invitation.id, { isDeclined: true });
    }),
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
  const { members, absent, invitations, tickets, player, now } = state;
  tickets.delete(leaderOf(state, player));
  for (const { id } of invitations.by('from', player)) invitations.update(id, { isDeclined: true });
  if (!members.get(player)) return;
  if (!isActive(state, player)) return removeMember(state, player);
  absent.put({ player, leavesAt: now + ABSENT_MS_MAX });
  reviewLeader(state, player);
}

/** Runs when a player enters the world. They lead their party if all others are away. */
export function noteReturn(state: PartyContext): void {
  if (state.absent.delete(state.player)) reviewLeader(state, state.player);
}

function invitationFrom(state: PartyContext, from: number): Invitation | undefined {
  const found = state.invitations.by('from', from).find(({ player }) => player === state.player);
  return found !== undefined && found.expiresAt > state.now && isOpen(state, found) ? found : undefined;
}
