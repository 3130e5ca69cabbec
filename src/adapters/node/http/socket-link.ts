// One player's WebSocket behind `PlayerLink`: it gathers the frames of one turn, and writes them at once.
//
// `players` makes one for each connection, and `player-writes` calls `release`. Messages go to the socket directly:
// ws would make two buffers for each. That is safe, because without compression ws writes its own frames at once.
// Invariants: texts, motion and the close leave in the order of the calls. Only a client that asked gets lists.
// Source: RFC 6455, 5.2.
import type { Duplex } from 'node:stream';

import type { WebSocket } from 'ws';

import { invariant } from '../../../base/errors.ts';
import type { PlayerLink } from '../../../runtime/ports.ts';
import { LIST_FRAMES_MAX, PLAYER_FRAME_BYTES_MAX } from '../../../wire/clients/player.ts';
import { PassedLink } from './passed-link.ts';

/** The first byte of a message that is in one piece. */
const FINAL_TEXT = 0x81;
const FINAL_BINARY = 0x82;
const BRACKETS_BYTES = 2;
/** More pushes than this leave at once. Otherwise the gateway would take their player for slow, and skip motion. */
const HELD_BYTES_MAX = 4_096;

/** All links of a server share this. */
export interface Outgoing {
  readonly queueBytesMax: number;
  /** Returns the bytes as a whole WebSocket message, which other links may share. */
  framed(bytes: Uint8Array): string;
  /** Returns `textBytes` of a text that many links send in a row. */
  encoded(text: string): string;
  /** Asks for a `release` within a tick. */
  holds(link: SocketLink): void;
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
  isProxied = false;
  /** It gets the player's messages after `passOn`. */
  passed: PassedLink | undefined;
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

  constructor(number: number, webSocket: WebSocket, socket: Duplex, outgoing: Outgoing) {
    this.number = number;
    this.#webSocket = webSocket;
    this.#socket = socket;
    this.#outgoing = outgoing;
  }

  sendText(text: string): boolean {
    if (!this.#begin()) return false;
    this.#addText(textBytes(text));
    return this.#isTaken();
  }

  sendShared(text: string): boolean {
    if (!this.#isOpen()) return false;
    this.#addText(this.#outgoing.encoded(text));
    if (this.#messages.length + this.#list.length > HELD_BYTES_MAX) this.#begin();
    else this.#outgoing.holds(this);
    return this.#isTaken();
  }

  sendBinary(bytes: Uint8Array): boolean {
    if (!this.#begin()) return false;
    this.#endList();
    this.#messages += this.#outgoing.framed(bytes);
    return this.#isTaken();
  }

  queuedBytes(): number {
    return this.#webSocket.bufferedAmount + this.#messages.length + this.#list.length;
  }

  close(code: number, reason: string): void {
    this.#write();
    this.#webSocket.close(code, reason);
  }

  passOn(addresses: readonly string[], first: string): void {
    this.#write();
    const { address, readsLists } = this;
    this.passed = new PassedLink({ webSocket: this.#webSocket, address, readsLists }, addresses, first);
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
    this.#write();
  }

  /** Makes sure that a `release` follows. Returns false if the link is gone. */
  #begin(): boolean {
    if (!this.#isOpen()) return false;
    if (!this.#awaitsRelease) this.#outgoing.written(this);
    this.#awaitsRelease = true;
    return true;
  }

  #addText(bytes: string): void {
    if (this.readsLists && bytes.length + BRACKETS_BYTES <= PLAYER_FRAME_BYTES_MAX) return this.#addToList(bytes);
    // The notice of a long answer thus arrives in a message of its own, ahead of the answer.
    this.#endList();
    this.#messages += message(FINAL_TEXT, bytes);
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
    this.#messages += message(FINAL_TEXT, isBare ? this.#list : `[${this.#list}]`);
    this.#hasSentList = true;
    this.#list = '';
    this.#listFrames = 0;
  }

  #write(): void {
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

/** Returns a text's UTF-8, with one character for each byte. */
export function textBytes(text: string): string {
  return Buffer.byteLength(text) === text.length ? text : Buffer.from(text).toString('latin1');
}

/** Returns a whole binary message, with one character for each byte. */
export function binaryMessage({ buffer, byteOffset, length }: Uint8Array): string {
  invariant(length < 65_536, 'a binary message to a player is below 64 KiB');
  return message(FINAL_BINARY, Buffer.from(buffer, byteOffset, length).toString('latin1'));
}

/** Returns a whole unmasked message. Both strings have one character for each byte. */
function message(first: number, bytes: string): string {
  const { length } = bytes;
  if (length < 126) return String.fromCharCode(first, length) + bytes;
  const high = (length >>> 8) & 0xff;
  const low = length & 0xff;
  if (length < 65_536) return String.fromCharCode(first, 126, high, low) + bytes;
  return String.fromCharCode(first, 127, 0, 0, 0, 0, length >>> 24, (length >>> 16) & 0xff, high, low) + bytes;
}
