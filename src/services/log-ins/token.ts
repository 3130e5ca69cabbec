// The token that proves a log-in to any gateway: the session's facts and a tag over them.
//
// Only holders of the world's key can make one. It is no secret from its owner, carries nothing else,
// and is never logged. Text form: base64url of length, facts and tag.
import { fromBase64Url, toBase64Url } from '../../base/base64url.ts';
import { ByteReader, ByteWriter } from '../../base/bytes.ts';
import { InvalidInputError } from '../../base/errors.ts';
import type { Secrets } from '../../runtime/ports.ts';
import type { OpenedSession } from '../../wire/calls/calls.ts';
import { SESSION_OPEN_MS } from '../../wire/accounts/session-length.ts';
import { bySignature, type Rewind, tokenRuleOf } from '../topology/rewind.ts';

const TOKEN_VERSION = 1;
/** With the shard of the economy in which the player lived at log-in. */
const SHARD_VERSION = 2;
/** The same, of a guest. Between them are other texts that are signed with the same key. */
const GUEST_VERSION = 7;
/** The session has opened in a world with homes. */
const HOME_VERSION = 18;
/** The session has opened in a world with realms, and no gateway serves it before `withHome`. */
const UNPLACED_VERSION = 19;
/** Stands before the facts when the tag is computed, in a world that was rewound. */
const AFTER_REWIND = 17;
const FACTS_BYTES_MAX = 64;

export { toBase64Url };

type Signer = Pick<Secrets, 'sign' | 'verify'>;

const UNCHECKED: Signer = { sign: (facts) => facts, verify: () => true };

/** A session, and the log that all its commands about gold and items are asked of, where there are several. */
export interface TokenFacts extends OpenedSession {
  readonly shard?: number;
  readonly isGuest?: boolean;
  /** The shard gets all the session's commands for the economy, as plain commands. */
  readonly isHome?: boolean;
  /** The player's home is still to be found. */
  readonly isUnplaced?: boolean;
  /** The session is this much shorter than usual. A restore needs it to work out when the session opened. */
  readonly shorterByMs?: number;
}

export function issueToken(
  secrets: Signer,
  { shard = 0, isGuest = false, isHome = false, shorterByMs = 0, ...session }: TokenFacts,
): string {
  const homeVersion = session.isUnplaced === true ? UNPLACED_VERSION : HOME_VERSION;
  const writer = new ByteWriter(FACTS_BYTES_MAX)
    .u8(isHome ? homeVersion : isGuest ? GUEST_VERSION : shard === 0 ? TOKEN_VERSION : SHARD_VERSION)
    .varint(session.player)
    .varint(session.session)
    .varint(session.expiresAtMs);
  if (isHome || isGuest || shard !== 0) writer.varint(shard);
  if (isHome) writer.u8(Number(isGuest));
  if (shorterByMs > 0) writer.varint(shorterByMs);
  return seal(secrets, writer.finish());
}

/** `undefined` for any text that `issueToken` did not make with this world's key. */
export function readToken(secrets: Signer, token: string): TokenFacts | undefined {
  const facts = unseal(secrets, token);
  return facts === undefined ? undefined : readFacts(facts);
}

/**
 * Returns secrets whose tags are valid for one rewind alone, so that a restore can end tokens. A world that was never
 * rewound signs as releases before 0.2.0 did.
 */
export function signingAfter(secrets: Signer, rewind: Rewind | undefined): Signer {
  return signingFor(secrets, tokenRuleOf(rewind).signedFor);
}

function signingFor(secrets: Signer, rewind: string | null): Signer {
  if (rewind === null) return secrets;
  const bound = (facts: Uint8Array): Uint8Array => new ByteWriter().u8(AFTER_REWIND).text(rewind).raw(facts).finish();
  return { sign: (facts) => secrets.sign(bound(facts)), verify: (facts, tag) => secrets.verify(bound(facts), tag) };
}

/** As `readToken`, and `undefined` also for a token whose session the rewind has lost. */
export function readTokenSince(secrets: Signer, token: string, rewind: Rewind | undefined): TokenFacts | undefined {
  return readWithSigner(secrets, token, rewind)?.facts;
}

