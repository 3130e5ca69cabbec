// The last step of a handshake with a node before 0.3.0: finds out whether it runs 0.2.0.
//
// `peer-introduction.ts` runs it. All those releases send the same hello, so their first frames decide.
// - A node that can be upgraded alone announces its rules as soon as its link is up.
// - Any other node is asked for the time. Release 8791e2f doesn't answer.
// - A node that answers is asked once for its topology. Only 0.2.0 knows that question, or any other `link` message.
// Invariant: until the node is accepted, it gets only those questions, and none of its frames is delivered.
import { InvalidInputError } from '../../../base/errors.ts';
import { withoutMoment } from '../../../wire/peers/frame-moment.ts';
import { encodeFrames, FrameReader } from '../../../wire/peers/frame.ts';
import { areRulesTooOld } from '../../../wire/peers/oldest-release.ts';
import { decodePeerMessage, encodePeerMessage, linkFrame, type PeerMessage } from '../../../wire/peers/peer.ts';
import { systemClock } from '../clock.ts';
import type { HandshakeStep } from './peer-handshake.ts';
import { QUEUE_BYTES_MAX } from './peer-link.ts';

type Proved = Extract<HandshakeStep, { kind: 'proved' }>;

/** A node can't have queued more than this before its answer. Beyond it, the connection is closed. */
const HELD_BYTES_MAX: number = 2 * QUEUE_BYTES_MAX;
/** A node that sends this many frames without an answer doesn't know the question. Idle links carry ten a second. */
const UNANSWERED_FRAMES_MIN = 5;

export class ReleaseCheck {
  readonly #proved: Proved;
  readonly #reader = new FrameReader();
  readonly #held: Uint8Array[] = [];
  readonly #kinds = new Set<PeerMessage['kind'] | 'empty'>();
  #heldBytes = 0;
  #frames = 0;
  /** How many frames had arrived when the node was asked for its topology. */
  #framesAtQuestion: number | undefined;
  #isTooOld = false;

  constructor(proved: Proved) {
    this.#proved = proved;
  }

  get node(): Proved['node'] {
    return this.#proved.node;
  }

  receive(chunk: Uint8Array): HandshakeStep {
    this.#held.push(chunk);
    this.#heldBytes += chunk.length;
    try {
      this.#reader.push(chunk, (frame) => this.#note(frame));
    } catch (cause) {
      if (!(cause instanceof InvalidInputError)) throw cause;
      return refused('garbage');
    }
    if (this.#isTooOld) return refused('too-old');
    if (this.#kinds.has('release') || this.#kinds.has('link')) return this.#accepted();
    if (this.#heldBytes > HELD_BYTES_MAX) return refused('garbage');
    // The first frame may precede an announcement, or refuse this node's folder.
    if (this.#frames <= 1 || this.#framesAtQuestion !== undefined) return { kind: 'pending' };
    if (this.#kinds.has('clock')) {
      this.#framesAtQuestion = this.#frames;
      return { kind: 'pending', reply: encodeFrames([linkFrame({ kind: 'map-asked' })]) };
    }
    const question = encodePeerMessage({ kind: 'clock-asked', askedMs: systemClock.monotonicMs() });
    return { kind: 'pending', reply: encodeFrames([question]) };
  }

  /** Call it when the other node has stopped sending. If it refused this node's folder, this node must read why. */
  lastWords(): Proved | undefined {
    return this.#frames === 1 && this.#kinds.has('incarnations') ? this.#accepted() : undefined;
  }

  /** Whether the node keeps sending, but doesn't know the last question. */
  get isUnanswered(): boolean {
    if (this.#framesAtQuestion !== undefined) return this.#frames - this.#framesAtQuestion >= UNANSWERED_FRAMES_MIN;
    return this.#frames >= UNANSWERED_FRAMES_MIN && !this.#kinds.has('clock-asked');
  }

  #note(frame: Uint8Array): void {
    const message = frame.length === 0 ? undefined : decodePeerMessage(withoutMoment(frame));
    this.#frames += 1;
    this.#kinds.add(message?.kind ?? 'empty');
    if (message?.kind === 'release') this.#isTooOld = areRulesTooOld(message.rules);
  }

  #accepted(): Proved {
    const { node, claim } = this.#proved;
    return { kind: 'proved', node, claim, rest: Buffer.concat(this.#held) };
  }
}

function refused(cause: 'garbage' | 'too-old'): HandshakeStep {
  return { kind: 'refused', cause, reply: undefined };
}
