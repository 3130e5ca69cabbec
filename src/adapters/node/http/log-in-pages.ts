// Serves the pages that a browser visits while its player logs in with another service.
//
// `http.ts` passes the requests in, and `services/log-ins/browser-log-ins.ts` decides. These URLs contain secrets, so
// they are never logged, cached or sent as a referrer.
import type { ServerResponse } from 'node:http';
import {
  type BrowserAnswer,
  type BrowserRequest,
  isOnThisMachine,
  LOG_IN_PATH,
} from '../../../wire/accounts/log-ins.ts';
import { isPrivate, type HttpExchange } from './http-calls.ts';

const PATH = /^([a-z0-9-]+)(\/back)?$/;
/** A name or an address with its port, and nothing else that could lead a browser elsewhere. */
const HOST = /^(?:[\w.-]+|\[[0-9a-f:]+\])(?::\d+)?$/i;

/** Never rejects but for a fault of ours. */
export type BrowserHandler = (request: BrowserRequest) => Promise<BrowserAnswer>;

export function isLogInPath(path: string): boolean {
  return path.startsWith(LOG_IN_PATH);
}

export async function answerLogIn(requested: HttpExchange, ask: BrowserHandler): Promise<void> {
  const { request, response, logger } = requested;
  const [path = '', query = ''] = (request.url ?? '').split('?', 2);
  const [, service, back] = PATH.exec(path.slice(LOG_IN_PATH.length)) ?? [];
  // A question for the head alone would use the log-in up.
  if (request.method !== 'GET') return show(response, 405, 'Only GET.');
  if (service === undefined) return show(response, 404, `No such page: a log-in begins at ${LOG_IN_PATH}SERVICE.`);
  try {
    const answer = await ask({ service, isBack: back !== undefined, query, origin: originOf(requested) });
    if (answer.kind === 'refused') return show(response, answer.status, answer.text);
    response.writeHead(302, { ...HEADERS, Location: answer.address }).end();
  } catch (cause) {
    logger.log('error', 'log-in-broke', { service, cause });
    show(response, 500, 'This gateway failed. Go back to the game and begin again.');
  }
}

const HEADERS = { 'Cache-Control': 'no-store', 'Referrer-Policy': 'no-referrer', 'X-Content-Type-Options': 'nosniff' };
const HEADERS_OF_STATUS: Readonly<Record<number, Readonly<Record<string, string>>>> = {
  405: { Allow: 'GET' },
  503: { 'Retry-After': '2' },
};

/** As plain text: nothing in it can become a part of a page. */
function show(response: ServerResponse, status: number, text: string): void {
  response
    .writeHead(status, { ...HEADERS, ...HEADERS_OF_STATUS[status], 'Content-Type': 'text/plain; charset=utf-8' })
    .end(`${text}\n`);
}

/** How the browser reaches this server; `undefined` where others could read along, or a proxy in front keeps it to itself. */
export function originOf({ request, proxies }: HttpExchange): string | undefined {
  const { socket, headers } = request;
  const { host = '' } = headers;
  if (!HOST.test(host) || !isPrivate(request, proxies)) return undefined;
  if ('encrypted' in socket || headers['x-forwarded-proto'] !== undefined) return `https://${host}`;
  return isOnThisMachine(`http://${host}`) ? `http://${host}` : undefined;
}
