// Describes one log's state machine for nodes and tools: how it takes entries, and which features and states it has.
//
// `group-machine.ts` makes it, and `crossing.ts` wraps it.
import type { SessionMachine } from '../protocols/sessions.ts';
import type { Fact } from '../wire/staff/audit-log.ts';
import type { FeatureVersions } from './core/feature-versions.ts';
import type { Feature } from './core/feature.ts';
import type { Chore, RunningFeature } from './core/running-features.ts';
import type { FormerLog } from './former-log.ts';
import type { SpaceRules } from './space-rules.ts';
import type { LastMoves } from './space/last-moves.ts';

export interface VersionedMachine {
  /** Returns the revision that decides the next entry. */
  readonly revision: () => number;
  readonly machine: SessionMachine;
  /**
   * Returns the log in its former engine, while that engine decides it. All reads then show a converted copy of the
   * state. Outside a node, each entry makes a new copy necessary.
   */
  former(): FormerLog | undefined;
  /** Returns the rules in force at the last applied entry. */
  featureVersions(): FeatureVersions;
  /** Returns the features that decide at the last applied entry. */
  features(): readonly Feature[];
  /** Returns the same features with their states. Callers must only read them. */
  parts(): readonly RunningFeature[];
  /** Returns the saved bytes of each enabled feature, by name. */
  states(): ReadonlyMap<string, Uint8Array>;
  /**
   * Yields the commands that take the log over from a former engine, and those that turn hanging rules off or on.
   * A caller that adds entries must first apply each, in turn.
   */
  firstCommands(): Iterable<Uint8Array>;
  /** Returns all rows that the features report to the archive, as they are now. */
  facts(): readonly Fact[];
  /** Says which places the log's rules see, and which rows they show. */
  readonly space: SpaceRules;
  readonly moves: LastMoves;
  /**
   * Returns the background work before or after a change of rules, if there is any. No entry waits for it. Drop it
   * when the state is replaced, or the rules change.
   */
  chores(): Chore | undefined;
}
