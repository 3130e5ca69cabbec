// A guest keeps their account when the browser deletes the page's storage, as Safari does after seven days.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import test, { type TestContext } from 'node:test';
import { rolldown } from 'rolldown';
import { openHttp } from '../../../src/adapters/node/http/http.ts';
import { GUEST_TEXT_BYTES_MAX, KEEP_GUEST_PATH, RECALL_GUEST_PATH } from '../../../src/wire/accounts/guest-cookie.ts';
import { openBrowser, openWindow, withoutBrowser } from '../../support/browser.ts';
import { TinyWorld } from '../../support/tiny-world.ts';

/** Serves a tiny world by the shipped HTTP server, and returns its address. */
async function openGateway(t: TestContext): Promise<string> {
  const { players, logger, clock } = new TinyWorld();
  const ticks = setInterval(() => clock.advance(1), 2);
  const routes = { health: () => true, ready: () => true, status: () => 0, metrics: () => '', audit: () => 0 };
  const { port, close } = await openHttp({ host: '127.0.0.1', port: 0, logger, routes, players });
  t.after(() => (clearInterval(ticks), close()));
  return `http://127.0.0.1:${port}`;
}

async function openPage(t: TestContext): Promise<string> {
  const bundle = await rolldown({ input: join(import.meta.dirname, '../../../src/client/index.ts') });
  const { output } = await bundle.generate({ format: 'iife', name: 'bluemarble' });
  await bundle.close();
  const server = createServer((request, response) => {
    const isScript = request.url === '/client.js';
    response.setHeader('content-type', isScript ? 'text/javascript; charset=utf-8' : 'text/html');
    response.end(isScript ? output[0].code : '<link rel="icon" href="data:,"><script src="/client.js"></script>');
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  t.after(() => server.close().closeAllConnections());
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
}

test('a guest comes back after the storage is deleted, until they sign up', { skip: withoutBrowser }, async (t) => {
  const [gateway, address] = [await openGateway(t), await openPage(t)];
  const { page, errors } = await openWindow(await openBrowser(t), address);
  const visit = async (call = 'enter()'): Promise<unknown> => {
    await page.reload();
    return page.evaluate(`bluemarble.connect('${gateway}').${call}.then((me) => me.session.player)`);
  };
  const visitEmpty = async (call?: string): Promise<unknown> => {
    await page.evaluate('localStorage.clear()');
    return visit(call);
  };
  assert.deepEqual(
    [await visit(), await visitEmpty(), await visit(), await visit(), await visitEmpty()],
    [1, 1, 1, 1, 1],
  );
  assert.equal(await page.evaluate('document.cookie'), '');
  assert.deepEqual(errors, []);

  // The cookie outlasts a visit at which it can't be read.
  await page.route(`**${RECALL_GUEST_PATH}`, (route) => route.abort());
  assert.equal(await visitEmpty(), 2);
  await page.unrouteAll();
  assert.equal(await visit(), 1);

  assert.equal(await visitEmpty(`signUp({ name: 'ann', password: 'correct horse' })`), 1);
  await page.context().clearCookies();
  assert.equal(await visitEmpty(), 3);
  assert.equal(await visit(`signUp({ name: 'bea', password: 'correct horse' })`), 3);
  assert.deepEqual(await page.context().cookies(), []);
});

test("only a page of the gateway's own host sets or reads the cookie", async (t) => {
  const gateway = await openGateway(t);
  const post = (path: string, headers: Record<string, string>, body = '') =>
    fetch(gateway + path, { method: 'POST', headers, body });
  const own = { origin: 'http://127.0.0.1:5173' };
  const [set = ''] = (await post(KEEP_GUEST_PATH, own, 'a key; with\nodd signs')).headers.getSetCookie();
  assert.match(set, /^bluemarble-guest5173=[\w-]+; Max-Age=\d+; HttpOnly; SameSite=Strict$/);
  const [cookie = ''] = set.split(';');
  assert.equal(await (await post(RECALL_GUEST_PATH, { ...own, cookie })).text(), 'a key; with\nodd signs');
  assert.equal(await (await post(RECALL_GUEST_PATH, { origin: 'http://127.0.0.1:5174', cookie })).text(), '');
  for (const path of [KEEP_GUEST_PATH, RECALL_GUEST_PATH])
    for (const origin of ['http://example.com', 'https://127.0.0.1:5173', 'null', ''])
      assert.equal((await post(path, { origin, cookie })).status, 403, origin);
  const proxied = await post(KEEP_GUEST_PATH, { origin: 'https://127.0.0.1', 'x-forwarded-proto': 'https' }, 'a key');
  assert.match(proxied.headers.getSetCookie().join(), /; Secure$/);
  assert.equal((await post(KEEP_GUEST_PATH, own, 'x'.repeat(GUEST_TEXT_BYTES_MAX + 1))).status, 413);
});
