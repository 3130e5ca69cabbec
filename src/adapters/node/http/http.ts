// A node's HTTP server: health and status for operators, and the way in for players.
//
// Every node opens one; only those with a gateway hand in a listener for players. It answers GET and HEAD
// of `/healthz`, `/readyz`, `/v1/status`, `/v1/audit`, `/v1/calls` and `/v1/targets` in JSON, and of `/metrics` in
// Prometheus' text. It tells the world's own supervisors more. It holds no session. Calls from outside come with a key.
// Connections that ask nothing are bounded and closed within seconds.
import type { IncomingMessage, Server, ServerResponse } from 'node:http';
import type { BlockList, Socket } from 'node:net';

import { InvalidInputError } from '../../../base/errors.ts';
import { isLoopback } from '../../../base/host.ts';
import type { Logger, PlayerListener } from '../../../runtime/ports.ts';
import { EXPOSITION_TYPE } from '../../../wire/status/exposition.ts';
import { challengeFor } from './bearer.ts';
import { isSameToken } from '../keys/world-key.ts';
import { trackConnections } from '../open-connections.ts';
import { answerGuestCookie, isGuestCookiePath } from './guest-cookie.ts';
import { http, listen } from './listen.ts';
import { tlsFrontOf, type PlayersCertificate } from '../keys/players-certificate.ts';
import { type BrowserHandler, answerLogIn, isLogInPath } from './log-in-pages.ts';
import { PASSED_HEADER } from './passed-link.ts';
import { PLAYER_LIMITS, type PlayerLimits, Players, PLAYERS_PATH } from './players.ts';
import { rareLogger } from '../log.ts';
import { answerCall, type OutsideCallHandler, isCallPath } from './http-calls.ts';
import { HttpWebhooks, isWebhookPath, type WebhookHandler } from './http-webhooks.ts';

/** Connections that have not asked anything yet; beyond it the oldest is closed. */
const SILENT_MAX = 1_024;
/** Connections besides the players' links; beyond it new ones are closed unheard. */
const SPARE_CONNECTIONS: number = SILENT_MAX + 1_024;
const HEADERS_MS_MAX = 5_000;
const REQUEST_MS_MAX = 10_000;
const IDLE_MS_MAX = 30_000;
/** Outlasts the gap between two polls of a supervisor that nobody watches. */
const KEPT_OPEN_MS = 10_000;
const HEADERS_BYTES_MAX: number = 8 * 1024;

export interface HttpRoutes {
  /** Whether the process can still do its work; if not it should be replaced. */
  health(): boolean;
  /** Whether players and nodes should be sent here now. */
  ready(): boolean;
  /** Everything an operator wants to see, as JSON values. Only a supervisor may see players' data. */
  status(isSupervisor: boolean): unknown;
  /** The same in Prometheus' text format. */
  metrics(): string;
  /** The world's nodes, as JSON values for Prometheus' service discovery. */
  targets?(): unknown;
  /** All that is held here, counted through: now (`?fresh`), or the latest count. May be a promise. */
  audit(fresh: boolean): unknown;
  /** What players may call, as JSON; `undefined` where that is not described. */
  calls?(): string | undefined;
}

export interface HttpOptions {
  readonly host: string;
  readonly port: number;
  readonly logger: Logger;
  readonly routes: HttpRoutes;
  /** Only where a gateway runs. */
  readonly players?: PlayerListener;
  readonly limits?: Partial<PlayerLimits>;
  readonly supervisors?: SupervisorRoutes;
  /** Only where a gateway runs: calls by operators and services. */
  readonly outside?: OutsideCallHandler | undefined;
  /** Only where a gateway runs: the webhooks of other services. */
  readonly webhook?: WebhookHandler | undefined;
  /** Only where a gateway runs: log-ins by other services through a browser. */
  readonly logInPages?: BrowserHandler | undefined;
  /** Proxies on other machines. They may say whom they forward, and that a request came by HTTPS. */
  readonly proxies?: BlockList | undefined;
  /** With it players may come by `wss`, too. */
  readonly certificate?: PlayersCertificate | undefined;
  /** Whoever can reach this port sees nothing that only operators need. */
  readonly isPublic?: boolean;
}

/** What is told to whoever knows the word, by path. */
export interface SupervisorRoutes {
  wordFor(path: string, query?: string): string;
  readonly answers: ReadonlyMap<string, SupervisorAnswer>;
}

/** Throws `InvalidInputError` for a query that it does not understand. */
export type SupervisorAnswer = (query: string) => Uint8Array | Promise<Uint8Array>;

/**
 * Resolves once connections are accepted; rejects with `StartError` when the port can't be opened.
 * `close` asks players to go, and resolves when the last connection is gone: within about a second.
 */
