// Defines a webhook: a command that another company's server makes, after the studio's function has checked its request.
//
// A studio passes it to `.commandsBy('service', …)`. `services/outside/webhooks.ts` runs `read` outside any log.
import { InvalidInputError } from '../../base/errors.ts';
import type { Rejection } from '../../wire/calls/offer.ts';
import type { WebhookMeans, WebhookReader, WebhookRequest } from '../../wire/calls/webhooks.ts';
import type { Columns, ObjectOf } from '../../wire/columns.ts';
import type { Answer } from '../core/call-types.ts';
import { readerOf } from '../core/event-schema.ts';
import type { FeaturePlan, Run } from '../core/plan.ts';
import { fieldsIn, type GivenOf, wordsIn } from './effect.ts';

const OPTIONS: readonly string[] = ['takes', 'secrets', 'read'];

type Read<Takes extends Columns> = GivenOf<Takes> | null | Rejection<'forged'>;

/** The first argument of `webhook()`. */
export interface WebhookOptions<Takes extends Columns, Secret extends string> {
  /** Describes the command's arguments, which may have 850 bytes as JSON. `id` holds the sender's ID of the event. */
  readonly takes: Takes & { readonly id: unknown };
  /** Names the environment variables that `read` gets. BlueMarble keeps their values out of its logs. */
  readonly secrets?: readonly Secret[];
  /**
   * Checks the request's signature, and returns the arguments. It may be `async`. Return `reject('forged')` for a wrong
   * signature, and `null` for an event that you don't need. If it throws, the sender is asked to try again.
   */
  read(
    request: WebhookRequest,
    means: WebhookMeans<NoInfer<Secret>>,
  ): Read<NoInfer<Takes>> | PromiseLike<Read<NoInfer<Takes>>>;
}

/** A call that `webhook()` has made. Pass it to `.commandsBy('service', …)`. */
export interface Webhook<Context, Takes extends Columns, Result> {
  (context: Context, args?: ObjectOf<Takes>): Result;
  /** The description of the call's arguments. */
  readonly args: Takes;
}

/**
 * Defines a command that another service makes with `POST /v1/hooks/FEATURE.CALL`. The sender gets 200 only after the
 * commit. For at least a day, a request with the same `id` gets the first answer, and `run` doesn't run again.
 */
export function webhook<Context, Takes extends Columns, Result extends Answer, const Secret extends string = never>(
  options: WebhookOptions<Takes, Secret>,
  run: (context: Context, args: ObjectOf<Takes>) => Result,
): Webhook<Context, Takes, Result> {
  if (typeof run !== 'function' || typeof options?.read !== 'function')
    throw new InvalidInputError('a webhook needs two functions: write webhook({ takes: { … }, read }, run)');
  const unknown = Object.keys(options).find((name) => !OPTIONS.includes(name));
  if (unknown !== undefined)
    throw new InvalidInputError(`webhook() has no option "${unknown}": it has ${OPTIONS.join(', ')}`);
  const id = fieldsIn(options.takes, 'takes')['id']?.['~column'];
  // Events without an ID of their own would pass for repeats of each other.
  if (id === undefined || id.initial !== undefined)
    throw new InvalidInputError('a webhook finds repeats by their ID: add id: t.text(100) to takes, with no default');
  const reader: WebhookReader = {
    secrets: wordsIn(options.secrets, 'secrets'),
    read: (request, means) => options.read(request, means),
    readResult: readerOf(options.takes, 'result', 'computed'),
  };
  return Object.assign((context: Context, given?: ObjectOf<Takes>) => run(context, given as ObjectOf<Takes>), {
    args: options.takes,
    written: run,
    webhook: reader,
  });
}

/** A player who could make the command would need no signature. */
export function refuseWebhooks(
  feature: string,
  { commands, queries, requests, callers, guarantee }: FeaturePlan,
): void {
  const calls: readonly (readonly [string, Run])[] = [commands, queries, requests ?? {}].flatMap(Object.entries);
  for (const [name, run] of calls) {
    if (run.webhook === undefined) continue;
    if (commands[name] !== run || callers[name] !== 'service')
      throw new InvalidInputError(`${feature}.${name} is a webhook: pass it to .commandsBy('service', …)`);
    if (guarantee !== 'linearizable')
      throw new InvalidInputError(`"${feature}" is ${guarantee}: only linearizable features have webhooks`);
  }
}
