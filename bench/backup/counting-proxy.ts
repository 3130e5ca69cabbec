// Stands between a backup and its S3 server. It notes each request, and can delay it as a distant bucket would.
import { once } from 'node:events';
import { createServer, request as forward } from 'node:http';
import type { AddressInfo } from 'node:net';
import { systemClock as clock } from '../../src/adapters/node/clock.ts';

export interface Sent {
  readonly atMs: number;
  readonly method: string | undefined;
  readonly path: string;
  readonly bytes: number;
}

export interface CountingProxy {
  /** The bucket's address by way of the proxy. */
  readonly address: string;
  readonly sent: readonly Sent[];
  close(): void;
}

export async function countingProxy(address: string, delayMs: number = 0): Promise<CountingProxy> {
  const [bucket, endpoint = ''] = address.split('?endpoint=');
  const sent: Sent[] = [];
  const server = createServer((request, response) => {
    const { url: path = '', method, headers } = request;
    sent.push({ atMs: clock.monotonicMs(), method, path, bytes: Number(headers['content-length'] ?? 0) });
    const onward = forward(endpoint, { path, method, headers }, (answer) => {
      setTimeout(() => answer.pipe(response.writeHead(answer.statusCode ?? 502, answer.headers)), delayMs);
    });
    request.pipe(onward.on('error', () => response.destroy()));
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const { port } = server.address() as AddressInfo;
  return { address: `${bucket}?endpoint=http://127.0.0.1:${port}`, sent, close: () => void server.close() };
}
