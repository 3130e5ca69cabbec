// Faults planted where an overloaded log refuses commands, and where a gateway holds them back.
//
// `all.ts` lists them.
import type { PlantedFault } from './fault.ts';

export const inOverload: readonly PlantedFault[] = [
  {
    name: 'refused-yet-appended',
    what: 'an overloaded leader refuses a command, and appends it all the same',
    changes: [
      {
        file: 'runtime/admission.ts',
        from: `    answer(overloaded(this.#retryAfterMs));
    return undefined;`,
        to: `    answer(overloaded(this.#retryAfterMs));
    return this.#enter(sender, undefined, [], false);`,
      },
    ],
  },
  {
    name: 'repeat-of-another-session',
    what: "a command is taken for a repeat of another player's waiting command",
    changes: [{ file: 'runtime/admission.ts', from: '${session}.${number}.${level}', to: '${number}.${level}' }],
  },
  {
    name: 'distant-player-starves',
    what: 'an overloaded leader keeps no room for players whom it has long refused',
    changes: [{ file: 'runtime/admission.ts', from: `const RESERVE_MAX = 32;`, to: `const RESERVE_MAX = 0;` }],
  },
];
