// Links the nodes of one process: the `Peers` port without sockets.
//
// `dev-world.ts` has one. A frame arrives when the loop next runs, and none is lost unless its node is gone.
import type { NodeId } from '../base/id.ts';
import type { Clock, PeerListener, Peers } from '../runtime/ports.ts';

interface Frame {
  readonly to: NodeId;
  readonly bytes: Uint8Array;
}

export class ProcessLinks {
  readonly #clock: Pick<Clock, 'defer'>;
  readonly #listeners = new Map<NodeId, PeerListener>();

  constructor(clock: Pick<Clock, 'defer'>) {
    this.#clock = clock;
  }

  /** A node's end of all its links. They stand while both nodes listen. */
  join(self: NodeId): Peers {
    let queued: Frame[] = [];
    return {
      send: (to, bytes) => {
        if (this.#listeners.has(to)) queued.push({ to, bytes });
      },
      flush: () => {
        const frames = queued;
        queued = [];
        if (frames.length > 0) this.#clock.defer(() => this.#carry(self, frames));
      },
      connected: (to) => this.#listeners.has(to),
      listen: (listener) => {
        const others = [...this.#listeners];
        this.#listeners.set(self, listener);
        for (const [other, theirs] of others) {
          listener.up(other);
          theirs.up(self);
        }
      },
      close: () => {
        this.#listeners.delete(self);
        for (const theirs of this.#listeners.values()) theirs.lost(self);
        return Promise.resolve();
      },
    };
  }

  #carry(from: NodeId, frames: readonly Frame[]): void {
    for (const { to, bytes } of frames) this.#listeners.get(to)?.received(from, bytes);
  }
}
