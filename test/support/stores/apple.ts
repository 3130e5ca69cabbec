// Stands in for the App Store Server API, with its sandbox, and signs transactions and notifications as Apple does.
//
// Paths, fields and codes follow the sources of `@apple/app-store-server-library`.
import { createHash, generateKeyPairSync, KeyObject, sign, verify, webcrypto } from 'node:crypto';
import { Integer, Null, Utf8String } from 'asn1js';
import { AttributeTypeAndValue, BasicConstraints, Certificate, Extension } from 'pkijs';
import { encodedPart, type Notice, partsOf, type Reply, type Request, serve, type Venue } from './stand-in.ts';

export const APP = { bundleId: 'com.example.game', appId: 123 };
const [KEY_ID, ISSUER_ID] = ['MADEUPID00', '00000000-made-up00-issuer-000000000000'];
const DAY_MS = 86_400_000;
const PAGE = 20;
/** Apple marks its intermediate and its signing certificate with these extensions. */
const MARKS = [undefined, '1.2.840.113635.100.6.2.1', '1.2.840.113635.100.6.11.1'];

export interface Transaction extends Record<string, unknown> {
  readonly transactionId: string;
  readonly originalTransactionId: string;
  readonly environment: string;
}

/** Makes a chain of three certificates that looks like Apple's. */
export async function createSigner(): Promise<{ readonly root: string; signed(payload: object): string }> {
  const chain: { readonly der: Buffer; readonly key: webcrypto.CryptoKey }[] = [];
  const nameOf = (place: number) =>
    new AttributeTypeAndValue({ type: '2.5.4.3', value: new Utf8String({ value: `Stand-in ${place}` }) });
  for (const [place, mark] of MARKS.entries()) {
    const keys = await webcrypto.subtle.generateKey({ name: 'ECDSA', namedCurve: 'P-256' }, true, ['sign', 'verify']);
    const certificate = new Certificate({ version: 2, serialNumber: new Integer({ value: place + 1 }) });
    certificate.subject.typesAndValues.push(nameOf(place));
    certificate.issuer.typesAndValues.push(nameOf(Math.max(0, place - 1)));
    certificate.notBefore.value = new Date(Date.now() - DAY_MS);
    certificate.notAfter.value = new Date(Date.now() + DAY_MS);
    certificate.extensions = [
      new Extension({ extnID: '2.5.29.19', extnValue: new BasicConstraints({ cA: place < 2 }).toSchema().toBER() }),
      ...(mark === undefined ? [] : [new Extension({ extnID: mark, extnValue: new Null().toBER() })]),
    ];
    await certificate.subjectPublicKeyInfo.importKey(keys.publicKey as never);
    await certificate.sign((chain[0]?.key ?? keys.privateKey) as never, 'SHA-256');
    chain.unshift({ der: Buffer.from(certificate.toSchema().toBER()), key: keys.privateKey });
  }
  const head = encodedPart({ alg: 'ES256', x5c: chain.map(({ der }) => der.toString('base64')) });
  const key = KeyObject.from(chain[0]?.key as never);
  return {
    root: createHash('sha256')
      .update(chain[2]?.der ?? '')
      .digest('hex'),
    signed(payload) {
      const signed = `${head}.${encodedPart({ ...payload, signedDate: Date.now() })}`;
      return `${signed}.${sign('sha256', Buffer.from(signed), { key, dsaEncoding: 'ieee-p1363' }).toString('base64url')}`;
    },
  };
}

