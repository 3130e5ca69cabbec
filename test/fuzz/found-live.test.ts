// Each of these inputs once got past a parser of levels, stores, sign-ins or settings, or broke it.
import assert from 'node:assert/strict';
import test from 'node:test';
import { googleStore, steamStore, stripeStore } from 'bluemarble';
import { IssuerAwayError } from '../../src/adapters/issuers/known-issuer.ts';
import { InvalidInputError } from '../../src/base/errors.ts';
import { calendarCalls } from '../../src/wire/settings/calendar-calls.ts';
import { GROUND, read, TestGltf } from '../support/gltf.ts';
import { openGoogle, PACKAGE_NAME } from '../support/stores/google.ts';
import { using } from '../support/stores/stand-in.ts';
import { signedByStripe } from '../support/stores/stripe.ts';
import { MARA, type Piece, signIn } from './played-provider.ts';
import { inMemory, NOWHERE, withFetch } from './with-fetch.ts';

/** Neither `String` nor `Number` can convert this. */
const NO_PRIMITIVE = { toString: 1 };
const DEEP = '['.repeat(7_000) + ']'.repeat(7_000);
const SECRETS = { STRIPE_KEY: 'made-up', STRIPE_WEBHOOK_SECRET: 'made-up', STEAM_KEY: 'made-up' };
const stripe = using(stripeStore({ returnTo: 'https://play.example.com/', address: NOWHERE }), SECRETS);

function answered<Value>(answer: unknown, work: () => Promise<Value>): Promise<Value> {
  return withFetch(() => [200, JSON.stringify(answer)], work);
}

function withFields(piece: Piece, fields: object): ReturnType<typeof signIn> {
  return signIn(piece, (valid) => JSON.stringify({ ...JSON.parse(valid), ...fields }));
}

test('a level names its field of a wrong type, and takes null for a field that is absent', async () => {
  const cases = [
    [{ asset: { version: '2.0', generator: NO_PRIMITIVE } }, /field asset\.generator/],
    [{ asset: { version: NO_PRIMITIVE } }, /isn't a glTF file/],
    [{ scenes: [{ nodes: 5 }] }, /field scenes\[0\]\.nodes/],
    [{ nodes: [{ name: NO_PRIMITIVE }] }, /field nodes\[0\]\.name/],
    [{ meshes: [{ primitives: [null] }] }, /field meshes\[0\]\.primitives\[0\]/],
    [{ skins: [{}] }, /field skins\[0\]\.joints/],
    [{ accessors: [{ componentType: 5126, type: 'VEC3', count: 2 ** 31 }] }, /field accessors\[0\]\.count/],
  ] as const;
  for (const [fields, message] of cases) await assert.rejects(read(new TestGltf(GROUND).with(fields)), message);
  await assert.rejects(read(new TestGltf(GROUND).text().replace('"name"', `"extras":${DEEP},$&`)), /over 64 levels/);
  const ball = new TestGltf({ extensions: { OMI_physics_body: { collider: { shape: 0 } } } });
  ball.with({ extensions: { OMI_physics_shape: { shapes: [{ type: 'sphere', radius: NO_PRIMITIVE }] } } });
  await assert.rejects(read(ball), InvalidInputError);
  assert.ok(await read(new TestGltf(GROUND).text().replace('"children":[]', '"children":null')));
});

test("an answer that is no object doesn't get past Stripe's adapter, or leave it waiting", async () => {
  for (const answer of [null, 5, 'busy'])
    await assert.rejects(
      answered(answer, () => stripe.ask('cs_1')),
      { code: 'STORE_UNREACHABLE' },
    );
});

test("only Stripe's own words make an order paid, or real", async () => {
  const session = { status: 'complete', metadata: { bluemarble_price: 'price_gems' } };
  const ask = (fields: object) => answered({ ...session, ...fields }, () => stripe.ask('cs_1'));
  for (const status of [undefined, 'processing', null])
    assert.partialDeepStrictEqual(await ask({ payment_status: status, livemode: 'false' }), {
      state: 'open',
      isSandbox: true,
    });
  for (const status of ['paid', 'no_payment_required'])
    assert.partialDeepStrictEqual(await ask({ payment_status: status, livemode: true }), {
      state: 'paid',
      isSandbox: false,
    });
});

test("a genuine webhook that can't be read names no order, so its store doesn't repeat it", async () => {
  for (const body of ['{', 'null', '{"type":"charge.refunded"}', '{"object":"v2.core.event"}'])
    assert.deepEqual(await stripe.notified(signedByStripe(body, SECRETS.STRIPE_WEBHOOK_SECRET)), []);
  const { venue, answer } = inMemory();
  const play = await openGoogle(venue);
  const { notified } = using(googleStore({ packageName: PACKAGE_NAME, address: NOWHERE }), play.secrets);
  const listed = play.push({ oneTimeProductNotification: { purchaseToken: ['token'] } });
  for (const body of ['', '{}', '{"message":{"data":"bnVsbA=="}}', listed.body])
    assert.deepEqual(await withFetch(answer, async () => notified({ ...listed, body })), []);
});

test("an answer of Steam that can't be read fails with a code for the log", async () => {
  const steam = using(steamStore({ appId: 480, address: NOWHERE }), SECRETS);
  const answer = { response: { result: 'OK', params: { items: null, orders: [null] } } };
  for (const work of [() => steam.ask('1'), () => steam.changes()])
    await assert.rejects(answered<unknown>(answer, work), { code: 'STORE_UNREADABLE' });
});

test('only a text names an account at a provider', async () => {
  for (const sub of [5, null, ['mara'], { length: 1 }, '\ud800'])
    await assert.rejects(withFields('claims', { sub }), { name: 'RefusedError' });
  await assert.rejects(withFields('head', { typ: NO_PRIMITIVE }), { name: 'RefusedError' });
});

test('a provider with a broken key or discovery page counts as away', async () => {
  await assert.rejects(
    withFields('keys', { keys: [{ kty: 'OKP', crv: 'Ed25519', kid: 'one', x: '' }] }),
    IssuerAwayError,
  );
  await assert.rejects(withFields('discovery', { authorization_endpoint: null }), IssuerAwayError);
  assert.deepEqual(await withFields('discovery', { token_endpoint_auth_methods_supported: 5 }), MARA);
});

test("a setting's value can't overflow the stack", () => {
  const { schema } = calendarCalls.plan.takes.values['~column'];
  assert.throws(() => schema.parse(JSON.parse(`{"tuning.motto":${DEEP}}`), 'values'), /at most 64 levels/);
});
