// A player equips, offers and spends goods from an exploit, and staff undo it, in a world with a catalogue.
//
// The leader may die at any step. The ledger's invariants must hold after each answer. Undo must take and refund its
// stacks once, although some are locked at first. The remaining goods then pass through a row's bag.
import { feature, holdings, reject, t, table } from '../../../src/authoring/index.ts';
import { takes } from '../../../src/authoring/builder/takes.ts';
import { world } from '../../../src/authoring/world.ts';
import { worldFeatures } from '../../../src/presets/registry.ts';
import { itemShapes, type ItemsView } from '../../../src/wire/economy/goods.ts';
import { SETUP } from '../../../src/world/core/world-setup.ts';
import type { VirtualProcess } from '../../../src/sim/machine/process.ts';
import { commandsOf, SteppedGroup } from './group.ts';
import { Harness } from './harness.ts';
import type { InjectedFault, Played, Scenario } from './scenario.ts';

const [STAFF, ANN, BOB] = [0, 1, 2] as const;
const HERE = { number: 1, name: 'economy', otherRegions: [], homeOf: () => undefined };
const SHAPES = itemShapes();
/** Ann gets three swords with this bonus, and her only upgrade is of a locked one. */
const BONUS = 2;

const goods = holdings.with({
  kinds: [
    { kind: 'sword', slot: 'weapon' },
    { kind: 'flask', stack: 10 },
  ],
  props: { bonus: t.int(0, 9) },
  currencies: ['gems'],
});
const unless = <Reason extends string>(refused: Reason | undefined) => refused && reject(refused);
const forge = feature('linearizable', { goods, safes: table({ player: t.player.key, bag: goods.bag(4) }) }).commands({
  stow: ({ goods: held, safes, player }) => unless(held.move(player, safes.put({ player }).bag, 'all')),
  raze: ({ safes, player }) => safes.delete(player),
  fetch: ({ goods: held, safes, player }) => unless(held.move(safes.put({ player }).bag, player, 'all')),
  claim: ({ goods: held, player }) =>
    unless(
      held.give(player, 'sword', { count: 3, props: { bonus: BONUS } }) ?? held.give(player, 'gems', { count: 50 }),
    ),
  equip: takes({ item: t.int }, ({ goods: held, player }, { item }) => unless(held.equip(player, item))),
  upgrade: takes({ item: t.int }, ({ goods: held }, { item }) => unless(held.setProps(item, { bonus: 9 }))),
  spend: ({ goods: held, player }) => unless(held.take(player, { stacks: { gems: 5 } })),
});
const FEATURES = worldFeatures(world({ forge }, { stock: [], newPlayers: { gold: 0, items: [] } })).filter(({ name }) =>
  [SETUP, 'holdings', 'trade', 'undo', 'forge'].includes(name),
);
const commandOf = commandsOf(FEATURES);

type Step = readonly [player: number, call: string, args: unknown];

const gems = (count: number) => [{ kind: 'gems', count }];
const LOSS = { player: ANN, verdict: 'guilty', gold: 0, items: [2], refund: 0, evidence: '', stacks: gems(25) };
const TAKE = { plan: 1, player: ANN, goldLeft: 0, itemsLeft: [2], stacksLeft: gems(25) };
const NOTHING = { gold: 0, items: [], stacks: [] };
const FOUNDING: readonly Step[] = [
  [ANN, 'holdings.open', null],
  [BOB, 'holdings.open', null],
  [ANN, 'forge.claim', null],
  [STAFF, 'undo.open', { cause: 'forge.claim', planned: 1 }],
  [STAFF, 'undo.add', { plan: 1, losses: [{ ...LOSS, stacksRefund: [{ kind: 'flask', count: 10 }] }] }],
  [STAFF, 'undo.approve', { plan: 1, revision: 1, why: 'a ticket', text: '' }],
  [ANN, 'forge.equip', { item: 1 }],
  [ANN, 'trade.offer', { to: BOB, give: { gold: 0, items: [3], stacks: gems(30) }, want: NOTHING }],
];
const STEPS: readonly Step[] = [
  [ANN, 'forge.equip', { item: 2 }],
  [ANN, 'forge.upgrade', { item: 3 }],
  [ANN, 'forge.spend', null],
  [STAFF, 'undo.take', TAKE],
  // An offer has the number of its entry.
  [ANN, 'trade.withdraw', { offer: FOUNDING.length }],
  [STAFF, 'undo.take', TAKE],
  [ANN, 'forge.stow', null],
  [ANN, 'forge.raze', null],
  [ANN, 'forge.fetch', null],
];
const IN_THE_END = '#1, #3, 10 flask, 20 gems';

export const itemScenario: Scenario = {
  name: 'items, stacks and their undo',
  invariant: 'GOLD',
  parties: [HERE.name],
  shipped: [],
  play: (faults) => new Exploit(faults).play(),
};

class Exploit {
  readonly #harness: Harness;
  readonly #group: SteppedGroup;
  #answered = 0;
  #broken: string | undefined;

  constructor(faults: readonly InjectedFault[]) {
    this.#harness = new Harness(faults, () => this.#group.changeCode());
    this.#group = new SteppedGroup(this.#harness, { here: HERE, features: FEATURES });
    for (const [place, [player, call, args]] of FOUNDING.entries()) {
      this.#group.found(commandOf(player, 1 + place, call, args));
    }
    this.#harness.join('players', (life) => this.#askNext(life), true);
  }

  play(): Played {
    return this.#harness.play({
      isOver: () => this.#answered === STEPS.length,
      state: () => `${this.#answered} answers`,
      wrong: () => this.#broken ?? this.#wrongEnd(),
    });
  }

  #askNext(life: VirtualProcess): void {
    const place = this.#answered;
    const step = STEPS[place];
    if (step === undefined) return;
    const [player, call, args] = step;
    this.#group.askUntil(life, commandOf(player, 1 + FOUNDING.length + place, call, args), () => {
      if (this.#answered !== place) return true;
      this.#answered += 1;
      this.#broken ??= this.#brokenInvariant();
      this.#askNext(life);
      return true;
    });
  }

  #brokenInvariant(): string | undefined {
    const { stacks = [] } = this.#group.see(STAFF, 'holdings.audit', SHAPES.audit, null) ?? {};
    const uneven = stacks.find(({ minted, held, locked }) => minted !== held + locked);
    if (uneven !== undefined) return `a kind doesn't add up: ${JSON.stringify(uneven)}`;
    const { items } = this.#ofAnn();
    if (items.filter(({ slot }) => slot === 'weapon').length > 1) return 'a slot holds two items';
    const changed = items.find(({ locked, props }) => locked && props['bonus'] !== BONUS);
    return changed && `the properties of item ${changed.id} have changed while it was locked`;
  }

  #wrongEnd(): string | undefined {
    const { items, stacks } = this.#ofAnn();
    const counts = stacks.map(({ kind, count }) => `${count} ${kind}`).toSorted();
    const held = [...items.map(({ id }) => `#${id}`).toSorted(), ...counts].join(', ');
    return held === IN_THE_END ? undefined : `after the undo, the player holds ${held}, and not ${IN_THE_END}`;
  }

  #ofAnn(): Pick<ItemsView, 'items' | 'stacks'> {
    return this.#group.see(ANN, 'holdings.mine', SHAPES.mine, null) ?? NOTHING;
  }
}
