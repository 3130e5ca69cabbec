// Faults planted in the check of outcomes.
//
// `all.ts` lists them.
import type { PlantedFault } from './fault.ts';

export const inOutcomes: readonly PlantedFault[] = [
  {
    name: 'replay-not-checked',
    what: 'a replay that contradicts the recorded outcomes goes on',
    changes: [{ file: 'runtime/outcomes/checked-log.ts', from: 'throw this.#replayDiffers(entry);', to: ';' }],
  },
  {
    name: 'moves-not-in-checksum',
    what: 'the checksum of an outcome covers the reply, but not the gold that moved',
    changes: [{ file: 'runtime/outcomes/checksum.ts', from: '(sum + moveChecksum(move)) | 0', to: 'sum' }],
  },
  {
    name: 'outvoted-copy-goes-on',
    what: 'a copy whose outcomes contradict a majority goes on',
    changes: [
      { file: 'services/core/outcome-checks.ts', from: 'if (!outvoted.includes(self)) return;', to: 'return;' },
    ],
  },
];
