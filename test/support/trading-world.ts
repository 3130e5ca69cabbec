// A changing world whose players give each other gold, and repeat each command until it has an outcome.
import assert from 'node:assert/strict';

import { type NodeId, nodeId } from '../../src/base/id.ts';
import type { TopologyEdit } from '../../src/services/core/topology-edits.ts';
import { holdersOf } from '../../src/services/topology/growth.ts';
import type { GroupPlan, Topology } from '../../src/services/topology/topology.ts';
import { FIRST_GOLD } from '../../src/system/holdings.ts';
import type { GroupStatus } from '../../src/wire/status/status.ts';
import { ChangingWorld } from './changing-world.ts';
import { REGION } from './seed-world.ts';
import type { TestLink } from './tiny-world.ts';

const ATTEMPTS_MAX = 30;

type Json = Record<string, unknown>;

export interface Trader {
  link: TestLink;
  readonly player: number;
  readonly session: number;
  readonly token: string;
  commands: number;
  /** What the player must have, by the outcomes of all gifts. */
  gold: number;
}

export class TradingWorld extends ChangingWorld {
  readonly traders: Trader[] = [];

  /** Tests of groups stop any global node, and never this gateway. */
  override get latestTopology(): Topology {
    return this.node(REGION).topology();
  }

  override async change(edit: TopologyEdit): Promise<void> {
    for (let attempt = 0; attempt < ATTEMPTS_MAX; attempt++) {
      const result = await this.resolved(this.node(REGION).changeTopology(edit));
      assert.notEqual(result.kind, 'refused', JSON.stringify(result));
      if (result.kind === 'done') return;
    }
    assert.fail('the topology never answers');
  }

  async resolved<Value>(promise: Promise<Value>): Promise<Value> {
    const found: Value[] = [];
    void promise.then((value) => found.push(value));
    await this.until('a promise is resolved', () => found.length > 0, 5);
    return promise;
  }

  groupPlan(name: string): GroupPlan {
    const plan = this.latestTopology.groups.find((each) => each.name === name);
    assert.ok(plan !== undefined);
    return plan;
  }

  /** Returns the running copies of a group, by node. */
  membersOf(name: string): ReadonlyMap<NodeId, GroupStatus> {
    const held = [...this.nodes].flatMap(([id, node]) => node.status().groups.map((group) => [id, group] as const));
    return new Map(held.filter(([, { group }]) => group === name));
  }

  /** Returns the nodes that the log of the group's leader names. */
  namedBy(name: string): readonly NodeId[] {
    const leaders = [...this.membersOf(name).values()].filter(({ role }) => role === 'leader');
    return leaders.toSorted((a, b) => b.term - a.term)[0]?.members.map(({ node }) => node) ?? [];
  }

  wantMembers(name: string, ids: readonly number[]): Promise<void> {
    const wanted = ids.map(nodeId);
    const groupsOf = ({ groups }: Topology) => groups.map((plan) => (plan.name === name ? { ...plan, wanted } : plan));
    return this.change((now) => ({ ...now, groups: groupsOf(now) }));
  }

  /** Waits until the topology, the group's log and the running nodes all have these members. */
  async arrives(name: string, ids: readonly number[]): Promise<void> {
    const isSame = (nodes: Iterable<number>): boolean => [...nodes].toSorted((a, b) => a - b).join() === ids.join();
    await this.until(`${name} has the members ${ids.join()}`, () => {
      const plan = this.groupPlan(name);
      const isPlanned = plan.wanted === undefined && isSame(holdersOf(plan));
      return isPlanned && isSame(this.namedBy(name)) && isSame(this.membersOf(name).keys());
    });
  }

  /** Kills a node, and starts it again with the topology that it had. */
  async restart(id: NodeId): Promise<void> {
    const topology = this.node(id).topology();
    await this.resolved(this.kill(id));
    this.join(id, topology);
  }

  async decided(link: TestLink, frame: Json, retryMs: number = 50): Promise<Json> {
    for (let attempt = 0; ; attempt++) {
      assert.ok(attempt < ATTEMPTS_MAX, `${String(frame['call'])} is never decided`);
      const id = link.send(frame);
      await this.until(`${String(frame['call'])} is answered`, () => link.outcome(id) !== undefined, 5);
      const outcome = link.outcome(id) ?? {};
      if (outcome['kind'] === 'done' || outcome['kind'] === 'rejected') return outcome;
      await this.clock.live(retryMs);
    }
  }

  async addTrader(at: NodeId = REGION): Promise<Trader> {
    const link = this.link(at);
    const args = { name: `trader${this.traders.length}`, password: 'long enough' };
    const commandId = `sixteen or more characters: ${args.name}`;
    const { value } = await this.decided(link, { call: 'account.register', args, commandId });
    const trader = { ...(value as Pick<Trader, 'player' | 'session' | 'token'>), link, commands: 0, gold: FIRST_GOLD };
    this.traders.push(trader);
    assert.equal((await this.decided(link, this.command(trader, 'holdings.open', null)))['kind'], 'done');
    return trader;
  }

  command(trader: Trader, call: string, args: unknown): Json {
    return { call, args, commandId: `${trader.session}.${++trader.commands}` };
  }

  /** Returns the frame of a gift, which counts as made from now on. */
  gift(from: Trader, to: Trader, gold: number): Json {
    from.gold -= gold;
    to.gold += gold;
    return this.command(from, 'trade.give', { to: to.player, gold, items: [] });
  }

  /** Each player gives to the next one. `meanwhile` runs while the gifts are under way, and each is then repeated. */
  async trade(meanwhile: () => Promise<void> = () => Promise.resolve()): Promise<void> {
    const { traders } = this;
    const gifts = traders.map((from, at) => {
      return { link: from.link, frame: this.gift(from, traders[(at + 1) % traders.length] ?? from, at + 1) };
    });
    for (const { link, frame } of gifts) link.send(frame);
    await meanwhile();
    for (const { link, frame } of gifts) assert.equal((await this.decided(link, frame))['kind'], 'done');
  }

  async assertGold(): Promise<void> {
    for (const { link, gold } of this.traders) {
      const { value } = await this.decided(link, { call: 'holdings.mine', args: null });
      assert.equal((value as { gold: number }).gold, gold);
    }
    assert.deepEqual(this.failures, []);
  }
}

export async function tradingWorld(traders: number, tuned: Partial<Topology> = {}): Promise<TradingWorld> {
  const world = new TradingWorld(tuned);
  await world.ready();
  for (let count = 0; count < traders; count++) await world.addTrader();
  return world;
}
