// Fetches players' partitions to the log whose rules need them, and returns them to the region's log.
//
// A partition is a player's rows with their remembered answers. It moves only between a zone and the region's log,
// whose `directory.ts` therefore always knows where it is.
// 1. A claim names all players that a rule needs, also those who are here. They are granted together.
// 2. A log holds a granted player for `HOLD_MS`, so that the rule can run before another log gets them.
// 3. A partition travels in one letter. If it's large, it leaves and enters the tables in several entries.
import { invariant } from '../../base/errors.ts';
import { firstWithin } from '../../base/reached-limits.ts';
import type { LetterBody, PlayerPartition } from '../../wire/zones/zone-letters.ts';
import { putSessions, takeSessions } from './answers.ts';
import { post } from './letters.ts';
import { putOrKeep, SENT_ROWS_PER_ENTRY_MAX, setAside, takeRows } from './moving-rows.ts';
import { point } from './pointers.ts';
import { sendRules } from './waiting-rules.ts';
import { firstDueMs } from './zone-state.ts';
import type { Zone } from './zone.ts';
import { sendMoves } from './carried-moves.ts';

/** Gateways and timers try again sooner than this. */
export const HOLD_MS = 200;
/** A zone returns a player who has made no command for this long, and whom nobody has claimed. */
export const IDLE_MS = 300_000;
/** One entry sends about this many players, and the next entry goes on. */
export const SENT_PER_ENTRY_MAX = 512;
/** Rows of a large partition return to their tables if the partition hasn't left by then. */
const LEAVING_MS_MAX = 60_000;

/** Asks for each of these sets of players, in one letter. It leaves out sets that the log has asked for already. */
export function claim(zone: Zone, sets: readonly (readonly number[])[]): void {
  const claims = [];
  for (const set of sets) {
    const players = set.toSorted((one, other) => one - other);
    const key = players.join();
    if (zone.asks(key, players)) claims.push({ key, players });
  }
  if (claims.length === 0) return;
  if (zone.isRegion) queueClaims(zone, claims, zone.number);
  else post(zone, zone.region, 'claims', claims);
}

/** Only the region's log has this queue. A claim with an empty key is made for `log` by somebody else. */
export function queueClaims(zone: Zone, claims: LetterBody<'claims'>, log: number): void {
  invariant(zone.isRegion, "only the region's log queues claims");
  const { claims: queue, away } = zone.state;
  for (const { key, players } of claims) {
    const isQueued = queue.by('player', players[0] ?? 0).some((each) => each.log === log && each.key === key);
    if (!isQueued) queue.insert({ id: zone.nextId(), log, key, players });
    // The claimant has waited for long, so the recall is sent again.
    else for (const player of players) if (key !== '' && away.has(player)) away.update(player, { isRecalled: false });
  }
  zone.wake('claimsMs');
}

/** Fetches the players who are absent, one by one. The others stay for longer. */
export function claimEach(zone: Zone, players: readonly number[]): void {
  for (const player of players) noteUse(zone, player);
  claim(
    zone,
    players.filter((player) => !zone.has(player)).map((player) => [player]),
  );
}

/** Puts off the player's return. Most calls change no row. */
export function noteUse({ state: { held }, nowMs, isRegion }: Zone, player: number): void {
  const row = isRegion ? undefined : held.get(player);
  if (row?.isLeaving === false && row.dueMs < nowMs + IDLE_MS * 0.9) held.update(player, { dueMs: nowMs + IDLE_MS });
}

/** Makes players follow their tile to the log `to`. */
export function sendAlong(zone: Zone, players: readonly number[], to: number): void {
  if (zone.isRegion) queueFor(zone, players, to);
  else letGo(zone, players, to === zone.region ? 0 : to);
}

function queueFor(zone: Zone, players: readonly number[], log: number): void {
  queueClaims(
    zone,
    players.map((player) => ({ key: '', players: [player] })),
    log,
  );
}

/** A zone returns these players when their hold ends. `bound` names the zone that they go on to, or is 0. */
export function letGo({ state: { held } }: Zone, players: readonly number[], bound: number): void {
  for (const player of players) {
    const row = held.get(player);
    if (row !== undefined) held.update(player, { isLeaving: true, bound: bound || row.bound, dueMs: row.untilMs });
  }
}

