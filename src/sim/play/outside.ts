// What is outside of a simulated world. It answers in the place of a studio's functions, which no drill may call: a
// payment would be taken.
//
// `cluster.ts` has one for each run, and whoever runs sagas asks it. It does each thing once by its key; while faults
// last it is not always heard, and nobody knows then whether it did.
import { ByteReader } from '../../base/bytes.ts';
import { InvalidInputError } from '../../base/errors.ts';
import type { Random } from '../../base/random.ts';
import { pretendedAnswer } from '../../services/sagas/effect-try.ts';
import { type AskOutside, shapeOf } from '../../services/sagas/outside.ts';
import { type Answer, done, failed, refused } from '../../services/sagas/step-answer.ts';
import type { StepToDo } from '../../wire/calls/saga-calls.ts';
import { encodeWith, type Schema } from '../../wire/schema.ts';
import type { SagaFeature } from '../../world/sagas/feature.ts';
import type { Network } from '../machine/network.ts';
import type { VirtualProcess } from '../machine/process.ts';
import type { EventQueue } from '../machine/queue.ts';
import { argsFor } from '../../world/test-players/drawn-calls.ts';
import {
  type HasEffects,
  hasEffects,
  type KnownEffect,
  RESULT_BYTES_MAX,
  toJsonBytes,
} from '../../world/sagas/effects.ts';

const ANSWER_US = 3_000;
const SILENCE_US = 300_000;
/** So often nobody hears what came of one thing: more would only make a run longer. */
const SILENCES_MAX = 2;
/** Small numbers, and short texts with their lengths: most descriptions take some of them. */
const LIKELY: readonly (readonly number[])[] = [
  0,
  1,
  2,
  3,
  ...[3, 8, 20].map((length) => [length, ...Array<number>(length).fill(97)]),
].map((each) => (typeof each === 'number' ? [each] : each));
const SAMPLES_MAX = 200;
const SAMPLE_PARTS = 20;

export type StandIn = (step: StepToDo, answer: (said: Answer) => void) => void;

interface Surroundings {
  readonly queue: EventQueue;
  readonly network: Network;
  readonly random: Random;
}

export class Outside {
  /** Returns the function that answers for an effect, if a test has given one. */
  standInFor: ((feature: HasEffects, effect: string) => StandIn | undefined) | undefined;
  /** Returns the source of the next outcome of an effect or a step, if a test has its own. */
  randomFor: ((call: string) => Random) | undefined;
  readonly #o: Surroundings;
  readonly #said = new Map<string, Answer>();
  readonly #silences = new Map<string, number>();
  /** By function: what it says each time. */
  readonly #values = new Map<string, Uint8Array | undefined>();

  constructor(surroundings: Surroundings) {
    this.#o = surroundings;
  }

  /** How often this was done and not taken back, by the name of a step. */
  kept(step: string): number {
    const keys = [...this.#said].flatMap(([key, { outcome }]) => (outcome === 'done' ? [key] : []));
    return keys.filter((key) => key.endsWith(`/${step}`) && !this.#said.has(`${key}/undo`)).length;
  }

  /** As this process asks. */
  askedBy(life: VirtualProcess): AskOutside {
    const { network, queue, random } = this.#o;
    return (feature, step, answer) => {
      life.touch();
      const standIn = hasEffects(feature)
        ? (this.standInFor?.(feature, step.call) ?? pretenceOf(feature, step))
        : undefined;
      if (standIn !== undefined)
        return standIn(step, (said) => queue.after(ANSWER_US, () => life.take('frames', () => answer(said))));
      const silences = this.#silences.get(step.key) ?? 0;
      const isHeard = network.isCalm || silences >= SILENCES_MAX || random.chance(3, 4);
      if (!isHeard) this.#silences.set(step.key, silences + 1);
      const said = isHeard || random.chance(1, 2) ? this.#do(feature, step) : undefined;
      const told = isHeard && said !== undefined ? said : failed('no answer');
      queue.after(isHeard ? ANSWER_US : SILENCE_US, () => life.take('frames', () => answer(told)));
    };
  }

  #do(feature: SagaFeature, { key, call }: StepToDo): Answer {
    const before = this.#said.get(key);
    if (before !== undefined) return before;
    const random = this.randomFor?.(hasEffects(feature) ? call : `${feature.name}.${call}`) ?? this.#o.random;
    if (hasEffects(feature)) {
      const drawn = drawnAnswer(feature.effects.get(call), random);
      if (drawn.outcome !== 'failed') this.#said.set(key, drawn);
      return drawn;
    }
    const name = `${feature.name}.${call}`;
    if (!this.#values.has(name)) this.#values.set(name, someOf(shapeOf(feature, call)?.value, random));
    const value = this.#values.get(name);
    const isRefused = value === undefined || (!key.endsWith('/undo') && random.chance(1, 5));
    const said = isRefused ? refused('not-today') : done(value);
    this.#said.set(key, said);
    return said;
  }
}

/** An effect that can pretend always answers, so that a test needn't wait for its retries. */
function pretenceOf({ effects }: HasEffects, { call, args }: StepToDo): StandIn | undefined {
  const effect = effects.get(call);
  const said = effect && pretendedAnswer(effect, args);
  return said && ((_step, answer) => answer(said));
}

/** Draws one of the effect's refusals, or a result that fits. */
function drawnAnswer(effect: KnownEffect | undefined, random: Random): Answer {
  if (effect === undefined) return failed('the code has no such effect');
  if (effect.refuses.length > 0 && random.chance(1, 5)) return refused(random.pick(effect.refuses) ?? '');
  try {
    return done(toJsonBytes(argsFor(effect.result, random, new Map())), RESULT_BYTES_MAX);
  } catch (cause) {
    if (cause instanceof InvalidInputError) return failed('the simulator found no result that fits');
    throw cause;
  }
}

/** A value that fits its description, found by trying: that says no more of it. `undefined` where none was found. */
function someOf(schema: Schema<unknown> | undefined, random: Random): Uint8Array | undefined {
  for (let tries = 0; schema !== undefined && tries < SAMPLES_MAX; tries++) {
    const parts = Array.from({ length: SAMPLE_PARTS }, () => (tries === 0 ? [0] : (random.pick(LIKELY) ?? [0])));
    const bytes = Uint8Array.from(parts.flat());
    try {
      return encodeWith(schema, schema.decode(new ByteReader(bytes)));
    } catch (cause) {
      if (!(cause instanceof InvalidInputError)) throw cause;
    }
  }
  return undefined;
}
