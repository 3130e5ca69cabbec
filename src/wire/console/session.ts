// Describes the console's addresses, and how its page learns who is signed in.
//
// `adapters/node/http/console-server.ts` serves them, and `src/console` asks. Each answer is JSON. The session is in a
// cookie that scripts can't read.
import type { StaffPerson } from '../staff/gateway-questions.ts';

/** `GET` returns a `SessionAnswer`. It doesn't count as activity, so a page may ask every few seconds. */
export const SESSION_PATH = '/v1/session';
/** `POST {"key":"bm_…"}` returns `SignedIn`, or `Refused`. */
export const SIGN_IN_PATH = '/v1/sign-in';
/** `POST {}` returns `SignedOut`. */
export const SIGN_OUT_PATH = '/v1/sign-out';
/** `POST` a `ConsoleQuestion`. It returns the question's answer, or `Refused`. */
export const ASK_PATH = '/v1/ask';
/** A link to it leads to the studio's OpenID Connect provider. */
export const PROVIDER_PATH = '/v1/provider';
/** The provider sends the browser here. It goes on to `/`, or to `/?failed=` with a `ProviderFailure`. */
export const PROVIDER_BACK_PATH = '/v1/provider/back';
/** The address that `dev` prints ends with this and a key. Only the page of `dev` signs in with it. */
export const KEY_FRAGMENT = '#key=';
/** A call's arguments may have 64 KiB, and JSON spells some bytes with several. */
export const QUESTION_BYTES_MAX: number = 128 * 1024;

export interface ConsoleWorld {
  readonly name: string;
  /** Only `real` has real players. */
  readonly stage: 'real' | 'staging' | 'dev';
  readonly realms: readonly string[];
  /** A regional call needs one of these. */
  readonly regions: readonly string[];
}

export interface SignedIn {
  readonly kind: 'signed-in';
  readonly person: StaffPerson;
  readonly world: ConsoleWorld;
  /** The session ends then at the latest, in Unix ms. */
  readonly endsAtMs: number;
}

export interface SignedOut {
  readonly kind: 'signed-out';
  readonly stage: ConsoleWorld['stage'];
  /** The host name of the studio's provider, if it has one. */
  readonly provider?: string;
}

/** The HTTP status of each refusal. The refused request has changed nothing. */
export const statusOfConsoleRefusal = {
  'bad-question': 400,
  'signed-out': 401,
  'wrong-key': 401,
  'not-allowed': 403,
  'other-origin': 403,
  'not-found': 404,
  'too-large': 413,
  'too-fast': 429,
  away: 503,
} as const;

export interface Refused {
  readonly kind: 'refused';
  /** `away`: the world doesn't answer now, and the session goes on. */
  readonly reason: keyof typeof statusOfConsoleRefusal;
  /** Says what happened and what helps. */
  readonly sentence: string;
}

export type SessionAnswer = SignedIn | SignedOut | Refused;

/** What the page says after a sign-in at the provider has failed. */
export const providerFailures = {
  expired: 'The sign-in took too long, or began in another browser. Try again.',
  denied: "The provider didn't confirm who you are. Try again.",
  unverified: "The provider hasn't verified your address. Verify it there, or sign in with your key.",
  unknown: "This account opens nobody's key. Ask an operator to add your address, or to keep your key after a restore.",
  away: "The provider or the world doesn't answer. Try again in a minute.",
  'too-fast': 'Too many sign-ins have failed. Try again in a minute.',
} as const;
export type ProviderFailure = keyof typeof providerFailures;

export function consoleRefusal(reason: Refused['reason'], sentence: string): Refused {
  return { kind: 'refused', reason, sentence };
}
