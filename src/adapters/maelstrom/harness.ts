// Connects to a Maelstrom harness, and turns its JSON lines into requests and links between nodes.
//
// `cli/maelstrom` opens it over stdin and stdout. What makes no sense is answered with an error where it
// says whom to answer and under which number, else logged and skipped, as is what is for another node.
// Replies and errors are never answered, so that two nodes can't go on telling each other that they
// understand nothing. Invariant: nothing is done that nobody could be told of.
import type { Readable, Writable } from 'node:stream';
import { InvalidInputError } from '../../base/errors.ts';
import type { NodeId } from '../../base/id.ts';
import type { Clock, Logger, PeerListener, Peers } from '../../runtime/ports.ts';
import {
  type Envelope,
  errorBody,
  type Fields,
  idOf,
  type MaelstromBody,
  readBody,
  readEnvelope,
} from '../../wire/peers/maelstrom.ts';
import { mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

const PREFIX = 'bluemarble-maelstrom-';
const NAME = /^bluemarble-maelstrom-(\d+)-\w+$/;
/** Ten heartbeats. */
const SILENCE_MS_MAX = 500;
/** The type of bodies between nodes. */
const FRAME = 'frame';

export interface MaelstromHarnessOptions {
  readonly input: Readable;
  readonly output: Writable;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly asked: (request: MaelstromBody, answer: (body: Fields) => void) => void;
  /** The harness is gone. */
  readonly closed: () => void;
}

export class MaelstromHarness {
  readonly #options: MaelstromHarnessOptions;
  readonly #lines: Lines;
  #peers: MaelstromPeers | undefined;
  #name: string | undefined;

  constructor(options: MaelstromHarnessOptions) {
    this.#options = options;
    this.#lines = new Lines(options.input, options.output, {
      line: (text) => this.#take(text),
      skipped: () => this.#skip('it is too long'),
      closed: () => options.closed(),
    });
  }

  /** Until then whatever comes is taken to be for this node. */
  hearOnlyFor(name: string): void {
    this.#name = name;
  }

  /** What other nodes said before is lost, as on any network. */
  openPeers(self: NodeId, names: ReadonlyMap<NodeId, string>): Peers {
    const src = names.get(self) ?? '';
    this.#peers = new MaelstromPeers({
      self,
      names,
      clock: this.#options.clock,
      carry: (frames) => {
        this.#lines.write(frames.map(({ to, frame }) => lineOf({ src, dest: to, body: { type: FRAME, frame } })));
      },
    });
    return this.#peers;
  }

  #take(line: string): void {
    let envelope: Envelope | undefined;
    try {
      envelope = readEnvelope(line);
      if (this.#name !== undefined && envelope.dest !== this.#name) this.#skip('it is for another node');
      else this.#hear(envelope, readBody(envelope.body));
    } catch (cause) {
      if (!(cause instanceof InvalidInputError)) throw cause;
      if (envelope === undefined || idOf(envelope.body) === undefined) this.#skip(cause.message);
      else this.#answer(envelope, errorBody('malformed-request', cause.message));
    }
  }

  #hear(envelope: Envelope, body: MaelstromBody): void {
    if (body.type === FRAME) {
      const { frame } = body.fields;
      if (typeof frame === 'string') this.#peers?.heard(envelope.src, frame);
    } else if (body.isReply) {
      return;
    } else if (body.id === undefined) {
      this.#skip('the request has no "msg_id", so that nobody could be told what came of it');
    } else {
      this.#options.asked(body, (answer) => this.#answer(envelope, answer));
    }
  }

  #answer({ src, dest, body }: Envelope, answer: Fields): void {
    const reply = { ...answer, in_reply_to: idOf(body) };
    this.#lines.write([lineOf({ src: this.#name ?? dest, dest: src, body: reply })]);
  }

  #skip(cause: string): void {
    this.#options.logger.log('warn', 'line-skipped', { cause });
  }
}

function lineOf(envelope: Envelope): string {
  return JSON.stringify(envelope);
}

/** Holds the largest frame between nodes in base64, with room to spare. */
const LINE_LENGTH_MAX: number = 4 * 1_024 * 1_024;
const WAITING_LENGTH_MAX: number = 64 * 1_024 * 1_024;

interface LineListener {
  line(text: string): void;
  /** A line of more than may be was skipped. */
  skipped(): void;
  /** The harness is gone: nothing comes any more, or nobody listens. */
  closed(): void;
}

/**
 * Lines of text over two streams: what the harness says comes in, what this node says goes out.
 * `MaelstromHarness` opens one over stdin and stdout. Both ways are bounded: a line that is too long is skipped whole,
 * and what the harness does not take is dropped once much of it waits, like on a full network.
 * Starts at once to hand out lines.
 */
export class Lines {
  readonly #output: Writable;
  readonly #listener: LineListener;
  #rest = '';
  /** Within a line that is too long. */
  #isSkipping = false;

