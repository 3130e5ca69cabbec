// A WebSocket server on 127.0.0.1 for tests of the GDScript client: a tiny gateway, scripted sockets and a tunnel.
//
// The web build has no TCP, so the tunnel carries the bytes of the native socket to this same server.
import { once } from 'node:events';
import { createServer } from 'node:http';
import { type AddressInfo, connect } from 'node:net';
import { type WebSocket, WebSocketServer } from 'ws';
import type { Ending } from '../players.ts';

export interface ProbeServer {
  readonly url: string;
  /** The calls that the gateway has received. */
  readonly calls: string[];
  /** The latest connection to `/socket`. */
  latest: WebSocket | undefined;
}

interface Frame {
  readonly id: number;
  readonly call: string;
  readonly args: { readonly device?: string } | null;
}

const CALLS = {
  version: 'v1',
  features: { probe: { guarantee: 'linearizable', commands: ['silent', 'ring'], queries: [] } },
};

/** `/v1/ws` is the gateway, `/socket` echoes, `/full` answers 503, and `/tunnel` leads back to this port. */
export async function startProbeServer(t: Ending): Promise<ProbeServer> {
  const http = createServer().listen(0, '127.0.0.1');
  await once(http, 'listening');
  const { port } = http.address() as AddressInfo;
  const server: ProbeServer = { url: `ws://127.0.0.1:${port}`, calls: [], latest: undefined };
  const devices: string[] = [];
  const sockets = new WebSocketServer({ server: http, verifyClient: ({ req }, end) => end(req.url !== '/full', 503) });
  sockets.on('connection', (socket, { url }) => {
    socket.on('error', () => socket.terminate());
    if (url === '/tunnel') return tunnel(socket, port);
    if (url === '/socket') server.latest = socket;
    socket.on('message', (bytes: Buffer, binary) => {
      if (url === '/socket') return socket.send(bytes, { binary });
      const frame = JSON.parse(bytes.toString()) as Frame;
      server.calls.push(frame.call);
      for (const answer of answersTo(frame, devices)) socket.send(JSON.stringify(answer));
    });
  });
  t.after(() => {
    for (const socket of sockets.clients) socket.terminate();
    http.close();
  });
  return server;
}

/** Each device is another player. */
function answersTo({ id, call, args }: Frame, devices: string[]): readonly unknown[] {
  const done = (value: unknown): unknown => ({ id, outcome: { kind: 'done', value } });
  if (call === 'probe.silent') return [];
  if (call === 'probe.ring') return [{ push: 'probe.rung', value: 3 }, done(null)];
  if (args?.device === undefined || call === 'account.logOut') return [done(null)];
  if (call === 'account.enterAsGuest') devices.push(args.device);
  const player = devices.indexOf(args.device) + 1;
  return [{ push: 'calls', value: CALLS }, done({ player, session: 1, token: 't', region: 'eu', isGuest: true })];
}

function tunnel(socket: WebSocket, port: number): void {
  const inner = connect(port, '127.0.0.1');
  inner.on('data', (bytes: Buffer) => {
    // Single bytes cut each frame's head at every place.
    for (const byte of bytes.subarray(0, 12)) socket.send(Uint8Array.of(byte));
    if (bytes.length > 12) socket.send(bytes.subarray(12));
  });
  inner.on('error', () => socket.close()).on('close', () => socket.close());
  socket.on('message', (bytes: Buffer) => inner.write(bytes)).on('close', () => inner.destroy());
}
