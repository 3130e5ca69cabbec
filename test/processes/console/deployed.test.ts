// `world deploy --console` gives the console a name of its own, and real Caddy and nginx pass it on.
import assert from 'node:assert/strict';
import { spawn, spawnSync } from 'node:child_process';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { request } from 'node:https';
import { join } from 'node:path';
import test from 'node:test';
import { issue } from '../../../src/adapters/pki/authority.ts';
import { findProgram } from '../../../src/adapters/servers/server-process.ts';
import { openConsole } from '../../../src/host/console/open-console.ts';
import { findWorld } from '../../../src/host/core/world-folder.ts';
import { caddySite } from '../../../src/host/deploy/caddy.ts';
import { nginxSite } from '../../../src/host/deploy/nginx.ts';
import { CONSOLE_PORT } from '../../../src/host/deploy/project.ts';
import { SIGN_IN_PATH } from '../../../src/wire/console/session.ts';
import { authority } from '../../support/certificates.ts';
import { deploy, linkedProject } from '../../support/deployed-project.ts';
import { freeBasePort } from '../../support/free-base-port.ts';
import { StaffedWorld } from '../../support/staffed-world.ts';
import { waitUntil } from '../../support/wait-until.ts';

const [GAME, STAFF] = ['play.example.com', 'staff.example.com'];

test("each deployment serves the console, and none under the game's name", (t) => {
  const project = linkedProject(t, { '@aws-sdk/client-s3': '3' });
  const words = [
    'server',
    'nginx',
    'kubernetes',
    '--image',
    'game:1',
    '--domain',
    GAME,
    '--backup',
    's3://bucket/game',
  ];
  assert.match(deploy(project, ...words, '--console', GAME).stderr, /needs another name/);
  const { status, stderr } = deploy(project, ...words, '--console', STAFF);
  assert.equal(status, 0, stderr);
  const read = (name: string): string => readFileSync(join(project, 'deploy', name), 'utf8');
  const options = (file: string): string => read(file).replaceAll(/", ?"/g, ' ');
  for (const file of ['my-game.service', 'Dockerfile'])
    assert.ok(options(file).includes(`--console https://${STAFF} --console-listen 127.0.0.1:7391`), file);
  const pods = options('kubernetes.yaml').split('---\n');
  const serving = pods.filter((each) => each.includes(`--console https://${STAFF} --console-listen 0.0.0.0:7391`));
  const kind = /kind: (\w+) \}/.exec(pods.find((each) => each.includes('name: console }')) ?? '')?.[1];
  assert.deepEqual(
    serving.map((each) => /metadata: \{ name: (\w+)/.exec(each)?.[1]),
    [kind],
  );
  assert.equal(JSON.parse(read('server.json')).console, STAFF);
  assert.equal(read('nginx.conf').split(`server_name ${STAFF};`).length, 3, 'HTTPS, and the redirect to it');
  assert.ok(read('install.sh').includes(`\nconsole=${STAFF}\n`));
  assert.equal(spawnSync('sh', ['-n', join(project, 'deploy/install.sh')]).status, 0);
});

/** The sites listen at `port` on loopback, with the certificate in `folder`. */
function settingsOf(proxy: 'caddy' | 'nginx', staffed: StaffedWorld, port: number): string {
  const project = { name: 'farm', topology: staffed.seed.topology, console: STAFF };
  const files = `${staffed.folder}/site`;
  if (proxy === 'caddy') {
    const sites = caddySite(project, GAME)
      .replace(`\n${GAME} {`, `\nhttp://${GAME}:${port + 2} {`)
      .replace(`\n${STAFF} {`, `\nhttps://${STAFF}:${port} {\ntls ${files}.crt ${files}.key`);
    // HTTP/3 would need the UDP port by which tests reserve this one.
    return `{\nservers {\nprotocols h1 h2\n}\nadmin off\nauto_https off\ndefault_bind 127.0.0.1\nhttps_port ${port}\n}\n${sites}`;
  }
  const sites = nginxSite(project, GAME)
    .replaceAll('listen [::]:443 ssl;', '')
    .replaceAll('listen 443', `listen 127.0.0.1:${port}`)
    .replaceAll(
      /\/etc\/letsencrypt\S+\/(fullchain|privkey)\.pem/g,
      (_, file) => files + (file === 'privkey' ? '.key' : '.crt'),
    );
  return `daemon off; master_process off; pid nginx.pid; events {} http { access_log off;\n${sites}}`;
}

for (const front of ['caddy', 'nginx', "the players' certificate"] as const) {
  const proxy = front === 'caddy' || front === 'nginx' ? front : undefined;
  const skip = proxy !== undefined && findProgram(proxy) === undefined && `${proxy} is not installed`;
  test(`staff sign in over HTTPS with ${front}`, { skip }, async (t) => {
    const [staffed, port, signer] = [await StaffedWorld.open(t), await freeBasePort(), await authority()];
    const { folder, waitingClock: clock } = staffed;
    const { certificate, key } = await issue(signer, { title: STAFF, dnsName: STAFF, days: 1 });
    const files = join(folder, proxy === undefined ? 'certs/players' : 'site');
    mkdirSync(join(folder, 'certs'));
    writeFileSync(`${files}.crt`, certificate);
    writeFileSync(`${files}.key`, key, { mode: 0o600 });
    const own = proxy === undefined ? port : port + 1;
    const plan = { origin: `https://${STAFF}`, host: '127.0.0.1', port: own, provider: undefined, trustProxy: [] };
    const world = () => findWorld(folder) ?? assert.fail('the folder has a world');
    const server = await openConsole({ ...plan, isStaging: true }, { world, clock, failed: assert.ifError });
    t.after(() => server.close());
    if (proxy !== undefined) {
      writeFileSync(`${folder}/Caddyfile`, settingsOf(proxy, staffed, port).replace(`:${CONSOLE_PORT}`, `:${own}`));
      const words = proxy === 'caddy' ? ['run'] : ['-p', folder, '-e', 'stderr', '-c', 'Caddyfile'];
      const child = spawn(findProgram(proxy) ?? proxy, words, { cwd: folder, env: { HOME: folder }, stdio: 'ignore' });
      t.after(() => child.kill('SIGKILL'));
    }
    const body = JSON.stringify({ key: await staffed.keyOf('mara', { role: 'support' }) });
    const signIn = (origin: string) =>
      new Promise<string | undefined>((resolve) => {
        const headers = { host: STAFF, origin, 'content-type': 'application/json' };
        const to = { host: '127.0.0.1', port, servername: STAFF, ca: signer.certificate, agent: false };
        request({ ...to, method: 'POST', path: SIGN_IN_PATH, headers }, (reply) =>
          resolve(`${reply.resume().statusCode} ${reply.headers['set-cookie']}`),
        )
          .on('error', () => resolve(undefined))
          .end(body);
      });
    assert.match(await waitUntil(`${front} answers`, () => signIn(`https://${STAFF}`)), /^200 __Host-.*; Secure$/);
    assert.equal(await signIn(`https://${GAME}`), '403 undefined');
  });
}
