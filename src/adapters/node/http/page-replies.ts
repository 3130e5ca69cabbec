// Reads a built page, and makes the replies that the dashboard and the console have in common.
//
// `page-server.ts` and `console-server.ts` use it. Both pages have one document, one script and one style sheet.
import { createHash } from 'node:crypto';
import { existsSync, readFileSync } from 'node:fs';
import type { IncomingMessage, ServerResponse } from 'node:http';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { gzip } from 'node:zlib';

const BUILD_LENGTH = 12;
const INDEX = '/index.html';
const TYPES: Readonly<Record<string, string>> = {
  [INDEX]: 'text/html; charset=utf-8',
  '/main.js': 'text/javascript; charset=utf-8',
  '/style.css': 'text/css; charset=utf-8',
};

/** A shorter reply fits into one packet as it is. */
const COMPRESSED_FROM_BYTES = 1_024;

const compress = promisify(gzip);
/** Strangers may ask for a page's files, so each is compressed only once. */
const compressedFiles = new WeakMap<Uint8Array, Promise<Uint8Array>>();

export interface Reply {
  readonly code: number;
  readonly type: string;
  readonly body: string | Uint8Array;
  readonly headers?: Readonly<Record<string, string | string[]>>;
}

/** A page as it was built; it stays the same while the world runs, whatever is built meanwhile. */
export interface BuiltPage {
  /** Another page has another one. */
  readonly build: string;
  /** By path. */
  readonly files: ReadonlyMap<string, Uint8Array>;
}

/** `undefined` where none was built. */
export function readPage(folder: string): BuiltPage | undefined {
  const paths = Object.keys(TYPES);
  if (!paths.every((path) => existsSync(join(folder, path)))) return undefined;
  const files = new Map(paths.map((path) => [path, readFileSync(join(folder, path))]));
  const hash = createHash('sha256');
  for (const bytes of files.values()) hash.update(bytes);
  return { build: hash.digest('hex').slice(0, BUILD_LENGTH), files };
}

/** Returns `undefined` if the page has no such file. */
export function fileReply(
  page: BuiltPage,
  { path, query, policy }: Readonly<Record<'path' | 'query' | 'policy', string>>,
): Reply | undefined {
  const name = path === '/' ? INDEX : path;
  const body = page.files.get(name);
  if (body === undefined) return undefined;
  const type = TYPES[name] ?? '';
  if (name !== INDEX) return { code: 200, type, body, headers: cachingOf(page, query) };
  const headers = { 'Cache-Control': 'no-cache', 'Content-Security-Policy': policy };
  return { code: 200, type, body: Buffer.from(body).toString('utf8').replaceAll('{build}', page.build), headers };
}

/** A browser that asks for this very build may keep it for ever. */
export function cachingOf({ build }: BuiltPage, query: string): Readonly<Record<string, string>> {
  return { 'Cache-Control': query === build ? 'public, max-age=31536000, immutable' : 'no-cache' };
}

/** Returns a content policy that lets the page connect to itself and to `links`. */
export function policyOf(links: readonly string[]): string {
  return [
    "default-src 'none'",
    "script-src 'self'",
    "style-src 'self'",
    "img-src 'self' data:",
    ["connect-src 'self'", ...links].join(' '),
    "base-uri 'none'",
    "form-action 'none'",
    "frame-ancestors 'none'",
    "require-trusted-types-for 'script'",
  ].join('; ');
}

/** `undefined` where it is too long: the rest is not read, and the connection ends with the answer. */
export function bodyOf(request: IncomingMessage, bytesMax: number): Promise<string | undefined> {
  const { promise, resolve, reject } = Promise.withResolvers<string | undefined>();
  const chunks: Buffer[] = [];
  let length = 0;
  request.on('data', (chunk: Buffer) => {
    length += chunk.length;
    if (length <= bytesMax) return void chunks.push(chunk);
    request.pause();
    resolve(undefined);
  });
  request.on('end', () => resolve(Buffer.concat(chunks).toString('utf8')));
  request.on('close', () => reject(new Error('the request broke off')));
  return promise;
}

export function json(code: number, value: unknown): Reply {
  return { code, type: 'application/json', body: JSON.stringify(value) };
}

export async function send(request: IncomingMessage, response: ServerResponse, reply: Reply): Promise<void> {
  const isLong = reply.body.length >= COMPRESSED_FROM_BYTES;
  const isCompressed = isLong && /\bgzip\b/.test(String(request.headers['accept-encoding']));
  const body = isCompressed ? await compressed(reply.body) : reply.body;
  response.writeHead(reply.code, {
    'Content-Type': reply.type,
    'Content-Length': Buffer.byteLength(body),
    'Cache-Control': 'no-store',
    'X-Content-Type-Options': 'nosniff',
    'Referrer-Policy': 'no-referrer',
    'Cross-Origin-Resource-Policy': 'same-origin',
    'Cross-Origin-Opener-Policy': 'same-origin',
    Vary: 'Accept-Encoding',
    ...(isCompressed ? { 'Content-Encoding': 'gzip' } : {}),
    ...reply.headers,
  });
  response.end(request.method === 'HEAD' ? undefined : body);
}

function compressed(body: Reply['body']): Promise<Uint8Array> {
  if (typeof body === 'string') return compress(body);
  const known = compressedFiles.get(body) ?? compress(body);
  compressedFiles.set(body, known);
  return known;
}
