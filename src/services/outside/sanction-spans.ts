// Reads how long a ban, mute or hold lasts, as a caller from outside has written it.
//
// `outside-calls.ts` asks before it checks the arguments. A log reads a missing `forMs` as "for good". Nobody means that
// by leaving a field out, so the gateway refuses such a call.
import { InvalidInputError } from '../../base/errors.ts';
import { FOR_GOOD, parseSpanOrGood } from '../../base/typed-amounts.ts';
import { isObject } from '../../wire/json-checks.ts';
import { formOf } from '../../wire/schema.ts';
import { MODERATION } from '../../wire/staff/sanction-calls.ts';
import type { NamedCall } from '../../world/core/named-calls.ts';
import { isOwnFeature } from '../../world/core/stock-mark.ts';

/** Returns the arguments with `forMs` in milliseconds, or `null` for good. Throws `InvalidInputError`. */
export function withSanctionSpan({ feature, args }: NamedCall, given: unknown): unknown {
  if (feature.name !== MODERATION || isOwnFeature(feature) || !isObject(given)) return given;
  const [form, { forMs }] = [formOf(args), given];
  if (form.kind !== 'object' || !Object.hasOwn(form.fields, 'forMs') || forMs === null) return given;
  if (typeof forMs === 'number') return given;
  const spanMs = typeof forMs === 'string' ? parseSpanOrGood(forMs) : undefined;
  if (spanMs === undefined)
    throw new InvalidInputError(
      `args.forMs must say how long it lasts: milliseconds, a time such as "12h" or "7d", or "${FOR_GOOD}"`,
    );
  return { ...given, forMs: spanMs === Infinity ? null : spanMs };
}
