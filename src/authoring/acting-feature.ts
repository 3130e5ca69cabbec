// A stock feature whose calls work on the tables of another one in its log.
//
// No call can be added to a feature that was released: while a world is upgraded, copies of two releases would decide differently.
// So a younger feature beside it has the new calls. It saves nothing, since all that they change belongs to the other one.
import type { Feature } from '../world/core/feature.ts';
import { describedVersion } from '../world/core/feature-versions.ts';
import type { FeatureState } from './core/feature-state.ts';
import type { SomeFeature } from './core/plan.ts';
import { type StockFeature, stockFeature } from './stock-feature.ts';

const SAVES_NOTHING: number = describedVersion('');

/**
 * `on`: the name of the feature that has the tables. `calls` is made of its parts, perhaps with pushes and events besides, and
 * players get all pushes under the name of `on`.
 */
export function actingFeature<F extends SomeFeature>(name: string, on: string, calls: F): StockFeature<F> {
  const described = stockFeature(on, calls) as unknown as Feature<FeatureState>;
  const hasTables = Object.values(calls.parts).some(({ kind }) => kind === 'table');
  const stateOf: Feature<FeatureState>['create'] = (needed) =>
    hasTables ? (needed.get(on) as FeatureState) : described.create(needed);
  const feature: Feature<FeatureState> = {
    name,
    stockName: name,
    promise: 'linearizable',
    version: SAVES_NOTHING,
    needs: [on],
    commands: described.commands,
    queries: {},
    pushes: described.pushes ?? {},
    pushesUnder: on,
    create: stateOf,
    advance() {},
    undoLog: ({ undoLog }) => undoLog,
    save() {},
    *load(_reader, needed) {
      return stateOf(needed);
    },
  };
  return feature as unknown as StockFeature<F>;
}
