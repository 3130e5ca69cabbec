// Checks an ID token, and says whom it names.
//
// `open-issuers.ts` calls it for tokens that games send, and for those that end a log-in through a browser.
// Invariant: an identity has the issuer of its own tenant, so a tenant's token never names another tenant's player.
// Source: OpenID Connect Core 1.0, section 3.1.3.7; "Access tokens in the Microsoft identity platform", "Validate the issuer".
import type { JWTVerifyResult } from 'jose';
import type { Identity, ShownToken } from '../../runtime/ports.ts';
import { clientsOf, type IssuerLogIn } from '../../wire/accounts/log-ins.ts';
import {
  IssuerAwayError,
  type IssuerFacts,
  issuerPackages,
  type IssuerPackages,
  type KnownIssuer,
} from './known-issuer.ts';

/** Signatures that only the issuer can make. */
const ALGORITHMS = [
  'RS256',
  'RS384',
  'RS512',
  'PS256',
  'PS384',
  'PS512',
  'ES256',
  'ES384',
  'ES512',
  'EdDSA',
  'Ed25519',
];
/** So far apart the clocks of issuer and world may be. */
const SKEW_S = 60;
const SUBJECT_MAX = 255;
/** Microsoft's issuer has this in place of the tenant, if people of any tenant may log in. */
const ANY_TENANT = '{tenantid}';
const GUID = /^[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}$/i;

/** The token or code is not right. The message says what is wrong with it. */
export class RefusedError extends Error {
  override readonly name = 'RefusedError';
}

/** Throws `RefusedError` for a wrong token, and `IssuerAwayError` if the issuer's keys can't be had. */
export async function checked(issuer: KnownIssuer, logIn: IssuerLogIn, shown: ShownToken): Promise<Identity> {
  const packages = await issuerPackages();
  const facts = await issuer.facts();
  const first = await verified(packages, facts, { logIn, shown });
  if (first !== 'unknown-key') return identityOf(first, { facts, logIn, shown });
  const newer = await issuer.newerFacts();
  if (newer === undefined)
    throw new IssuerAwayError(`${logIn.issuer} was asked for its keys a moment ago, and had none for this token`);
  const second = await verified(packages, newer, { logIn, shown });
  if (second === 'unknown-key') throw new RefusedError(`the token isn't signed by ${logIn.issuer}`);
  return identityOf(second, { facts: newer, logIn, shown });
}

async function verified(
  { jose }: IssuerPackages,
  { keyOf }: IssuerFacts,
  { logIn, shown }: { readonly logIn: IssuerLogIn; readonly shown: ShownToken },
): Promise<JWTVerifyResult | 'unknown-key'> {
  try {
    return await jose.jwtVerify(shown.token, keyOf, {
      audience: [...clientsOf(logIn)],
      algorithms: ALGORITHMS,
      requiredClaims: ['iss', 'sub', 'exp', 'iat'],
      clockTolerance: SKEW_S,
      currentDate: new Date(shown.atMs),
    });
  } catch (cause) {
    if (cause instanceof jose.errors.JWKSNoMatchingKey) return 'unknown-key';
    // The library passes on the errors of WebCrypto, which imports the key.
    if (!(cause instanceof jose.errors.JOSEError))
      throw new IssuerAwayError(`${logIn.issuer} has published a key that can't be used`, { cause });
    throw new RefusedError(whyRefused(cause, logIn.issuer), { cause });
  }
}

function whyRefused(cause: Error & { readonly code: string; readonly claim?: unknown }, issuer: string): string {
  if (cause.code === 'ERR_JWT_EXPIRED') return `the token has expired: get another one from ${issuer}`;
  if (cause.code === 'ERR_JWS_SIGNATURE_VERIFICATION_FAILED') return `the token isn't signed by ${issuer}`;
  if (cause.code === 'ERR_JOSE_ALG_NOT_ALLOWED') return "the token's signature is of a kind that isn't safe here";
  if (cause.code !== 'ERR_JWT_CLAIM_VALIDATION_FAILED') return 'this is no ID token';
  if (cause.claim === 'aud') return 'the token is for another game: its "aud" is no client in logIns';
  return `the token's "${String(cause.claim)}" is missing or wrong`;
}

/** Makes the checks that `jose` leaves to its users. */
function identityOf(
  { payload, protectedHeader }: JWTVerifyResult,
  { facts, logIn, shown }: { readonly facts: IssuerFacts; readonly logIn: IssuerLogIn; readonly shown: ShownToken },
): Identity {
  const { aud = [], sub: subject } = payload;
  const issuer = issuerOf({ payload, protectedHeader }, facts);
  if (issuer === undefined) throw new RefusedError(`the token isn't of ${logIn.issuer}`);
  // Issuers sign other things with the same keys, such as the end of a session.
  const type: unknown = protectedHeader.typ ?? 'JWT';
  if (typeof type !== 'string' || !/^jwt$/i.test(type)) throw new RefusedError('this is no ID token');
  if (![aud].flat().every((client) => clientsOf(logIn).includes(client)))
    throw new RefusedError('the token is for other programs, too');
  checkNonce(payload, logIn, shown);
  // Half a surrogate pair would be stored as another account's text.
  if (typeof subject !== 'string' || !subject.isWellFormed() || subject === '' || subject.length > SUBJECT_MAX)
    throw new RefusedError('the token\'s "sub" is missing or wrong');
  return { issuer, subject };
}

/** Returns `undefined` for a token of another issuer, or one that was signed with another tenant's key. */
function issuerOf(
  { payload: { iss, tid }, protectedHeader: { kid } }: JWTVerifyResult,
  { metadata: { issuer }, keys }: IssuerFacts,
): string | undefined {
  // Google leaves the scheme out at times.
  if (!issuer.includes(ANY_TENANT))
    return iss === issuer || iss === issuer.replace('https://', '') ? issuer : undefined;
  if (typeof tid !== 'string' || !GUID.test(tid)) return undefined;
  const scopes = keys
    .filter((key) => kid === undefined || key.kid === kid)
    .map((key) => ('issuer' in key ? String(key.issuer) : issuer));
  return [issuer, ...scopes].every((each) => each.replace(ANY_TENANT, tid) === iss) ? iss : undefined;
}

/** A nonce keeps a stolen token from working, so only the world file can waive it. */
function checkNonce(
  { nonce, aud, azp = aud }: JWTVerifyResult['payload'],
  { ignoreNonceOf = [] }: IssuerLogIn,
  shown: ShownToken,
): void {
  if (digestIn(nonce) === shown.nonce) return;
  const wrong = 'the "nonce" in the token must be the SHA-256 of the nonce that comes with it';
  if (shown.nonce !== undefined) throw new RefusedError(wrong);
  // `azp` names the client that asked for the token, if the token is for another one.
  if ([azp].flat().every((client) => ignoreNonceOf.some((each) => each === client))) return;
  throw new RefusedError(`${wrong}. If a library hides its nonce, name its client ID in ignoreNonceOf in logIns`);
}

/** Games write a SHA-256 as base64url, or in hexadecimal digits. */
function digestIn(nonce: unknown): unknown {
  return typeof nonce === 'string' && /^[0-9a-f]{64}$/i.test(nonce)
    ? Buffer.from(nonce, 'hex').toString('base64url')
    : nonce;
}
