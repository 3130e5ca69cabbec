// Two players swap flasks for gems by an offer, in a world with a catalogue.
//
// An old client, which shows no stacks, accepts first and must be refused. The leader may die at any step. In the end
// the stacks have changed hands once, and nothing is locked.
import { feature, holdings } from '../../../src/authoring/index.ts';
import { world } from '../../../src/authoring/world.ts';
import { worldFeatures } from '../../../src/presets/registry.ts';
import { decodeReply, type Reply } from '../../../src/wire/calls/command.ts';
import { itemShapes, NO_STACKS } from '../../../src/wire/economy/goods.ts';
import { decodeWith } from '../../../src/wire/schema.ts';
import { makeOffer } from '../../../src/system/trade.ts';
import { SETUP } from '../../../src/world/core/world-setup.ts';
import type { VirtualProcess } from '../../../src/sim/machine/process.ts';
import { commandsOf, SteppedGroup } from './group.ts';
import { Harness } from './harness.ts';
import type { InjectedFault, Played, Scenario } from './scenario.ts';

const [ANN, BOB] = [1, 2] as const;
const FLASKS = [{ kind: 'flask', count: 5 }];
const GEMS = [{ kind: 'gems', count: 30 }];
const HERE = { number: 1, name: 'economy', otherRegions: [], homeOf: () => undefined };

const goods = holdings.with({ kinds: [{ kind: 'flask', stack: 10 }], currencies: ['gems'] });
const chest = feature('linearizable', { goods }).commands({
  open: ({ goods: held, player }) => void held.give(player, player === ANN ? 'flask' : 'gems', { count: 50 }),
});
const FEATURES = worldFeatures(world({ chest }, { stock: [] })).filter(({ name }) =>
  [SETUP, 'holdings', 'trade', 'chest'].includes(name),
);
const commandOf = commandsOf(FEATURES);

export const stackOfferScenario: Scenario = {
  name: 'an offer of stacks',
  invariant: 'GOLD',
  parties: [HERE.name],
  shipped: [],
  play: (faults) => new Swap(faults).play(),
};

class Swap {
  readonly #harness: Harness;
  readonly #group: SteppedGroup;
  readonly #answers: Reply[] = [];

  constructor(faults: readonly InjectedFault[]) {
    this.#harness = new Harness(faults, () => this.#group.changeCode());
    this.#group = new SteppedGroup(this.#harness, { here: HERE, features: FEATURES });
    for (const player of [ANN, BOB]) {
      this.#group.found(commandOf(player, 1, 'holdings.open', null));
      this.#group.found(commandOf(player, 2, 'chest.open', null));
    }
    this.#harness.join('players', (life) => this.#askNext(life), true);
  }

  play(): Played {
    return this.#harness.play({
      isOver: () => this.#answers.length === 3,
      state: () => `${this.#answers.length} answers`,
      wrong: () => this.#wrong(),
    });
  }

  #askNext(life: VirtualProcess): void {
    const place = this.#answers.length;
    if (place === 3) return;
    this.#group.askUntil(life, this.#commandAt(place), (bytes) => {
      if (this.#answers.length !== place) return true;
      this.#answers.push(decodeReply(bytes));
      this.#askNext(life);
      return true;
    });
  }

  #commandAt(place: number): Uint8Array {
    const [made] = this.#answers;
    if (made?.kind !== 'done') {
      const [give, want] = [FLASKS, GEMS].map((stacks) => ({ gold: 0, items: [], stacks }));
      return commandOf(ANN, 3 + place, 'trade.offer', { to: BOB, give, want });
    }
    const { offer } = decodeWith(makeOffer.value, made.value);
    return commandOf(BOB, 3 + place, 'trade.accept', { offer, stacks: place === 1 ? NO_STACKS : GEMS });
  }

  #wrong(): string | undefined {
    if (this.#answers[1]?.kind === 'done') return 'a client has paid stacks that it never showed';
    const held = [ANN, BOB].flatMap((player) => {
      const { stacks = [] } = this.#group.see(player, 'holdings.mine', itemShapes().mine, null) ?? {};
      return stacks
        .map(({ kind, count, locked }) => `${player}: ${count + locked} ${kind}, ${locked} locked`)
        .toSorted();
    });
    const wanted = ['1: 30 gems', '1: 45 flask', '2: 20 gems', '2: 5 flask'].map((each) => `${each}, 0 locked`);
    return held.join() === wanted.join() ? undefined : `the players hold ${held.join('; ')}`;
  }
}
