// Keeps a node that has missed a publish apart from the nodes that may use the new code.
//
// `node-links.ts` puts it below all parts of a node. To them, a fenced link looks broken, which every protocol survives.
// The link returns once the node's supervisor has fetched the code.
// Invariant: a node handles no message that depends on a publish that it lacks. Frames can be lost, so each one names
// the publish until the receiver has confirmed it.
import type { NodeId } from '../../base/id.ts';
import { type Clock, isLinked, type PeerListener, type Peers } from '../../runtime/ports.ts';
import { type PublishFrame, publishFrame, readPublishFrame } from '../../wire/peers/frame-publish.ts';
import { Timers } from '../core/timers.ts';
import type { LiveCode } from '../topology/log-rules.ts';

const REPEAT_EVERY_MS = 100;

export interface PublishFenceOptions {
  readonly clock: Clock;
  readonly peers: Peers;
  readonly live: Pick<LiveCode, 'publish'>;
}

export class PublishFence implements Peers {
  readonly #o: PublishFenceOptions;
  readonly #timers: Timers;
  /** The number of the latest publish that any log may have taken, as far as this node knows. */
  #needed = 0;
  /** These nodes have confirmed `#needed` over their current link. */
  readonly #confirmed = new Set<NodeId>();
  /** These nodes lack a publish that this one needs. */
  readonly #behind = new Set<NodeId>();
  /** These nodes need a publish that this one lacks. The value is its number. */
  readonly #ahead = new Map<NodeId, number>();
  #listener: PeerListener | undefined;
  #isRepeating = false;

  constructor(options: PublishFenceOptions) {
    this.#o = options;
    this.#timers = new Timers(options.clock);
    // The logs on this node's disk may have taken the publish before the restart.
    this.raise();
  }

  /** Has the nodes that need a publish that this one lacks. Every call of a player reads it. */
  get ahead(): ReadonlyMap<NodeId, number> {
    return this.#ahead;
  }

  /** Call it before a log takes this node's publish. */
  raise(): void {
    const { publish } = this.#o.live;
    if (publish?.isFenced === true) this.#need(publish.number);
  }

  send(to: NodeId, frame: Uint8Array): void {
    if (this.#isFenced(to)) return;
    const isPlain = this.#needed === 0 || this.#confirmed.has(to);
    this.#o.peers.send(to, isPlain ? frame : publishFrame('need', this.#needed, frame));
  }

  flush(): void {
    this.#o.peers.flush();
  }

  connected(to: NodeId): boolean {
    return !this.#isFenced(to) && this.#o.peers.connected(to);
  }

  linked(to: NodeId): boolean {
    return !this.#isFenced(to) && isLinked(this.#o.peers, to);
  }

  stands(to: NodeId): boolean {
    return !this.#isFenced(to) && this.#o.peers.stands?.(to) === true;
  }

  listen(listener: PeerListener): void {
    this.#listener = listener;
    this.#o.peers.listen({
      ...listener,
      received: (from, frame) => {
        const head = readPublishFrame(frame);
        if (head !== undefined) this.#heard(from, head);
        if (!this.#isFenced(from) && head?.message.length !== 0) listener.received(from, head?.message ?? frame);
      },
      up: (node) => {
        this.forget(node);
        listener.up(node);
      },
      lost: (node) => {
        this.forget(node);
        listener.lost(node);
      },
    });
  }

  /** The node's link has ended, and the node may come back with other code. */
  forget(node: NodeId): void {
    for (const nodes of [this.#confirmed, this.#behind, this.#ahead]) nodes.delete(node);
  }

  close(): Promise<void> {
    this.#timers.stop();
    return this.#o.peers.close();
  }

  #isFenced(node: NodeId): boolean {
    return this.#behind.has(node) || this.#ahead.has(node);
  }

  #need(number: number): void {
    if (number <= this.#needed) return;
    this.#needed = number;
    this.#confirmed.clear();
  }

  #heard(from: NodeId, { kind, number }: PublishFrame): void {
    const wasFenced = this.#isFenced(from);
    if (kind === 'need') this.#answer(from, number);
    else if (kind === 'lacks') this.#behind.add(from);
    else {
      this.#behind.delete(from);
      if (number === this.#needed) this.#confirmed.add(from);
    }
    if (wasFenced === this.#isFenced(from)) return;
    if (wasFenced) return this.#listener?.up(from);
    this.#listener?.lost(from);
    if (!this.#isRepeating) this.#repeat();
  }

  /** A node without a supervisor can't get a publish, so it would stay fenced for good. */
  #answer(to: NodeId, number: number): void {
    const { peers, live } = this.#o;
    const isLacking = live.publish !== undefined && live.publish.number < number;
    if (isLacking) this.#ahead.set(to, number);
    else this.#ahead.delete(to);
    if (!isLacking && live.publish !== undefined) this.#need(number);
    peers.send(to, publishFrame(isLacking ? 'lacks' : 'has', number));
    peers.flush();
  }

  #repeat(): void {
    const { peers } = this.#o;
    this.#isRepeating = this.#behind.size + this.#ahead.size > 0;
    if (!this.#isRepeating) return;
    for (const node of this.#behind) peers.send(node, publishFrame('need', this.#needed));
    for (const [node, number] of this.#ahead) peers.send(node, publishFrame('lacks', number));
    peers.flush();
    this.#timers.atNextTick(REPEAT_EVERY_MS, () => this.#repeat());
  }
}
