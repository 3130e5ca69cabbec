// Answers calls from outside the game over HTTP, each with one JSON outcome.
//
// `http.ts` passes the requests in. The status code reflects the outcome, so an HTTP client's retries are enough. With
// 503 the call hasn't run, and with 504 it may have. Both are safe to repeat with the same `Idempotency-Key`.
import { randomUUID } from 'node:crypto';
import type { IncomingMessage, ServerResponse } from 'node:http';
import { BlockList, isIP, type Socket } from 'node:net';
import { isLoopback } from '../../../base/host.ts';
import { textWithin } from '../../../base/reached-limits.ts';
import { shortened } from '../../../base/shortened.ts';
import type { Logger } from '../../../runtime/ports.ts';
import { bearerIn, challengeFor } from './bearer.ts';
import { StartError } from '../start-error.ts';
import {
  ARGS_BYTES_MAX,
  CALL_PATH,
  CALLS_PATH,
  ID_HEADER,
  ID_LENGTH_MAX,
  isCallerKey,
  type OutsideCall,
  type StaffAnswer,
  statusOfRefusal,
} from '../../../wire/staff/outside-call.ts';
import { parseWhole } from '../../../base/typed-amounts.ts';

const DAY_MS = 86_400_000;
/** Of a reason, and of a name. */
const SAID_MAX = 400;
const BY_MAX = 64;
/** A refusal by the call's own rule. */
const REJECTED = 409;
/** Of a body besides its arguments. */
const AROUND_ARGS_MAX = 4_096;
const IPV4_IN_IPV6 = /^::ffff:(?=\d+\.)/i;

/** Never rejects but for a fault of ours. */
export type OutsideCallHandler = (call: OutsideCall) => Promise<StaffAnswer>;

export interface HttpExchange {
  readonly request: IncomingMessage;
  readonly response: ServerResponse;
  readonly logger: Logger;
  readonly proxies?: BlockList | undefined;
}

export function isCallPath(path: string): boolean {
  return path.startsWith(CALLS_PATH) || path.startsWith(CALL_PATH);
}

export async function answerCall(requested: HttpExchange, ask: OutsideCallHandler): Promise<void> {
  const { request, response, logger } = requested;
  const [path = ''] = (request.url ?? '').split('?', 1);
  if (request.method !== 'POST')
    return notify(response, 405, { error: 'POST a call, with its arguments as JSON' }, { Allow: 'POST' });
  try {
    const read = path.startsWith(CALLS_PATH)
      ? await readCall(requested, path.slice(CALLS_PATH.length))
      : await readServiceCall(request, path.slice(CALL_PATH.length));
    // What is left of the body is not read.
    if ('error' in read)
      return notify(response, read.code, { error: read.error }, request.complete ? {} : { Connection: 'close' });
    const outcome = await ask(read);
    const body = path.startsWith(CALLS_PATH) ? withHelp(outcome) : outcome;
    notify(response, statusOf(outcome), body, headersFor(outcome, request));
  } catch (cause) {
    // The caller has gone.
    if (request.destroyed && !request.complete) return;
    logger.log('error', 'http-route-failed', { path, error: cause });
    notify(response, 500, { error: 'internal error: look into the log of this node' });
  }
}

interface Unreadable {
  readonly code: number;
  readonly error: string;
}

/** `{"args":{"player":12,"gold":50},"why":"order 9931"}`, by HTTPS. */
async function readCall({ request, proxies }: HttpExchange, call: string): Promise<OutsideCall | Unreadable> {
  const id = idOf(request);
  if (id === null) return WRONG_ID;
  if (!isPrivate(request, proxies)) {
    return {
      code: 403,
      error:
        'this key came without encryption, so others may have read it: revoke it with `bluemarble access keys revoke`, and call by https. If a proxy ends TLS, name it with --trust-proxy',
    };
  }
  const body = await jsonOf(request, ARGS_BYTES_MAX + AROUND_ARGS_MAX);
  if (body === undefined)
    return { code: 400, error: `the body must be JSON of ${ARGS_BYTES_MAX} bytes at most, such as ${EXAMPLE}` };
  const said = sayingOf(body.value);
  if (said === undefined)
    return { code: 400, error: `the body has args, why and region, and nothing else, such as ${EXAMPLE}` };
  return { call, key: keyIn(request), id, ...said };
}

/** `undefined` for a body with something else in it. `preview`, `confirms` and `as` are for people with a key of their own. */
function sayingOf(body: unknown): Omit<OutsideCall, 'call' | 'key' | 'id'> | undefined {
  if (typeof body !== 'object' || Array.isArray(body)) return undefined;
  const {
    args = null,
    why,
    region,
    preview = false,
    confirms,
    as,
    ...others
  } = (body ?? {}) as Readonly<Record<string, unknown>>;
  const isFitting =
    [why, region].every(isTextOrNone) && typeof preview === 'boolean' && [confirms, as].every(isNumberOrNone);
  if (!isFitting || Object.keys(others).length > 0) return undefined;
  const texts = Object.entries({ why, region }).flatMap(([name, text]) =>
    text === undefined ? [] : [[name, cut(text)]],
  );
  const numbers = Object.entries({ confirms, as }).filter(([, number]) => number !== undefined);
  return { args, ...Object.fromEntries([...texts, ...numbers]), ...(preview ? { isPreview: true } : {}) };
}