export function takeGranted(zone: Zone, { keys, held: players, slots: partitions }: LetterBody<'granted'>): void {
  invariant(!zone.isRegion, 'only a zone gets players by a grant');
  const { asked, held } = zone.state;
  const arrived = new Set(partitions.map(({ player }) => player));
  const untilMs = zone.nowMs + HOLD_MS;
  for (const player of players) {
    const row = held.get(player);
    // This zone has returned the player meanwhile. The rule will claim them again.
    if (row === undefined && !arrived.has(player)) continue;
    const isLeaving = zone.head.isSpare || row?.isLeaving === true;
    held.put({ player, untilMs, isLeaving, bound: row?.bound ?? 0, dueMs: isLeaving ? untilMs : zone.nowMs + IDLE_MS });
  }
  putPartitions(zone, partitions);
  for (const key of keys) asked.delete(key);
  zone.wake('eventsMs');
}

/** A zone sends back the players who are recalled or idle. */
export function returnPlayers(zone: Zone): void {
  const { held } = zone.state;
  if (firstDueMs(held) > zone.nowMs) return;
  const returned = [];
  let room = SENT_ROWS_PER_ENTRY_MAX;
  for (let due = held.first('dueMs'); due && due.dueMs <= zone.nowMs; due = held.first('dueMs')) {
    invariant(due.untilMs <= zone.nowMs, 'a zone returns no player before the hold has ended');
    const [partition] = takePartitions(zone, [due.player]) ?? [];
    if (partition === undefined) {
      held.update(due.player, { isLeaving: true });
      break;
    }
    held.delete(due.player);
    room -= partition.rows.length;
    if (returned.push({ slot: partition, bound: due.bound }) === SENT_PER_ENTRY_MAX || room <= 0) break;
  }
  if (returned.length === 0) return;
  const partitions = returned.map(({ slot: partition }) => partition);
  invariant(!zone.isRegion, 'only a zone returns players');
  sendMoves(zone, zone.region, partitions);
  sendRules(zone, zone.region, partitions);
  pointAfter(zone, partitions, zone.region, post(zone, zone.region, 'returned', returned));
}

export function takeReturned(zone: Zone, returned: LetterBody<'returned'>): void {
  invariant(zone.isRegion, "players return only to the region's log");
  const partitions = returned.map(({ slot: partition }) => partition);
  putPartitions(zone, partitions);
  for (const { slot: partition, bound } of returned) {
    zone.state.away.delete(partition.player);
    if (bound > 0) queueFor(zone, [partition.player], bound);
  }
  zone.wake('claimsMs');
  zone.wake('eventsMs');
}

/** The hold of a large partition begins when its last rows are in the tables. */
export function holdLonger({ state: { held }, nowMs }: Zone, players: readonly number[]): void {
  const untilMs = nowMs + HOLD_MS;
  for (const player of players) {
    const row = held.get(player);
    if (row !== undefined) held.update(player, { untilMs, dueMs: Math.max(row.dueMs, untilMs) });
  }
}

/** Returns `undefined` if one entry can't take all rows. It has then set some aside, and the next entry must ask again. */
export function takePartitions(zone: Zone, players: readonly number[]): readonly PlayerPartition[] | undefined {
  let room = SENT_ROWS_PER_ENTRY_MAX;
  const taken = players.map((player) => {
    const rows = takeRows(zone, { kind: 'player', player, max: Math.max(room, 0) });
    room -= rows.length;
    return { player, rows };
  });
  if (room > 0) return taken.map((each) => wholePartition(zone, each));
  for (const each of taken) setAside(zone, each, zone.nowMs + LEAVING_MS_MAX);
  return undefined;
}

/** Rows that the log has kept travel on as they are. */
function wholePartition(zone: Zone, { player, rows }: Pick<PlayerPartition, 'player' | 'rows'>): PlayerPartition {
  const kept = zone.state.kept.by('player', player);
  for (const { id } of kept) zone.state.kept.delete(id);
  return { player, rows: [...kept.flatMap((each) => each.rows), ...rows], sessions: takeSessions(zone, player) };
}

/** Only staff's edits follow these pointers, so a large partition does without some. */
export function pointAfter(zone: Zone, partitions: readonly PlayerPartition[], to: number, stamp: number): void {
  const all = partitions.flatMap(({ rows }) => rows);
  point(zone, firstWithin(all, 2 * SENT_ROWS_PER_ENTRY_MAX, 'moved-rows'), to, stamp);
}

function putPartitions(zone: Zone, partitions: readonly PlayerPartition[]): void {
  let room = SENT_ROWS_PER_ENTRY_MAX;
  for (const partition of partitions) {
    const { player, rows, sessions } = partition;
    putSessions(zone, player, sessions);
    if (rows.length > room) {
      setAside(zone, partition, zone.nowMs);
      continue;
    }
    putOrKeep(zone, rows, player);
    room -= rows.length;
  }
}
