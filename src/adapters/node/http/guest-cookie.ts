// Puts a page's copy of its guest's key into a cookie, and reads it back. The gateway stores nothing.
//
// `http.ts` passes the requests in. Safari deletes what a script has stored after seven days without a visit, but keeps
// the cookies that the page's own host has set.
// 1. Only a page of this host can set or read the cookie. Each port has its own, as with `localStorage`.
// 2. The cookie logs nobody in, and travels only with these two requests.
import type { IncomingMessage } from 'node:http';
import { GUEST_TEXT_BYTES_MAX, KEEP_GUEST_PATH, RECALL_GUEST_PATH } from '../../../wire/accounts/guest-cookie.ts';
import type { HttpExchange } from './http-calls.ts';
import { originOf } from './log-in-pages.ts';

/** Browsers keep no cookie for longer. Each log-in renews it. */
const KEPT_S: number = 400 * 86_400;

export function isGuestCookiePath(path: string): boolean {
  return path === KEEP_GUEST_PATH || path === RECALL_GUEST_PATH;
}

export function answerGuestCookie(exchange: HttpExchange, path: string): void {
  const { request, response } = exchange;
  const page = ownPageOf(exchange);
  response.setHeader('Cache-Control', 'no-store');
  if (request.method !== 'POST') return void response.writeHead(405, { Allow: 'POST' }).end();
  if (page === undefined) return void response.writeHead(403).end();
  response.setHeader('Access-Control-Allow-Origin', page.origin);
  response.setHeader('Access-Control-Allow-Credentials', 'true');
  const name = `bluemarble-guest${page.port}`;
  if (path === RECALL_GUEST_PATH) {
    const headers = { 'Content-Type': 'text/plain; charset=utf-8', 'X-Content-Type-Options': 'nosniff' };
    return void response.writeHead(200, headers).end(Buffer.from(cookieIn(request, name), 'base64url'));
  }
  // Node reads no more than the stated length.
  if (!(Number(request.headers['content-length']) <= GUEST_TEXT_BYTES_MAX))
    return void response.writeHead(413, { Connection: 'close' }).end();
  const pieces: Buffer[] = [];
  request.on('data', (piece: Buffer) => pieces.push(piece));
  request.on('end', () => {
    const value = Buffer.concat(pieces).toString('base64url');
    // Without `Path`, a browser takes the request's folder, also behind a proxy's prefix.
    const cookie = `${name}=${value}; Max-Age=${value === '' ? 0 : KEPT_S}; HttpOnly; SameSite=Strict`;
    response.writeHead(204, { 'Set-Cookie': page.protocol === 'https:' ? `${cookie}; Secure` : cookie }).end();
  });
}

/** Returns the origin of the page that asks, if it has this request's host name and protocol. */
function ownPageOf(exchange: HttpExchange): URL | undefined {
  const [page, own] = [URL.parse(exchange.request.headers.origin ?? ''), URL.parse(originOf(exchange) ?? '')];
  return page !== null && page.hostname === own?.hostname && page.protocol === own.protocol ? page : undefined;
}

function cookieIn({ headers: { cookie = '' } }: IncomingMessage, name: string): string {
  const found = cookie.split(/; */).find((each) => each.startsWith(`${name}=`));
  return found?.slice(name.length + 1) ?? '';
}
