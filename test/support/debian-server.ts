// Boots a throwaway Debian server in systemd-nspawn, with its own users, services and /etc.
//
// The test of the whole installer ships to it. Its writes go to an overlay in a temporary folder.
// Invariant: no script runs before the server's own systemd does, because it would reach this machine's files.
import assert from 'node:assert/strict';
import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdirSync, readdirSync, readFileSync, rmdirSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { text } from 'node:stream/consumers';
import { findProgram } from '../../src/adapters/servers/server-process.ts';
import { debianImage } from './debian-image.ts';
import type { Ending } from './players.ts';
import type { Ran } from './program.ts';
import { folderOf } from './real-world.ts';
import { waitUntil } from './wait-until.ts';

const PATH = '/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin';
/** systemd-nspawn keeps its locks in /run, so it gets a /run of its own. */
const BOOT = `set -e; for group in $CGROUPS; do echo $$ >"$group/cgroup.procs"; done; mount -t tmpfs none /run
  mount -t overlay none -o "lowerdir=$IMAGE,upperdir=upper,workdir=work" root; exec systemd-nspawn "$@"`;
const OPTIONS = [
  '--quiet --boot --directory=root --machine=server --register=no --keep-unit --kill-signal=SIGKILL',
  '--console=passive --link-journal=no --resolv-conf=off --timezone=off --settings=no',
].flatMap((line) => line.split(' '));

export interface DebianServer {
  /** Runs a shell script as the server's root, without this machine's environment. */
  run(script: string): Promise<Ran>;
  /** Like `run`, but the script must succeed. Returns what it has printed. */
  read(script: string): Promise<string>;
  /** Kills all its processes at once. */
  crash(): Promise<void>;
  /** Boots it again after a crash. */
  boot(): Promise<void>;
}

export interface ServerPlace {
  /** The server joins this process's network namespace. */
  readonly networkOf: number;
  /** Each is an option of systemd-nspawn that shows the server a path of this machine. */
  readonly binds: readonly string[];
}

/** Returns why no such server can run here, or `false` if one can. */
export function whyNoDebianServer(): string | false {
  if (process.getuid?.() !== 0) return 'only root can boot a throwaway server';
  if (['mmdebstrap', 'systemd-nspawn', 'ip'].some((name) => findProgram(name) === undefined))
    return "a throwaway server needs Debian's packages mmdebstrap, systemd-container and iproute2";
  const overlay = 'mount -t tmpfs none /mnt && cd /mnt && mkdir a b c && mount -t overlay none -o lowerdir=a:b c';
  const tried = spawnSync('unshare', ['--mount', '--net', 'sh', '-c', overlay], { encoding: 'utf8' });
  if (tried.status !== 0) return `no namespaces with an overlay here: ${tried.error?.message ?? tried.stderr}`;
  const groups = ownCgroups();
  const mayWrite = groups.length > 0 && groups.every((group) => spawnSync('test', ['-w', group]).status === 0);
  return !mayWrite && "a throwaway server's systemd needs a writable /sys/fs/cgroup";
}

/** Returns a new server, once its services run. It ends with the test. */
export async function bootDebianServer(t: Ending, { networkOf, binds }: ServerPlace): Promise<DebianServer> {
  const image = await debianImage();
  let crash = async (): Promise<void> => {};
  t.after(() => crash());
  const folder = dirname(folderOf(t));
  for (const name of ['upper', 'work', 'root']) mkdirSync(join(folder, name));
  let init = '';
  const run = async (script: string): Promise<Ran> => {
    const words = [`--target=${init}`, '--all', '--root', '--wd', 'sh', '-ec', script];
    const child = spawn('nsenter', words, { env: { PATH, HOME: '/root' }, stdio: ['ignore', 'pipe', 'pipe'] });
    const [out, err] = await Promise.all([text(child.stdout), text(child.stderr), once(child, 'exit')]);
    return { code: child.exitCode, out: out.trim(), err: err.trim() };
  };
  const boot = async (): Promise<void> => {
    const groups = ownCgroups().map((group) => join(group, basename(folder)));
    for (const group of groups) mkdirSync(group);
    const options = [...OPTIONS, `--network-namespace-path=/proc/${networkOf}/ns/net`, ...binds];
    const env = { ...process.env, IMAGE: image, CGROUPS: groups.join(' ') };
    const words = ['--mount', 'sh', '-c', BOOT, 'sh', ...options];
    const nspawn = spawn('unshare', words, { cwd: folder, env, stdio: ['ignore', 'ignore', 'pipe'] });
    let said = '';
    nspawn.stderr.on('data', (part) => (said += part));
    const ended = once(nspawn, 'exit');
    crash = async () => {
      init = '';
      nspawn.kill('SIGTERM');
      await ended;
      groups.filter(existsSync).forEach(removeCgroup);
    };
    init = await waitUntil("the server's systemd runs", () => {
      assert.equal(nspawn.exitCode, null, `systemd-nspawn has ended: ${said}`);
      return spawnSync('pgrep', ['-xP', `${nspawn.pid}`, 'systemd'], { encoding: 'utf8' }).stdout.trim() || undefined;
    });
    await waitUntil('the server has booted', async () =>
      /running|degraded/.test((await run('systemctl is-system-running --wait')).out),
    );
  };
  await boot();
  const read = async (script: string): Promise<string> => {
    const { code, out, err } = await run(script);
    assert.equal(code, 0, `${script}\n${out}\n${err}`);
    return out;
  };
  return { run, read, boot, crash: () => crash() };
}

/** Returns this process's folders in the hierarchies that systemd uses. A server below them keeps this process's limits. */
function ownCgroups(): readonly string[] {
  const lines = readFileSync('/proc/self/cgroup', 'utf8').matchAll(/^\d+:(name=systemd|):(.*)$/gm);
  const unified = existsSync('/sys/fs/cgroup/unified') ? 'unified' : '';
  return Array.from(lines, ([, name, path = '']) => join('/sys/fs/cgroup', name ? 'systemd' : unified, path)).filter(
    (group) => existsSync(join(group, 'cgroup.procs')),
  );
}

function removeCgroup(group: string): void {
  for (const entry of readdirSync(group, { withFileTypes: true }))
    if (entry.isDirectory()) removeCgroup(join(group, entry.name));
  rmdirSync(group);
}