export async function openApple(t: Venue) {
  const { publicKey, privateKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' });
  const state = { signer: await createSigner(), isReleased: true };
  const transactions: Transaction[] = [];
  const history: { readonly of: Transaction; readonly atMs: number; readonly signedPayload: string }[] = [];
  const answer = ({ path, headers, values, body }: Request): Reply => {
    const [, environment = '', rest = ''] = /^\/(Production|Sandbox)\/inApps\/v1\/(.*)$/.exec(path) ?? [];
    if (!isAuthorized(headers.authorization, publicKey) || (environment === 'Production' && !state.isReleased))
      return [401];
    if (rest === 'notifications/history')
      return pageOf(
        history.filter(({ of }) => of.environment === environment),
        JSON.parse(body),
        values,
        environment,
      );
    const isHere = (each: Transaction) => (each.environment === 'Production') === (environment === 'Production');
    const found = transactions.find((each) => isHere(each) && rest === `transactions/${each.transactionId}`);
    return found ? [200, { signedTransactionInfo: state.signer.signed(found) }] : [404, { errorCode: 4_040_010 }];
  };
  const notice = (notificationType: string, of: Transaction, data: object = {}, { signed } = state.signer): Notice => {
    const usual = { bundleId: APP.bundleId, appAppleId: APP.appId, environment: of.environment };
    const signedPayload = signed({ notificationType, data: { ...usual, signedTransactionInfo: signed(of), ...data } });
    return { body: JSON.stringify({ signedPayload }), headers: {} };
  };
  const notify = (type: string, of: Transaction): Notice => {
    const sent = notice(type, of);
    history.push({ of, atMs: Date.now() - 1, ...JSON.parse(sent.body) });
    return sent;
  };
  const served = await serve(t, answer);
  const key = privateKey.export({ type: 'pkcs8', format: 'pem' }).toString();
  const addresses = { address: `${served.address}/Production`, sandboxAddress: `${served.address}/Sandbox` };
  return Object.assign(state, served, {
    options: { ...APP, ...addresses, roots: [state.signer.root] },
    secrets: { APPLE_KEY: key, APPLE_KEY_ID: KEY_ID, APPLE_ISSUER_ID: ISSUER_ID },
    notice,
    sell(given: object = {}): readonly [Transaction, Notice] {
      const id = String(2_000_000_000_000_001 + transactions.length);
      const ids = { transactionId: id, originalTransactionId: id, bundleId: APP.bundleId, productId: 'gems.550' };
      const usual = { type: 'Consumable', inAppOwnershipType: 'PURCHASED', quantity: 1, price: 4_990, currency: 'USD' };
      const transaction = { ...ids, ...usual, environment: 'Production', ...given };
      transactions.push(transaction);
      return [transaction, notify('ONE_TIME_CHARGE', transaction)];
    },
    refund: (of: Transaction, revocationPercentage = 100_000) =>
      notify('REFUND', Object.assign(of, { revocationDate: Date.now(), revocationPercentage })),
    reverseRefund: (of: Transaction) =>
      notify('REFUND_REVERSED', Object.assign(of, { revocationDate: undefined, revocationPercentage: undefined })),
  });
}

function isAuthorized(authorization: string | undefined, key: KeyObject): boolean {
  const { head, claims, signed, signature } = partsOf(authorization?.replace('Bearer ', '') ?? '');
  const isOurs = head.kid === KEY_ID && claims.iss === ISSUER_ID && claims.bid === APP.bundleId;
  return isOurs && verify('sha256', signed, { key, dsaEncoding: 'ieee-p1363' }, signature);
}

function pageOf(
  history: readonly { readonly of: Transaction; readonly atMs: number; readonly signedPayload: string }[],
  asked: { readonly startDate: number; readonly endDate: number; readonly transactionId?: string },
  values: URLSearchParams,
  environment: string,
): Reply {
  if (asked.startDate < Date.now() - (environment === 'Sandbox' ? 30 : 180) * DAY_MS)
    return [400, { errorCode: 4_000_012 }];
  if (asked.startDate >= asked.endDate) return [400, { errorCode: 4_000_013 }];
  // Apple lists all notifications of that transaction's customer, and ours has bought everything.
  const all = history.filter(({ atMs }) => atMs >= asked.startDate && atMs <= asked.endDate);
  const from = Number(values.get('paginationToken'));
  const notificationHistory = all.slice(from, from + PAGE).map(({ signedPayload }) => ({ signedPayload }));
  return [200, { notificationHistory, hasMore: from + PAGE < all.length, paginationToken: String(from + PAGE) }];
}
