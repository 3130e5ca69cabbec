// A player looks at a door while its region gets a new primary, which opens the door.
//
// The deposed primary never hears of that, and its clock is ahead, so its versions of the door are the higher ones. Any
// message may be lost, late or doubled. The player must get to see the open door, and never the shut one after it.
import { type NodeId, nodeId, playerId } from '../../../src/base/id.ts';
import { ThingsInSight } from '../../../src/client/things.ts';
import { BatchedSender } from '../../../src/services/calls/batched-sender.ts';
import { Spaces } from '../../../src/services/space/spaces.ts';
import { seedTopology } from '../../../src/services/topology/topology.ts';
import type { VirtualProcess } from '../../../src/sim/machine/process.ts';
import { decodeThings } from '../../../src/wire/space/things.ts';
import { SHOWN_PUSH } from '../../../src/world/hooks/shown-rows.ts';
import { Harness } from './harness.ts';
import { nameOf, peersIn } from './peer-steps.ts';
import type { InjectedFault, Played, Scenario } from './scenario.ts';

const PLAYER = playerId(1);
/** The successor is also the player's gateway. */
const [DEPOSED, SUCCESSOR] = [nodeId(6), nodeId(7)];
const REGIONS = seedTopology({ world: 'steps' })
  .regions.slice(0, 1)
  .map((plan) => ({ ...plan, tickMs: 1_000, copies: [DEPOSED, SUCCESSOR] }));
const REGION = REGIONS[0]?.number ?? 0;
const PLACE = { lat: 0, lon: (REGIONS[0]?.westLon ?? 0) + 10_000_000 };
const AHEAD_MS = 5_000;
const PROMOTED_MS = 500;

export const deposedScenario: Scenario = {
  name: 'things that a deposed primary shows',
  invariant: 'LEG',
  parties: [nameOf(DEPOSED)],
  shipped: [],
  play: (faults) => new DeposedPrimary(faults).play(),
};

class DeposedPrimary {
  readonly #harness: Harness;
  readonly #nodes = new Map<NodeId, Spaces>();
  /** The states of the door that the player's current connection was shown. */
  #shown: unknown[] = [];

  constructor(faults: readonly InjectedFault[]) {
    this.#harness = new Harness(faults);
    for (const self of [DEPOSED, SUCCESSOR]) this.#harness.join(nameOf(self), (life) => this.#start(life, self));
  }

  play(): Played {
    const state = (): string => `the player saw the door ${this.#shown.join(', then ')}`;
    const wrong = (): string | undefined =>
      this.#shown.lastIndexOf('shut') > this.#shown.indexOf('open') ? state() : undefined;
    return this.#harness.play({ isOver: () => this.#shown.includes('open'), state, wrong });
  }

  #start(life: VirtualProcess, self: NodeId): void {
    const clock = { ...life.clock, wallMs: () => life.clock.wallMs() + (self === DEPOSED ? AHEAD_MS : 0) };
    const peers = peersIn(this.#harness, (to, message) => {
      if (message.kind === 'space') this.#nodes.get(to)?.received(self, message.region, message.body);
    });
    const sender = new BatchedSender(clock, peers);
    const spaces = new Spaces({ self, clock, logger: { log() {} }, sender, regions: REGIONS, isLand: () => true });
    this.#nodes.set(self, spaces);
    spaces.start();
    if (self === DEPOSED) return showDoor(spaces, 'shut');
    this.#connect(spaces);
    clock.wakeAt(clock.monotonicMs() + PROMOTED_MS, () => {
      spaces.appointed(REGION, SUCCESSOR);
      showDoor(spaces, 'open');
    });
  }

  #connect({ presences, sights }: Spaces): void {
    const inSight = new ThingsInSight();
    this.#shown = [];
    sights.watch(PLAYER, {
      offer: (frame) => {
        for (const { kind, thing } of inSight.saw(decodeThings(frame, 0)))
          if (kind !== 'went') this.#shown.push(thing.row['state']);
        return true;
      },
    });
    presences.enter(PLAYER, {
      place: PLACE,
      viewer: { offer: () => true, crossed() {}, superseded() {} },
      settle() {},
    });
  }
}

function showDoor(spaces: Spaces, state: 'shut' | 'open'): void {
  const rows = [{ of: 'keep.doors', key: 1, place: PLACE, row: { state } }];
  spaces.ofLog(REGION, [{ player: playerId(0), push: SHOWN_PUSH, value: { isAll: true, rows } }]);
}
