// Follows docs/learn as a reader does: saves each listing, types each command, and compares what it prints.
//
// Only the project's folder and the ports differ. With Chromium, two players also play on the game's page.
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test, { type TestContext } from 'node:test';
import { openBrowser, openWindow, withoutBrowser } from '../../support/browser.ts';
import { freeBasePort } from '../../support/free-base-port.ts';
import { learningPath, readPage } from '../../support/manual.ts';
import { waitUntil } from '../../support/wait-until.ts';

const ROOT = join(import.meta.dirname, '../../..');
/** A code block, or a sentence that asks the reader to act. */
const STEP = /^```(\w+)\n([^]*?)^```$|Press Ctrl-C|Open the page in a private window/gm;
const PAGE_ADDRESS = /The page of your game: (\S+)/;
/** Commands that run until Ctrl-C, each with what it prints into a pipe once it's ready. */
const SERVERS: Readonly<Record<string, RegExp>> = { 'npm run dev': PAGE_ADDRESS, 'npm start': /per second/ };
/** Without what npm and the test runner pass to their children. */
const env = Object.fromEntries(
  Object.entries(process.env).filter(([name]) => !/^(?:npm_|NODE_TEST_CONTEXT$)/i.test(name)),
);

class Terminal {
  output = '';
  isRunning = true;
  readonly ended: Promise<unknown[]>;
  readonly #pid: number;

  constructor(command: string, cwd: string) {
    const child = spawn(command, { cwd, env, shell: true, detached: true, stdio: ['ignore', 'pipe', 'pipe'] });
    for (const stream of [child.stdout, child.stderr]) stream.on('data', (chunk) => (this.output += chunk));
    this.#pid = child.pid ?? assert.fail(`${command} didn't start`);
    this.ended = once(child, 'close').finally(() => (this.isRunning = false));
  }

  async pressCtrlC(): Promise<void> {
    if (this.isRunning) process.kill(-this.#pid, 'SIGINT');
    await this.ended;
  }
}

class Reader {
  readonly home = mkdtempSync(join(tmpdir(), 'bm-learn-'));
  server: Terminal | undefined;
  #folder = ROOT;
  #output = '';
  #killed = '';

  async follow(language: string, text: string): Promise<void> {
    const lines = text.trimEnd().split('\n');
    if (language === 'sh') for (const line of lines) await this.#type(line);
    else if (language === 'text') for (const line of lines) assert.ok(this.#output.includes(line), this.#output);
    else this.#save(language, text);
  }

  #save(language: string, text: string): void {
    const name = /^(?:\/\/|<!--|---) (\S+)/.exec(text)?.[1] ?? assert.fail(`This listing names no file:\n${text}`);
    const path = join(this.#folder, name);
    writeFileSync(path, language === 'diff' ? patched(readFileSync(path, 'utf8'), text) : text);
  }

  async #type(line: string): Promise<void> {
    const command = line.replace(' ../', ` ${this.home}/`).replace('node-1', this.#killed);
    if (command.startsWith('cd ')) return void (this.#folder = command.slice(3));
    const ready = SERVERS[command];
    if (ready !== undefined) return this.#serve(command, ready);
    const terminal = new Terminal(command, this.#folder);
    const [code] = await terminal.ended;
    assert.equal(code, 0, `${command}\n${terminal.output}`);
    this.#output = terminal.output;
    this.#killed = /(\S+) \(process \d+\) is killed/.exec(terminal.output)?.[1] ?? this.#killed;
  }

  async #serve(command: string, ready: RegExp): Promise<void> {
    assert.ok(!this.server?.isRunning, 'the page has let the reader stop the previous world');
    const server = new Terminal(`${command} -- --port ${await freeBasePort()}`, this.#folder);
    this.server = server;
    await waitUntil(`${command} is ready`, () => ready.test(server.output) || !server.isRunning);
    assert.ok(server.isRunning, server.output);
  }
}

/** Replaces each `-` line with the `+` line below it. */
function patched(source: string, diff: string): string {
  return [...diff.matchAll(/^-(.*)\n\+(.*)$/gm)].reduce((text, [, before = '', after = '']) => {
    assert.ok(text.includes(before), `The file lacks this line: ${before}`);
    return text.replace(before, after);
  }, source);
}

async function stealPumpkin(t: TestContext, output = ''): Promise<void> {
  const address = PAGE_ADDRESS.exec(output)?.[1] ?? assert.fail(output);
  const browser = await openBrowser(t);
  const [farmer, thief] = [await openWindow(browser, address), await openWindow(browser, address)];
  for (const { page } of [farmer, thief]) await page.getByText('You have 20 gold.').waitFor();
  await farmer.page.getByRole('button', { name: 'Plant' }).click();
  await farmer.page.getByText('You have 15 gold.').waitFor();
  await thief.page.getByRole('button', { name: 'Pick for' }).click();
  await thief.page.getByText(/You have (?:28|29|30|31|32) gold/).waitFor();
  assert.deepEqual([...farmer.errors, ...thief.errors], []);
}

test('a reader builds, plays, tests and publishes the farm', async (t) => {
  const reader = new Reader();
  t.after(async () => {
    await reader.server?.pressCtrlC();
    rmSync(reader.home, { recursive: true, force: true });
  });
  for (const [step, language, text = ''] of learningPath().map(readPage).join('').matchAll(STEP)) {
    if (language !== undefined) await reader.follow(language, text);
    else if (step === 'Press Ctrl-C') await reader.server?.pressCtrlC();
    else {
      await t.test('a second player steals a pumpkin', { skip: withoutBrowser }, (play) =>
        stealPumpkin(play, reader.server?.output),
      );
    }
  }
  assert.match(reader.server?.output ?? '', /No problems found/);
});
