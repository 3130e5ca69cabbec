// The players' WebSocket connections behind `PlayerLink` and `PlayerListener`.
//
// `http` passes upgrade requests in. The frames of one callback of the event loop leave together, in one system call
// for each player (see `socket-link`). Don't change bytes after `sendBinary`, because many players may share their
// frame. Pages of any origin may connect, because players never authenticate with a cookie.
// Invariants: a link's unread bytes are bounded, and only the slow reader is disconnected. No error of a connection
// reaches the process.
import type { IncomingMessage } from 'node:http';
import type { BlockList } from 'node:net';
import { performance } from 'node:perf_hooks';
import type { Duplex } from 'node:stream';

import { type RawData, type WebSocket, WebSocketServer } from 'ws';

import type { Logger, PlayerListener } from '../../../runtime/ports.ts';
import { READS_LISTS } from '../../../wire/clients/player.ts';
import { http } from './listen.ts';
import { rareLogger } from '../log.ts';
import { AddressShares } from './address-shares.ts';
import { playerAddress } from './player-address.ts';
import { PlayerWrites } from './player-writes.ts';
import { type Outgoing, SocketLink } from './socket-link.ts';

export const PLAYERS_PATH = '/v1/ws';

export interface PlayerLimits {
  /** Links of a gateway at a time, by whichever port; one more is answered with 503. */
  readonly linksMax: number;
  /** Once half of those are taken, a public address gets a further link only if it has fewer than these. */
  readonly addressLinksMax: number;
  /** A longer message closes its link with code 1009. */
  readonly messageBytesMax: number;
  /** A message in more pieces (frames) closes its link with code 1008: each piece costs memory until the last is there. */
  readonly messagePiecesMax: number;
  /** A link that has more unread bytes than this is cut off. */
  readonly queueBytesMax: number;
}

export const PLAYER_LIMITS: PlayerLimits = {
  linksMax: 12_000,
  addressLinksMax: 256,
  messageBytesMax: 16 * 1024,
  // Clients send one frame a message, and proxies split none finer than this.
  messagePiecesMax: 1024,
  queueBytesMax: 1024 * 1024,
};

/** Each link is pinged every 15 s; one that has been silent for two pings is cut off. */
const PING_EVERY_S = 15;
const UNANSWERED_MAX = 2;
/** How long a closing server waits for players to take their last frames. */
const LINGER_MS = 500;
const GOING_AWAY = 1001;

export interface PlayersOptions {
  readonly listener: PlayerListener;
  readonly logger: Logger;
  readonly limits: PlayerLimits;
  /** Where they connect; `PLAYERS_PATH` unless said. */
  readonly path?: string;
  /** These may say whom they forward. */
  readonly proxies?: BlockList | undefined;
}

/** The players of one HTTP server. */
export class Players {
  readonly #listener: PlayerListener;
  readonly #rare: Logger;
  readonly #limits: PlayerLimits;
  readonly #path: string;
  readonly #proxies: BlockList | undefined;
  readonly #upgrader: WebSocketServer;
  readonly #links = new Map<WebSocket, SocketLink>();
  /** Counts the links of each public address. */
  readonly #addresses: AddressShares;
  readonly #heard: Heard;
  readonly #outgoing: Outgoing;
  readonly #pings: NodeJS.Timeout;
  #lastNumber = 0;
  #second = 0;

