// A call from outside of the game, as HTTP carries it to a region node: `POST /v1/calls/FEATURE.CALL`.
//
// A studio's programs send it with any HTTP client. Arguments and outcome are JSON. `bluemarble feature call` and older
// keys use `POST /v1/call/FEATURE.CALL`, whose body has only the arguments.
import type { Outcome } from '../../base/errors.ts';

export const CALL_PATH = '/v1/call/';
export const CALLS_PATH = '/v1/calls/';
/** How keys begin that can be revoked. They open `CALLS_PATH` alone, which is encrypted and never repeats a call by accident. */
export const KEY_BEGINS = 'bm_';
/** The header that makes a repeat the same command, as several web services have it. */
export const ID_HEADER = 'idempotency-key';
/** `CALL_PATH` invents an ID for a call without one. The console sends this instead, so that such a command is refused. */
export const NO_ID = 'none';
/** In the console, all staff share an ID that begins with this. So two people who do the same thing act once. */
export const SHARED_ID = 'shared:';
export const ID_LENGTH_MAX = 128;
/** As much as a command has room for. */
export const ARGS_BYTES_MAX: number = 64 * 1024;
/** The ID of each accepted loss begins with this. The log of staff calls recognizes a loss by it. */
export const LOSS_PREFIX = 'loss-';

/** The detail of `wrong-key` begins with this if the node can't read the key at all. */
export const FOREIGN_KEY = 'this world did not make this key';

export interface OutsideCall {
  /** `feature.call`. */
  readonly call: string;
  /** As JSON has them; `null` for none. */
  readonly args: unknown;
  readonly key: string;
  /** Of a command: the same for every repeat. `undefined`: the caller has said none, and can't repeat it. */
  readonly id: string | undefined;
  /** Of a `regional` feature. */
  readonly region?: string | undefined;
  /** For the audit log. */
  readonly why?: string | undefined;
  /** The person who makes the call, if the key is not theirs alone. */
  readonly by?: string | undefined;
  /** Says what the call would do, and does nothing. */
  readonly isPreview?: boolean;
  /** Another person's call, which this one confirms; `call` and `args` mean nothing then. */
  readonly confirms?: number;
  /** Of a player's own query: the player who would ask it. Staff see what that player sees. */
  readonly as?: number;
}

/** `waiting`: the call is recorded, and another person has to confirm it. */
export type StaffAnswer<Value = unknown> = (Outcome<Value> | { readonly kind: 'waiting' }) & {
  readonly staffCall?: number;
  /** Says why the value may lack rows, or which logs a sanction hasn't reached. */
  readonly incomplete?: string;
  /** The call is `uncertain` for good: it was done, but a restore or an accepted loss may have undone it. */
  readonly mayBeLost?: boolean;
};

/** Refused before any log was asked; all other refusals are a log's. */
export type OutsideRefusal = keyof typeof statusOfRefusal;

/** The status of an HTTP answer; its body says the same. */
export const statusOfRefusal = {
  'wrong-key': 401,
  'not-allowed': 403,
  'unknown-call': 404,
  'bad-arguments': 400,
  'why-missing': 400,
  'id-missing': 400,
  'key-reused': 422,
  'over-limit': 429,
} as const;

export function isCallerKey(key: string): boolean {
  return key.startsWith(KEY_BEGINS);
}
