// Asks logs how far their events have come, once for all players of a gateway who want to know.
//
// `catch-ups.ts` asks. Each answer is read after its question came here, so it never misses an earlier command.
import type { Clock } from '../../runtime/ports.ts';
import { serviceQuery } from '../../wire/calls/command.ts';
import { eventProgress, type EventProgress } from '../../wire/events/events.ts';
import { type AskingRoute, outcomeOf } from '../calls/group-calls.ts';
import { ASK_DEADLINE_MS } from '../calls/route.ts';

/** A gateway asks one log at most once in this time, however many players wait. */
export const PROBE_EVERY_MS = 25;
/** The gateways of all realms share the hub, so they ask it less often. */
const FAR_PROBE_EVERY_MS = 500;
const PROGRESS = { name: 'events.progress', shape: eventProgress };
/** Stands for a log that has refused the question. */
export const NO_EVENTS: EventProgress = { sent: [], taken: [], waiting: [] };

/** Gets `undefined` if the log didn't answer. */
type Probed = (progress: EventProgress | undefined) => void;

export interface EventProbesOptions {
  readonly clock: Clock;
  readonly route: AskingRoute;
  isRegion(log: number): boolean;
  isFar?(log: number): boolean;
}

export class EventProbes {
  readonly #o: EventProbesOptions;
  /** By log. */
  readonly #lines = new Map<number, { readonly askedAtMs: number; readonly waiting: Probed[] }>();

  constructor(options: EventProbesOptions) {
    this.#o = options;
  }

  ask(log: number, then: Probed): void {
    const { clock } = this.#o;
    const line = this.#lines.get(log);
    const nextMs =
      (line?.askedAtMs ?? -Infinity) + (this.#o.isFar?.(log) === true ? FAR_PROBE_EVERY_MS : PROBE_EVERY_MS);
    if (line === undefined || (line.waiting.length === 0 && nextMs <= clock.monotonicMs())) this.#send(log, [then]);
    else if (line.waiting.push(then) === 1) clock.wakeAt(nextMs, () => this.#send(log, line.waiting));
  }

  #send(log: number, askers: readonly Probed[]): void {
    const { clock, route, isRegion } = this.#o;
    this.#lines.set(log, { askedAtMs: clock.monotonicMs(), waiting: [] });
    route.ask({
      group: log,
      mode: 'query',
      body: serviceQuery(PROGRESS, null),
      bound: isRegion(log) ? { kind: 'primary' } : undefined,
      deadlineMs: ASK_DEADLINE_MS,
      answer(answer) {
        const outcome = outcomeOf(answer, eventProgress.value);
        // A log without events refuses the query.
        const progress = outcome.kind === 'done' ? outcome.value : outcome.kind === 'rejected' ? NO_EVENTS : undefined;
        for (const then of askers) then(progress);
      },
    });
  }
}
