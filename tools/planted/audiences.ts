// These faults let a player learn of rows or players that are hidden from them.
//
// `test/world/space/audiences.test.ts` must find each one.
import type { PlantedFault } from './fault.ts';

export const inAudiences: readonly PlantedFault[] = [
  {
    name: 'ghost-without-audience',
    what: 'a hidden player is shown to everybody beyond an edge',
    changes: [{ file: 'world/space/interest.ts', from: 'packing.hidden.push(avatar);', to: '' }],
  },
  {
    name: 'hidden-thing-is-counted',
    what: 'a hidden thing leaves a gap in the numbers of the others',
    changes: [
      { file: 'world/space/scenes.ts', from: '--this.#hiddenNumber', to: '(this.#hiddenNumber = -++this.#number)' },
    ],
  },
];
