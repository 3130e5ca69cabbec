// Planted faults in the orders and costs of regions.
import type { PlantedFault } from './fault.ts';

export const inOrders: readonly PlantedFault[] = [
  {
    name: 'refused-rule-paid',
    what: 'a region still sends the payment for a rule that has rejected',
    changes: [{ file: 'authoring/region-goods/costs.ts', from: `isPaid: false }`, to: `isPaid: true }` }],
  },
  {
    name: 'bag-copy-stale',
    what: 'a region keeps the first copy of a bag, so a chest shows an item that a player has taken',
    changes: [
      { file: 'authoring/region-goods/orders-state.ts', from: `version < copy.version`, to: `copy.version > 0` },
    ],
  },
];
