// The manual as `npm run docs` builds it. The build installs VitePress and takes about a minute, so it runs at night.
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { existsSync, globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import test, { type TestContext } from 'node:test';
import type { Page } from 'playwright-core';
import { buildWebsite, serverWords } from '../../../tools/website.ts';
import { openBrowser, openWindow, withoutBrowser } from '../../support/browser.ts';
import { freeBasePort } from '../../support/free-base-port.ts';
import { untilNight } from '../../support/nightly.ts';
import { waitUntil } from '../../support/wait-until.ts';

/** If one fails, give its answer a heading with the studio's words, or add them to its line in docs/README.md. */
const QUESTIONS: Readonly<Record<string, string>> = {
  'how do I refund a player?': 'operate/players',
  'how do I ban a cheater?': 'operate/players',
  'how do I restore a backup?': 'operate/backup',
  'how do I deploy my game to a server?': 'operate/deploy',
  'how do I add a column to a table?': 'build/change',
  'how do players log in with Steam?': 'build/log-in-services',
  'how do I make a leaderboard?': 'build/features',
  'how do I connect from Unity?': 'build/unity',
  'how many players can one server handle?': 'scale/sizing',
  'how do I run something every day?': 'build/features',
  'how do I roll back a bad update?': 'build/change',
  'how do I add chat?': 'build/stock',
  'how do I sell gems for real money?': 'build/purchases',
  'how do I see the logs?': 'operate/debug',
  'how do I make a player an admin?': 'operate/console',
  'how do I kick a player?': 'operate/players',
  'how much does hosting cost?': 'scale/sizing',
  'how do I announce maintenance?': 'operate/door',
  'how do I save player data?': 'build/features',
};

let built: string | undefined;
const website = (): string => (built ??= buildWebsite());

/** Returns the addresses of all hits, with the best one first. */
async function search(page: Page, question: string): Promise<readonly string[]> {
  await page.fill('#localsearch-input', '');
  await page.locator('a.result').first().waitFor({ state: 'detached' });
  await page.fill('#localsearch-input', question);
  await page.locator('a.result').first().waitFor();
  const hits = await page.locator('a.result').all();
  return Promise.all(hits.map(async (hit) => (await hit.getAttribute('href')) ?? ''));
}

async function serve(t: TestContext): Promise<string> {
  const words = serverWords(website(), String(await freeBasePort()));
  const server = spawn(process.execPath, words, {
    env: { ...process.env, NO_COLOR: '1' },
    stdio: ['ignore', 'pipe', 2],
  });
  t.after(() => void server.kill());
  let address: string | undefined;
  server.stdout?.on('data', (line) => (address ??= /http:\/\/127\.0\.0\.1:\d+\//.exec(String(line))?.[0]));
  await waitUntil('the website is served', () => address !== undefined);
  return address ?? assert.fail('no address');
}

test('no link, heading or picture is missing on the website', { skip: untilNight }, () => {
  const folder = website();
  const names = globSync('**/*.html', { cwd: folder });
  const pages = new Map(names.map((name) => [`/${name}`, readFileSync(join(folder, name), 'utf8')]));
  const isDead = ({ protocol, pathname, hash }: URL): boolean => {
    if (protocol !== 'file:') return false;
    const path = pathname.replace(/\/$/, '/index.html');
    return hash === '' ? !existsSync(join(folder, path)) : !pages.get(path)?.includes(` id="${hash.slice(1)}"`);
  };
  const links = [...pages].flatMap(([page, html]) =>
    Array.from(html.matchAll(/<(?:a|img) [^>]*?\b(?:href|src)="([^"]*)"/g), ([, target = '']) => ({ page, target })),
  );
  assert.ok(links.some(({ target }) => target.endsWith('guarantees.html#what-a-crash-can-cost')));
  assert.deepEqual(
    links.filter(({ page, target }) => isDead(new URL(target, `file://${page}`))),
    [],
  );
});

test(
  'everyday questions find their page among the first three hits',
  { skip: untilNight || withoutBrowser },
  async (t) => {
    const address = await serve(t);
    const { page, errors } = await openWindow(await openBrowser(t), address);
    await page.click('#local-search button');
    const missed: string[] = [];
    for (const [question, answer] of Object.entries(QUESTIONS)) {
      const hits = await search(page, question);
      const best = hits.slice(0, 3);
      if (!best.some((hit) => hit.startsWith(`/docs/${answer}.html`))) missed.push(`${question} ${best.join(' ')}`);
    }
    assert.deepEqual([missed, errors], [[], []]);
  },
);
