// Keeps a borrowed slot in the hub for the handlers of an event, so that no loss parts their changes from its sender's.
//
// `repaired-events.ts` asks for it, and `loans.ts` waits.
// 1. The slot leaves after those handlers have run, unless they wait for its home or for a shard that is away.
// 2. So a restored hub doesn't repeat their changes if the home claims a later copy.
// 3. Such a handler's work names the player in `number`, until their slot has its changes. Then it has `AT_HOME`.
import type { Work } from '../../wire/economy/home-letters.ts';
import { frontOf, type Job, type Loan } from './home-state.ts';
import { logLine, playerLine } from './lines.ts';
import type { Shard } from './shard.ts';

/** The hub looks for a handler among this many jobs of a line. */
const JOBS_SEARCHED = 64;
/** No player has this number. */
const AT_HOME: number = Number.MAX_SAFE_INTEGER;

export function keepForEvents({ state: { loans }, events, number }: Shard, player: number): void {
  if (loans.get(player)?.isHere === true) loans.update(player, { askedMs: events.state.outboxes.lastMs(number) });
}

export function awaitsEvents(shard: Shard, { player, askedMs }: Loan): boolean {
  if (askedMs === 0) return false;
  const { outboxes, cursors } = shard.events.state;
  return outboxes.waitsSince(shard.number, askedMs, cursors.get(shard.number)?.upTo) || hasHandlerInLine(shard, player);
}

/** A waiting job may not have named the slot: it hasn't had a try, or its try ended before the player's rows. */
function hasHandlerInLine({ state, perRealm, number }: Shard, player: number): boolean {
  return [playerLine(player), logLine(number)].some((name) => {
    const line = frontOf<Job>(state.jobs, name, JOBS_SEARCHED);
    // Work with `perRealm` waits in the home for this very slot.
    if (line[0] === undefined || perRealm.has(line[0].work.rule)) return false;
    return line.some(({ work }) => work.kind === 'event' && work.number === player);
  });
}

/** The hub calls it as a later copy replaces its own. No slot has waited for late work, so that still has to run. */
export function noteEventsAtHome({ state: { loans, jobs }, isHub }: Shard, player: number): void {
  if (!isHub || loans.get(player)?.askedMs === 0) return;
  for (const { id, work, isLate } of Array.from(jobs))
    if (work.kind === 'event' && work.number === player && !isLate)
      jobs.update(id, { work: { ...work, number: AT_HOME } });
}

export function isAtHome({ kind, number }: Work): boolean {
  return kind === 'event' && number === AT_HOME;
}
