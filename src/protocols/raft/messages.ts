// What the members of a Raft group say to each other and keep on disk: types and limits.
//
// Source: Ongaro, "Consensus: Bridging Theory and Practice" (thesis), figure 3.1, and chapters 3 to 6.
import type { NodeId } from '../../base/id.ts';
import type { Voters } from '../../base/quorum.ts';
import type { Entry } from '../state-machine.ts';
import type { Digest } from './digests.ts';

export type { Entry, EntryKind } from '../state-machine.ts';

/** One entry may not be larger: a snapshot is the way to move much at once. */
export const ENTRY_BYTES_MAX: number = 256 * 1024;
/** Entries of one append message together; also the reading size of catch-up. */
export const APPEND_BYTES_MAX: number = 512 * 1024;
export const APPEND_ENTRIES_MAX = 4096;
/** Append messages on their way to one follower before the leader waits for answers. */
export const IN_FLIGHT_APPENDS_MAX = 64;
/** The same in bytes of commands; one append may always be on its way. */
export const IN_FLIGHT_BYTES_MAX: number = 4 * 1024 * 1024;
export const SNAPSHOT_CHUNK_BYTES: number = 256 * 1024;
/** A larger state is not received: it would not fit the receiver's memory beside its own. */
export const SNAPSHOT_BYTES_MAX: number = 4 * 1024 * 1024 * 1024;
/** Uncommitted bytes at the leader; beyond it proposals are refused until the quorum catches up. */
export const UNCOMMITTED_BYTES_MAX: number = 16 * 1024 * 1024;
/** More voters make nothing safer and every commit slower. */
export const VOTERS_MAX = 7;
/** Old and new voters together while a change of membership is under way. */
export const JOINT_VOTERS_MAX = 9;

/** The members of a Raft group: its voters, learners and retiring members. */
export interface Membership extends Voters {
  /** The members that receive the log but don't vote yet. They become voters once all of them have caught up. */
  readonly learners: readonly NodeId[];
  /**
   * The members that leave when the learners become voters. A member that is listed only here is permanently lost, and
   * not yet replaced.
   */
  readonly retiring: readonly NodeId[];
}

/** A member's term and vote. They must be on disk before it sends any message that depends on them. */
export interface HardState {
  /** The latest term that the member has seen. */
  readonly term: number;
  /** The candidate that the member voted for in this term. */
  readonly votedFor: NodeId | undefined;
}

/** Describes a snapshot without its bytes: the last entry that it includes, and the members at that entry. */
export interface SnapshotMark {
  /** The index of the last included entry. */
  readonly index: number;
  /** The term of that entry. */
  readonly term: number;
  /** The time of that entry, in Unix milliseconds. */
  readonly timeMs: number;
  /** The members as of that entry. */
  readonly membership: Membership;
  /** A checksum of the replies to all commands up to that entry. Members compare it to detect divergence. */
  readonly digest: number;
  /** The highest marker up to that entry. Only a continuous backup puts markers into a log. */
  readonly moment?: number;
}

/** A saved state that replaces the log up to `index`. */
export interface Snapshot extends SnapshotMark {
  /** The state machine's bytes. */
  readonly state: Uint8Array;
}

/** One write to a member's disk. It must be stored completely or not at all. Apply `reset` first, then `entries`. */
export interface LogWrite {
  /** The new term and vote, if they changed. */
  readonly hardState?: HardState;
  /** Empties the log, which then starts after this snapshot. */
  readonly reset?: SnapshotMark;
  /** The index up to which the disk has lost entries, or 0 once they're restored. Return it in `Recovered`. */
  readonly healUntil?: number;
  /** Entries that replace the log from the first one's index on. */
  readonly entries: readonly Entry[];
}

