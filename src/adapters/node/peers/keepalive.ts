// Decides when one link needs a keepalive, and how long the other end may stay silent.
//
// `peer-link.ts` has one. A link rests while both of its nodes are unused, and its keepalives then come a second apart.
// Invariants: an end announces its rest before its first long gap. It rests only if the other end has said it's unused.
// Layout: an empty frame says `used`. The other keepalives are two bytes, and no message begins with the first of them.

/** `resting`: the sender is unused, knows that the receiver is too, and leaves long gaps. */
type Use = 'used' | 'unused' | 'resting';

/** Longer than Raft's heartbeats are apart, so that their links need no keepalives. */
const JUST_MS = 60;
/** A rest adds this to each gap. The heartbeats for witnesses come as often, so their links then need no keepalives. */
export const REST_MS = 1_000;
const MARK = 0xff;
const FRAMES: Readonly<Record<Use, Uint8Array>> = {
  used: new Uint8Array(0),
  unused: Uint8Array.of(MARK, 0),
  resting: Uint8Array.of(MARK, 1),
};

/** `faulty`: an operator's fault may drop any frame, so nothing counts as announced. */
export type NodeUse = 'used' | 'unused' | 'faulty';

export class Keepalive {
  #said: Use | undefined = 'used';
  #heard: Use = 'used';

  /** How much longer than usual the other end may stay silent. */
  get excusedMs(): number {
    return this.#heard === 'resting' ? REST_MS : 0;
  }

  /** Returns whether the frame was a keepalive. */
  take(frame: Uint8Array): boolean {
    if (frame.length === 0) this.#heard = 'used';
    else if (frame.length === 2 && frame[0] === MARK) this.#heard = frame[1] === 0 ? 'unused' : 'resting';
    else return false;
    return true;
  }

  /** Returns the frame that the caller must send now, if any. `muteMs`: how long nothing has left over the link. */
  due(node: NodeUse, muteMs: number): Uint8Array | undefined {
    const use = this.#useOf(node);
    if (use === this.#said && muteMs <= JUST_MS + (use === 'resting' ? REST_MS : 0)) return undefined;
    this.#said = node === 'faulty' ? undefined : use;
    return FRAMES[use];
  }

  #useOf(node: NodeUse): Use {
    if (node !== 'unused') return 'used';
    return this.#heard === 'used' ? 'unused' : 'resting';
  }
}
