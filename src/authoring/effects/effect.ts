// Defines an effect: work outside the world that a rule starts, and whose outcome returns to a rule.
//
// A studio lists it among a feature's parts. `effect-rules.ts` connects it to that feature's rules.
import { InvalidInputError } from '../../base/errors.ts';
import type { Rejection } from '../../wire/calls/offer.ts';
import { type Columns, keptSchema, type Named, type ObjectOf, type Shown } from '../../wire/columns.ts';
import { nothing } from '../../wire/schema.ts';
import type { EffectLimits, EffectOutcome, EffectTry, KnownEffect, RetryAfter } from '../../world/sagas/effects.ts';
import { readerOf } from '../core/event-schema.ts';
import { mustBeColumns } from '../core/table.ts';
import { erasedMarks } from '../core/written-texts.ts';
import { type WorkMarks, workMarks } from './effect-events.ts';

declare const TYPES: unique symbol;

const HOUR_MS = 3_600_000;
export const DEFAULT_LIMITS: EffectLimits = { tries: 100_000, tryMs: 30_000, withinMs: HOUR_MS, atOnce: 16 };
const LIMITS_MAX: EffectLimits = { tries: 100_000, tryMs: 300_000, withinMs: 7 * 24 * HOUR_MS, atOnce: 256 };
const OPTIONS: readonly string[] = ['takes', 'returns', 'refuses', 'secrets', ...Object.keys(DEFAULT_LIMITS)];
const WORD = /^[\w.:-]{1,64}$/;

/** The first argument of `effect()`. */
export interface EffectOptions<Takes, Returns, Reason, Secret> {
  /** Describes the input, which may have 1,000 bytes as JSON. Its first `t.player` owns its personal texts. */
  readonly takes: Takes;
  /** Describes the result, which may have 850 bytes as JSON. Fields that you don't list never enter the world. */
  readonly returns?: Returns;
  /** Lists every reason that the function may pass to `reject`. */
  readonly refuses?: readonly Reason[];
  /** Names the environment variables that the function gets. BlueMarble keeps their values out of its logs. */
  readonly secrets?: readonly Secret[];
  /** BlueMarble gives up after this many failed tries. By default only `withinMs` ends them. */
  readonly tries?: number;
  /** One try fails after this time. The default is 30 seconds, and the maximum is 5 minutes. */
  readonly tryMs?: number;
  /** BlueMarble gives up after this time. The default is an hour, and the maximum is 7 days. */
  readonly withinMs?: number;
  /** The whole world runs this many tries of the effect at once. The default is 16, and the maximum is 256. */
  readonly atOnce?: number;
}

/** A part that `effect()` has made. Rules pass `Given`, and the function gets it as `Input`, with its defaults. */
export interface Effect<Given = unknown, Input = unknown, Value = unknown, Reason extends string = string> {
  readonly kind: 'effect';
  /** Your rules don't use this field. */
  readonly '~effect': DescribedEffect;
  readonly [TYPES]?: readonly [Given, Input, Value, Reason];
}

export interface DescribedEffect extends KnownEffect {
  readonly takes: Columns;
  readonly returns: Columns;
  /** Each start stores these marks. */
  readonly marks: WorkMarks;
  /** These also have each `t.text`. */
  readonly erased: WorkMarks;
  /** `readInput` reads a stored input, and `readResult` a computed result. These two read the other cases. */
  readComputedInput(given: unknown): unknown;
  readStoredResult(given: unknown): unknown;
}

export type Effects = ReadonlyMap<string, DescribedEffect>;

/** A rule gets this object for each effect among its feature's parts. */
export interface EffectStarter<Given> {
  /** Starts the effect once this rule is committed. If too many events are waiting, the call is `unavailable`. */
  start(input: Given): void;
  /** Works like `start`, but returns `false` if too many events are waiting. The call then continues. */
  tryStart(input: Given): boolean;
}

type Said<Value, Reason extends string> = (Value extends null ? void : Value) | Rejection<Reason> | RetryAfter;
/** The function of an effect. It returns the result, `reject(…)` or `retryAfter(…)`. If it throws, it's tried again. */
export type EffectFunction<Input, Value, Reason extends string, Secret extends string = never> = (
  input: Input,
  means: EffectTry<Secret>,
) => Said<Value, Reason> | PromiseLike<Said<Value, Reason>>;

