// Calls of a studio's programs as HTTP carries them to a gateway: what it hands on, what it refuses, and what it says.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import type { IncomingMessage } from 'node:http';
import { request } from 'node:https';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test from 'node:test';
import { openHttp } from '../../../src/adapters/node/http/http.ts';
import { isPrivate, proxiesAt } from '../../../src/adapters/node/http/http-calls.ts';
import { PlayersCertificate } from '../../../src/adapters/node/keys/players-certificate.ts';
import { issue } from '../../../src/adapters/pki/authority.ts';
import type { OutsideCall, StaffAnswer } from '../../../src/wire/staff/outside-call.ts';
import { authority } from '../../support/certificates.ts';

const HOST = '127.0.0.1';
const DAY_MS = 86_400_000;
const GIFT = { args: { player: 12, gold: 50 }, why: 'order 9931' };

test('a call gets a status, and a body that says what to do next', async (t) => {
  const heard: OutsideCall[] = [];
  let outcome: StaffAnswer = { kind: 'done', value: { items: [91] }, staffCall: 4_712 };
  const outside = (call: OutsideCall): Promise<StaffAnswer> => {
    heard.push(call);
    return Promise.resolve(outcome);
  };
  const routes = { health: () => true, ready: () => true, status: () => ({}), metrics: () => '', audit: () => ({}) };
  const { port, close } = await openHttp({ host: HOST, port: 0, logger: { log: () => undefined }, routes, outside });
  t.after(close);
  const post = async (
    body: unknown,
    headers: Readonly<Record<string, string>> = {},
    path = '/v1/calls/holdings.give',
  ) => {
    const sent = { authorization: 'Bearer bm_key', 'idempotency-key': 'order-9931', ...headers };
    const answer = await fetch(`http://${HOST}:${port}${path}`, {
      method: 'POST',
      headers: sent,
      body: typeof body === 'string' ? body : JSON.stringify(body),
    });
    return {
      status: answer.status,
      wait: answer.headers.get('retry-after'),
      said: (await answer.json()) as Readonly<Record<string, unknown>>,
    };
  };

  assert.deepEqual(await post(GIFT), { status: 200, wait: null, said: outcome });
  assert.deepEqual(heard, [{ call: 'holdings.give', args: GIFT.args, why: GIFT.why, key: 'bm_key', id: 'order-9931' }]);
  await post({ confirms: 7 }, {}, '/v1/calls/staff.confirm');
  await post({ args: null, preview: true, as: 12, region: 'eu' }, {}, '/v1/calls/mail.mine');
  assert.deepEqual(heard.slice(1), [
    { call: 'staff.confirm', args: null, key: 'bm_key', id: 'order-9931', confirms: 7 },
    { call: 'mail.mine', args: null, key: 'bm_key', id: 'order-9931', isPreview: true, as: 12, region: 'eu' },
  ]);
  const answers: readonly (readonly [StaffAnswer, number, RegExp])[] = [
    [{ kind: 'waiting', staffCall: 7 }, 202, /until another person runs `bluemarble access confirm 7`/],
    [{ kind: 'rejected', reason: 'too-many-items', staffCall: 7 }, 409, /use a new one to try again/],
    [{ kind: 'rejected', reason: 'key-reused' }, 422, /used for other arguments/],
    [
      { kind: 'rejected', reason: 'over-limit' },
      429,
      /same Idempotency-Key after midnight UTC\. If it alone exceeds .* --gold-a-day/,
    ],
    [{ kind: 'rejected', reason: 'unknown-call' }, 404, /Correct the request/],
    [{ kind: 'unavailable', retryAfterMs: 1_500 }, 503, /earlier try may have\. Repeat/],
    [{ kind: 'uncertain', staffCall: 7 }, 504, /may have been done\. Repeat .* same Idempotency-Key/],
  ];
  for (const [each, status, help] of answers) {
    outcome = each;
    const answer = await post(GIFT);
    assert.equal(answer.status, status);
    assert.match(String(answer.said['help']), help);
    assert.equal(answer.wait !== null, [429, 503, 504].includes(status));
  }

  const before = heard.length;
  for (const body of [
    '{',
    '[]',
    '7',
    { player: 12, gold: 50 },
    { ...GIFT, reason: 'x' },
    { ...GIFT, why: 7 },
    { ...GIFT, as: 'ada' },
    { ...GIFT, confirms: 0 },
    `"${'x'.repeat(80_000)}"`,
  ]) {
    const { status, said } = await post(body);
    assert.equal(status, 400);
    assert.match(String(said['error']), /such as \{"args":\{"player":12,"gold":50\},"why":"order 9931"\}/);
  }
  assert.equal((await post(GIFT, { 'idempotency-key': 'x'.repeat(129) })).status, 400);
  // A proxy of this machine that was asked without encryption itself.
  const plain = await post(GIFT, { 'x-forwarded-proto': 'http' });
  assert.equal(plain.status, 403);
  assert.match(String(plain.said['error']), /others may have read it: revoke it/);
  assert.equal((await post(GIFT, {}, '/v1/call/holdings.give')).status, 403);
  assert.equal(heard.length, before);
  assert.equal((await fetch(`http://${HOST}:${port}/v1/calls/holdings.give`)).status, 405);
});

