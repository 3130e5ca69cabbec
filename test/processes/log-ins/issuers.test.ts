// Whom an ID token names, by an issuer on this machine: right tokens, wrong ones, and an issuer that fails.
import assert from 'node:assert/strict';
import { hash } from 'node:crypto';
import test, { type TestContext } from 'node:test';
import { openIssuers } from '../../../src/adapters/issuers/open-issuers.ts';
import type { Outcome } from '../../../src/base/errors.ts';
import type { Identity } from '../../../src/runtime/ports.ts';
import { CLIENT, TestIssuer } from '../../support/issuer.ts';
import { waitUntil } from '../../support/wait-until.ts';

const digest = (text: string): string => hash('sha256', text, 'base64url');
const [MINUTE, DAY] = [60_000, 86_400_000];

interface Opened {
  readonly issuer: TestIssuer;
  /** Passes time by the clock of who asks. */
  readonly passes: (ms: number) => void;
  readonly who: (token: string, nonce?: string) => Promise<Outcome<Identity>>;
  readonly issuers: ReturnType<typeof openIssuers>;
  readonly logIn: { readonly issuer: string; readonly client: readonly string[] };
}

/** `answerMsMax`: only for an issuer that never answers, since any other may be slow on a busy machine. */
async function open(t: TestContext, answerMsMax = 60_000): Promise<Opened> {
  const issuer = await TestIssuer.open(t);
  let nowMs = 0;
  const issuers = openIssuers({ clock: { monotonicMs: () => nowMs }, answerMsMax });
  const logIn = { issuer: issuer.address, client: [CLIENT, 'my-game-on-phones'] };
  const who = (token: string, nonce?: string): Promise<Outcome<Identity>> =>
    issuers.identityIn(logIn, { token, nonce: nonce && digest(nonce), atMs: Date.now() });
  return { issuer, issuers, logIn, who, passes: (ms) => void (nowMs += ms) };
}

function detailOf(outcome: Outcome<unknown>): string {
  return 'detail' in outcome ? (outcome.detail ?? '') : JSON.stringify(outcome);
}

test('a right token names its player, and the issuer is asked for its keys once', async (t) => {
  const { issuer, who } = await open(t);
  const ada = { kind: 'done', value: { issuer: issuer.address, subject: 'ada' } };
  const tokens = [{}, { client: 'my-game-on-phones' }, { type: 'JWT' }].map((parts) =>
    issuer.token({ subject: 'ada', ...parts }),
  );
  for (const outcome of await Promise.all((await Promise.all(tokens)).map((token) => who(token))))
    assert.deepEqual(outcome, ada);
  for (const nonce of [digest('a random text'), hash('sha256', 'a random text')]) {
    assert.deepEqual(await who(await issuer.token({ subject: 'ada', nonce }), 'a random text'), ada);
  }
  assert.equal(issuer.asked, 2);
});

test('a token that is wrong in any way is refused with the reason', async (t) => {
  const { issuer, who } = await open(t);
  const nonce = digest('a random text');
  const cases: readonly (readonly [RegExp, Promise<string>, string?])[] = [
    [/has expired: get another/, issuer.token({ expires: '-5m' })],
    [/for another game/, issuer.token({ client: 'another-game' })],
    [/for other programs, too/, issuer.token({ client: [CLIENT, 'another-game'] })],
    [/isn't of http/, issuer.token({ issuer: 'http://127.0.0.1:1' })],
    [/isn't signed by http/, issuer.forged('its-key')],
    [/"nonce" in the token must be/, issuer.token({ nonce })],
    [/"nonce" in the token must be/, issuer.token({ nonce }), 'another text'],
    [/"nonce" in the token must be/, issuer.token(), 'a random text'],
    [/"sub" is missing or wrong/, issuer.token({ subject: 'a'.repeat(256) })],
    [/no ID token/, issuer.token({ type: 'logout+jwt' })],
    [/no ID token/, Promise.resolve('nonsense')],
    [
      /kind that isn't safe/,
      issuer
        .token()
        .then((token) => [Buffer.from('{"alg":"none"}').toString('base64url'), token.split('.')[1], ''].join('.')),
    ],
  ];
  for (const [expected, token, said] of cases) {
    const outcome = await who(await token, said);
    assert.equal(
      outcome.kind === 'rejected' && outcome.reason,
      'ticket-refused',
      `${String(expected)} ${JSON.stringify(outcome)}`,
    );
    assert.match(detailOf(outcome), expected);
  }
});

test('a key that is new at the issuer is found, and one that the issuer never had is refused', async (t) => {
  const { issuer, passes, who } = await open(t);
  const former = await issuer.token();
  assert.equal((await who(former)).kind, 'done');
  await issuer.rotate();
  const latter = await issuer.token();
  // Anybody can invent keys: the issuer is not asked again at once.
  assert.equal((await who(latter)).kind, 'unavailable');
  passes(2_000);
  assert.equal((await who(latter)).kind, 'done');
  passes(2_000);
  assert.match(detailOf(await who(former)), /isn't signed by/);
  passes(2_000);
  assert.match(detailOf(await who(await issuer.forged('another-key'))), /isn't signed by/);
});

test('known keys suffice for a day while the issuer is away, and the operator hears of it', async (t) => {
  const { issuer, issuers, logIn, passes, who } = await open(t);
  assert.equal((await who(await issuer.token())).kind, 'done');
  assert.equal(issuers.trouble(logIn), undefined);
  issuer.conduct = 'away';
  passes(11 * MINUTE);
  issuers.renew(logIn);
  await waitUntil('the issuer was asked in vain', () => issuers.trouble(logIn) !== undefined);
  assert.equal((await who(await issuer.token())).kind, 'done');
  passes(2_000);
  assert.match(detailOf(await who(await issuer.forged('another-key'))), /can't be reached/);
  assert.match(
    issuers.trouble(logIn) ?? '',
    /^http:\/\/127\S+ can't be reached \(\w+\)\. Its keys of the last 24 hours are used$/,
  );
  passes(DAY);
  const token = await issuer.token({ expires: '2d' });
  assert.deepEqual((await who(token)).kind, 'unavailable');
  assert.match(issuers.trouble(logIn) ?? '', /Nobody can log in by it/);
  issuer.conduct = 'right';
  assert.equal((await who(token)).kind, 'done');
  assert.equal(issuers.trouble(logIn), undefined);
});

test('an issuer that is slow or sends nonsense makes log-ins unavailable, with a sentence', async (t) => {
  for (const [conduct, sentence] of [
    ['slow', /doesn't answer in time/],
    ['nonsense', /doesn't answer as OpenID Connect demands/],
  ] as const) {
    const { issuer, who } = await open(t, conduct === 'slow' ? 300 : undefined);
    issuer.conduct = conduct;
    const outcome = await who(await issuer.token());
    assert.equal(outcome.kind, 'unavailable');
    assert.match(detailOf(outcome), sentence);
  }
});
