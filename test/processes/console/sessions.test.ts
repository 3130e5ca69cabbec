// The console refuses strangers, other pages and former staff, and such a request changes nothing.
import assert from 'node:assert/strict';
import { createHook } from 'node:async_hooks';
import { once } from 'node:events';
import { connect } from 'node:net';
import test, { type TestContext } from 'node:test';
import { CONNECTIONS_MAX } from '../../../src/adapters/node/http/console-server.ts';
import { StartError } from '../../../src/adapters/node/start-error.ts';
import { readConsoleAddress } from '../../../src/host/console/console-address.ts';
import { FAILURE_PACE } from '../../../src/host/console/failed-sign-ins.ts';
import { IDLE_MS_MAX, SESSION_MS_MAX, Sessions, SESSIONS_A_PERSON_MAX } from '../../../src/host/console/sessions.ts';
import { ASK_PATH, QUESTION_BYTES_MAX, SIGN_IN_PATH, SIGN_OUT_PATH } from '../../../src/wire/console/session.ts';
import { ConsoleBrowser, openTestConsole } from '../../support/console-browser.ts';
import { freeBasePort } from '../../support/free-base-port.ts';
import { StaffedWorld } from '../../support/staffed-world.ts';
import { waitUntil } from '../../support/wait-until.ts';

const ORIGIN = 'https://staff.example.com';
const files = { '/index.html': Buffer.from('<title>Staff</title>'), '/main.js': Buffer.alloc(100_000, ';') };
const page = { build: '1', files: new Map(Object.entries(files)) };

/** The console stands behind a proxy on this machine. */
async function open(t: TestContext) {
  const [staffed, port] = [await StaffedWorld.open(t), await freeBasePort()];
  const ann = await staffed.enter();
  const staff = await openTestConsole(t, staffed, { origin: ORIGIN, port, page });
  const gift = { kind: 'call', call: 'holdings.give', args: { player: ann.player, gold: 5 }, why: 'a test', id: 'a' };
  const before = await staffed.goldOf(ann);
  const assertUnchanged = async (): Promise<void> => assert.equal(await staffed.goldOf(ann), before);
  return { staffed, staff, ann, gift, assertUnchanged, port, stranger: () => new ConsoleBrowser(ORIGIN, port) };
}

