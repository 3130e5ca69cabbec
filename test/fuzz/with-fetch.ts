// Answers a parser's requests in memory, in place of another company's server.
import { type Reply, type Request, requestOf, type Venue } from '../support/stores/stand-in.ts';

/** Nothing can listen at this port, so no request could ever leave. */
export const NOWHERE = 'http://127.0.0.1:0';

export type Answering = (request: Request) => readonly [status: number, json: string | undefined];

export async function withFetch<Value>(answer: Answering, work: () => Promise<Value>): Promise<Value> {
  const real = globalThis.fetch;
  globalThis.fetch = async (url, options) => {
    const request = new globalThis.Request(url, options);
    const sent = { method: request.method, headers: Object.fromEntries(request.headers), body: await request.text() };
    const [status, json] = answer(requestOf(String(url), sent));
    return new Response(json ?? null, { status, headers: { 'content-type': 'application/json' } });
  };
  try {
    return await work();
  } finally {
    globalThis.fetch = real;
  }
}

/** Returns a place for one store's stand-in, and that stand-in's answers. */
export function inMemory(): { readonly venue: Venue; readonly answer: Answering } {
  let reply = (_: Request): Reply => [404];
  return {
    venue: {
      host(given) {
        reply = given;
        return { address: NOWHERE, requests: [], drop() {}, fail() {} };
      },
    },
    answer(request) {
      const [status, body] = reply(request);
      return [status, JSON.stringify(body)];
    },
  };
}
