// Stacks and equipped items travel between three shards, in a world with a catalogue.
//
// Any leader may die at any step, and any message may be lost, late or doubled. Three invariants must hold.
// 1. For each kind, minted equals held plus locked plus under way.
// 2. A slot holds one item, and home always shows an item in it.
// 3. Travel changes no property.
import { feature, holdings, reject, t } from '../../../src/authoring/index.ts';
import { takes } from '../../../src/authoring/builder/takes.ts';
import { world } from '../../../src/authoring/world.ts';
import { worldFeatures } from '../../../src/presets/registry.ts';
import { withAllFeatures } from '../../../src/presets/world-topology.ts';
import { withOlderShards } from '../../../src/services/topology/shards.ts';
import { shardsOf, surroundingsOf } from '../../../src/services/topology/surroundings.ts';
import { seedTopology, type Topology } from '../../../src/services/topology/topology.ts';
import { encodeCommand, OF_A_SERVICE, SERVICE_SESSION_END_MS } from '../../../src/wire/calls/command.ts';
import { itemsAudit, itemShapes, stacksToBring } from '../../../src/wire/economy/goods.ts';
import { CARRY, carriedReply, carry, isDeferred, SHARDS } from '../../../src/wire/economy/journeys.ts';
import { encodeWith } from '../../../src/wire/schema.ts';
import { auditShards, settlePlayer } from '../../../src/wire/economy/shard-calls.ts';
import type { Command } from '../../../src/world/core/feature.ts';
import { ItemLedger } from '../../../src/world/ledger/item-ledger.ts';
import { stacksInAllShards } from '../../../src/world/shards/stack-totals.ts';
import { SETUP } from '../../../src/world/core/world-setup.ts';
import type { VirtualProcess } from '../../../src/sim/machine/process.ts';
import { IN_SPACE, simulated } from '../../../src/sim/play/worlds.ts';
import { dispatchFor, playersCommand, SteppedGroup } from './group.ts';
import { Harness } from './harness.ts';
import type { InjectedFault, Played, Scenario } from './scenario.ts';

/** They live in the shards after the hub, one in each. */
const [ANN, BOB] = [1, 2] as const;
/** Ann starts with these two axes and 50 gems. She wears the first axe. */
const [WORN, SPARE] = [1, 2] as const;
const GEMS = 50;

const goods = holdings.with({
  kinds: [{ kind: 'axe', slot: 'weapon' }],
  props: { bonus: t.int(0, 9), wear: t.int },
  currencies: ['gems'],
});
const unless = (refused: string | undefined) => (refused === undefined ? null : reject(refused));
const smith = feature('linearizable', { goods }).commands({
  start({ goods: held, player }) {
    held.equip(player, held.make(player, 'axe', { bonus: 2, wear: 9 }));
    held.make(player, 'axe', { bonus: 5 });
    held.give(player, 'gems', { count: GEMS });
  },
  equip: takes({ item: t.int }, ({ goods: held, player }, { item }) => unless(held.equip(player, item)), {
    spends: ({ item }) => ({ items: [item] }),
  }),
  repair: takes(
    { item: t.int },
    ({ goods: held, player }, { item }) =>
      unless(held.take(player, { stacks: { gems: 3 } }) ?? held.setProps(item, { wear: 0 })),
    { spends: ({ item }) => ({ items: [item], stacks: { gems: 10 } }) },
  ),
});
const ALL = worldFeatures(world({ smith }, { trade: 'gifts', stock: [] }));
const SHARDED = ALL.filter(({ name }) => [SETUP, 'holdings', 'trade', SHARDS].includes(name));
const FEATURES = [...SHARDED, ...ALL.filter(({ name }) => name === 'smith')];
const TOPOLOGY: Topology = withOlderShards(
  simulated(withAllFeatures(seedTopology({ world: 'steps' }), []), IN_SPACE),
  3,
);
const LOGS: readonly number[] = shardsOf(TOPOLOGY);
const HUB: number = LOGS[0] ?? 0;

type Calls = readonly (readonly [call: string, args: unknown])[];

export const itemShardScenarios: readonly Scenario[] = [
  scenarioOf(
    'a gift of stacks and properties to another shard',
    [['trade.give', { to: BOB, gold: 0, items: [SPARE], stacks: [{ kind: 'gems', count: 20 }] }]],
    ['30 gems, axe 1 +2 wear 9 in weapon', '20 gems, axe 2 +5 wear 0'],
  ),
  scenarioOf(
    'a repair in another shard, while its owner equips another weapon',
    [
      ['smith.equip', { item: SPARE }],
      ['smith.repair', { item: WORN }],
    ],
    ['47 gems, axe 1 +2 wear 0, axe 2 +5 wear 0 in weapon', ''],
  ),
];

/** Ann makes all `calls` at once. `held` describes what she and Bob have in the end. */
function scenarioOf(name: string, calls: Calls, held: readonly string[]): Scenario {
  const parties = LOGS.map((log) => surroundingsOf(TOPOLOGY, log).name);
  return { name, invariant: 'GOLD', parties, shipped: [], play: (faults) => new Smithy(calls, held, faults).play() };
}

class Smithy {
  readonly #calls: Calls;
  readonly #held: readonly string[];
  readonly #harness: Harness;
  readonly #groups: ReadonlyMap<number, SteppedGroup>;
  readonly #answers = new Map<number, string>();
  #isArmed = false;
  #broken: string | undefined;

