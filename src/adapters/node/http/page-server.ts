// The dashboard's HTTP server. It serves the files and the stream, and takes an operator's requests.
//
// `host/page` opens it on a loopback port. Any web page in the user's browser can reach such a port, under any name. So
// a request must use a loopback name, and come from the dashboard or from no page at all. A request that changes the
// world also needs the operator's key. The answers forbid the browser to load anything from elsewhere, or to turn text
// into markup.
import { createHash } from 'node:crypto';
import { existsSync, readFileSync } from 'node:fs';
import type { IncomingMessage, ServerResponse } from 'node:http';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { gzip } from 'node:zlib';

import type { PlayerListener } from '../../../runtime/ports.ts';
import { FROM_PAGE_BYTES_MAX } from '../../../wire/page/watch.ts';
import { COASTS_FILE } from '../../earth/land.ts';
import { challengeFor } from './bearer.ts';
import { isSameToken } from '../keys/world-key.ts';
import { http, listen } from './listen.ts';
import { PLAYER_LIMITS, Players } from './players.ts';
import { StartError } from '../start-error.ts';
import { readTextFile } from '../files/text-files.ts';

export const PAGES_MAX = 16;
const HOST = '127.0.0.1';
const WATCH_PATH = '/v1/watch';
const OPERATE_PATH = '/v1/operate';
const LOOPBACK_NAMES: readonly string[] = ['localhost', '127.0.0.1', '[::1]'];
const QUESTION_BYTES_MAX: number = 16 * 1024;
const CONNECTIONS_MAX = 256;
const UNREAD_BYTES_MAX: number = 1024 * 1024;
const REQUEST_MS_MAX = 10_000;
const BUILD_LENGTH = 12;

/** The build leaves the page here, in a clone and in the package alike. */
const FOLDER: string = fileURLToPath(new URL('../../../../dist/dashboard/', import.meta.url));
const INDEX = '/index.html';
const TYPES: Readonly<Record<string, string>> = {
  [INDEX]: 'text/html; charset=utf-8',
  '/main.js': 'text/javascript; charset=utf-8',
  '/style.css': 'text/css; charset=utf-8',
};
const LAND_PATH = '/land.json';
const STORY_PATH = '/story.jsonl';

const compress = promisify(gzip);

export interface PageServerOptions {
  /** Zero, or one that is taken: the system chooses. */
  readonly port: number;
  readonly page: BuiltPage | undefined;
  /** The file of a story that the page is to show. */
  readonly story?: string;
  /** Gateways that the page may connect players to: `ws:` addresses. */
  gateways(): readonly string[];
  readonly pages: PlayerListener;
  readonly operatorKey: string;
  /** Never rejects. */
  operate(question: unknown): Promise<unknown>;
}

export interface PageServer {
  /** Without the key. */
  readonly address: string;
  close(): Promise<void>;
}

/** A page as it was built; it stays the same while the world runs, whatever is built meanwhile. */
export interface BuiltPage {
  /** Another page has another one. */
  readonly build: string;
  /** By path. */
  readonly files: ReadonlyMap<string, Uint8Array>;
}

/** `undefined` where none was built. */
export function loadPage(folder: string = FOLDER): BuiltPage | undefined {
  const paths = Object.keys(TYPES);
  if (!paths.every((path) => existsSync(join(folder, path)))) return undefined;
  const files = new Map(paths.map((path) => [path, readFileSync(join(folder, path))]));
  const hash = createHash('sha256');
  for (const bytes of files.values()) hash.update(bytes);
  return { build: hash.digest('hex').slice(0, BUILD_LENGTH), files };
}

export async function openPageServer(options: PageServerOptions): Promise<PageServer> {
  const pages = new Players({
    listener: options.pages,
    logger: { log: () => undefined },
    limits: {
      ...PLAYER_LIMITS,
      linksMax: PAGES_MAX,
      messageBytesMax: FROM_PAGE_BYTES_MAX,
      queueBytesMax: UNREAD_BYTES_MAX,
    },
    path: WATCH_PATH,
  });
  const server = http.createServer(
    { requestTimeout: REQUEST_MS_MAX, headersTimeout: REQUEST_MS_MAX },
    (request, response) => {
      answer(request, options)
        .then((reply) => send(request, response, reply))
        // The client has disconnected, so it can't get an error reply.
        .catch(() => response.destroy());
    },
  );
  server.maxConnections = CONNECTIONS_MAX;
  server.on('upgrade', (request, socket, head) => {
    if (isFromHere(request)) return pages.upgrade(request, socket, head);
    socket.on('error', () => undefined);
    socket.end('HTTP/1.1 403 Forbidden\r\nConnection: close\r\n\r\n');
  });
  const port = await listenSomewhere(server, options.port);
  server.on('error', () => undefined);
  return {
    address: `http://${HOST}:${port}/`,
    async close() {
      const ended = Promise.withResolvers<void>();
      server.close(() => ended.resolve());
      await pages.close();
      server.closeAllConnections();
      await ended.promise;
    },
  };
}

/** At the port on the loopback address, or at another one where that is taken. */
export async function listenSomewhere(server: Parameters<typeof listen>[0], port: number): Promise<number> {
  try {
    return await listen(server, { host: HOST, port, setting: 'port' });
  } catch (cause) {
    if (!(cause instanceof StartError)) throw cause;
    return listen(server, { host: HOST, port: 0, setting: 'port' });
  }
}

