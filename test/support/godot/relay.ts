// Stands between players and the gateways of a test's world: it delays each message, and can cut or disturb a connection.
//
// `clients/godot/tests/world/player.gd` dials `/PORT/v1/ws` here, in place of `/v1/ws` at that port of the loopback address.
import { once } from 'node:events';
import type { AddressInfo } from 'node:net';
import { WebSocket, WebSocketServer } from 'ws';
import type { Ending } from '../players.ts';

export interface Relay {
  readonly port: number;
  /** What the relay adds to a round trip. */
  pingMs: number;
  /** While it's set, players' messages arrive, and the gateways' messages are lost. */
  losesAnswers: boolean;
  /** While it's set, new connections end at once. */
  isDown: boolean;
  /** Sends a message to each player, as if from their gateway. */
  inject(message: string | Buffer): void;
  /** Breaks all connections. */
  cut(): void;
}

export async function openRelay(t: Ending, pingMs: number = 0): Promise<Relay> {
  const server = new WebSocketServer({ host: '127.0.0.1', port: 0 });
  await once(server, 'listening');
  const relay: Relay = {
    port: (server.address() as AddressInfo).port,
    pingMs,
    losesAnswers: false,
    isDown: false,
    inject: (message) => server.clients.forEach((near) => near.send(message)),
    cut: () => server.clients.forEach((near) => near.terminate()),
  };
  server.on('connection', (near, { url = '' }) => {
    const [, port, path] = /^\/(\d+)(\/.*)$/.exec(url) ?? [];
    if (relay.isDown || port === undefined) return near.terminate();
    const far = new WebSocket(`ws://127.0.0.1:${port}${path}`);
    const opened = new Promise((resolve) => far.once('open', resolve).once('close', resolve));
    forward(near, far, opened, () => relay.pingMs / 2);
    forward(far, near, opened, () => (relay.losesAnswers ? undefined : relay.pingMs / 2));
  });
  t.after(() => {
    relay.cut();
    server.close();
  });
  return relay;
}

/** Keeps the order, also of the close. Without a delay, a message is lost. */
function forward(from: WebSocket, to: WebSocket, opened: Promise<unknown>, delayMs: () => number | undefined): void {
  let queue = opened;
  const later = (ms: number, act: () => void): void => {
    const due = new Promise((resolve) => setTimeout(resolve, ms));
    queue = queue.then(() => due).then(act);
  };
  from.on('message', (message, binary) => {
    const ms = delayMs();
    if (ms !== undefined) later(ms, () => to.readyState === to.OPEN && to.send(message, { binary }));
  });
  from.on('close', (code, reason) =>
    later(delayMs() ?? 0, () => (code >= 4_000 ? to.close(code, reason) : to.terminate())),
  );
  from.on('error', () => from.terminate());
}
