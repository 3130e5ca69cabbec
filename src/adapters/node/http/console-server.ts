// The console's HTTP server. It serves the page's files, keeps the session's cookie, and passes questions on.
//
// `host/console` opens it, and decides who is signed in.
// 1. A request must name the console's own host, so no other name can be pointed at it.
// 2. A `POST` must name the console's own origin, and be JSON. Other pages can do neither.
// 3. The answers forbid the browser to load anything from elsewhere, or to turn text into markup.
import type { IncomingMessage } from 'node:http';
import type { BlockList, Socket } from 'node:net';
import { fileURLToPath } from 'node:url';
import {
  ASK_PATH,
  consoleRefusal,
  PROVIDER_BACK_PATH,
  PROVIDER_PATH,
  type ProviderFailure,
  QUESTION_BYTES_MAX,
  type Refused,
  SESSION_PATH,
  type SessionAnswer,
  SIGN_IN_PATH,
  SIGN_OUT_PATH,
  type SignedIn,
  type SignedOut,
  statusOfConsoleRefusal,
} from '../../../wire/console/session.ts';
import { isObject } from '../../../wire/json-checks.ts';
import { parseJson } from '../../../base/typed-amounts.ts';
import { type PlayersCertificate, tlsFrontOf } from '../keys/players-certificate.ts';
import { trackConnections } from '../open-connections.ts';
import { AddressShares } from './address-shares.ts';
import { ConsoleCookie } from './console-cookie.ts';
import { isPrivate } from './http-calls.ts';
import { http, listen } from './listen.ts';
import { bodyOf, type BuiltPage, fileReply, json, policyOf, readPage, type Reply, send } from './page-replies.ts';
import { isFromHere, listenSomewhere } from './page-server.ts';
import { playerAddress } from './player-address.ts';

/** The build leaves the page here, in a clone and in the package alike. */
const FOLDER: string = fileURLToPath(new URL('../../../../dist/console/', import.meta.url));
const LOOPBACK = '127.0.0.1';
export const CONNECTIONS_MAX = 1_024;
/** A browser opens six, and an office shares one address. The share only applies once half of all are taken. */
export const ADDRESS_CONNECTIONS_MAX = 64;
const REQUEST_MS_MAX = 10_000;
const SIGN_IN_BYTES_MAX = 1_024;
const OTHER_ORIGIN = consoleRefusal(
  'other-origin',
  "This request isn't from the console. Open the console by its own address.",
);
const UNENCRYPTED = consoleRefusal(
  'not-allowed',
  'This request came without encryption. If a proxy ends TLS, name it with --trust-proxy.',
);
const TOO_MANY = consoleRefusal('too-fast', 'Your address has too many open requests. Try again in a moment.');
const NOT_FOUND = consoleRefusal('not-found', 'The console has no such address.');

export interface SignIn {
  /** Goes into the cookie, and nowhere else. */
  readonly token: string;
  readonly answer: SignedIn;
}

export interface ProviderVisit {
  readonly page: string;
  /** Goes into a cookie, which the browser brings back. */
  readonly pending: string;
}

/** `token` is empty without a cookie. `from` is the client's address. */
export interface ConsoleService {
  session(token: string): Promise<SessionAnswer>;
  signIn(key: string, from: string): Promise<SignIn | Refused>;
  /** Returns `undefined` if the studio has no provider. */
  toProvider(origin: string): Promise<ProviderVisit | ProviderFailure | undefined>;
  fromProvider(address: URL, pending: string, from: string): Promise<SignIn | ProviderFailure>;
  signOut(token: string): SignedOut;
  ask(token: string, question: unknown): Promise<object>;
}

export interface ConsoleServerOptions {
  /** What staff open, such as `https://staff.example.com`. Without it, any loopback name and any free port will do. */
  readonly origin?: string | undefined;
  /** Loopback, unless it's given. */
  readonly host?: string | undefined;
  readonly port: number;
  readonly proxies?: BlockList | undefined;
  /** With it, the server also speaks TLS itself. */
  readonly certificate?: PlayersCertificate | undefined;
  readonly service: ConsoleService;
  /** Tests bring their own. */
  readonly page?: BuiltPage;
  /** Reports a fault of ours. */
  failed(cause: unknown): void;
}

export interface ConsoleServer {
  /** Ends with a slash. */
  readonly address: string;
  close(): Promise<void>;
}

interface Site extends Omit<ConsoleServerOptions, 'page'> {
  readonly page: BuiltPage | undefined;
}

