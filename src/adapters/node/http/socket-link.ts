// One player's WebSocket behind `PlayerLink`: it gathers the frames of one turn, and writes them at once.
//
// `players` makes one for each connection, and calls `release` when the turn ends. Messages go to the socket directly:
// ws would make two buffers for each. That is safe, because without compression ws writes its own frames at once.
// Invariants: texts, motion and the close leave in the order of the calls. Only a client that asked gets lists.
// Source: RFC 6455, 5.2.
import type { Duplex } from 'node:stream';

import type { WebSocket } from 'ws';

import { invariant } from '../../../base/errors.ts';
import type { PlayerLink } from '../../../runtime/ports.ts';
import { LIST_FRAMES_MAX, PLAYER_FRAME_BYTES_MAX } from '../../../wire/clients/player.ts';

/** The first byte of a message that is in one piece. */
const FINAL_TEXT = 0x81;
const FINAL_BINARY = 0x82;
const BRACKETS_BYTES = 2;

/** All links of a server share this. */
export interface Outgoing {
  readonly queueBytesMax: number;
  /** Returns the bytes as a whole WebSocket message, which other links may share. */
  framed(bytes: Uint8Array): Buffer;
  /** Asks for a `release` at the end of this turn. */
  written(link: SocketLink): void;
  tooSlow(link: SocketLink): void;
}

export class SocketLink implements PlayerLink {
  readonly number: number;
  address: string | undefined;
  /** The client has asked for lists of frames. */
  readsLists = false;
  /** Pings since the player was last heard. */
  unanswered = 0;
  readonly #webSocket: WebSocket;
  readonly #socket: Duplex;
  readonly #outgoing: Outgoing;
  /** Whole messages that wait, one character for each byte: a socket writes such a string without a buffer. */
  #messages = '';
  /** The frames of the next list in the same form, with commas between them. */
  #list = '';
  #listFrames = 0;
  #hasSentList = false;
  #awaitsRelease = false;
  #isCorked = false;

  constructor(number: number, webSocket: WebSocket, socket: Duplex, outgoing: Outgoing) {
    this.number = number;
    this.#webSocket = webSocket;
    this.#socket = socket;
    this.#outgoing = outgoing;
  }

  sendText(text: string): boolean {
    if (!this.#begin()) return false;
    const bytes = Buffer.byteLength(text) === text.length ? text : Buffer.from(text).toString('latin1');
    if (this.readsLists && bytes.length + BRACKETS_BYTES <= PLAYER_FRAME_BYTES_MAX) {
      this.#addToList(bytes);
    } else {
      // The notice of a long answer thus arrives in a message of its own, ahead of the answer.
      this.#endList();
      this.#messages += textMessage(bytes);
    }
    return this.#isTaken();
  }

  sendBinary(bytes: Uint8Array): boolean {
    if (!this.#begin()) return false;
    if (!this.#isCorked) this.#socket.cork();
    this.#isCorked = true;
    this.#writeTexts();
    this.#socket.write(this.#outgoing.framed(bytes));
    return this.#isTaken();
  }

  queuedBytes(): number {
    return this.#webSocket.bufferedAmount + this.#messages.length + this.#list.length;
  }

  close(code: number, reason: string): void {
    this.#writeTexts();
    this.#webSocket.close(code, reason);
  }

  ping(): void {
    this.unanswered += 1;
    this.#webSocket.ping();
  }

  /** Ends the connection at once. Unread frames are lost. */
  cutOff(): void {
    this.#webSocket.terminate();
  }

  /** Hands all that waits to the system, in one call. */
  release(): void {
    this.#awaitsRelease = false;
    this.#writeTexts();
    if (this.#isCorked) this.#socket.uncork();
    this.#isCorked = false;
  }

  /** Makes sure that a `release` follows. Returns false if the link is gone. */
  #begin(): boolean {
    if (!this.#isOpen()) return false;
    if (!this.#awaitsRelease) this.#outgoing.written(this);
    this.#awaitsRelease = true;
    return true;
  }

  #addToList(bytes: string): void {
    const listBytes = this.#list.length + 1 + bytes.length + BRACKETS_BYTES;
    if (this.#listFrames === LIST_FRAMES_MAX || listBytes > PLAYER_FRAME_BYTES_MAX) this.#endList();
    this.#list = this.#listFrames === 0 ? bytes : `${this.#list},${bytes}`;
    this.#listFrames += 1;
  }

  #endList(): void {
    if (this.#listFrames === 0) return;
    // The first list shows the client that it may send lists. After it, a single frame needs no brackets.
    const isBare = this.#listFrames === 1 && this.#hasSentList;
    this.#messages += textMessage(isBare ? this.#list : `[${this.#list}]`);
    this.#hasSentList = true;
    this.#list = '';
    this.#listFrames = 0;
  }

  #writeTexts(): void {
    this.#endList();
    // Nothing may follow a close, which ws may have sent by itself.
    if (this.#messages !== '' && this.#isOpen()) this.#socket.write(this.#messages, 'latin1');
    this.#messages = '';
  }

  #isOpen(): boolean {
    return this.#webSocket.readyState === this.#webSocket.OPEN;
  }

  #isTaken(): boolean {
    if (this.queuedBytes() <= this.#outgoing.queueBytesMax) return true;
    this.#outgoing.tooSlow(this);
    return false;
  }
}

/** Frames binary messages. If many links in a row get the same bytes, they share one frame. */
export class LastFrame {
  #bytes: Uint8Array | undefined;
  #frame: Buffer = Buffer.alloc(0);

  of(bytes: Uint8Array): Buffer {
    if (bytes !== this.#bytes) {
      this.#bytes = bytes;
      this.#frame = binaryMessage(bytes);
    }
    return this.#frame;
  }
}

/** Returns a whole unmasked text message. Both strings have one character for each byte. */
function textMessage(bytes: string): string {
  const { length } = bytes;
  if (length < 126) return String.fromCharCode(FINAL_TEXT, length) + bytes;
  const high = (length >>> 8) & 0xff;
  const low = length & 0xff;
  if (length < 65_536) return String.fromCharCode(FINAL_TEXT, 126, high, low) + bytes;
  return String.fromCharCode(FINAL_TEXT, 127, 0, 0, 0, 0, length >>> 24, (length >>> 16) & 0xff, high, low) + bytes;
}

/** Returns a whole unmasked binary message. */
function binaryMessage(bytes: Uint8Array): Buffer {
  invariant(bytes.length < 65_536, 'a binary message to a player is below 64 KiB');
  const isShort = bytes.length < 126;
  const head = isShort ? 2 : 4;
  const frame = Buffer.allocUnsafeSlow(head + bytes.length);
  frame[0] = FINAL_BINARY;
  frame[1] = isShort ? bytes.length : 126;
  if (!isShort) frame.writeUInt16BE(bytes.length, 2);
  frame.set(bytes, head);
  return frame;
}
