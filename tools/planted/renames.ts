// Faults planted in how values and hidden state follow a rename.
//
// `all.ts` lists them.
import type { PlantedFault } from './fault.ts';

export const inRenames: readonly PlantedFault[] = [
  {
    name: 'rename-not-taken-back',
    what: 'the previous file finds no values under the name that a column had before',
    changes: [{ file: 'world/tables/matched-names.ts', from: `heirsOf(name, former, deleted);`, to: `[];` }],
  },
  {
    name: 'timers-stay-behind',
    what: 'the progress of a timer stays under the former name of its column',
    changes: [
      {
        file: 'authoring/core/hidden-names.ts',
        from: `const name = moves.get(row.name);`,
        to: `const name = row.name.includes('.') ? row.name : moves.get(row.name);`,
      },
    ],
  },
];