/** Throws `StartError` if it can't listen. */
export async function openConsoleServer(options: ConsoleServerOptions): Promise<ConsoleServer> {
  const { origin, host = LOOPBACK } = options;
  const site = { ...options, page: options.page ?? readPage(FOLDER) };
  const always = origin?.startsWith('https:') === true ? { 'Strict-Transport-Security': 'max-age=31536000' } : {};
  const limits = { requestTimeout: REQUEST_MS_MAX, headersTimeout: REQUEST_MS_MAX, connectionsCheckingInterval: 5_000 };
  const connections = new AddressShares(CONNECTIONS_MAX, ADDRESS_CONNECTIONS_MAX);
  // Behind a proxy, only a request names its address. Each open one holds a connection of that proxy.
  const requests = new AddressShares(CONNECTIONS_MAX, ADDRESS_CONNECTIONS_MAX);
  const server = http.createServer(limits, (request, response) => {
    const isAdmitted = requests.admit(playerAddress(request, options.proxies), response);
    (isAdmitted ? answer(request, site) : Promise.resolve(answerWith(TOO_MANY, { Connection: 'close' })))
      .catch((cause: unknown) => {
        if (request.complete) options.failed(cause);
        return json(500, { error: "the console has failed: see the world's output" });
      })
      .then((reply) => send(request, response, { ...reply, headers: { ...reply.headers, ...always } }))
      // The client has disconnected, so it can't get an error reply.
      .catch(() => response.destroy());
  });
  const front = options.certificate === undefined ? server : tlsFrontOf(server, options.certificate);
  front.maxConnections = CONNECTIONS_MAX;
  front.on('connection', (socket: Socket) => {
    if (!connections.admit(playerAddress({ socket, headers: {} }, options.proxies), socket)) socket.destroy();
  });
  const endConnections = trackConnections(front);
  const port =
    origin === undefined
      ? await listenSomewhere(front, options.port)
      : await listen(front, { host, port: options.port, setting: 'port with --console-listen' });
  front.on('error', options.failed);
  return {
    address: `${origin ?? `http://${LOOPBACK}:${port}`}/`,
    async close() {
      const ended = new Promise((resolve) => front.close(resolve));
      endConnections();
      await ended;
    },
  };
}

async function answer(request: IncomingMessage, site: Site): Promise<Reply> {
  const origin = originOf(request, site);
  if (origin === undefined) return answerWith(OTHER_ORIGIN);
  if (!isPrivate(request, site.proxies)) return answerWith(UNENCRYPTED);
  const [path = '/', query = ''] = (request.url ?? '/').split('?', 2);
  const cookie = new ConsoleCookie('session', origin);
  if (request.method === 'POST') {
    const isJson = /^application\/json\b/i.test(request.headers['content-type'] ?? '');
    return request.headers.origin === origin && isJson ? post(request, path, cookie, site) : answerWith(OTHER_ORIGIN);
  }
  if (request.method !== 'GET' && request.method !== 'HEAD') return answerWith(NOT_FOUND);
  if (path === SESSION_PATH) return answerWith(await site.service.session(cookie.valueIn(request)));
  if (path === PROVIDER_PATH) return toProvider(origin, site);
  if (path === PROVIDER_BACK_PATH) return fromProvider(request, origin, site);
  if (site.page === undefined)
    return json(503, { error: 'the console is not built: `npm start` builds it in a clone' });
  return fileReply(site.page, { path, query, policy: policyOf([]) }) ?? answerWith(NOT_FOUND);
}

/** Returns the console's origin, or `undefined` if the request names another host or comes from another page. */
function originOf(request: IncomingMessage, { origin }: Site): string | undefined {
  const { host = '', origin: from = origin } = request.headers;
  if (origin === undefined) return isFromHere(request) ? `http://${host}` : undefined;
  const named = URL.parse(`${new URL(origin).protocol}//${host}`)?.origin;
  return named === origin && from === origin ? origin : undefined;
}

async function post(request: IncomingMessage, path: string, cookie: ConsoleCookie, site: Site): Promise<Reply> {
  const { service, proxies } = site;
  const bytesMax = path === ASK_PATH ? QUESTION_BYTES_MAX : SIGN_IN_BYTES_MAX;
  const text = await bodyOf(request, bytesMax);
  if (text === undefined)
    return answerWith(consoleRefusal('too-large', `A request has at most ${bytesMax} bytes.`), { Connection: 'close' });
  const body = parseJson(text);
  if (!isObject(body)) return answerWith(consoleRefusal('bad-question', 'A request is a JSON object.'));
  const token = cookie.valueIn(request);
  if (path === ASK_PATH) return answerWith(await service.ask(token, body));
  if (path === SIGN_OUT_PATH) return answerWith(service.signOut(token), { 'Set-Cookie': cookie.removal });
  if (path !== SIGN_IN_PATH) return answerWith(NOT_FOUND);
  const { key } = body;
  const signIn = await service.signIn(typeof key === 'string' ? key : '', playerAddress(request, proxies) ?? '');
  if (!('token' in signIn)) return answerWith(signIn);
  service.signOut(token);
  return answerWith(signIn.answer, { 'Set-Cookie': cookie.setting(signIn.token) });
}

async function toProvider(origin: string, { service }: Site): Promise<Reply> {
  const visit = await service.toProvider(origin);
  if (visit === undefined) return answerWith(NOT_FOUND);
  if (typeof visit === 'string') return redirect(`/?failed=${visit}`, []);
  return redirect(visit.page, [new ConsoleCookie('sign-in', origin).setting(visit.pending)]);
}

async function fromProvider(request: IncomingMessage, origin: string, { service, proxies }: Site): Promise<Reply> {
  const [pending, session] = [new ConsoleCookie('sign-in', origin), new ConsoleCookie('session', origin)];
  const address = new URL(request.url ?? '', origin);
  const signIn = await service.fromProvider(address, pending.valueIn(request), playerAddress(request, proxies) ?? '');
  if (typeof signIn === 'string') return redirect(`/?failed=${signIn}`, [pending.removal]);
  return redirect('/', [pending.removal, session.setting(signIn.token)]);
}

function redirect(location: string, cookies: string[]): Reply {
  return { code: 303, type: 'text/plain', body: '', headers: { Location: location, 'Set-Cookie': cookies } };
}

function answerWith(value: object, headers: Reply['headers'] = {}): Reply {
  return { ...json(isRefused(value) ? statusOfConsoleRefusal[value.reason] : 200, value), headers };
}

function isRefused(value: object): value is Refused {
  return 'kind' in value && value.kind === 'refused';
}
