// One WebSocket to a gateway. It reads and writes lists of frames, so that a busy client pays for few messages.
//
// `connection.ts` opens one for each link.
// G1. A list is sent only after the gateway has sent one, as the protocol demands.
// G2. A frame leaves after one microtask at most. Text, motion and the end keep their order, in both directions.
// G3. A push that follows an answer in a list waits until no microtask is left. So the game has had the answer.
import { InvalidInputError } from '../base/errors.ts';
import { framesIn, LIST_FRAMES_MAX, PLAYER_FRAME_BYTES_MAX, READS_LISTS } from '../wire/clients/player.ts';
import { afterMicrotasks } from './after-microtasks.ts';
import { RESOLVED } from './reporting.ts';

/** In UTF-16 units, with brackets and commas. No unit takes more than three bytes. */
const LIST_LENGTH_MAX = Math.floor(PLAYER_FRAME_BYTES_MAX / 3);
/** Above this, the oldest events are reported at once. They keep their order, but a push may overtake an answer. */
const HELD_EVENTS_MAX = 4_096;
/** Browsers report this code for a connection that failed (RFC 6455, section 7.4.1). */
const NOT_OPENED = 1_006;
/** The `readyState` of a socket that has begun to close. Only a closed one has a higher state. */
const CLOSING = 2;
const NO_FRAMES: readonly unknown[] = [];

/**
 * The part of the standard WebSocket interface that the client uses. The WebSockets of browsers, Node.js and `ws` all
 * fit.
 */
export interface Socket {
  binaryType: string;
  readonly bufferedAmount: number;
  readonly readyState?: number;
  send(data: string | Uint8Array<ArrayBuffer>): void;
  close(): void;
  addEventListener(type: 'open' | 'error', listener: () => void): void;
  addEventListener(type: 'close', listener: (event: { readonly code: number }) => void): void;
  addEventListener(type: 'message', listener: (event: { readonly data: unknown }) => void): void;
}
/** A `WebSocket` class. Pass one to `connect` if your runtime has no global `WebSocket`. */
export type SocketConstructor = new (url: string) => Socket;

export interface SocketListener {
  opened(): void;
  /** The frames are unchecked. There are none if the message couldn't be read. */
  frames(frames: readonly unknown[]): void;
  binary(bytes: Uint8Array): void;
  closed(code: number): void;
}

export class GatewaySocket {
  readonly #socket: Socket;
  readonly #listener: SocketListener;
  #takesLists = false;
  /** Frames that wait for the next microtask, with commas between them. */
  #unsent = '';
  #unsentCount = 0;
  /** The rest of a list and the socket's later events. They wait until the game has had the answers before them. */
  readonly #held: (() => void)[] = [];
  #isWaiting = false;

