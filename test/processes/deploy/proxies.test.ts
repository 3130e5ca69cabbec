// Real Caddy and nginx run the sites of `bluemarble world deploy`, behind a load balancer and with Unity's builds.
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { networkInterfaces } from 'node:os';
import test, { type TestContext } from 'node:test';
import { brotliCompressSync, gzipSync } from 'node:zlib';
import { findProgram } from '../../../src/adapters/servers/server-process.ts';
import { caddySite } from '../../../src/host/deploy/caddy.ts';
import { nginxRedirect, nginxSite } from '../../../src/host/deploy/nginx.ts';
import { seedTopology } from '../../../src/services/topology/topology.ts';
import { freeBasePort } from '../../support/free-base-port.ts';
import { folderOf } from '../../support/real-world.ts';
import { waitUntil } from '../../support/wait-until.ts';

type Proxy = 'caddy' | 'nginx';

const PROJECT = { name: 'my-game-with-the-longest-name-1', topology: seedTopology({ world: 'farm' }) };
const hasIpv6 = Object.values(networkInterfaces()).some((all) => all?.some(({ address }) => address === '::1'));

function skipWithout(proxy: Proxy) {
  const isMissing = findProgram(proxy) === undefined && process.env['REQUIRE_ENGINES'] === undefined;
  return { skip: isMissing && `${proxy} is not installed` };
}

/** The site speaks plain HTTP at `port`. nginx redirects at the next port. */
function settingsOf(proxy: Proxy, port: number): string {
  if (proxy === 'caddy') {
    const site = caddySite(PROJECT, 'localhost').replace(/^localhost \{/m, `http://:${port} {\nbind 127.0.0.1`);
    return `{\nadmin off\nauto_https off\n}\n${site}`;
  }
  const site = (nginxSite(PROJECT, 'localhost') + nginxRedirect('localhost'))
    .replaceAll(/ssl_.+/g, '')
    .replaceAll(/listen (\[::\]:)?(80|443 ssl);/g, (_, six, which) =>
      six && !hasIpv6 ? '' : `listen ${six ? '[::1]' : '127.0.0.1'}:${which === '80' ? port + 1 : port};`,
    );
  return `daemon off; master_process off; pid nginx.pid; events {} http { access_log off; gzip on; gzip_types *;\n${site}}`;
}

/** Each gateway answers with its number and the headers that it got. `edit` changes the proxy's settings. */
async function serve(t: TestContext, proxy: Proxy, edit = (settings: string) => settings) {
  const [folder, port] = [folderOf(t), await freeBasePort()];
  for (const at of [0, 1, 2]) {
    const gateway = createServer(({ headers }, reply) => reply.end(JSON.stringify({ at, headers })));
    t.after(() => void gateway.close().closeAllConnections());
    await once(gateway.listen(port + 80 + at, '127.0.0.1'), 'listening');
  }
  const settings = settingsOf(proxy, port)
    .replaceAll(/127\.0\.0\.1:748(\d)\b/g, (_, at) => `127.0.0.1:${port + 80 + Number(at)}`)
    .replaceAll(`/var/www/${PROJECT.name}`, `${folder}/page`);
  mkdirSync(`${folder}/page`, { recursive: true });
  writeFileSync(`${folder}/Caddyfile`, edit(settings));
  const words = proxy === 'caddy' ? ['run'] : ['-p', folder, '-e', 'stderr', '-c', 'Caddyfile'];
  const child = spawn(findProgram(proxy) ?? proxy, words, { cwd: folder, env: { HOME: folder }, stdio: 'ignore' });
  t.after(() => child.kill('SIGKILL'));
  const get = (path: string, headers = {}) => fetch(`http://127.0.0.1:${port}${path}`, { headers });
  await waitUntil(`${proxy} answers`, () => get('/readyz').catch(() => undefined));
  const arrive = async (forwarded: string) => {
    const reply = await get('/v1/ws', { 'x-forwarded-for': forwarded, 'x-forwarded-proto': 'https' });
    return JSON.parse(await reply.text());
  };
  const gatewaysOf = async (forwarded: (at: number) => string): Promise<number> => {
    const arrivals = await Promise.all(Array.from({ length: 60 }, (_, at) => arrive(forwarded(at))));
    return new Set(arrivals.map(({ at }) => at)).size;
  };
  return { page: `${folder}/page`, port, get, arrive, gatewaysOf };
}

for (const proxy of ['caddy', 'nginx'] as const) {
  test(`${proxy} spreads a load balancer's players, and passes their addresses on`, skipWithout(proxy), async (t) => {
    const { arrive, gatewaysOf } = await serve(t, proxy);
    const { headers } = await arrive('203.0.113.7');
    assert.deepEqual([headers['x-forwarded-for'], headers['x-forwarded-proto']], ['203.0.113.7, 127.0.0.1', 'http']);
    assert.equal(await gatewaysOf((at) => `203.0.113.${at}`), 3);
    assert.equal(await gatewaysOf((at) => `2001:db8:${at}::1`), 3);
    assert.equal(await gatewaysOf((at) => `198.51.100.${at}, 203.0.113.7`), 1, "only the balancer's word counts");
  });

  test(`${proxy} doesn't let a player on the internet choose a gateway`, skipWithout(proxy), async (t) => {
    // This makes the test's own address a public one.
    const { gatewaysOf } = await serve(t, proxy, (settings) => settings.replace('127.0.0.0/8', '192.0.2.0/24'));
    assert.equal(await gatewaysOf((at) => `203.0.113.${at}`), 1);
  });

  test(`${proxy} lets the browser unpack Unity's builds, and no other archive`, skipWithout(proxy), async (t) => {
    const { page, get } = await serve(t, proxy);
    const content = Array.from({ length: 2_000 }, (_, at) => at ** 3).join();
    for (const [ending, pack] of Object.entries({ br: brotliCompressSync, gz: gzipSync })) {
      for (const [name, type] of Object.entries({
        'game.framework.js': 'text/javascript',
        'game.wasm': 'application/wasm',
        'game.data': 'application/octet-stream',
        'game.symbols.json': 'application/octet-stream',
      })) {
        writeFileSync(`${page}/${name}.${ending}`, pack(content));
        const reply = await get(`/${name}.${ending}`, { 'accept-encoding': 'gzip, br' });
        const headers = ['content-type', 'cache-control'].map((header) => reply.headers.get(header));
        assert.deepEqual([...headers, (await reply.text()) === content], [type, 'no-cache', true], name);
      }
    }
    writeFileSync(`${page}/map.json.gz`, gzipSync(content));
    assert.deepEqual(Buffer.from(await (await get('/map.json.gz')).arrayBuffer()), readFileSync(`${page}/map.json.gz`));
  });
}

test('nginx answers on IPv6', { skip: skipWithout('nginx').skip || (!hasIpv6 && 'there is no IPv6') }, async (t) => {
  const { port } = await serve(t, 'nginx');
  assert.equal((await fetch(`http://[::1]:${port}/readyz`)).status, 200);
  assert.equal((await fetch(`http://[::1]:${port + 1}/`, { redirect: 'manual' })).status, 301);
});
