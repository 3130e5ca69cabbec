// Describes a webhook on its way from another company's server to a command: `POST /v1/hooks/FEATURE.CALL`.
//
// `authoring/effects/webhook.ts` defines webhooks, and `services/outside/webhooks.ts` takes them.

export const HOOKS_PATH = '/v1/hooks/';
/** Apple's notifications have about 20 KiB. A gateway must be able to pass a body on in one request. */
export const WEBHOOK_BYTES_MAX: number = 256 * 1024;

/** A request as a webhook's `read` gets it. Anybody may have sent it. */
export interface WebhookRequest {
  /** Holds the bytes as they were sent. Check the signature on them, because JSON that is written again differs. */
  readonly body: Uint8Array;
  /** Holds the same bytes as UTF-8. */
  readonly text: string;
  /** Holds the headers by their names in lower case. */
  readonly headers: Readonly<Record<string, string | undefined>>;
}

/** The second argument of a webhook's `read`. */
export interface WebhookMeans<Secret extends string = string> {
  /** It's false under `dev` and `simulate`. */
  readonly isRealWorld: boolean;
  /** Holds the environment variables that the webhook lists in `secrets`. */
  readonly secrets: Readonly<Record<Secret, string>>;
  /** It aborts when the time for `read` is over. Pass it to `fetch`. */
  readonly signal: AbortSignal;
}

/** Turns requests into the arguments of one command. */
export interface WebhookReader {
  readonly secrets: readonly string[];
  read(request: WebhookRequest, means: WebhookMeans): unknown;
  /** Checks the result of `read`, and fills in defaults. Throws `InvalidInputError`. */
  readResult(given: unknown): unknown;
}

export interface ReceivedWebhook extends Omit<WebhookRequest, 'text'> {
  /** Names the command as `feature.call`. */
  readonly call: string;
}

/**
 * What became of a webhook. `done` means that its command is committed, now or by an earlier request. `ignored` is
 * genuine, and needs no command. `rejected` comes from the rule. After `unavailable`, the sender should try again.
 */
export type WebhookOutcome =
  | { readonly kind: 'done' | 'ignored' | 'forged' | 'unknown' | 'unavailable' }
  | { readonly kind: 'rejected'; readonly reason: string };
