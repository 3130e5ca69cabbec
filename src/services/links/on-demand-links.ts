// Opens a node's links when it has something to send, and closes those that nobody uses.
//
// `node-links.ts` puts it in front of the `Peers` port. Until `keep` is first called it changes nothing, and the port
// links to all nodes.
// 1. A node counts as connected unless a dial has failed, or its link has broken or fallen silent.
// 2. Closing an unused link loses no frame, and neither end takes it for a failure.
// 3. What a node sends from `up` arrives before the frames that waited for the link.
import type { NodeId } from '../../base/id.ts';
import { noteLimit } from '../../base/reached-limits.ts';
import type { Clock, Dialler, PeerListener, Peers } from '../../runtime/ports.ts';
import { linkFrame } from '../../wire/peers/peer.ts';
import { Timers } from '../core/timers.ts';

/** Longer than the five seconds of the slower polls, so that they don't dial each time. */
export const UNUSED_MS = 8_000;
/** A node that is down is dialled for this long after the last frame for it. Then it counts as not yet dialled. */
export const DOWN_MS = 30_000;
/** A link that takes longer to open or to close counts as broken. */
const CHANGE_MS_MAX = 3_000;
/** Frames for one node that wait for its link. Further ones are dropped. */
export const WAITING_BYTES_MAX: number = 4 * 1024 * 1024;
const LOOK_EVERY_MS = 1_000;
const BYE = linkFrame({ kind: 'bye' });
const BYE_HEARD = linkFrame({ kind: 'bye-heard' });

export interface OnDemandLinksOptions {
  readonly clock: Clock;
  readonly peers: Peers;
  /** Called when a link has closed in order, or a node that is down isn't dialled any more. */
  closed(node: NodeId): void;
}

interface Link {
  state: 'dialling' | 'open' | 'closing' | 'down';
  sinceMs: number;
  usedMs: number;
  waiting: Uint8Array[];
  waitingBytes: number;
}

export class OnDemandLinks implements Peers {
  readonly #o: OnDemandLinksOptions;
  readonly #timers: Timers;
  readonly #links = new Map<NodeId, Link>();
  #lasting: ReadonlySet<NodeId> = new Set();
  /** It's set once links open on demand. */
  #dialler: Dialler | undefined;
  #listener: PeerListener | undefined;

  constructor(options: OnDemandLinksOptions) {
    this.#o = options;
    this.#timers = new Timers(options.clock);
  }

