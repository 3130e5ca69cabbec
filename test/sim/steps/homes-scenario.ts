// Plays visits and loans between shards. The injected faults only pick the schedule, which has its own restarts.
import { playSchedule } from '../../support/homes-schedules.ts';
import type { Scenario } from './scenario.ts';

const STEPS = 20;

export const homesScenario: Scenario = {
  name: 'rules that need players of several homes',
  invariant: 'LIN',
  parties: [],
  shipped: [],
  play(faults) {
    const played = { steps: STEPS, hasDied: () => false };
    try {
      playSchedule(JSON.stringify(faults));
      return { ...played, wrong: undefined };
    } catch (cause) {
      return { ...played, wrong: (cause as Error).message.split('\n')[0] };
    }
  },
};
