// Players of several shards who deal with each other, over the shipped dispatcher.
//
// Whoever leads a shard may die at any step, and any message may be lost, late or doubled. In the end every command has
// had its one answer, gold and items are what the answers say, and nothing is on its way.
import { shardsOf, surroundingsOf } from '../../../src/services/topology/surroundings.ts';
import { withOlderShards } from '../../../src/services/topology/shards.ts';
import { IN_SPACE, simulated } from '../../../src/sim/play/worlds.ts';
import { withAllFeatures } from '../../../src/presets/world-topology.ts';
import { seedTopology, type Topology } from '../../../src/services/topology/topology.ts';
import type { Shape } from '../../../src/wire/calls/call-shape.ts';
import { type HoldingsView, myHoldings, openHoldings } from '../../../src/wire/calls/calls.ts';
import { encodeCommand, OF_A_SERVICE, type Reply } from '../../../src/wire/calls/command.ts';
import { CARRY, carriedReply, carry, isDeferred, type Journey } from '../../../src/wire/economy/journeys.ts';
import { decodeWith, encodeWith } from '../../../src/wire/schema.ts';
import { auditShards, settlePlayer } from '../../../src/wire/economy/shard-calls.ts';
import type { Feature } from '../../../src/world/core/feature.ts';
import { FIRST_GOLD, FIRST_ITEMS, holdings } from '../../../src/system/holdings.ts';
import { acceptOffer, give, makeOffer, trade } from '../../../src/system/trade.ts';
import { shards } from '../../../src/world/shards/older/feature.ts';
import type { VirtualProcess } from '../../../src/sim/machine/process.ts';
import { dispatchFor, SteppedGroup } from './group.ts';
import type { InjectedFault, Played, Scenario } from './scenario.ts';
import { Harness } from './harness.ts';

const FEATURES = [holdings, trade, shards] as readonly Feature[];
const TOPOLOGY: Topology = withOlderShards(
  simulated(withAllFeatures(seedTopology({ world: 'steps' }), []), IN_SPACE),
  3,
);
const LOGS: readonly number[] = shardsOf(TOPOLOGY);
const FAR_MS = 4_000_000_000_000;
/** They live in the shards after the hub, one in each. */
const [ANN, BOB] = [1, 2] as const;

/** One command after the other; what it is may follow from the answer to the one before. */
export interface Deed {
  readonly player: number;
  readonly call: string;
  readonly shape: Shape<unknown, unknown>;
  readonly journey: Partial<Journey>;
  args(before: unknown): unknown;
}

export const giftScenario: Scenario = scenarioOf('a gift to another shard', { gold: 5 }, [
  gift(ANN, BOB, { gold: 5, items: [1] }),
]);
export const refusedScenario: Scenario = scenarioOf('a gift that another shard refuses', { gold: 0 }, [
  gift(ANN, 99, { gold: 5, items: [1] }),
]);
export const offerScenario: Scenario = scenarioOf('an offer to another shard', { gold: -70 }, [
  {
    player: ANN,
    call: 'trade.offer',
    shape: makeOffer as Shape<unknown, unknown>,
    journey: { partner: BOB, items: [1] },
    args: () => ({ to: BOB, give: { gold: 0, items: [1] }, want: { gold: 70, items: [] } }),
  },
  {
    player: BOB,
    call: 'trade.accept',
    shape: acceptOffer as Shape<unknown, unknown>,
    journey: { log: LOGS[2] ?? 0 },
    args: (before) => before,
  },
]);

function gift(from: number, to: number, stake: { readonly gold: number; readonly items: readonly number[] }): Deed {
  const shape = give as Shape<unknown, unknown>;
  return {
    player: from,
    call: 'trade.give',
    shape,
    journey: { partner: to, ...stake },
    args: () => ({ to, ...stake }),
  };
}

/** `gold`: what of Ann's has become Bob's in the end; so has her first item, unless that is nothing. */
function scenarioOf(name: string, moved: { readonly gold: number }, deeds: readonly Deed[]): Scenario {
  const parties = LOGS.map(nameOf);
  return { name, invariant: 'GOLD', parties, shipped: [], play: (faults) => new Market(deeds, moved, faults).play() };
}

class Market {
  readonly #deeds: readonly Deed[];
  readonly #moved: number;
  readonly #harness: Harness;
  readonly #groups: ReadonlyMap<number, SteppedGroup>;
  #answers: Reply[] = [];

