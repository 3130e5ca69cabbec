// A player buys in a region, whose command asks the economy. The player's gold is in the hub, or in another shard.
//
// Any leader may die at any step, any message may be lost, late or doubled, and the code may change. In the end, each
// request was decided once and has had one reply. A player who calls the request directly is refused.
import { feature, holdings as purses, reject, t, table } from '../../../src/authoring/index.ts';
import { takes } from '../../../src/authoring/builder/takes.ts';
import { world } from '../../../src/authoring/world.ts';
import { withAllFeatures } from '../../../src/presets/world-topology.ts';
import { withOlderShards } from '../../../src/services/topology/shards.ts';
import { shardsOf, surroundingsOf } from '../../../src/services/topology/surroundings.ts';
import { seedTopology, type Topology } from '../../../src/services/topology/topology.ts';
import { FIRST_GOLD, holdings } from '../../../src/system/holdings.ts';
import { trade } from '../../../src/system/trade.ts';
import { myHoldings, openHoldings } from '../../../src/wire/calls/calls.ts';
import { decodeReply, encodeCommand, OF_A_SERVICE } from '../../../src/wire/calls/command.ts';
import { awaitsReply } from '../../../src/wire/events/requests.ts';
import { decodeWith, encodeWith } from '../../../src/wire/schema.ts';
import { settlePlayer } from '../../../src/wire/economy/shard-calls.ts';
import type { Feature } from '../../../src/world/core/feature.ts';
import { callOf } from '../../../src/world/core/named-calls.ts';
import { shards } from '../../../src/world/shards/older/feature.ts';
import type { VirtualProcess } from '../../../src/sim/machine/process.ts';
import { IN_SPACE, simulated } from '../../../src/sim/play/worlds.ts';
import { dispatchFor, playersCommand, SteppedGroup } from './group.ts';
import { Harness } from './harness.ts';
import type { InjectedFault, Played, Scenario } from './scenario.ts';

const vendor = feature('linearizable', { purses }).requests({
  sell: takes(
    { price: t.int },
    (context, { price }) => {
      const refused = context.purses.spend(context.player, price);
      return refused ? reject(refused) : price;
    },
    { spends: ({ price }) => ({ gold: price }) },
  ),
});

const square = feature('regional', {
  counts: table({ player: t.player.key, asked: t.counter, done: t.counter, refused: t.counter }),
})
  .commands({
    buy: takes({ price: t.int }, ({ counts, player, ask }, args) => {
      counts.add(player, { asked: 1 });
      return ask(vendor, 'sell', args);
    }),
  })
  .queries({ mine: ({ counts, player }) => counts.get(player) })
  .replied(vendor, 'sell', ({ counts, player }, { kind }) =>
    counts.add(player, kind === 'done' ? { done: 1 } : { refused: 1 }),
  );

const OWN: readonly Feature[] = world({ vendor, square });
const TOPOLOGY: Topology = withOlderShards(
  simulated(withAllFeatures(seedTopology({ world: 'steps' }), OWN), IN_SPACE),
  2,
);
const [HUB = 0, SECOND = 0]: readonly number[] = shardsOf(TOPOLOGY);
const REGION: number = TOPOLOGY.regions[0]?.number ?? 0;
const SHARED = [holdings, trade, shards] as readonly Feature[];
const FEATURES: ReadonlyMap<number, readonly Feature[]> = new Map([
  [HUB, [...SHARED, ...OWN.filter(({ promise }) => promise === 'linearizable')]],
  [SECOND, SHARED],
  [REGION, OWN.filter(({ promise }) => promise === 'regional')],
]);
const SQUARE = OWN.find(({ name }) => name === 'square') as Feature;
const BUY = callOf<{ readonly price: number }, unknown>(SQUARE, 'buy');
const MINE = callOf<null, unknown>(SQUARE, 'mine');

const PLAYER = 1;
/** The player can pay this once. */
const PRICE = 600;
const EXPECTED = JSON.stringify({
  answers: [PRICE, 'not-enough-gold', 'not-allowed'],
  gold: FIRST_GOLD - PRICE,
  counts: { player: PLAYER, asked: 2, done: 1, refused: 1 },
});

export const requestScenarios: readonly Scenario[] = [
  requestScenario('a request to the economy', HUB),
  requestScenario('a request for gold of another shard', SECOND),
];

function requestScenario(name: string, home: number): Scenario {
  const logs = [...new Set([REGION, HUB, home])];
  const parties = [...logs.map((log) => surroundingsOf(TOPOLOGY, log).name), 'gateway'];
  return { name, invariant: 'REQUEST', parties, shipped: [], play: (faults) => new Market(logs, home, faults).play() };
}

class Market {
  readonly #harness: Harness;
  readonly #groups: ReadonlyMap<number, SteppedGroup>;
  readonly #home: number;
  /** The client keeps these while its gateway restarts, and repeats the call that has no answer yet. */
  readonly #answers: unknown[] = [];

  constructor(logs: readonly number[], home: number, faults: readonly InjectedFault[]) {
    this.#home = home;
    this.#harness = new Harness(faults, () => this.#groups.forEach((group) => group.changeCode()));
    this.#groups = new Map(
      logs.map((number) => {
        const leads = (life: VirtualProcess) => dispatchFor(life, { groups: this.#groups, number });
        const options = { here: surroundingsOf(TOPOLOGY, number), features: FEATURES.get(number) ?? [], leads };
        return [number, new SteppedGroup(this.#harness, options)];
      }),
    );
    const settle = encodeWith(settlePlayer.args, { player: PLAYER, among: [home] });
    this.#log(HUB).found(encodeCommand({ ...OF_A_SERVICE, call: 'shards.settle', args: settle }));
    this.#log(HUB).found(playersCommand(PLAYER, 1, 'holdings.open', encodeWith(openHoldings.args, null)));
    this.#harness.join('gateway', (life) => this.#callNext(life));
  }

  play(): Played {
    return this.#harness.play({
      isOver: () => this.#answers.length === 3,
      state: () => this.#state,
      wrong: () => (this.#state === EXPECTED ? undefined : `it ends with ${this.#state}`),
    });
  }

  get #state(): string {
    const gold = this.#log(this.#home).see(PLAYER, 'holdings.mine', myHoldings, null)?.gold;
    const counts = this.#log(REGION).see(PLAYER, MINE.name, MINE.shape, null);
    return JSON.stringify({ answers: this.#answers, gold, counts });
  }

  #log(number: number): SteppedGroup {
    return this.#groups.get(number) as SteppedGroup;
  }

  /** The player buys twice, and then calls the request directly. */
  #callNext(life: VirtualProcess): void {
    const place = this.#answers.length;
    if (place === 3) return;
    const [log, call] = place < 2 ? [REGION, BUY.name] : [HUB, 'vendor.sell'];
    const args = encodeWith(BUY.shape.args, { price: place < 2 ? PRICE : 1 });
    this.#log(log).askUntil(life, playersCommand(PLAYER, place + 2, call, args), (bytes) => {
      if (awaitsReply(bytes)) return false;
      const reply = decodeReply(bytes);
      this.#answers.push(reply.kind === 'done' ? decodeWith(BUY.shape.value, reply.value) : reply.reason);
      this.#callNext(life);
      return true;
    });
  }
}
