// A bundled game in real browsers: in an iframe without storage, with its gateway below a path.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import test, { type TestContext } from 'node:test';
import { rolldown } from 'rolldown';
import { WebSocketServer } from 'ws';
import { openBrowser, openWindow, withoutBrowser } from '../../support/browser.ts';
import { openInFirefox, withoutFirefox } from '../../support/firefox.ts';
import { untilNight } from '../../support/nightly.ts';
import { studioFolder } from '../../support/studio-folder.ts';
import { socketTo } from '../../support/tiny-socket.ts';
import { TinyWorld } from '../../support/tiny-world.ts';
import { waitUntil } from '../../support/wait-until.ts';

const GAME = `
import { connect } from 'bluemarble/client';

delete URL.canParse;
const storage = await (async () => localStorage && 'open')().catch(() => 'blocked');
const me = await connect('/game/').enter();
parent.postMessage(storage + ' ' + (await me.holdings.mine().orThrow()).gold, '*');
`;
const PORTAL = `<!doctype html><link rel="icon" href="data:,">
<script>onmessage = ({ data }) => (document.title = data);</script>
<iframe sandbox="allow-scripts" src="/frame"></iframe>`;

/** Returns the portal's address. */
async function servePortal(t: TestContext): Promise<string> {
  const input = join(studioFolder(t), 'game.js');
  writeFileSync(input, GAME);
  const bundle = await rolldown({ input, platform: 'browser', resolve: { conditionNames: ['bm-source', 'import'] } });
  const [{ code }] = (await bundle.generate({ format: 'esm' })).output;
  await bundle.close();
  const server = createServer(({ url }, response) => {
    response.setHeader('content-type', 'text/html; charset=utf-8');
    response.end(url === '/frame' ? `<!doctype html><script type="module">${code}</script>` : PORTAL);
  });
  const Gateway = socketTo(new TinyWorld());
  new WebSocketServer({ server, path: '/game/v1/ws' }).on('connection', (browser) => {
    const gateway = new Gateway('ws://127.0.0.1/v1/ws');
    gateway.addEventListener('message', ({ data }) => browser.send(String(data)));
    browser.on('message', (data) => gateway.send(String(data)));
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  t.after(() => server.close());
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}/`;
}

test('in Chromium, a guest plays in a sandboxed iframe', { skip: untilNight || withoutBrowser }, async (t) => {
  const { page, errors } = await openWindow(await openBrowser(t), await servePortal(t));
  await page.waitForFunction('document.title !== ""');
  assert.deepEqual([await page.title(), errors], ['blocked 1000', []]);
});

test('in Firefox, a guest plays in a sandboxed iframe', { skip: untilNight || withoutFirefox }, async (t) => {
  const page = await openInFirefox(t, await servePortal(t));
  const title = await waitUntil('the game reports', async () => (await page.evaluate('document.title')) || undefined);
  assert.deepEqual([title, page.errors], ['blocked 1000', []]);
});
