// Opens a page in an ordinary Firefox, where the machine has one.
//
// It speaks WebDriver BiDi itself. Playwright sends a command for media features that Firefox ESR lacks.
// Source: https://w3c.github.io/webdriver-bidi/
import { spawn } from 'node:child_process';
import { EventEmitter, once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { WebSocket } from 'ws';
import { onPath } from './browser.ts';
import type { Ending } from './players.ts';
import { waitUntil } from './wait-until.ts';

const found: string | undefined = onPath('firefox-esr', 'firefox');

/** For `skip` of a test: why it can't run, or `false`. */
export const withoutFirefox: string | false = found === undefined && 'there is no Firefox on the PATH';

export interface FirefoxPage {
  /** The page's exceptions and console errors so far. */
  readonly errors: readonly string[];
  /** Returns the value of an expression, if it's a text, a number or a flag. */
  evaluate(expression: string): Promise<unknown>;
  /** Sends a command about this page, such as `input.performActions` or `browsingContext.captureScreenshot`. */
  send<Result>(method: string, params?: object): Promise<Result>;
}

/** Each call starts a Firefox with a new profile. Both end with the test. */
export async function openInFirefox(t: Ending, url: string): Promise<FirefoxPage> {
  const socket = new WebSocket(`${await startFirefox(t)}/session`);
  await once(socket, 'open');
  const [answers, errors] = [new EventEmitter(), [] as string[]];
  socket.on('message', (data) => {
    const message = JSON.parse(String(data));
    if (message.type !== 'event') answers.emit(String(message.id), message);
    else if (message.params.level === 'error') errors.push(message.params.text);
  });
  socket.on('close', () => answers.eventNames().forEach((id) => answers.emit(id, { message: 'Firefox has ended' })));
  let count = 0;
  const ask = async <Result>(method: string, params: object): Promise<Result> => {
    socket.send(JSON.stringify({ id: ++count, method, params }));
    const [{ result, message }] = await once(answers, String(count));
    if (result === undefined) throw new Error(`${method}: ${message}`);
    return result;
  };
  await ask('session.new', { capabilities: {} });
  await ask('session.subscribe', { events: ['log.entryAdded'] });
  const { context } = await ask<{ context: string }>('browsingContext.create', { type: 'tab' });
  await ask('browsingContext.navigate', { context, url, wait: 'complete' });
  return {
    errors,
    send: (method, params) => ask(method, { context, ...params }),
    async evaluate(expression) {
      const params = { expression, target: { context }, awaitPromise: true };
      const { result, exceptionDetails } = await ask<Evaluated>('script.evaluate', params);
      if (result === undefined) throw new Error(exceptionDetails?.text);
      return result.value;
    },
  };
}

interface Evaluated {
  readonly result?: { readonly value?: unknown };
  readonly exceptionDetails?: { readonly text: string };
}

/** Returns the address of its remote protocol. */
async function startFirefox(t: Ending): Promise<string> {
  const profile = mkdtempSync(join(tmpdir(), 'bm-firefox-'));
  const words = ['--headless', '--no-remote', '--profile', profile, '--remote-debugging-port=0', 'about:blank'];
  const child = spawn(found ?? '', words, { stdio: ['ignore', 'ignore', 'pipe'] });
  child.on('close', () => rmSync(profile, { recursive: true, force: true, maxRetries: 3 }));
  t.after(() => void child.kill());
  let text = '';
  child.stderr.on('data', (part) => (text += part));
  return waitUntil('Firefox listens', () => /listening on (ws:\S+)\n/.exec(text)?.[1]);
}