  constructor(deeds: readonly Deed[], { gold }: { readonly gold: number }, faults: readonly InjectedFault[]) {
    this.#deeds = deeds;
    this.#moved = gold;
    const harness = new Harness(faults, () => this.#groups.forEach((group) => group.changeCode()));
    this.#harness = harness;
    this.#groups = new Map(
      LOGS.map((number) => {
        const here = surroundingsOf(TOPOLOGY, number);
        const leads = (life: VirtualProcess) => dispatchFor(life, { groups: this.#groups, number });
        return [number, new SteppedGroup(harness, { here, features: FEATURES, leads })];
      }),
    );
    for (const player of [ANN, BOB]) this.#enter(player);
    harness.join('players', (life) => this.#play(life), true);
  }

  play(): Played {
    return this.#harness.play({
      isOver: () => this.#isOver,
      state: () => `${this.#answers.length} answers`,
      wrong: () => this.#wrong(),
    });
  }

  get #isOver(): boolean {
    const audits = LOGS.map((log) => this.#groups.get(log)?.see(0, 'shards.audit', auditShards, null));
    const sum = (of: (audit: NonNullable<(typeof audits)[number]>) => number): number =>
      audits.reduce((all, audit) => all + (audit === undefined ? 0 : of(audit)), 0);
    const isThere =
      sum(({ goldSent, itemsSent }) => goldSent + itemsSent) ===
      sum(({ goldTaken, itemsTaken }) => goldTaken + itemsTaken);
    return this.#answers.length === this.#deeds.length && isThere && sum(({ openVisits }) => openVisits) === 0;
  }

  /** Before anything can go wrong: the hub knows them, and their goods are on their way home. */
  #enter(player: number): void {
    const hub = this.#groups.get(LOGS[0] ?? 0);
    const settle = encodeWith(settlePlayer.args, { player, among: [homeOf(player)] });
    hub?.found(encodeCommand({ ...OF_A_SERVICE, call: 'shards.settle', args: settle }));
    const session = { session: 100 + player, sessionExpiresAtMs: FAR_MS, number: 1, answeredBelow: 1 };
    hub?.found(encodeCommand({ ...session, player, call: 'holdings.open', args: encodeWith(openHoldings.args, null) }));
  }

  /** The next command, once the one before has its answer. */
  #play(life: VirtualProcess): void {
    const place = this.#answers.length;
    const deed = this.#deeds[place];
    if (deed === undefined) return;
    const { player, call, shape, journey } = deed;
    const last = this.#answers.at(-1);
    const before =
      last?.kind === 'done' ? decodeWith(this.#deeds[place - 1]?.shape.value ?? shape.value, last.value) : undefined;
    const carried = { log: 0, partner: 0, likely: 0, isFirst: false, gold: 0, isAtMost: false, items: [], ...journey };
    const args = encodeWith(carry.args, { ...carried, call, args: encodeWith(shape.args, deed.args(before)) });
    const session = { session: player, sessionExpiresAtMs: FAR_MS, number: 1 + place, answeredBelow: 1 };
    const command = encodeCommand({ ...session, player, call: CARRY, args });
    this.#groups.get(homeOf(player))?.askUntil(life, command, (bytes) => {
      const reply = carriedReply(bytes);
      if (isDeferred(reply)) return false;
      if (this.#answers.length === place) this.#answers.push(reply);
      this.#play(life);
      return true;
    });
  }

  #wrong(): string | undefined {
    const [ann, bob] = [ANN, BOB].map((player) =>
      this.#groups.get(homeOf(player))?.see(player, 'holdings.mine', myHoldings, null),
    );
    const isMoved = this.#moved !== 0;
    const refused = this.#answers.find(({ kind }) => kind === 'rejected');
    if ((refused === undefined) !== isMoved)
      return `the answers are ${this.#answers.map(({ kind }) => kind).join(', ')}`;
    const story = `Ann has ${describe(ann)}, Bob ${describe(bob)}`;
    if (ann?.gold !== FIRST_GOLD - this.#moved || bob?.gold !== FIRST_GOLD + this.#moved) return story;
    const mine = FIRST_ITEMS.length - (isMoved ? 1 : 0);
    if (ann.items.length !== mine || bob.items.length !== 2 * FIRST_ITEMS.length - mine) return story;
    const miscounts = LOGS.map(
      (log) => this.#groups.get(log)?.see(0, 'shards.audit', auditShards, null)?.miscounts ?? 0,
    );
    return miscounts.every((count) => count === 0)
      ? undefined
      : `${miscounts.join()} deliveries were not what was sent`;
  }
}

function homeOf(player: number): number {
  return LOGS[player] ?? 0;
}

function nameOf(log: number): string {
  return surroundingsOf(TOPOLOGY, log).name;
}

function describe(view: HoldingsView | undefined): string {
  return view === undefined
    ? 'nothing'
    : `${view.gold} gold (${view.goldLocked} locked) and ${view.items.length} items`;
}
