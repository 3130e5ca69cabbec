// Lets a home tell a hub that has gone back which players' slots it has.
//
// `deals.ts` calls it while shards compare, and `lost-moves.ts` has the hub's side. A home keeps each claim, so that it
// can repeat it, and so that it ignores a letter which has crossed it.
import { isBagNumber } from '../../wire/economy/bags.ts';
import type { LetterBody } from '../../wire/economy/home-letters.ts';
import { isRevised } from '../core/revision.ts';
import { post } from './letters.ts';
import { undoMove } from './moved-slots.ts';
import type { Shard } from './shard.ts';

/** Tells the hub of the slot that this home has for a player, because the hub has lost a deal of theirs. */
export function claim(shard: Shard, player: number): void {
  undoMove(shard, player);
  const ticket = lastTicket(shard, player);
  if (ticket !== undefined && isRevised(shard.here, 'lost-moves')) makeClaim(shard, player, ticket);
}

export type HubLoans = LetterBody<'rewound'>['loans'];

/** Repeats the claims that the hub may have lost, and claims each slot that has returned since the hub had it. */
export function claimAfterRewind(shard: Shard, loans: HubLoans): void {
  for (const { player, ticket } of Array.from(shard.state.claims))
    if (shard.isResident(player)) postClaim(shard, shard.hub, { player, log: shard.number, ticket });
  for (const { player, ticket } of loans) claimIfLater(shard, player, ticket);
}

/** The hub has a copy with this ticket. */
export function claimIfLater(shard: Shard, player: number, ticket: number): void {
  const own = lastTicket(shard, player);
  if (own !== undefined && (own > ticket || (own === ticket && shard.holds(player)))) makeClaim(shard, player, own);
}

/** A slot at home is later than the hub's copy from its last journey, so it counts one higher. */
function makeClaim(shard: Shard, player: number, last: number): void {
  const ticket = last + Number(shard.holds(player));
  shard.state.claims.put({ player, ticket });
  postClaim(shard, shard.hub, { player, log: shard.number, ticket });
}

function lastTicket({ state: { away, residents } }: Shard, player: number): number | undefined {
  return isBagNumber(player) ? undefined : (away.get(player)?.copy.ticket ?? residents.get(player)?.ticket);
}

export function postClaim(shard: Shard, to: number, body: Omit<LetterBody<'claim'>, 'deal'>): void {
  post(shard, to, { kind: 'claim', body: { ...body, deal: null } });
}
