// Runs the wrapper of `bluemarble world deploy` in a real shell, and its site in real Caddy.
import assert from 'node:assert/strict';
import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, readFileSync, readlinkSync, statSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { dirname } from 'node:path';
import test, { type TestContext } from 'node:test';
import { findProgram } from '../../../src/adapters/servers/server-process.ts';
import { environmentFile } from '../../../src/host/deploy/server-secrets.ts';
import { wrapperScript } from '../../../src/host/deploy/wrapper.ts';
import { deploy, linkedProject } from '../../support/deployed-project.ts';
import { freeBasePort } from '../../support/free-base-port.ts';
import { folderOf } from '../../support/real-world.ts';
import { waitUntil } from '../../support/wait-until.ts';

const CADDY = findProgram('caddy');
const withoutCaddy = CADDY === undefined && process.env['REQUIRE_ENGINES'] === undefined && 'Caddy is not installed';
const asRoot = { skip: process.getuid?.() !== 0 && 'the wrapper needs root' };

function write(file: string, text: string): void {
  mkdirSync(dirname(file), { recursive: true });
  writeFileSync(file, text, { mode: 0o755 });
}

/** Moves the server's folders into the test's. The project's `bluemarble` prints its words and its environment. */
function wrapperIn(t: TestContext) {
  const root = folderOf(t);
  const script = wrapperScript({ name: 'farm', worldFile: 'world.ts' });
  write(`${root}/farm`, script.replaceAll(/\/(?:var|srv|etc)\//g, `${root}$&`).replace('user=farm', 'user=root'));
  write(`${root}/srv/farm/node_modules/.bin/bluemarble`, '#!/bin/sh\necho "$@"; env');
  write(`${root}/bin/systemctl`, `#!/bin/sh\necho "$@" >>${root}/orders`);
  const env = { PATH: `${root}/bin:${process.env['PATH']}`, AWS_ACCESS_KEY_ID: 'other', AWS_PROFILE: 'other' };
  return { root, env, farm: (...words: string[]) => spawnSync(`${root}/farm`, words, { env, encoding: 'utf8' }) };
}

test("the wrapper gives a command the service's secrets, world and project", asRoot, (t) => {
  const { root, farm } = wrapperIn(t);
  const secret = String.raw`a "b" 'c' \d $(e) ${'`f`'} * = g`;
  const own = "# mine\nUP_OPTIONS=--join 10.0.0.1 --token x\nQUOTED='a \\b'\n";
  write(`${root}/etc/farm.env`, own + environmentFile(new Map([['AWS_ACCESS_KEY_ID', secret]])));
  const { stdout, stderr } = farm('replay', 'economy:8', '--world', 'world.ts');
  const [words, ...variables] = stdout.split('\n');
  assert.equal(words, `replay economy:8 --world ${root}/srv/farm/world.ts`, stderr);
  for (const line of [`AWS_ACCESS_KEY_ID=${secret}`, 'UP_OPTIONS=--join 10.0.0.1 --token x', 'QUOTED=a \\b'])
    assert.ok(variables.includes(line), `${line} in ${stdout}`);
  assert.doesNotMatch(stdout, /other/);
  assert.ok(variables.includes(`PWD=${root}/var/lib/farm.work`));
  assert.equal(readlinkSync(`${root}/var/lib/farm.work/.bluemarble`), `${root}/var/lib/farm`);
});

test(
  "the wrapper keeps temporary files on the world's disk, unless the operator names a usable folder",
  asRoot,
  (t) => {
    const { root, env } = wrapperIn(t);
    const folderWith = (more: object) =>
      /^TMPDIR=(.*)/m.exec(spawnSync(`${root}/farm`, { env: { ...env, ...more }, encoding: 'utf8' }).stdout)?.[1];
    const own = `${root}/var/lib/farm.work/.tmp`;
    assert.deepEqual([{}, { TMPDIR: `${root}/missing` }, { TMPDIR: root }].map(folderWith), [own, own, root]);
    assert.ok(statSync(own).isDirectory());
  },
);

test("the wrapper never founds or restores a world in the service's folder", asRoot, (t) => {
  const { farm } = wrapperIn(t);
  assert.match(farm().stdout, /^status\n/);
  assert.match(farm('up').stdout, /^up --service --existing /);
  assert.match(farm('--port', '1').stdout, /^up --port 1 --service --existing /);
  assert.equal(farm('up', '--backup', 'x').status, 2);
  assert.match(farm('up', '--backup', 'x', '--data', 'y').stdout, /^up --backup x --data y\n/);
});

test('adopt gives the service a restored world, keeps the former one, and refuses a trial', asRoot, (t) => {
  const { root, farm } = wrapperIn(t);
  const [data, work] = [`${root}/var/lib/farm`, `${root}/var/lib/farm.work`];
  write(`${data}/world.json`, 'former');
  for (const name of ['restored', 'trial']) write(`${work}/${name}/world.json`, name);
  write(`${work}/trial/.from-backup.json`, JSON.stringify({ isSealed: true }, null, 2));
  for (const name of ['trial', 'missing', '.bluemarble']) assert.equal(farm('adopt', name).status, 2);
  const { stdout, stderr } = farm('adopt', 'restored');
  assert.equal(readFileSync(`${data}/world.json`, 'utf8'), 'restored', stderr);
  assert.equal(readFileSync(`${/is in (\S+)\./.exec(stdout)?.[1]}/world.json`, 'utf8'), 'former');
  assert.equal(farm('adopt', 'restored').status, 2);
  assert.equal(readFileSync(`${root}/orders`, 'utf8'), 'stop farm\nstart farm\n');
});

test(
  "Caddy serves the page, and passes only players' paths to a gateway that runs",
  { skip: withoutCaddy },
  async (t) => {
    const [project, port] = [linkedProject(t), await freeBasePort()];
    assert.equal(deploy(project, 'caddy', '--domain', 'localhost').status, 0);
    const gateway = createServer(({ url }, reply) => reply.end(`gateway ${url}`)).listen(port + 81, '127.0.0.1');
    t.after(() => void gateway.close().closeAllConnections());
    await once(gateway, 'listening');
    const site = readFileSync(`${project}/deploy/Caddyfile`, 'utf8')
      .replaceAll(/:748(\d)/g, (_, at) => `:${port + 80 + Number(at)}`)
      .replaceAll('/var/www/my-game', `${project}/page`)
      .replace(/^localhost \{/m, `http://127.0.0.1:${port} {\nbind 127.0.0.1`);
    writeFileSync(`${project}/Caddyfile`, `{\nadmin off\nauto_https off\n}\n${site}`);
    const caddy = spawn(CADDY ?? 'caddy', ['run'], { cwd: project, env: { HOME: project }, stdio: 'ignore' });
    t.after(() => caddy.kill('SIGKILL'));
    const get = (path: string) => fetch(`http://127.0.0.1:${port}${path}`);
    const page = await waitUntil('Caddy answers', () => get('/').catch(() => undefined));
    assert.match(await page.text(), /<title>Waves/);
    assert.match((await get('/main.ts')).headers.get('content-type') ?? '', /^text\/javascript/);
    for (const path of ['/v1/ws', '/v1/calls', '/v1/hooks/votes.voted', '/v1/log-in/google', '/readyz'])
      await waitUntil(`${path} arrives`, async () => (await (await get(path)).text()) === `gateway ${path}`);
    for (const path of ['/v1/status', '/metrics', '/world.ts', '/..%2fworld.ts', '/v1/call/..%2f..%2f..%2fmetrics'])
      assert.equal((await get(path)).status, 404, path);
  },
);
