// Describes the calls that threw or were slow, as a node keeps them for the console.
//
// `services/core` notes them, `adapters/node/files/incident-file.ts` keeps them, and `host/charts` merges all nodes.
// Invariant: no argument of a call is in here. An error's message has each text of the arguments hidden.

export type IncidentKind = 'error' | 'slow';

/** One call that threw or was slow. */
export interface Incident {
  readonly atMs: number;
  /** It's 0 if no player has made the call. */
  readonly player: number;
  /** `bluemarble replay` takes this name. It's absent for a query that the node hasn't kept. */
  readonly replay?: string | undefined;
  readonly tookMs?: number | undefined;
}

export interface IncidentSource {
  readonly kind: IncidentKind;
  readonly rule: string;
  readonly log: string;
  /** Every copy of the log runs an entry, so they all note the same incidents. Only one node runs a query. */
  readonly isEntry: boolean;
}

export interface NotedIncident extends IncidentSource, Incident {
  readonly error?: string | undefined;
}

/** Holds what one node has seen of one rule in one log. */
export interface RuleIncidents extends IncidentSource {
  /** The message of a recent error. */
  readonly error?: string | undefined;
  /** Counts all incidents of each day, also those that `latest` has dropped. */
  readonly days: readonly (readonly [day: number, count: number])[];
  /** The oldest comes first. */
  readonly latest: readonly Incident[];
}

export const INCIDENT_DAYS = 7;
/** A message may quote a player's name, and an erasure promises that names leave all files within four days. */
export const ERROR_KEPT_MS: number = 3 * 86_400_000;
/** A node keeps so many pairs of a rule and a log, for errors and for slow calls. The longest quiet one makes room. */
export const INCIDENT_RULES_MAX = 50;
/** Of one rule in one log. */
export const INCIDENTS_MAX = 100;
/** One player who repeats a failing call must not push all others out. */
export const PLAYER_INCIDENTS_MAX = 5;
