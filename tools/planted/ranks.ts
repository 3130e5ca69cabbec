// Faults planted in compound indexes and ranks.
//
// `all.ts` lists them.
import type { PlantedFault } from './fault.ts';

export const inRanks: readonly PlantedFault[] = [
  {
    name: 'index-misses-a-column',
    what: 'a compound index moves a row only if all its columns change',
    changes: [
      {
        file: 'world/tables/table-indexes.ts',
        from: `columns.every((name) => from[name] === to[name]);`,
        to: `columns.some((name) => from[name] === to[name]);`,
      },
    ],
  },
  {
    name: 'ranks-count-old-rows',
    what: 'a rank still counts a row that has left its place in the index',
    changes: [{ file: 'world/tables/ordered-index.ts', from: `this.#counts?.add(place, -1);`, to: `` }],
  },
];