const EXAMPLE = '{"args":{"player":12,"gold":50},"why":"order 9931"}';
const WRONG_ID: Unreadable = {
  code: 400,
  error: `the header Idempotency-Key must have 1 to ${ID_LENGTH_MAX} characters`,
};

const isPositive = (text: string): boolean => (parseWhole(text) ?? 0) > 0;
/** Any other word is refused, because a misspelled `preview` would make the real call. */
const QUERY_WORDS: ReadonlyMap<string, (text: string) => boolean> = new Map([
  ['why', () => true],
  ['region', () => true],
  ['by', () => true],
  ['preview', (text: string) => ['', '1', 'true'].includes(text)],
  ['confirms', isPositive],
  ['as', isPositive],
]);
const QUERY_HELP = 'It takes why, region, by, preview=1, and a number in confirms or as';

/** Reads a call with a service key, or an operator's. Its body has only the arguments, and its query has the rest. */
async function readServiceCall(request: IncomingMessage, call: string): Promise<OutsideCall | Unreadable> {
  const id = idOf(request);
  if (id === null) return WRONG_ID;
  const key = keyIn(request);
  if (isCallerKey(key)) return { code: 403, error: `this key is for POST ${CALLS_PATH}${call}` };
  const args = await jsonOf(request, ARGS_BYTES_MAX);
  if (args === undefined) return { code: 400, error: `the body must be JSON of ${ARGS_BYTES_MAX} bytes at most` };
  const query = (request.url ?? '').replace(/^[^?]*/, '');
  const words = new URLSearchParams(query);
  const wrong = [...words].find(([name, text]) => QUERY_WORDS.get(name)?.(text) !== true);
  if (wrong !== undefined) return { code: 400, error: `the query can't have "${cut(wrong.join('='))}". ${QUERY_HELP}` };
  return { call, args: args.value, key, id: id ?? randomUUID(), ...saidIn(words) };
}

/** `null` for one that is none. */
function idOf({ headers }: IncomingMessage): string | undefined | null {
  const id = headers[ID_HEADER];
  if (id === undefined) return undefined;
  return typeof id === 'string' && id.length > 0 && id.length <= ID_LENGTH_MAX ? id : null;
}

function keyIn({ headers }: IncomingMessage): string {
  return bearerIn(headers.authorization) ?? '';
}

/** Out of addresses and networks: `10.0.0.5`, `10.1.0.0/16`. Throws `StartError` for what is neither. */
export function proxiesAt(addresses: readonly string[]): BlockList {
  const proxies = new BlockList();
  for (const each of addresses) {
    const [address = '', bits] = each.split('/');
    const family = isIP(address) === 6 ? 'ipv6' : 'ipv4';
    const most = family === 'ipv6' ? 128 : 32;
    if (isIP(address) === 0 || (bits !== undefined && !(/^\d{1,3}$/.test(bits) && Number(bits) <= most))) {
      throw new StartError(`"${each}" is no address of a proxy: write it as 10.0.0.5, or a network as 10.1.0.0/16.`);
    }
    proxies.addSubnet(address, Number(bits ?? most), family);
  }
  return proxies;
}

export interface RequestOrigin {
  readonly socket: Pick<Socket, 'remoteAddress' | 'localAddress'>;
  readonly headers: IncomingMessage['headers'];
}

/**
 * Whether nobody on the way could read the request: it came by TLS, or from this machine. A proxy in front says how it was asked
 * itself, and is believed where the operator has named it.
 */
export function isPrivate({ socket, headers }: RequestOrigin, proxies: BlockList | undefined): boolean {
  if ('encrypted' in socket) return true;
  const from = (socket.remoteAddress ?? '').replace(IPV4_IN_IPV6, '');
  const isHere = isLoopback(from) || socket.remoteAddress === socket.localAddress;
  const forwarded = headers['x-forwarded-proto'];
  if (forwarded === undefined) return isHere;
  const isProxy = isHere || proxies?.check(from, from.includes(':') ? 'ipv6' : 'ipv4') === true;
  return (
    isProxy &&
    String(forwarded)
      .split(',')
      .every((each) => each.trim() === 'https')
  );
}

function isTextOrNone(value: unknown): value is string | undefined {
  return value === undefined || typeof value === 'string';
}

function isNumberOrNone(value: unknown): boolean {
  return value === undefined || (Number.isSafeInteger(value) && Number(value) > 0);
}

function cut(value: unknown): string {
  return shortened(String(value), SAID_MAX);
}

