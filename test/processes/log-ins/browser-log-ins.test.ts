// Log-in through a browser: from the game's address by way of the issuer's page and back to the game, over real sockets.
import assert from 'node:assert/strict';
import { hash } from 'node:crypto';
import test, { type TestContext } from 'node:test';
import { openIssuers } from '../../../src/adapters/issuers/open-issuers.ts';
import { systemClock as clock } from '../../../src/adapters/node/clock.ts';
import { openHttp } from '../../../src/adapters/node/http/http.ts';
import { openSecrets, systemEntropy as entropy } from '../../../src/adapters/node/keys/secrets.ts';
import { MemoryCache } from '../../../src/services/cache/memory-cache.ts';
import { BrowserLogIns } from '../../../src/services/log-ins/browser-log-ins.ts';
import type { IssuerLogIn } from '../../../src/wire/accounts/log-ins.ts';
import { CLIENT, TestIssuer } from '../../support/issuer.ts';

const NONCE = 'a random text of the game';
const DIGEST = hash('sha256', NONCE, 'base64url');
const GAME = 'http://127.0.0.1:1/done?game=1';

interface Opened {
  readonly issuer: TestIssuer;
  readonly browser: BrowserLogIns;
  readonly trouble: () => string | undefined;
  /** Follows no redirect. */
  readonly get: (
    address: string,
    headers?: Record<string, string>,
  ) => Promise<{ readonly status: number; readonly text: string; readonly to: string }>;
  /** The page with which a log-in begins. */
  readonly begin: (query?: Readonly<Record<string, string>>) => string;
  readonly lines: unknown[];
}

async function open(t: TestContext, more: Partial<IssuerLogIn> = {}): Promise<Opened> {
  const issuer = await TestIssuer.open(t);
  const logIns = { google: { issuer: issuer.address, client: CLIENT, ...more }, steam: () => 'nobody' };
  const issuers = openIssuers({ clock });
  const secrets = openSecrets(new Uint8Array(32).fill(7));
  const browser = new BrowserLogIns({
    clock,
    entropy,
    secrets,
    cache: new MemoryCache(clock),
    logIns: () => ({ services: logIns }),
    issuers,
  });
  const trouble = (): string | undefined => issuers.trouble(logIns.google);
  const lines: unknown[] = [];
  const routes = { health: () => true, ready: () => true, status: () => null, metrics: () => '', audit: () => null };
  const logger = { log: (...line: unknown[]): void => void lines.push(line) };
  const http = await openHttp({
    host: '127.0.0.1',
    port: 0,
    logger,
    routes,
    isPublic: true,
    logInPages: (request) => browser.answer(request),
  });
  t.after(() => http.close());
  const get: Opened['get'] = async (address, headers = {}) => {
    const response = await fetch(address, { redirect: 'manual', headers });
    return { status: response.status, text: await response.text(), to: response.headers.get('location') ?? '' };
  };
  const begin: Opened['begin'] = (query = {}) =>
    `http://127.0.0.1:${http.port}/v1/log-in/google?${new URLSearchParams({ nonce: DIGEST, to: GAME, ...query }).toString()}`;
  return { issuer, browser, trouble, get, begin, lines };
}

/** The whole way of a browser; the game's address at its end. */
async function throughBrowser({ get, begin }: Opened): Promise<{ readonly back: string; readonly game: URL }> {
  const { to: page } = await get(begin());
  const { to: back } = await get(page);
  return { back, game: new URL((await get(back)).to) };
}

test('a game gets a ticket by way of the browser, which names the player, to the game alone', async (t) => {
  const opened = await open(t);
  const { browser, issuer, lines } = opened;
  const { game } = await throughBrowser(opened);
  assert.equal(game.href.split('&')[0], GAME);
  const shown = { service: 'google', ticket: game.searchParams.get('ticket') ?? '', nonce: NONCE };
  for (const other of [{ nonce: 'another text' }, { nonce: null }, { service: 'apple' }]) {
    const outcome = await browser.redeem({ ...shown, ...other });
    assert.equal(outcome?.kind === 'rejected' && outcome.reason, 'ticket-refused', JSON.stringify(other));
  }
  // Answers get lost.
  for (let time = 0; time < 3; time++)
    assert.deepEqual(await browser.redeem(shown), { kind: 'done', value: { issuer: issuer.address, subject: 'u-77' } });
  const again = await browser.redeem(shown);
  assert.equal(again?.kind === 'rejected' && again.detail, 'this ticket was used already');
  assert.equal(browser.redeem({ ...shown, ticket: await issuer.token() }), undefined, 'an ID token is none of its own');
  assert.deepEqual(lines, []);
});

