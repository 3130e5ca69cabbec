// Fetches the topology from any other node, if this node's own is too old to find the log.
//
// `links/node-links.ts` has one. A node that reaches none of its relays tries all other nodes that it knows, in turn.
// Each new link brings the other end's revision. If the log hasn't brought that revision soon after, the other end
// sends its topology. Nodes adopt only what the log has committed, so that copy is as good as the log's.
import { InvalidInputError } from '../../base/errors.ts';
import type { NodeId } from '../../base/id.ts';
import { type Clock, isLinked, type Peers } from '../../runtime/ports.ts';
import { parsedJson } from '../../wire/json-checks.ts';
import { TOPOLOGY_PIECE_BYTES_MAX, type NewsOf } from '../../wire/peers/link-news.ts';
import { linkFrame } from '../../wire/peers/peer.ts';
import type { BatchedSender } from '../calls/batched-sender.ts';
import { Timers } from '../core/timers.ts';
import { parseTopology, type Topology } from '../topology/topology.ts';
import { changedParts, withParts } from './topology-parts.ts';

/** The log gets this long to answer first. It sends only what has changed. */
const PATIENCE_MS = 3_000;
/** A node that reaches no relay tries this many other nodes in each round. */
const TRIED_AT_ONCE = 6;

export interface TopologyCopiesOptions {
  readonly self: NodeId;
  readonly clock: Clock;
  readonly peers: Pick<Peers, 'connected' | 'linked'>;
  readonly sender: Pick<BatchedSender, 'send'>;
  topology(): Topology;
  adopt(later: Topology): void;
}

export class TopologyCopies {
  readonly #o: TopologyCopiesOptions;
  readonly #timers: Timers;
  /** The node that has last named a later revision. */
  #ahead: NodeId | undefined;
  #asked: { readonly node: NodeId; readonly pieces: Uint8Array[] } | undefined;
  #relays: readonly NodeId[] | undefined;
  #tried = 0;

  constructor(options: TopologyCopiesOptions) {
    this.#o = options;
    this.#timers = new Timers(options.clock);
  }

  /** Watches these relays from now on. */
  adopt({ relays }: { readonly relays: readonly NodeId[] }): void {
    if (this.#relays === undefined) this.#searchLater();
    this.#relays = relays;
  }

  hinted(from: NodeId, revision: number): void {
    if (revision <= this.#revision) return;
    if (this.#ahead === undefined) this.#askLater(revision);
    this.#ahead = from;
  }

  asked(from: NodeId): void {
    // The addresses of external services may hold passwords, and each machine has its own.
    const { engines: _, ...shared } = this.#o.topology();
    const all = new TextEncoder().encode(JSON.stringify(shared));
    for (let at = 0; at * TOPOLOGY_PIECE_BYTES_MAX < all.length; at++) {
      const end = (at + 1) * TOPOLOGY_PIECE_BYTES_MAX;
      const bytes = all.subarray(at * TOPOLOGY_PIECE_BYTES_MAX, end);
      this.#o.sender.send(from, linkFrame({ kind: 'map-piece', at, isLast: end >= all.length, bytes }));
    }
  }

  /** Throws `InvalidInputError` if the pieces make up no topology of this world. */
  received(from: NodeId, { at, isLast, bytes }: NewsOf<'map-piece'>): void {
    const asked = this.#asked;
    if (asked?.node !== from || asked.pieces.length !== at) return;
    asked.pieces.push(bytes);
    if (!isLast) return;
    this.#asked = undefined;
    const decoder = new TextDecoder();
    const json = asked.pieces.map((piece) => decoder.decode(piece, { stream: true })).join('');
    const [now, theirs] = [this.#o.topology(), parseTopology(parsedJson(json, 'topology'))];
    if (theirs.world !== now.world) throw new InvalidInputError('the topology belongs to another world');
    const { revision = 0 } = theirs;
    if (revision > this.#revision) this.#o.adopt(withParts(now, changedParts(theirs, now), revision));
  }

  stop(): void {
    this.#timers.stop();
  }

  get #revision(): number {
    return this.#o.topology().revision ?? 0;
  }

  #askLater(revision: number): void {
    this.#timers.after(PATIENCE_MS, () => {
      const node = this.#ahead;
      if (node === undefined || revision <= this.#revision) {
        this.#ahead = undefined;
        return;
      }
      this.#asked = { node, pieces: [] };
      this.#o.sender.send(node, linkFrame({ kind: 'map-asked' }));
      this.#askLater(revision);
    });
  }

  #searchLater(): void {
    this.#timers.atNextTick(PATIENCE_MS, () => {
      const { peers, self, sender } = this.#o;
      this.#searchLater();
      if (this.#relays?.some((relay) => relay !== self && isLinked(peers, relay)) === true) return;
      const { nodes } = this.#o.topology();
      for (let count = 0; count < TRIED_AT_ONCE; count++) {
        const id = nodes[(self + this.#tried++) % nodes.length]?.id ?? self;
        if (id !== self) sender.send(id, linkFrame({ kind: 'stay' }));
      }
    });
  }
}