interface Reply {
  readonly code: number;
  readonly type: string;
  readonly body: string | Uint8Array;
  readonly headers?: Readonly<Record<string, string>>;
}

async function answer(request: IncomingMessage, options: PageServerOptions): Promise<Reply> {
  if (!isFromHere(request))
    return refusal(403, 'open the page by the address that `bluemarble world dashboard` prints');
  const [path = '/', query = ''] = (request.url ?? '/').split('?', 2);
  if (path === OPERATE_PATH) return operate(request, options);
  if (path === WATCH_PATH) return refusal(426, 'the page connects here by WebSocket', { Upgrade: 'websocket' });
  if (request.method !== 'GET' && request.method !== 'HEAD')
    return refusal(405, 'only GET and HEAD', { Allow: 'GET, HEAD' });
  const { page } = options;
  if (page === undefined) return refusal(503, 'the page is not built: `npm start` builds it in a clone');
  // Whoever asks for this very build may keep it for ever.
  const caching = { 'Cache-Control': query === page.build ? 'public, max-age=31536000, immutable' : 'no-cache' };
  if (path === LAND_PATH)
    return { code: 200, type: 'application/json', body: readFileSync(COASTS_FILE), headers: caching };
  if (path === STORY_PATH && options.story !== undefined) {
    return { code: 200, type: 'application/jsonl', body: readTextFile(options.story) ?? '' };
  }
  const name = path === '/' ? INDEX : path;
  const body = page.files.get(name);
  if (body === undefined) return refusal(404, 'there is no such file');
  const type = TYPES[name] ?? '';
  if (name !== INDEX) return { code: 200, type, body, headers: caching };
  const headers = { 'Cache-Control': 'no-cache', 'Content-Security-Policy': policyFor(request, options.gateways()) };
  return { code: 200, type, body: Buffer.from(body).toString('utf8').replaceAll('{build}', page.build), headers };
}

/** `'self'` has no WebSockets in it for every browser. */
function policyFor({ headers: { host } }: IncomingMessage, gateways: readonly string[]): string {
  const links = new Set([`ws://${host}`, ...gateways.map((address) => new URL(address).origin)]);
  return [
    "default-src 'none'",
    "script-src 'self'",
    "style-src 'self'",
    "img-src 'self' data:",
    `connect-src 'self' ${[...links].join(' ')}`,
    "base-uri 'none'",
    "form-action 'none'",
    "frame-ancestors 'none'",
    "require-trusted-types-for 'script'",
  ].join('; ');
}

/** By a name that leads nowhere else, from the page itself or from what is no page. */
export function isFromHere({ headers: { host = '', origin } }: IncomingMessage): boolean {
  const url = `http://${host}`;
  if (!URL.canParse(url) || !LOOPBACK_NAMES.includes(new URL(url).hostname)) return false;
  return origin === undefined || origin === url;
}

async function operate(request: IncomingMessage, { operatorKey, operate: ask }: PageServerOptions): Promise<Reply> {
  if (request.method !== 'POST') return refusal(405, 'only POST', { Allow: 'POST' });
  if (operatorKey === '' || !isSameToken(request.headers.authorization, operatorKey)) {
    return refusal(
      401,
      "this needs the operator's key: `bluemarble world dashboard` prints an address that has it",
      challengeFor(request.headers.authorization),
    );
  }
  const text = await bodyOf(request);
  if (text === undefined)
    return refusal(413, `a question has at most ${QUESTION_BYTES_MAX} bytes`, { Connection: 'close' });
  let question: unknown;
  try {
    question = JSON.parse(text);
  } catch {
    return refusal(400, 'a question is JSON');
  }
  return json(200, await ask(question));
}

/** `undefined` where it is too long: the rest is not read, and the connection ends with the answer. */
function bodyOf(request: IncomingMessage): Promise<string | undefined> {
  const { promise, resolve, reject } = Promise.withResolvers<string | undefined>();
  const chunks: Buffer[] = [];
  let length = 0;
  request.on('data', (chunk: Buffer) => {
    length += chunk.length;
    if (length <= QUESTION_BYTES_MAX) return void chunks.push(chunk);
    request.pause();
    resolve(undefined);
  });
  request.on('end', () => resolve(Buffer.concat(chunks).toString('utf8')));
  request.on('close', () => reject(new Error('the request broke off')));
  return promise;
}

function refusal(code: number, error: string, headers: Reply['headers'] = {}): Reply {
  return { ...json(code, { error }), headers };
}

function json(code: number, value: unknown): Reply {
  return { code, type: 'application/json', body: JSON.stringify(value) };
}

async function send(request: IncomingMessage, response: ServerResponse, reply: Reply): Promise<void> {
  const takesGzip = /\bgzip\b/.test(String(request.headers['accept-encoding']));
  const body = takesGzip ? await compress(reply.body) : reply.body;
  response.writeHead(reply.code, {
    'Content-Type': reply.type,
    'Content-Length': Buffer.byteLength(body),
    'Cache-Control': 'no-store',
    'X-Content-Type-Options': 'nosniff',
    'Referrer-Policy': 'no-referrer',
    'Cross-Origin-Resource-Policy': 'same-origin',
    'Cross-Origin-Opener-Policy': 'same-origin',
    Vary: 'Accept-Encoding',
    ...(takesGzip ? { 'Content-Encoding': 'gzip' } : {}),
    ...reply.headers,
  });
  response.end(request.method === 'HEAD' ? undefined : body);
}
