// What a gateway's HTTP server says to each kind of request: the same on every Node that is allowed.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { connect } from 'node:net';
import test from 'node:test';

import { openHttp } from '../../../src/adapters/node/http/http.ts';

const HOST = '127.0.0.1';
const H2C = 'Connection: Upgrade, HTTP2-Settings\r\nUpgrade: h2c\r\nHTTP2-Settings: AAMAAABkAAQ\r\n';
const WEBSOCKET = 'Connection: Upgrade\r\nUpgrade: websocket\r\n';

/** What comes back until the server ends the connection. */
async function say(port: number, line: string, headers: string = ''): Promise<string> {
  const socket = connect(port, HOST);
  let heard = '';
  socket.on('data', (chunk: Buffer) => (heard += String(chunk)));
  socket.end(`${line} HTTP/1.1\r\nHost: ${HOST}\r\n${headers}\r\n`);
  await once(socket, 'close');
  return heard;
}

test('each request to a gateway gets its status and a sentence', async (t) => {
  const { port, close } = await openHttp({
    host: HOST,
    port: 0,
    logger: { log: () => undefined },
    routes: {
      health: () => true,
      ready: () => true,
      status: () => ({ node: 7 }),
      metrics: () => '',
      audit: (fresh) => ({ fresh }),
      calls: () => '{"format":1,"version":"5f0c2a91","features":{}}',
    },
    players: {
      opened: () => undefined,
      text: () => undefined,
      binary: () => undefined,
      closed: () => undefined,
    },
  });
  t.after(close);
  const asked: readonly (readonly [line: string, headers: string, status: number, says: RegExp])[] = [
    ['GET /v1/status', H2C, 200, /\r\n\r\n\{"node":7\}$/],
    ['GET /v1/audit?fresh', H2C, 200, /"fresh":true/],
    ['GET /v1/calls', '', 200, /application\/json[^]*ETag: "5f0c2a91"[^]*\r\n\r\n\{"format":1,.*\}$/],
    ['GET /v1/calls', 'If-None-Match: "c0ffee"\r\n', 200, /"features"/],
    ['GET /v1/calls', 'If-None-Match: "5f0c2a91"\r\n', 304, /ETag: "5f0c2a91"[^{]*$/],
    ['HEAD /v1/status', H2C, 200, /Content-Length: 10\r\n[^{]*$/],
    ['POST /v1/status', H2C, 405, /Allow: GET, HEAD[^]*only GET and HEAD/],
    ['GET /v1/status/', '', 404, /no such path: there are \/healthz.*\/v1\/status/],
    ['GET /v1/ws', '', 426, /Upgrade: websocket[^]*players connect here by WebSocket/],
    ['GET /v1/ws', H2C, 426, /players connect here by WebSocket/],
    ['GET /v1/status', WEBSOCKET, 404, /players connect to \/v1\/ws/],
    ['GET /v1/ws/', WEBSOCKET, 404, /players connect to \/v1\/ws/],
    ['CONNECT 127.0.0.1:80', '', 404, /no such path/],
    ['NONSENSE /v1/status', '', 400, /Bad Request/],
  ];
  for (const [line, headers, status, says] of asked) {
    const answer = await say(port, line, headers);
    assert.match(answer, new RegExp(`^HTTP/1.1 ${status} `), line);
    assert.match(answer, says, line);
  }
});
