// Runs the `save`, `load` and `facts` of a studio's hand-written feature, so that a mistake in them loses no world.
//
// `running-features.ts` and `rollback-scope.ts` call it. A player can reach a value that these functions don't expect.
// 1. A log whose state can't be saved goes on without checkpoints, and its journal keeps all entries.
// 2. Corrected code of the same version stands in for a function that throws. A version names the bytes, not the code.
// 3. An endless function throws, because each has a budget of steps that no sound one needs.
import { ByteWriter } from '../../base/bytes.ts';
import { CorruptionError, InvalidInputError } from '../../base/errors.ts';
import { duringCall } from '../../base/running-rule.ts';
import { type Loading, type Slices, UnsavedError } from '../../base/slices.ts';
import { withinSteps } from '../../base/step-budget.ts';
import { EVENTS } from './events.ts';
import type { FeatureRegistry } from './feature-versions.ts';
import type { Feature } from './feature.ts';
import { isOwnFeature } from './stock-mark.ts';
import type { Fact } from '../../wire/staff/audit-log.ts';

/** Work on a whole state gets this many steps at once. Even a plain loop blocks its node for seconds by then. */
const WHOLE_STATE_STEPS = 1_000_000_000;
/** A stored world must open, so even a `load` that searches all rows for each row has room. */
const LOAD_STEPS_A_BYTE = 10_000;
/** A `load` may yield once for this many steps of its budget. */
const STEPS_A_SLICE = 1_000;

interface Part {
  readonly feature: Feature;
  readonly state: unknown;
}

export type WantedRules = Pick<FeatureRegistry, 'find' | 'wanted'>;

export function isHandWritten(feature: Feature): boolean {
  const { name, tables } = feature;
  return tables === undefined && name !== EVENTS && !name.startsWith('$') && isOwnFeature(feature);
}

/** Throws `UnsavedError` if a hand-written `save` throws. */
export function savedWhole({ feature, state }: Part): Uint8Array {
  const writer = new ByteWriter(1024);
  saving(feature, () => feature.save(state, writer));
  return writer.finish();
}

/** Runs one step of a save. The watchdog can name a hand-written one that hangs, and an operator can skip it. */
export function saving<Result>(feature: Feature, step: () => Result): Result {
  if (!isHandWritten(feature)) return step();
  const at = `${feature.name}.save`;
  try {
    return duringCall(at, 0, () => withinSteps(at, WHOLE_STATE_STEPS, step));
  } catch (cause) {
    throw new UnsavedError(at, cause);
  }
}

/** `failed` gets the error of a hand-written feature. The caller must finish the other features' slices all the same. */
export function* savedSlices(part: Part, failed: (error: UnsavedError) => void): Slices {
  const { feature, state } = part;
  try {
    const work = saving(feature, () => feature.slices?.(state));
    if (work === undefined) return [savedWhole(part)];
    for (const next = () => work.next(); ;) {
      const step = saving(feature, next);
      if (step.done === true) return step.value;
      yield undefined;
    }
  } catch (cause) {
    if (!(cause instanceof UnsavedError)) throw cause;
    failed(cause);
    return [];
  }
}

/** Saves a state for the code that takes it over. */
export function savedFor(next: Feature, former: Part): Uint8Array {
  try {
    return savedWhole(former);
  } catch (cause) {
    if (!(cause instanceof UnsavedError) || next.version !== former.feature.version) throw cause;
    return savedWhole({ feature: next, state: former.state });
  }
}

/** `load` must read from the state's first byte each time. Throws `InvalidInputError` or `CorruptionError`. */
export function* loadedByHand(
  feature: Feature,
  rules: WantedRules,
  bytes: number,
  load: (code: Feature) => Loading<unknown>,
): Loading<unknown> {
  const { name, version } = feature;
  try {
    return yield* budgeted(`${name}.load`, WHOLE_STATE_STEPS + bytes * LOAD_STEPS_A_BYTE, load(feature));
  } catch (cause) {
    const wanted = rules.wanted?.find((each) => each.name === name && each.version === version);
    const corrected = wanted && rules.find(wanted);
    if (corrected !== undefined && corrected !== feature)
      return yield* loadedByHand(corrected, { find: rules.find }, bytes, load);
    const text = `${name}.load failed: ${String(cause)}. If \`load\` is wrong, correct it under the same version, and start with that file`;
    throw new (cause instanceof CorruptionError ? CorruptionError : InvalidInputError)(text, { cause });
  }
}

function* budgeted(rule: string, steps: number, work: Loading<unknown>): Loading<unknown> {
  for (let slices = 0; slices < steps / STEPS_A_SLICE; slices++) {
    const step = withinSteps(rule, steps, () => work.next());
    if (step.done === true) return step.value;
    yield undefined;
  }
  throw new Error(`${rule} keeps yielding. Look for an endless loop`);
}

type Failed = (at: string, cause: unknown) => void;

/** `failed` gets the exception of a hand-written `facts`. Every replay would otherwise end at the same entry. */
export function takeFacts({ feature, state }: Part, failed: Failed): readonly Fact[] | undefined {
  const take = (): readonly Fact[] | undefined => feature.facts?.(state);
  return isHandWritten(feature) ? guarded(`${feature.name}.facts`, take, failed) : take();
}

/** `failed` gets the exception of a hand-written `noteAll`, which runs within a publish's entry. */
export function noteAllFacts({ feature, state }: Part, failed: Failed): void {
  const note = (): void => feature.noteAll?.(state);
  return isHandWritten(feature) ? guarded(`${feature.name}.noteAll`, note, failed) : note();
}

function guarded<Result>(rule: string, run: () => Result, failed: Failed): Result | undefined {
  try {
    return withinSteps(rule, WHOLE_STATE_STEPS, run);
  } catch (cause) {
    failed(rule, cause);
    return undefined;
  }
}
