// Answers webhooks over HTTP. It passes each body on as it came, because a signature covers the raw bytes.
//
// `http.ts` passes the requests in. Senders repeat a request until they get 200, so every refusal here is safe.
import type { IncomingMessage } from 'node:http';
import { earlyMs, type Pace, paidAfter } from '../../../base/pace.ts';
import {
  HOOKS_PATH,
  type ReceivedWebhook,
  WEBHOOK_BYTES_MAX,
  type WebhookOutcome,
} from '../../../wire/calls/webhooks.ts';
import { bodyOf, type HttpExchange, notify } from './http-calls.ts';
import { playerAddress } from './player-address.ts';

/** Each address may send so many requests. */
const SENDER_PACE: Pace = { everyMs: 5, burst: 400 };
/** A request that proves nothing counts as so many, so strangers can't keep the checks busy. */
const UNPROVEN_COST = 20;
/** Beyond it, the address that has been silent longest is forgotten. */
const SENDERS_MAX = 10_000;
/** Limits the bodies that are on their way in. */
const READING_MAX = 256;
const AGAIN = { 'Retry-After': '5' };

const ANSWERS: Readonly<Record<WebhookOutcome['kind'], { readonly status: number; readonly help?: string }>> = {
  done: { status: 200 },
  ignored: { status: 200 },
  forged: { status: 403, help: "The signature is wrong. Compare the webhook's secret with the sender's." },
  unknown: { status: 404, help: `This world has no such webhook. Its address is ${HOOKS_PATH}FEATURE.CALL.` },
  rejected: { status: 409 },
  unavailable: {
    status: 503,
    help: "Send it again later. If that fails too, look for webhook-failed in the nodes' logs.",
  },
};

/** Never rejects but for a fault of ours. */
export type WebhookHandler = (received: ReceivedWebhook) => Promise<WebhookOutcome>;

export function isWebhookPath(path: string): boolean {
  return path.startsWith(HOOKS_PATH);
}

export class HttpWebhooks {
  readonly #take: WebhookHandler;
  /** Has each address's `paidAtMs`. Senders behind an unnamed proxy share the empty address. */
  readonly #senders = new Map<string, number>();
  #reading = 0;

  constructor(take: WebhookHandler) {
    this.#take = take;
  }

  async answer({ request, response, logger, proxies }: HttpExchange, path: string): Promise<void> {
    const refuse = (status: number, error: string, headers = {}): void =>
      notify(response, status, { error }, { ...headers, ...(!request.complete && { Connection: 'close' }) });
    if (request.method !== 'POST') return refuse(405, 'POST a webhook', { Allow: 'POST' });
    const sender = playerAddress(request, proxies) ?? '';
    if (earlyMs(SENDER_PACE, this.#senders.get(sender) ?? 0, performance.now()) > 0 || this.#reading >= READING_MAX)
      return refuse(429, 'too many webhooks: send it again later', AGAIN);
    this.#charge(sender, 1);
    try {
      const body = await this.#read(request);
      const outcome = body && (await this.#take({ call: path.slice(HOOKS_PATH.length), body, headers: flat(request) }));
      // A stranger who shares the empty address with a real sender mustn't shut that sender out.
      if (sender !== '' && outcome?.kind !== 'done' && outcome?.kind !== 'ignored') this.#charge(sender, UNPROVEN_COST);
      if (outcome === undefined) return refuse(413, `a webhook may have ${WEBHOOK_BYTES_MAX} bytes at most`);
      const { status, help } = ANSWERS[outcome.kind];
      notify(response, status, { ...outcome, help }, outcome.kind === 'unavailable' ? AGAIN : {});
    } catch (cause) {
      // The sender has gone.
      if (request.destroyed && !request.complete) return;
      logger.log('error', 'http-route-failed', { path: HOOKS_PATH, error: cause });
      refuse(500, 'internal error: look into the log of this node');
    }
  }

  #read(request: IncomingMessage): Promise<Uint8Array | undefined> {
    if (Number(request.headers['content-length']) > WEBHOOK_BYTES_MAX) return Promise.resolve(undefined);
    this.#reading += 1;
    return bodyOf(request, WEBHOOK_BYTES_MAX).finally(() => (this.#reading -= 1));
  }

  #charge(sender: string, requests: number): void {
    const pace = { ...SENDER_PACE, everyMs: SENDER_PACE.everyMs * requests };
    const paidAtMs = paidAfter(pace, this.#senders.get(sender) ?? 0, performance.now());
    this.#senders.delete(sender);
    this.#senders.set(sender, paidAtMs);
    const [oldest = ''] = this.#senders.keys();
    if (this.#senders.size > SENDERS_MAX) this.#senders.delete(oldest);
  }
}

function flat({ headers }: IncomingMessage): ReceivedWebhook['headers'] {
  return Object.fromEntries(Object.entries(headers).map(([name, value]) => [name, String(value)]));
}