  constructor(calls: Calls, held: readonly string[], faults: readonly InjectedFault[]) {
    [this.#calls, this.#held] = [calls, held];
    this.#harness = new Harness(faults, () => this.#groups.forEach((group) => group.changeCode()));
    this.#groups = new Map(LOGS.map((number) => [number, this.#newShard(number)]));
    const hub = this.#shard(0);
    for (const player of [ANN, BOB]) {
      const settle = encodeWith(settlePlayer.args, { player, among: [LOGS[player] ?? 0] });
      hub.found(encodeCommand({ ...OF_A_SERVICE, call: 'shards.settle', args: settle }));
      hub.found(playersCommand(player, 1, 'holdings.open', encodeWith(commandOf('holdings.open').args, null)));
    }
    hub.found(playersCommand(ANN, 2, 'smith.start', encodeWith(commandOf('smith.start').args, null)));
    this.#harness.join('players', (life) => this.#askOnceArmed(life), true);
  }

  play(): Played {
    return this.#harness.play({
      isOver: () => this.#answers.size === this.#calls.length,
      state: () => `${this.#answers.size} answers`,
      wrong: () => this.#broken ?? this.#wrongInTheEnd(),
    });
  }

  #newShard(number: number): SteppedGroup {
    const leads = (life: VirtualProcess) => {
      const changed = dispatchFor(life, { groups: this.#groups, number });
      return () => {
        changed();
        if (number === LOGS[ANN]) this.#broken ??= this.#wrongSlot();
      };
    };
    const features = number === HUB ? FEATURES : SHARDED;
    return new SteppedGroup(this.#harness, { here: surroundingsOf(TOPOLOGY, number), features, leads });
  }

  #shard(place: number): SteppedGroup {
    return this.#groups.get(LOGS[place] ?? 0) as SteppedGroup;
  }

  /** Ann's first goods have to reach her home before she can spend them. */
  #askOnceArmed(life: VirtualProcess): void {
    this.#broken ??= this.#wrongSlot();
    if (!this.#isArmed) return void life.clock.wakeAt(life.clock.monotonicMs() + 20, () => this.#askOnceArmed(life));
    this.#calls.forEach(([call, args], place) => {
      this.#shard(ANN).askUntil(life, carried(call, args, 1 + place), (bytes) => {
        const reply = carriedReply(bytes);
        if (isDeferred(reply)) return false;
        this.#answers.set(place, reply.kind === 'done' ? 'done' : reply.reason);
        this.#broken ??= this.#wrongTotals();
        return true;
      });
    });
  }

  #wrongSlot(): string | undefined {
    const ledger = this.#shard(ANN).parts.find(({ state }) => state instanceof ItemLedger)?.state as ItemLedger;
    const isShown = ledger.equipped(ANN)['weapon'] !== undefined;
    this.#isArmed ||= isShown;
    if (this.#isArmed && !isShown) return "Ann's home shows no weapon";
    const worn = ledger.equipment.countOf(ANN) + (ledger.others?.wornAway?.(ANN).length ?? 0);
    return worn > 1 ? `Ann wears ${worn} items in one slot` : undefined;
  }

  /** A repair burns three gems, so the world has either amount. */
  #wrongTotals(): string | undefined {
    const shards = [...this.#groups.values()].map((group) => ({
      stacks: group.see(0, 'holdings.audit', itemsAudit, null)?.stacks,
      audit: group.see(0, 'shards.audit', auditShards, null),
    }));
    if (shards.some(({ audit }) => audit?.miscounts !== 0)) return 'a delivery was not what was sent';
    const [gems] = stacksInAllShards(shards.map(({ stacks, audit }) => ({ stacks, traffic: audit?.stacks })));
    const counted = gems === undefined ? 0 : gems.held + gems.locked + gems.underWay;
    const isRight = counted === gems?.minted && [GEMS, GEMS - 3].includes(counted);
    return isRight ? undefined : `the shards have ${JSON.stringify(gems)}`;
  }

  #wrongInTheEnd(): string | undefined {
    const refused = [...this.#answers.values()].find((answer) => answer !== 'done');
    if (refused !== undefined) return `a call was refused as ${refused}`;
    const held = [ANN, BOB].map((player) => {
      const { stacks = [], items = [] } =
        this.#shard(player).see(player, 'holdings.mine', itemShapes().mine, null) ?? {};
      const axes = items.map(({ id, kind, props, slot }) => {
        return `${kind} ${id} +${props['bonus']} wear ${props['wear']}${slot === null ? '' : ` in ${slot}`}`;
      });
      return [...stacks.map(({ kind, count }) => `${count} ${kind}`), ...axes.toSorted()].join(', ');
    });
    return held.join() === this.#held.join() ? this.#wrongTotals() : `Ann has ${held[0]}; Bob has ${held[1]}`;
  }
}

/** Wraps Ann's command as her gateway does. */
function carried(call: string, value: unknown, number: number): Uint8Array {
  const command = commandOf(call);
  const { to = 0, items = [], stacks } = command.travels?.(value) ?? {};
  const journey = { log: to === 0 ? HUB : 0, partner: to, likely: 0, isFirst: false, gold: 0, isAtMost: false, items };
  const inner = { call, args: encodeWith(command.args, value) };
  const args = encodeWith(carry.args, { ...journey, stacks: stacksToBring(stacks), ...inner });
  const session = { session: 100 + ANN, sessionExpiresAtMs: SERVICE_SESSION_END_MS, number, answeredBelow: 1 };
  return encodeCommand({ ...session, player: ANN, call: CARRY, args });
}

function commandOf(call: string): Command {
  const [of, name = ''] = call.split('.');
  const command = FEATURES.find((each) => each.name === of)?.commands[name];
  if (command === undefined) throw new Error(`the scenario's world has no command ${call}`);
  return command;
}
