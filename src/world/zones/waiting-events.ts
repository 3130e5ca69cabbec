// Runs an event's handler in a zoned feature. If it needed something of another log, the event follows it or waits.
//
// 1. The entry that undoes a handler also sends the event on or lists it. So each handler takes each event once.
// 2. An event follows its thing behind the letter that carries that thing, so it never arrives first.
// 3. An event doesn't overtake an older one that waits for one of its players.
import { InvalidInputError, invariant } from '../../base/errors.ts';
import { openEvent } from '../../wire/events/events.ts';
import { SKIPPED_EVENTS_MAX } from '../../wire/events/skipped-events.ts';
import type { MovingEvent } from '../../wire/zones/zone-letters.ts';
import { EVENTS, type EventsFeature } from '../core/events.ts';
import { ANSWERED_EVENTS_MAX } from '../core/outboxes.ts';
import type { RunningFeature } from '../core/running-features.ts';
import { birthLog } from './birth-logs.ts';
import { isPaused, post } from './letters.ts';
import { claim } from './player-moves.ts';
import { doubt } from './pointers.ts';
import type { Reruns } from './reruns.ts';
import { isLacking, type Needs, type RuleWatch } from './rule-watch.ts';
import { eventSubject, noteEvent } from './waiting-rules.ts';
import type { WaitingEvent } from './zone-state.ts';
import type { Zone } from './zone.ts';

/** With this many waiting, the log takes no events from outside its region. Their senders keep them. */
export const WAITING_MAX = 4_096;
/** Logs of the region can't be held back, because their letters bring the players. Their further events are skipped and kept. */
const WAITING_FROM_REGION_MAX: number = 2 * WAITING_MAX;
/** An event that has missed its things this often needs two zones. It's skipped, and kept for an operator. */
export const HOPS_MAX = 16;
const RETRIED_PER_ENTRY_MAX = 256;
/** Waiting events are tried when players arrive, and also after this time. */
const WAITING_AGAIN_MS = 1_000;

/** Whether the log takes the next event of this origin now. */
export function hasRoomForEvents(zone: Zone, origin: number): boolean {
  if (zone.state.waiting.size < WAITING_MAX && !isPaused(zone)) return true;
  return origin === zone.region || origin === zone.number || zone.state.peers.has(origin);
}

export class WaitingEvents {
  readonly #zone: Zone;
  readonly #watch: RuleWatch;
  readonly #reruns: Reruns;
  /** The listed event that runs now. */
  #retried: (WaitingEvent & { readonly seed: string | undefined }) | undefined;

  constructor(zone: Zone, watch: RuleWatch, reruns: Reruns) {
    this.#reruns = reruns;
    this.#zone = zone;
    this.#watch = watch;
  }

  /** An exception may have interrupted a retry. */
  reset(): void {
    this.#retried = undefined;
  }

  /** Returns what `run` returns, or `undefined` if the event goes on or waits. */
  take<Result>(part: RunningFeature, origin: number, body: Uint8Array, run: () => Result): Result | undefined {
    const zone = this.#zone;
    const retried = this.#retried;
    const seed = retried?.seed ?? this.#reruns.newSeed(part.feature.name);
    const takeBack = zone.markTry();
    const hops = retried?.hops ?? 0;
    // A zone knows only some other zones, so the region's log goes on with its search.
    const seeks = hops === 0 || (hops === 1 && zone.isRegion);
    // A handler may throw for want of a row that another log has made. That is no fault, because the event goes there.
    this.#watch.begin(zone, seeks ? { mode: 'command' } : undefined);
    const result = this.#reruns.seeded(seed, run);
    const needs = this.#watch.end();
    const to = seeks ? (nextLog(zone, needs) ?? logOfUnknown(zone, needs)) : nextLog(zone, needs);
    const id = retried?.id ?? Infinity;
    const mustWait = isLacking(needs) || isPaused(zone) || isBehindOthers(zone, needs.players, id);
    if (to === undefined && !mustWait) return result;
    takeBack();
    const event = { origin, taker: part.feature.name, body, hops };
    if (hops >= HOPS_MAX) skip(zone, event, 'it needs things that lie in two zones');
    else if (to !== undefined && !isPaused(zone)) sendOn(zone, to, { ...event, hops: hops + 1 }, seed);
    else wait(zone, { ...event, id: retried?.id ?? zone.nextId(), players: needs.players }, needs, seed);
    return undefined;
  }

