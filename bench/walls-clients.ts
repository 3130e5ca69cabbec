// The players of `walls.ts`, in a process of their own, so that their work stays out of its figures.
//
// Each one opens a WebSocket on loopback, says their number, sends updates on command, and discards what arrives.
import { once } from 'node:events';
import { request } from 'node:http';
import type { Duplex } from 'node:stream';
import { PLAYERS_PATH } from '../src/adapters/node/http/players.ts';

/** The updates of each frame. */
export type Frames = readonly (readonly { readonly player: number; readonly bytes: Uint8Array }[])[];

/** The first message. Each later one is the number of a frame to send. */
export interface ClientsOrder {
  readonly port: number;
  readonly players: number;
  readonly frames: Frames;
}

const TEXT = 0x81;
const BINARY = 0x82;
const MASKED = 0x80;
const HEADERS = {
  connection: 'upgrade',
  upgrade: 'websocket',
  'sec-websocket-version': '13',
  'sec-websocket-key': Buffer.alloc(16).toString('base64'),
};

/** A mask of zeros would let the server skip its work. */
function framed(kind: number, bytes: Uint8Array): Uint8Array {
  return Uint8Array.from([kind, MASKED | bytes.length, 1, 1, 1, 1, ...bytes.map((byte) => byte ^ 1)]);
}

process.on('disconnect', () => process.exit());
const [{ port, players, frames }] = (await once(process, 'message')) as [ClientsOrder];
const sockets = new Map<number, Duplex>();
process.on('message', (frame: number) => {
  for (const { player, bytes } of frames[frame] ?? []) sockets.get(player)?.write(framed(BINARY, bytes));
});
for (let player = 1; player <= players; player++) {
  const asked = request({ host: '127.0.0.1', port, path: PLAYERS_PATH, headers: HEADERS }).end();
  const [, socket] = (await once(asked, 'upgrade')) as [unknown, Duplex];
  sockets.set(player, socket.resume());
  socket.write(framed(TEXT, Buffer.from(String(player))));
}
