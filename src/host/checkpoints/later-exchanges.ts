// Finds the requests and events that a region has exchanged with other logs since the position of a restore.
//
// `later-history.ts` shows it each replayed entry. The other logs don't go back, so goods that have left since would
// exist twice, and goods that have come would be lost.
import type { ReplayStep } from '../../runtime/copy-restore.ts';
import { decodeCommand } from '../../wire/calls/command.ts';
import { openEvent } from '../../wire/events/events.ts';
import { isMirrorEvent } from '../../wire/events/mirrors.ts';
import { visitsChanged, zoneVisitsChanged } from '../../wire/accounts/region-visits.ts';
import { REPLIES } from '../../wire/events/requests.ts';
import { letterPiece } from '../../wire/zones/zone-letters.ts';
import { deliveryIn } from '../../world/changes/early-events.ts';
import { EVENTS, type EventState, eventStateIn } from '../../world/core/events.ts';
import type { Feature } from '../../world/core/feature.ts';
import type { RunningFeature } from '../../world/core/running-features.ts';
import { readable } from '../../world/core/replies.ts';
import { answered } from '../../world/shards/events.ts';
import { studioFeatures } from '../../world/core/stock-mark.ts';
import type { WaitingEvent } from '../../world/zones/zone-state.ts';
import { zoneStateIn } from '../../world/zones/zoned-rule-changes.ts';
import { homeFound, routedIn } from '../../wire/economy/homes.ts';
import { PROBE_EVENTS } from '../../world/rewinds/outcome-probes.ts';
import { ORDERS } from '../../wire/economy/orders.ts';

/** Visits, names of homes and probes come again, and `later-moves.ts` checks the letters of zones. */
const UNCOUNTED = [visitsChanged.name, zoneVisitsChanged.name, letterPiece.name, homeFound.name, ...PROBE_EVENTS];

/** Counts requests and events by name. */
export type EventCounts = Readonly<Record<string, number>>;

export interface WatchedLog {
  readonly number: number;
  /** Returns the features of the replaying machine. */
  parts(): readonly RunningFeature[];
  isStockFeature(name: string): boolean;
}

interface SeenEvent {
  readonly body: Uint8Array;
  /** The log has sent it to itself. */
  readonly isLocal: boolean;
}

export class ExchangeWatch {
  /** Whether a studio's rule has exchanged a request, a reply or an event with another log. */
  hasOwn = false;
  /** Names the events that a studio's rules have sent or taken, also within the log. */
  readonly ownNames: Set<string> = new Set();
  /** Stock features have sent or taken these. They define what a restore does to them. */
  readonly stockBodies: Uint8Array[] = [];
  readonly #log: WatchedLog;
  readonly #events: EventWatch;

  constructor(log: WatchedLog) {
    this.#log = log;
    this.#events = new EventWatch(log);
  }

  get stock(): EventCounts {
    const byName = Map.groupBy(this.stockBodies, nameOfEvent);
    return Object.fromEntries(Array.from(byName, ([name, { length }]) => [name, length]));
  }

  /** Call it after each step, from the restored position on. Returns whether a studio's rule sent or took an event in it. */
  see(step: ReplayStep): boolean {
    const command = step.kind === 'entry' ? readable(step.command, decodeCommand) : undefined;
    const taken = this.#events.taken(command && deliveryIn(command));
    const events = [...this.#events.sent(), ...taken, ...this.#events.resumed()];
    if (step.kind !== 'entry') return false;
    const call = command?.call ?? '';
    let isOwn = call === `${EVENTS}.retry`;
    for (const { body, isLocal } of events) {
      const name = nameOfEvent(body);
      if (name === '' || UNCOUNTED.includes(name) || isMirrorEvent(name)) continue;
      if (name === answered.name || isStudios(this.#log, name, call)) {
        isOwn = true;
        this.ownNames.add(name);
        this.hasOwn ||= !isLocal;
      } else if (!isLocal) this.stockBodies.push(body);
    }
    return isOwn;
  }
}

/** Returns an empty name for bytes that are no event. A routed event has the name of the event inside. */
export function nameOfEvent(body: Uint8Array): string {
  return readable(readable(body, routedIn)?.body ?? body, openEvent)?.name ?? '';
}

export function listed(counts: EventCounts): string {
  const names = Object.entries(counts).map(([name, count]) => `${name} (${count})`);
  return names.join(', ');
}

/** A studio's feature can also send or take an event that a stock feature has named. */
function isStudios(log: WatchedLog, event: string, call: string): boolean {
  const isParty = ({ name, events = [] }: Feature): boolean =>
    call.startsWith(`${name}.`) || events.some((taker) => taker.event.name === event);
  return !log.isStockFeature(event.split('.', 1).join()) || exchangingFeatures(log.parts()).some(isParty);
}

/** Returns the features through which a studio's rules can reach other logs. */
export function exchangingFeatures(parts: readonly RunningFeature[]): readonly Feature[] {
  const features = parts.flatMap(({ feature }) => (feature.events === undefined ? [] : [feature]));
  return [...studioFeatures(features), ...features.filter(({ name }) => name === REPLIES || name === ORDERS)];
}

/** Each method returns the events since its last call. */
class EventWatch {
  readonly #log: WatchedLog;
  readonly #sent = new Map<number, number>();
  readonly #taken = new Map<number, number>();
  #waiting: readonly WaitingEvent[] = [];

  constructor(log: WatchedLog) {
    this.#log = log;
  }

  sent(): readonly SeenEvent[] {
    const taken = Array.from(this.#sent, ([to, upTo]) => ({ to, upTo }));
    const batches = this.#state?.outboxes.batches({ committed: Infinity, busy: [], taken }) ?? [];
    if (batches.length === 0) return [];
    for (const { to, events } of batches) this.#sent.set(to, events.at(-1)?.number ?? 0);
    const seen = batches.flatMap(({ to, events }) =>
      events.map(({ body }) => ({ body, isLocal: to === this.#log.number })),
    );
    return [...seen, ...this.sent()];
  }

  taken(delivery: ReturnType<typeof deliveryIn>): readonly SeenEvent[] {
    const before = this.#taken.get(delivery?.origin ?? 0) ?? 0;
    for (const { origin, upTo } of this.#state?.cursors ?? []) this.#taken.set(origin, upTo);
    if (delivery === undefined) return [];
    const isLocal = delivery.origin === this.#log.number;
    const upTo = this.#taken.get(delivery.origin) ?? 0;
    return delivery.events
      .filter(({ number }) => number > before && number <= upTo)
      .map(({ body }) => ({ body, isLocal }));
  }

  /** In a log with zones, an event may wait for its players, and run in a later entry. */
  resumed(): readonly SeenEvent[] {
    const waiting = zoneStateIn({ all: this.#log.parts() })?.waiting;
    const gone = this.#waiting.filter(({ id }) => waiting?.has(id) !== true);
    this.#waiting = [...(waiting ?? [])];
    return gone.map(({ body, origin }) => ({ body, isLocal: origin === this.#log.number }));
  }

  get #state(): EventState | undefined {
    return eventStateIn(this.#log.parts());
  }
}
