// The dashboard's HTTP server. It serves the files and the stream, and takes an operator's requests.
//
// `host/page` opens it on a loopback port. Any web page in the user's browser can reach such a port, under any name. So
// a request must use a loopback name, and come from the dashboard or from no page at all. A request that changes the
// world also needs the operator's key. The answers forbid the browser to load anything from elsewhere, or to turn text
// into markup.
import { readFileSync } from 'node:fs';
import type { IncomingMessage } from 'node:http';
import { fileURLToPath } from 'node:url';

import type { PlayerListener } from '../../../runtime/ports.ts';
import { FROM_PAGE_BYTES_MAX } from '../../../wire/page/watch.ts';
import { COASTS_FILE } from '../../earth/land.ts';
import { challengeFor } from './bearer.ts';
import { isSameToken } from '../keys/world-key.ts';
import { http, listen } from './listen.ts';
import {
  bodyOf,
  type BuiltPage,
  cachingOf,
  fileReply,
  json,
  policyOf,
  readPage,
  type Reply,
  send,
} from './page-replies.ts';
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

/** The build leaves the page here, in a clone and in the package alike. */
const FOLDER: string = fileURLToPath(new URL('../../../../dist/dashboard/', import.meta.url));
const LAND_PATH = '/land.json';
const STORY_PATH = '/story.jsonl';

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

/** `undefined` where none was built. */
export function loadPage(folder: string = FOLDER): BuiltPage | undefined {
  return readPage(folder);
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
  if (path === LAND_PATH)
    return { code: 200, type: 'application/json', body: readFileSync(COASTS_FILE), headers: cachingOf(page, query) };
  if (path === STORY_PATH && options.story !== undefined) {
    return { code: 200, type: 'application/jsonl', body: readTextFile(options.story) ?? '' };
  }
  const policy = policyFor(request, options.gateways());
  return fileReply(page, { path, query, policy }) ?? refusal(404, 'there is no such file');
}

/** `'self'` has no WebSockets in it for every browser. */
function policyFor({ headers: { host } }: IncomingMessage, gateways: readonly string[]): string {
  const links = new Set([`ws://${host}`, ...gateways.map((address) => new URL(address).origin)]);
  return policyOf([...links]);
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
  const text = await bodyOf(request, QUESTION_BYTES_MAX);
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

function refusal(code: number, error: string, headers: Reply['headers'] = {}): Reply {
  return { ...json(code, { error }), headers };
}
