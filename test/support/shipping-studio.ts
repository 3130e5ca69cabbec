// A studio that ships its game to throwaway servers: its packed project, its bucket, and the authorities of its domain.
//
// All share one network namespace that has only loopback. The studio is the user `dev` of each server, and reaches root
// only by ssh. Its home outlasts the servers. Each server's unit `registry` serves npm's packages from there.
import assert from 'node:assert/strict';
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { cpSync, mkdirSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { createInterface } from 'node:readline';
import { shellWord } from '../../src/base/shell-word.ts';
import { packInto } from '../../tools/pack.ts';
import { bootDebianServer, type DebianServer } from './debian-server.ts';
import type { Ending } from './players.ts';
import type { Ran } from './program.ts';
import { folderOf } from './real-world.ts';
import { S3_ENV } from './s3-server.ts';
import { waitUntil } from './wait-until.ts';

const ROOT = join(import.meta.dirname, '../..');
/** Caddy signs for such a name by itself. certbot asks Pebble. */
export const DOMAIN = 'farm.localhost';
export const CONSOLE = `staff.${DOMAIN}`;
/** ssh reaches each server here too, but the domain doesn't point here. */
export const OTHER_ADDRESS = '127.0.0.2';
const REGISTRY_PORT = 4_873;
const CADDY_AUTHORITY = '/var/lib/caddy/.local/share/caddy/pki/authorities/local';
const PEBBLE = {
  listenAddress: '127.0.0.1:14000',
  managementListenAddress: '127.0.0.1:15000',
  certificate: `${CADDY_AUTHORITY}/root.crt`,
  privateKey: `${CADDY_AUTHORITY}/root.key`,
  httpPort: 80,
  tlsPort: 443,
};
const SET_UP = `echo 127.0.0.1 localhost server ${DOMAIN} ${CONSOLE} >/etc/hosts; : >/etc/resolv.conf
  useradd --uid 1500 dev; chown -R dev /home/dev
  useradd --create-home admin; echo 'admin ALL=(ALL) NOPASSWD: ALL' >/etc/sudoers.d/admin
  useradd --create-home guest
  # The studio's Node.js gets a copy of its own, because the installer must install this library for the server's.
  dpkg -x /opt/debian/libatomic1_*.deb /opt/studio; cp /opt/studio/usr/lib/*/* /opt/studio
  [ -e /home/dev/.ssh/id_ed25519 ] || runuser -u dev -- ssh-keygen -q -t ed25519 -N '' -f /home/dev/.ssh/id_ed25519
  echo ${DOMAIN},${OTHER_ADDRESS} "$(cat /etc/ssh/ssh_host_ed25519_key.pub)" >/etc/ssh/ssh_known_hosts
  printf '%s\\n' registry=http://127.0.0.1:${REGISTRY_PORT} fetch-retries=0 >/etc/npmrc
  printf '%s\\n' '[Service]' Environment=LD_LIBRARY_PATH=/opt/studio WorkingDirectory=/home/dev \\
    'ExecStart=/opt/studio/node registry.mts ${REGISTRY_PORT} npm farm/package-lock.json node/package-lock.json' \\
    '[Install]' WantedBy=multi-user.target >/etc/systemd/system/registry.service
  systemctl enable --now registry
  mkdir -p ${CADDY_AUTHORITY} /etc/letsencrypt
  openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -noenc -subj /CN=test -days 90 \\
    -keyout ${PEBBLE.privateKey} -out ${PEBBLE.certificate}
  chmod -R a+rwX /var/lib/caddy
  printf '%s\\n' server=https://${PEBBLE.listenAddress}/dir no-verify-ssl=true >/etc/letsencrypt/cli.ini
  echo '${JSON.stringify({ pebble: PEBBLE })}' >/etc/pebble.json
  systemd-run -E PEBBLE_VA_NOSLEEP=1 -E PEBBLE_WFE_NONCEREJECT=0 pebble -config /etc/pebble.json`;
const TRUST = `NODE_TLS_REJECT_UNAUTHORIZED=0 node -e "fetch('https://${PEBBLE.managementListenAddress}/roots/0')
  .then((answer) => answer.text()).then(console.log)" >/etc/authorities.pem; cat ${PEBBLE.certificate} >>/etc/authorities.pem`;
const STUDIO_ENV = Object.entries({
  ...S3_ENV,
  PATH: '/opt/studio:/home/dev/farm/node_modules/.bin:/usr/bin:/bin',
  LD_LIBRARY_PATH: '/opt/studio',
  NODE_EXTRA_CA_CERTS: '/etc/authorities.pem',
}).map((pair) => pair.join('='));

export interface RentedServer extends DebianServer {
  /** Runs a shell script in the studio's project. */
  atStudio(script: string): Promise<Ran>;
}

export interface ShippingStudio {
  readonly bucket: string;
  /** Boots a new server, on which ssh admits these of `root`, `admin` with sudo, and `guest` without. */
  rent(...users: readonly string[]): Promise<RentedServer>;
}

export async function openShippingStudio(t: Ending): Promise<ShippingStudio> {
  const { networkOf, bucket } = await openNetwork(t);
  const home = folderOf(t);
  const project = join(home, 'farm');
  await makeProject(home, project);
  const binds = [`--bind=${home}:/home/dev`, `--bind-ro=${process.execPath}:/opt/studio/node`];
  const rent = async (...users: readonly string[]): Promise<RentedServer> => {
    const server = await bootDebianServer(t, { networkOf, binds });
    await server.read(SET_UP);
    for (const user of users) await server.read(`install -D /home/dev/.ssh/*.pub ~${user}/.ssh/authorized_keys`);
    await waitUntil('Pebble answers', async () => (await server.run(TRUST)).code === 0);
    const asDev = `cd /home/dev/farm; runuser -u dev -- env ${STUDIO_ENV.join(' ')} sh -ec`;
    return { ...server, atStudio: (script) => server.run(`${asDev} ${shellWord(script)}`) };
  };
  return { bucket, rent };
}

/** The bucket's process holds the namespace. */
async function openNetwork(t: Ending): Promise<{ readonly networkOf: number; readonly bucket: string }> {
  const program = [process.execPath, join(import.meta.dirname, 's3-program.ts')];
  const words = ['--net', 'sh', '-c', 'ip link set lo up && exec "$@"', 'sh', ...program];
  const s3 = spawn('unshare', words, { stdio: ['ignore', 'pipe', 'inherit'] });
  const ended = once(s3, 'exit');
  t.after(async () => void (s3.kill() && (await ended)));
  const [bucket] = await Promise.race([once(createInterface(s3.stdout), 'line'), ended]);
  assert.ok(typeof bucket === 'string' && s3.pid !== undefined, "SeaweedFS didn't start");
  return { networkOf: s3.pid, bucket };
}

async function makeProject(home: string, project: string): Promise<void> {
  const env = Object.fromEntries(Object.entries(process.env).filter(([name]) => !name.startsWith('npm_')));
  const npm = (cwd: string, ...words: readonly string[]): unknown =>
    execFileSync('npm', [...words, `--cache=${home}/npm`, '--no-audit', '--no-fund'], { cwd, env });
  cpSync(join(ROOT, 'bin/new-game'), project, { recursive: true });
  const manifest = { name: 'farm', type: 'module', scripts: { test: 'bluemarble test' } };
  writeFileSync(join(project, 'package.json'), JSON.stringify(manifest));
  npm(project, 'install', '--package-lock-only', `./${basename(await packInto(project))}`, '@aws-sdk/client-s3');
  // These two leave in the cache what the server's installs ask for: the project's packages, and a newer Node.js.
  npm(project, 'ci');
  cpSync(join(ROOT, 'bin/node'), join(home, 'node'), { recursive: true });
  npm(join(home, 'node'), 'ci');
  mkdirSync(join(home, '.ssh'));
  cpSync(join(import.meta.dirname, 'locked-registry.ts'), join(home, 'registry.mts'));
}
