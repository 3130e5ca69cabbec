// Runs the commands of a project that `bluemarble new` has made with Vite. The tests of the templates share it.
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { connect, createServer } from 'node:net';
import { delimiter, dirname } from 'node:path';
import type { TestContext } from 'node:test';
import { waitUntil } from './wait-until.ts';

const [GATEWAY, VITE] = [6, 95];
export const PROXY = 96;
export const PING_MS = 150;

function start(t: TestContext, cwd: string, [program = '', ...words]: readonly string[], more: object = {}) {
  const inherited = Object.entries(process.env).filter(([name]) => !/^(?:npm_|NODE_TEST_CONTEXT$)/i.test(name));
  const PATH = dirname(process.execPath) + delimiter + process.env['PATH'];
  const child = spawn(program, words, { cwd, env: { ...Object.fromEntries(inherited), PATH, NO_COLOR: '1', ...more } });
  const self = { child, text: '', ended: once(child, 'close') };
  for (const stream of [child.stdout, child.stderr]) stream.on('data', (part) => (self.text += part));
  t.after(() => void child.kill());
  return self;
}

/** Returns what the program has printed, and fails unless it exits with 0. */
export async function run(...how: Parameters<typeof start>): Promise<string> {
  const program = start(...how);
  assert.equal((await program.ended)[0], 0, program.text);
  return program.text;
}

/** Starts the project's Vite, on a port of the world that begins at `port`. */
export async function serve(t: TestContext, game: string, port: number, ...words: string[]) {
  const program = [process.execPath, 'node_modules/vite/bin/vite.js', ...words];
  const vite = start(t, game, [...program, '--port', `${port + VITE}`, '--strictPort']);
  const url = await waitUntil('Vite listens', () => /Local: +(\S+)/.exec(vite.text)?.[1]);
  return Object.assign(vite, { url });
}

/** Makes the gateway of the node with this index answer at `port + PROXY`, with a ping. */
export function delayGateway(t: TestContext, port: number, node: number): void {
  const server = createServer({ noDelay: true }, (page) => {
    const gateway = connect({ port: port + GATEWAY + node, host: '127.0.0.1', noDelay: true });
    for (const [from, to] of [[page, gateway] as const, [gateway, page] as const]) {
      from.on('data', (bytes) => setTimeout(() => to.write(bytes), PING_MS / 2));
      from.on('error', () => from.destroy()).on('close', () => setTimeout(() => to.destroy(), PING_MS / 2));
    }
  }).listen(port + PROXY, '127.0.0.1');
  t.after(() => void server.close());
}
