// Takes the webhooks of other companies' servers: it checks each request, and makes one command of it.
//
// `region-node.ts` opens it. A gateway may make no service's command, so it passes the raw request to a region node.
// Invariant: `done` comes only after the commit. The event's ID names the command's session, so a repeat runs no rule.
import { ByteReader, ByteWriter } from '../../base/bytes.ts';
import { earlyMs, type Pace, paidAfter } from '../../base/pace.ts';
import type { Logger } from '../../runtime/ports.ts';
import type { ReceivedWebhook, WebhookOutcome } from '../../wire/calls/webhooks.ts';
import type { StaffAnswer } from '../../wire/staff/outside-call.ts';
import { fromJsonBytes, toJsonBytes } from '../../world/sagas/effects.ts';
import { isClosed } from '../backup/timeline.ts';
import type { GroupCalls } from '../calls/group-calls.ts';
import { isLimitedGateway, WEBHOOK } from '../gateway/gateway-rights.ts';
import type { LinkedSetting } from '../links/node-links.ts';
import { isSealed } from '../topology/rewind.ts';
import { ANSWER_MS_MAX, checkerOf } from './forwarded-calls.ts';
import type { OutsideCalls } from './outside-calls.ts';
import { readWebhook } from './read-webhook.ts';

/** Further webhooks are `unavailable`, and their senders repeat them. */
const OPEN_MAX = 256;
/** A stranger can make `read` throw, and mustn't fill the log. */
const FAILURE_PACE: Pace = { everyMs: 10_000, burst: 20 };
const UNAVAILABLE: WebhookOutcome = { kind: 'unavailable' };

type Take = (received: ReceivedWebhook) => Promise<WebhookOutcome>;

interface WebhookParts {
  readonly calls: Pick<GroupCalls, 'find'>;
  readonly outside: Pick<OutsideCalls, 'deliver'>;
}

/** Returns the function that answers webhooks at this node. */
export function openWebhooks(setting: LinkedSetting, parts: WebhookParts): Take {
  const { requests } = setting.links;
  if (!isLimitedGateway(setting, setting.node)) {
    const take = bounded(takeHere(setting, parts));
    requests.serve(WEBHOOK, async (body) => toJsonBytes(await take(decode(body))));
    return take;
  }
  return bounded(async (received) => {
    if (parts.calls.find(received.call)?.webhook === undefined) return { kind: 'unknown' };
    const to = checkerOf(setting);
    const reply = to === undefined ? undefined : await requests.ask(to, WEBHOOK, encode(received), ANSWER_MS_MAX);
    return reply === undefined ? UNAVAILABLE : (fromJsonBytes(reply) as WebhookOutcome);
  });
}

function takeHere(setting: LinkedSetting, { calls, outside }: WebhookParts): Take {
  const { clock, effects } = setting.ports;
  const logger = pacedLogger(setting);
  return async (received) => {
    const reader = calls.find(received.call)?.webhook;
    if (reader === undefined) return { kind: 'unknown' };
    // A copy of the world, or a superseded one, mustn't swallow an event that the real one needs.
    if (isSealed(setting.topology) || isClosed(setting)) return UNAVAILABLE;
    const read = await readWebhook(reader, received, { clock, effects, logger });
    return read.kind === 'read' ? outcomeOf(await outside.deliver(received.call, read)) : read;
  };
}

/** A sender repeats its request in both cases, so it needn't know whether the command may have run. */
export function outcomeOf(answer: StaffAnswer): WebhookOutcome {
  if (answer.kind === 'rejected') return { kind: 'rejected', reason: answer.reason };
  return answer.kind === 'done' ? { kind: 'done' } : UNAVAILABLE;
}

function bounded(take: Take): Take {
  let open = 0;
  return (received) => {
    if (open >= OPEN_MAX) return Promise.resolve(UNAVAILABLE);
    open += 1;
    return take(received).finally(() => (open -= 1));
  };
}

function pacedLogger({ ports: { clock, logger } }: LinkedSetting): Logger {
  let paidAtMs = 0;
  return {
    log(...words) {
      if (earlyMs(FAILURE_PACE, paidAtMs, clock.monotonicMs()) > 0) return;
      paidAtMs = paidAfter(FAILURE_PACE, paidAtMs, clock.monotonicMs());
      logger.log(...words);
    },
  };
}

function encode({ body, ...head }: ReceivedWebhook): Uint8Array {
  return new ByteWriter().text(JSON.stringify(head)).raw(body).finish();
}

function decode(bytes: Uint8Array): ReceivedWebhook {
  const reader = new ByteReader(bytes);
  const head = JSON.parse(reader.text()) as Omit<ReceivedWebhook, 'body'>;
  return { ...head, body: reader.rawView(reader.remaining) };
}
