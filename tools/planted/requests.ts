// Faults of requests between a region and the economy.
import type { PlantedFault } from './fault.ts';

export const inRequests: readonly PlantedFault[] = [
  {
    name: 'request-sent-again',
    what: 'a region forgets that a command has asked, so a repeat of the command asks again',
    changes: [
      {
        file: 'authoring/requests/replies-feature.ts',
        from: `  const { player, here, emit } = context;`,
        to: `  const { player, here, emit } = context;\n  nestedContextOf(context).undo();`,
      },
    ],
  },
  {
    name: 'reply-forgotten',
    what: 'a new primary has lost the open requests, and ignores their replies',
    changes: [
      {
        file: 'authoring/requests/replies-feature.ts',
        from: `tables = [open, doubtful] as readonly unknown[]`,
        to: `tables = [doubtful] as readonly unknown[]`,
      },
    ],
  },
  {
    name: 'request-called-directly',
    what: 'a log lets a player call a request, past the rule of the region',
    changes: [{ file: 'world/core/command-rights.ts', from: ` && !call.isRequest;`, to: `;` }],
  },
];
