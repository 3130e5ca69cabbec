// Lets the hub settle a player's home, after it or a home has lost a move.
//
// `inbox.ts` calls it. Such a player has two slots, or none. The slot with the highest ticket wins, because a log that
// has gone back has only older tickets. So the logs that have lost nothing keep all their play.
// 1. A home claims each of its players that the hub's lost deals name, or whose loan has ended (`claims.ts`).
// 2. The hub repeats the last move of each player that a home's lost deals name.
// 3. A log that may have gone back pauses meanwhile, so that an old slot gets no new ticket.
import { isBagNumber } from '../../wire/economy/bags.ts';
import type { Deal, LetterBody } from '../../wire/economy/home-letters.ts';
import { isRevised } from '../core/revision.ts';
import { serialMs } from '../core/serials.ts';
import { dropOlderCopy } from './doubles.ts';
import { post } from './letters.ts';
import { wakeAll } from './lines.ts';
import { borrow, followMove, forgetResident, isMoving, postSlot } from './loans.ts';
import { claimIfLater, postClaim } from './claims.ts';
import type { Shard } from './shard.ts';

export function takeClaim(shard: Shard, origin: number, claim: LetterBody<'claim'>): void {
  const { player, log, ticket, deal } = claim;
  const isKnown = isRevised(shard.here, 'lost-moves');
  if (shard.isHub) return isKnown ? judgeClaim(shard, origin, claim) : followMove(shard, origin, player, log);
  if (isKnown && deal !== null) claimIfLater(shard, player, ticket);
  // The hub has named another home. If this one has claimed a later slot meanwhile, the hub will correct that.
  if (!isKnown || (shard.state.claims.get(player)?.ticket ?? 0) <= ticket) forgetResident(shard, player, log);
}

/** Corrects the hub's directory, unless the hub knows of a later slot. */
function judgeClaim(shard: Shard, origin: number, { player, ticket }: LetterBody<'claim'>): void {
  const { shards, state } = shard;
  const [home, loan] = [shard.homeOf(player), state.loans.get(player)];
  const known = knownTicket(shard, player);
  if (ticket <= known)
    return home === origin ? undefined : postClaim(shard, origin, { player, log: home, ticket: known });
  state.claims.put({ player, ticket });
  if (home === origin && (loan?.isHere !== true || loan.arrived?.ticket === ticket)) return;
  if (shard.has(player) && shards.hasHoldings(player)) dropOlderCopy(shard, player);
  if (home !== origin && home !== shard.hub) postClaim(shard, home, { player, log: origin, ticket });
  shards.livesIn(player, origin);
  // A drain must reach this player, too.
  if (player > state.sweep.get().highest) state.sweep.update({ highest: player });
  if (!state.loans.delete(player)) return;
  borrow(shard, player);
  wakeAll(shard, 'needing', player);
}

/** Returns the ticket that a claim must beat. One from after the loss doesn't count, since an old slot may have got it. */
function knownTicket({ state: { claims, moved, loss } }: Shard, player: number): number {
  // The hub's copy may be the claimed slot itself, so an equal ticket wins.
  const below = (moved.get(player)?.copy.ticket ?? 0) - 1;
  return Math.max(claims.get(player)?.ticket ?? 0, serialMs(below) < loss.get().atMs ? below : 0);
}

/** Tells a home of the moves among the deals that it has lost. */
export function repeatMoves(shard: Shard, home: number, lost: readonly Deal[]): void {
  if (!shard.isHub || !isRevised(shard.here, 'lost-moves')) return;
  const { loans, moved } = shard.state;
  for (const player of new Set(lost.map((deal) => deal.player))) {
    if (isBagNumber(player)) continue;
    const [loan, copy] = [loans.get(player), moved.get(player)?.copy];
    if (shard.homeOf(player) !== home) sendMoved(shard, home, player, shard.homeOf(player));
    // The player has come back, and their slot will follow.
    else if (loan !== undefined && isMoving(shard, loan)) sendMoved(shard, home, player, shard.hub);
    else if (loan?.isHere !== true && copy !== undefined) postSlot(shard, home, copy);
  }
}

function sendMoved(shard: Shard, to: number, player: number, log: number): void {
  post(shard, to, { kind: 'moved', body: { player, log, deal: null } });
}
