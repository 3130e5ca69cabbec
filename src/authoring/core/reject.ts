// How a call refuses.
import { InvalidInputError } from '../../base/errors.ts';
import { type GroupRefusal, groupRefusals } from '../../wire/calls/command.ts';
import type { Rejection } from '../../wire/calls/offer.ts';
import type { CommonRefusal } from '../../wire/clients/player.ts';

/** The log itself refuses a call with it. Clients take it for `unavailable`. */
export const TOO_BUSY = 'too-many-events-wait';

/** Clients could not tell an author's refusal from the world's own. */
type Reserved = CommonRefusal | GroupRefusal | typeof TOO_BUSY;
export const reserved: ReadonlySet<string> = new Set<Reserved>([
  ...groupRefusals,
  TOO_BUSY,
  'unknown-call',
  'bad-arguments',
  'not-logged-in',
  'already-logged-in',
  'command-id-missing',
  'foreign-command-id',
]);

type Unreserved<Reason> = Reason extends Reserved
  ? `the world itself refuses with "${Reason}": choose another word`
  : Reason;

/**
 * The compiler can't decide `Unreserved` for the type parameter of a studio's helper. It does look that parameter's
 * bound up here. `keyof` then gives `string`, and for a reserved word it gives nothing.
 */
interface Words extends Record<Reserved, Record<never, never>> {
  readonly [other: string]: Record<string, unknown>;
}

/**
 * Refuses a call: write `return reject('too-low')`. The call changes nothing, and the caller gets `rejected` with your
 * reason. Throws for a reason that BlueMarble itself uses, such as `bad-arguments`.
 */
export function reject<const Reason extends string>(
  reason: Unreserved<Reason> | (Reason & keyof Words[Reason]),
  detail?: string,
): Rejection<Reason> {
  if (reserved.has(reason))
    throw new InvalidInputError(`the world itself refuses with "${reason}": choose another word`);
  const given = reason as Reason;
  return detail === undefined ? { kind: 'rejected', reason: given } : { kind: 'rejected', reason: given, detail };
}

export function isRejection(value: unknown): value is Rejection<string> {
  return (
    typeof value === 'object' && value !== null && 'reason' in value && 'kind' in value && value.kind === 'rejected'
  );
}