export async function openHttp(options: HttpOptions): Promise<{ readonly port: number; close(): Promise<void> }> {
  const { logger, players: listener } = options;
  const limits = { ...PLAYER_LIMITS, ...options.limits };
  const server = http.createServer(
    {
      connectionsCheckingInterval: 1_000,
      headersTimeout: HEADERS_MS_MAX,
      keepAliveTimeout: KEPT_OPEN_MS,
      requestTimeout: REQUEST_MS_MAX,
      maxHeaderSize: HEADERS_BYTES_MAX,
    },
    answerer(options, listener !== undefined),
  );
  const heard = boundSilent(server);
  server.on('request', ({ socket }) => {
    heard(socket);
    // Not for every connection by `server.timeout`: a player's link would keep its timer for ever.
    socket.setTimeout(IDLE_MS_MAX);
  });
  server.on('connect', (request) => answerAnyway(server, request));
  const front = options.certificate === undefined ? server : tlsFrontOf(server, options.certificate);
  front.maxConnections = limits.linksMax + SPARE_CONNECTIONS;
  const setting = options.isPublic === true ? '--players-port' : 'httpPort in the topology';
  const endConnections = trackConnections(front);
  const port = await listen(front, { ...options, setting });
  const players = listener && new Players({ listener, logger, limits, proxies: options.proxies });
  if (players !== undefined) {
    server.on('upgrade', (request, socket, head) => {
      heard(request.socket);
      const isPlayer = request.headers.upgrade?.toLowerCase() === 'websocket';
      if (isPlayer) players.upgrade(request, socket, head, isProxied(request, options));
      else answerAnyway(server, request);
    });
  }
  const rare = rareLogger(logger);
  front.on('error', (cause) => {
    rare.log('error', 'http-accept-failed', { cause: cause.message });
  });
  return {
    port,
    async close() {
      const ended = Promise.withResolvers<void>();
      front.close(() => ended.resolve());
      await players?.close();
      endConnections();
      await ended.promise;
    },
  };
}

/**
 * Answers who wants more of the connection than an answer: some HTTP clients offer HTTP/2 with every request.
 * Node has let go of the connection by now, so that it ends with the answer.
 */
function answerAnyway(server: Server, request: IncomingMessage): void {
  const { socket } = request;
  const response = new http.ServerResponse(request);
  response.shouldKeepAlive = false;
  response.assignSocket(socket);
  response.once('finish', () => socket.destroySoon());
  socket.once('timeout', () => socket.destroy());
  // The close that follows says it all.
  socket.on('error', () => undefined);
  server.emit('request', request, response);
}

/**
 * A handful of routes needs no framework: one that answers with Web `Response` objects would load the
 * engine's whole fetch implementation into every node, twenty megabytes for nothing.
 */
function answerer(
  { routes, logger, supervisors, outside, webhook, logInPages, proxies, isPublic = false }: HttpOptions,
  hasPlayers: boolean,
): (request: IncomingMessage, response: ServerResponse) => void {
  const rare = rareLogger(logger);
  const webhooks = webhook && new HttpWebhooks(webhook);
  return (request, response) => {
    const [path = '', query = ''] = (request.url ?? '').split('?', 2);
    if (outside !== undefined && isCallPath(path))
      return void answerCall({ request, response, logger: rare, proxies }, outside);
    if (webhooks !== undefined && isWebhookPath(path))
      return void webhooks.answer({ request, response, logger: rare, proxies }, path);
    if (hasPlayers && isGuestCookiePath(path))
      return answerGuestCookie({ request, response, logger: rare, proxies }, path);
    if (logInPages !== undefined && isLogInPath(path))
      return void answerLogIn({ request, response, logger: rare, proxies }, logInPages);
    const failed = (cause: unknown): void => {
      rare.log('error', 'http-route-failed', { path, error: cause });
      answer(request, response, refusal(500, 'internal error'));
    };
    const send = (reply: Reply | Promise<Reply>): void => {
      if (reply instanceof Promise) reply.then(send).catch(failed);
      else answer(request, response, reply);
    };
    try {
      const isRead = request.method === 'GET' || request.method === 'HEAD';
      const pages = isPublic || isForwarded(request) ? PUBLIC_PAGES : PAGES;
      const page = pages.get(path);
      const reported = supervisors?.answers.get(path);
      const isSupervisor = (): boolean =>
        supervisors !== undefined && isSameToken(request.headers.authorization, supervisors.wordFor(path, query));
      if (page !== undefined) send(isRead ? page(routes, query, isSupervisor) : READ_ONLY);
      else if (reported !== undefined)
        send(describe(reported, { request, query, word: supervisors?.wordFor(path, query) ?? '' }));
      else if (path !== PLAYERS_PATH) answer(request, response, noSuchPath(pages));
      else answer(request, response, hasPlayers ? PLAYERS_ONLY : NO_PLAYERS);
    } catch (cause) {
      failed(cause);
    }
  };
}

/** A proxy in front of a node serves players. Supervisors and Prometheus ask the node itself. Service meshes add only a protocol. */
function isForwarded({ headers }: IncomingMessage): boolean {
  return ['x-forwarded-for', 'x-real-ip', 'forwarded'].some((name) => name in headers);
}