/** What a call says besides its arguments. */
function saidIn(query: URLSearchParams): Pick<OutsideCall, 'region' | 'why' | 'by' | 'isPreview' | 'confirms' | 'as'> {
  const said = (name: string): string | undefined => (query.has(name) ? cut(query.get(name)) : undefined);
  const numberIn = (name: string): number | undefined => parseWhole(query.get(name) ?? '');
  const [confirms, as, by] = [numberIn('confirms'), numberIn('as'), said('by')];
  return {
    ...{
      region: said('region'),
      why: said('why'),
      by: by && textWithin(by, BY_MAX, 'staff-name'),
      isPreview: query.has('preview'),
    },
    ...(confirms === undefined ? {} : { confirms }),
    ...(as === undefined ? {} : { as }),
  };
}

/** Returns `undefined` for a longer body. */
export async function bodyOf(request: IncomingMessage, bytesMax: number): Promise<Buffer | undefined> {
  const parts: Buffer[] = [];
  let bytes = 0;
  for await (const part of request as AsyncIterable<Buffer>) {
    bytes += part.length;
    if (bytes > bytesMax) return undefined;
    parts.push(part);
  }
  return Buffer.concat(parts);
}

/** In a box, since `null` is a value; `undefined` for too much, or for no JSON. */
async function jsonOf(request: IncomingMessage, bytesMax: number): Promise<{ readonly value: unknown } | undefined> {
  const text = (await bodyOf(request, bytesMax))?.toString('utf8');
  if (text === undefined) return undefined;
  try {
    return { value: text === '' ? null : (JSON.parse(text) as unknown) };
  } catch (cause) {
    if (cause instanceof SyntaxError) return undefined;
    throw cause;
  }
}

function statusOf(outcome: StaffAnswer): number {
  switch (outcome.kind) {
    case 'waiting':
      return 202;
    case 'done':
      return 200;
    case 'rejected':
      return Object.hasOwn(statusOfRefusal, outcome.reason)
        ? statusOfRefusal[outcome.reason as keyof typeof statusOfRefusal]
        : REJECTED;
    case 'unavailable':
      return 503;
    case 'uncertain':
      return 504;
  }
}

function headersFor(outcome: StaffAnswer, { headers }: IncomingMessage): Readonly<Record<string, string>> {
  if (outcome.kind === 'unavailable') return retryAfter(outcome.retryAfterMs);
  if (outcome.kind === 'uncertain' && !outcome.mayBeLost) return retryAfter(0);
  if (outcome.kind !== 'rejected') return {};
  if (outcome.reason === 'wrong-key') return challengeFor(headers.authorization);
  // Daily limits begin again at midnight UTC.
  return outcome.reason === 'over-limit' ? retryAfter(DAY_MS - (Date.now() % DAY_MS)) : {};
}

function retryAfter(ms: number): Readonly<Record<string, string>> {
  return { 'Retry-After': String(Math.max(1, Math.ceil(ms / 1_000))) };
}

/** The outcome with what its caller does next. */
function withHelp(outcome: StaffAnswer): object {
  const help = helpFor(outcome);
  return help === undefined ? outcome : { ...outcome, help };
}

function helpFor(outcome: StaffAnswer): string | undefined {
  switch (outcome.kind) {
    case 'done':
      return undefined;
    case 'waiting':
      return `Nothing is done until another person runs \`bluemarble access confirm ${outcome.staffCall}\`. Repeat this request later to learn the outcome.`;
    case 'rejected':
      if (outcome.reason === 'key-reused')
        return 'This Idempotency-Key was used for other arguments. Nothing was done now. Give each order a key of its own.';
      if (outcome.reason === 'over-limit') {
        return 'Nothing was done. Repeat the request with the same Idempotency-Key after midnight UTC. If it alone exceeds the daily limit, it needs a key with a higher --gold-a-day or --items-a-day.';
      }
      if (outcome.staffCall !== undefined)
        return 'Nothing was done. A repeat with this Idempotency-Key gets the same answer, so use a new one to try again.';
      if (outcome.reason === 'wrong-key')
        return 'Nothing was done now. Get a key that works, and repeat the request with the same Idempotency-Key.';
      return 'Nothing was done. Correct the request, and send it with the same Idempotency-Key.';
    case 'unavailable':
      return 'This request changed nothing, but an earlier try may have. Repeat the request with the same Idempotency-Key.';
    case 'uncertain':
      if (outcome.mayBeLost)
        return "It was done, but a restore or an accepted loss may have undone it. Repeats get this same answer. Have staff check the player's data. If the change is missing, send it with a new Idempotency-Key.";
      return 'It may have been done. Repeat the request with the same Idempotency-Key to learn the outcome: it is done once at most.';
  }
}

export function notify(
  response: ServerResponse,
  code: number,
  body: object,
  headers: Readonly<Record<string, string>> = {},
): void {
  const text = JSON.stringify(body);
  const length = Buffer.byteLength(text);
  response.writeHead(code, {
    'Content-Type': 'application/json',
    'Content-Length': length,
    'Cache-Control': 'no-store',
    ...headers,
  });
  response.end(text);
}
