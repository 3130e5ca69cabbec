// A page that plays in a studio's world, bundled as a studio would: what of the world's code reaches the browser, and
// whether it runs there.
import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join, relative } from 'node:path';
import test, { type TestContext } from 'node:test';
import { gzipSync } from 'node:zlib';
import { type OutputChunk, rolldown } from 'rolldown';
import { WebSocketServer } from 'ws';
import { formatOutcome, formatPush, parsePlayerFrame } from '../../../src/wire/clients/player.ts';
import { openBrowser, openWindow, withoutBrowser } from '../../support/browser.ts';
import { studioFolder } from '../../support/studio-folder.ts';

const ROOT = join(import.meta.dirname, '../../..');
const PAGE = `
import { connect } from 'bluemarble/client';
import type world from './world.ts';

const me = await connect<typeof world>().enter({ name: 'ann', password: 'a long password' });
document.title = String((await me.waves.wave().orThrow()).count);
`;
const WORLD = `
import { feature, t, table, world } from 'bluemarble';

export const waves = feature('linearizable', { counts: table({ player: t.player.key, secretCount: t.counter }) }).commands({
  wave: ({ counts, player }) => counts.add(player, { secretCount: 1 }),
});
export default world({ waves }, { newPlayers: { gold: 1000, items: ['lantern', 'compass', 'rope'] }, trade: 'gifts' });
`;

/** The page as a studio would bundle it. */
async function bundled(t: TestContext): Promise<OutputChunk> {
  const folder = studioFolder(t);
  writeFileSync(join(folder, 'page.ts'), PAGE);
  writeFileSync(join(folder, 'world.ts'), WORLD);
  const bundle = await rolldown({
    input: join(folder, 'page.ts'),
    platform: 'browser',
    resolve: { conditionNames: ['bm-source', 'import'] },
  });
  const { output } = await bundle.generate({ format: 'esm', minify: true });
  await bundle.close();
  assert.equal(output.length, 1);
  return output[0];
}

test('a browser loads the client and nothing of the server, in as many bytes as the manual says', async (t) => {
  const { code, moduleIds } = await bundled(t);
  const rooms = new Set(
    moduleIds.filter((id) => id.startsWith(ROOT)).map((id) => relative(join(ROOT, 'src'), id).split('/')[0]),
  );
  assert.deepEqual([...rooms].sort(), ['base', 'client', 'wire']);
  for (const word of ['secretCount', 'not-enough-gold', 'node:'])
    assert.ok(!code.includes(word), `"${word}" is in the bundle`);

  const size = gzipSync(code).length;
  t.diagnostic(`${code.length} bytes minified, ${size} gzipped`);
  assert.ok(size < 43_600, 'Move what few games need into an export that bundlers can drop.');
  const manual = readFileSync(join(ROOT, 'docs/reference/client.md'), 'utf8');
  assert.match(manual, /\(under 43\.6 kB minified and gzipped\)/);
});

const ANSWERS: Readonly<Record<string, unknown>> = {
  'account.logIn': { player: 7, session: 40, expiresAtMs: 86_400_000, token: 'token-40', region: 'eu' },
  'waves.wave': { player: 7, count: 41 },
};
const CALLS = { version: 'a1', features: { waves: { guarantee: 'linearizable', commands: ['wave'], queries: [] } } };

test('a page finds the world at its own host', { skip: withoutBrowser }, async (t) => {
  const { code } = await bundled(t);
  const server = createServer((request, response) => {
    const isScript = request.url === '/page.js';
    response.setHeader('content-type', isScript ? 'text/javascript' : 'text/html');
    response.end(
      isScript ? code : '<!doctype html><link rel="icon" href="data:,"><script type="module" src="/page.js"></script>',
    );
  });
  const gateway = new WebSocketServer({ server, path: '/v1/ws' });
  gateway.on('connection', (socket) => {
    socket.on('message', (data) => {
      const { id, call, calls } = parsePlayerFrame(String(data));
      if (calls !== undefined) socket.send(formatPush('calls', JSON.stringify(CALLS)));
      socket.send(formatOutcome(id, { kind: 'done', value: ANSWERS[call] ?? null }));
    });
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  t.after(() => server.close());
  const browser = await openBrowser(t);
  // Browsers lead every name under `localhost` here, and the page takes it for a host of the studio's.
  const { page, errors } = await openWindow(
    browser,
    `http://play.localhost:${(server.address() as AddressInfo).port}/`,
  );
  await page.waitForFunction('document.title === "41"');
  assert.deepEqual(errors, []);
});
