// Builds the setting of a node, for a test or a benchmark that runs only some parts of one.
//
// The shared parts are the shipped ones, but nobody starts them. The topology never changes, and no task runs.
import type { NodeId } from '../../src/base/id.ts';
import type { Clock, Logger } from '../../src/runtime/ports.ts';
import { TimeShares } from '../../src/runtime/time-shares.ts';
import { Troubles } from '../../src/runtime/troubles.ts';
import type { WorldNodeOptions } from '../../src/services/core/node-role.ts';
import { OutcomeChecks } from '../../src/services/core/outcome-checks.ts';
import { MemoryWatch } from '../../src/services/core/memory-watch.ts';
import { PlayerRoom } from '../../src/services/core/player-room.ts';
import { Preparations } from '../../src/services/core/preparations.ts';
import { type LinkedSetting, NodeLinks } from '../../src/services/links/node-links.ts';
import { MomentClock } from '../../src/services/moments/moment-clock.ts';
import { KnownTopology } from '../../src/services/topology/lineage.ts';

/** Returns the moments of a world without a continuous backup. */
export function restingMoments(clock: Clock, logger: Logger = { log() {} }) {
  const moment = new MomentClock({ clock, isTicking: () => false, isChecked: () => true });
  return { moment, logger, isGateway: () => false };
}

/** Adds each shared part that `given` lacks. */
export function nodeSetting(given: WorldNodeOptions & Partial<LinkedSetting>): LinkedSetting {
  const { node: self, topology, ports } = given;
  const { clock, logger, peers, fail } = ports;
  const troubles = given.troubles ?? new Troubles(clock);
  const moments = restingMoments(clock, logger);
  const shared = { self, clock, logger, peers, fail, troubles, holders: (): readonly NodeId[] => [self] };
  return {
    troubles,
    moment: moments.moment,
    links: new NodeLinks({ ...shared, moments, known: new KnownTopology(topology, self), adopt() {}, closed() {} }),
    preparations: new Preparations(shared),
    outcomeChecks: new OutcomeChecks({ ...shared, openDisk: undefined, nameOf: String }),
    playerRoom: new PlayerRoom(shared),
    memory: new MemoryWatch({
      ...shared,
      machine: {},
      node: self,
      topology: () => topology,
      linked: () => [],
      send() {},
    }),
    shares: new TimeShares({ clock, findAccount() {} }),
    topologyLog: { change: async () => ({ kind: 'unavailable' }), watch() {} },
    reconciler: { add() {}, wake() {}, isStopped: false },
    ...given,
  };
}
