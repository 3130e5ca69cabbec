// Keeps a borrowed slot in the hub for the handlers of an event, so that no loss parts their changes from its sender's.
//
// `repaired-events.ts` asks for it, and `loans.ts` waits.
// 1. The slot leaves after those handlers have run, unless they wait for its home or for a shard that is away.
// 2. So a home that claims a later copy has their changes, and a restored hub must not make them again.
import { frontOf, type Job, type Loan } from './home-state.ts';
import { playerLine } from './lines.ts';
import type { Shard } from './shard.ts';

/** The hub looks for a handler among this many waiting jobs of the player. */
const JOBS_SEARCHED = 64;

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
  return line.some(({ work }) => work.kind === 'event' && work.origin === number);
}

/** A player who lives in the hub has no loan. Only a new claim then shows a later copy. */
export function ticketOf({ state: { loans, claims } }: Shard, player: number): number {
  return Math.max(loans.get(player)?.ticket ?? 0, claims.get(player)?.ticket ?? 0);
}

/** Returns whether a claimed copy of the slot has this job's changes already. */
export function isClaimedAfter({ state, isHub }: Shard, job: Job, copy: Pick<Loan, 'player' | 'ticket'>): boolean {
  // The slot hasn't waited for late work. And a home that has kept a job through the loss hasn't run it.
  if (job.isLate || (!isHub && job.sinceMs < state.loss.get().atMs)) return false;
  return (state.claims.get(copy.player)?.ticket ?? 0) > copy.ticket;
}
