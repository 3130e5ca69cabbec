// Serves a game's page during development. Its TypeScript runs in the browser without a build.
//
// `bluemarble up --page` opens it, on a loopback port. It reads each file when the browser asks for it, so a saved file is
// there after a reload. It serves the folder of the page and the client of this package: never the rules of the world.
import { randomBytes } from 'node:crypto';
import { readFileSync, realpathSync, statSync } from 'node:fs';
import type { IncomingMessage, ServerResponse } from 'node:http';
import { extname, join, relative, sep } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { lookup } from 'mrmime';
import { BundlerImports, withEndings } from '../code/bundler-imports.ts';
import { compiledSource, strippedTypes } from '../code/compiled-source.ts';
import { withImports } from '../code/syntax-tree.ts';
import { http } from './listen.ts';
import { isFromHere, listenSomewhere } from './page-server.ts';
import { isSameToken } from '../keys/world-key.ts';
import { StartError } from '../start-error.ts';

/** The build leaves the client here, in a clone and in the package alike. */
const BUILT: string = fileURLToPath(new URL('../../../../dist/', import.meta.url));
const BUILT_PATH = /^\/(?:client\/(?:stores\/)?index|parts\/(?:client|stores)-[\w-]+)\.js$/;
const CLIENT_PREFIX = '/bluemarble';
/** The name of a region or a realm follows each path. */
const BUTTONS = [
  ['/bluemarble/kill/', 'press'],
  ['/bluemarble/cut/', 'cut'],
  ['/bluemarble/mend/', 'mend'],
] as const;
const KEY_BYTES = 16;
const FILE_BYTES_MAX: number = 64 * 1024 * 1024;
const CONNECTIONS_MAX = 256;
const REQUEST_MS_MAX = 10_000;
const SCRIPT = 'text/javascript; charset=utf-8';

export type KillAnswer =
  /** `successor` is absent if no other node took the region in time. */
  | { readonly kind: 'killed'; readonly node: string; readonly successor: string | undefined }
  /** The link is mended by itself after `forMs`. */
  | { readonly kind: 'cut'; readonly realm: string; readonly forMs: number }
  | { readonly kind: 'mended' }
  | { readonly kind: 'refused'; readonly sentence: string };

export interface GamePageOptions {
  readonly folder: string;
  /** Where it is taken, the system chooses another. */
  readonly port: number;
  /** The addresses that `connect()` tries on this page; separated by commas. Empty while there is no world. */
  gateways(): string;
  /** With this, callers who have the key in the page's address can post to the paths of `BUTTONS`. */
  readonly killButton?: Record<(typeof BUTTONS)[number][1], (name: string) => Promise<KillAnswer>> | undefined;
}

export interface GamePage {
  readonly address: string;
  close(): Promise<void>;
}

interface Reply {
  readonly code: number;
  readonly type: string;
  readonly body: string | Uint8Array;
  readonly location?: string;
}

/** Throws `StartError` where the folder has no `index.html`. */
export async function openGamePage(options: GamePageOptions): Promise<GamePage> {
  if (fileIn(options.folder, '/index.html') === undefined) {
    throw new StartError(`There is no index.html in ${options.folder}: name the folder of your page with --page.`);
  }
  const key = randomBytes(KEY_BYTES).toString('hex');
  const server = http.createServer(
    { requestTimeout: REQUEST_MS_MAX, headersTimeout: REQUEST_MS_MAX },
    (request, response) => {
      void answer(request, options, key)
        // An editor or a build can remove a file while it's being read.
        .catch(() => refusal(500, 'This request failed on the server. Reload the page.'))
        .then((reply) => send(request, response, reply));
    },
  );
  server.maxConnections = CONNECTIONS_MAX;
  const port = await listenSomewhere(server, options.port);
  return {
    address: `http://127.0.0.1:${port}/${options.killButton === undefined ? '' : `#${key}`}`,
    async close() {
      const ended = Promise.withResolvers<void>();
      server.close(() => ended.resolve());
      server.closeAllConnections();
      await ended.promise;
    },
  };
}

async function answer(request: IncomingMessage, options: GamePageOptions, key: string): Promise<Reply> {
  if (!isFromHere(request)) return refusal(403, 'Open this page by the address that `bluemarble up` prints.');
  const path = pathOf(request.url ?? '/');
  if (path === undefined) return refusal(400, 'This address is damaged.');
  if (request.method === 'GET' || request.method === 'HEAD') return fileAt(path, options);
  const [prefix = '', deed] = BUTTONS.find(([start]) => path.startsWith(start)) ?? [];
  if (request.method !== 'POST' || options.killButton === undefined || deed === undefined)
    return refusal(405, 'This page takes only GET and HEAD.');
  if (!isSameToken(request.headers.authorization, key))
    return refusal(403, 'This page lacks the current key. Open the address that `bluemarble up` has printed.');
  const result = await options.killButton[deed](path.slice(prefix.length));
  return { code: 200, type: 'application/json', body: JSON.stringify(result) };
}

