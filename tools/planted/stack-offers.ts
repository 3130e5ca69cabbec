// Faults of offers that carry stacks.
import type { PlantedFault } from './fault.ts';

export const inStackOffers: readonly PlantedFault[] = [
  {
    name: 'unseen-stacks-paid',
    what: "a client pays the stacks of an offer although it doesn't repeat them",
    changes: [
      {
        file: 'system/catalogue-trade.ts',
        from: `if (!areSame(args.stacks, want.stacks))`,
        to: `if (args.stacks.length > 0 && !areSame(args.stacks, want.stacks))`,
      },
    ],
  },
  {
    name: 'offered-stacks-stay-locked',
    what: 'an accepted offer leaves the stacks that it gives locked',
    changes: [
      {
        file: 'system/trade.ts',
        from: `terms.stacks?.pass(offer.from, offer.to, offer.give.stacks);`,
        to: `terms.stacks?.pass(offer.from, offer.to, []);`,
      },
    ],
  },
];
