// Tiles, creatures and players move between a region's log and two zones, while commands and events chase them.
//
// A move goes wrong only if several faults meet. So each run draws many faults from a seed, and the injected fault only
// names that seed. `test/world/zones/seeds.test.ts` plays any range of seeds.
import type { InjectedFault, Scenario } from './scenario.ts';
import { playZones } from './zones/zone-play.ts';

/** With five faults for each step, a whole walk plays the seeds from 0 to 60. */
const STEPS = 12;
const KINDS: readonly InjectedFault['kind'][] = ['lost', 'late', 'doubled', 'late-again', 'new-code'];

export const zoneScenario: Scenario = {
  name: 'moves between zones',
  invariant: 'ZONE',
  parties: [],
  shipped: [],
  play(faults) {
    const seed = faults.reduce(
      (sum, { step, kind }) => (sum * STEPS + step - 1) * KINDS.length + KINDS.indexOf(kind) + 1,
      0,
    );
    const wrong = playZones(seed);
    return { steps: STEPS, hasDied: () => false, wrong: wrong && `seed ${seed}: ${wrong}` };
  },
};
