// The page of a studio's game as browsers get it, and what they don't get.
import assert from 'node:assert/strict';
import { mkdirSync, mkdtempSync, rmSync, symlinkSync, truncateSync, writeFileSync } from 'node:fs';
import { request } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import test, { type TestContext } from 'node:test';
import { openGamePage } from '../../../src/adapters/node/http/game-page.ts';
import { StartError } from '../../../src/adapters/node/start-error.ts';

const GATEWAY = 'ws://127.0.0.1:7408/v1/ws';

interface Got {
  readonly code: number | undefined;
  readonly body: string;
}

/** Serves a folder with these files, and asks for paths as they are written. */
async function served(t: TestContext, files: Readonly<Record<string, string>>) {
  const project = mkdtempSync(join(tmpdir(), 'bm-page-'));
  t.after(() => rmSync(project, { recursive: true, force: true }));
  const folder = join(project, 'page');
  mkdirSync(folder);
  writeFileSync(join(project, 'secret.ts'), 'export const secret = 1;');
  for (const [name, source] of Object.entries(files)) writeFileSync(join(folder, name), source);
  const page = await openGamePage({ folder, port: 0, gateways: () => GATEWAY });
  t.after(() => page.close());
  const ask = async (path: string, headers = {}): Promise<Got> => {
    const { promise, resolve, reject } = Promise.withResolvers<Got>();
    const { hostname, port } = new URL(page.address);
    request({ hostname, port, path, headers }, async (response) => {
      resolve({ code: response.statusCode, body: await text(response) });
    })
      .on('error', reject)
      .end();
    return promise;
  };
  return { ask, folder, address: page.address };
}

const INDEX = '<!doctype html><script type="module" src="main.ts"></script>';

test('a page finds the client and the world, and its TypeScript runs as it is saved', async (t) => {
  const { ask, folder } = await served(t, {
    'index.html': INDEX,
    'main.ts': "import type a from '../secret.ts';\nlet one: number = 1;",
  });
  const { body } = await ask('/');
  assert.match(
    body,
    /"bluemarble\/client":"\/bluemarble\/client\/index\.js".*[^]*ws:\/\/127\.0\.0\.1:7408\/v1\/ws[^]*src="main\.ts"/,
  );
  assert.match((await ask('/main.ts')).body, /^\s*let one\s+= 1;$/);
  writeFileSync(join(folder, 'main.ts'), 'let two: number = 2;');
  assert.match((await ask('/main.ts?again')).body, /^let two\s+= 2;$/);
  writeFileSync(join(folder, 'main.ts'), 'let two: = ;');
  const { code, body: broken } = await ask('/main.ts');
  assert.equal(code, 200);
  assert.match(broken, /^throw new SyntaxError\("\/main\.ts: /, 'the console of the browser names the file');
});

test('each kind of script is served as JavaScript, and other files by their ending', async (t) => {
  const script = 'text/javascript; charset=utf-8';
  const types = {
    'a.mjs': script,
    'a.js': script,
    'a.ts': script,
    'a.css': 'text/css; charset=utf-8',
    'a.ogg': 'audio/ogg',
    'a.PNG': 'image/png',
    'a.unknown': 'application/octet-stream',
    png: 'application/octet-stream',
  };
  const files = Object.fromEntries(Object.keys(types).map((name) => [name, '']));
  const { address } = await served(t, { ...files, 'index.html': INDEX });
  for (const [name, type] of Object.entries(types))
    assert.equal((await fetch(address + name, { method: 'HEAD' })).headers.get('content-type'), type, name);
});

test('only the folder of the page is served, and only to browsers on this machine', async (t) => {
  const { ask, folder } = await served(t, { 'index.html': INDEX, '.env': 'KEY=1' });
  symlinkSync(join(folder, '..', 'secret.ts'), join(folder, 'link.ts'));
  for (const path of [
    '/../secret.ts',
    '/%2e%2e/secret.ts',
    '/link.ts',
    '/.env',
    '/gone.ts',
    '/bluemarble/cli/main.js',
  ]) {
    assert.equal((await ask(path)).code, 404, path);
  }
  assert.equal((await ask('/%')).code, 400);
  assert.equal((await ask('/', { host: 'game.example' })).code, 403);
  assert.equal((await ask('/', { origin: 'http://other.example' })).code, 403);
});

test('a folder without a page is refused before the world starts', async () => {
  const open = openGamePage({ folder: tmpdir(), port: 0, gateways: () => '' });
  await assert.rejects(
    open,
    (cause) => cause instanceof StartError && /There is no index\.html in .*--page/.test(cause.message),
  );
});

test('a file that is too large is refused as such, and not as missing', async (t) => {
  const { ask, folder } = await served(t, { 'index.html': INDEX, 'game.wasm': '' });
  truncateSync(join(folder, 'game.wasm'), 64 * 2 ** 20 + 1);
  const { code, body } = await ask('/game.wasm');
  assert.equal(code, 413);
  assert.match(body, /over 64 MiB/);
});

test('only the page itself kills a server, with its key, and only if the operator has allowed that', async (t) => {
  const { folder } = await served(t, { 'index.html': INDEX });
  const pressed: string[] = [];
  const press = async (region: string) =>
    ({ kind: 'killed', node: `${pressed.push(region)}`, successor: 'b' }) as const;
  const options = { folder, port: 0, gateways: () => GATEWAY };
  const [plain, page] = [
    await openGamePage(options),
    await openGamePage({ ...options, killButton: { press, cut: press, mend: press } }),
  ];
  t.after(() => Promise.all([plain.close(), page.close()]));
  const authorization = `Bearer ${new URL(page.address).hash.slice(1)}`;
  for (const deed of ['kill', 'cut', 'mend']) {
    const send = async (address: string, headers: Record<string, string>, method = 'POST') =>
      (await fetch(new URL(`/bluemarble/${deed}/east`, address), { method, headers })).status;
    assert.equal(new URL(plain.address).hash, '');
    assert.equal(await send(plain.address, { authorization }), 405);
    assert.equal(await send(page.address, {}), 403);
    assert.equal(await send(page.address, { authorization: 'Bearer other' }), 403);
    assert.equal(await send(page.address, { authorization, origin: 'http://other.example' }), 403);
    assert.equal(await send(page.address, { authorization }, 'GET'), 404);
    assert.equal(await send(page.address, { authorization }), 200);
  }
  assert.deepEqual(pressed, ['east', 'east', 'east']);
});
