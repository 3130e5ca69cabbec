// Sends a request to one other node, and brings its reply back. No log is involved.
//
// `node-links.ts` has one. Nothing is repeated here: a request without a reply may have been carried out or not.
import type { NodeId } from '../../base/id.ts';
import { ByteWriter } from '../../base/bytes.ts';
import type { Clock, Logger } from '../../runtime/ports.ts';
import { type NewsOf, REQUEST_BYTES_MAX } from '../../wire/peers/link-news.ts';
import { linkFrame } from '../../wire/peers/peer.ts';
import type { BatchedSender } from '../calls/batched-sender.ts';

/** Limits the requests that wait for replies, and those that are being served. Further ones get no reply. */
const OPEN_MAX = 4_096;
/** A longer reply counts as lost. */
const PIECES_MAX = 64;

type Serve = (body: Uint8Array, from: NodeId) => Promise<Uint8Array>;

interface Open {
  readonly node: NodeId;
  readonly pieces: Uint8Array[];
  end(reply?: Uint8Array): void;
}

export interface NodeRequestsOptions {
  readonly clock: Clock;
  readonly logger?: Logger | undefined;
  readonly sender: Pick<BatchedSender, 'send'>;
}

export class NodeRequests {
  readonly #o: NodeRequestsOptions;
  readonly #served = new Map<string, Serve>();
  readonly #open = new Map<number, Open>();
  #serving = 0;
  #number: number;

  constructor(options: NodeRequestsOptions) {
    this.#o = options;
    // A reply to this node's previous process must match no request.
    this.#number = Math.floor(Math.max(0, options.clock.wallMs())) * 1_000;
  }

  get isFull(): boolean {
    return this.#open.size >= OPEN_MAX;
  }

  /** If `serve` throws, the error is logged, and the request gets no reply. */
  serve(topic: string, serve: Serve): void {
    this.#served.set(topic, serve);
  }

  /** Returns `undefined` if no reply comes in time. */
  ask(node: NodeId, topic: string, body: Uint8Array, withinMs: number): Promise<Uint8Array | undefined> {
    if (this.isFull || body.length > REQUEST_BYTES_MAX) return Promise.resolve(undefined);
    const { clock, sender } = this.#o;
    const number = ++this.#number;
    return new Promise((resolve) => {
      const end = (reply?: Uint8Array): void => {
        cancel();
        this.#open.delete(number);
        resolve(reply);
      };
      const cancel = clock.wakeAt(clock.monotonicMs() + withinMs, () => end());
      this.#open.set(number, { node, pieces: [], end });
      sender.send(node, linkFrame({ kind: 'request', number, topic, body }));
    });
  }

  asked(from: NodeId, { number, topic, body }: NewsOf<'request'>): void {
    const serve = this.#served.get(topic);
    if (serve === undefined || this.#serving >= OPEN_MAX) return;
    this.#serving += 1;
    void serve(body, from)
      .then((reply) => this.#reply(from, number, reply))
      .catch((cause: unknown) => this.#o.logger?.log('warn', 'request-failed', { from, topic, cause: String(cause) }))
      .finally(() => (this.#serving -= 1));
  }

  replied(from: NodeId, { number, at, isLast, bytes }: NewsOf<'reply'>): void {
    const open = this.#open.get(number);
    if (open?.node !== from) return;
    if (at !== open.pieces.length || at >= PIECES_MAX) return open.end();
    open.pieces.push(bytes);
    if (isLast) open.end(open.pieces.reduce((writer, piece) => writer.raw(piece), new ByteWriter()).finish());
  }

  lost(node: NodeId): void {
    for (const open of this.#open.values()) if (open.node === node) open.end();
  }

  stop(): void {
    this.#served.clear();
    for (const open of this.#open.values()) open.end();
  }

  #reply(to: NodeId, number: number, reply: Uint8Array): void {
    const count = Math.max(1, Math.ceil(reply.length / REQUEST_BYTES_MAX));
    for (let at = 0; at < count; at++) {
      const bytes = reply.subarray(at * REQUEST_BYTES_MAX, (at + 1) * REQUEST_BYTES_MAX);
      this.#o.sender.send(to, linkFrame({ kind: 'reply', number, at, isLast: at === count - 1, bytes }));
    }
  }
}