function fileAt(path: string, { folder, gateways }: GamePageOptions): Reply {
  const built = path.startsWith(`${CLIENT_PREFIX}/`) ? path.slice(CLIENT_PREFIX.length) : undefined;
  if (built !== undefined && BUILT_PATH.test(built))
    return { code: 200, type: SCRIPT, body: readFileSync(join(BUILT, built)) };
  const file = fileIn(folder, path);
  if (file === undefined) return redirectToModule(folder, path);
  if (statSync(file).size > FILE_BYTES_MAX)
    return refusal(
      413,
      `${path} has over ${FILE_BYTES_MAX / 2 ** 20} MiB. Split it, or serve it with another web server.`,
    );
  const type = typeOf(file);
  if (extname(file) === '.ts') return { code: 200, type, body: withoutTypes(folder, path, file) };
  if (extname(file) === '.html') return { code: 200, type, body: withWorld(readFileSync(file, 'utf8'), gateways()) };
  return { code: 200, type, body: readFileSync(file) };
}

function typeOf(file: string): string {
  // The library takes `.ts` for a video.
  const type = extname(file) === '.ts' ? 'text/javascript' : (lookup(extname(file)) ?? 'application/octet-stream');
  return type.startsWith('text/') ? `${type}; charset=utf-8` : type;
}

/** An import may lack its ending. A redirect lets the browser resolve that module's own imports from its real place. */
function redirectToModule(folder: string, path: string): Reply {
  const meant = withEndings(path).find((each) => fileIn(folder, each) !== undefined);
  if (meant === undefined) return refusal(404, `There is no file ${path} in the folder of the page.`);
  return { code: 307, type: SCRIPT, body: '', location: encodeURI(meant.replace(/^\/+/, '/')) };
}

/** `undefined` for what is no path. */
function pathOf(url: string): string | undefined {
  const [path = '/'] = url.split('?', 1);
  try {
    const text = decodeURIComponent(path);
    return text.endsWith('/') ? `${text}index.html` : text;
  } catch {
    return undefined;
  }
}

/** A file that really lies in the folder; links that lead out of it and hidden files are not there. */
function fileIn(folder: string, path: string): string | undefined {
  if (path.includes('\0') || path.includes('/.')) return undefined;
  try {
    const file = realpathSync(join(folder, path));
    const stats = statSync(file);
    return file.startsWith(realpathSync(folder) + sep) && stats.isFile() ? file : undefined;
  } catch {
    return undefined;
  }
}

/** A file that can't be read as TypeScript says so in the browser's console. */
function withoutTypes(folder: string, path: string, file: string): string {
  try {
    const imports = new BundlerImports();
    const compiled = compiledSource(pathToFileURL(file).href, imports);
    if (compiled === undefined) return strippedTypes(readFileSync(file, 'utf8'));
    // A browser knows no aliases, and runs a module once for each address by which it's imported.
    return withImports(compiled, (specifier) => addressOf(folder, imports.targetOf(specifier, file)) ?? specifier);
  } catch (cause) {
    return `throw new SyntaxError(${JSON.stringify(`${path}: ${cause instanceof Error ? cause.message : String(cause)}`)});`;
  }
}

/** Returns `undefined` for a package, and for a file that the page doesn't serve. */
function addressOf(folder: string, file: string | undefined): string | undefined {
  const names = file === undefined ? [] : relative(realpathSync(folder), file).split(sep);
  if (names.includes('node_modules') || fileIn(folder, `/${names.join('/')}`) === undefined) return undefined;
  return encodeURI(`/${names.join('/')}`);
}

/** Before its first script, a page hears where the client and the world are. */
function withWorld(html: string, gateways: string): string {
  const imports = {
    'bluemarble/client': `${CLIENT_PREFIX}/client/index.js`,
    'bluemarble/stores': `${CLIENT_PREFIX}/client/stores/index.js`,
  };
  const environment = `globalThis.process = ${JSON.stringify({ env: { BLUEMARBLE_URL: gateways } })};`;
  const words = `<script type="importmap">${JSON.stringify({ imports })}</script>\n  <script>${environment}</script>\n  `;
  return html.replace(/(?=<script\b)/i, () => words);
}

function refusal(code: number, sentence: string): Reply {
  return { code, type: 'text/plain; charset=utf-8', body: `${sentence}\n` };
}

function send(request: IncomingMessage, response: ServerResponse, { code, type, body, location }: Reply): void {
  response.writeHead(code, {
    ...(location && { Location: location }),
    'Content-Type': type,
    'Content-Length': Buffer.byteLength(body),
    'Cache-Control': 'no-store',
    'X-Content-Type-Options': 'nosniff',
    'Cross-Origin-Resource-Policy': 'same-origin',
  });
  response.end(request.method === 'HEAD' ? undefined : body);
}