  constructor(input: Readable, output: Writable, listener: LineListener) {
    this.#output = output;
    this.#listener = listener;
    input.setEncoding('utf8');
    input.on('data', (chunk: string) => this.#take(chunk));
    input.on('close', () => listener.closed());
    input.on('error', () => listener.closed());
    output.on('error', () => listener.closed());
  }

  /** Writes whole lines, or drops them all. */
  write(lines: readonly string[]): void {
    if (lines.length === 0 || this.#output.writableLength > WAITING_LENGTH_MAX) return;
    this.#output.write(`${lines.join('\n')}\n`);
  }

  #take(chunk: string): void {
    let start = 0;
    for (let end = chunk.indexOf('\n'); end !== -1; end = chunk.indexOf('\n', start)) {
      const line = this.#rest + chunk.slice(start, end);
      this.#rest = '';
      start = end + 1;
      if (this.#isSkipping || line.length > LINE_LENGTH_MAX) this.#listener.skipped();
      else if (line.trim() !== '') this.#listener.line(line);
      this.#isSkipping = false;
    }
    if (!this.#isSkipping) this.#rest += chunk.slice(start);
    if (this.#rest.length <= LINE_LENGTH_MAX) return;
    this.#rest = '';
    this.#isSkipping = true;
  }
}

// The links between the nodes of a run, as frames in the bodies of messages. Maelstrom's network has no connections, so
// a link stands while the other end was heard a moment ago: members of a group speak many times in that time, and a
// node that is cut off soon knows that it is alone. A node is always linked to itself.

interface MaelstromLinks {
  readonly self: NodeId;
  readonly names: ReadonlyMap<NodeId, string>;
  readonly clock: Clock;
  /** Hands frames in base64 to the network. */
  carry(frames: readonly { readonly to: string; readonly frame: string }[]): void;
}

export class MaelstromPeers implements Peers {
  readonly #links: MaelstromLinks;
  readonly #ids: ReadonlyMap<string, NodeId>;
  readonly #heardMs = new Map<NodeId, number>();
  #listener: PeerListener | undefined;
  #queued: { readonly to: string; readonly frame: string }[] = [];
  #toSelf: Uint8Array[] = [];

  constructor(links: MaelstromLinks) {
    this.#links = links;
    this.#ids = new Map([...links.names].map(([id, name]) => [name, id]));
  }

  send(to: NodeId, frame: Uint8Array): void {
    const name = this.#links.names.get(to);
    if (to === this.#links.self) this.#toSelf.push(frame);
    else if (name !== undefined) {
      this.#queued.push({ to: name, frame: Buffer.from(frame).toString('base64') });
    }
  }

  flush(): void {
    const queued = this.#queued;
    this.#queued = [];
    this.#links.carry(queued);
    if (this.#toSelf.length === 0) return;
    const toSelf = this.#toSelf;
    this.#toSelf = [];
    this.#links.clock.defer(() => {
      for (const frame of toSelf) this.#listener?.received(this.#links.self, frame);
    });
  }

  connected(to: NodeId): boolean {
    if (to === this.#links.self) return true;
    const heardMs = this.#heardMs.get(to);
    return heardMs !== undefined && this.#links.clock.monotonicMs() - heardMs <= SILENCE_MS_MAX;
  }

  listen(listener: PeerListener): void {
    this.#listener = listener;
  }

  close(): Promise<void> {
    this.#listener = undefined;
    return Promise.resolve();
  }

  /** Takes a frame in base64; one from a stranger is not heard. */
  heard(name: string, frame: string): void {
    const from = this.#ids.get(name);
    if (from === undefined || from === this.#links.self) return;
    const wasLinked = this.connected(from);
    this.#heardMs.set(from, this.#links.clock.monotonicMs());
    if (!wasLinked) this.#listener?.up(from);
    const bytes = Buffer.from(frame, 'base64');
    // Not a `Buffer`, whose `slice` shares memory where that of others copies.
    this.#listener?.received(from, new Uint8Array(bytes));
  }
}

// A data folder for as long as this process lives. Maelstrom ends its nodes by SIGKILL, which leaves the folder behind:
// the next node that starts on the machine clears away those of dead processes. Limit: processes that can't see each
// other must not share the temporary folder of the machine.

/** The folder's path; it is removed when the process exits. */
export function openTemporaryFolder(): string {
  for (const name of readdirSync(tmpdir())) {
    const pid = NAME.exec(name)?.[1];
    if (pid !== undefined && isDead(Number(pid))) clear(join(tmpdir(), name));
  }
  const folder = mkdtempSync(join(tmpdir(), `${PREFIX}${process.pid}-`));
  process.on('exit', () => clear(folder));
  return folder;
}

function isDead(pid: number): boolean {
  try {
    process.kill(pid, 0);
    return false;
  } catch (cause) {
    return cause instanceof Error && 'code' in cause && cause.code === 'ESRCH';
  }
}

function clear(folder: string): void {
  try {
    rmSync(folder, { recursive: true, force: true });
  } catch {
    // Another user's: what can't be removed is not ours.
  }
}
