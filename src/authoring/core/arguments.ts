// What a call takes and answers, as the log and the gateway know it.
import { type Decision, done, InvalidInputError } from '../../base/errors.ts';
import { LimitError } from '../../wire/broken-limits.ts';
import type { Shape } from '../../wire/calls/call-shape.ts';
import { saidSchema } from '../../wire/columns.ts';
import { parcelsIn } from '../../wire/calls/parcel-arguments.ts';
import { formOf, nothing, type Schema } from '../../wire/schema.ts';
import { type Command, surveyed } from '../../world/core/feature.ts';
import { anything, plain } from './answer.ts';
import type { Run } from './plan.ts';
import { isRejection } from './reject.ts';
import { unawaited } from './rule.ts';
import type { StandardSchema, Taken } from './call-types.ts';

/** Where its author has not described the answer, any JSON may be one. */
export function shapeOf({ args, answered }: Pick<Run, 'args' | 'answered'>): Shape<unknown, unknown> {
  const { value = anything, refusals = [] } = answered ?? {};
  return { args: argsSchema(args), value, refusals };
}

/** With what its author says besides: how safe it is when it is answered, and how often players may make it. */
export function asDescribed<Call extends Pick<Command, 'isSurveyed'>>(
  { args, answered }: Pick<Run, 'args' | 'answered'>,
  call: Call,
): Call {
  const given = { ...call, ...answered?.how };
  return isSurveyed(args) ? surveyed(given) : given;
}

/** Out of what the author's function returned. */
export function answerOf({ answered }: Pick<Run, 'answered'>, result: unknown): Decision<unknown> {
  if (isRejection(result)) return result;
  return done(answered === undefined ? plain(result) : result);
}

/** Two versions of a feature that share a call get one schema for it, so that an upgrade sees that they read it alike. */
const schemas = new WeakMap<object, Schema<unknown>>();

/** A schema of another library checks where a caller's frame comes in: the log has its result. */
export function argsSchema(args: Taken | undefined): Schema<unknown> {
  if (args === undefined) return nothing as Schema<unknown>;
  if (isStandard(args)) return { ...anything, parse: (input, path) => checkedBy(args, input, path) };
  const schema = schemas.get(args) ?? (saidSchema(args) as Schema<unknown>);
  schemas.set(args, schema);
  return schema;
}

/** Whether callers name a place, for which the gateway finds the parcel. */
function isSurveyed(args: Taken | undefined): boolean {
  return args !== undefined && !isStandard(args) && parcelsIn(formOf(saidSchema(args))).length > 0;
}

export function isStandard(args: Taken): args is StandardSchema {
  const { '~standard': standard } = args as Partial<StandardSchema>;
  return typeof standard?.validate === 'function';
}

interface Checked {
  readonly value?: unknown;
  readonly issues?: readonly Issue[];
}

interface Issue {
  readonly message: string;
  readonly path?: readonly unknown[];
  readonly code?: unknown;
  readonly kind?: unknown;
}

/** The standard doesn't say which issues are about types. Zod and ArkType have these codes, and Valibot has this kind. */
const TYPE_ISSUES: readonly unknown[] = [
  ...['invalid_type', 'invalid_value', 'invalid_literal', 'invalid_enum_value', 'invalid_union', 'unrecognized_keys'],
  ...['domain', 'required', 'unit', 'proto'],
  'schema',
];

function checkedBy(schema: StandardSchema, input: unknown, path: string): unknown {
  const result = unawaited(schema['~standard'].validate(input)) as Checked | PromiseLike<unknown>;
  if ('then' in result) {
    throw new InvalidInputError(
      `${path} has a schema that waits for something, but a call can't wait: check that elsewhere`,
    );
  }
  const [issue] = result.issues ?? [];
  if (issue !== undefined) {
    const place = (issue.path ?? []).map((step) =>
      typeof step === 'object' && step !== null && 'key' in step ? step.key : step,
    );
    const hasWrongType = result.issues?.some(({ code, kind }) => TYPE_ISSUES.includes(code ?? kind));
    throw new (hasWrongType ? InvalidInputError : LimitError)(
      `${[path, ...place].map(String).join('.')}: ${issue.message}`,
    );
  }
  return plain(result.value);
}
