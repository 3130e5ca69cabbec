// Defines what each kind of change must provide. Operators request these changes of the topology.
//
// `changes.ts` lists the kinds. All functions of a kind are pure.
import type { Schema } from '../../wire/schema.ts';
import type { WorldCode } from '../topology/log-rules.ts';
import type { Topology } from '../topology/topology.ts';
import type { RealmSurvey } from './realm-survey.ts';

/** What a supervisor and its node know beyond the topology. */
export interface ChangeFacts {
  /** The names of the nodes that run and answer. */
  readonly running: readonly string[];
  /** The code that the node runs, with which a new log begins. `awaited` doesn't get it. */
  readonly code?: WorldCode;
  /** Whether a gateway drains itself. It keeps its certificate for its next start. */
  readonly mayReturn?: boolean | undefined;
  /** Lets a drain end tokens and keys. `isKeyShared` means that gateways have the whole `world.key`. */
  readonly renewal?: { readonly salt: string; readonly isKeyShared: boolean } | undefined;
  /** Counts the players who are online, by realm. */
  readonly online?: Readonly<Record<string, number>> | undefined;
  /** Holds the logs' answers about the merge that the operator wants. */
  readonly survey?: RealmSurvey | undefined;
}

export interface ChangeKind<Change> {
  readonly schema: Schema<Change>;
  /**
   * Returns the topology with the change as its goal, or a sentence that refuses it. A second call changes nothing
   * more.
   */
  edit(now: Topology, change: Change, facts: ChangeFacts): Topology | string;
  /** Returns warnings about the world's code or rows. They don't stop the change. */
  warnings?(now: Topology, code: WorldCode, facts: ChangeFacts): readonly string[];
  /** Returns a clause for each unfinished step. Returns a sentence instead if a later change has undone this one. */
  awaited(now: Topology, change: Change, facts: ChangeFacts): readonly string[] | string;
}