test("the console's door", async (t) => {
  const { staffed, staff, ann, gift, assertUnchanged, stranger } = await open(t);
  const rights = { role: 'lead', goldADay: 100 };
  const mara = await staff.person('mara', rights);

  await t.test('scripts and other sites never get the cookie, and no answer has the key', async () => {
    const key = await staffed.keyOf('kim', rights);
    const { headers, text } = await stranger().send(SIGN_IN_PATH, { key });
    assert.match(
      String(headers['set-cookie']),
      /^__Host-staff-session=[\w-]{43}; Path=\/; HttpOnly; SameSite=Strict; Secure$/,
    );
    assert.doesNotMatch(JSON.stringify([headers, text]), /bm_|keyNumber/);
  });

  await t.test('the page may load and run only its own files', async () => {
    const { status, headers } = await stranger().send('/');
    assert.equal(status, 200);
    for (const rule of ["default-src 'none'", "script-src 'self';", "frame-ancestors 'none'", 'require-trusted-types'])
      assert.ok(String(headers['content-security-policy']).includes(rule), rule);
    assert.equal((await stranger().send('/../world.key')).status, 404);
  });

  await t.test("strangers' requests make the server compress each file only once", async () => {
    let compressions = 0;
    const hook = createHook({ init: (_, type) => void (compressions += Number(type === 'ZLIB')) }).enable();
    const paths = ['/main.js', '/main.js', '/main.js?2', '/', '/nothing', '/v1/session'];
    const replies = await Promise.all(
      paths.map((path) => stranger().send(path, undefined, { 'accept-encoding': 'gzip' })),
    );
    hook.disable();
    assert.deepEqual([compressions, replies[2]?.headers['content-encoding']], [1, 'gzip']);
  });

  await t.test('a request from another origin, for another host or without encryption is refused', async () => {
    for (const headers of [
      { origin: 'https://play.example.com' },
      { origin: 'http://staff.example.com' },
      { origin: 'null' },
      { origin: undefined },
      { host: 'rebound.example' },
      { host: 'rebound.example', origin: 'https://rebound.example' },
      { 'content-type': 'text/plain' },
      { 'x-forwarded-proto': 'http' },
    ]) {
      for (const path of [ASK_PATH, SIGN_OUT_PATH]) {
        const { status, headers: said } = await mara.send(path, gift, headers);
        assert.deepEqual([status, said['access-control-allow-origin']], [403, undefined], JSON.stringify(headers));
      }
    }
    assert.equal((await mara.session()).kind, 'signed-in');
    await assertUnchanged();
  });

  await t.test("a stranger, a made-up cookie and a program's key open nothing", async () => {
    const browser = stranger();
    assert.equal((await browser.send(ASK_PATH, gift)).status, 401);
    assert.equal((await browser.send(ASK_PATH, gift, { cookie: '__Host-staff-session=made-up' })).status, 401);
    const shop = await staffed.keyOf('shop', { role: 'program', may: ['holdings.give'] });
    for (const key of [shop, 'bm_made-up', '']) assert.equal((await browser.send(SIGN_IN_PATH, { key })).status, 401);
    assert.deepEqual(await browser.session(), { kind: 'signed-out', stage: 'real' });
    await assertUnchanged();
  });

  await t.test('a bad question gets a typed refusal', async () => {
    const deep = JSON.parse(`${'['.repeat(200)}${']'.repeat(200)}`) as unknown;
    for (const question of [
      'no JSON',
      [],
      { kind: 'constructor' },
      { kind: 'kill', nodes: ['eu'] },
      { ...gift, call: '../../status' },
      { ...gift, call: 'holdings.give?by=ole' },
      { ...gift, id: 'a\r\nb' },
      { ...gift, by: 'ole' },
      { ...gift, preview: true },
      { ...gift, args: deep },
      { kind: 'history', of: 'staff', id: 1 },
      { kind: 'correct-row', row: { of: 'a.b?x' }, set: {}, why: 'a', id: 'a' },
    ])
      assert.match((await mara.send(ASK_PATH, question)).text, /"reason":"bad-question"/, JSON.stringify(question));
    assert.equal((await mara.send(ASK_PATH, { ...gift, why: 'a'.repeat(QUESTION_BYTES_MAX) })).status, 413);
    await assertUnchanged();
  });

  const ends = {
    'a revocation': (name: string) => staffed.valueOf('staff.revokeCaller', { name }),
    'a renewal': (name: string) =>
      staffed.valueOf('staff.renewCaller', { name, keyNumber: 7, endsAtMs: staffed.seed.clock.wallMs() + 3_600_000 }),
    'a sign-out': (_: string, browser: ConsoleBrowser) => browser.send(SIGN_OUT_PATH, {}),
  };
  for (const [at, [cause, end]] of Object.entries(ends).entries()) {
    await t.test(`after ${cause}, the cookie's next request is refused, also one for a history`, async () => {
      for (const [place, question] of [gift, { kind: 'history', of: 'player', id: ann.player }].entries()) {
        const name = `gone-${at}-${place}`;
        const browser = await staff.person(name, rights);
        const cookie = [...browser.cookies].map((pair) => pair.join('=')).join();
        await end(name, browser);
        const { status, text } = await browser.send(ASK_PATH, question, { cookie });
        assert.deepEqual([status, JSON.parse(text).reason], [401, 'signed-out']);
      }
      await assertUnchanged();
    });
  }

  await t.test('failed sign-ins slow only their own address down, and only for a while', async () => {
    const key = await staffed.keyOf('lea', rights);
    const from = async (address: string, text: string): Promise<number> =>
      (await stranger().send(SIGN_IN_PATH, { key: text }, { 'x-forwarded-for': address })).status;
    const tries = await Promise.all(Array.from({ length: 30 }, () => from('203.0.113.7', 'bm_wrong')));
    assert.equal(tries.filter((status) => status === 401).length, FAILURE_PACE.burst);
    assert.deepEqual([await from('203.0.113.7', key), await from('203.0.113.8', key)], [429, 200]);
    await staffed.seed.clock.live(FAILURE_PACE.everyMs);
    assert.equal(await from('203.0.113.7', key), 200);
  });
});

