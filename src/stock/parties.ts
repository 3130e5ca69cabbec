// Parties: players form small groups, and wait in queues until a match fills one.
//
// A world file calls `parties()`, and lists the result in `stock`. Guarantee: linearizable, because parties cross regions.
// 1. A player has one party and one ticket at most.
// 2. A ticket is matched once, whichever server dies, and is never split.
// 3. With `realms: true`, parties and queues belong to a realm, and need no hub.
// Kept code runs today's version of these rules. So a correction must check the log's revision.
import type { OfferedBy, Offers } from '../authoring/builder/feature.ts';
import { call, t } from '../authoring/index.ts';
import type { MadeStock } from '../authoring/core/names.ts';
import type { Mirrorable, MirrorSource } from '../authoring/mirrors/mirror-source.ts';
import { mirroredTable } from '../authoring/mirrors/mirrored-table.ts';
import type { SomeFeature } from '../authoring/core/plan.ts';
import type { Event } from '../authoring/core/push.ts';
import { InvalidInputError } from '../base/errors.ts';
import type { Call, FeatureOffer } from '../wire/calls/offer.ts';
import type { DrawDeed } from '../world/test-players/deed.ts';
import { partyDeeds } from './party-deeds.ts';
import {
  type Invitations,
  isOpen,
  LISTED_MAX,
  memberCommands,
  noteAbsence,
  noteReturn,
  noteTravel,
  SENT_MAX,
} from './party-members.ts';
import { type PartyOptions, type PartySizes, readPartyOptions } from './party-options.ts';
import { checkTicket, queueCommands } from './party-queue.ts';
import {
  partyDefinition,
  partyOf,
  type PartyState,
  playerList,
  queueName,
  realmPartyDefinition,
  removeMember,
} from './party-tables.ts';
import { removed } from '../authoring/core/table.ts';
import { fairlyListed } from '../system/sender-shares.ts';
import { reach } from '../world/findings/rule-reach.ts';
import { OTHER_REALM } from '../world/findings/realm-bounds.ts';

/** The methods that `mirror(party)` gives a regional rule. */
export interface PartyMirror {
  /** Returns the members of a player's party, leader first. It's just the player if the region knows no party. */
  of(player: number): readonly number[];
}

type Offer = OfferedBy<ReturnType<typeof partyFeature>>;
type Commands<Queue> = Omit<Offer['commands'], 'queue'> & {
  readonly queue: Offer['commands']['queue'] extends Call<infer _Args, infer Result>
    ? Call<{ name: Queue }, Result>
    : never;
};

/** The result of `parties()`. List it in `stock`, and pass it to `mirror` and `.on`. */
export interface Parties<Queue extends string = string>
  extends
    MadeStock<'parties'>,
    Mirrorable<PartyMirror>,
    Offers<FeatureOffer<'linearizable', Commands<Queue>, Offer['queries'], Offer['pushes']>> {
  readonly guarantee: 'linearizable';
  /** The event `matched` has the queue's name and the players, leader first. */
  readonly parts: { readonly matched: Event<{ queue: Queue; players: readonly number[] }> };
  /**
   * Draws a party call for the test players of `fault sim` and `fault chaos`. Call it from your world file's
   * `nextAction`.
   */
  readonly nextAction: DrawDeed;
}

const PER_REALM = { perRealm: true };

const mine = {
  leader: t.player,
  members: playerList,
  invitations: t.list(t.object({ from: t.player, expiresAt: t.int }), LISTED_MAX),
  invited: t.list(t.object({ player: t.player, expiresAt: t.int }), SENT_MAX),
  ticket: t.object({ queue: queueName, since: t.int }).optional,
};

/**
 * Players form parties, and wait in queues for a dungeon. Call it once, and list the result in `stock`.
 *
 * @example
 * export default world({ dungeon }, { stock: [parties({ max: 5 })] });
 */
