// What is outside of a simulated world. It answers in the place of a studio's functions, which no drill may call: a
// payment would be taken.
//
// `cluster.ts` has one for each run, and whoever runs sagas asks it. It does each thing once by its key; while faults
// last it is not always heard, and nobody knows then whether it did.
import { ByteReader } from '../../base/bytes.ts';
import { InvalidInputError } from '../../base/errors.ts';
import type { Random } from '../../base/random.ts';
import { type Answer, type AskOutside, done, failed, refused, shapeOf } from '../../services/sagas/outside.ts';
import type { StepToDo } from '../../wire/calls/saga-calls.ts';
import { encodeWith, type Schema } from '../../wire/schema.ts';
import type { SagaFeature } from '../../world/sagas/feature.ts';
import type { Network } from '../machine/network.ts';
import type { VirtualProcess } from '../machine/process.ts';
import type { EventQueue } from '../machine/queue.ts';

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

interface Surroundings {
  readonly queue: EventQueue;
  readonly network: Network;
  readonly random: Random;
}

export class Outside {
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
    const { random } = this.#o;
    const name = `${feature.name}.${call}`;
    if (!this.#values.has(name)) this.#values.set(name, someOf(shapeOf(feature, call)?.value, random));
    const value = this.#values.get(name);
    const isRefused = value === undefined || (!key.endsWith('/undo') && random.chance(1, 5));
    const said = isRefused ? refused('not-today') : done(value);
    this.#said.set(key, said);
    return said;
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
