// The examples of pages that watch a list, in a real browser, with a gateway that sends what the protocol says.
import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import test, { type TestContext } from 'node:test';
import { rolldown } from 'rolldown';
import { WebSocketServer } from 'ws';
import { formatOutcome, formatPush, parsePlayerFrame } from '../../../src/wire/clients/player.ts';
import type { WatchedFrame } from '../../../src/wire/clients/live-queries.ts';
import { openBrowser, openWindow, withoutBrowser } from '../../support/browser.ts';
import { fetchedPackages } from '../../support/fetched-packages.ts';
import { studioFolder } from '../../support/studio-folder.ts';

const exampleOf = (name: string): string => readFileSync(join(import.meta.dirname, '../../../examples', name), 'utf8');
const PAGE = exampleOf('lots.html');
const [, SCRIPT = ''] = /<script type="module">(.*)<\/script>/s.exec(PAGE) ?? [];
const PACKAGES = join(import.meta.dirname, '../../../node_modules');
const CALLS = { version: 'a1', features: { auction: { guarantee: 'linearizable', commands: [], queries: ['lots'] } } };
const ANN = { player: 7, session: 40, expiresAtMs: 86_400_000, token: 'token-40', region: 'eu' };

for (const [name, script] of [
  ['page.js', SCRIPT],
  ['page.jsx', exampleOf('lots.jsx')],
] as const) {
  test(`a page shows a list and then each change, without asking again: ${name}`, { skip: withoutBrowser }, (t) =>
    showsChanges(t, name, script),
  );
}

async function bundled(t: TestContext, name: string, script: string): Promise<string> {
  const input = join(studioFolder(t), name);
  writeFileSync(input, script);
  const load = name.endsWith('.jsx') ? fetchedPackages(['react-dom@19.3.1'], ['react']) : undefined;
  const fetched = load === undefined ? [] : [join(load.resolve('react-dom'), '../..')];
  const bundle = await rolldown({
    input,
    platform: 'browser',
    resolve: { modules: ['node_modules', PACKAGES, ...fetched], conditionNames: ['bm-source', 'import'] },
  });
  const {
    output: [{ code }],
  } = await bundle.generate({ format: 'esm' });
  await bundle.close();
  return code;
}

async function showsChanges(t: TestContext, name: string, script: string): Promise<void> {
  const code = await bundled(t, name, script);
  const server = createServer((request, response) => {
    const isScript = request.url === '/page.js';
    response.setHeader('content-type', isScript ? 'text/javascript' : 'text/html');
    response.end(
      isScript
        ? code
        : PAGE.replace(SCRIPT, '')
            .replace('type="module"', 'type="module" src="/page.js"')
            .replace('<ul', '<link rel="icon" href="data:,"><ul'),
    );
  });
  const gateway = new WebSocketServer({ server, path: '/v1/ws' });
  const asked: string[] = [];
  let push: (frame: WatchedFrame) => void = () => assert.fail('nobody watches');
  gateway.on('connection', (socket) => {
    socket.on('message', (data) => {
      const { id, call, calls } = parsePlayerFrame(String(data));
      asked.push(call);
      if (calls !== undefined) socket.send(formatPush('calls', JSON.stringify(CALLS)));
      socket.send(formatOutcome(id, { kind: 'done', value: call === 'account.logIn' ? ANN : null }));
      push = (frame) => socket.send(formatPush('watched', JSON.stringify(frame)));
      if (call === 'watch')
        push({
          as: 1,
          watch: 3,
          state: 'a',
          value: [
            { lot: 1, title: 'a rope', gold: 5 },
            { lot: 2, title: 'a lamp', gold: 0 },
          ],
        });
    });
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  t.after(() => server.close());
  const { page, errors } = await openWindow(
    await openBrowser(t),
    `http://play.localhost:${(server.address() as AddressInfo).port}/`,
  );
  const shows = (text: string): Promise<unknown> =>
    page.waitForFunction(`document.querySelector('#lots').innerText === ${JSON.stringify(text)}`);
  await shows('a rope: 5 gold\na lamp: 0 gold');
  push({ watch: 3, state: 'b', gone: [0], put: [[1, { lot: 3, title: 'a map', gold: 9 }]] });
  await shows('a lamp: 0 gold\na map: 9 gold');
  assert.deepEqual(errors, []);
  assert.equal(asked.filter((call) => call.startsWith('auction.') || call === 'watch').length, 1);
}
