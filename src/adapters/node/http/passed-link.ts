// Carries a player's connection to another gateway of this machine, which the player's client can't dial.
//
// `socket-link.ts` opens one for a player of another realm who has come through a proxy. It reads no message.
// 1. The other gateway applies all limits, and sees the player's own address.
// 2. A slow reader pauses its writer, so no messages pile up here.
// 3. A link is passed on only once. Otherwise two gateways with different topologies could pass it round.
import { type RawData, WebSocket } from 'ws';

import { READS_LISTS } from '../../../wire/clients/player.ts';

/** This header marks a link that a gateway has passed on. */
export const PASSED_HEADER = 'bluemarble-passed';
/** A gateway of this machine that takes longer has hung, and the next one gets the player. */
const OPENING_MS_MAX = 2_000;
const UNREAD_BYTES_MAX = 16 * 1024;
const GOING_AWAY = 1001;
/** These codes say that no close frame had a code. Nobody may send them. */
const NO_CODES: readonly number[] = [1005, 1006];

export interface PassedPlayer {
  readonly webSocket: WebSocket;
  /** The player's public address or network. */
  readonly address: string | undefined;
  readonly readsLists: boolean;
}

export class PassedLink {
  readonly #player: PassedPlayer;
  #gateway: WebSocket | undefined;
  /** The player's socket is paused until a gateway opens, so this holds at most one read. */
  #waiting: (readonly [message: RawData | string, isBinary: boolean])[] | undefined;

  /** Tries the addresses in turn, and sends `first` to the gateway that opens. */
  constructor(player: PassedPlayer, addresses: readonly string[], first: string) {
    this.#player = player;
    this.#waiting = [[first, false]];
    player.webSocket.pause();
    player.webSocket.once('close', () => this.#gateway?.close(GOING_AWAY));
    this.#dial(addresses);
  }

  /** Takes a message from the player. */
  send(message: RawData | string, isBinary: boolean): void {
    if (this.#waiting !== undefined) this.#waiting.push([message, isBinary]);
    else if (this.#gateway !== undefined) carry(message, isBinary, this.#player.webSocket, this.#gateway);
  }

  #dial([url, ...others]: readonly string[]): void {
    const { webSocket: player, address, readsLists } = this.#player;
    if (url === undefined || player.readyState !== player.OPEN)
      return this.#end(GOING_AWAY, "the player's realm is away");
    const gateway = new WebSocket(readsLists ? `${url}?${READS_LISTS}` : url, {
      headers: { [PASSED_HEADER]: '1', ...(address && { 'x-forwarded-for': address.replace(/\/\d+$/, '') }) },
      handshakeTimeout: OPENING_MS_MAX,
      perMessageDeflate: false,
    });
    this.#gateway = gateway;
    // The close that follows says it all.
    gateway.on('error', () => undefined);
    gateway.on('message', (message, isBinary) => carry(message, isBinary, gateway, player));
    gateway.on('close', (code, reason) => (this.#waiting ? this.#dial(others) : this.#end(code, reason.toString())));
    gateway.on('open', () => {
      const waiting = this.#waiting ?? [];
      this.#waiting = undefined;
      player.resume();
      for (const [message, isBinary] of waiting) this.send(message, isBinary);
    });
  }

  #end(code: number, reason: string): void {
    const { webSocket: player } = this.#player;
    // A paused socket would never read the answer to its close.
    player.resume();
    if (NO_CODES.includes(code)) player.terminate();
    else player.close(code, reason);
  }
}

function carry(message: RawData | string, binary: boolean, from: WebSocket, to: WebSocket): void {
  if (to.readyState !== to.OPEN) return;
  to.send(message, { binary }, () => from.isPaused && to.bufferedAmount <= UNREAD_BYTES_MAX && from.resume());
  if (to.bufferedAmount > UNREAD_BYTES_MAX) from.pause();
}
