// The contract with a former engine: the packed state machine of an earlier release, which decides that release's entries.
//
// `crossing.ts` uses it, and `host/decider.ts` serves it from a thread. Worlds keep their engines for good, so only add to it.
import type { AppliedEntry } from '../protocols/state-machine.ts';
import type { AuditLine } from '../wire/staff/audit-log.ts';
import type { Fault } from './core/entry-work.ts';

/** Where a log stands after a call. */
export interface FormerStanding {
  readonly revision: number;
  /** Whether the next release's engine could take this state as it is, and would decide alike. */
  readonly isCurrent: boolean;
}

/** The former engine can't call back, so it returns its reports. */
export interface FormerReports {
  readonly lines: readonly AuditLine[];
  readonly faults: readonly Fault[];
}

/** One log in a former engine. Each call blocks until the engine has answered. */
export interface FormerLog {
  restore(snapshot: Uint8Array): FormerStanding;
  apply(entry: AppliedEntry): FormerStanding & FormerReports & { readonly reply: Uint8Array };
  snapshot(): Uint8Array;
  /** Returns the command that turns a hanging rule off or on, if one is due. */
  dueToggle(): Uint8Array | undefined;
  /** Blanks what these players wrote, without an entry. Only `replay` may call it. */
  erase(players: readonly number[]): void;
  /**
   * Converts the state for the next engine, and returns it. It's the same on every copy. With `isCopy`, the log stays
   * as it is. Throws `ForeignDataError`, which names the feature, if that fails.
   */
  handOver(place: Omit<AppliedEntry, 'command'>, isCopy: boolean): FormerReports & { readonly state: Uint8Array };
  close(): void;
}

/** Finds the engines that may have decided one log. */
export interface LogEngines {
  /** A new log begins at this revision or a later one, because no earlier engine can load the world's code. */
  leastRevision(): number;
  /** Opens the log, without entries, in the engine of this revision. Returns `undefined` if that engine never had it. */
  open(revision: number): FormerLog | undefined;
}
