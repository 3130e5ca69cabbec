// Faults planted in how features work together: shared tables, several takers of an event, `joined` and `left`.
//
// `all.ts` lists them.
import type { PlantedFault } from './fault.ts';

export const inRealm: readonly PlantedFault[] = [
  {
    name: 'rejected-call-keeps-rows',
    what: "a rejected call keeps what it wrote into another feature's table",
    changes: [
      {
        file: 'authoring/core/entry.ts',
        from: `  if (decision.kind === 'rejected') takeBack();`,
        to: `  if (options.isStock && decision.kind === 'rejected') takeBack();`,
      },
    ],
  },
  {
    name: 'second-taker-left-out',
    what: 'only the first feature of a log gets an event that several take',
    changes: [
      {
        file: 'world/core/events.ts',
        from: `for (const bound of all) {`,
        to: `for (const bound of all.slice(0, 1)) {`,
      },
    ],
  },
  {
    name: 'joined-after-a-blink',
    what: 'a player who was missing for a moment joins again without having left',
    changes: [{ file: 'world/visits/region-visits.ts', from: `!isAmong(known?.told ?? [], feature)`, to: `true` }],
  },
];
