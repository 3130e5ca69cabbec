// Carries the updates and ticks of `walls.ts` between its players and its gateway: by calls, or over real WebSockets.
import { fork } from 'node:child_process';
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { PLAYER_LIMITS, Players } from '../src/adapters/node/http/players.ts';
import type { PlayerLink, PlayerListener } from '../src/runtime/ports.ts';
import type { ClientsOrder, Frames } from './walls-clients.ts';

type Moved = (player: number, bytes: Uint8Array) => void;

export interface Carrier {
  /** Resolves once `moved` has got all updates of that frame. */
  deliver(frame: number, moved: Moved): Promise<void>;
  send(player: number, bytes: Uint8Array): boolean;
  close(): Promise<void>;
}

export function byCalls(frames: Frames): Carrier {
  return {
    async deliver(frame, moved) {
      for (const { player, bytes } of frames[frame] ?? []) moved(player, bytes);
    },
    send: () => true,
    close: async () => {},
  };
}

/** The gateway's own WebSocket server listens on loopback. */
export async function bySockets(frames: Frames, players: number): Promise<Carrier> {
  const heard = new Heard();
  const gate = new Players({ listener: heard, logger: { log: () => {} }, limits: PLAYER_LIMITS });
  const server = createServer().on('upgrade', (request, socket, head) => gate.upgrade(request, socket, head));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const clients = fork(new URL('walls-clients.ts', import.meta.url), { serialization: 'advanced' });
  clients.on('exit', () => heard.closed());
  clients.send({ port: (server.address() as AddressInfo).port, players, frames } satisfies ClientsOrder);
  await heard.next(players);
  return {
    deliver(frame, moved) {
      heard.moved = moved;
      clients.send(frame);
      return heard.next(frames[frame]?.length ?? 0);
    },
    send: (player, bytes) => heard.linkOf.get(player)?.sendBinary(bytes) ?? false,
    async close() {
      heard.isOver = true;
      clients.disconnect();
      await gate.close();
      server.close();
    },
  };
}

class Heard implements PlayerListener {
  readonly linkOf = new Map<number, PlayerLink>();
  moved: Moved = () => {};
  isOver = false;
  readonly #playerOf = new Map<PlayerLink, number>();
  #missing = 0;
  #resolve = (): void => {};

  /** Resolves after so many more messages. */
  async next(count: number): Promise<void> {
    this.#missing = count;
    if (count > 0) await new Promise<void>((resolve) => (this.#resolve = resolve));
  }

  opened(): void {}

  text(link: PlayerLink, player: string): void {
    this.linkOf.set(Number(player), link);
    this.#playerOf.set(link, Number(player));
    this.#count();
  }

  binary(link: PlayerLink, bytes: Uint8Array): void {
    this.moved(this.#playerOf.get(link) ?? 0, bytes);
    this.#count();
  }

  closed(): void {
    if (!this.isOver) throw new Error('a player has lost their connection, so the figures would be wrong');
  }

  #count(): void {
    this.#missing -= 1;
    if (this.#missing === 0) this.#resolve();
  }
}
