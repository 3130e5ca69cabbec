// Carries the engine's services to code that has only a rule's `here`, in one object under one symbol.
//
// `feature-machine.ts` lists all services as `EngineServices`. Each subject declares its own, and a function that reads
// it. Surroundings that no log has made lack some or all of them, so each such function has an answer for that.

/** A symbol keeps the services out of the types that studios see. The package doesn't export it. */
export const SERVICES: unique symbol = Symbol('engine services');

/** Surroundings may have these services, and so may a context of the CRDT store. */
export interface Served<Services> {
  readonly [SERVICES]?: Partial<Services> | undefined;
}

/** Returns a copy of `here` that has these services too. Call it once for a log, and never for an entry. */
export function withServices<Here extends object, Services>(here: Here, services: Services): Here & Served<Services> {
  return { ...here, [SERVICES]: { ...(here as Served<object>)[SERVICES], ...services } };
}
