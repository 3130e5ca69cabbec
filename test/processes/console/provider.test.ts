// Staff sign in to the console at an OpenID Connect provider on this machine.
import assert from 'node:assert/strict';
import test from 'node:test';
import { providerInEnvironment } from '../../../src/adapters/issuers/staff-provider.ts';
import { accountMark, emailMark } from '../../../src/host/staff/sign-in-marks.ts';
import { addPerson, listPeople, removePerson } from '../../../src/host/staff/staff.ts';
import { PROVIDER_PATH } from '../../../src/wire/console/session.ts';
import { ConsoleBrowser, openTestConsole } from '../../support/console-browser.ts';
import { CLIENT, TestIssuer } from '../../support/issuer.ts';
import { StaffedWorld } from '../../support/staffed-world.ts';

test('a sign-in at the provider', async (t) => {
  const [staffed, issuer] = [await StaffedWorld.open(t), await TestIssuer.open(t)];
  issuer.secret = 'a secret';
  const troubles: string[] = [];
  const provider = { issuer: issuer.address, client: CLIENT, secret: issuer.secret };
  const options = { provider, troubled: (sentence: string) => void troubles.push(sentence) };
  const { address, person } = await openTestConsole(t, staffed, options);
  const limits = { goldADay: undefined, itemsADay: undefined, days: 1, players: [] };
  const add = (name: string, email: string) =>
    staffed.run((...given) => addPerson({ name, role: 'lead', email, ...limits }, ...given));
  let visits = 0;
  /** Returns the path at which the provider sends the browser back. */
  const leave = async (browser: ConsoleBrowser, edit: (page: URL) => void = () => {}): Promise<string> => {
    const page = new URL(String((await browser.send(PROVIDER_PATH)).headers['location']));
    edit(page);
    const back = new URL((await fetch(page, { redirect: 'manual' })).headers.get('location') ?? '');
    return back.pathname + back.search;
  };
  /** Returns the person's name, or why the sign-in has failed. Each visit comes from another address. */
  const comeBack = async (browser: ConsoleBrowser, path: string): Promise<string> => {
    const { headers } = await browser.send(path, undefined, { 'x-forwarded-for': `203.0.113.${(visits += 1)}` });
    const session = await browser.session();
    return session.kind === 'signed-in' ? session.person.name : String(headers['location']).replace('/?failed=', '');
  };
  const signIn = async (subject: string, claims: object, browser = new ConsoleBrowser(address)): Promise<string> => {
    Object.assign(issuer, { subject, claims });
    return comeBack(browser, await leave(browser));
  };
  const verified = (email: string) => ({ email, email_verified: true });
  for (const name of ['mara', 'lea', 'kim', 'ole', 'eve'])
    assert.equal((await add(name, `${name}@example.com`)).code, 0);

  await t.test('needs a verified address that an operator has named', async () => {
    assert.equal(await signIn('m', { email: 'mara@example.com' }), 'unverified');
    assert.equal(await signIn('m', { email: 'mara@example.com', email_verified: 'false' }), 'unverified');
    assert.equal(await signIn('m', verified('stranger@example.com')), 'unknown');
    // Its Kelvin sign would be a k in lower case.
    assert.equal(await signIn('m', verified('\u212Aim@example.com')), 'unverified');
    assert.equal(await signIn('m', verified('Mara@Example.com')), 'mara');
    assert.doesNotMatch((await staffed.run(listPeople)).out, /example\.com/);
  });

  await t.test('binds the account, also for a console that starts later', async () => {
    const later = await openTestConsole(t, staffed, options);
    assert.equal(await signIn('m', {}, new ConsoleBrowser(later.address)), 'mara');
    assert.equal(await signIn('another account', verified('mara@example.com')), 'unknown');
  });

  await t.test('never makes one account two people', async () => {
    assert.equal(await signIn('m', verified('lea@example.com')), 'mara');
    const twin = await add('mara-2', 'mara@example.com');
    assert.deepEqual([twin.code, twin.out], [1, '']);
    const account = accountMark({ issuer: issuer.address, subject: 'm' });
    const args = { name: 'lea', email: emailMark('lea@example.com'), account };
    const raced = await staffed.ask('staff.bindAccount', args);
    assert.equal(raced.kind === 'rejected' && raced.reason, 'same-person');
    const boss = await person('boss', { role: 'operator' });
    const own = { ...args, account: accountMark({ issuer: issuer.address, subject: 'boss' }) };
    const taken = await boss.call({ call: 'staff.bindAccount', args: own, why: 'a test', id: 'a' });
    assert.equal(taken.kind === 'rejected' && taken.reason, 'not-allowed');
    assert.equal(await signIn('l', verified('lea@example.com')), 'lea');
  });

  await t.test("understands Okta's small tokens, and Microsoft's claim", async () => {
    assert.equal(await signIn('o', { email: 'ole@example.com', xms_edov: true }), 'ole');
    issuer.hasThinTokens = true;
    assert.equal(await signIn('k', verified('kim@example.com')), 'kim');
  });

  await t.test('works only in the browser that began it, with its nonce and verifier, and only once', async () => {
    Object.assign(issuer, { subject: 'm', claims: {} });
    const [first, second] = [new ConsoleBrowser(address), new ConsoleBrowser(address)];
    const back = await leave(first);
    await leave(second);
    assert.equal(await comeBack(second, back), 'expired');
    assert.equal(await comeBack(new ConsoleBrowser(address), back), 'expired');
    for (const [name, value] of first.cookies) second.cookies.set(name, value);
    assert.deepEqual([await comeBack(first, back), await comeBack(second, back)], ['mara', 'denied']);
    for (const word of ['nonce', 'code_challenge']) {
      const path = await leave(second, (page) => page.searchParams.set(word, 'another'));
      assert.equal(await comeBack(second, path), 'denied', word);
    }
  });

  await t.test('acts under the name of the person, and ends with their key', async () => {
    const [browser, ann] = [new ConsoleBrowser(address), await staffed.enter()];
    assert.equal(await signIn('e', verified('eve@example.com'), browser), 'eve');
    await browser.call({ call: 'holdings.give', args: { player: ann.player, gold: 1 }, why: 'a test', id: 'a' });
    staffed.moment();
    const log = await browser.ask({ kind: 'staff-log', by: 'eve' });
    assert.deepEqual(log.kind === 'staff-log' && log.lines.map(({ call }) => call), [
      'holdings.give',
      'staff.bindAccount',
    ]);
    await staffed.run((...given) => removePerson('eve', ...given));
    assert.equal((await browser.session()).kind, 'signed-out');
    assert.equal(await signIn('e', verified('eve@example.com')), 'unknown');
  });

  await t.test('tells the operator about a wrong secret, without the secret', async () => {
    issuer.secret = 'a newer one';
    assert.deepEqual([await signIn('m', {}), await signIn('m', {})], ['away', 'away']);
    assert.equal(troubles.length, 1);
    assert.match(String(troubles), /BLUEMARBLE_CONSOLE_SECRET/);
    assert.doesNotMatch(String(troubles), /a secret/);
  });
});

test('a provider needs HTTPS and a client', async () => {
  assert.equal(await providerInEnvironment({}), undefined);
  const plain = { BLUEMARBLE_CONSOLE_ISSUER: 'http://id.example.com', BLUEMARBLE_CONSOLE_CLIENT: 'a' };
  await assert.rejects(providerInEnvironment(plain), /Set BLUEMARBLE_CONSOLE_ISSUER/);
  const alone = { BLUEMARBLE_CONSOLE_ISSUER: 'https://id.example.com' };
  await assert.rejects(providerInEnvironment(alone), /Set BLUEMARBLE_CONSOLE_CLIENT/);
});
