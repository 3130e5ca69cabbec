// A zone opens the tile in which a player stands, and the region's own log hands the player over.
//
// Either primary may die at any step, and any message may be lost, late or doubled. Two invariants must hold.
// 1. The player ends up in the zone, and nowhere else.
// 2. The player's client gets no correction, and keeps its connection.
import { type NodeId, nodeId, playerId } from '../../../src/base/id.ts';
import { tileAt, TileOwners } from '../../../src/base/zone-tiles.ts';
import { BatchedSender } from '../../../src/services/calls/batched-sender.ts';
import { Spaces } from '../../../src/services/space/spaces.ts';
import type { RegionPlan } from '../../../src/services/topology/topology.ts';
import { decodeServerMotion } from '../../../src/wire/space/motion.ts';
import { ownersNotice } from '../../../src/world/zones/owner-notices.ts';
import type { VirtualProcess } from '../../../src/sim/machine/process.ts';
import { Harness } from './harness.ts';
import { nameOf, peersIn } from './peer-steps.ts';
import type { InjectedFault, Played, Scenario } from './scenario.ts';

const PLAYER = playerId(1);
const PLACE = { lat: 500_000, lon: 500_000 };
/** Each primary has the number of its log. */
const [REGION, ZONE, GATEWAY] = [nodeId(1), nodeId(2), nodeId(3)];
/** Slow ticks keep a run cheap. */
const EARTH = { name: 'earth', westLon: 0, eastLon: 0, features: [], tickMs: 1_000 };
const LOGS: readonly RegionPlan[] = [
  { ...EARTH, number: REGION, copies: [REGION] },
  { ...EARTH, number: ZONE, copies: [ZONE], zoneOf: REGION },
];
const OWNER = { ...tileAt(PLACE, 18), log: ZONE, generation: 1 };
const OPENS_MS = 50;

export const handOverScenario: Scenario = {
  name: 'a player goes over with their tile',
  invariant: 'PLACE',
  parties: [REGION, ZONE].map(nameOf),
  shipped: [],
  play: (faults) => new HandOver(faults).play(),
};

class HandOver {
  readonly #harness: Harness;
  readonly #nodes = new Map<NodeId, Spaces>();
  #noticed: string | undefined;

  constructor(faults: readonly InjectedFault[]) {
    this.#harness = new Harness(faults);
    for (const self of [REGION, ZONE, GATEWAY]) this.#harness.join(nameOf(self), (life) => this.#start(life, self));
  }

  play(): Played {
    const logs = (): string =>
      [REGION, ZONE].filter((log) => this.#nodes.get(log)?.residentsOf(log)?.has(PLAYER) === true).join(' and ');
    return this.#harness.play({
      isOver: () => logs() === `${ZONE}`,
      state: () => `the player stands in log ${logs()}`,
      wrong: () => this.#noticed,
    });
  }

  #start({ clock }: VirtualProcess, self: NodeId): void {
    // A primary that restarts has forgotten the announcement, and finds the tile in the map.
    const tiles = self === REGION && this.#nodes.has(self) ? [{ ...OWNER, region: REGION }] : [];
    const peers = peersIn(this.#harness, (to, message) => {
      if (message.kind === 'space') this.#nodes.get(to)?.received(self, message.region, message.body);
    });
    const sender = new BatchedSender(clock, peers);
    const spaces = new Spaces({ self, clock, logger: { log() {} }, sender, regions: LOGS, tiles, isLand: () => true });
    this.#nodes.set(self, spaces);
    spaces.start();
    if (self === ZONE) {
      const opened = ownersNotice(new TileOwners(REGION, [OWNER]));
      clock.wakeAt(clock.monotonicMs() + OPENS_MS, () => void spaces.ofLog(ZONE, [opened]));
    }
    if (self !== GATEWAY) return;
    const offer = (frame: Uint8Array): boolean => {
      if (decodeServerMotion(frame).kind === 'correction') this.#noticed = 'the player was corrected';
      return true;
    };
    const superseded = (): void => void (this.#noticed = 'the connection was closed');
    spaces.presences.enter(PLAYER, { place: PLACE, viewer: { offer, crossed() {}, superseded }, settle() {} });
  }
}
