// Links between nodes in memory: the `Peers` port without sockets, for many nodes in one process.
//
// A frame arrives one millisecond of the virtual clock after its flush, or later where the test says so.
// Links can be cut, which both ends notice, or made deaf, which nobody notices: frames are then lost on the
// way. Silent ones do not count as connected, as with real ones after a while in which nothing came.
import type { NodeId } from '../../src/base/id.ts';
import type { Dialler, PeerListener, Peers } from '../../src/runtime/ports.ts';
import type { VirtualClock } from './virtual-clock.ts';

/** TCP and the handshake go back and forth this often before a link stands. */
const DIAL_TRIPS = 4;

export class MemoryNetwork {
  readonly #clock: VirtualClock;
  readonly #ends = new Map<NodeId, End>();
  readonly #cut = new Set<string>();
  readonly #deaf = new Set<NodeId>();
  readonly #silent = new Set<NodeId>();
  /** The frames that wait for each paused node. */
  readonly #paused = new Map<NodeId, (() => void)[]>();
  /** What each node has given to `restWhile`. */
  readonly isUnused: Map<NodeId, () => boolean> = new Map();
  /** How long a frame is under way. */
  travelMs: number = 1;
  /** Hears each frame that is sent. */
  overhear: ((from: NodeId, to: NodeId, frame: Uint8Array) => void) | undefined;
  /** Says which frames are lost on the way. No end notices. */
  drops: ((from: NodeId, to: NodeId, frame: Uint8Array) => boolean) | undefined;

  constructor(clock: VirtualClock) {
    this.#clock = clock;
  }

