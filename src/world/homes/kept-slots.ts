// Keeps a borrowed slot in the hub for the handlers of an event, so that no loss parts their changes from its sender's.
//
// `repaired-events.ts` asks for it, and `loans.ts` waits.
// 1. The slot leaves after those handlers have run, unless they wait for its home or for a shard that is away.
// 2. So a restored hub doesn't repeat their changes if the home claims a later copy.
import type { Work } from '../../wire/economy/home-letters.ts';
import { frontOf, type Job, type Loan } from './home-state.ts';
import { playerLine } from './lines.ts';
import type { Shard } from './shard.ts';

/** The hub looks for a handler among this many waiting jobs of the player. */
const JOBS_SEARCHED = 64;
/** An event's work has this `number` if a slot may have waited for it before a loss. The mark travels with the work. */
const AWAITED = 1;

export function keepForEvents({ state: { loans }, events, number }: Shard, player: number): void {
  if (loans.get(player)?.isHere === true) loans.update(player, { askedMs: events.state.outboxes.lastMs(number) });
}

export function awaitsEvents(shard: Shard, { player, askedMs }: Loan): boolean {
  if (askedMs === 0) return false;
  const { outboxes, cursors } = shard.events.state;
  return outboxes.waitsSince(shard.number, askedMs, cursors.get(shard.number)?.upTo) || hasHandlerInLine(shard, player);
}

/** A job that waits in its owner's line hasn't named the slots that it needs. */
function hasHandlerInLine({ state, perRealm, number }: Shard, player: number): boolean {
  const line = frontOf<Job>(state.jobs, playerLine(player), JOBS_SEARCHED);
  // Work with `perRealm` waits in the home for this very slot.
  if (line[0] === undefined || perRealm.has(line[0].work.rule)) return false;
  return line.some(({ work }) => isOwnEvent(work, number));
}

/** A player who lives in the hub has no loan. Only a new claim then shows a later copy. */
export function ticketOf({ state: { loans, claims } }: Shard, player: number): number {
  return Math.max(loans.get(player)?.ticket ?? 0, claims.get(player)?.ticket ?? 0);
}

/** The hub calls it as it drops a copy. Late work and retried events get no mark, because no slot has waited for them. */
export function markAwaitedWork({ state: { loans, jobs }, number }: Shard, player: number): void {
  const loan = loans.get(player);
  if (loan?.isHere !== true || loan.askedMs === 0) return;
  for (const { id, work, isLate } of Array.from(jobs))
    if (isOwnEvent(work, number) && !isLate) jobs.update(id, { work: { ...work, number: AWAITED } });
}

/** Returns whether a claimed copy of the slot has this work's changes already. */
export function isClaimedAfter({ state }: Shard, work: Work, copy: Pick<Loan, 'player' | 'ticket'>): boolean {
  return work.number === AWAITED && (state.claims.get(copy.player)?.ticket ?? 0) > copy.ticket;
}

function isOwnEvent({ kind, origin }: Work, hub: number): boolean {
  return kind === 'event' && origin === hub;
}
