// Describes a world's effects to the nodes that run them. Each try of an effect travels as an outside step of a saga.
//
// `authoring/effects` makes the feature, and `services/sagas/effect-try.ts` runs its steps.
import type { Rejection } from '../../wire/calls/offer.ts';
import type { Schema } from '../../wire/schema.ts';
import type { Feature } from '../core/feature.ts';

export const EFFECTS = '$effects';
/** The input and the result share one event on their way back. Both limits count bytes of JSON. */
export const INPUT_BYTES_MAX = 1_000;
export const RESULT_BYTES_MAX = 850;
export const TOO_MANY_EFFECTS = 'too-many-effects';
export const NO_SUCH_EFFECT = 'the code has no such effect: publish it again, or drop all its work with --skip-undo';
/** A node without effects refuses each try with this reason, which no studio can use. */
export const EFFECTS_OFF = '$off';

/** An effect's function returns this value to wait for a service's rate limit. `retryAfter` makes it. */
export interface RetryAfter {
  /** Holds the pause in milliseconds. */
  readonly '~retryAfterMs': number;
}

/** The second argument of an effect's function. */
export interface EffectTry<Secret extends string = string> {
  /** All tries of one start have this idempotency key, and no other work has it. */
  readonly key: string;
  /** It aborts when this try ends, or its time is over. Pass it to `fetch`. */
  readonly signal: AbortSignal;
  /** Holds the environment variables that the effect lists in `secrets`. */
  readonly secrets: Readonly<Record<Secret, string>>;
  /** It's false under `dev` and `simulate`. */
  readonly isRealWorld: boolean;
  /** Return its result to try again after this pause. That uses up none of the effect's `tries`. */
  readonly retryAfter: (ms: number) => RetryAfter;
}

/** The outcome of an effect. After `uncertain`, BlueMarble has given up, and the work may or may not have happened. */
export type EffectOutcome<Value = unknown, Reason extends string = string> =
  | { readonly kind: 'done'; readonly value: Value }
  | Rejection<Reason | 'too-many-effects'>
  | { readonly kind: 'uncertain'; readonly key: string };

export interface EffectLimits {
  readonly tries: number;
  readonly tryMs: number;
  readonly withinMs: number;
  readonly atOnce: number;
}

export interface KnownEffect extends EffectLimits {
  readonly refuses: readonly string[];
  readonly secrets: readonly string[];
  /** Names the optional packages that a stock feature's function loads. */
  readonly packages?: readonly string[] | undefined;
  /** A real world's `status` reports this text, because the effect works only by `pretend`. */
  readonly realTrouble?: string | undefined;
  readonly result: Schema<unknown>;
  /** Both readers take fields by name, and fill in defaults. They throw `InvalidInputError`. */
  readInput(given: unknown): unknown;
  readResult(given: unknown): unknown;
  run(input: unknown, means: EffectTry): unknown;
  /** Answers at once in place of `run`, if none of the secrets is set. A real world never calls it. */
  readonly pretend?: ((input: unknown, checkout: string | undefined) => unknown) | undefined;
}

export interface HasEffects {
  readonly name: string;
  /** Lists the effects as `feature.part`. A renamed feature's effects also stand here under its former name. */
  readonly effects: ReadonlyMap<string, KnownEffect>;
}

export function hasEffects<Given extends Pick<Feature, 'name'>>(feature: Given): feature is Given & HasEffects {
  return feature.name === EFFECTS && 'effects' in feature;
}

/** Steps and answers carry JSON, because the code may change between a start and its outcome. */
export function toJsonBytes(value: unknown): Uint8Array {
  return new TextEncoder().encode(JSON.stringify(value));
}

export function fromJsonBytes(bytes: Uint8Array): unknown {
  return JSON.parse(new TextDecoder().decode(bytes));
}