  /** Runs the listed events whose players are here, oldest first. */
  retry(): void {
    const zone = this.#zone;
    const { waiting, rules } = zone.state;
    if (!zone.takeDue('eventsMs') || waiting.size === 0) return;
    const events = zone.parts.all.find(({ feature }) => feature.name === EVENTS)?.feature as EventsFeature;
    let room = RETRIED_PER_ENTRY_MAX;
    for (const event of [...waiting].sort((one, other) => one.id - other.id)) {
      if (!event.players.every((player) => zone.has(player))) {
        this.#watch.claims.push(event.players);
        continue;
      }
      if (!canRun(zone, event) || isBehindOthers(zone, event.players, event.id)) continue;
      const note = rules.get(eventSubject(event.id));
      if (note !== undefined && rules.has(note.awaits)) continue;
      if (room-- === 0) return zone.wake('eventsMs');
      waiting.delete(event.id);
      if (note !== undefined) rules.delete(note.id);
      this.#retried = { ...event, seed: note?.seed };
      events.takeAgain(zone.events, event, zone.means.context());
      this.#retried = undefined;
    }
    if (waiting.size > 0) zone.wake('eventsMs', zone.nowMs + WAITING_AGAIN_MS);
  }
}

function sendOn(zone: Zone, to: number, event: MovingEvent, seed: string): void {
  invariant(to !== zone.number && event.hops <= HOPS_MAX, 'an event goes on to another log, and not for ever');
  post(zone, to, 'seededEvent', { event, seed });
}

/** Lists an event that another log has sent on. It runs at the end of this entry. */
export function takeSentOn(zone: Zone, event: MovingEvent, seed?: string): void {
  if (zone.state.waiting.size >= WAITING_FROM_REGION_MAX) return skip(zone, event, 'too many events wait for players');
  const { id } = zone.state.waiting.insert({ ...event, id: zone.nextId(), players: [] });
  if (seed !== undefined) noteEvent(zone, id, seed);
  zone.wake('eventsMs');
}

/** Returns the log that the event must go to. A rule that has also found a thing here stays, as a command does. */
function nextLog(zone: Zone, needs: Needs): number | undefined {
  const log = needs.pointer === undefined ? needs.placeAt : needs.pointer.to;
  return log === undefined || log === zone.number || needs.hasFound ? undefined : log;
}

/** The region's log has no pointer to a row that a zone has made. The row's number names that zone. */
function logOfUnknown(zone: Zone, { unknownRow, hasFound, pointer }: Needs): number | undefined {
  return unknownRow === undefined || hasFound || pointer !== undefined ? undefined : birthLog(zone, unknownRow);
}

function isBehindOthers({ state: { waiting } }: Zone, players: readonly number[], id: number): boolean {
  return waiting.size > 0 && players.some((player) => waiting.by('player', player).some((other) => other.id < id));
}

/** A handler's answer must find room, and so must the event if it fails. */
function canRun({ events }: Zone, { origin }: WaitingEvent): boolean {
  return events.outboxes.hasRoom(origin, ANSWERED_EVENTS_MAX) && events.skipped.size < SKIPPED_EVENTS_MAX / 2;
}

function wait(zone: Zone, event: WaitingEvent, needs: Needs, seed: string): void {
  const { pointer, hasFound, lacksPlayers, awaits } = needs;
  const { waiting } = zone.state;
  if (waiting.size >= WAITING_FROM_REGION_MAX) return skip(zone, event, 'too many events wait for players');
  const isTorn = pointer !== undefined && hasFound;
  if (isTorn) doubt(zone, pointer);
  // The body may be a view of a whole batch.
  waiting.insert({ ...event, body: Uint8Array.from(event.body), hops: event.hops + Number(isTorn) });
  noteEvent(zone, event.id, seed, awaits);
  if (lacksPlayers) claim(zone, [event.players]);
  zone.wake('eventsMs', zone.nowMs + WAITING_AGAIN_MS);
}

function skip(zone: Zone, { origin, taker, body }: MovingEvent, why: string): void {
  const event = openEvent(body).name;
  zone.events.skipped.keep({ event, origin, body, taker });
  zone.means.failed(event, new InvalidInputError(`an event was skipped, because ${why}`));
}