/** Clients dial a loopback address that a gateway names only if they have dialled that gateway's own port, too. */
function isProxied(request: IncomingMessage, { isPublic }: HttpOptions): boolean {
  if (PASSED_HEADER in request.headers) return false;
  const dialled = URL.parse(`http://${request.headers.host}`);
  const isOwn =
    dialled?.port === String(request.socket.localPort) && isLoopback(dialled.hostname.replace(/^\[|\]$/g, ''));
  return isPublic === true || isForwarded(request) || !isOwn;
}

function noSuchPath(pages: typeof PAGES): Reply {
  return refusal(404, `no such path: there are ${[...pages.keys()].join(', ')}`);
}

interface Reply {
  readonly code: number;
  readonly body: string | Uint8Array;
  readonly type: string;
  readonly headers?: Readonly<Record<string, string>>;
}

type Page = (routes: HttpRoutes, query: string, isSupervisor: () => boolean) => Reply | Promise<Reply>;

const PAGES: ReadonlyMap<string, Page> = new Map<string, Page>([
  ['/healthz', (routes) => check(routes.health())],
  ['/readyz', (routes) => check(routes.ready())],
  ['/v1/status', (routes, _query, isSupervisor) => json(200, routes.status(isSupervisor()))],
  ['/v1/audit', async (routes, query) => json(200, await routes.audit(query === 'fresh'))],
  ['/v1/calls', (routes) => described(routes.calls?.())],
  ['/v1/targets', (routes) => json(200, routes.targets?.() ?? [])],
  ['/metrics', (routes) => ({ code: 200, body: routes.metrics(), type: EXPOSITION_TYPE })],
]);
/** All that players, load balancers and makers of clients need. */
const PUBLIC_PAGES: typeof PAGES = new Map(
  [...PAGES].filter(([path]) => ['/healthz', '/readyz', '/v1/calls'].includes(path)),
);
const READ_ONLY: Reply = refusal(405, 'only GET and HEAD', { Allow: 'GET, HEAD' });
const NO_PLAYERS: Reply = refusal(404, 'players connect to region nodes, and this is none');
const PLAYERS_ONLY: Reply = refusal(426, 'players connect here by WebSocket', { Upgrade: 'websocket' });

/** Its path is not among those that strangers are told of. */
async function describe(
  reported: SupervisorAnswer,
  { request, query, word }: { readonly request: IncomingMessage; readonly query: string; readonly word: string },
): Promise<Reply> {
  const { authorization } = request.headers;
  if (!isSameToken(authorization, word))
    return refusal(401, "only the world's supervisor is told this", challengeFor(authorization));
  try {
    return { code: 200, body: await reported(query), type: 'application/octet-stream' };
  } catch (cause) {
    if (!(cause instanceof InvalidInputError)) throw cause;
    return refusal(400, cause.message);
  }
}

function described(calls: string | undefined): Reply {
  if (calls === undefined) return refusal(404, 'this node describes no calls: ask a region node');
  // It begins with its version. A copy may be kept as long as this node says that it's the latest.
  const [, version] = /^\{"format":\d+,"version":"(\w+)"/.exec(calls) ?? [];
  const headers = version === undefined ? {} : { ETag: `"${version}"`, 'Cache-Control': 'no-cache' };
  return { code: 200, body: calls, type: 'application/json', headers };
}

function check(ok: boolean): Reply {
  return json(ok ? 200 : 503, { ok });
}

function refusal(code: number, error: string, headers: Reply['headers'] = {}): Reply {
  return { ...json(code, { error }), headers };
}

function json(code: number, body: unknown): Reply {
  return { code, body: JSON.stringify(body), type: 'application/json' };
}

function answer(request: IncomingMessage, response: ServerResponse, reply: Reply): void {
  const { code, body, type, headers } = reply;
  const tag = headers?.['ETag'];
  if (tag !== undefined && request.headers['if-none-match']?.includes(tag) === true) {
    response.writeHead(304, headers).end();
    return;
  }
  response.writeHead(code, {
    'Content-Type': type,
    'Content-Length': Buffer.byteLength(body),
    'Cache-Control': 'no-store',
    ...headers,
  });
  response.end(request.method === 'HEAD' ? undefined : body);
}

/**
 * Keeps the connections that have said nothing from crowding out the others: a newcomer takes the
 * place of the oldest, and whoever asks at once is through long before its turn. Tell the function
 * it returns who has spoken.
 */
function boundSilent(server: Server): (socket: Socket) => void {
  const silent = new Set<Socket>();
  // One function for all connections: most of them stay for long.
  const closed = function (this: Socket): void {
    silent.delete(this);
  };
  server.on('connection', (socket: Socket) => {
    silent.add(socket);
    socket.on('close', closed);
    for (const oldest of silent) {
      if (silent.size <= SILENT_MAX) break;
      silent.delete(oldest);
      oldest.destroy();
    }
  });
  return (socket) => silent.delete(socket);
}