test('Bearer has any case, a 401 has a challenge, and a passing refusal says when to repeat it', async (t) => {
  let outcome: StaffAnswer = { kind: 'done', value: null };
  const outside = async ({ key }: OutsideCall): Promise<StaffAnswer> =>
    key === 'right' ? outcome : { kind: 'rejected', reason: 'wrong-key' };
  const routes = { health: () => true, ready: () => true, status: () => ({}), metrics: () => '', audit: () => ({}) };
  const { port, close } = await openHttp({ host: HOST, port: 0, logger: { log: () => undefined }, routes, outside });
  t.after(close);
  for (const path of ['/v1/calls/holdings.give', '/v1/call/holdings.give']) {
    const post = (authorization: string): Promise<Response> =>
      fetch(`http://${HOST}:${port}${path}`, { method: 'POST', headers: { authorization }, body: '{}' });
    outcome = { kind: 'done', value: null };
    for (const scheme of ['Bearer ', 'bearer ', 'BEARER  ']) assert.equal((await post(`${scheme}right`)).status, 200);
    for (const [sent, challenge] of [
      ['Bearer wrong', 'Bearer realm="bluemarble", error="invalid_token"'],
      ['Basic right', 'Bearer realm="bluemarble"'],
      ['', 'Bearer realm="bluemarble"'],
    ] as const) {
      const answer = await post(sent);
      assert.deepEqual([answer.status, answer.headers.get('www-authenticate')], [401, challenge]);
      assert.doesNotMatch(await answer.text(), /Correct the request/);
    }
    outcome = { kind: 'unavailable', retryAfterMs: 1_500 };
    assert.equal((await post('Bearer right')).headers.get('retry-after'), '2');
    outcome = { kind: 'rejected', reason: 'over-limit' };
    const beforeMs = Date.now();
    const waitMs = 1_000 * Number((await post('Bearer right')).headers.get('retry-after'));
    const midnightMs = Math.floor((Date.now() + waitMs) / DAY_MS) * DAY_MS;
    assert.ok(midnightMs > beforeMs && beforeMs + waitMs <= midnightMs + 1_000, 'the wait ends at midnight UTC');
  }
});

test('a key that comes by TLS is taken, whatever a header says of the way', async (t) => {
  const folder = mkdtempSync(join(tmpdir(), 'bm-calls-'));
  t.after(() => rmSync(folder, { recursive: true, force: true }));
  const by = await authority();
  const { certificate, key } = await issue(by, { title: 'play.example', dnsName: 'play.example', days: 90 });
  mkdirSync(join(folder, 'certs'));
  writeFileSync(join(folder, 'certs', 'players.crt'), certificate);
  writeFileSync(join(folder, 'certs', 'players.key'), key, { mode: 0o600 });
  const routes = { health: () => true, ready: () => true, status: () => ({}), metrics: () => '', audit: () => ({}) };
  const outside = (): Promise<StaffAnswer> => Promise.resolve({ kind: 'done', value: null });
  const { port, close } = await openHttp({
    host: HOST,
    port: 0,
    logger: { log: () => undefined },
    routes,
    outside,
    certificate: PlayersCertificate.in(folder),
  });
  t.after(close);
  const headers = { authorization: 'Bearer bm_key', 'idempotency-key': 'order-9931', 'x-forwarded-proto': 'http' };
  const asked = request({
    host: HOST,
    port,
    path: '/v1/calls/holdings.give',
    method: 'POST',
    headers,
    ca: by.certificate,
    servername: 'play.example',
    agent: false,
  });
  asked.end(JSON.stringify(GIFT));
  const [answer] = (await once(asked, 'response')) as [IncomingMessage];
  assert.equal(answer.statusCode, 200);
  answer.resume();
  await once(answer, 'end');
  const plain = await fetch(`http://${HOST}:${port}/v1/calls/holdings.give`, {
    method: 'POST',
    headers,
    body: JSON.stringify(GIFT),
  });
  assert.equal(plain.status, 403, await plain.text());
});

test('a key may come by TLS, from the same machine, or through a proxy that the operator trusts', () => {
  const proxies = proxiesAt(['10.0.0.5', '10.1.0.0/16', 'fd00::/8']);
  const isSafe = (from: string, forwarded?: string, more: object = {}): boolean =>
    isPrivate(
      {
        socket: { remoteAddress: from, localAddress: '10.0.0.8', ...more },
        headers: forwarded === undefined ? {} : { 'x-forwarded-proto': forwarded },
      },
      proxies,
    );
  assert.equal(isSafe('10.0.0.9'), false);
  assert.equal(isSafe('10.0.0.9', 'https'), false);
  assert.equal(isSafe('10.0.0.9', undefined, { encrypted: true }), true);
  for (const here of ['127.0.0.1', '::1', '::ffff:127.0.0.1', '10.0.0.8']) assert.equal(isSafe(here), true, here);
  for (const proxy of ['10.0.0.5', '::ffff:10.0.0.5'])
    assert.deepEqual([isSafe(proxy), isSafe(proxy, 'http'), isSafe(proxy, 'https')], [false, false, true], proxy);
  assert.equal(isSafe('10.0.0.5', 'https, http'), false);
  for (const [proxy, isTrusted] of [
    ['10.1.2.3', true],
    ['10.2.2.3', false],
    ['fd00::7', true],
    ['fe00::7', false],
  ] as const)
    assert.equal(isSafe(proxy, 'https'), isTrusted, proxy);
  for (const wrong of ['proxy.example', '10.0.0', '10.0.0.0/33', '10.0.0.0/', ''])
    assert.throws(() => proxiesAt([wrong]), /is no address of a proxy/, wrong);
});
