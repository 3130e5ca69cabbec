// The latest values of a push as a store, such as the lines of a chat.
import { InvalidInputError } from '../../base/errors.ts';
import type { Pushed } from '../world-calls.ts';
import { SharedValue, type Store } from './store.ts';

export const NONE: readonly never[] = [];
/** By push and length. So a component that is mounted again still has its lines. */
const kept = new WeakMap<object, Map<number, Store<readonly unknown[]>>>();

/** Returns the last `max` values of a push, the oldest first. It collects them only while it has subscribers. */
export function pushStore<Value>(push: Pushed<Value> | undefined, max: number = 100): Store<readonly Value[]> {
  if (!Number.isInteger(max) || max < 1) throw new InvalidInputError(`a store keeps 1 or more pushes, not ${max}`);
  if (push === undefined) return new SharedValue(NONE);
  const all = kept.get(push) ?? new Map<number, Store<readonly unknown[]>>();
  kept.set(push, all);
  const known = all.get(max);
  if (known !== undefined) return known as Store<readonly Value[]>;
  const shared: SharedValue<readonly Value[]> = new SharedValue<readonly Value[]>(NONE, () =>
    push.on((value) => shared.set([...shared.get(), value].slice(-max))),
  );
  all.set(max, shared);
  return shared;
}
