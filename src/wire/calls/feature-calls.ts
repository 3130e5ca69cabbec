// Defines the facts that clients and gateways need to route a call: its class, and its feature's guarantee.
/** What a feature promises of its state: docs say what each one means. */
export const promises = ['linearizable', 'regional', 'tunable', 'convergent', 'ephemeral'] as const;
/** The consistency that a feature keeps through crashes and network splits. It's the same as `Guarantee`. */
export type PromiseKind = (typeof promises)[number];

/**
 * - `command`: changes replicated state; carries `<session>.<number>` and is applied at most once.
 * - `query`: reads; repeated at will.
 * - `account`: opens or resumes a session; only `account.register` carries a command id (its nonce).
 * - `position`: of the link and its region, gone with them; carries no command id.
 */
export const callClasses = ['command', 'query', 'account', 'position'] as const;
export type CallClass = (typeof callClasses)[number];

/** What everybody who carries a call must know of it. */
export interface CallFacts {
  readonly kind: CallClass;
  readonly promise: PromiseKind;
}

export function isPromise(word: unknown): word is PromiseKind {
  return promises.some((promise) => promise === word);
}

// What a client must know of a call that is not the stock world's: how it is repeated, and who answers it. It is plain
// data, so that a browser needs nothing of the features themselves.

/** Describes a call of your own feature to the untyped client. `playerCalls` makes these. */
export interface OwnCall {
  /** How the client retries. A command keeps its command ID, so it runs at most once. A query is simply sent again. */
  readonly kind: 'command' | 'query';
  /** The guarantee of the call's feature. A `regional` call may set `region`, `ack` or `bound`. */
  readonly promise: PromiseKind;
}

/** Descriptions of your own calls for the untyped client, by `feature.call`. */
export type OwnCalls = Readonly<Record<string, OwnCall>>;
