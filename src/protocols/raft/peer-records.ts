// What the other members have reported as durable on their disks. Kept for as long as this process runs.
//
// `state.ts` owns one. The parts that hear of a member's disk note it here, `rollback-detection.ts` sends it to a member
// that has started and asks, and keeps here what comes of its own questions.
// Invariant: only what was durable when it was reported is noted.
import type { NodeId } from '../../base/id.ts';
import type { LogEnd } from './log.ts';
import type { Message } from './messages.ts';

/** A member heals until its leader says how far, or until a later term begins. */
export const HEAL_UNTIL_TOLD: number = Number.MAX_SAFE_INTEGER;

interface PeerRecord {
  term: number;
  /** So much of the log of that term's leader was on its disk. */
  index: number;
  /** In that term it voted for this member. */
  isVoter: boolean;
}

const NOTHING: Readonly<PeerRecord> = { term: 0, index: 0, isVoter: false };

export class PeerRecords {
  readonly #told: Map<NodeId, PeerRecord> = new Map();
  /** This member has started, and gives no vote before enough others have answered. */
  isAwaitingPeers = false;
  hasAskedAgain = false;
  readonly answered: Set<NodeId> = new Set();
  /** Requests for a vote that wait for that, the newest of each member. */
  readonly held: Map<NodeId, Extract<Message, { kind: 'pre-vote' | 'vote' }>> = new Map();
  /** How far the own log had reached, as far as somebody remembers, and where it was found. */
  wentBack: { readonly from: number; readonly to: number } | undefined;
  /** A leader lacks an entry that this member knows to be committed. */
  isCommitLost = false;
  /** At its start, the member knew that it lacks entries up to this index, such as after it had left the group. */
  knownGapEnd = 0;
  /** The most complete log that a peer has reported since this member started, and when it did. */
  bestLog: (LogEnd & { readonly heardMs: number }) | undefined;

  of(node: NodeId): Readonly<PeerRecord> {
    return this.#told.get(node) ?? NOTHING;
  }

  note(node: NodeId, term: number, index: number, isVoter: boolean = false): void {
    const known = this.#told.get(node);
    if (known === undefined) {
      this.#told.set(node, { term, index, isVoter });
    } else if (term > known.term) {
      known.term = term;
      known.index = index;
      known.isVoter = isVoter;
    } else if (term === known.term) {
      known.index = Math.max(known.index, index);
      known.isVoter ||= isVoter;
    }
  }
}
