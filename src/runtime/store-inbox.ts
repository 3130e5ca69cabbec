// Takes the updates in other copies' messages slice by slice, and hands each message on when its updates are in.
//
// `store-copy.ts` owns one. A message with small updates passes at once. A large update waits for the loop's turn.
// Invariant: messages with updates from one node are handed on in the order in which they came.
import type { NodeId } from '../base/id.ts';
import type { Message } from '../protocols/gossip/codec.ts';

/** Waiting updates of one node. Further messages are dropped, as by a full link, and the copies compare again. */
const WAITING_BYTES_MAX: number = 32 * 1024 * 1024;
/** About what a message weighs besides its updates. */
const MESSAGE_BYTES = 256;

export interface StoreInboxOptions {
  /** Joins an update and stages its record. Yields between two slices of work. */
  readonly take: (update: Uint8Array) => Generator<undefined, void>;
  /** Gets the message without its updates. */
  readonly deliver: (from: NodeId, message: Message) => void;
  /** Runs work on a node's message, and reports it if the message is refused. */
  readonly refusing: (from: NodeId, work: () => void) => void;
}

interface Waiting {
  readonly work: Generator<undefined, void>;
  readonly bytes: number;
}

interface Line {
  readonly messages: Waiting[];
  bytes: number;
}

export class StoreInbox {
  readonly #o: StoreInboxOptions;
  /** Only of nodes whose messages wait. */
  readonly #lines = new Map<NodeId, Line>();

  constructor(options: StoreInboxOptions) {
    this.#o = options;
  }

  get hasWork(): boolean {
    return this.#lines.size > 0;
  }

  add(from: NodeId, message: Message): void {
    if (!('updates' in message)) return this.#o.deliver(from, message);
    const work = this.#taking(from, message);
    const bytes = message.updates.reduce((sum, { length }) => sum + length, MESSAGE_BYTES);
    const line = this.#lines.get(from);
    if (line === undefined) {
      if (work.next().done !== true) this.#lines.set(from, { messages: [{ work, bytes }], bytes });
    } else if (line.bytes <= WAITING_BYTES_MAX) {
      line.messages.push({ work, bytes });
      line.bytes += bytes;
    }
  }

  /** Does one slice of work, for each node in turn. */
  work(): void {
    const [from, line] = this.#lines.entries().next().value ?? [];
    const first = line?.messages[0];
    if (from === undefined || line === undefined || first === undefined) return;
    // A message that is refused is over too.
    let isOver = true;
    this.#o.refusing(from, () => {
      isOver = first.work.next().done === true;
    });
    if (isOver) line.bytes -= line.messages.shift()?.bytes ?? 0;
    this.#lines.delete(from);
    if (line.messages.length > 0) this.#lines.set(from, line);
  }

  /** The link broke or is new. The node may have restarted, and an answer to an old message would mislead it. */
  forget(node: NodeId): void {
    this.#lines.get(node)?.messages[0]?.work.return();
    this.#lines.delete(node);
  }

  *#taking(from: NodeId, message: Extract<Message, { updates: unknown }>): Generator<undefined, void> {
    for (const update of message.updates) yield* this.#o.take(update);
    this.#o.deliver(from, { ...message, updates: [] });
  }
}
