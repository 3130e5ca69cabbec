// Serves the claims for players in a region's own log, which knows where each player's partition is.
//
// 1. A claim may move a player only if no older claim names them. So the oldest claim never waits for another, and no
//    two logs can deadlock or starve each other.
// 2. A claim is granted once each of its players is here or already with the claimant.
import { invariant } from '../../base/errors.ts';
import type { PlayerPartition } from '../../wire/zones/zone-letters.ts';
import { introduce, isIntroduced } from './copied-news.ts';
import { post } from './letters.ts';
import { SENT_ROWS_PER_ENTRY_MAX } from './moving-rows.ts';
import { HOLD_MS, pointAfter, SENT_PER_ENTRY_MAX, takePartitions } from './player-moves.ts';
import { sendRules } from './waiting-rules.ts';
import type { Claim } from './zone-state.ts';
import type { Zone } from './zone.ts';
import { sendMoves } from './carried-moves.ts';

export function serveClaims(zone: Zone): void {
  const { claims, held } = zone.state;
  for (let over = held.first('dueMs'); over && over.dueMs <= zone.nowMs; over = held.first('dueMs')) {
    held.delete(over.player);
    if (claims.count('player', over.player) > 0) zone.wake('claimsMs');
  }
  if (!zone.takeDue('claimsMs')) return;
  const ready: Claim[] = [];
  const recalled: { readonly player: number; readonly at: number }[] = [];
  const named = new Set<number>();
  let room = SENT_PER_ENTRY_MAX;
  for (const claim of claims) {
    if (room <= 0) break;
    const own = claim.players.filter((player) => !named.has(player));
    for (const player of claim.players) named.add(player);
    const awaited = own.filter((player) => !isReady(zone, player, claim.log));
    for (const player of awaited) recalled.push(...recall(zone, player));
    if (awaited.length > 0 || own.length < claim.players.length) continue;
    ready.push(claim);
    room -= own.length;
  }
  for (const [at, some] of Map.groupBy(recalled, (each) => each.at))
    post(
      zone,
      at,
      'recalled',
      some.map(({ player }) => player),
    );
  let rows = SENT_ROWS_PER_ENTRY_MAX;
  for (const [log, some] of Map.groupBy(ready, (claim) => claim.log)) {
    if (log === zone.number) keep(zone, some);
    else if (rows > 0) rows -= grant(zone, log, some, rows);
  }
  // The next claims for these players recall them behind the grant.
  if (ready.length > 0 && claims.size > 0) zone.wake('claimsMs');
}

function isReady({ state, number }: Zone, player: number, claimant: number): boolean {
  const away = state.away.get(player);
  if (away !== undefined) return away.at === claimant && !away.isRecalled;
  return claimant === number || !state.held.has(player);
}

/** Returns the player with their zone, unless they are here or recalled already. */
function recall(
  { state: { away } }: Zone,
  player: number,
): readonly { readonly player: number; readonly at: number }[] {
  return away.get(player)?.isRecalled === false ? [away.update(player, { isRecalled: true })] : [];
}

/** Grants claims of the region's own log. */
function keep(zone: Zone, granted: readonly Claim[]): void {
  const { claims, asked, held, away } = zone.state;
  const untilMs = zone.nowMs + HOLD_MS;
  for (const { id, key, players } of granted) {
    invariant(
      players.every((player) => !away.has(player)),
      "the region's log grants itself only players who are here",
    );
    claims.delete(id);
    asked.delete(key);
    for (const player of players) held.put({ player, untilMs, isLeaving: false, bound: 0, dueMs: untilMs });
  }
  zone.wake('eventsMs');
}

/** Grants a zone's claims until their rows fill `room`. Returns how many rows it has taken. */
function grant(zone: Zone, log: number, ready: readonly Claim[], room: number): number {
  const { claims, away, held } = zone.state;
  introduce(zone, log);
  const granted: Claim[] = [];
  const partitions: PlayerPartition[] = [];
  let count = 0;
  for (const claim of ready) {
    if (count >= room) break;
    const here = claim.players.filter((each) => !away.has(each));
    invariant(
      claim.players.every((player) => (away.get(player)?.at ?? log) === log),
      'no other zone has a player of a granted claim',
    );
    invariant(
      here.every((player) => !held.has(player)),
      "the region's log gives away no player whom it holds",
    );
    const taken = takePartitions(zone, here);
    count += taken?.reduce((sum, { rows }) => sum + rows.length, 0) ?? SENT_ROWS_PER_ENTRY_MAX;
    if (taken === undefined) break;
    claims.delete(claim.id);
    granted.push(claim);
    partitions.push(...taken);
  }
  if (granted.length === 0) return count;
  const [keys, players] = [granted.map(({ key }) => key), granted.flatMap((claim) => claim.players)];
  invariant(isIntroduced(zone, log), 'a zone hears of the copied rows before it gets a player');
  sendMoves(zone, log, partitions);
  sendRules(zone, log, partitions);
  const stamp = post(zone, log, 'granted', { keys, held: players, slots: partitions });
  for (const { player } of partitions) away.insert({ player, at: log, stamp, isRecalled: false });
  pointAfter(zone, partitions, log, stamp);
  return count;
}