test('a page that nobody touches is signed out, although it asks by itself', async (t) => {
  const staffed = await StaffedWorld.open(t);
  let idleMs = 0;
  const clock = { ...staffed.waitingClock, wallMs: () => staffed.seed.clock.wallMs() + idleMs };
  const staff = await openTestConsole(t, staffed, { clock });
  const [away, busy] = [
    await staff.person('mara', { role: 'support' }),
    await staff.person('milo', { role: 'support' }),
  ];
  idleMs = IDLE_MS_MAX / 2;
  assert.deepEqual([(await away.session()).kind, (await away.ask({ kind: 'calls' })).kind], ['signed-in', 'calls']);
  await busy.ask({ kind: 'waiting' });
  idleMs = IDLE_MS_MAX;
  assert.deepEqual([(await away.session()).kind, (await busy.session()).kind], ['signed-out', 'signed-in']);
});

test("a session ends when it's idle, after a shift, or for the person's newer ones", () => {
  let nowMs = 0;
  const sessions = new Sessions({ wallMs: () => nowMs });
  const begin = (name: string) => sessions.begin({ name, number: 1 });
  const [idle, busy] = [begin('mara'), begin('mara')];
  for (nowMs = 0; nowMs < SESSION_MS_MAX; nowMs += IDLE_MS_MAX / 2) {
    assert.equal(sessions.find(idle.token) === undefined, nowMs >= IDLE_MS_MAX);
    (sessions.find(busy.token) ?? assert.fail('it goes on')).usedAtMs = nowMs;
  }
  assert.equal(sessions.find(busy.token), undefined);
  const all = [begin('lea'), ...Array.from({ length: SESSIONS_A_PERSON_MAX + 1 }, () => begin('mara'))];
  assert.deepEqual(
    all.flatMap(({ token }, at) => (sessions.find(token) ? [] : at)),
    [1],
  );
});

test('the console listens on loopback unless asked, and other machines need HTTPS', () => {
  assert.deepEqual(readConsoleAddress(`${ORIGIN}/`, undefined), { origin: ORIGIN, host: '127.0.0.1', port: undefined });
  const here = 'http://localhost:8000';
  assert.deepEqual(readConsoleAddress(here, undefined), { origin: here, host: '127.0.0.1', port: 8_000 });
  assert.deepEqual(readConsoleAddress(ORIGIN, '[::]:443'), { origin: ORIGIN, host: '::', port: 443 });
  for (const [address = '', listen] of [
    ['staff.example.com'],
    ['http://staff.example.com'],
    [`${ORIGIN}/staff`],
    ['https://mara:secret@staff.example.com'],
    [ORIGIN, '7391'],
    [ORIGIN, '0.0.0.0:70000'],
    [here, '0.0.0.0:8000'],
  ])
    assert.throws(() => readConsoleAddress(address, listen), StartError, `${address} ${listen}`);
});

test("one address behind the proxy can't take all connections, and gets its share back", async (t) => {
  const { port, stranger } = await open(t);
  const statusFor = async (from: string) => (await stranger().send('/', undefined, { 'x-forwarded-for': from })).status;
  const { host } = new URL(ORIGIN);
  const head = [
    `POST ${SIGN_IN_PATH} HTTP/1.1`,
    ...[`Host: ${host}`, `Origin: ${ORIGIN}`, 'X-Forwarded-For: 203.0.113.7', 'X-Forwarded-Proto: https'],
    ...['Content-Type: application/json', 'Content-Length: 9', 'Expect: 100-continue'],
  ];
  const sockets = Array.from({ length: CONNECTIONS_MAX / 2 }, () => connect(port, '127.0.0.1'));
  t.after(() => sockets.forEach((socket) => socket.destroy()));
  await Promise.all(sockets.map((socket) => (socket.write(`${head.join('\r\n')}\r\n\r\n`), once(socket, 'data'))));
  assert.deepEqual([await statusFor('203.0.113.7'), await statusFor('203.0.113.8')], [429, 200]);
  for (const socket of sockets) socket.destroy();
  await waitUntil('the address is served again', async () => (await statusFor('203.0.113.7')) === 200);
});
