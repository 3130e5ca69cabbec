// Answers a query under the guard, or says what it has lacked and where to ask.
//
// A query writes no entry, so it can't borrow. `services/calls/slot-queries.ts` does that for it.
import type { QueryEnvelope } from '../../wire/calls/command.ts';
import { isTry } from '../../wire/calls/preview.ts';
import { callerOf } from '../../wire/calls/query-caller.ts';
import { type QueryWay, wayReply } from '../../wire/economy/query-ways.ts';
import { isSilent } from './letters.ts';
import type { Shard } from './shard.ts';
import { Needs } from './slot-watch.ts';
import { FIND_PLAYED, findPlayed } from '../../wire/accounts/played.ts';
import { FIND_PERSONAL, findPersonal } from '../../wire/personal.ts';
import { argsOf } from '../core/replies.ts';
import { OVERDUE_MS } from './loans.ts';

export function readGuarded(
  shard: Shard,
  query: QueryEnvelope,
  read: () => Uint8Array,
  { order, nowMs }: { readonly order: number; readonly nowMs: number },
): Uint8Array {
  const feature = shard.guarded(query.call.split('.')[0] ?? '')?.feature;
  const searched = shard.isHub ? searchedBy(query) : [];
  if (feature === undefined && !isTry(query.call) && searched.length === 0) return read();
  const needs = new Needs();
  const { player: caller, call } = callerOf(query);
  const isPerRealm = caller > 0 && shard.perRealm.has(call);
  if (isPerRealm && !shard.isResident(caller))
    return wayReply({ log: shard.isHub ? shard.homeOf(caller) : shard.hub, lacks: 'realm', players: [caller] }, order);
  if (caller > 0 && feature !== undefined && !shard.atHome.has(feature)) needs.cause = feature.name;
  for (const player of searched) shard.watch.during(needs, caller, () => shard.watch.touches(player));
  // A search reads whatever rows are here, so it needs no other slots.
  const reply = shard.watch.during(searched.length > 0 ? undefined : needs, caller, read);
  if (!shard.watch.lacks(needs)) return reply;
  if (isPerRealm) return awaitingResidents(shard, needs, { order, nowMs }) ?? reply;
  const way = shard.isHub ? wayFromHub(shard, needs, caller, nowMs) : wayFromHome(shard, needs);
  return wayReply({ ...way, players: [...new Set([...needs.absent, ...needs.players])] }, order);
}

/** A slot with an outdated layout has all rows that such a query can read (`owned-changes.ts`). */
function awaitingResidents(
  { state, number }: Shard,
  { absent }: Needs,
  { order, nowMs }: { readonly order: number; readonly nowMs: number },
): Uint8Array | undefined {
  const lent = [...absent].flatMap((player) => state.away.get(player) ?? state.pledged.get(player) ?? []);
  if (lent.length === 0) return undefined;
  const lacks = lent.some(({ sinceMs }) => nowMs - sinceMs >= OVERDUE_MS) ? 'away' : 'realm';
  return wayReply({ log: number, lacks, players: [...absent] }, order);
}

/** A search of one log after the other could miss a slot that is under way. So the hub gathers these players. */
function searchedBy({ call, player, args: bytes }: QueryEnvelope): readonly number[] {
  if (player > 0 || (call !== FIND_PERSONAL && call !== FIND_PLAYED)) return [];
  const args = call === FIND_PERSONAL ? argsOf(findPersonal.args, bytes) : argsOf(findPlayed.args, bytes);
  if (args instanceof Error) return [];
  return 'guests' in args ? args.guests : [args.player];
}

type Way = Omit<QueryWay, 'players'>;

/** Only a player's query goes on to a home, because other askers know only the hub. */
function wayFromHub(shard: Shard, { players, absent, cause }: Needs, caller: number, nowMs: number): Way {
  const { hub, state } = shard;
  const [first = 0] = players;
  if (caller > 0 && cause === undefined && players.size === 1) return { log: shard.homeOf(first), lacks: 'slot' };
  const homes = [...absent].flatMap((player) => state.peers.get(shard.homeOf(player)) ?? []);
  return { log: hub, lacks: homes.some((home) => isSilent(home, nowMs)) ? 'away' : 'slots' };
}

function wayFromHome(shard: Shard, { players, absent, cause }: Needs): Way {
  const { hub, state } = shard;
  const [first = 0] = absent;
  if (cause !== undefined) return { log: hub, lacks: 'shared' };
  if (state.pledged.has(first)) return { log: shard.number, lacks: 'slot' };
  // The hub may have a missed item, or the remaining rows of a slot with an outdated layout.
  if (absent.size === 0 || shard.holds(first)) return { log: hub, lacks: 'slots' };
  if ([...absent].every((player) => shard.isVisiting(player))) return { log: shard.number, lacks: 'slot' };
  if (players.size > 1) return { log: hub, lacks: 'slots' };
  return { log: state.away.has(first) ? hub : shard.homeOf(first), lacks: 'slot' };
}
