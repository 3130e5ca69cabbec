// Stands in for Discord's webhooks and for the Google Play Developer API, on loopback.
//
// Paths and fields follow "Execute Webhook", "Rate Limits", `purchases.products` and `purchases.voidedpurchases`.
// Google's reference lists 400 `invalidValue` for a wrong token, 404 and 409. The other reasons come from answers that
// developers have published. We found none for a second `consume`, and no recipe depends on its status.
import { generateKeyPairSync, verify } from 'node:crypto';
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

const APP = '/androidpublisher/v3/applications/com.example.game';
const PRODUCT = new RegExp(`^${APP}/purchases/products/\\w+/tokens/([^/:]+)(:consume)?$`);

export function playError(code: number, reason: string): Reply {
  return [code, { error: { code, errors: [{ reason }] } }];
}

export async function openGooglePlay(t: Ending) {
  const { publicKey, privateKey } = generateKeyPairSync('rsa', { modulusLength: 1_024 });
  const purchases = new Map<string, Record<string, unknown>>();
  const state = { purchases, paths: [] as string[], voided: [] as string[], next: [] as Reply[] };
  const logIn = (form: URLSearchParams): Reply => {
    const [head, claims = '', signature = ''] = (form.get('assertion') ?? '').split('.');
    const { aud, scope, iat, exp } = JSON.parse(Buffer.from(claims, 'base64url').toString());
    const isRight =
      form.get('grant_type') === 'urn:ietf:params:oauth:grant-type:jwt-bearer' &&
      verify('sha256', Buffer.from(`${head}.${claims}`), publicKey, Buffer.from(signature, 'base64url')) &&
      aud === `${address}/token` &&
      scope === 'https://www.googleapis.com/auth/androidpublisher' &&
      exp - iat <= 3_600;
    return isRight ? [200, { access_token: 'granted', expires_in: 3_600 }] : [400, { error: 'invalid_grant' }];
  };
  const address: string = await serve(t, ({ pathname, searchParams }, body, { method, headers }) => {
    if (pathname === '/token') return logIn(new URLSearchParams(body));
    if (headers.authorization !== 'Bearer granted') return [401, {}];
    state.paths.push(pathname.replace(APP, ''));
    if (state.next.length > 0) return state.next.shift();
    if (pathname === `${APP}/purchases/voidedpurchases`) return [200, pageOf(state.voided, searchParams)];
    const [, token = '', consumes] = PRODUCT.exec(pathname) ?? [];
    const purchase = purchases.get(token);
    if (purchase === undefined) return playError(400, 'invalidValue');
    if (consumes === undefined) return [200, purchase];
    if (method !== 'POST' || purchase['consumptionState'] === 1) return playError(400, 'invalidPurchaseState');
    purchase['consumptionState'] = 1;
    return [204];
  });
  const key = privateKey.export({ type: 'pkcs8', format: 'pem' });
  const account = { client_email: 'shop@example.com', token_uri: `${address}/token`, private_key: key };
  const usual = { purchaseState: 0, consumptionState: 0, productId: 'gold_100' };
  return Object.assign(state, {
    secrets: { PLAY_APP: address + APP, PLAY_ACCOUNT: JSON.stringify(account) },
    sell: (token: string, more: object = {}) => purchases.set(token, { ...usual, orderId: `GPA.${token}`, ...more }),
  });
}

function pageOf(voided: readonly string[], query: URLSearchParams): object {
  const from = Number(query.get('token'));
  const to = from + Number(query.get('maxResults') ?? 1_000);
  const page = voided.slice(from, to).map((token) => ({ purchaseToken: token, orderId: `GPA.${token}` }));
  return {
    ...(page.length > 0 && { voidedPurchases: page }),
    ...(to < voided.length && { tokenPagination: { nextPageToken: String(to) } }),
  };
}
