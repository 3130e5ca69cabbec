// Makes the idempotency key that an outside service gets for a saga's step.
//
// `saga-outbox.ts` sends it, and a restore lists it with the work that it takes back.
import type { StepToDo } from '../../wire/calls/saga-calls.ts';
import { hasUniqueKeys, isSagaFeature, type SagaFeature } from '../../world/sagas/feature.ts';
import type { SagaStates } from '../../world/sagas/saga-states.ts';
import type { WorldCode } from '../topology/log-rules.ts';

export interface KeyFacts {
  /** Returns a feature of former code, or `undefined` if that isn't kept. It's absent where the code never changes. */
  readonly former?: (began: NonNullable<StepToDo['began']>) => SagaFeature | undefined;
  /** Sagas that start after this time may have the numbers of lost ones. */
  readonly restoredMs?: number | undefined;
}

/** A payment service would answer a lost saga's key with its old result. So later keys also have the saga's start. */
export function outsideKey(
  { key, began }: StepToDo,
  running: { readonly feature: object | undefined; readonly sagas: SagaStates },
  { restoredMs = Infinity, former }: KeyFacts,
): string {
  // Former code may have sent a shorter key already, and a running saga must keep it.
  const isUnique = hasUniqueKeys(began === null ? running.feature : former?.(began));
  const afterMs = isUnique ? 0 : Math.min(restoredMs, running.sagas.crossedAtMs);
  if (afterMs === Infinity) return key;
  const [feature, saga, ...rest] = key.split('/');
  const startedAtMs = running.sagas.find(Number(saga))?.startedAtMs ?? 0;
  if (startedAtMs <= afterMs) return key;
  return [feature, `${saga}-${startedAtMs.toString(36)}`, ...rest].join('/');
}

/** Looks up the code with which a saga began. */
export function formerSagas(code: Pick<WorldCode, 'studio'>): NonNullable<KeyFacts['former']> {
  return (began) => {
    const feature = code.studio?.former({ ...began, isAsleep: false });
    return feature !== undefined && isSagaFeature(feature) ? feature : undefined;
  };
}