type Free<C extends Columns> = Named<C, 'optional' | 'default'>;
export type GivenOf<C extends Columns> = Shown<Omit<ObjectOf<C>, Free<C>> & Partial<ObjectOf<C>>>;
type ResultOf<Returns> = Returns extends Columns ? Shown<ObjectOf<Returns>> : null;

export type InputOfEffect<Part> = Part extends Effect<unknown, infer Input> ? Input : never;
export type OutcomeOfEffect<Part> =
  Part extends Effect<unknown, unknown, infer Value, infer Reason> ? EffectOutcome<Value, Reason> : never;

/**
 * Defines work outside the world, such as a webhook. List it among a feature's parts, start it in a rule, and take its
 * outcome with `.finished`. `run` may be `async`. It can run several times for one start, always with the same `key`.
 */
export function effect<
  Takes extends Columns,
  Returns extends Columns | undefined = undefined,
  const Reason extends string = never,
  const Secret extends string = never,
>(
  options: EffectOptions<Takes, Returns, Reason, Secret>,
  run: EffectFunction<Shown<ObjectOf<Takes>>, ResultOf<Returns>, NoInfer<Reason>, NoInfer<Secret>>,
): Effect<GivenOf<Takes>, Shown<ObjectOf<Takes>>, ResultOf<Returns>, Reason> {
  if (typeof run !== 'function' || typeof options !== 'object' || options === null)
    throw new InvalidInputError('an effect needs options and a function: write effect({ takes: { … } }, run)');
  const unknown = Object.keys(options).find((name) => !OPTIONS.includes(name));
  if (unknown !== undefined)
    throw new InvalidInputError(`effect() has no option "${unknown}": it has ${OPTIONS.join(', ')}`);
  const [takes, returns] = [fieldsIn(options.takes, 'takes'), fieldsIn(options.returns ?? {}, 'returns')];
  const described: DescribedEffect = {
    ...limitsIn(options),
    takes,
    returns,
    marks: workMarks(takes, returns),
    erased: { takes: erasedMarks({ columns: takes }), returns: erasedMarks({ columns: returns }) },
    refuses: wordsIn(options.refuses, 'refuses'),
    secrets: wordsIn(options.secrets, 'secrets'),
    result: options.returns === undefined ? nothing : keptSchema(returns),
    readInput: readerOf(takes, 'input', 'stored'),
    readComputedInput: readerOf(takes, 'input', 'computed'),
    readResult: options.returns === undefined ? () => null : readerOf(returns, 'result', 'computed'),
    readStoredResult: options.returns === undefined ? () => null : readerOf(returns, 'result', 'stored'),
    run: run as KnownEffect['run'],
  };
  return { kind: 'effect', '~effect': described };
}

export function fieldsIn(given: unknown, option: string): Columns {
  if ('~column' in Object(given) || Object.keys(mustBeColumns(given)).some((name) => name.startsWith('$')))
    throw new InvalidInputError(`${option} needs named fields without a dollar: write ${option}: { id: t.int }`);
  return given as Columns;
}

function limitsIn(options: Partial<EffectLimits>): EffectLimits {
  const read = (name: keyof EffectLimits): number => {
    const value = options[name] ?? DEFAULT_LIMITS[name];
    if (Number.isInteger(value) && value >= 1 && value <= LIMITS_MAX[name]) return value;
    throw new InvalidInputError(`${name} is ${String(value)}: give a whole number from 1 to ${LIMITS_MAX[name]}`);
  };
  return { tries: read('tries'), tryMs: read('tryMs'), withinMs: read('withinMs'), atOnce: read('atOnce') };
}

/** The message never shows the list, because an author may have put a secret's value there. */
export function wordsIn(given: readonly string[] | undefined, option: string): readonly string[] {
  const words = given ?? [];
  if (Array.isArray(words) && words.every((word) => typeof word === 'string' && WORD.test(word))) return [...words];
  throw new InvalidInputError(`${option} must list names of up to 64 letters, digits, and _ - . :`);
}