  /** A node's end of all its links; they stand as soon as both ends listen, unless both dial on demand. */
  join(self: NodeId): Peers {
    const end: End = { self, queued: [], listener: undefined, wanted: undefined, dialled: new Set() };
    this.#leave(self);
    this.#ends.set(self, end);
    return {
      send: (to, frame) => {
        if (this.#linked(self, to)) end.queued.push({ to, frame });
      },
      flush: () => {
        const { queued } = end;
        end.queued = [];
        for (const { to, frame } of queued) this.#carry(self, to, frame);
      },
      connected: (to) => this.#linked(self, to) && !this.#silent.has(to) && !this.#paused.has(to),
      stands: (to) => this.#linked(self, to),
      restWhile: (isUnused) => void this.isUnused.set(self, isUnused),
      dialler: this.#diallerOf(end),
      listen: (listener) => {
        end.listener = listener;
        for (const other of this.#ends.keys()) this.#connect(self, other);
      },
      close: () => {
        this.#leave(self);
        return Promise.resolve();
      },
    };
  }

  /** The nodes to which a link stands. */
  linksOf(node: NodeId): readonly NodeId[] {
    return [...this.#ends.keys()].filter((other) => this.#linked(node, other));
  }

  /** Breaks the link between two nodes; what is under way is lost, and both notice. */
  cut(a: NodeId, b: NodeId): void {
    this.#cut.add(pair(a, b));
    this.#break(a, b);
  }

  /** A process ends: its links break, and nobody listens where it was. */
  kill(node: NodeId): void {
    const linked = new Set(this.linksOf(node));
    this.#ends.delete(node);
    for (const { self, listener, wanted, dialled } of this.#ends.values()) {
      if (wanted !== undefined && !linked.has(self)) continue;
      dialled.delete(node);
      listener?.lost(node);
      listener?.refused?.(node);
    }
  }

  mend(a: NodeId, b: NodeId): void {
    this.#cut.delete(pair(a, b));
    if (this.#isOnDemand(a) || this.#isOnDemand(b)) return this.#connect(a, b);
    this.#ends.get(a)?.listener?.up(b);
    this.#ends.get(b)?.listener?.up(a);
  }

  /** Nothing reaches the node any more, though its links seem to stand: it hangs. */
  deafen(node: NodeId): void {
    this.#deaf.add(node);
  }

  /** The same, and long enough for its links to notice that nothing comes. */
  silence(node: NodeId): void {
    this.#deaf.add(node);
    this.#silent.add(node);
  }

  /** The node reads nothing and counts as silent, but its links stand. Returns the function that ends the pause. */
  pause(node: NodeId): () => void {
    const waiting: (() => void)[] = [];
    this.#paused.set(node, waiting);
    return () => {
      this.#paused.delete(node);
      for (const deliver of waiting) deliver();
    };
  }

  /** Hands a node a frame at once, as if the other one had sent it. */
  inject(from: NodeId, to: NodeId, frame: Uint8Array): void {
    this.#ends.get(to)?.listener?.received(from, frame);
  }

  #carry(from: NodeId, to: NodeId, frame: Uint8Array): void {
    this.overhear?.(from, to, frame);
    this.#clock.wakeAt(this.#clock.monotonicMs() + this.travelMs, () => {
      if (!this.#linked(from, to) || this.#deaf.has(to) || this.drops?.(from, to, frame) === true) return;
      const waiting = this.#paused.get(to);
      if (waiting === undefined) this.inject(from, to, frame);
      else waiting.push(() => this.inject(from, to, frame));
    });
  }

  #diallerOf(end: End): Dialler {
    const { self } = end;
    const isCurrent = (): boolean => this.#ends.get(self) === end;
    return {
      dialOnDemand: () => {
        for (const other of isCurrent() ? this.linksOf(self) : []) this.#note(self, other);
        end.wanted = new Set();
      },
      dial: (to) => {
        if (end.wanted?.has(to) !== false || !isCurrent()) return true;
        end.wanted.add(to);
        if (this.#linked(self, to)) return true;
        this.#clock.wakeAt(this.#clock.monotonicMs() + DIAL_TRIPS * this.travelMs, () => {
          if (!isCurrent() || this.#linked(self, to)) return;
          this.#connect(self, to);
          if (!this.#linked(self, to)) end.listener?.missed?.(to);
        });
        return true;
      },
      hangUp: (to) => {
        end.wanted?.delete(to);
        if (!isCurrent() || !this.#linked(self, to)) return;
        this.#break(self, to);
        this.#clock.defer(() => this.#connect(self, to));
      },
    };
  }

  /** Opens the link if one end wants it. */
  #connect(a: NodeId, b: NodeId): void {
    const [one, other] = [this.#ends.get(a), this.#ends.get(b)];
    if (!this.#mayLink(a, b) || one?.dialled.has(b) === true) return;
    if (one?.wanted?.has(b) === false && other?.wanted?.has(a) === false) return;
    if (this.#isOnDemand(a) || this.#isOnDemand(b)) this.#note(a, b);
    one?.listener?.up(b);
    other?.listener?.up(a);
  }

  #note(a: NodeId, b: NodeId): void {
    this.#ends.get(a)?.dialled.add(b);
    this.#ends.get(b)?.dialled.add(a);
  }

  #break(a: NodeId, b: NodeId): void {
    const sides = [[a, b] as const, [b, a] as const].filter(
      ([here, there]) => this.#ends.get(here)?.dialled.delete(there) === true || !this.#isOnDemand(here),
    );
    for (const [here, there] of sides) this.#ends.get(here)?.listener?.lost(there);
  }

  #leave(node: NodeId): void {
    const others = [...(this.#ends.get(node)?.dialled ?? [])];
    this.#ends.delete(node);
    for (const other of others) this.#break(node, other);
  }

  #isOnDemand(node: NodeId): boolean {
    return this.#ends.get(node)?.wanted !== undefined;
  }

  #mayLink(a: NodeId, b: NodeId): boolean {
    if (a === b || (this.#cut.size > 0 && this.#cut.has(pair(a, b)))) return false;
    return this.#ends.get(a)?.listener !== undefined && this.#ends.get(b)?.listener !== undefined;
  }

  #linked(a: NodeId, b: NodeId): boolean {
    if (!this.#mayLink(a, b)) return false;
    return this.#ends.get(a)?.dialled.has(b) === true || (!this.#isOnDemand(a) && !this.#isOnDemand(b));
  }
}

interface End {
  readonly self: NodeId;
  queued: { readonly to: NodeId; readonly frame: Uint8Array }[];
  listener: PeerListener | undefined;
  /** The nodes that this end dials. It's `undefined` while it dials all. */
  wanted: Set<NodeId> | undefined;
  /** The links that stand, of those where an end dials on demand. */
  readonly dialled: Set<NodeId>;
}

function pair(a: NodeId, b: NodeId): string {
  return a < b ? `${a}-${b}` : `${b}-${a}`;
}
