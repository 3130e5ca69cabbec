// Logs that decide as release 0.2.0 does, until a test appends the entry that revises them.
import { onlyThese } from '../../src/world/core/feature-versions.ts';
import { type createGroupMachine, createVersionedMachine } from '../../src/world/group-machine.ts';

const ECONOMY = { number: 2, name: 'economy', otherRegions: [], homeOf: () => undefined };

export const unrevisedMachine: typeof createGroupMachine = (features, here = ECONOMY) =>
  createVersionedMachine({ ...onlyThese(features), foundingRevision: 0 }, here).machine;
