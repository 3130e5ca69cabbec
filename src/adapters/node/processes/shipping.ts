// Does the parts of `world ship` that reach outside: the build, DNS, ssh, HTTPS, and the keyboard.
//
// `host/deploy/ship.ts` calls it. Secrets travel on ssh's standard input, so no command line and no file here has them.
import { type ChildProcess, spawn } from 'node:child_process';
import { lookup } from 'node:dns/promises';
import { createInterface } from 'node:readline/promises';
import { Writable } from 'node:stream';
import { fileURLToPath } from 'node:url';
import { shellWord } from '../../../base/shell-word.ts';
import { StartError } from '../start-error.ts';

/** The folder of this package. */
export const PACKAGE_ROOT: string = fileURLToPath(new URL('../../../../', import.meta.url));
const ANSWER_MS_MAX = 5_000;
const STDERR = 2;
const SSH_OPTIONS = ['-T', '-o', 'ConnectTimeout=15', '-o', 'ServerAliveInterval=15'];

/** Returns no address for a name that doesn't resolve. */
export function addressesOf(host: string): Promise<readonly string[]> {
  return lookup(host, { all: true }).then(
    (found) => found.map(({ address }) => address),
    () => [],
  );
}

/** Returns why the address doesn't answer with success, or `undefined` if it does. */
export async function faultOfUrl(url: string): Promise<string | undefined> {
  try {
    const { ok, status, body } = await fetch(url, { signal: AbortSignal.timeout(ANSWER_MS_MAX) });
    await body?.cancel();
    return ok ? undefined : `HTTP ${status}`;
  } catch (failure) {
    const { cause, message } = Object(failure);
    return String(cause?.code ?? message);
  }
}

/** Runs the project's `build` script for a page whose world is at `address`. Returns whether it passed. */
export async function buildPage(folder: string, address: string): Promise<boolean> {
  const env = { ...process.env, BLUEMARBLE_URL: address };
  const child = spawn('npm run --silent build', { cwd: folder, env, shell: true, stdio: ['ignore', STDERR, STDERR] });
  return (await exitCodeOf(child, 'npm')) === 0;
}

/** Returns a variable's value. If it has none, it asks the person at the terminal, and doesn't show the answer. */
export async function readSecret(name: string, prompt?: string): Promise<string | undefined> {
  if (process.env[name] || prompt === undefined || !process.stdin.isTTY) return process.env[name] || undefined;
  const hidden = new Writable({ write: (_part, _encoding, done) => done() });
  const lines = createInterface({ input: process.stdin, output: hidden, terminal: true });
  process.stderr.write(prompt);
  try {
    return (await lines.question('')).trim() || undefined;
  } catch (cause) {
    throw new StartError('Nothing was shipped.', { cause });
  } finally {
    lines.close();
    process.stderr.write('\n');
  }
}

/** Runs a shell script as the server's root, and returns what it prints. That's `undefined` if it fails. */
export async function askServer(server: string, script: string): Promise<string | undefined> {
  const ssh = spawn('ssh', sshWords(server, script), { stdio: ['ignore', 'pipe', STDERR] });
  let text = '';
  ssh.stdout?.setEncoding('utf8').on('data', (part: string) => (text += part));
  return (await exitCodeOf(ssh, 'ssh')) === 0 ? text : undefined;
}

/** Runs a shell script as the server's root, and returns its exit code. It reads `line`, and then the folder's archive. */
export async function sendToServer(server: string, script: string, line: string, folder: string): Promise<number> {
  const ssh = spawn('ssh', sshWords(server, script), { stdio: ['pipe', STDERR, STDERR] });
  // macOS would add a hidden file for each file's attributes.
  const env = { ...process.env, COPYFILE_DISABLE: '1' };
  const tar = spawn('tar', ['-czf', '-', '.'], { cwd: folder, env, stdio: ['ignore', 'pipe', STDERR] });
  const { stdin } = ssh;
  stdin?.on('error', () => tar.kill()).write(`${line}\n`);
  if (stdin !== null) tar.stdout?.pipe(stdin);
  try {
    const sent = exitCodeOf(ssh, 'ssh').finally(() => tar.stdout?.destroy());
    return (await Promise.all([sent, exitCodeOf(tar, 'tar')]))[0];
  } finally {
    stdin?.destroy();
  }
}

function sshWords(server: string, script: string): readonly string[] {
  const asRoot = 'if [ "$(id -u)" = 0 ]; then exec sh -c "$0"; else exec sudo -n sh -c "$0"; fi';
  return [...SSH_OPTIONS, '--', server, `sh -c ${shellWord(asRoot)} ${shellWord(script)}`];
}

function exitCodeOf(child: ChildProcess, program: string): Promise<number> {
  return new Promise((resolve, reject) => {
    child.on('error', (cause) => reject(new StartError(`Shipping needs ${program}. Install it.`, { cause })));
    child.on('close', (code) => resolve(code ?? 1));
  });
}
