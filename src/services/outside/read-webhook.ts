// Runs the studio's function that checks a webhook's request, as one try of an effect.
//
// `webhooks.ts` and `simulate` call it. So `read` gets its secrets, its time limit and its log lines as effects do.
import type { ReceivedWebhook, WebhookOutcome, WebhookReader } from '../../wire/calls/webhooks.ts';
import { fromJsonBytes, toJsonBytes } from '../../world/sagas/effects.ts';
import { type TriedEffect, tryEffect, type TryPorts } from '../sagas/effect-try.ts';

/** Most senders give up after ten seconds, and the command needs time too. */
const READ_MS_MAX = 8_000;
const FORGED = 'forged';

/** A genuine request, as the arguments of its command. */
export interface ReadWebhook {
  readonly kind: 'read';
  readonly id: string;
  readonly args: object;
}

export function readWebhook(
  reader: WebhookReader,
  { call, body, headers }: ReceivedWebhook,
  ports: TryPorts,
): Promise<ReadWebhook | WebhookOutcome> {
  const missing = reader.secrets.find((name) => (ports.effects?.secret(name) ?? '') === '');
  if (missing !== undefined) {
    ports.logger?.log('warn', 'webhook-failed', { at: call, stack: `this node's environment lacks ${missing}` });
    return Promise.resolve({ kind: 'unavailable' });
  }
  const request = { body, text: new TextDecoder().decode(body), headers };
  const effect: TriedEffect = {
    secrets: reader.secrets,
    tryMs: READ_MS_MAX,
    refuses: [FORGED],
    readInput: () => null,
    readResult: (said) => (said === null ? null : reader.readResult(said)),
    run: (_input, means) => reader.read(request, means),
  };
  const logger: TryPorts['logger'] = {
    log: (level, _event, facts) => ports.logger?.log(level, 'webhook-failed', { at: call, stack: facts?.['stack'] }),
  };
  return new Promise((resolve) =>
    tryEffect(
      effect,
      { call, key: '', args: toJsonBytes(null) },
      { ...ports, logger },
      ({ outcome, reason, value }) => {
        if (outcome !== 'done') return resolve({ kind: reason === FORGED ? FORGED : 'unavailable' });
        const args = fromJsonBytes(value) as { readonly id: unknown } | null;
        resolve(args === null ? { kind: 'ignored' } : { kind: 'read', id: JSON.stringify(args.id), args });
      },
    ),
  );
}
