// Builds a feature without calls or state. Its presence in a log's rules is all that it says.
import type { Feature } from './feature.ts';
import { isIdle } from './idle-promise.ts';

export function markFeature(name: string): Feature {
  return {
    name,
    promise: 'linearizable',
    version: 1,
    needs: [],
    commands: {},
    queries: {},
    create: () => undefined,
    advance() {},
    [isIdle]: () => true,
    save() {},
    *load() {},
  };
}
