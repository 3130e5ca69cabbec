// Tests `bluemarble world deploy`, and gives its files to the real systemd-analyze and nginx.
import assert from 'node:assert/strict';
import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { appendFileSync, existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import http from 'node:http';
import https from 'node:https';
import { dirname, join, matchesGlob } from 'node:path';
import { text } from 'node:stream/consumers';
import test from 'node:test';
import { WebSocket } from 'ws';
import { issue } from '../../../src/adapters/pki/authority.ts';
import { findProgram } from '../../../src/adapters/servers/server-process.ts';
import type waving from '../../../examples/world.ts';
import { connect } from '../../../src/client/index.ts';
import { authority } from '../../support/certificates.ts';
import { deploy, linkedProject } from '../../support/deployed-project.ts';
import { freeBasePort } from '../../support/free-base-port.ts';
import { CLIENT, TestIssuer } from '../../support/issuer.ts';
import { runCommand } from '../../support/program.ts';
import { allUp, end, folderOf, until, up } from '../../support/real-world.ts';
import { PATIENCE_MS, waitUntil } from '../../support/wait-until.ts';

const NGINX = findProgram('nginx');
const withoutNginx = NGINX === undefined && process.env['REQUIRE_ENGINES'] === undefined && 'nginx is not installed';
const written = (project: string, name: string) => readFileSync(join(project, 'deploy', name), 'utf8');

function addLogIn(project: string, issuer: string) {
  const logIns = JSON.stringify({ google: { issuer, client: CLIENT } });
  appendFileSync(join(project, 'world.ts'), `export const logIns = ${logIns};\n`);
}

test('deploy is safe to repeat, keeps an edited file, and keeps worlds out of the image', (t) => {
  const project = linkedProject(t);
  mkdirSync(join(project, 'old/world [1]'), { recursive: true });
  writeFileSync(join(project, 'old/world [1]/world.key'), '');
  assert.equal(deploy(project, 'docker').status, 0);
  assert.match(written(project, 'Dockerfile.dockerignore'), /^old\/world \?1\?$/m);

  appendFileSync(join(project, 'deploy/Dockerfile'), '# mine\n');
  const refused = deploy(project, 'systemd', 'docker');
  assert.equal(refused.status, 2);
  assert.match(refused.stderr, /would change deploy\/Dockerfile\..*--force/);
  assert.deepEqual(JSON.parse(deploy(project, 'systemd', 'docker', '--force', '--json').stdout).files, [
    { file: '.dockerignore', state: 'unchanged' },
    { file: 'deploy/my-game.service', state: 'written' },
    { file: 'deploy/command.sh', state: 'written' },
    { file: 'deploy/Dockerfile', state: 'replaced' },
    { file: 'deploy/Dockerfile.dockerignore', state: 'unchanged' },
  ]);
  assert.match(written(project, 'my-game.service'), /^OOMPolicy=continue$/m);
  if (findProgram('systemd-analyze') === undefined) return;
  const verified = spawnSync('systemd-analyze', ['verify', join(project, 'deploy/my-game.service')]);
  assert.equal(verified.status, 0, String(verified.stderr));
});

test("both of Docker's builders leave secrets out, and the project keeps its own lines", (t) => {
  const project = linkedProject(t);
  const file = join(project, '.dockerignore');
  const linesAfterDeploy = (...words: string[]): readonly string[] => {
    assert.equal(deploy(project, 'docker', ...words).status, 0);
    assert.equal(readFileSync(file, 'utf8'), written(project, 'Dockerfile.dockerignore'));
    return readFileSync(file, 'utf8').split('\n');
  };
  writeFileSync(file, 'art\r\n.git');
  assert.deepEqual(linesAfterDeploy().slice(0, 2), ['art', '.git']);
  appendFileSync(file, '!deploy\n');
  const lines = linesAfterDeploy('--force');
  assert.equal(lines[2], '!deploy');
  for (const line of ['deploy/keys', '**/.env*', '**/privkey.pem']) assert.ok(lines.indexOf(line) > 2, line);
  assert.deepEqual(linesAfterDeploy(), lines);
});

test('key files of other services stay out of the image, whatever their names', (t) => {
  const project = linkedProject(t);
  const key = `-----BEGIN PRIVATE KEY-----\n${'A'.repeat(64)}\n-----END PRIVATE KEY-----\n`;
  const secret = {
    'farm-4f2a.json': JSON.stringify({ private_key: key }),
    'certs/server.pem': key,
    'certs/AuthKey_X1.p8': key,
    'android/user.keystore': '',
  };
  const plain = { 'certs/ca.pem': '-----BEGIN CERTIFICATE-----', 'maps/key.json': '{}' };
  for (const [path, text] of Object.entries({ ...secret, ...plain })) {
    mkdirSync(dirname(join(project, path)), { recursive: true });
    writeFileSync(join(project, path), text);
  }
  assert.equal(deploy(project, 'docker').status, 0);
  const lines = readFileSync(join(project, '.dockerignore'), 'utf8').split('\n');
  const copied = Object.keys({ ...secret, ...plain }).filter((path) => !lines.some((line) => matchesGlob(path, line)));
  assert.deepEqual(copied, Object.keys(plain));
});

test("a server skips the project's prepare script, which calls a dev tool, and runs postinstall", (t) => {
  const [project, server] = [linkedProject(t), folderOf(t)];
  assert.equal(deploy(project, 'docker').status, 0);
  const scripts = { prepare: 'missing-tool', postprepare: 'missing-tool', postinstall: 'touch installed' };
  mkdirSync(server, { recursive: true });
  writeFileSync(join(server, 'package.json'), JSON.stringify({ scripts }));
  writeFileSync(join(server, 'package-lock.json'), '{"lockfileVersion":3,"packages":{"":{}}}');
  const [, install = ''] = /^RUN (.*npm ci.*)$/m.exec(written(project, 'Dockerfile')) ?? [];
  const env = { PATH: process.env['PATH'], HOME: server, npm_config_offline: 'true', npm_config_audit: 'false' };
  const { status, stderr } = spawnSync('sh', ['-c', install], { cwd: server, env, encoding: 'utf8' });
  assert.deepEqual([status, existsSync(join(server, 'installed'))], [0, true], stderr);
});

test("deploy refuses a project whose servers wouldn't find a package", (t) => {
  const project = linkedProject(t);
  addLogIn(project, 'http://127.0.0.1:1');
  assert.match(deploy(project, 'docker').stderr, /Run `npm install --save-prod jose openid-client`/);
  assert.ok(!existsSync(join(project, 'deploy')));
  assert.match(deploy(linkedProject(t, { bluemarble: 'file:../a.tgz' }), 'docker').stderr, /outside the project/);
});

test('deploy refuses a backup or a page that its files would not use', (t) => {
  const project = linkedProject(t);
  assert.match(deploy(project, 'systemd', 'docker', '--backup', 's3://bucket/game').stderr, /take --backup/);
  assert.match(deploy(project, 'caddy', '--domain', 'localhost', '--page', 'page').stderr, /takes --page/);
  assert.ok(!existsSync(join(project, 'deploy')));
});

test("Git ignores the secrets that a cluster's commands read, but not its manifest", (t) => {
  const project = linkedProject(t);
  assert.equal(deploy(project, 'kubernetes', '--image', 'registry.example/my-game:1').status, 0);
  const git = (...words: string[]) => spawnSync('git', words, { cwd: project, encoding: 'utf8' }).stdout;
  git('init');
  const secrets = ['deploy/privkey.pem'];
  assert.deepEqual(git('check-ignore', 'deploy/kubernetes.yaml', ...secrets).match(/.+/g), secrets);
});

test('behind nginx, players play, log-ins return there, and a key needs TLS', { skip: withoutNginx }, async (t) => {
  const project = linkedProject(t, { jose: '*', 'openid-client': '*' });
  addLogIn(project, (await TestIssuer.open(t)).address);
  assert.equal(deploy(project, 'nginx', '--domain', 'localhost').status, 0);
  const port = await freeBasePort();
  const [players, plain, secure] = [port + 80, port + 90, port + 91];
  const ports = ['--port', `${port}`, '--players-port', `${players}`];
  const world = up(t, folderOf(t), '--world', join(project, 'world.ts'), ...ports);

  const by = await authority();
  const { certificate, key } = await issue(by, { title: 'players', dnsName: 'localhost', days: 1 });
  writeFileSync(join(project, 'fullchain.pem'), certificate);
  writeFileSync(join(project, 'privkey.pem'), key);
  // A studio may also let the same block serve plain HTTP.
  const site = written(project, 'nginx.conf')
    .replaceAll(/:748(\d) /g, (_, at) => `:${players + Number(at)} `)
    .replaceAll('/etc/letsencrypt/live/localhost', project)
    .replaceAll('/var/www/my-game', join(project, 'page'))
    .replace('listen [::]:443 ssl;', '')
    .replace('listen 443 ssl;', `listen 127.0.0.1:${secure} ssl; listen 127.0.0.1:${plain};`);
  const main = `daemon off; master_process off; pid nginx.pid; events {} http { access_log off;\n${site}}`;
  writeFileSync(join(project, 'main.conf'), main);
  const nginx = spawn(NGINX ?? 'nginx', ['-p', project, '-e', 'stderr', '-c', 'main.conf'], { stdio: 'inherit' });
  t.after(() => nginx.kill('SIGKILL'));
  const [viaHttp, viaTls] = [`http://localhost:${plain}`, `https://localhost:${secure}`];
  const ask = async (url: string, options = {}, body = '') => {
    const request = (url.startsWith('https') ? https : http).request(url, { ...options, ca: by.certificate });
    const [reply] = await once(request.end(body), 'response');
    return { status: reply.statusCode, to: reply.headers.location, body: await text(reply) };
  };
  await until(world, allUp);
  await waitUntil('nginx answers', () =>
    ask(`${viaTls}/v1/calls`).then(
      ({ status }) => status === 200,
      () => false,
    ),
  );
  assert.equal((await ask(`${viaTls}/v1/status`)).status, 404);
  assert.match((await ask(viaTls)).body, /<title>Waves/);
  assert.equal((await ask(`${viaTls}/world.ts`)).status, 404);
  assert.equal((await ask(`${viaTls}/readyz`)).status, 200);

  class TrustingSocket extends WebSocket {
    constructor(url: string) {
      super(url, { ca: by.certificate });
    }
  }
  const urls = [`wss://localhost:${secure}/v1/ws`];
  const entrance = connect<typeof waving>(urls, {
    WebSocket: TrustingSocket,
    deadlineMs: PATIENCE_MS,
    unavailableMs: PATIENCE_MS,
  });
  const me = await entrance.enter({ name: 'ann', password: 'long enough' });
  t.after(() => me.session.close());
  await me.waves.wave().orThrow();

  const query = new URLSearchParams({ nonce: 'n'.repeat(43), to: 'http://127.0.0.1:1/done' });
  const { to: page } = await ask(`${viaTls}/v1/log-in/google?${query}`);
  const back = (await ask(page)).to;
  assert.equal(new URL(back).origin, viaTls);
  assert.ok(new URL((await ask(back)).to).searchParams.has('ticket'));

  const shop = await runCommand([
    'access',
    'keys',
    'add',
    'shop',
    '--may',
    'holdings.give',
    '--gold-a-day',
    '9',
    '--data',
    world.folder,
  ]);
  assert.equal(shop.code, 0, shop.err);
  const headers = { Authorization: `Bearer ${shop.out}`, 'Idempotency-Key': 'order-1', 'X-Forwarded-Proto': 'https' };
  const order = JSON.stringify({ args: { player: me.session.player, gold: 5 }, why: 'order 1' });
  const buy = (origin: string) => ask(`${origin}/v1/calls/holdings.give`, { method: 'POST', headers }, order);
  const refused = await buy(viaHttp);
  assert.equal(refused.status, 403, refused.body);
  const bought = await buy(viaTls);
  assert.equal(bought.status, 200, bought.body);
  me.session.close();
  await end(world, 'SIGINT');
});

test('deploy refuses a realm or a bucket that pods could not use, and writes nothing', (t) => {
  const project = linkedProject(t);
  const refusal = (...words: readonly string[]): string => {
    const { status, stderr } = deploy(project, 'kubernetes', ...words);
    assert.equal(status, 2, stderr);
    return stderr;
  };
  const image = ['--image', 'registry.example/my-game:1'];
  assert.match(refusal(...image, '--backup', '/mnt/backup'), /need a bucket in S3/);
  assert.match(refusal('--realm', 'asia'), /realms: true/);
  writeFileSync(join(project, 'world.ts'), readFileSync(join(import.meta.dirname, '../../support/door-world.ts')));
  assert.equal(deploy(project, 'kubernetes', ...image).status, 0);
  assert.match(refusal('--realm', 'asia'), /Put that folder at deploy\/keys/);
  mkdirSync(join(project, 'deploy/keys'));
  writeFileSync(join(project, 'deploy/keys/authority.key'), '');
  assert.match(refusal('--realm', 'asia,gateway', '--domain', 'play.example.com'), /already uses the name gateway/);
  assert.equal(existsSync(join(project, 'deploy/realm-asia.yaml')), false);
});

test("a new image keeps the manifest's bucket", (t) => {
  const project = linkedProject(t, { '@aws-sdk/client-s3': '3' });
  const manifestAfter = (...words: readonly string[]): string => {
    const { status, stderr } = deploy(project, 'kubernetes', '--force', ...words);
    assert.equal(status, 0, stderr);
    return readFileSync(join(project, 'deploy/kubernetes.yaml'), 'utf8');
  };
  const bucket = 's3://bucket/game?endpoint=https://s3.invalid&region=eu';
  const first = manifestAfter('--image', 'registry.example/game:1', '--backup', bucket);
  assert.equal(manifestAfter('--image', 'registry.example/game:2'), first.replaceAll('game:1', 'game:2'));
});

test('the command and the manifest both warn that one pod has one copy', (t) => {
  const project = linkedProject(t);
  for (const topology of ['one', 'small']) {
    const words = ['--force', '--image', 'game:1', '--topology', topology];
    const { status, stdout, stderr } = deploy(project, 'kubernetes', ...words);
    assert.equal(status, 0, stderr);
    for (const said of [stdout, written(project, 'kubernetes.yaml')])
      assert.equal(said.includes('A damaged or lost volume needs the backup'), topology === 'one', said);
  }
});
