// Declares the part of a log's `Division` that sends and takes events, and hands it to `events.ts` by way of the surroundings.
//
// It stands apart from `division.ts`, because the running features include the log's events.
import type { EventContext, EventTaker, Feature, Surroundings } from './feature.ts';
import { type Served, SERVICES } from './engine-services.ts';

/** An event's handler, with its feature. */
export interface BoundTaker {
  readonly taker: EventTaker;
  readonly feature: Pick<Feature, 'name' | 'formerly'>;
  /** Returns the feature's current state. */
  state(): unknown;
}

export interface EventDivision {
  /** A rule is about to send this event. The division may have to run that rule in another log. */
  sends(event: string): void;
  /** Returns whether the log takes this event now. `hasRoom` says whether its answers would fit into the outbox. */
  accepts(origin: number, body: Uint8Array, hasRoom: boolean): boolean;
  /** Runs an event's handler by `run`. Returns `undefined` if the event waits, or goes on to another log. */
  take<Context extends EventContext, Result>(
    bound: BoundTaker,
    body: Uint8Array,
    context: Context,
    run: (bound: BoundTaker, body: Uint8Array, context: Context) => Result,
  ): Result | undefined;
  /** Returns whether events of this name come again, so that the log needn't keep one that it can't take. */
  comesAgain(event: string): boolean;
  /** Names the events that the log has taken and not run yet, the oldest first. */
  waitingEvents(): IteratorObject<number>;
}

export interface DivisionService {
  readonly division: { readonly current: EventDivision };
}

/** Returns `undefined` outside a log, as in the twin test's repeats. */
export function divisionIn({
  here,
}: {
  readonly here: Surroundings & Served<DivisionService>;
}): EventDivision | undefined {
  return here[SERVICES]?.division?.current;
}
