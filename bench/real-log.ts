// The state machine of one log, with all features that it has in a new world.
import { withAllFeatures } from '../src/presets/world-topology.ts';
import { surroundingsOf } from '../src/services/topology/surroundings.ts';
import { seedTopology } from '../src/services/topology/topology.ts';
import { worldFeatures } from '../src/presets/registry.ts';
import { onlyThese } from '../src/world/core/feature-versions.ts';
import type { Feature } from '../src/world/core/feature.ts';
import { createVersionedMachine, type VersionedMachine } from '../src/world/group-machine.ts';
import type { StateMachine } from '../src/protocols/state-machine.ts';
import { prove } from './proof.ts';

export function realLog(...words: Parameters<typeof versionedLog>): StateMachine {
  return versionedLog(...words).machine;
}

export function versionedLog(
  name: string,
  own: readonly Feature[] = [],
  auditLog?: Parameters<typeof createVersionedMachine>[3],
): VersionedMachine {
  const topology = withAllFeatures(seedTopology({ world: 'bench' }), own);
  const group = topology.groups.find((each) => each.name === name);
  prove(group !== undefined, `a new world has no group ${name}`);
  const all = worldFeatures(own);
  const features = group.features.flatMap((held) => all.filter((feature) => feature.name === held));
  return createVersionedMachine(onlyThese(features), surroundingsOf(topology, group.number), undefined, auditLog);
}