  /** From now on only these links last, and all others open on demand. */
  keep(lasting: ReadonlySet<NodeId>): void {
    const { dialler } = this.#o.peers;
    if (dialler === undefined) return;
    this.#lasting = lasting;
    if (this.#dialler === undefined) this.#begin(dialler);
    // The port may have learned of such a node only now.
    for (const [node, { state }] of this.#links) if (state === 'down') dialler.dial(node);
    for (const node of lasting) if (!this.#links.has(node)) this.#dial(node, 'down');
  }

  send(to: NodeId, frame: Uint8Array): void {
    if (this.#dialler === undefined) return this.#o.peers.send(to, frame);
    const link = this.#links.get(to) ?? this.#dial(to, 'dialling');
    link.usedMs = this.#nowMs();
    if (link.state === 'open') return this.#o.peers.send(to, frame);
    if (link.state === 'down') return;
    if (link.waitingBytes + frame.length > WAITING_BYTES_MAX) return noteLimit('link-queue');
    link.waiting.push(frame);
    link.waitingBytes += frame.length;
  }

  flush(): void {
    this.#o.peers.flush();
  }

  connected(to: NodeId): boolean {
    if (this.#dialler === undefined) return this.#o.peers.connected(to);
    const state = this.#links.get(to)?.state;
    return state === 'open' ? this.#o.peers.connected(to) : state !== 'down';
  }

  linked(to: NodeId): boolean {
    return this.#isOpen(to) && this.#o.peers.connected(to);
  }

  stands(to: NodeId): boolean {
    return this.#isOpen(to) && this.#o.peers.stands?.(to) === true;
  }

  listen(listener: PeerListener): void {
    this.#listener = listener;
    this.#o.peers.listen({
      received: (from, frame) => {
        if (this.#dialler === undefined || !this.#takes(from, frame)) listener.received(from, frame);
      },
      up: (node) => this.#up(node),
      lost: (node) => this.#lost(node),
      missed: (node) => this.#missed(node),
      refused: (node) => listener.refused?.(node),
      unreachable: (node, why) => listener.unreachable?.(node, why),
    });
  }

  close(): Promise<void> {
    this.#timers.stop();
    return this.#o.peers.close();
  }

  #isOpen(node: NodeId): boolean {
    return this.#dialler === undefined || this.#links.get(node)?.state === 'open';
  }

  #begin(dialler: Dialler): void {
    this.#dialler = dialler;
    dialler.dialOnDemand();
    for (const [node, link] of this.#links) {
      link.usedMs = this.#nowMs();
      dialler.dial(node);
    }
    this.#look();
  }

  #dial(node: NodeId, state: 'dialling' | 'down'): Link {
    const link = this.#put(node, state);
    if (this.#dialler?.dial(node) !== true) link.state = 'down';
    return link;
  }

  #put(node: NodeId, state: Link['state']): Link {
    const link = { state, sinceMs: this.#nowMs(), usedMs: this.#nowMs(), waiting: [], waitingBytes: 0 };
    this.#links.set(node, link);
    return link;
  }

  #up(node: NodeId): void {
    const waiting = this.#links.get(node)?.waiting ?? [];
    this.#put(node, 'open');
    // Whichever end has dialled, both must learn whether the other has ended if the link breaks.
    this.#dialler?.dial(node);
    this.#listener?.up(node);
    if (waiting.length === 0) return;
    for (const frame of waiting) this.#o.peers.send(node, frame);
    this.flush();
  }

  #lost(node: NodeId): void {
    const link = this.#links.get(node);
    if (this.#dialler === undefined) this.#links.delete(node);
    else if (link === undefined) return;
    else if (link.state === 'closing') return this.#end(node, link);
    else this.#put(node, 'down');
    this.#listener?.lost(node);
  }

  /** The frames that waited are lost, so their senders must hear of it as of a broken link. */
  #missed(node: NodeId): void {
    if (this.#links.get(node)?.state === 'dialling') this.#lost(node);
  }

  /** Notes that the link is in use. Returns true for a frame that only closes it. */
  #takes(from: NodeId, frame: Uint8Array): boolean {
    const link = this.#links.get(from);
    if (link === undefined) return false;
    const isBye = isSame(frame, BYE);
    if (!isBye && !isSame(frame, BYE_HEARD)) {
      link.usedMs = this.#nowMs();
      return false;
    }
    if (link.state === 'open' && isBye) this.#sayLast(from, link, BYE_HEARD);
    // Both ends have said their last, so nothing is under way.
    else if (link.state === 'closing') this.#end(from, link);
    return true;
  }

  #sayLast(node: NodeId, link: Link, frame: Uint8Array): void {
    link.state = 'closing';
    link.sinceMs = this.#nowMs();
    this.#o.peers.send(node, frame);
    this.flush();
  }

  #end(node: NodeId, { waiting }: Link): void {
    this.#links.delete(node);
    this.#dialler?.hangUp(node);
    this.#o.closed(node);
    if (this.#lasting.has(node)) this.#dial(node, 'dialling');
    for (const frame of waiting) this.send(node, frame);
  }

  #look(): void {
    const nowMs = this.#nowMs();
    for (const [node, link] of [...this.#links]) {
      const isLate = nowMs - link.sinceMs >= CHANGE_MS_MAX;
      const unusedMs = this.#lasting.has(node) ? 0 : nowMs - link.usedMs;
      if (link.state === 'dialling' && isLate) this.#lost(node);
      else if (link.state === 'open' && unusedMs >= UNUSED_MS) this.#sayLast(node, link, BYE);
      else if (link.state === 'closing' ? isLate : link.state === 'down' && unusedMs >= DOWN_MS) this.#end(node, link);
    }
    this.#timers.atNextTick(LOOK_EVERY_MS, () => this.#look());
  }

  #nowMs(): number {
    return this.#o.clock.monotonicMs();
  }
}

function isSame(frame: Uint8Array, other: Uint8Array): boolean {
  return frame.length === other.length && frame.every((byte, at) => byte === other[at]);
}
