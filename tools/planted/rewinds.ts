// Faults planted in what keeps players apart after a restore or a loss.
//
// `all.ts` lists them.
import type { PlantedFault } from './fault.ts';

const NUMBERS = 'system/account-numbers.ts';

export const inRewinds: readonly PlantedFault[] = [
  {
    name: 'jump-by-margin',
    what: 'a second restore of one backup gives out the numbers of the first',
    changes: [{ file: NUMBERS, from: 'Math.max(byTime, numberAfterLast', to: 'Math.max(0, numberAfterLast' }],
  },
  {
    name: 'sessions-not-jumped',
    what: 'a restored log gives out the numbers of lost sessions again',
    changes: [{ file: NUMBERS, from: 'order + latestJump(state).sessionOffset', to: 'order' }],
  },
  {
    name: 'player-before-jump',
    what: 'a gateway makes a player though the log has not answered its jump',
    changes: [
      {
        file: 'services/log-ins/rewind-guard.ts',
        from: `mayGoOn = jumped === 'done'`,
        to: `mayGoOn = jumped !== 'old-rules'`,
      },
    ],
  },
  {
    name: 'token-of-first-restore',
    what: 'a token of the first restore of a backup works after the second',
    changes: [{ file: 'services/topology/rewind.ts', from: "rewind?.cause === 'backup' ? rewind.atMs : 0", to: '0' }],
  },
];
