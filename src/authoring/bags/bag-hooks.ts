// Answers the engine's questions about the bags of one feature: for publishes, exports and warnings.
//
// `logged-feature.ts` gives these hooks to each feature with a bag column. A region answers from its copies.
import { type Bag, bagNumber } from '../../wire/economy/bags.ts';
import type { Feature } from '../../world/core/feature.ts';
import type { ItemLedger } from '../../world/ledger/item-ledger.ts';
import type { FeatureState } from '../core/feature-state.ts';
import { readItems } from '../goods/item-holdings.ts';
import type { FeaturePlan } from '../core/plan.ts';
import { isEmpty, type WithOrders } from '../region-goods/orders-state.ts';
import { BAG_COUNT } from '../goods/row-bags.ts';
import { strandingRisks } from './stranding-risks.ts';
import type { WithLedger } from '../goods/held-record.ts';

type State = FeatureState & WithLedger & WithOrders;

export function isFilled({ ledger, orders }: State, bag: Bag): boolean {
  const copy = orders?.copies.get(bagNumber(bag));
  return ledger?.isFilled(bagNumber(bag)) ?? (copy !== undefined && !isEmpty(copy));
}

export function bagHooks(feature: string, plan: FeaturePlan): NonNullable<Feature<State>['bags']> {
  return {
    warnings: strandingRisks(feature, plan).map((risk) => `${risk}.`),
    lastCount: ({ hidden }) => hidden?.reached.get(BAG_COUNT)?.count ?? 0,
    isEmpty: ({ ledger }, bag) => ledger?.isFilled(bagNumber(bag)) === false,
    isFilled,
    goodsOf: ({ ledger, orders }, bag) =>
      ledger === undefined
        ? (JSON.parse(orders?.copies.get(bagNumber(bag))?.json || '{}') as object)
        : readItems(ledger as ItemLedger).of(bag),
    countFrom({ hidden, undoLog }, count) {
      hidden?.reached.put({ name: BAG_COUNT, count, key: 'null' });
      undoLog.commit();
    },
  };
}
