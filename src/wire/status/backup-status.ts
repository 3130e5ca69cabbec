// Describes a node's part in the continuous backup, as `/v1/status` shows it.

/** A node's part in the continuous backup. */
export interface BackupStatus {
  /** The timeline that the node writes. It's absent until the group `world` has named one. */
  readonly timeline?: string | undefined;
  /** The logs that this node ships: those that it leads, and its copy of the CRDT store. */
  readonly logs: readonly ShippedLog[];
  /** Says why the bucket takes nothing. It's absent while the bucket works. */
  readonly trouble?: string | undefined;
  /** The size of the entries that wait for the bucket. */
  readonly backlogBytes: number;
  /** The bytes that the node has stored since its start, before compression. */
  readonly shippedBytes: number;
  /** Counts how often the node has dropped entries since its start. The backup then has a gap. */
  readonly gaps: number;
  /** Says whether the bucket has a gap within the retention. Only the leader of `world` looks, at each sweep. */
  readonly hasGap?: boolean;
  /** Says whether the last sweep has found a moment that can be restored. Only the leader of `world` has it. */
  readonly hasMoment?: boolean;
  /** Says whether the node has just started, and still checks that no other world has its bucket. */
  readonly isChecking?: boolean;
}

/** The progress of one log's backup. */
export interface ShippedLog {
  readonly log: string;
  /** This node has stored the log up to this time, in Unix seconds. It's 0 at first, and never ahead of the clock. */
  readonly moment: number;
  /** The newest stored marker, if the log has rested since. `moment` goes on with the clock meanwhile. */
  readonly restsAt?: number;
  /** It's `false` until this node has stored a whole state. Until then, a restore needs the former leader's. */
  readonly hasBase: boolean;
  /** The node's first state has this moment, and serves only later ones. It's absent without a state. */
  readonly baseMoment?: number;
}