test("an issuer's code is good once, and only in the log-in that it was made for", async (t) => {
  const opened = await open(t);
  const { get, begin } = opened;
  const { back } = await throughBrowser(opened);
  const again = await get(back);
  assert.deepEqual([again.status, again.text], [400, 'This log-in was used already. Go back to the game.\n']);
  // The code of one log-in with the state of another: whoever redeems it has to know the first one's secret.
  const [one, other] = await Promise.all([1, 2].map(async () => new URL((await get((await get(begin())).to)).to)));
  other?.searchParams.set('code', one?.searchParams.get('code') ?? '');
  assert.equal(new URL((await get(other?.href ?? '')).to).searchParams.get('error'), 'ticket-refused');
  one?.searchParams.set('state', 'made up');
  assert.equal((await get(one?.href ?? '')).status, 400);
});

test('the secret of a client is sent to the issuer, and a wrong one is told to the operator without it', async (t) => {
  const right = await open(t, { secret: 'a secret' });
  right.issuer.secret = 'a secret';
  assert.notEqual((await throughBrowser(right)).game.searchParams.get('ticket'), null);
  right.issuer.secret = 'another one';
  const { game } = await throughBrowser(right);
  assert.equal(game.searchParams.get('error'), 'unavailable');
  assert.match(right.trouble() ?? '', /^\S+ refuses this world: compare client, secret and redirectUri in logIns/);
  right.issuer.secret = 'a secret';
  await throughBrowser(right);
  assert.equal(right.trouble(), undefined);
  assert.deepEqual(right.lines, []);
});

test('a browser whose issuer is away learns when to try again', async (t) => {
  const { begin, issuer } = await open(t);
  issuer.conduct = 'away';
  const { status, headers } = await fetch(begin());
  assert.deepEqual([status, headers.get('retry-after')], [503, '2']);
});

test('an issuer that is known only by its keys has no page for a browser', async (t) => {
  const { begin, get } = await open(t, { keys: 'http://127.0.0.1:1/keys' });
  assert.equal((await get(begin())).status, 404);
});

test('a browser is sent to the issuer and to addresses of the game, and nowhere else', async (t) => {
  const { begin, get, issuer } = await open(t, { returnTo: ['https://play.example.com/', 'mygame:/log-in'] });
  for (const to of ['https://play.example.com/', 'mygame:/log-in', 'http://localhost:51234/']) {
    assert.ok((await get(begin({ to }))).to.startsWith(issuer.address), to);
  }
  for (const to of [
    'https://play.example.com/other',
    'https://play.example.com.evil.example/',
    'javascript:alert(1)',
    'http://192.0.2.1/',
    '//127.0.0.1',
    '',
  ]) {
    assert.equal((await get(begin({ to }))).status, 400, to);
  }
  assert.equal((await get(begin({ nonce: NONCE }))).status, 400);
  assert.equal((await get(begin().replace('google', 'steam'))).status, 404);
  assert.equal((await get(begin().replace('google', '__proto__'))).status, 404);
});

test('a log-in needs https, or a browser on this machine', async (t) => {
  const { begin, get } = await open(t);
  const byProxy = { 'x-forwarded-proto': 'https' };
  const { to } = await get(begin(), byProxy);
  assert.match(
    new URL(to).searchParams.get('redirect_uri') ?? '',
    /^https:\/\/127\.0\.0\.1:\d+\/v1\/log-in\/google\/back$/,
  );
  assert.equal((await get(begin(), { 'x-forwarded-proto': 'http' })).status, 403);
  const named = await open(t, { redirectUri: 'https://play.example.com/v1/log-in/google/back' });
  const page = await named.get(named.begin(), { 'x-forwarded-proto': 'http' });
  assert.equal(new URL(page.to).searchParams.get('redirect_uri'), 'https://play.example.com/v1/log-in/google/back');
});

test('only so many log-ins through a browser are under way at a time', async (t) => {
  const { browser, issuer } = await open(t);
  issuer.conduct = 'slow';
  const request = {
    service: 'google',
    isBack: false,
    query: new URLSearchParams({ nonce: DIGEST, to: GAME }).toString(),
    origin: 'http://127.0.0.1',
  };
  const all = Array.from({ length: 201 }, () => browser.answer(request));
  assert.deepEqual(await all[200], {
    kind: 'refused',
    status: 503,
    text: 'Many players log in at this moment. Try again soon.',
  });
  issuer.end();
  for (const answer of await Promise.all(all)) assert.equal(answer.kind === 'refused' && answer.status, 503);
});

test('a browser whose issuer is away, or whose player changes their mind, is told what to do', async (t) => {
  const opened = await open(t);
  const { begin, get, issuer } = opened;
  issuer.conduct = 'away';
  const { status, text } = await get(begin());
  assert.deepEqual([status, text], [503, `${issuer.address} can't be reached now. Try again in a moment.\n`]);
  issuer.conduct = 'right';
  const page = new URL((await get(begin())).to);
  const back = new URL(page.searchParams.get('redirect_uri') ?? '');
  back.search = new URLSearchParams({ error: 'access_denied', state: page.searchParams.get('state') ?? '' }).toString();
  assert.equal(new URL((await get(back.href)).to).searchParams.get('error'), 'ticket-refused');
});
