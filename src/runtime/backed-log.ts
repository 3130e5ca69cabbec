// Describes a copy of a log to the node's continuous backup.
//
// Groups, copies of regions and the store's copy each offer one. `services/backup` ships those that lead.
import type { Entry, StateMachine } from '../protocols/state-machine.ts';
import type { AppliedState } from './applied-state.ts';

export interface BackedLog {
  readonly number: number;
  readonly name: string;
  readonly state: Pick<AppliedState, 'listener' | 'mark' | 'moment' | 'copyInPieces'>;
  readonly machine: Pick<StateMachine, 'query'>;
  /** Returns whether this copy appends to the log, and has applied all that earlier leaders appended. */
  leads(): boolean;
  /** Returns the last entry that no crash can take back. */
  committed(): number;
  /** Returns the last entry whose audit lines are written. A region writes them only in the turn after their commit. */
  audited?(): number;
  /** Appends a marker that is due, without waiting for the next tick. Call it only while this copy leads. */
  appendMarker(): void;
}

export interface LogBackup {
  /** Says whether the node still checks that no other world has its bucket. It calls nothing outside meanwhile. */
  readonly isChecking: boolean;
  /** Says whether the node has learned that a restore has replaced its world. */
  readonly isReplaced: boolean;
  /** Call it before the copy applies an entry. `journaled` has the entries that the copy found on its disk. */
  add(log: BackedLog, journaled?: readonly Entry[]): void;
  remove(log: number): void;
}
