// Describes what a node can ask of a log's state machine, besides applying entries.
//
// `group-machine.ts` implements it.
import type { StateMachine } from '../protocols/state-machine.ts';
import type { Fact } from '../wire/staff/audit-log.ts';
import type { FeatureVersions } from './feature-versions.ts';
import type { Feature } from './feature.ts';
import type { Chore, Part } from './parts.ts';
import type { SpaceRules } from './space-rules.ts';

export interface VersionedMachine {
  readonly machine: StateMachine;
  /** What is in force at the last entry that was applied. */
  featureVersions(): FeatureVersions;
  /** Those that decide at the last entry that was applied. */
  features(): readonly Feature[];
  /** The same with their states, for counts that only read them. */
  parts(): readonly Part[];
  /** What each feature that is awake would be saved as, by name. */
  states(): ReadonlyMap<string, Uint8Array>;
  /** All things that features tell an archive of, as they are now. */
  facts(): readonly Fact[];
  /** What its rules see and show of space. */
  readonly space: SpaceRules;
  /**
   * What a change of rules needs beforehand, or has left to do: work that no entry waits for, bit by bit. `undefined` where
   * there is none. It is over where the state is replaced, or the rules change.
   */
  chores(): Chore | undefined;
}
