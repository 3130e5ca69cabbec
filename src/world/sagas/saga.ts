// A saga: steps in several logs, or outside of the world, that all happen or are all undone.
//
// A studio describes one with `saga(...).step(...)` and gives it to `sagaFeature`. A saga is data in a log: which steps
// are done and what they said. No code of it is ever replayed, so it may be changed while sagas run.
import { InvalidInputError } from '../../base/errors.ts';
import { SAGA_NAME_MAX, STEPS_MAX } from '../../wire/calls/saga-calls.ts';
import type { Schema } from '../../wire/schema.ts';
import type { Caller } from '../core/feature.ts';

const WITHIN_MS: number = 10 * 60_000;
const TRIES = 8;

/** The call that a saga step makes: a command for services, or a function that calls an external service. */
export interface StepCall<Args, Value> {
  /** The name of the command as `feature.call`, or the name of the function. */
  readonly name: string;
  /** The schema of the arguments. */
  readonly args: Schema<Args>;
  /** The schema of the result. */
  readonly value: Schema<Value>;
  /** Whether `name` is one of the `outside` functions that you passed to `sagaFeature`. */
  readonly external?: boolean;
  /** An older name of `external`. */
  readonly isOutside?: boolean;
}

/** The values from which a saga step computes its arguments. */
export interface Known<Input, Results> {
  /** The arguments that the saga was started with. */
  readonly input: Input;
  /** The results of the earlier steps, by their names. */
  readonly results: Results;
  /** The player who started the saga, or 0 if a service did. */
  readonly player: number;
}

/** The options of a saga step: how it's undone, retried and scheduled. */
export interface StepOptions<Args> {
  /**
   * The call that undoes the step. It gets the same arguments. If an external service never answered, the step may not
   * have happened, and the undo must then change nothing.
   */
  readonly undo?: Pick<StepCall<Args, unknown>, 'name' | 'external' | 'isOutside'>;
  /** Runs this step at the same time as the previous step. */
  readonly parallel?: boolean;
  /** An older name of `parallel`. */
  readonly isBeside?: boolean;
  /** How often an external service is tried before the saga gives up. The default is 8. */
  readonly tries?: number;
}

export interface Step {
  readonly name: string;
  readonly call: StepCall<unknown, unknown>;
  readonly args: (known: Known<unknown, unknown>) => unknown;
  readonly undo: { readonly name: string; readonly isOutside: boolean } | undefined;
  readonly isBeside: boolean;
  readonly tries: number;
}

/** The options of `saga()`: who may start the saga, and how long it may run. */
export interface SagaOptions {
  /** The kind of caller that may start the saga. The default is `player`. */
  readonly by?: Caller;
  /** The time after which an unfinished saga is undone. The default is ten minutes. */
  readonly withinMs?: number;
}

/**
 * One version of a saga: steps that are all done or all undone. `saga()` makes one. A running saga keeps the version
 * that it started with.
 */
export class Saga<Input = unknown, Results = unknown> {
  /** The saga's name. The command `feature.name` starts it. */
  readonly name: string;
  /** The version of the saga's steps. */
  readonly version: number;
  /** The schema of the arguments that start the saga. */
  readonly input: Schema<Input>;
  /** The kind of caller that may start the saga. */
  readonly by: Caller;
  /** The time after which an unfinished saga is undone. */
  readonly withinMs: number;
  /** The steps, in order. */
  readonly steps: readonly Step[];

  constructor(described: Pick<Saga<Input>, 'name' | 'version' | 'input' | 'by' | 'withinMs'>, steps: readonly Step[]) {
    this.name = described.name;
    this.version = described.version;
    this.input = described.input;
    this.by = described.by;
    this.withinMs = described.withinMs;
    this.steps = steps;
  }

  /** Returns a new saga with one more step. `args` computes the call's arguments from the input and earlier results. */
  step<Name extends string, Args, Value>(
    name: Name,
    call: StepCall<Args, Value>,
    args: (known: Known<Input, Results>) => Args,
    { undo, parallel = false, isBeside = parallel, tries = TRIES }: StepOptions<Args> = {},
  ): Saga<Input, Results & Readonly<Record<Name, Value>>> {
    if (this.steps.length >= STEPS_MAX) throw new InvalidInputError(`a saga has at most ${STEPS_MAX} steps`);
    if (this.steps.some((step) => step.name === name)) throw new InvalidInputError(`two steps are named "${name}"`);
    mustBeName("a step's name", name);
    mustBeName(`what "${name}" asks`, call.name);
    if (undo !== undefined) mustBeName(`what takes "${name}" back`, undo.name);
    const step: Step = {
      name,
      call: { name: call.name, args: call.args, value: call.value, isOutside: isExternal(call) } as StepCall<
        unknown,
        unknown
      >,
      args: args as Step['args'],
      undo: undo && { name: undo.name, isOutside: isExternal(undo) },
      isBeside,
      tries,
    };
    return new Saga(this, [...this.steps, step]);
  }
}

/**
 * Starts the description of a saga. Add its steps with `.step()`, and pass it to `sagaFeature()`. Callers start it as
 * `feature.name`. Raise `version` when its steps change.
 */
export function saga<Input>(
  name: string,
  version: number,
  input: Schema<Input>,
  { by = 'player', withinMs = WITHIN_MS }: SagaOptions = {},
): Saga<Input, Readonly<Record<never, never>>> {
  return new Saga({ name, version, input, by, withinMs }, []);
}

function isExternal({
  external = false,
  isOutside = external,
}: Pick<StepCall<unknown, unknown>, 'external' | 'isOutside'>): boolean {
  return isOutside;
}

function mustBeName(what: string, name: string): void {
  if (name.length > 0 && name.length <= SAGA_NAME_MAX) return;
  throw new InvalidInputError(`${what} has 1 to ${SAGA_NAME_MAX} characters, and not ${name.length}`);
}
