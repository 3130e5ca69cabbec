// A region mirrors a player's weapon. The player moves to another shard, where one upgrade is rejected and one is done.
//
// Any leader may die at any step, and any message may be lost, late or doubled. Three invariants must hold.
// 1. The mirror shows a committed state.
// 2. It never goes back.
// 3. It catches up.
import { feature, holdings, reject, t } from '../../../src/authoring/index.ts';
import { mirror } from '../../../src/authoring/mirrors/mirror.ts';
import { world } from '../../../src/authoring/world.ts';
import { worldFeatures } from '../../../src/presets/registry.ts';
import { withAllFeatures } from '../../../src/presets/world-topology.ts';
import { Arrivals } from '../../../src/services/space/arrivals.ts';
import { withOlderShards } from '../../../src/services/topology/shards.ts';
import { shardsOf, surroundingsOf } from '../../../src/services/topology/surroundings.ts';
import { seedTopology } from '../../../src/services/topology/topology.ts';
import { encodeCommand, OF_A_SERVICE } from '../../../src/wire/calls/command.ts';
import { SHARDS } from '../../../src/wire/economy/journeys.ts';
import { GOODS_SENDER } from '../../../src/wire/events/mirrors.ts';
import { encodeWith } from '../../../src/wire/schema.ts';
import { movePlayers, settlePlayer } from '../../../src/wire/economy/shard-calls.ts';
import type { Feature } from '../../../src/world/core/feature.ts';
import { callOf } from '../../../src/world/core/named-calls.ts';
import type { Shards } from '../../../src/world/shards/state.ts';
import { SETUP } from '../../../src/world/core/world-setup.ts';
import type { VirtualProcess } from '../../../src/sim/machine/process.ts';
import { dispatchFor, playersCommand, SteppedGroup } from './group.ts';
import { Harness } from './harness.ts';
import type { InjectedFault, Played, Scenario } from './scenario.ts';

const [PLAYER, AXE] = [1, 1];
const LOOK_MS = 5;
/** The mirror may show these, in this order. It may skip some. */
const COMMITTED: readonly unknown[] = ['missing', 1, 2];

const goods = holdings.with({ kinds: [{ kind: 'axe', slot: 'weapon' }], props: { bonus: t.int(0, 9) } });
const smith = feature('linearizable', { held: goods }).commands({
  arm: ({ held, player }) => void held.equip(player, held.make(player, 'axe', { bonus: 1 })),
  botch: ({ held }) => reject(held.setProps(AXE, { bonus: 9 }) ?? 'botched'),
  upgrade: ({ held }) => void held.setProps(AXE, { bonus: 2 }),
});
const field = feature('regional', { gear: mirror(goods) }).queries({
  bonus: ({ gear }) => gear.equipped(PLAYER).weapon?.props.bonus ?? gear.status(PLAYER),
});

const OWN = world({ smith, field }, { stock: [] });
const ALL = worldFeatures(OWN);
const TOPOLOGY = withOlderShards(withAllFeatures(seedTopology({ world: 'steps' }), OWN), 2);
const [HUB = 0, SECOND = 0] = shardsOf(TOPOLOGY);
const REGION = TOPOLOGY.regions[0]?.number ?? 0;
const SHARDED = [SETUP, 'holdings', 'trade', SHARDS, GOODS_SENDER];
const NAMES: ReadonlyMap<number, readonly string[]> = new Map([
  [HUB, [...SHARDED, '$whereabouts', 'smith']],
  [SECOND, SHARDED],
  [REGION, OWN.filter(({ promise }) => promise === 'regional').map(({ name }) => name)],
]);
const BONUS = callOf<null, unknown>(featureNamed('field'), 'bonus');

export const mirrorScenario: Scenario = {
  name: 'a mirror of a player who moves to another shard',
  invariant: 'MIRROR',
  parties: [...NAMES.keys()].map((log) => surroundingsOf(TOPOLOGY, log).name),
  shipped: [],
  play: (faults) => new Armoury(faults).play(),
};

