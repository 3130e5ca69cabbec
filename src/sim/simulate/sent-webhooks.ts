// Sends a test's webhook: the studio's real `read` checks it, and its command runs once for each ID.
//
// `game.ts` has one. Virtual time waits for `read`, which gets only the test's secrets.
import { InvalidInputError, type Outcome } from '../../base/errors.ts';
import { readWebhook } from '../../services/outside/read-webhook.ts';
import { outcomeOf } from '../../services/outside/webhooks.ts';
import type { WebhookOutcome } from '../../wire/calls/webhooks.ts';
import type { JudgedWorld } from '../judged-world.ts';
import { testEffectHost } from './effect-stand-ins.ts';
import { realClock, warn } from './this-process.ts';
import type { VirtualTime } from './virtual-time.ts';

/** A request that a test sends to a webhook. */
export interface TestWebhook {
  /** Holds the bytes that the signature covers. */
  readonly body: string | Uint8Array;
  readonly headers?: Readonly<Record<string, string>>;
  /** Holds the values of the webhook's `secrets`. No test reads the environment. */
  readonly secrets?: Readonly<Record<string, string>>;
}

interface TestedWorld {
  readonly judged: JudgedWorld;
  readonly time: VirtualTime;
  /** Makes a service's command, which runs once for each `event`. */
  ask(name: string, args: unknown, event: number): Promise<Outcome<unknown>>;
}

export class SentWebhooks {
  readonly #o: TestedWorld;
  /** Numbers the events by their call and ID. */
  readonly #events = new Map<string, number>();

  constructor(tested: TestedWorld) {
    this.#o = tested;
  }

  async send(call: string, { body, headers = {}, secrets = {} }: TestWebhook): Promise<WebhookOutcome> {
    const reader = this.#o.judged.workload.calls.get(call)?.webhook;
    if (reader === undefined)
      throw new InvalidInputError(`the world has no webhook "${call}": name it as feature.call`);
    const received = {
      call,
      body: typeof body === 'string' ? new TextEncoder().encode(body) : body,
      headers: Object.fromEntries(Object.entries(headers).map(([name, value]) => [name.toLowerCase(), value])),
    };
    const release = this.#o.time.hold();
    const read = await readWebhook(reader, received, {
      clock: realClock,
      effects: testEffectHost(secrets),
      logger: { log: (_level, _event, facts) => warn(`The webhook ${call} failed: ${String(facts?.['stack'])}`) },
    }).finally(release);
    if (read.kind !== 'read') return read;
    const event = `${call} ${read.id}`;
    if (!this.#events.has(event)) this.#events.set(event, this.#events.size + 1);
    return outcomeOf(await this.#o.ask(call, read.args, this.#events.get(event) ?? 0));
  }
}