  constructor(Socket: SocketConstructor, url: string, listener: SocketListener) {
    const socket = openSocket(Socket, askingForLists(url));
    this.#socket = socket;
    this.#listener = listener;
    // The `ws` package hands out views by default, and would copy each into an `ArrayBuffer`.
    if (socket.binaryType !== 'nodebuffer') socket.binaryType = 'arraybuffer';
    socket.addEventListener('open', () => listener.opened());
    socket.addEventListener('close', ({ code }) => this.#reportInOrder(() => listener.closed(code)));
    // A `close` follows every error and says all that matters.
    socket.addEventListener('error', () => {});
    socket.addEventListener('message', ({ data }) =>
      this.#held.length === 0 ? this.#received(data) : this.#reportInOrder(this.#received.bind(this, data)),
    );
  }

  get bufferedAmount(): number {
    return this.#socket.bufferedAmount;
  }

  sendText(frame: string): void {
    if (!this.#takesLists) return this.#send(frame);
    const length = this.#unsent.length + frame.length + '[,]'.length;
    if (length > LIST_LENGTH_MAX || this.#unsentCount === LIST_FRAMES_MAX) this.#flush();
    if (this.#unsentCount === 0) void RESOLVED.then(this.#flush);
    this.#unsent = this.#unsentCount === 0 ? frame : `${this.#unsent},${frame}`;
    this.#unsentCount += 1;
  }

  sendBinary(bytes: Uint8Array<ArrayBuffer>): void {
    this.#flush();
    this.#send(bytes);
  }

  close(): void {
    this.#flush();
    this.#socket.close();
  }

  readonly #flush = (): void => {
    if (this.#unsentCount === 0) return;
    const text = this.#unsentCount === 1 ? this.#unsent : `[${this.#unsent}]`;
    this.#unsent = '';
    this.#unsentCount = 0;
    this.#send(text);
  };

  /** A closing socket would drop the data, and Chromium would print an error. Its `close` event follows. */
  #send(data: string | Uint8Array<ArrayBuffer>): void {
    if ((this.#socket.readyState ?? 0) < CLOSING) this.#socket.send(data);
  }

  #reportInOrder(report: () => void): void {
    if (this.#held.length === 0) return report();
    this.#held.push(report);
    while (this.#held.length > HELD_EVENTS_MAX) this.#held.shift()?.();
  }

  #received(data: unknown): void {
    if (data instanceof ArrayBuffer) return this.#listener.binary(new Uint8Array(data));
    if (data instanceof Uint8Array) return this.#listener.binary(data);
    if (typeof data !== 'string') return;
    this.#takesLists ||= data.trimStart().startsWith('[');
    this.#read(readFrames(data));
  }

  /** A listener must not hear a push before the game has had an earlier answer: the answer would undo the news. */
  #read(frames: readonly unknown[]): void {
    const end = frames.findIndex(isPushAfterAnswer);
    if (end < 0) return this.#listener.frames(frames);
    this.#held.unshift(() => this.#read(frames.slice(end)));
    this.#reportHeldLater();
    this.#listener.frames(frames.slice(0, end));
  }

  /** Reports one event at a time, because each may end with an answer. */
  #reportHeldLater(): void {
    if (this.#isWaiting) return;
    this.#isWaiting = true;
    afterMicrotasks(() => {
      this.#isWaiting = false;
      if (this.#held.length > 1) this.#reportHeldLater();
      this.#held.shift()?.();
    });
  }
}

/** Returns the unchecked frames of a gateway's text message, and none if it's neither JSON nor a proper list. */
export function readFrames(text: string): readonly unknown[] {
  try {
    return framesIn(text);
  } catch (cause) {
    if (!(cause instanceof InvalidInputError)) throw cause;
    return NO_FRAMES;
  }
}

/** Some browsers throw for an address that the page's policy forbids. Then the next gateway must get its turn. */
function openSocket(Socket: SocketConstructor, url: string): Socket {
  try {
    return new Socket(url);
  } catch (cause) {
    if (Object(cause).name !== 'SecurityError') throw cause;
    return {
      binaryType: '',
      bufferedAmount: 0,
      send() {},
      close() {},
      addEventListener(type: string, listener: (event: { readonly code: number; readonly data: null }) => void) {
        if (type === 'close') void RESOLVED.then(() => listener({ code: NOT_OPENED, data: null }));
      },
    };
  }
}

/** Leaves the rest of the query as it is: `URLSearchParams` would encode it again. */
function askingForLists(address: string): string {
  const url = new URL(address);
  const parts = url.search === '' ? [] : url.search.slice(1).split('&');
  if (!parts.includes(READS_LISTS)) url.search = [...parts, READS_LISTS].join('&');
  return url.href;
}

function isPushAfterAnswer(frame: unknown, at: number, frames: readonly unknown[]): boolean {
  return at > 0 && !isAnswer(frame) && isAnswer(frames[at - 1]);
}

function isAnswer(frame: unknown): boolean {
  return typeof frame === 'object' && frame !== null && 'outcome' in frame && frame.outcome !== null;
}
