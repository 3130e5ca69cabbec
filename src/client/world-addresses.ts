// Where a world is when a program names no address: on this machine, or where the page came from.
//
// `entrance.ts` asks it. `bluemarble up` and `npm start` give a default world these gateways; a test holds them to it. A
// world with another `--port` or a topology of its own is named by BLUEMARBLE_URL, or in `connect`.
import { InvalidInputError } from '../base/errors.ts';

const PATH = '/v1/ws';
const LOCAL_GATEWAYS: readonly string[] = [7406, 7407, 7408, 7409].map((port) => `ws://127.0.0.1:${port}${PATH}`);
const LOOPBACK_NAMES: readonly string[] = ['localhost', '127.0.0.1', '[::1]', ''];
const SCHEMES: Readonly<Record<string, string>> = { 'ws:': 'ws:', 'wss:': 'wss:', 'http:': 'ws:', 'https:': 'wss:' };
/** Several are separated by commas. */
const VARIABLE = 'BLUEMARBLE_URL';

/** The part of a browser's `location` that is read. */
export interface PageLocation {
  readonly protocol: string;
  readonly hostname: string;
  readonly host: string;
}

/** Returns `undefined` for a text that isn't a URL. Safari 16 lacks `URL.canParse`. */
export function parsedUrl(text: string): URL | undefined {
  try {
    return new URL(text);
  } catch {
    return undefined;
  }
}

/**
 * Returns the URLs to dial for one address. A path that ends in a slash is a prefix of the gateway's own paths. A proxy
 * may serve the gateway at that very path, so that URL comes second. Throws `InvalidInputError` for an invalid address.
 */
export function gatewayAddresses(given: string): readonly string[] {
  const { origin, path, query } = partsOf(given);
  const paths = path === '/' ? [PATH] : path.endsWith('/') ? [path.slice(0, -1) + PATH, path] : [path];
  return paths.map((each) => origin + each + query);
}

/** Returns the `http:` or `https:` URL below which a gateway's paths begin, without a slash at its end. */
export function gatewayRoot(given: string): string {
  const { origin, path } = partsOf(given);
  return origin.replace('ws', 'http') + (/^(.*)\/(?:v1\/ws)?$/.exec(path)?.[1] ?? '');
}

/** In a browser, an address that begins with a slash lies on the page's host. */
function partsOf(given: string): { readonly origin: string; readonly path: string; readonly query: string } {
  const { location: page } = globalThis as { readonly location?: PageLocation };
  const url = parsedUrl(
    page !== undefined && /^\/(?!\/)/.test(given) ? `${page.protocol}//${page.host}${given}` : given,
  );
  const scheme = SCHEMES[url?.protocol ?? ''];
  if (url === undefined || scheme === undefined || url.host === '') {
    throw new InvalidInputError(
      `"${given}" is not the address of a world. Write it as wss://play.example.com or ws://127.0.0.1:7408`,
    );
  }
  return { origin: `${scheme}//${url.host}`, path: url.pathname, query: url.search };
}

/** Returns how a device's store names a gateway. It leaves the query out, which may hold a secret. */
export function storedAddress(url: string): string {
  const { host, pathname } = new URL(url);
  return host + pathname;
}

/** Takes what `storedAddress` returns. */
export function isOnThisMachine(address: string): boolean {
  return LOOPBACK_NAMES.some((name) => address.startsWith(`${name}:`) || address.startsWith(`${name}/`));
}

/**
 * Gateways to try in turn. A page from this machine tries the local world first: a development server that knows
 * nothing of the world may hold a connection open without an answer.
 */
export function worldAddresses(
  page: PageLocation | undefined,
  environment: Readonly<Record<string, string | undefined>>,
): readonly string[] {
  const named = environment[VARIABLE];
  if (named !== undefined && named !== '') return named.split(',').flatMap((each) => gatewayAddresses(each.trim()));
  if (page === undefined) return LOCAL_GATEWAYS;
  const own = page.host === '' ? [] : gatewayAddresses(`${page.protocol}//${page.host}`);
  return LOOPBACK_NAMES.includes(page.hostname) ? [...LOCAL_GATEWAYS, ...own] : own;
}
