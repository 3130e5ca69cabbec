// Delays all frames between players and a gateway, for `bluemarble dev --ping`.
//
// `development.ts` puts it between a node's port and its gateway. A connection's end waits in line with its frames.
import { OneWay, type Ping } from '../base/ping.ts';
import type { Random } from '../base/random.ts';
import type { Clock, PlayerLink, PlayerListener } from '../runtime/ports.ts';

/** A client that has this many frames on their way loses its connection. The gateway's own limits are far lower. */
const WAITING_MAX = 16_384;
/** WebSocket's code for a broken rule. */
const POLICY = 1008;

type Timers = Pick<Clock, 'monotonicMs' | 'wakeAt'>;

interface DelayedPlayers extends PlayerListener {
  /** Ends all connections at once, and drops their frames. A stopped gateway must get none, or its timers start again. */
  stop(): void;
}

export function delayedPlayers(gateway: PlayerListener, ping: Ping, clock: Timers, random: Random): DelayedPlayers {
  /** The gateway takes these for open. */
  const open = new Set<PlayerLink>();
  const connections = new Map<PlayerLink, { readonly inward: Line; readonly delayed: PlayerLink }>();
  const newLine = (): Line => new Line(new OneWay(ping, random), clock);
  const end = (delayed: PlayerLink): void => void (open.delete(delayed) && gateway.closed(delayed));
  const carry = (link: PlayerLink, arrive: (delayed: PlayerLink) => void): void => {
    const { inward, delayed } = connections.get(link) ?? {};
    if (inward === undefined || delayed === undefined) return;
    if (inward.length < WAITING_MAX) inward.add(() => open.has(delayed) && arrive(delayed));
    else link.close(POLICY, 'too many frames');
  };
  return {
    opened(link) {
      const delayed = delayedLink(link, newLine(), () => connections.has(link));
      connections.set(link, { inward: newLine(), delayed });
      open.add(delayed);
      gateway.opened(delayed);
    },
    text: (link, text) => carry(link, (delayed) => gateway.text(delayed, text)),
    binary: (link, bytes) => carry(link, (delayed) => gateway.binary(delayed, bytes)),
    closed(link) {
      const connection = connections.get(link);
      connections.delete(link);
      connection?.inward.add(() => end(connection.delayed));
    },
    stop: () => open.forEach(end),
  };
}

function delayedLink(link: PlayerLink, outward: Line, isConnected: () => boolean): PlayerLink {
  let isClosed = false;
  const send = (arrive: () => void): boolean => {
    if (isClosed || !isConnected()) return false;
    outward.add(arrive);
    return true;
  };
  return {
    number: link.number,
    address: link.address,
    sendText: (text) => send(() => link.sendText(text)),
    sendBinary(bytes) {
      // The gateway may reuse its buffer.
      const copy = new Uint8Array(bytes);
      return send(() => link.sendBinary(copy));
    },
    queuedBytes: () => link.queuedBytes(),
    close(code, reason) {
      send(() => link.close(code, reason));
      isClosed = true;
    },
  };
}

/** Timers with the same time may fire in any order, so each timer delivers the oldest frame. */
class Line {
  readonly #way: OneWay;
  readonly #clock: Timers;
  readonly #waiting: (() => void)[] = [];

  constructor(way: OneWay, clock: Timers) {
    this.#way = way;
    this.#clock = clock;
  }

  get length(): number {
    return this.#waiting.length;
  }

  add(arrive: () => void): void {
    this.#waiting.push(arrive);
    this.#clock.wakeAt(Math.round(this.#way.arrivalMs(this.#clock.monotonicMs())), () => this.#waiting.shift()?.());
  }
}
