// What a member of a group wants done because of the steps since it was last asked.
//
// `node.ts` hands it to the driver, which owes the order that is said there.
// Invariant: where `hasEffects` is false, `collect` would bring nothing that the one before did not.
import type { Envelope, LogWrite, Snapshot } from './messages.ts';
import { goOnWithChange } from './reconfiguration.ts';
import { beginReads, isSendDue, sendAppends } from './replication.ts';
import { emptyOutbox, type PendingEffects, type RaftState, type ResolvedRead } from './state.ts';

/** The actions that your driver must perform after `RaftNode.collect`. First persist, then send, apply and answer. */
export interface Effects {
  /** The data to write to disk. Hand it over before you call the node again. */
  readonly write: LogWrite | undefined;
  /**
   * The number of `write`, or of the latest earlier write. Pass it to `persisted` once all writes up to it are durable.
   */
  readonly afterWrite: number;
  /** The messages that you can send immediately. */
  readonly sendNow: readonly Envelope[];
  /** The messages to send once all writes up to `afterWrite` are durable. */
  readonly sendAfterWrite: readonly Envelope[];
  /** The commit index. Apply the entries up to it. */
  readonly commit: number;
  /** The reads that are resolved. Serve each once its `index` is applied. */
  readonly reads: readonly ResolvedRead[];
  /** A snapshot from the leader. Make it durable, load it into your state machine, and call `installed`. */
  readonly install: Snapshot | undefined;
  /** Whether a follower needs a snapshot. Pass one to `provideSnapshot`. */
  readonly snapshotWanted: boolean;
  /** Whether this member has lost the leadership. The outcome of each waiting proposal is then uncertain. */
  readonly deposed: boolean;
  /** The term in which this member was just elected, if it's still the leader. */
  readonly elected: number | undefined;
  /** The index by which this member's state differs from the majority's. If it's set, the member must stop. */
  readonly divergedAt: number | undefined;
}

/** Takes what the steps since the last call have decided. */
export function collect(s: RaftState): Effects {
  if (s.role === 'leader') {
    if (s.isChanging) goOnWithChange(s);
    // The change may have ended this leadership.
    if (s.role === 'leader') {
      beginReads(s);
      sendAppends(s);
    }
  }
  const out = s.outbox;
  s.outbox = emptyOutbox();
  s.commitTold = s.commit;
  const write = writeOf(s, out);
  if (write !== undefined) s.durability.issue(s.log.lastIndex, s.nowMs);
  if (out.hardStateChanged) s.hardStateAfter = s.durability.issued;
  return {
    write,
    afterWrite: s.durability.issued,
    sendNow: out.now,
    sendAfterWrite: out.afterWrite,
    commit: s.commit,
    reads: out.reads,
    install: out.install,
    snapshotWanted: isSnapshotWanted(s),
    deposed: out.deposed,
    elected: out.elected && s.role === 'leader' ? s.term : undefined,
    divergedAt: out.divergedAt,
  };
}

/** Most answers to a leader are late: the commit stood without them, and nothing follows from them. */
export function hasEffects(s: RaftState): boolean {
  if (s.commit > s.commitTold || holdsAnything(s.outbox)) return true;
  if (s.role !== 'leader') return false;
  return s.isChanging || s.reads.hasUnsent || isSendDue(s) || isSnapshotWanted(s);
}

function holdsAnything(out: PendingEffects): boolean {
  if (out.now.length > 0 || out.afterWrite.length > 0 || out.reads.length > 0) return true;
  if (out.hardStateChanged || out.changedFrom !== Number.POSITIVE_INFINITY) return true;
  if (out.deposed || out.elected || out.healUntilChanged) return true;
  return out.reset !== undefined || out.install !== undefined || out.divergedAt !== undefined;
}

function writeOf(s: RaftState, out: PendingEffects): LogWrite | undefined {
  const { hardStateChanged, changedFrom, reset, healUntilChanged } = out;
  const changed = changedFrom <= s.log.lastIndex;
  const entries = changed ? s.log.read(changedFrom, Number.MAX_SAFE_INTEGER, Number.MAX_SAFE_INTEGER) : [];
  // Nearly every write has only entries, and spreads are slow.
  if (!hardStateChanged && !healUntilChanged && reset === undefined) return changed ? { entries } : undefined;
  return {
    entries,
    ...(hardStateChanged ? { hardState: s.hardState } : {}),
    ...(reset === undefined ? {} : { reset }),
    ...(healUntilChanged ? { healUntil: s.healUntil } : {}),
  };
}

function isSnapshotWanted({ outgoing, progress }: RaftState): boolean {
  if (outgoing !== undefined) return false;
  for (const { state } of progress.values()) if (state === 'snapshot') return true;
  return false;
}
