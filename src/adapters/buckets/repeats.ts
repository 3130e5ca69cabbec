// Repeats a request that a store or a connection has dropped.
//
// `s3.ts` uses it for restores. Amazon's client tries three times within about a second, and never repeats a body that
// breaks off. That suits a node, which tries again by itself. A restore has thousands of requests, and needs them all.
import pRetry from 'p-retry';
import { DamagedObject } from './object-store.ts';

/** A request fails for good once it has failed for this long. */
const FAILING_MS_MAX = 60_000;
/** A bucket that has never answered probably has a wrong address. */
const UNREACHED_MS_MAX = 3_000;
/** Requests that have failed together must not come back together. */
const PAUSES = { minTimeout: 50, maxTimeout: 3_000, randomize: true };
/** These refusals ask for another try. */
const TRY_AGAIN = new Set([408, 429]);
const NOT_IMPLEMENTED = 501;

/** A failure as Amazon's client reports it. */
type Failure = NodeJS.ErrnoException & { readonly $metadata?: { readonly httpStatusCode?: number | undefined } };

export interface RepeatOptions {
  /** The default is a minute. */
  readonly failingMsMax?: number;
  /** Gets the reason before each repeat. */
  repeated?(why: string): void;
}

export class Repeats {
  readonly #options: RepeatOptions;
  readonly #explain: (cause: Error) => string;
  #hasAnswered = false;

  constructor(options: RepeatOptions, explain: (cause: Error) => string) {
    this.#options = options;
    this.#explain = explain;
  }

  /** `request` must read its whole reply. Throws the last failure. */
  async run<Value>(request: () => Promise<Value>, signal: AbortSignal): Promise<Value> {
    const { failingMsMax = FAILING_MS_MAX } = this.#options;
    let failedAtMs: number | undefined;
    // The library's `maxRetryTime` counts from the first try, so it would never repeat a long download.
    const shouldRetry = ({ error }: { readonly error: Error }): boolean => {
      if (!this.#mayPass(error)) return false;
      failedAtMs ??= performance.now();
      if (performance.now() - failedAtMs >= (this.#hasAnswered ? failingMsMax : UNREACHED_MS_MAX)) return false;
      this.#options.repeated?.(this.#explain(error));
      return true;
    };
    const value = await pRetry(request, { ...PAUSES, retries: Infinity, shouldRetry, signal });
    this.#hasAnswered = true;
    return value;
  }

  #mayPass(cause: Failure): boolean {
    if (cause instanceof DamagedObject || cause.name === 'CredentialsProviderError') return false;
    const status = cause.$metadata?.httpStatusCode;
    if (status === undefined) return this.#hasAnswered || cause.code !== 'ENOTFOUND';
    this.#hasAnswered = true;
    // A failure with the status 200 is a reply that broke off.
    if (status < 300 || status >= 500) return status !== NOT_IMPLEMENTED;
    return TRY_AGAIN.has(status) || cause.name === 'RequestTimeout';
  }
}
