// The seed world in memory, with gateways that come and go, and players who write meanwhile.
import assert from 'node:assert/strict';

import type { NodeId } from '../../src/base/id.ts';
import { nodeId } from '../../src/base/id.ts';
import type { TopologyEdit } from '../../src/services/core/topology-edits.ts';
import { nextNodeId } from '../../src/services/topology/growth.ts';
import type { NodePlan, Topology } from '../../src/services/topology/topology.ts';
import { REGION, type SeedWorld } from './seed-world.ts';
import type { TestLink } from './tiny-world.ts';

const WAITED_MS_MAX = 60_000;

/** Lets time pass until the condition holds. */
export async function liveUntil({ clock }: SeedWorld, what: string, holds: () => boolean): Promise<void> {
  for (let waitedMs = 0; !holds(); waitedMs += 20) {
    assert.ok(waitedMs < WAITED_MS_MAX, `waited in vain until ${what}`);
    await clock.live(20);
  }
}

export async function changeTopology(world: SeedWorld, edit: TopologyEdit, at: NodeId = REGION): Promise<Topology> {
  const results: unknown[] = [];
  void world
    .node(at)
    .changeTopology(edit)
    .then((result) => results.push(result.kind === 'done' ? 'done' : result));
  await liveUntil(world, 'the topology has changed', () => results.length > 0);
  assert.deepEqual(results, ['done']);
  return world.node(at).topology();
}

export function gatewayPlans(first: number, count: number): readonly NodePlan[] {
  return Array.from({ length: count }, (_, at) => {
    const id = nodeId(first + at);
    return { id, name: `gate-${id}`, kind: 'region', host: `gate-${id}`, peerPort: 7_450, httpPort: 7_400 };
  });
}

/** Adds gateways to the topology, starts them, and waits until they are ready. */
export async function addGateways(world: SeedWorld, count: number): Promise<readonly NodeId[]> {
  const plans = gatewayPlans(nextNodeId(world.node(REGION).topology()), count);
  const topology = await changeTopology(world, (now) => ({
    ...now,
    nodes: [...now.nodes, ...plans.filter((plan) => now.nodes.every(({ id }) => id !== plan.id))],
  }));
  for (const { id } of plans) world.start(id, topology);
  await liveUntil(world, 'the new gateways are ready', () => plans.every(({ id }) => world.node(id).isReady()));
  return plans.map(({ id }) => id);
}

export async function removeGateways(world: SeedWorld, gateways: readonly NodeId[]): Promise<void> {
  await changeTopology(world, (now) => ({ ...now, nodes: now.nodes.filter(({ id }) => !gateways.includes(id)) }));
  let running = gateways.length;
  for (const id of gateways) {
    void world
      .node(id)
      .stop()
      .then(() => (running -= 1));
    world.nodes.delete(id);
  }
  await liveUntil(world, 'the gateways have stopped', () => running === 0);
}

/** Messages and bytes are those that a node sends and receives in a second. Keepalives aren't among them. */
export interface Traffic {
  readonly messages: number;
  readonly bytes: number;
  readonly links: number;
}

export async function countTraffic(world: SeedWorld, seconds: number): Promise<ReadonlyMap<NodeId, Traffic>> {
  const counts = new Map(Array.from(world.nodes.keys(), (id) => [id, { messages: 0, bytes: 0 }]));
  world.network.overhear = (from, to, frame) => {
    for (const count of [counts.get(from), counts.get(to)]) {
      if (count === undefined) continue;
      count.messages += 1;
      count.bytes += frame.length;
    }
  };
  await world.clock.live(seconds * 1_000);
  world.network.overhear = undefined;
  return new Map(
    Array.from(counts, ([id, { messages, bytes }]) => [
      id,
      { messages: messages / seconds, bytes: bytes / seconds, links: world.network.linksOf(id).length },
    ]),
  );
}

interface Giver {
  readonly name: string;
  readonly player: number;
  readonly session: number;
  readonly link: TestLink;
  readonly at: NodeId;
  /** The gold that the player must have, by the gifts that were answered. */
  gold: number;
  given: number;
  isResting: boolean;
  open: { readonly id: number; readonly to: Giver } | undefined;
}

/** Players who give each other gold without a pause, and repeat each gift until it's done. */
export class Givers {
  readonly #world: SeedWorld;
  readonly #all: Giver[] = [];

  constructor(world: SeedWorld) {
    this.#world = world;
  }

  get done(): number {
    return this.#all.reduce((sum, { given }) => sum + given, 0);
  }

  async add(at: NodeId): Promise<void> {
    const name = `giver${this.#all.length}`;
    const link = this.#world.link(at);
    const who = { name, password: 'long enough' };
    const { player = 0, session = 0 } = await this.#call(link, 'account.register', who, `sixteen characters: ${name}`);
    await this.#call(link, 'holdings.open', null, `${session}.1`);
    const { gold = 0 } = await this.#call(link, 'holdings.mine', null);
    const giver: Giver = { name, player, session, link, at, gold, given: 0, isResting: false, open: undefined };
    this.#all.push(giver);
    this.#play(giver);
  }

  /** The players at these gateways finish their gifts, and give no more. */
  async rest(isAt: (gateway: NodeId) => boolean): Promise<void> {
    const resting = this.#all.filter(({ at }) => isAt(at));
    for (const giver of resting) giver.isResting = true;
    await liveUntil(this.#world, 'all gifts are done', () => resting.every(({ open }) => open === undefined));
  }

  /** Ends the play, and throws unless each player has exactly the gold that the answers promise. */
  async check(): Promise<void> {
    await this.rest(() => true);
    for (const { name, gold } of this.#all) {
      const link = this.#world.link();
      await this.#call(link, 'account.logIn', { name, password: 'long enough' });
      const held = await this.#call(link, 'holdings.mine', null);
      assert.equal(held['gold'], gold, `a gift of ${name} was lost or doubled`);
    }
  }

  #play(giver: Giver): void {
    const { clock } = this.#world;
    const { open, link } = giver;
    const outcome = open && link.outcome(open.id);
    assert.notEqual(outcome?.['kind'], 'rejected', JSON.stringify(outcome));
    if (open !== undefined && outcome?.['kind'] === 'done') {
      [giver.gold, giver.given, giver.open] = [giver.gold - 1, giver.given + 1, undefined];
      open.to.gold += 1;
      link.frames.length = 0;
    }
    if (giver.isResting && giver.open === undefined) return;
    // The poorest player gets the gift, so that nobody runs out of gold.
    const [poorest] = this.#all.filter((other) => other !== giver).toSorted((a, b) => a.gold - b.gold);
    const to = giver.open?.to ?? (giver.gold > 0 ? poorest : undefined);
    if (to !== undefined && (open === undefined || outcome !== undefined)) {
      const args = { to: to.player, gold: 1, items: [] };
      giver.open = {
        to,
        id: link.send({ call: 'trade.give', args, commandId: `${giver.session}.${giver.given + 2}` }),
      };
    }
    clock.wakeAt(clock.monotonicMs() + 200, () => this.#play(giver));
  }

  async #call(link: TestLink, call: string, args: unknown, commandId?: string): Promise<Record<string, number>> {
    const id = link.send({ call, args, commandId });
    await liveUntil(this.#world, `${call} is answered`, () => link.outcome(id) !== undefined);
    assert.equal(link.outcome(id)?.['kind'], 'done', JSON.stringify(link.outcome(id)));
    return link.outcome(id)?.['value'] as Record<string, number>;
  }
}
