// Two players take the same axe from a chest, and then pay for upgrades, of which the last is refused.
//
// Any leader may die at any step, any message may be lost, late or doubled, and the code may change. In the end, one
// player has the axe, the chest's copy is empty, and exactly the upgrades that happened are paid.
import { worldFeatures } from '../../../src/presets/registry.ts';
import { withAllFeatures } from '../../../src/presets/world-topology.ts';
import { surroundingsOf } from '../../../src/services/topology/surroundings.ts';
import { seedTopology } from '../../../src/services/topology/topology.ts';
import type { VirtualProcess } from '../../../src/sim/machine/process.ts';
import { decodeReply } from '../../../src/wire/calls/command.ts';
import { idIn } from '../../../src/wire/economy/journeys.ts';
import { awaitsReply } from '../../../src/wire/events/requests.ts';
import { encodeWith } from '../../../src/wire/schema.ts';
import { waitsForRows } from '../../../src/wire/calls/under-way.ts';
import type { Feature } from '../../../src/world/core/feature.ts';
import { callOf } from '../../../src/world/core/named-calls.ts';
import { SETUP } from '../../../src/world/core/world-setup.ts';
import { campWorldOf } from '../../support/camp-world.ts';
import { dispatchFor, playersCommand, SteppedGroup } from './group.ts';
import { Harness } from './harness.ts';
import type { InjectedFault, Played, Scenario } from './scenario.ts';

const OWN = campWorldOf(0);
const ALL = worldFeatures(OWN);
const TOPOLOGY = withAllFeatures(seedTopology({ world: 'steps' }), OWN);
const [ECONOMY, REGION] = [2, 101];
const NAMES = new Map([
  [ECONOMY, [SETUP, 'holdings', '$contents', '$goods']],
  [REGION, ['$orders', 'camp']],
]);
const ARGS = {
  id: idIn(surroundingsOf(TOPOLOGY, REGION), 1),
  item: 1,
  isCursed: false,
  axes: 1,
  place: { lat: 0, lon: -1e9 },
};
const CALLS = new Map([
  [1, ['take', 'upgrade']],
  [2, ['take', 'upgrade', 'upgrade']],
]);
const EXPECTED = JSON.stringify({
  answers: ['done', 'done', 'done', 'not-yours', 'too-high'],
  gold: 18,
  axes: 1,
  inChest: 0,
});

interface Held {
  readonly gold: number;
  readonly items: readonly unknown[];
}

export const chestScenario: Scenario = {
  name: 'two players at one chest',
  invariant: 'REQUEST',
  parties: [...NAMES.keys()].map((log) => surroundingsOf(TOPOLOGY, log).name),
  shipped: [],
  play: (faults) => new Camp(faults).play(),
};

class Camp {
  readonly #harness: Harness;
  readonly #groups = new Map<number, SteppedGroup>();
  readonly #answers: string[] = [];

  constructor(faults: readonly InjectedFault[]) {
    this.#harness = new Harness(faults, () => this.#groups.forEach((group) => group.changeCode()));
    for (const [number, names] of NAMES) {
      const leads = (life: VirtualProcess) => dispatchFor(life, { groups: this.#groups, number });
      const options = { here: surroundingsOf(TOPOLOGY, number), features: names.map(featureNamed), leads };
      this.#groups.set(number, new SteppedGroup(this.#harness, options));
    }
    this.#log(REGION).found(commandOf(1, 1, 'camp', 'spawn'));
    for (const player of CALLS.keys()) {
      this.#log(ECONOMY).found(commandOf(player, 1, 'holdings', 'open'));
      this.#harness.join(`player ${player}`, (life) => this.#call(life, player, 0), true);
    }
  }

  play(): Played {
    return this.#harness.play({
      isOver: () => this.#answers.length === [...CALLS.values()].flat().length,
      state: () => this.#state,
      wrong: () => (this.#state === EXPECTED ? undefined : `it ends with ${this.#state}`),
    });
  }

  get #state(): string {
    const mine = callOf<null, Held>(featureNamed('holdings'), 'mine');
    const look = callOf<object, { readonly held: Held }>(featureNamed('camp'), 'look');
    const held = [...CALLS.keys()].flatMap(
      (player) => this.#log(ECONOMY).see(player, mine.name, mine.shape, null) ?? [],
    );
    return JSON.stringify({
      answers: this.#answers.toSorted(),
      gold: held.reduce((sum, { gold }) => sum + gold, 0),
      axes: held.flatMap(({ items }) => items).length,
      inChest: this.#log(REGION).see(1, look.name, look.shape, ARGS)?.held.items.length,
    });
  }

  #log(number: number): SteppedGroup {
    return this.#groups.get(number) as SteppedGroup;
  }

  #call(life: VirtualProcess, player: number, place: number): void {
    const call = CALLS.get(player)?.[place];
    if (call === undefined) return;
    this.#log(REGION).askUntil(life, commandOf(player, place + 2, 'camp', call), (bytes) => {
      if (awaitsReply(bytes) || waitsForRows(bytes)) return false;
      const reply = decodeReply(bytes);
      this.#answers.push(reply.kind === 'done' ? 'done' : reply.reason);
      this.#call(life, player, place + 1);
      return true;
    });
  }
}

function featureNamed(name: string): Feature {
  return ALL.find((each) => each.name === name) as Feature;
}

function commandOf(player: number, number: number, feature: string, call: string): Uint8Array {
  const { name, shape } = callOf<unknown, unknown>(featureNamed(feature), call);
  return playersCommand(player, number, name, encodeWith(shape.args, feature === 'camp' ? ARGS : null));
}
