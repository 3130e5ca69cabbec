// Faults planted in how bans get from the log that decides them to all others.
//
// `all.ts` lists them.
import type { PlantedFault } from './fault.ts';

export const inSanctions: readonly PlantedFault[] = [
  {
    name: 'ban-sent-once',
    what: 'a log that does not answer is not told of a ban again',
    changes: [
      {
        file: 'services/sanctions/sanctions-outbox.ts',
        from: `  failed({ reader }: Delivery): void {\n    reader.isUnderWay = false;`,
        to: `  failed({ reader }: Delivery): void {\n    reader.isUnderWay = true;`,
      },
    ],
  },
  {
    name: 'older-sanction-wins',
    what: 'news of a sanction that comes late takes the place of a later one',
    changes: [
      {
        file: 'system/sanctions.ts',
        from: `each.change > (list.get(sanctionKeyOf(each))?.change ?? 0)`,
        to: `each.change > 0`,
      },
    ],
  },
  {
    name: 'sanctions-of-before',
    what: 'a copy that was given another state goes by the list that it had',
    changes: [
      {
        file: 'world/feature-machine.ts',
        from: `this.#sanctions = this.#parts.all.find(`,
        to: `this.#sanctions ??= this.#parts.all.find(`,
      },
    ],
  },
];
