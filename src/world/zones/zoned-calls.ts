// Runs a command or query of a zoned feature, or says where and when to ask again.
//
// A command that needed something of another log is undone. A thing decides where it runs, and players are fetched there.
// The thing is the row that the rule asks for by key, or else the first place around which it looks. Where the caller
// stands doesn't matter, so a player can strike across an edge.
// A call for a row that this log knows nothing of goes to the log that made the row: `birth-logs.ts`.
// Invariant: a log refuses a command for good only if that has needed things of two logs `BOUNCES_MAX` times.
import { rejected } from '../../base/errors.ts';
import { type CommandEnvelope, encodeReply, SERVICE_SESSIONS, type QueryEnvelope } from '../../wire/calls/command.ts';
import { callerOf } from '../../wire/calls/query-caller.ts';
import type { Schema } from '../../wire/schema.ts';
import { UNDER_WAY } from '../../wire/calls/under-way.ts';
import { ACROSS_ZONES, ELSEWHERE } from '../../wire/zones/zones.ts';
import { refusal } from '../core/replies.ts';
import { isRevised } from '../core/revision.ts';
import { askEarlier, hasEnded, remember, replyWithoutRunning, sessionOf } from './answers.ts';
import { isPaused } from './letters.ts';
import { claim, noteUse } from './player-moves.ts';
import { doubt, isConfirmed } from './pointers.ts';
import { isLacking, type Needs, type RuleWatch } from './rule-watch.ts';
import type { Zone } from './zone.ts';
import { hasWaitingTimers } from './waiting-rules.ts';
import { awaitsArrival } from './carried-moves.ts';

/** A creature that runs along an edge can make a command miss it a few times. */
export const BOUNCES_MAX = 16;
/** The log counts the bounces of this many commands, and forgets the oldest beyond that. */
const BOUNCED_COMMANDS_MAX = 4_096;
/** A refusal's detail has room for this many players. */
export const NAMED_PLAYERS_MAX = 30;

export interface ZonedCommand {
  readonly command: CommandEnvelope;
  /** The schema of its result. */
  readonly value: Schema<unknown>;
  /** Runs it as a log without zones would. */
  run(): Uint8Array;
}

interface ZonedQuery {
  readonly query: QueryEnvelope;
  readonly read: () => Uint8Array;
  /** A node may ask this query for itself, and can't wait then. */
  readonly isInternal: boolean;
}

/** `undefined` stands for `UNDER_WAY`, and a number for `ELSEWHERE`. */
type Way = number | undefined;

export function isPlayers({ player, session }: CommandEnvelope): boolean {
  return player > 0 && session > 0 && session < SERVICE_SESSIONS;
}

export function replyFor(way: Way, order: number, detail?: string): Uint8Array {
  return encodeReply({
    ...(way === undefined ? rejected(UNDER_WAY, detail) : rejected(ELSEWHERE, String(way))),
    order,
  });
}

/** Returns the reply, or the way that the caller must go. */
export function runCommand(zone: Zone, watch: RuleWatch, asked: ZonedCommand): Uint8Array | Way {
  const { command, value } = asked;
  if (!isPlayers(command)) return isPaused(zone) ? undefined : runForService(zone, watch, asked);
  if (hasEnded(zone, command.sessionExpiresAtMs)) return refusal('session-expired', zone.index);
  const hasPartition = zone.has(command.player);
  const session = hasPartition ? sessionOf(zone, command) : undefined;
  const known = session && replyWithoutRunning(zone, session, command, value);
  if (known !== undefined || isPaused(zone)) return known;
  if (awaitsArrival(zone, command)) return undefined;
  // Without the partition the rule still runs, so that a command for another log doesn't fetch its caller here.
  const takeBack = zone.markTry();
  watch.begin(zone, { mode: 'command', caller: command.player });
  let reply = asked.run();
  const needs = watch.end();
  if (session === undefined || isLacking(needs)) {
    takeBack();
    if (needs.awaits !== undefined) return undefined;
    if (needs.knownAt !== undefined) return needs.knownAt;
    const isForThing = needs.pointer !== undefined || needs.placeAt !== undefined;
    if (isForThing && mayBounce(zone, command, needs)) return wayToThing(zone, needs);
    if (needs.lacksPlayers) claim(zone, [needs.players]);
    else if (session === undefined) askEarlier(zone, command);
    if (session === undefined || needs.lacksPlayers) return undefined;
    reply = acrossZones(zone);
  }
  remember(zone, session, command, { reply, value });
  noteUse(zone, command.player);
  return reply;
}

/**
 * Services have no partition. Their sessions stay in each log, so they must repeat a command where they sent it first.
 */
