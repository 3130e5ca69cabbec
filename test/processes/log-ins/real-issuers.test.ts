// Log-ins at a test issuer that behaves as Google, Microsoft and Epic do.
import assert from 'node:assert/strict';
import { hash } from 'node:crypto';
import test, { type TestContext } from 'node:test';
import { openIssuers } from '../../../src/adapters/issuers/open-issuers.ts';
import { done, type Outcome } from '../../../src/base/errors.ts';
import { type IssuerLogIn, readLogIns } from '../../../src/wire/accounts/log-ins.ts';
import { CLIENT, CONSUMERS, type Like, TestIssuer } from '../../support/issuer.ts';

const digest = (text: string): string => hash('sha256', text, 'base64url');
const BEGAN = {
  redirectUri: 'http://127.0.0.1:1/back',
  state: 'state',
  nonce: digest('of the game'),
  verifier: digest('verifier'),
};
const SECRET = 'GOCSPX-a_secret';
const IOS = 'my-game-on-ios';
const OTHER_TENANT = 'bbbbcccc-1111-dddd-2222-eeee3333ffff';

async function open(t: TestContext, like: Like, settings: (address: string) => Partial<IssuerLogIn> = () => ({})) {
  const issuer = await TestIssuer.open(t, like);
  issuer.secret = SECRET;
  const issuers = openIssuers({ clock: { monotonicMs: () => 0 }, answerMsMax: 60_000 });
  const logIn = { issuer: issuer.address, client: CLIENT, secret: SECRET, ...settings(issuer.address) };
  readLogIns({ service: logIn });
  const who = async (token: Promise<string>, nonce?: string) =>
    issuers.identityIn(logIn, { token: await token, nonce: nonce && digest(nonce), atMs: Date.now() });
  /** `change` edits an address on the browser's way. */
  const byBrowser = async (change: (address: URL) => void = () => {}) => {
    const page = await issuers.pageFor(logIn, BEGAN);
    const there = new URL(page.kind === 'done' ? page.value : assert.fail(JSON.stringify(page)));
    change(there);
    const back = new URL((await fetch(there, { redirect: 'manual' })).headers.get('location') ?? '');
    change(back);
    return issuers.identityBack(logIn, BEGAN, { address: back.href, atMs: Date.now() });
  };
  return { issuer, who, byBrowser, trouble: () => issuers.trouble(logIn) };
}

function refusalIn(outcome: Outcome<unknown>): string {
  return outcome.kind === 'rejected' ? (outcome.detail ?? '') : assert.fail(JSON.stringify(outcome));
}

test('Google gets the client secret in the form, at the first try', async (t) => {
  const { issuer, byBrowser } = await open(t, 'google');
  assert.deepEqual(await byBrowser(), done({ issuer: issuer.address, subject: 'u-77' }));
  assert.deepEqual(issuer.methodsSeen, ['client_secret_post']);
});

test('a client that is registered for the secret in a header still logs in, and then tries that first', async (t) => {
  const { issuer, byBrowser, trouble } = await open(t, 'registered-basic');
  assert.deepEqual([(await byBrowser()).kind, (await byBrowser()).kind, trouble()], ['done', 'done', undefined]);
  assert.deepEqual(issuer.methodsSeen, ['client_secret_post', 'client_secret_basic', 'client_secret_basic']);
});

test('operators see a 401 of the issuer until a log-in works again, and never the secret', async (t) => {
  for (const like of ['google', 'standard'] as const) {
    const { issuer, byBrowser, trouble } = await open(t, like);
    issuer.secret = 'another';
    assert.equal((await byBrowser()).kind, 'unavailable');
    assert.match(trouble() ?? '', /refuses this world.*compare client, secret .* status 401$/);
    assert.doesNotMatch(trouble() ?? '', /GOCSPX/);
    issuer.secret = SECRET;
    assert.deepEqual([(await byBrowser()).kind, trouble()], ['done', undefined]);
  }
});

