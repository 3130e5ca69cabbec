// Faults of the claims by which gateways keep a player in one region.
import type { PlantedFault } from './fault.ts';

export const inClaims: readonly PlantedFault[] = [
  {
    name: 'claim-not-repeated',
    what: "a gateway doesn't repeat a lost claim, so the player stands in two regions",
    changes: [{ file: 'services/space/claims.ts', from: `      this.#repeat();`, to: `` }],
  },
  {
    name: 'earlier-connection-wins',
    what: "a late claim of a player's earlier connection closes the later one",
    changes: [{ file: 'services/space/claims.ts', from: `stay.epoch > own ||`, to: `stay.epoch !== own ||` }],
  },
];
