// Finds the requests and events that a restore would take back in one log only.
//
// `restoring.ts` asks once it has found a state. The other logs don't go back, so goods that have left since would
// exist twice, and goods that have come would be lost. This file replays the later entries, and watches the log's events.
import type { ReplayStep } from '../../runtime/copy-restore.ts';
import { decodeCommand } from '../../wire/calls/command.ts';
import { openEvent } from '../../wire/events/events.ts';
import { isMirrorEvent } from '../../wire/events/mirrors.ts';
import { visitsChanged, zoneVisitsChanged } from '../../wire/accounts/region-visits.ts';
import { REPLIES, requested } from '../../wire/events/requests.ts';
import { letterPiece } from '../../wire/zones/zone-letters.ts';
import { deliveryIn } from '../../world/early-events.ts';
import { EVENTS, type EventState } from '../../world/events.ts';
import type { Feature } from '../../world/feature.ts';
import type { RunningFeature } from '../../world/running-features.ts';
import { readable } from '../../world/replies.ts';
import { answered } from '../../world/shards/events.ts';
import { studioFeatures } from '../../world/stock-mark.ts';

/** Primaries report visits again, and `later-moves.ts` checks the letters of zones. */
const UNCOUNTED = [visitsChanged.name, zoneVisitsChanged.name, letterPiece.name];

/** Counts requests and events by name. */
export type EventCounts = Readonly<Record<string, number>>;

export interface Exchanges {
  /** The studio's rules have sent or taken these. */
  readonly own: EventCounts;
  /** Stock features have sent or taken these. They define what a restore does to them. */
  readonly stock: EventCounts;
  /** The encoded events that count in `stock`. */
  readonly stockBodies: readonly Uint8Array[];
  /** The position of the last entry that counts in `own`, or 0. */
  readonly lastAt: number;
}

export interface WatchedLog {
  readonly number: number;
  /** Returns the features of the machine that `steps` advances. */
  parts(): readonly RunningFeature[];
  isStockFeature(name: string): boolean;
}

/** The first of `steps` must leave the machine at the restored position. */
export function laterExchanges(log: WatchedLog, steps: Iterable<ReplayStep>): Exchanges {
  const [own, stock, watch] = [new Map<string, number>(), new Map<string, number>(), new EventWatch(log)];
  const stockBodies: Uint8Array[] = [];
  let lastAt = 0;
  for (const step of steps) {
    const count = (name: string, counts: Map<string, number>): void => {
      counts.set(name, (counts.get(name) ?? 0) + 1);
      if (counts === own) lastAt = step.index;
    };
    const command = step.kind === 'entry' ? readable(step.command, decodeCommand) : undefined;
    const bodies = [...watch.sent(), ...watch.taken(command && deliveryIn(command))];
    if (step.kind === 'gap' && exchangingFeatures(log).length > 0) count('unreadable stretches of the log', own);
    for (const body of step.kind === 'entry' ? bodies : []) {
      const { name = '', args } = readable(body, openEvent) ?? {};
      if (args === undefined || UNCOUNTED.includes(name) || isMirrorEvent(name)) continue;
      if (name === requested.name) count(requested.args.decode(args).call, own);
      else if (name === answered.name) count('replies to requests', own);
      else if (isStudios(log, name, command?.call ?? '')) count(name, own);
      else {
        count(name, stock);
        stockBodies.push(body);
      }
    }
  }
  return { own: Object.fromEntries(own), stock: Object.fromEntries(stock), stockBodies, lastAt };
}

/** Returns why the log must not go back to `sequence`, or `undefined`. */
export function exchangesFault(log: string, sequence: number, { own, lastAt }: Exchanges): string | undefined {
  if (lastAt === 0) return undefined;
  return (
    `Nothing was restored, because ${log} has exchanged requests or events with other logs since entry ${sequence}: ${listed(own)}. ` +
    "Those logs don't go back, so goods that have left would be doubled, and goods that have come would be lost. " +
    `Restore entry ${lastAt} or a later one, or take the whole world back with \`bluemarble up --backup FOLDER\`. ` +
    'To restore anyway, add --accept-loss.'
  );
}

export function listed(counts: EventCounts): string {
  const names = Object.entries(counts).map(([name, count]) => `${name} (${count})`);
  return names.join(', ');
}

/** A studio's feature can also send or take an event that a stock feature has named. */
function isStudios(log: WatchedLog, event: string, call: string): boolean {
  const isParty = ({ name, events = [] }: Feature): boolean =>
    call.startsWith(`${name}.`) || events.some((taker) => taker.event.name === event);
  return !log.isStockFeature(event.split('.', 1).join()) || exchangingFeatures(log).some(isParty);
}

function exchangingFeatures(log: WatchedLog): readonly Feature[] {
  const features = log.parts().flatMap(({ feature }) => (feature.events === undefined ? [] : [feature]));
  return [...studioFeatures(features), ...features.filter(({ name }) => name === REPLIES)];
}

/** Each method returns the events since its last call. It leaves out those that the log sends to itself. */
class EventWatch {
  readonly #log: WatchedLog;
  readonly #sent = new Map<number, number>();
  readonly #taken = new Map<number, number>();

  constructor(log: WatchedLog) {
    this.#log = log;
  }

  sent(): readonly Uint8Array[] {
    const taken = Array.from(this.#sent, ([to, upTo]) => ({ to, upTo }));
    const batches = this.#state?.outboxes.batches({ committed: Infinity, busy: [this.#log.number], taken }) ?? [];
    if (batches.length === 0) return [];
    for (const { to, events } of batches) this.#sent.set(to, events.at(-1)?.number ?? 0);
    return [...batches.flatMap(({ events }) => events.map(({ body }) => body)), ...this.sent()];
  }

  taken(delivery: ReturnType<typeof deliveryIn>): readonly Uint8Array[] {
    const before = this.#taken.get(delivery?.origin ?? 0) ?? 0;
    for (const { origin, upTo } of this.#state?.cursors ?? []) this.#taken.set(origin, upTo);
    if (delivery === undefined || delivery.origin === this.#log.number) return [];
    const upTo = this.#taken.get(delivery.origin) ?? 0;
    return delivery.events.filter(({ number }) => number > before && number <= upTo).map(({ body }) => body);
  }

  get #state(): EventState | undefined {
    return eventStateIn(this.#log.parts());
  }
}

export function eventStateIn(parts: readonly RunningFeature[]): EventState | undefined {
  return parts.find(({ feature }) => feature.name === EVENTS)?.state as EventState | undefined;
}
