// A connection between a test's player and the gateway of a simulated node. It takes the place of a WebSocket.
//
// `simulated-client.ts` opens one each time the client dials. No frame is lost while it's open. Pushes take no time,
// so a test that has a call's answer has also heard the pushes that left the gateway with it. A walking
// player's frames keep their order instead, as on a real connection. With a ping, all frames do.
import { OneWay, type Ping } from '../../base/ping.ts';
import type { Random } from '../../base/random.ts';
import type { PlayerLink, PlayerListener } from '../../runtime/ports.ts';
import { parseServerFrame } from '../../wire/clients/player.ts';
import type { VirtualProcess } from '../machine/process.ts';
import type { EventQueue } from '../machine/queue.ts';

/** The time between a player and the gateway, one way. */
const TRAVEL_US = 200;

export interface GatewayEnd {
  readonly life: VirtualProcess;
  readonly players: PlayerListener;
}

/** The delay of one player's connections. Its jitter has a stream of chance of its own. */
export interface Delay {
  readonly ping: Ping;
  readonly random: Random;
}

export interface ClientEnd {
  readonly delay: Delay | undefined;
  /** The client's number for this connection. */
  readonly number: number;
  received(text: string): void;
  /** Only players who walk get binary frames. */
  binary?(bytes: Uint8Array): void;
  /** The gateway has closed the connection with this WebSocket code. */
  closed(code: number): void;
}

export class GatewayLink {
  readonly number: number;
  readonly #queue: EventQueue;
  readonly #gateway: GatewayEnd;
  readonly #link: PlayerLink;
  readonly #inward: OneWay | undefined;
  readonly #outward: OneWay | undefined;
  #isClosed = false;

  constructor(queue: EventQueue, gateway: GatewayEnd, client: ClientEnd) {
    this.number = client.number;
    this.#queue = queue;
    this.#gateway = gateway;
    const { delay } = client;
    this.#inward = delay && new OneWay(delay.ping, delay.random);
    this.#outward = delay && new OneWay(delay.ping, delay.random);
    this.#link = {
      number: client.number,
      sendText: (text) =>
        this.#toClient(client.binary === undefined && parseServerFrame(text).kind === 'push' ? 0 : TRAVEL_US, () =>
          client.received(text),
        ),
      sendBinary: (bytes) => {
        // The gateway may reuse its buffer.
        const copy = new Uint8Array(bytes);
        return this.#toClient(TRAVEL_US, () => client.binary?.(copy));
      },
      queuedBytes: () => 0,
      close: (code) => {
        this.#toClient(TRAVEL_US, () => client.closed(code));
        this.close();
      },
    };
    this.#toGateway((players) => players.opened(this.#link));
  }

  /** Whether the gateway's process has ended. */
  get isDead(): boolean {
    return !this.#gateway.life.alive;
  }

  /** Whether either end has closed it. The other end learns that a moment later. */
  get isClosed(): boolean {
    return this.#isClosed;
  }

  send(frame: string | Uint8Array): void {
    if (this.#isClosed) return;
    this.#toGateway((players) =>
      typeof frame === 'string' ? players.text(this.#link, frame) : players.binary(this.#link, frame),
    );
  }

  close(): void {
    if (this.#isClosed) return;
    this.#isClosed = true;
    this.#toGateway((players) => players.closed(this.#link));
  }

  #toGateway(arrive: (players: PlayerListener) => void): void {
    const { life, players } = this.#gateway;
    this.#travel(this.#inward, TRAVEL_US, () => life.take('frames', () => arrive(players)));
  }

  #toClient(travelUs: number, arrive: () => void): boolean {
    if (this.#isClosed || this.isDead) return false;
    this.#travel(this.#outward, travelUs, arrive);
    return true;
  }

  #travel(way: OneWay | undefined, travelUs: number, arrive: () => void): void {
    if (way === undefined) this.#queue.after(travelUs, arrive);
    else this.#queue.at(way.arrivalMs(this.#queue.nowUs / 1_000) * 1_000, arrive);
  }
}
