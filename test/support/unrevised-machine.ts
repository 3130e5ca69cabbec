// The state machine of a log that a release before 0.3.0 has founded.
import type { StateMachine } from '../../src/protocols/state-machine.ts';
import { onlyThese } from '../../src/world/core/feature-versions.ts';
import type { Feature, Surroundings } from '../../src/world/core/feature.ts';
import { createVersionedMachine } from '../../src/world/group-machine.ts';

export const ALONE: Surroundings = { number: 0, name: 'old', otherRegions: [], homeOf: () => undefined };

export function unrevisedMachine(features: readonly Feature[], here: Surroundings = ALONE): StateMachine {
  return createVersionedMachine({ ...onlyThese(features), foundingRevision: 0 }, here).machine;
}
