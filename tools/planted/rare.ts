// Faults planted in crafting across logs: rare items that are claimed by events, and delivered by them.
//
// `all.ts` lists them.
import type { PlantedFault } from './fault.ts';

export const inRareItems: readonly PlantedFault[] = [
  {
    name: 'claim-not-booked',
    what: 'the economy grants an item to a workshop and leaves it to its owner',
    changes: [
      {
        file: 'system/holdings.ts',
        from: `      if (reason === '') ledger.consume(item, nameOfJob(request, context));`,
        to: `      if (reason === '' && job < 0) ledger.consume(item, nameOfJob(request, context));`,
      },
    ],
  },
  {
    name: 'product-made-twice',
    what: 'a job whose product is in the holdings can be delivered once more',
    changes: [
      {
        file: 'demo/crafting.ts',
        from: `  if (reason === '') return { ...job`,
        to: `  if (reason === '' && item % 2 === 0) return { ...job`,
      },
    ],
  },
];
