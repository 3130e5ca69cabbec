// Runs a store's stand-in as an HTTP server on loopback. It can fail a request, or drop an answer after the work is done.
import { once } from 'node:events';
import { createServer, type IncomingHttpHeaders } from 'node:http';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';
import type { NewOrder, Store, StoreMeans, StoreOrder } from '../../../src/wire/economy/stores.ts';
import type { Ending } from '../players.ts';

export interface Request {
  readonly method: string;
  readonly path: string;
  readonly headers: IncomingHttpHeaders;
  readonly body: string;
  /** Has the values of the query, and those of a form. */
  readonly values: URLSearchParams;
}

export type Reply = readonly [status: number, body?: object];

/** A webhook as its store would send it. */
export interface Notice {
  readonly body: string;
  readonly headers: Readonly<Record<string, string>>;
}

export interface Served {
  readonly address: string;
  /** Lists each request as `METHOD PATH`. */
  readonly requests: string[];
  /** The next request that matches is carried out, and its connection then breaks. */
  drop(request: RegExp): void;
  /** The next request that matches gets this answer, and changes nothing. */
  fail(request: RegExp, reply: Reply): void;
}

/** A stand-in listens until its test ends. The fuzzer takes its answers in memory instead. */
export type Venue = Ending | { readonly host: (answer: (request: Request) => Reply) => Served };

export async function serve(t: Venue, answer: (request: Request) => Reply): Promise<Served> {
  if ('host' in t) return t.host(answer);
  const faults: { readonly request: RegExp; readonly reply?: Reply }[] = [];
  const requests: string[] = [];
  const server = createServer(async (request, response) => {
    const { method = '', headers } = request;
    const asked = requestOf(request.url ?? '', { method, headers, body: await text(request) });
    const { path } = asked;
    requests.push(`${method} ${path}`);
    const place = faults.findIndex((each) => each.request.test(`${method} ${path}`));
    const [fault] = place < 0 ? [] : faults.splice(place, 1);
    const [status, said] = fault?.reply ?? answer(asked);
    if (fault !== undefined && fault.reply === undefined) return void response.destroy();
    response.writeHead(status, { connection: 'close', ...(said && { 'content-type': 'application/json' }) });
    response.end(JSON.stringify(said));
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  t.after(() => server.close().closeAllConnections());
  return {
    address: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    requests,
    drop: (request) => void faults.push({ request }),
    fail: (request, reply) => void faults.push({ request, reply }),
  };
}

export function requestOf(url: string, sent: Omit<Request, 'path' | 'values'>): Request {
  const { pathname: path, search } = new URL(url, 'http://127.0.0.1');
  const isForm = sent.headers['content-type']?.includes('x-www-form-urlencoded') === true;
  return { ...sent, path, values: new URLSearchParams(isForm ? `${search}&${sent.body}` : search) };
}

export const TAG = '0b9f3c1e-7a52-4d08-9c61-5e2a8f4d7b30';

/** Calls a store's methods as the feature `purchases` does. */
export function using<Listing>(store: Store<Listing>, secrets: StoreMeans['secrets']) {
  const means: StoreMeans = { secrets, signal: new AbortController().signal, isRealWorld: true };
  const ask = (receipt: string) => store.ask(receipt, means);
  return {
    ask,
    begin(order: Partial<NewOrder<Listing>> & { readonly listing: Listing }) {
      const usual = { key: 'key-1', tag: TAG, number: '1', product: 'gems_550', account: null, language: null };
      return store.begin({ ...usual, ...order }, means);
    },
    async state(receipt: string): Promise<string> {
      const order = await ask(receipt);
      return 'reason' in order ? order.reason : order.state;
    },
    finish: (order: Pick<StoreOrder, 'sku'> & { readonly receipt: string }) => store.finish?.(order, means),
    notified: ({ body, headers }: Notice) => store.notified?.({ body: Buffer.from(body), headers }, means),
    /** Returns all pages. */
    async changes(sinceMs = 0, untilMs = Date.now() + 1_000) {
      const pages = [await store.changes({ sinceMs, untilMs, page: null }, means)];
      for (let page = pages[0]?.next; page; page = pages.at(-1)?.next)
        pages.push(await store.changes({ sinceMs, untilMs, page }, means));
      return pages.map(({ orders }) => orders);
    },
  };
}

export function encodedPart(part: object): string {
  return Buffer.from(JSON.stringify(part)).toString('base64url');
}

/** Returns a JWT's claims, and what `crypto.verify` needs. */
export function partsOf(token: string) {
  const [head = '', claims = '', signature = ''] = token.split('.');
  const read = (part: string) => JSON.parse(Buffer.from(part, 'base64url').toString() || '{}');
  const signed = Buffer.from(`${head}.${claims}`);
  return { head: read(head), claims: read(claims), signed, signature: Buffer.from(signature, 'base64url') };
}
