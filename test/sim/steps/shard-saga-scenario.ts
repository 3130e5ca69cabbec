// Players of several shards who buy by sagas for gold: it is fetched from where they live, also while they move.
//
// Whoever leads a shard may die at any step, and any message may be lost, late or doubled. In the end each purchase is
// done whole or undone whole, and gold and items are where their players live.
import { shardsOf, surroundingsOf } from '../../../src/services/topology/surroundings.ts';
import { IN_SPACE, simulated } from '../../../src/sim/play/worlds.ts';
import { withAllFeatures } from '../../../src/presets/world-topology.ts';
import { withOlderShards } from '../../../src/services/topology/shards.ts';
import { seedTopology, type Topology } from '../../../src/services/topology/topology.ts';
import { myHoldings, openHoldings } from '../../../src/wire/calls/calls.ts';
import { encodeCommand, OF_A_SERVICE } from '../../../src/wire/calls/command.ts';
import { listSagas, type SagaView } from '../../../src/wire/calls/saga-calls.ts';
import { encodeWith } from '../../../src/wire/schema.ts';
import { auditShards, movePlayers, settlePlayer } from '../../../src/wire/economy/shard-calls.ts';
import type { Feature } from '../../../src/world/core/feature.ts';
import { FIRST_GOLD, FIRST_ITEMS, holdings } from '../../../src/system/holdings.ts';
import { trade } from '../../../src/system/trade.ts';
import { type SagaFeature, sagaFeature } from '../../../src/world/sagas/feature.ts';
import { shards } from '../../../src/world/shards/older/feature.ts';
import type { VirtualProcess } from '../../../src/sim/machine/process.ts';
import { NAMELESS, stockOf, titles } from '../../../src/sim/play/shop.ts';
import { buyTitle, stall } from '../worlds/stall.ts';
import { dispatchFor, SteppedGroup } from './group.ts';
import type { InjectedFault, Played, Scenario } from './scenario.ts';
import { Harness } from './harness.ts';

const OFFICE: SagaFeature = sagaFeature({ name: 'office', version: 1, sagas: [buyTitle] });
const OWN = [stall, titles, OFFICE] as readonly Feature[];
const TOPOLOGY: Topology = withOlderShards(
  simulated(withAllFeatures(seedTopology({ world: 'steps' }), OWN), IN_SPACE),
  2,
);
const [HUB = 0, SECOND = 0]: readonly number[] = shardsOf(TOPOLOGY);
const LOGS = [HUB, SECOND] as const;
const SHARED = [holdings, trade, shards] as readonly Feature[];
const FAR_MS = 4_000_000_000_000;
const PRICE = 300;

export interface TitleBought {
  readonly player: number;
  /** He is to live in the hub as soon as he has asked. */
  readonly isMoving?: boolean;
  readonly ends: 'done' | 'undone';
}

export function shardSagaScenario(name: string, bought: TitleBought): Scenario {
  const parties = LOGS.map((log) => surroundingsOf(TOPOLOGY, log).name);
  return { name, invariant: 'SAGA', parties, shipped: [], play: (faults) => new Office(bought, faults).play() };
}

class Office {
  readonly #bought: TitleBought;
  readonly #isRecoded: boolean;
  readonly #harness: Harness;
  readonly #groups: ReadonlyMap<number, SteppedGroup>;

