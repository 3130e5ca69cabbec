// Describes log-ins by e-mail: the calls of players, the form of an address, and the mails that a studio sends.
//
// Gateways answer the calls (`services/log-ins/email-log-ins.ts`). A world has them with the option `email`.
import { shape } from '../calls/call-shape.ts';
import { logInCall, newDevice, password } from '../calls/calls.ts';
import { type Infer, nothing, nullable, object, oneOf, text } from '../schema.ts';

/** The feature that keeps the codes. No studio's feature can have this name. */
export const EMAILS = '$emails';
/** A verified address is an identity of this issuer. No service in `logIns` can have this name. */
export const EMAIL_ISSUER = 'mailto:';
/** Staff who may not read addresses get this text in their place. */
export const HIDDEN_ADDRESS = '(hidden)';
/** A mailed code works for this long. */
export const MAILED_CODE_MS = 3_600_000;
/** An address that has left a player can still reset their password for this long. */
export const FORMER_ADDRESS_MS: number = 7 * 86_400_000;

const ADDRESS_MAX = 254;
/** It leaves out quotes, comments, routes and all else that a mail server could read as a second address. */
const ADDRESS = /^(?=[^@]{1,64}@)[\w+'-]+(?:\.[\w+'-]+)*@(?:[a-z\d][a-z\d-]{0,62}\.)+[a-z][a-z\d-]{1,62}$/i;

/** Returns the address in lower case and without the spaces around it, or `undefined` if it's none. */
export function readAddress(typed: string): string | undefined {
  const address = typed.replace(/^ +| +$/g, '');
  return address.length <= ADDRESS_MAX && ADDRESS.test(address) ? address.toLowerCase() : undefined;
}

/** Returns the mailbox that an address from `readAddress` most likely reaches. Only limits may rely on it. */
export function mailboxOf(address: string): string {
  const [name = '', domain = ''] = address.replace(/\+.*@/, '@').split('@');
  return /^g(?:oogle)?mail\.com$/.test(domain) ? `${name.replaceAll('.', '')}@gmail.com` : `${name}@${domain}`;
}

/** Both take whatever a player types, so that a mistake gets its own refusal. */
const typed = { email: text(0, 1_000), code: text(0, 1_000) };
const request = object({ email: typed.email, purpose: oneOf(['verify', 'reset']) });
/** Asks for a code. With `verify`, a player signs up or links the address. With `reset`, they set a new password. */
export type CodeRequest = Infer<typeof request>;
const logIn = object({ email: typed.email, password });
/** A player's verified address and their password. */
export type EmailLogIn = Infer<typeof logIn>;
const coded = object({ ...typed, password });
/** An address, the code that was mailed to it, and a password. */
export type EmailCode = Infer<typeof coded>;

const always = ['no-email', 'bad-email'] as const;
const verifying = [...always, 'wrong-code', 'email-taken', 'identity-banned'] as const;
const { value: loggedIn } = logInCall;

export const emailCalls = {
  sendCode: shape(request, nothing, [...always, 'too-many-mails']),
  registerByEmail: shape(coded, loggedIn, [...verifying, 'world-full']),
  logInByEmail: shape(logIn, loggedIn, [...always, 'wrong-credentials']),
  resetPassword: shape(coded, loggedIn, [...always, 'wrong-code']),
  /** `device`: the one that stays. */
  linkEmail: shape(object({ ...typed, password, device: nullable(newDevice) }), loggedIn, [
    ...verifying,
    'wrong-credentials',
    'too-many-identities',
  ]),
  unlinkEmail: shape(object({ password }), nothing, ['wrong-credentials', 'not-linked', 'last-proof']),
} as const;

/** A mail to a player. */
export interface Mail {
  /** One address, in lower case. It has no space, quote or line break. */
  readonly to: string;
  /**
   * `taken` means that somebody asked to verify an address which already has an account. `removed` means that somebody
   * replaced or removed this address. Unless it was new, it can still reset the password for seven days.
   */
  readonly purpose: 'verify' | 'reset' | 'taken' | 'removed';
  /** The code, such as `7KQF-9XMB-2TRC-0WHE`. It's `null` for `taken` and `removed`. Never log it. */
  readonly code: string | null;
  /** A subject in English. */
  readonly subject: string;
  /** A plain text in English, with the code. */
  readonly text: string;
}

/** The second argument of a mailer's `send`. */
export interface MailMeans {
  /** The values of the environment variables that `secrets` names. */
  readonly secrets: Readonly<Record<string, string>>;
  /** It's aborted after 30 seconds. */
  readonly signal: AbortSignal;
}

/** The option `email` of `world()`. It sends the world's mails. `smtpMailer` makes one. */
export interface Mailer {
  /** The environment variables of the gateways that `send` needs. */
  readonly secrets?: readonly string[];
  /**
   * Sends one mail, and throws if that fails. It runs at a gateway like an effect, so it can use `fetch`. The gateway tries
   * again if the error has `isTemporary: true`, or the `status` 408, 429, 502 or 503.
   */
  send(mail: Mail, means: MailMeans): unknown;
}