  constructor(options: PlayersOptions) {
    this.#listener = options.listener;
    this.#rare = rareLogger(options.logger);
    this.#limits = options.limits;
    this.#addresses = new AddressShares(options.limits.linksMax, options.limits.addressLinksMax);
    this.#path = options.path ?? PLAYERS_PATH;
    this.#proxies = options.proxies;
    this.#heard = hearing(this.#links, options.listener, this.#rare);
    this.#outgoing = new PlayerWrites(options.limits.queueBytesMax, (slow) => this.#cutOff(slow, 'reads too slowly'));
    this.#upgrader = new WebSocketServer({
      noServer: true,
      clientTracking: false,
      perMessageDeflate: false,
      maxPayload: options.limits.messageBytesMax,
      maxFragments: options.limits.messagePiecesMax,
    });
    this.#pings = setInterval(() => this.#pingSome(), 1_000);
  }

  /** Takes over a connection that asked for an upgrade: a link, or a plain HTTP refusal. */
  upgrade(request: IncomingMessage, socket: Duplex, head: Buffer, isProxied: boolean = false): void {
    socket.on('error', ignore);
    const [path, query = ''] = (request.url ?? '').split('?', 2);
    const { links = this.#links.size } = this.#listener;
    const address = playerAddress(request, this.#proxies);
    if (path !== this.#path) {
      refuse(socket, 404, `players connect to ${this.#path}`);
    } else if (links >= this.#limits.linksMax || this.#addresses.isGreedy(address, links)) {
      this.#rare.log('warn', 'players-full', { links });
      refuse(socket, 503, 'this gateway is full: try another one, or later');
    } else {
      // Whatever else is wrong (method, version, key), ws answers with a plain 400 or 405.
      this.#upgrader.handleUpgrade(request, socket, head, (webSocket) => {
        this.#open(webSocket, socket, { address, isProxied, readsLists: query.split('&').includes(READS_LISTS) });
      });
    }
  }

  /** Asks all players to go, and cuts off those who do not. */
  async close(): Promise<void> {
    clearInterval(this.#pings);
    for (const link of this.#links.values()) link.close(GOING_AWAY, 'the gateway is leaving');
    const lingerUntilMs = performance.now() + LINGER_MS;
    while (this.#links.size > 0 && performance.now() < lingerUntilMs) {
      await new Promise((resolve) => setTimeout(resolve, 10));
    }
    for (const link of this.#links.values()) link.cutOff();
  }

  #open(
    webSocket: WebSocket,
    socket: Duplex,
    { address, isProxied, readsLists }: Pick<SocketLink, 'address' | 'isProxied' | 'readsLists'>,
  ): void {
    this.#lastNumber += 1;
    const link = new SocketLink(this.#lastNumber, webSocket, socket, this.#outgoing);
    link.address = address;
    link.isProxied = isProxied;
    link.readsLists = readsLists;
    this.#links.set(webSocket, link);
    const { message, pong, error, close } = this.#heard;
    webSocket.on('message', message).on('pong', pong).on('error', error).on('close', close);
    if (address !== undefined) {
      this.#addresses.count(address, 1);
      webSocket.once('close', () => this.#addresses.count(address, -1));
    }
    this.#listener.opened(link);
  }

  /** A fifteenth of the links each second, so that pinging all never holds up the loop. */
  #pingSome(): void {
    this.#second += 1;
    for (const link of this.#links.values()) {
      if ((link.number + this.#second) % PING_EVERY_S !== 0) continue;
      if (link.unanswered >= UNANSWERED_MAX) this.#cutOff(link, 'answers no ping');
      else link.ping();
    }
  }

  #cutOff(link: SocketLink, cause: string): void {
    this.#rare.log('info', 'player-cut-off', { link: link.number, cause });
    link.cutOff();
  }
}

type Heard = ReturnType<typeof hearing>;

/** One set of listeners for all links: closures of its own were a good part of what an idle one weighed. */
function hearing(links: Map<WebSocket, SocketLink>, listener: PlayerListener, rare: Logger) {
  return {
    message(this: WebSocket, message: RawData, isBinary: boolean) {
      const link = links.get(this);
      if (link === undefined) return;
      link.unanswered = 0;
      if (link.passed !== undefined) return link.passed.send(message, isBinary);
      const bytes = joined(message);
      if (isBinary) listener.binary(link, new Uint8Array(bytes));
      else listener.text(link, bytes.toString());
    },
    pong(this: WebSocket) {
      const link = links.get(this);
      if (link !== undefined) link.unanswered = 0;
    },
    /** ws closes the link with the code that fits: 1002, 1007, 1008 or 1009. */
    error(this: WebSocket, cause: Error) {
      rare.log('info', 'player-misbehaved', { link: links.get(this)?.number, cause: cause.message });
    },
    close(this: WebSocket) {
      const link = links.get(this);
      links.delete(this);
      if (link !== undefined) listener.closed(link);
    },
  };
}

/** The close that follows an error of the connection says it all. */
function ignore(): void {}

function joined(message: RawData): Buffer {
  if (Array.isArray(message)) return Buffer.concat(message);
  return Buffer.isBuffer(message) ? message : Buffer.from(message);
}

function refuse(socket: Duplex, status: number, error: string): void {
  const body = JSON.stringify({ error });
  socket.once('finish', () => socket.destroy());
  socket.end(
    `HTTP/1.1 ${status} ${http.STATUS_CODES[status]}\r\nConnection: close\r\n` +
      `Content-Type: application/json\r\nContent-Length: ${Buffer.byteLength(body)}\r\n\r\n${body}`,
  );
}
