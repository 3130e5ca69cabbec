// The rules by which parties wait in a queue and are matched. `parties.ts` adds them to the feature.
//
// One entry removes the tickets, forms the party and sends `matched`. So a ticket is matched once, and never split.
import { call, reject } from '../authoring/index.ts';
import type { PartySizes } from './party-options.ts';
import { formParty, leaderOf, type PartyContext, partyOf, type PartyState, queueColumn } from './party-tables.ts';
import { reach } from '../world/findings/rule-reach.ts';

/** A new ticket is matched at once. This check finds matches after a publish, or after a full outbox. */
const CHECK_EVERY_MS = 30_000;
/** After this time, a player has probably stopped waiting. */
const TICKET_MS_MAX = 1_800_000;

type Ticket = ReturnType<PartyState['tickets']['insert']>;

// oxlint-disable-next-line typescript/explicit-module-boundary-types -- clients take their types from the inferred one
export function queueCommands(sizes: PartySizes) {
  return {
    queue: call(
      {
        takes: { name: queueColumn(sizes) },
        refuses: ['no-such-queue', 'not-leader', 'already-queued', 'party-too-large', 'offline'],
      },
      (state: PartyContext, { name: queue }) => {
        const { tickets, absent, player: leader, now } = state;
        const [size, party] = [sizes.queues.get(queue), partyOf(state, leader)];
        if (size === undefined) return reject('no-such-queue');
        if (party[0] !== leader) return reject('not-leader');
        if (tickets.get(leader)) return reject('already-queued');
        if (party.length > size) return reject('party-too-large');
        if (party.some((member) => member !== leader && absent.get(member))) return reject('offline');
        tickets.insert({ leader, queue, size: party.length, since: now, checkAt: now + CHECK_EVERY_MS });
        match(state, queue, size);
      },
    ),
    /** Any member can cancel, because a match moves them all. */
    cancel: call({ refuses: ['not-queued'] }, (state: PartyContext) =>
      state.tickets.delete(leaderOf(state, state.player)) ? undefined : reject('not-queued'),
    ),
  };
}

/** Cancels a ticket that is too old, or fits no queue of today's options. Otherwise it looks for a match again. */
export function checkTicket(state: PartyState, ticket: Ticket, { queues }: PartySizes): void {
  const { tickets, now } = state;
  const size = queues.get(ticket.queue) ?? 0;
  if (ticket.size > size || now >= ticket.since + TICKET_MS_MAX) return void tickets.delete(ticket.leader);
  tickets.update(ticket.leader, { checkAt: now + CHECK_EVERY_MS });
  match(state, ticket.queue, size);
}

function match(state: PartyState, queue: string, size: number, skipped: readonly number[] = []): void {
  const chosen = oldestThatFill(candidates(state, queue, size, skipped), size);
  const far = chosen.filter((ticket) => isOutOfReach(state, ticket)).map((ticket) => ticket.leader);
  if (far.length > 0) return match(state, queue, size, [...skipped, ...far]);
  const players = chosen.flatMap(({ leader }) => partyOf(state, leader));
  const [leader] = players;
  if (leader === undefined) return;
  if (state.trySend('matched', { queue, players }, { player: leader })) formParty(state, players);
}

/** A member may be travelling, or their rows may lie behind a cut. Such a ticket must not hold up the realm's queue. */
function isOutOfReach(state: PartyState, { leader }: Ticket): boolean {
  const residents = reach.realm?.residents;
  if (residents === undefined) return false;
  const isFar = (player: number): boolean => !residents.has(player) || residents.isStranded?.(player) === true;
  return isFar(leader) || partyOf(state, leader).some(isFar);
}

/**
 * Returns the oldest tickets of each size, as many as a match could use. The oldest tickets of the whole queue wouldn't
 * do: pairs that wait for a third player would hide every lone player behind them.
 */
function candidates(
  { tickets }: PartyState,
  queue: string,
  places: number,
  skipped: readonly number[],
): readonly Ticket[] {
  const found: Ticket[] = [];
  for (let size = 1; size <= places; size++) {
    found.push(...tickets.range('line', { where: { queue, size }, max: Math.floor(places / size) + skipped.length }));
  }
  return found.filter(({ leader }) => !skipped.includes(leader)).sort((one, other) => one.number - other.number);
}

/** Takes each ticket, oldest first, if younger ones can fill the remaining places. Returns none if no group fills. */
export function oldestThatFill<Each extends { readonly size: number }>(
  tickets: readonly Each[],
  places: number,
): readonly Each[] {
  // For each number of places: the last position from which the tickets can still fill exactly that many.
  const lastStart = new Map([[0, tickets.length]]);
  for (const [position, { size }] of [...tickets.entries()].reverse()) {
    for (let sum = places; sum >= size; sum--) {
      if (!lastStart.has(sum) && lastStart.has(sum - size)) lastStart.set(sum, position);
    }
  }
  let free = places;
  return tickets.filter(({ size }, position) => {
    const isTaken = (lastStart.get(free - size) ?? 0) > position;
    if (isTaken) free -= size;
    return isTaken;
  });
}
