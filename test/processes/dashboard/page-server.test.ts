// The door of the page over real sockets: what it serves, to whom, and what it refuses.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { type IncomingMessage, request } from 'node:http';
import { connect } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test, { type TestContext } from 'node:test';
import { WebSocket } from 'ws';
import { loadPage, openPageServer, PAGES_MAX } from '../../../src/adapters/node/http/page-server.ts';
import type { PlayerListener } from '../../../src/runtime/ports.ts';
import { FROM_PAGE_BYTES_MAX } from '../../../src/wire/page/watch.ts';

const KEY = 'the-key-of-the-operator';

async function open(t: TestContext, isBuilt: boolean = true) {
  const folder = mkdtempSync(join(tmpdir(), 'bm-page-'));
  t.after(() => rmSync(folder, { recursive: true, force: true }));
  if (isBuilt) {
    writeFileSync(join(folder, 'index.html'), '<script src="main.js?{build}"></script>');
    writeFileSync(join(folder, 'main.js'), 'let one;');
    writeFileSync(join(folder, 'style.css'), 'p {}');
  }
  const asked: unknown[] = [];
  const said: string[] = [];
  const pages: PlayerListener = {
    opened: (link) => void link.sendText('{"kind":"world"}'),
    text: (_link, text) => void said.push(text),
    binary: () => undefined,
    closed: () => undefined,
  };
  const server = await openPageServer({
    port: 0,
    page: loadPage(folder),
    gateways: () => ['ws://127.0.0.1:7408/v1/ws'],
    pages,
    operatorKey: KEY,
    operate: (question) => {
      asked.push(question);
      return Promise.resolve({ kind: 'acted', deeds: [] });
    },
  });
  t.after(() => server.close());
  return { port: Number(new URL(server.address).port), asked, said };
}

interface Asked {
  readonly method?: string;
  readonly headers?: Readonly<Record<string, string>>;
  readonly body?: string;
}

async function ask(port: number, path: string, { method = 'GET', headers = {}, body }: Asked = {}) {
  const asking = request({ host: '127.0.0.1', port, path, method, headers, agent: false });
  // Of a body that is not read to its end the rest has nowhere to go.
  asking.on('error', () => undefined);
  asking.end(body);
  const [response] = (await once(asking, 'response')) as [IncomingMessage];
  let text = '';
  for await (const chunk of response) text += String(chunk);
  return { status: response.statusCode, headers: response.headers, text };
}

test('the page is served with a name of its own, and may run and load nothing from elsewhere', async (t) => {
  const { port } = await open(t);
  const page = await ask(port, '/');
  const [, script = '', build = ''] = /src="(main\.js\?(\w+))"/.exec(page.text) ?? [];
  assert.match(build, /^[0-9a-f]{12}$/);
  const policy = String(page.headers['content-security-policy']);
  assert.match(policy, /default-src 'none'; script-src 'self'; style-src 'self'/);
  assert.match(policy, /require-trusted-types-for 'script'/);
  assert.match(policy, new RegExp(`connect-src 'self' ws://127\\.0\\.0\\.1:${port} ws://127\\.0\\.0\\.1:7408;`));
  assert.doesNotMatch(policy, /unsafe/);
  const main = await ask(port, `/${script}`);
  assert.deepEqual([main.text, main.headers['cache-control']], ['let one;', 'public, max-age=31536000, immutable']);
  assert.equal((await ask(port, '/main.js')).headers['cache-control'], 'no-cache');
  assert.equal(JSON.parse((await ask(port, '/land.json')).text).type, 'Topology');
  assert.equal((await ask(port, '/../package.json')).status, 404);
  assert.equal((await ask(port, '/', { method: 'DELETE' })).status, 405);
});

test('where no page was built, a sentence says how it is', async (t) => {
  const { port } = await open(t, false);
  const { status, text } = await ask(port, '/');
  assert.equal(status, 503);
  assert.match(text, /npm start/);
});

test('another name for this machine, or another page, is refused everything', async (t) => {
  const { port, asked } = await open(t);
  const authorization = `Bearer ${KEY}`;
  const strangers = [
    { host: `evil.example:${port}` },
    { origin: 'http://evil.example' },
    { origin: `http://127.0.0.1:${port + 1}` },
  ];
  for (const headers of strangers) {
    assert.equal((await ask(port, '/', { headers })).status, 403);
    const order = { method: 'POST', headers: { ...headers, authorization }, body: '{"kind":"heal"}' };
    assert.equal((await ask(port, '/v1/operate', order)).status, 403);
    const socket = new WebSocket(`ws://127.0.0.1:${port}/v1/watch`, { headers });
    const [cause] = await once(socket, 'error');
    assert.match(String(cause), /403/);
  }
  assert.deepEqual(asked, []);
  assert.equal((await ask(port, '/', { headers: { host: `localhost:${port}` } })).status, 200);
});

test("only the operator's key changes the world, and what is no question gets a sentence", async (t) => {
  const { port, asked } = await open(t);
  const post = (body: string, authorization = `Bearer ${KEY}`) =>
    ask(port, '/v1/operate', { method: 'POST', headers: { authorization }, body });
  for (const wrong of ['', 'Bearer', `Bearer ${KEY}x`, KEY])
    assert.equal((await post('{"kind":"heal"}', wrong)).status, 401);
  assert.equal((await post('{}', '')).headers['www-authenticate'], 'Bearer realm="bluemarble"');
  assert.equal((await post('{heal}', `bearer ${KEY}`)).status, 400, 'the scheme has any case');
  assert.equal((await ask(port, '/v1/operate')).status, 405);
  assert.equal((await post('{heal}')).status, 400);
  assert.equal((await post(`"${'x'.repeat(20_000)}"`)).status, 413);
  assert.deepEqual(asked, []);
  const { status, text } = await post('{"kind":"heal"}');
  assert.deepEqual([status, JSON.parse(text), asked], [200, { kind: 'acted', deeds: [] }, [{ kind: 'heal' }]]);
});

test('so many pages watch at a time and one more is refused; a long word ends its own link', async (t) => {
  const { port, said } = await open(t);
  const sockets = Array.from({ length: PAGES_MAX }, () => new WebSocket(`ws://127.0.0.1:${port}/v1/watch`));
  t.after(() => sockets.forEach((socket) => socket.terminate()));
  await Promise.all(sockets.map((socket) => once(socket, 'message')));
  const [cause] = await once(new WebSocket(`ws://127.0.0.1:${port}/v1/watch`), 'error');
  assert.match(String(cause), /503/);
  const [talker, other] = sockets;
  talker?.send('x'.repeat(FROM_PAGE_BYTES_MAX + 1));
  assert.equal((await once(talker as WebSocket, 'close'))[0], 1009);
  assert.equal(other?.readyState, WebSocket.OPEN);
  assert.deepEqual(said, []);
});

test('the page listens on 127.0.0.1 alone', async (t) => {
  const { port } = await open(t);
  // A server that listened on every address would answer at this loopback address too.
  await assert.rejects(once(connect({ host: '127.0.0.2', port }), 'connect'));
});