export function parties<Queue extends string = never>(options: PartyOptions<Queue>): Parties<Queue> {
  const sizes = readPartyOptions(options);
  const { kind, guarantee, parts, '~plan': plan } = partyFeature(sizes);
  const made: MadeStock<'parties'> = {
    kind,
    guarantee,
    parts,
    name: 'parties',
    '~plan': plan,
    // A world that is still one realm may take the option back.
    '~planFor': ({ hasRealms }) =>
      hasRealms ? realmPartyFeature(sizes)['~plan'] : { ...plan, parts: { ...plan.parts, invites: removed } },
    '~stock': (own) => {
      if (sizes.queues.size > 0 && !own.some(takesMatches)) throw new InvalidInputError(NO_HANDLER);
    },
  };
  // The rules know the names of queues only as texts.
  return { ...made, '~mirror': partyMirror(made), nextAction: partyDeeds(sizes) } as unknown as Parties<Queue>;
}

const NO_HANDLER =
  "parties() has queues, but no regional feature takes their matches: add .on(party, 'matched', …) to one";

function takesMatches({ guarantee, '~plan': { taken } }: SomeFeature): boolean {
  return guarantee === 'regional' && taken.some(({ from, event }) => event === 'matched' && from && '~stock' in from);
}

function partyFeature(sizes: PartySizes) {
  return partyDefinition(sizes)
    .commands({ ...memberCommands(sizes), ...queueCommands(sizes) })
    .queries({
      // It doesn't read the time, so gateways ask again only after a change. A timer deletes expired invitations.
      mine: call({ returns: mine }, (state) => viewOf(state, state.invitations)),
    })
    .joined(noteReturn)
    .left(noteAbsence)
    .at('absent.leavesAt', (state, { player }) => removeMember(state, player))
    .at('invitations.expiresAt', ({ invitations }, { id }) => void invitations.delete(id))
    .at('tickets.checkAt', (state, ticket) => checkTicket(state, ticket, sizes));
}

/** The rules without `perRealm` read by key. So they stay right while a member's rows are moving to another realm. */
function realmPartyFeature(sizes: PartySizes): SomeFeature {
  const { leave, kick, ...inviting } = memberCommands(sizes, [OTHER_REALM]);
  const { queue, cancel } = queueCommands(sizes);
  return realmPartyDefinition(sizes)
    .commands({ ...inviting, queue }, PER_REALM)
    .commands({ leave, kick, cancel })
    .queries({ mine: call({ returns: mine }, (state) => viewOf(state, state.invites)) }, PER_REALM)
    .joined(noteReturn)
    .left(noteAbsence)
    .travelled(noteTravel)
    .at('absent.leavesAt', (state, { player }) => removeMember(state, player))
    .at('invites.expiresAt', ({ invites }, { from, player }) => void invites.delete({ from, player }))
    .at('tickets.checkAt', (state, ticket) => checkTicket(state, ticket, sizes), PER_REALM);
}

type Viewed = Parameters<typeof partyOf>[0] & {
  readonly player: number;
  readonly tickets: Pick<PartyState['tickets'], 'get'>;
};

function viewOf(state: Viewed, invitations: Invitations) {
  const { tickets, player } = state;
  // A traveller leaves their party a moment after their realm.
  const members = partyOf(state, player).filter((member) => reach.realm?.residents.has(member) !== false);
  const [leader = player] = members;
  const received = invitations.by('player', player).filter((each) => isOpen(state, each));
  return {
    leader,
    members,
    invitations: fairlyListed(received, LISTED_MAX, ({ from }) => from),
    invited: invitations.by('from', leader).filter((each) => isOpen(state, each)),
    ticket: tickets.get(leader) ?? null,
  };
}

function partyMirror(made: SomeFeature): MirrorSource<PartyMirror> {
  const source = mirroredTable(made, 'members');
  return {
    ...source,
    companionsIn: (row) => (row as { readonly party: readonly number[] }).party,
    methods(valueOf) {
      const rows = source.methods(valueOf);
      return { of: (player) => (rows.get(player)?.['party'] as readonly number[] | undefined) ?? [player] };
    },
  };
}
