// Faults of the change of a placement group's witnesses.
import type { PlantedFault } from './fault.ts';

export const inWitnesses: readonly PlantedFault[] = [
  {
    name: 'witness-ignores-voters',
    what: "a witness acknowledges without a mandate although its group's voters change, so an old lease never ends",
    changes: [
      { file: 'services/placement/mandate.ts', from: `[this.#o.voters(), this.#wanted]`, to: `[this.#wanted]` },
    ],
  },
  {
    name: 'panel-dismissed-early',
    what: 'new witnesses wait only one lease for the former ones, whose mandates last longer',
    changes: [{ file: 'services/placement/mandate.ts', from: `(MANDATE_MS + LEASE_MS)`, to: `LEASE_MS` }],
  },
];