  constructor(bought: TitleBought, faults: readonly InjectedFault[]) {
    this.#bought = bought;
    this.#isRecoded = faults.some(({ kind }) => kind === 'new-code');
    const harness = new Harness(faults, () => this.#groups.forEach((group) => group.changeCode()));
    this.#harness = harness;
    this.#groups = new Map(
      LOGS.map((number) => {
        const here = surroundingsOf(TOPOLOGY, number);
        const features = number === HUB ? [...SHARED, ...OWN] : SHARED;
        const feature = number === HUB ? OFFICE : undefined;
        const leads = (life: VirtualProcess) => dispatchFor(life, { groups: this.#groups, number, feature });
        return [number, new SteppedGroup(harness, { here, features, leads })];
      }),
    );
    const { player } = bought;
    this.#found('shards.settle', encodeWith(settlePlayer.args, { player, among: [SECOND] }));
    const session = { session: 100, sessionExpiresAtMs: FAR_MS, number: 1, answeredBelow: 1 };
    const open = encodeWith(openHoldings.args, null);
    this.#hub.found(encodeCommand({ ...session, player, call: 'holdings.open', args: open }));
    harness.join('players', (life) => this.#buy(life), true);
  }

  play(): Played {
    return this.#harness.play({
      isOver: () => this.#isOver,
      state: () => JSON.stringify(this.#saga),
      wrong: () => this.#wrong(),
    });
  }

  get #hub(): SteppedGroup {
    return this.#groups.get(HUB) as SteppedGroup;
  }

  get #saga(): SagaView | undefined {
    return this.#hub.see(0, 'office.sagas', listSagas, null)?.[0];
  }

  get #isOver(): boolean {
    const audits = LOGS.map((log) => this.#groups.get(log)?.see(0, 'shards.audit', auditShards, null));
    const between = audits.reduce((sum, audit) => {
      const { goldSent = 0, goldTaken = 0, itemsSent = 0, itemsTaken = 0, leaving = 0 } = audit ?? {};
      return sum + goldSent - goldTaken + (itemsSent - itemsTaken) * 1_000_000 + leaving;
    }, 0);
    return ['done', 'undone'].includes(this.#saga?.state ?? '') && between === 0;
  }

  /** Before anything can go wrong. */
  #found(call: string, args: Uint8Array): void {
    this.#hub.found(encodeCommand({ ...OF_A_SERVICE, call, args }));
  }

  #buy(life: VirtualProcess): void {
    const { player, isMoving = false } = this.#bought;
    const session = { session: player, sessionExpiresAtMs: FAR_MS, number: 1, answeredBelow: 1 };
    const args = encodeWith(buyTitle.input, { gold: PRICE, item: 1 });
    this.#hub.askUntil(life, encodeCommand({ ...session, player, call: 'office.buyTitle', args }), () => {
      if (isMoving) this.#move(life);
      return true;
    });
  }

  #move(life: VirtualProcess): void {
    const { player } = this.#bought;
    const args = encodeWith(movePlayers.args, { from: player, upTo: player, to: HUB });
    this.#hub.askUntil(life, encodeCommand({ ...OF_A_SERVICE, call: 'shards.move', args }), () => true);
  }

  #wrong(): string | undefined {
    const { player, ends } = this.#bought;
    const { state, reason = '' } = this.#saga ?? {};
    // Other code may not be able to read what was said to the former one: then it is undone.
    if (state !== ends && !this.#isRecoded) return `it is ${state} (${reason})`;
    const home = LOGS.find((log) => this.#livesIn(log)) ?? 0;
    const view = this.#groups.get(home)?.see(player, 'holdings.mine', myHoldings, null);
    const title = this.#hub.see(0, 'titles.of', stockOf, { player })?.now;
    const isDone = state === 'done';
    const has = [view?.gold, view?.items.length, title].join();
    const due = [FIRST_GOLD - (isDone ? PRICE : 0), FIRST_ITEMS.length - (isDone ? 1 : 0), isDone ? 1 : 0].join();
    return has === due ? undefined : `it is ${state}, and who bought has ${has} of gold, items and titles`;
  }

  #livesIn(log: number): boolean {
    return this.#groups.get(log)?.see(this.#bought.player, 'holdings.mine', myHoldings, null) !== undefined;
  }
}

export const shardSagaScenarios: readonly Scenario[] = [
  shardSagaScenario('a title for gold of another shard', { player: 1, ends: 'done' }),
  shardSagaScenario('a title that is refused when the gold is paid', { player: NAMELESS, ends: 'undone' }),
  shardSagaScenario('a title for somebody who moves', { player: 1, isMoving: true, ends: 'done' }),
];
