// Describes a world file's `logIns`: the services that players log in with, such as Google or Steam.
//
// `host/core/world-file.ts` reads it there. Gateways then ask the services (`services/log-ins/identities.ts`).
import { InvalidInputError } from '../../base/errors.ts';
import { isLoopback } from '../../base/host.ts';
import type { Rejection } from '../calls/offer.ts';
import { isObject } from '../json-checks.ts';

/**
 * A log-in through a service that issues ID tokens by OpenID Connect, such as Google, Apple, Microsoft, Epic or your
 * own.
 */
export interface IssuerLogIn {
  /** The issuer's address, exactly as its tokens state it. For example: `https://accounts.google.com`. */
  readonly issuer: string;
  /**
   * Your game's client ID at the issuer. List several if each platform has its own. Log-ins through a browser use the
   * first.
   */
  readonly client: string | readonly string[];
  /**
   * The client secret, if the issuer gave you one. Only log-ins through a browser need it. Take it from the
   * environment.
   */
  readonly secret?: string | undefined;
  /**
   * The address of the issuer's keys (JWKS), if it has no discovery page. Players then can't log in through a browser.
   */
  readonly keys?: string;
  /** The client IDs whose library adds a nonce that the game can't read, as Google's library for iOS does. */
  readonly ignoreNonceOf?: readonly string[];
  /**
   * Your game's addresses to which a browser may return after the log-in. Programs on the player's machine need none.
   */
  readonly returnTo?: readonly string[];
  /**
   * The gateway's public address to which the issuer sends the browser back. Set it if the gateway is behind a proxy:
   * `https://play.example.com/v1/log-in/google/back`.
   */
  readonly redirectUri?: string;
}

/**
 * A function that verifies a ticket from a game store. It returns the player's ID at the store, or
 * `reject('ticket-refused')`. `steamLogIn` makes one.
 */
export type StoreLogIn = (given: { readonly ticket: string }) => StoreAnswer | PromiseLike<StoreAnswer>;
/**
 * The result of a `StoreLogIn`. `unavailable` means that the store is unreachable. `status` shows its `detail`, but
 * players don't see it.
 */
export type StoreAnswer = string | Rejection<string> | { readonly kind: 'unavailable'; readonly detail: string };

/**
 * The services through which players can log in, under the names that your game uses. A world file exports them as
 * `logIns`. A world can have up to 32.
 */
export type LogIns = Readonly<Record<string, IssuerLogIn | StoreLogIn>>;

/** Of all services of one world. */
const LOG_INS_MAX = 32;
const CLIENTS_MAX = 32;
const ADDRESS_MAX = 512;
const NAME = /^[a-z][a-z0-9-]{0,31}$/;
/** Words that `enter` and `link` of the client know: `enter({ name, password })`. */
const TAKEN: readonly string[] = ['name', 'password', 'code', 'remember'];
/** A browser would run what they hold, or read a file. */
const UNSAFE: readonly string[] = ['javascript:', 'data:', 'vbscript:', 'file:', 'blob:', 'about:'];

/** Throws `InvalidInputError` with what to change. */
export function readLogIns(given: unknown = {}): LogIns {
  if (!isObject(given)) throw new InvalidInputError('logIns must be an object: the services by name');
  const entries = Object.entries(given);
  if (entries.length > LOG_INS_MAX)
    throw new InvalidInputError(`logIns has ${entries.length} services, and ${LOG_INS_MAX} are the most`);
  return Object.fromEntries(entries.map(([name, logIn]) => [name, readLogIn(name, logIn)]));
}

/** All client IDs of a game at an issuer; the first one is for log-ins through a browser. */
export function clientsOf({ client }: IssuerLogIn): readonly string[] {
  return typeof client === 'string' ? [client] : client;
}

/** Whether an address may be called without TLS: nobody is between this machine and itself. */
export function isOnThisMachine(address: string): boolean {
  const { protocol, hostname } = new URL(address);
  return protocol === 'http:' && isLoopback(hostname.replace(/^\[|\]$/g, ''));
}

function readLogIn(name: string, given: unknown): IssuerLogIn | StoreLogIn {
  if (!NAME.test(name))
    throw new InvalidInputError(
      `logIns has a service "${name}": its name must begin with a-z and have up to 32 of a-z 0-9 -`,
    );
  if (TAKEN.includes(name))
    throw new InvalidInputError(
      `logIns has a service "${name}", which is a word of log-ins without a service: choose another name`,
    );
  if (typeof given === 'function') return given as StoreLogIn;
  if (!isObject(given)) throw new InvalidInputError(`logIns.${name} must be { issuer, client } or a function`);
  const fault = faultIn(given);
  if (fault !== undefined) throw new InvalidInputError(`logIns.${name}.${fault}`);
  return given as unknown as IssuerLogIn;
}

function faultIn({
  issuer,
  client,
  secret,
  keys,
  ignoreNonceOf = [],
  returnTo = [],
  redirectUri,
}: Fields): string | undefined {
  if (!isIssuer(issuer)) return "issuer must be the issuer's address, such as https://accounts.google.com";
  const clients: readonly unknown[] = Array.isArray(client) ? client : [client];
  if (clients.length === 0 || clients.length > CLIENTS_MAX || !clients.every(isText)) {
    return "client must be your game's client ID at the issuer, or a list of them. Is it missing in the environment?";
  }
  if (secret !== undefined && !isText(secret)) return 'secret must be a text. Is it empty in the environment?';
  if (keys !== undefined && !isSafeAddress(keys))
    return "keys must be the address of the issuer's keys, and begin with https://";
  if (!Array.isArray(ignoreNonceOf) || ignoreNonceOf.length > CLIENTS_MAX || !ignoreNonceOf.every(isText))
    return 'ignoreNonceOf must be a list of client IDs. Is one missing in the environment?';
  if (!Array.isArray(returnTo) || !returnTo.every(isReturn))
    return 'returnTo must be a list of addresses, such as https://play.example.com/ or mygame:/log-in';
  if (redirectUri !== undefined && !isSafeAddress(redirectUri))
    return 'redirectUri must be an address that begins with https://';
  return undefined;
}

function isIssuer(given: unknown): given is string {
  return isSafeAddress(given) && !/[?#]/.test(given);
}

/** Whether an address is reached by TLS, or is on this machine. */
export function isSafeAddress(given: unknown): given is string {
  return isAddress(given) && (new URL(given).protocol === 'https:' || isOnThisMachine(given));
}

function isReturn(given: unknown): boolean {
  if (!isAddress(given)) return false;
  const { protocol } = new URL(given);
  return protocol === 'http:' ? isOnThisMachine(given) : !UNSAFE.includes(protocol);
}

function isAddress(given: unknown): given is string {
  return isText(given) && given.length <= ADDRESS_MAX && URL.canParse(given);
}

function isText(given: unknown): given is string {
  return typeof given === 'string' && given.length > 0;
}

type Fields = Readonly<Record<string, unknown>>;
// Log-ins through a browser, between a node's HTTP server and its gateway.

/** A game opens `/v1/log-in/SERVICE` in a browser. */
export const LOG_IN_PATH = '/v1/log-in/';

/** A request of a browser. */
export interface BrowserRequest {
  readonly service: string;
  /** It comes from the issuer. */
  readonly isBack: boolean;
  readonly query: string;
  /** How the browser reaches this gateway, as `https://HOST`; `undefined` where others could read along. */
  readonly origin: string | undefined;
}

/** Where the browser goes next, or what it shows. */
export type BrowserAnswer =
  | { readonly kind: 'go'; readonly address: string }
  | { readonly kind: 'refused'; readonly status: number; readonly text: string };