test('a browser that brings no code, or a token of another log-in, is refused and alarms nobody', async (t) => {
  const { byBrowser, trouble } = await open(t, 'google', () => ({ ignoreNonceOf: [CLIENT] }));
  assert.match(refusalIn(await byBrowser((address) => address.searchParams.delete('code'))), /was not finished/);
  assert.match(refusalIn(await byBrowser((address) => address.searchParams.set('nonce', 'another'))), /"nonce"/);
  assert.match(refusalIn(await byBrowser((address) => address.searchParams.delete('nonce'))), /"nonce"/);
  assert.equal(trouble(), undefined);
});

test("a nonce that Google's iOS library hides is ignored for that client alone", async (t) => {
  const { issuer, who } = await open(t, 'google', () => ({ client: [CLIENT, IOS], ignoreNonceOf: [IOS] }));
  const nonce = digest('made by the library');
  assert.equal((await who(issuer.token({ nonce, client: IOS }))).kind, 'done');
  assert.equal((await who(issuer.token({ nonce, client: CLIENT, askedBy: IOS }))).kind, 'done');
  assert.match(refusalIn(await who(issuer.token({ nonce }))), /name its client ID in ignoreNonceOf/);
  assert.match(refusalIn(await who(issuer.token({ nonce, client: IOS, askedBy: CLIENT }))), /"nonce"/);
  assert.match(refusalIn(await who(issuer.token({ nonce, client: IOS }), 'another text')), /"nonce"/);
});

test("at Microsoft's common address, the same subject in two tenants is two players", async (t) => {
  const { issuer, who, byBrowser } = await open(t, 'microsoft', (address) => ({ issuer: `${address}/common/v2.0` }));
  for (const tenant of [issuer.tenant, OTHER_TENANT, CONSUMERS]) {
    issuer.tenant = tenant;
    const identity = done({ issuer: `${issuer.address}/${tenant}/v2.0`, subject: 'u-77' });
    assert.deepEqual([await who(issuer.token()), await byBrowser()], [identity, identity]);
  }
  assert.equal((await who(issuer.token({ tenant: CONSUMERS }, issuer.consumersKey))).kind, 'done');
});

test("a tenant's token never names a player of another tenant", async (t) => {
  const { issuer, who } = await open(t, 'microsoft', (address) => ({ issuer: `${address}/common/v2.0` }));
  for (const token of [
    issuer.token({ issuer: issuer.issuerOf(OTHER_TENANT) }),
    issuer.token({ tenant: OTHER_TENANT }, issuer.consumersKey),
    issuer.token({ tenant: '{tenantid}' }),
    issuer.token({ tenant: 'common' }),
  ])
    assert.match(refusalIn(await who(token)), /isn't of http/);
});

test("Microsoft's address for personal accounts lets no other tenant in", async (t) => {
  const { issuer, who } = await open(t, 'microsoft', (address) => ({ issuer: `${address}/consumers/v2.0` }));
  assert.deepEqual(
    await who(issuer.token({ tenant: CONSUMERS }, issuer.consumersKey)),
    done({ issuer: issuer.issuerOf(CONSUMERS), subject: 'u-77' }),
  );
  assert.match(refusalIn(await who(issuer.token())), /isn't of http/);
});

test('an issuer without a discovery page works by the address of its keys', async (t) => {
  const without = await open(t, 'epic');
  assert.equal((await without.who(without.issuer.token())).kind, 'unavailable');
  assert.match(without.trouble() ?? '', /If it has no discovery page, set keys in logIns/);
  const { issuer, who } = await open(t, 'epic', (address) => ({ keys: `${address}/keys` }));
  assert.deepEqual(await who(issuer.token()), done({ issuer: issuer.address, subject: 'u-77' }));
  assert.match(refusalIn(await who(issuer.token({ issuer: `${issuer.address}/other` }))), /isn't of http/);
  assert.match(refusalIn(await who(issuer.forged('its-key'))), /isn't signed by/);
  assert.equal(issuer.asked, 1);
});

test('keys without encryption and a wrong list of clients are refused with what to change', () => {
  const read = (more: object) => () =>
    readLogIns({ epic: { issuer: 'https://issuer.example', client: CLIENT, ...more } });
  assert.throws(read({ keys: 'http://issuer.example/keys' }), /logIns\.epic\.keys must be .* https/);
  for (const ignoreNonceOf of [IOS, [undefined], true])
    assert.throws(read({ ignoreNonceOf }), /must be a list of client IDs/);
});