function runForService(zone: Zone, watch: RuleWatch, asked: ZonedCommand): Uint8Array | Way {
  const takeBack = zone.markTry();
  // A primary's own commands have no session, and nobody takes them to another log.
  watch.begin(zone, asked.command.session > 0 ? { mode: 'command' } : undefined);
  const reply = asked.run();
  const needs = watch.end();
  if (!isLacking(needs)) return reply;
  takeBack();
  if (needs.awaits !== undefined) return undefined;
  if (needs.knownAt !== undefined) return needs.knownAt;
  if (needs.pointer === undefined && needs.placeAt === undefined) return void claim(zone, [needs.players]);
  // Later calls of staff wait behind one that is repeated for ever.
  const isGivenUp = asked.command.session > 0 && !mayBounce(zone, asked.command, needs);
  return isGivenUp ? acrossZones(zone) : wayToThing(zone, needs);
}

function acrossZones({ index: order }: Zone): Uint8Array {
  return encodeReply({ ...rejected(ACROSS_ZONES, 'it needs things that lie in two zones'), order });
}

/** Counts the bounce. Waiting for a row that is under way is none, however long it takes. */
function mayBounce(zone: Zone, { session, number }: CommandEnvelope, needs: Needs): boolean {
  if (confirmedLog(zone, needs) === undefined) return true;
  const { bounces } = zone.state;
  // A command for one thing also comes back while that thing's zone is down.
  const mayGoOn = !needs.hasFound && isRevised(zone.here, 'patient-bounces');
  const id = `${session} ${number}${mayGoOn ? ' on' : ''}`;
  const count = bounces.get(id)?.count ?? 0;
  if (count >= BOUNCES_MAX) return mayGoOn;
  // The command has come back, so the row may have ended in a log that has forgotten it.
  if (count > 0 && needs.pointer !== undefined) doubt(zone, needs.pointer);
  bounces.put({ id, count: count + 1 });
  if (bounces.size > BOUNCED_COMMANDS_MAX) bounces.delete(bounces.oldest?.id ?? id);
  return true;
}

/** A rule that has also found a thing here stays. The row that it missed may be gone by now, or may come back. */
function wayToThing(zone: Zone, needs: Needs): Way {
  if (needs.pointer === undefined || !needs.hasFound) return confirmedLog(zone, needs);
  doubt(zone, needs.pointer);
  return undefined;
}

/** Returns the log that has the thing, once that log has confirmed it. */
function confirmedLog(zone: Zone, { pointer, placeAt }: Needs): Way {
  if (pointer !== undefined) return isConfirmed(zone, pointer) ? pointer.to : undefined;
  if (placeAt === undefined) return undefined;
  const { confirmed, tile } = zone.peer(placeAt);
  return confirmed >= tile ? placeAt : undefined;
}

/**
 * A query can't claim, so it goes to its player's partition. If it needs a thing or several players, `UNDER_WAY` lists
 * the players instead, and the gateway gathers them here. A query that has found a thing here sees the rows that left
 * as gone.
 */
export function runQuery(
  zone: Zone,
  watch: RuleWatch,
  { query, read, isInternal }: ZonedQuery,
  order: number,
): Uint8Array {
  watch.begin(zone, {
    mode: 'query',
    heedsTimers: hasWaitingTimers(zone) && (!isInternal || callerOf(query).player > 0),
  });
  const reply = read();
  const needs = watch.end();
  const { players, hasFound } = needs;
  if (needs.awaits !== undefined) return replyFor(undefined, order);
  if (needs.knownAt !== undefined) return replyFor(needs.knownAt, order);
  if (!hasFound && (needs.pointer !== undefined || needs.placeAt !== undefined))
    return replyForThing(confirmedLog(zone, needs), needs, order);
  if (!needs.lacksPlayers) return reply;
  if (players.length > NAMED_PLAYERS_MAX)
    return encodeReply({ ...rejected(ACROSS_ZONES, 'it reads more players than one zone can gather'), order });
  const isAboutThing = hasFound || needs.hasLooked || needs.unknownRow !== undefined;
  if (players.length > 1 || isAboutThing) return replyFor(undefined, order, players.join());
  return replyFor(wayToPlayer(zone, players[0] ?? 0), order);
}

/** A player's row may have named the thing. Without that row, the thing's log would send the query back here. */
function replyForThing(way: Way, { players, lacksPlayers }: Needs, order: number): Uint8Array {
  if (way === undefined || lacksPlayers || players.length === 0 || players.length > NAMED_PLAYERS_MAX)
    return replyFor(way, order);
  return encodeReply({ ...rejected(ELSEWHERE, `${way} ${players.join()}`), order });
}

function wayToPlayer(zone: Zone, player: number): Way {
  const { away, asked, held } = zone.state;
  if (!zone.isRegion) return held.has(player) || asked.count('player', player) > 0 ? undefined : zone.region;
  const row = away.get(player);
  return row === undefined || row.isRecalled || zone.peer(row.at).confirmed < row.stamp ? undefined : row.at;
}
