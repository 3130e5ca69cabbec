// What a replicated group offers, whatever carries its log: propose, query, inspect, read, status.
//
// `raft-group.ts` carries a group on Raft, and `services/calls/group-request-server` answers callers with it; `replica-set.ts`
// carries a region's copy, and `services/regions/region-copies` answers with that.
import type { NodeId } from '../base/id.ts';
import type { Reconfigured } from '../protocols/raft/reconfiguration.ts';
import type { TakenOver } from '../protocols/raft/rescue.ts';
import type { Transferred } from '../protocols/raft/transfer.ts';
import type { AckLevel, ReadBound } from '../wire/calls/levels.ts';
import type { GroupAnswer } from '../wire/peers/peer.ts';
import type { CopyStatus, GroupStatus, StoreStatus } from '../wire/status/status.ts';

/** One copy's state as it stands here and now: for comparing copies, never for serving players. */
export interface Inspection {
  readonly applied: number;
  /** Of a region: the epoch of the last entry that was applied. */
  readonly epoch?: number;
  /** CRC-32C of the whole state: equal on all copies that have applied the same index. It's 0 if `save` fails. */
  readonly stateHash: number;
  /** The size of the state, if it was hashed in pieces. */
  readonly bytes?: number;
}

/** `here`: a follower serves it too, after it has asked the leader how far it must be. */
export type ReadPlace = 'leader' | 'here';

export interface Group {
  readonly name: string;
  /** `level`: of a region, when it may be answered; unsaid, and in groups always, a quorum. */
  propose(command: Uint8Array, answer: (answer: GroupAnswer) => void, level?: AckLevel): void;
  /**
   * Unless it is told otherwise, a read that sees every command answered before it was asked. `bound`:
   * of a region, which copies may serve it.
   */
  query(request: Uint8Array, answer: (answer: GroupAnswer) => void, at?: ReadPlace | ReadBound): void;
  /** This copy alone, however far behind it is; costs a walk over the whole state. */
  inspect(): Inspection;
  /** The same without holding anyone up. False where that can't begin now: `done` is never called then. */
  inspectInPieces?(done: (inspection: Inspection) => void): boolean;
  /** Asks this copy alone: the reply may be old, or never become everybody's. */
  read(request: Uint8Array): Uint8Array;
  /** Calls `listener` whenever this copy's state moves on, in the middle of its work. It replaces the former listener. */
  onAdvance?(listener: (() => void) | undefined): void;
  status(): GroupStatus | CopyStatus | StoreStatus;
  /** Returns the epoch of the last entry that a region's copy has applied. */
  appliedEpoch?(): number;
  /** Returns a group's voters by this member's log, committed or not. It's empty while old and new ones vote together. */
  voters?(): readonly NodeId[];
}

/** What an operator may ask of a group besides. */
export interface OperatedGroup extends Group {
  status(): GroupStatus;
  /** Hands leadership to a member, or says why not; given up after an election timeout. */
  transfer(to: NodeId): Transferred;
  /** Makes these nodes the voters, learners first; begun is not done, `status` tells. */
  reconfigure(voters: readonly NodeId[]): Reconfigured;
  /** Goes on with what this member has, since `lost` have a majority of the group and never come back. */
  takeOver(lost: readonly NodeId[]): TakenOver;
}

/** A copy of a log whose rules may change. */
export interface RuledLog {
  /** Appends the command for it, if this copy leads and the log may change. Returns whether the command is under way. */
  changeRules(): boolean;
}