function readWithSigner(
  secrets: Signer,
  token: string,
  rewind: Rewind | undefined,
): { readonly facts: TokenFacts; readonly signer: Signer } | undefined {
  const { kept, ...since } = tokenRuleOf(rewind);
  for (const { signedFor, fromMs, toMs } of [{ ...since, toMs: Infinity }, ...bySignature(kept)]) {
    const signer = signingFor(secrets, signedFor);
    const facts = readToken(signer, token);
    if (facts === undefined) continue;
    const openedMs = openedMsOf(facts);
    if (openedMs >= fromMs && openedMs <= toMs) return { facts, signer };
  }
  return undefined;
}

export function openedMsOf({ expiresAtMs, shorterByMs = 0 }: TokenFacts): number {
  return Math.max(0, expiresAtMs + shorterByMs - SESSION_OPEN_MS);
}

/** Text that only this world can have made; the first byte of the facts says what it is. */
export function seal(secrets: Signer, facts: Uint8Array): string {
  return toBase64Url(new ByteWriter().bytes(facts).raw(secrets.sign(facts)).finish());
}

/** `undefined` for any text that `seal` did not make with this world's key. */
export function unseal(secrets: Signer, text: string, bytesMax: number = FACTS_BYTES_MAX): Uint8Array | undefined {
  try {
    const reader = new ByteReader(fromBase64Url(text));
    const facts = reader.bytes(bytesMax);
    return secrets.verify(facts, reader.raw(reader.remaining)) ? facts : undefined;
  } catch (cause) {
    if (cause instanceof InvalidInputError) return undefined;
    throw cause;
  }
}

/** Returns what any text claims as a token. It checks no signature, so use it only to refuse. */
export function claimsIn(token: string): TokenFacts | undefined {
  try {
    return readToken(UNCHECKED, token);
  } catch (cause) {
    if (cause instanceof InvalidInputError) return undefined;
    throw cause;
  }
}

/** Returns the shard that a token names, or 0. It checks no signature, so pass only a token that was just issued or read. */
export function shardIn(token: string): number {
  return readToken(UNCHECKED, token)?.shard ?? 0;
}

/** Returns when the token's session ends. It checks no signature either. */
export function expiryIn(token: string): number | undefined {
  return readToken(UNCHECKED, token)?.expiresAtMs;
}

/** Returns whether the session ends before its usual time, as a character's does. It checks no signature either. */
export function isShortened(token: string): boolean {
  return (readToken(UNCHECKED, token)?.shorterByMs ?? 0) > 0;
}

/** Returns whether that shard is the session's home. It checks no signature either. */
export function namesHome(token: string): boolean {
  return readToken(UNCHECKED, token)?.isHome === true;
}

/** Returns whether the token names no shard yet. It checks no signature either. */
export function isUnplaced(token: string): boolean {
  return readToken(UNCHECKED, token)?.isUnplaced === true;
}

/** Returns a token for the same session and rewind with this home, or `undefined` if `readTokenSince` refuses it. */
export function withHome(
  secrets: Signer,
  token: string,
  rewind: Rewind | undefined,
  shard: number,
): string | undefined {
  const read = readWithSigner(secrets, token, rewind);
  return read && issueToken(read.signer, { ...read.facts, shard, isHome: true, isUnplaced: false });
}

function readFacts(bytes: Uint8Array): TokenFacts | undefined {
  const reader = new ByteReader(bytes);
  const version = reader.u8();
  if (![TOKEN_VERSION, SHARD_VERSION, GUEST_VERSION, HOME_VERSION, UNPLACED_VERSION].includes(version))
    return undefined;
  const session: OpenedSession = {
    player: reader.varint(),
    session: reader.varint(),
    expiresAtMs: reader.varint(),
  };
  const facts =
    version === TOKEN_VERSION ? session : { ...session, shard: reader.varint(), isGuest: version === GUEST_VERSION };
  const whole = version >= HOME_VERSION ? { ...facts, isGuest: reader.u8() === 1, isHome: true } : facts;
  const shortened = reader.remaining > 0 ? { ...whole, shorterByMs: reader.varint() } : whole;
  reader.end();
  return version === UNPLACED_VERSION ? { ...shortened, isUnplaced: true } : shortened;
}
