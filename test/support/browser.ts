// A real browser for the tests of the page: Chromium, where the machine has one.
import { existsSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { type Browser, chromium, type Page } from 'playwright-core';
import type { Ending } from './players.ts';
import { PATIENCE_MS } from './wait-until.ts';

const NAMES: readonly string[] = ['chromium', 'chromium-browser', 'google-chrome'];
/** It draws without a graphics card, and speaks to nobody but the page's server. */
const WORDS: readonly string[] = [
  ...['--disable-gpu', '--disable-quic', '--no-first-run', '--disable-background-networking'],
  ...['--disable-component-update', '--disable-sync'],
];

/** The first program with one of these names that the PATH has. */
export function onPath(...names: readonly string[]): string | undefined {
  return (process.env['PATH'] ?? '')
    .split(delimiter)
    .flatMap((folder) => names.map((name) => join(folder, name)))
    .find((file) => existsSync(file));
}

const found: string | undefined = onPath(...NAMES);

/** For `skip` of a test: why it can't run; `false` where it can. */
export const withoutBrowser: string | false = found === undefined && 'there is no Chromium on the PATH';

/** It ends with the test, and its profile with it. */
export async function openBrowser(t: Ending, words: readonly string[] = [], program = found): Promise<Browser> {
  const isRoot = process.getuid?.() === 0;
  const args = [...WORDS, ...words, ...(isRoot ? ['--no-sandbox'] : [])];
  const browser = await chromium.launch({ executablePath: program ?? '', args });
  t.after(() => void browser.close());
  return browser;
}

export interface Window {
  readonly page: Page;
  /** What the page complained of so far. */
  readonly errors: readonly string[];
}

/**
 * A window of its own profile: another player. It is low, for each pixel of the globe is painted by the processor; with
 * `isPlain` the browser can't show a globe at all.
 */
export async function openWindow(browser: Browser, url: string, { isPlain = false } = {}): Promise<Window> {
  const context = await browser.newContext({ viewport: { width: 900, height: 400 }, reducedMotion: 'reduce' });
  const page = await context.newPage();
  if (isPlain)
    await page.addInitScript(
      'HTMLCanvasElement.prototype.getContext = ((known) => function (kind) { return kind === "webgl2" ? null : known.call(this, kind); })(HTMLCanvasElement.prototype.getContext)',
    );
  page.setDefaultTimeout(PATIENCE_MS);
  const errors: string[] = [];
  page.on('console', (message) => {
    if (message.type() === 'error') errors.push(message.text());
  });
  page.on('pageerror', (error) => errors.push(String(error.stack)));
  await page.goto(url);
  return { page, errors };
}
