// Stands in for Discord's webhooks, and for a made-up service of vouchers, on loopback.
//
// Discord's paths and fields follow "Execute Webhook" and "Rate Limits".
import { once } from 'node:events';
import { createServer, type IncomingMessage } from 'node:http';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';
import type { Ending } from './players.ts';

/** With `undefined`, the request gets no answer. */
type Reply = readonly [status: number, body?: object | undefined, headers?: object] | undefined;

async function serve(t: Ending, reply: (url: URL, body: string, request: IncomingMessage) => Reply): Promise<string> {
  const server = createServer(async (request, response) => {
    const said = reply(new URL(request.url ?? '', 'http://127.0.0.1'), await text(request), request);
    if (said !== undefined)
      response.writeHead(said[0], { connection: 'close', ...said[2] }).end(JSON.stringify(said[1]));
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  t.after(() => server.close().closeAllConnections());
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
}

export async function openDiscord(t: Ending) {
  const path = '/api/v10/webhooks/1/made-up-token-of-the-webhook';
  const state = { messages: [] as string[], mentions: 0, requests: 0, query: '', next: [] as Reply[] };
  const address = await serve(t, ({ pathname, searchParams }, body, { method, headers }) => {
    state.requests += 1;
    state.query = String(searchParams);
    if (state.next.length > 0) return state.next.shift();
    if (method !== 'POST' || pathname !== path) return [404, { message: 'Unknown Webhook' }];
    const { content, allowed_mentions: allowed = { parse: ['everyone'] } } = JSON.parse(body);
    if (headers['content-type'] !== 'application/json' || !content || content.length > 2_000) return [400, {}];
    state.mentions += Number(content.includes('@everyone') && allowed.parse.includes('everyone'));
    const id = String(state.messages.push(content));
    return searchParams.get('wait') === 'true' ? [200, { id, content }] : [204];
  });
  return Object.assign(state, { secrets: { DISCORD_WEBHOOK: address + path } });
}

/** Serves `voucher-shop.ts`. It knows every voucher. */
export async function openVouchers(t: Ending) {
  const state = { consumed: new Set<string>(), next: [] as Reply[] };
  const address = await serve(t, ({ pathname }, _body, { method }) => {
    if (state.next.length > 0) return state.next.shift();
    if (method === 'POST') state.consumed.add(pathname.slice(1));
    return [204];
  });
  return Object.assign(state, { secrets: { VOUCHERS_URL: address } });
}