/** The contents of a member's disk at start. Pass them to the constructor of `RaftNode`. */
export interface Recovered {
  /** The last term and vote that were written. */
  readonly hardState: HardState;
  /** The mark of the latest snapshot. Its index is 0 if there is none. */
  readonly snapshot: SnapshotMark;
  /** The entries after the snapshot, without gaps. */
  readonly entries: readonly Entry[];
  /**
   * The index up to which the disk once had entries, if it lost some. The member may have acknowledged them, so it
   * doesn't vote until it has them again. It's absent or 0 if nothing is lost.
   */
  readonly healUntil?: number;
}

/** A message between the members of a Raft group. Pass it to the receiver's `receive`. */
export type Message =
  | { kind: 'pre-vote'; term: number; lastIndex: number; lastTerm: number; sentMs: number }
  | {
      kind: 'pre-vote-reply';
      term: number;
      askedTerm: number;
      granted: boolean;
      /** The request's `sentMs`, echoed. It only has a meaning on the requester's clock. */
      sentMs: number;
    }
  | { kind: 'vote'; term: number; lastIndex: number; lastTerm: number; transfer: boolean }
  | { kind: 'vote-reply'; term: number; granted: boolean }
  | {
      kind: 'append';
      term: number;
      prevIndex: number;
      prevTerm: number;
      commit: number;
      /** The leader's current confirmation round. Replies echo it, so that an old reply confirms nothing. */
      round: number;
      /** The leader's monotonic time of sending. Replies echo it. */
      sentMs: number;
      /** The group's round-trip time, to which its timeouts adapt. */
      roundTripMs: number;
      entries: readonly Entry[];
    }
  | {
      kind: 'append-reply';
      term: number;
      round: number;
      result: AppendResult;
      /** The append's `sentMs`, echoed. It's 0 in the reply to a snapshot. */
      sentMs: number;
      /** The checksum of all replies to commands. */
      digest: Digest;
      /** The checksum of the whole state. */
      stateHash: Digest;
    }
  | {
      kind: 'snapshot';
      term: number;
      round: number;
      mark: SnapshotMark;
      offset: number;
      totalBytes: number;
      chunk: Uint8Array;
    }
  | { kind: 'snapshot-reply'; term: number; round: number; index: number; nextOffset: number }
  | { kind: 'timeout-now'; term: number }
  /** A follower asks its leader which index it must have applied to serve a read. */
  | { kind: 'read'; term: number; number: number }
  /** The answer to `read`. An `index` of 0 means that this node can't confirm the read. */
  | { kind: 'read-reply'; term: number; number: number; index: number }
  /** Reports that the receiver's state differs from the majority's by `index`. */
  | { kind: 'diverged'; term: number; index: number }
  /**
   * A member asks its peers what it has acknowledged before, to detect that its disk lost data. A `term` of 0 also asks
   * for the peer's `log`.
   */
  | { kind: 'recall'; term: number }
  | {
      kind: 'recalled';
      term: number;
      /**
       * The member's latest known term, or 0 if none is remembered. `index` is how much of the leader's log it had
       * then.
       */
      toldTerm: number;
      index: number;
      /** Whether the member voted for the sender in that term. */
      isVoter: boolean;
      /** The highest index that the member can have acknowledged. Only a leader sets it. */
      until: number;
      /**
       * The sender's commit index, and the end of its log. The end is 0 unless the sender could campaign. It's only sent
       * on request.
       */
      log?: { commit: number; lastIndex: number; lastTerm: number };
    };

/**
 * `matched`: the follower's disk holds the leader's log up to `index`.
 * `conflict`: it lacks `prevIndex` or has another term there; the leader should go on from `nextIndex`.
 * `lost`: the same, and what it had acknowledged at or after `nextIndex` its disk has lost.
 */
export type AppendResult =
  | { readonly kind: 'matched'; readonly index: number }
  | { readonly kind: 'conflict' | 'lost'; readonly prevIndex: number; readonly nextIndex: number };

/** A message to send, with its receiver. */
export interface Envelope {
  readonly to: NodeId;
  readonly message: Message;
}