class Armoury {
  readonly #harness: Harness;
  readonly #groups = new Map<number, SteppedGroup>();
  /** What the mirror has shown, without repeats. */
  readonly #shown: unknown[] = [];
  #isUpgraded = false;

  constructor(faults: readonly InjectedFault[]) {
    this.#harness = new Harness(faults, () => this.#groups.forEach((group) => group.changeCode()));
    for (const [number, names] of NAMES) {
      const leads = (life: VirtualProcess): (() => void) => this.#lead(life, number);
      const options = { here: surroundingsOf(TOPOLOGY, number), features: names.map(featureNamed), leads };
      this.#groups.set(number, new SteppedGroup(this.#harness, options));
    }
    const settle = encodeWith(settlePlayer.args, { player: PLAYER, among: [SECOND] });
    this.#log(HUB).found(encodeCommand({ ...OF_A_SERVICE, call: 'shards.settle', args: settle }));
    this.#log(HUB).found(commandOf(1, 'holdings', 'open'));
    this.#log(HUB).found(commandOf(2, 'smith', 'arm'));
    this.#harness.join('player', (life) => this.#moveAndUpgrade(life), true);
  }

  play(): Played {
    const state = (): string => `the mirror has shown ${this.#shown.join(', ')}`;
    return this.#harness.play({
      isOver: () => this.#isUpgraded && this.#shown.includes(COMMITTED.at(-1)),
      state,
      wrong: () => {
        const places = this.#shown.map((each) => COMMITTED.indexOf(each));
        if (places.includes(-1)) return `${state()}, and one of these was never committed`;
        return places.some((place, at) => place < (places[at - 1] ?? 0)) ? `${state()}, so it went back` : undefined;
      },
    });
  }

  #log(number: number): SteppedGroup {
    return this.#groups.get(number) as SteppedGroup;
  }

  #stateOf<State>(log: number, name: string): State {
    return this.#log(log).parts.find((part) => part.feature.name === name)?.state as State;
  }

  #lead(life: VirtualProcess, number: number): () => void {
    const group = this.#log(number);
    const changed = dispatchFor(life, { groups: this.#groups, number });
    if (number !== REGION) return changed;
    new Arrivals({
      clock: life.clock,
      propose: (command, answer) => group.propose(command, answer),
      parts: () => group.parts,
      standing: () => ({ players: [PLAYER], has: (player) => player === PLAYER, isComplete: true }),
    }).start();
    return () => {
      changed();
      const shown = group.see(PLAYER, BONUS.name, BONUS.shape, null);
      if (shown !== this.#shown.at(-1)) this.#shown.push(shown);
    };
  }

  /** The player moves while their first rows are under way, so the rows of two shards race. */
  #moveAndUpgrade(life: VirtualProcess): void {
    const once = (isSo: () => boolean, then: () => void): void => {
      if (isSo()) then();
      else life.clock.wakeAt(life.clock.monotonicMs() + LOOK_MS, () => once(isSo, then));
    };
    const ask = (command: Uint8Array, then: () => void): void =>
      this.#log(HUB).askUntil(life, command, () => {
        then();
        return true;
      });
    const isWatched = () => this.#stateOf<{ watches: { size: number } }>(SECOND, GOODS_SENDER).watches.size > 0;
    const hasMoved = () => this.#stateOf<Shards>(HUB, SHARDS).isResident(PLAYER);
    const args = encodeWith(movePlayers.args, { from: PLAYER, upTo: PLAYER, to: HUB });
    const upgrade = () => ask(commandOf(4, 'smith', 'upgrade'), () => void (this.#isUpgraded = true));
    once(isWatched, () => ask(encodeCommand({ ...OF_A_SERVICE, call: 'shards.move', args }), () => {}));
    once(hasMoved, () => ask(commandOf(3, 'smith', 'botch'), upgrade));
  }
}

function commandOf(number: number, of: string, call: string): Uint8Array {
  const { name, shape } = callOf<null, unknown>(featureNamed(of), call);
  return playersCommand(PLAYER, number, name, encodeWith(shape.args, null));
}

function featureNamed(name: string): Feature {
  return ALL.find((each) => each.name === name) as Feature;
}
