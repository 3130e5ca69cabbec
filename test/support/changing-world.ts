// A seed world whose topology changes while a player writes to the region `eu`.
import assert from 'node:assert/strict';

import { type NodeId, nodeId } from '../../src/base/id.ts';
import type { TopologyEdit } from '../../src/services/core/topology-edits.ts';
import { issueKey } from '../../src/services/outside/service-key.ts';
import { nextNodeId } from '../../src/services/topology/growth.ts';
import type { NodePlan, RegionPlan, Topology } from '../../src/services/topology/topology.ts';
import type { CopyStatus } from '../../src/wire/status/status.ts';
import { SeedWorld } from './seed-world.ts';
import { plainSecrets } from './tiny-world.ts';

/** A global node that no test stops. Its topology is the world's. */
const KEEPER = nodeId(1);
const STEP_MS = 50;
const PATIENCE_MS = 60_000;

export class ChangingWorld extends SeedWorld {
  #calls = 0;

  get latestTopology(): Topology {
    return this.node(KEEPER).topology();
  }

  planOf(name: string): RegionPlan | undefined {
    return this.latestTopology.regions.find((plan) => plan.name === name);
  }

  /** Returns the running copies of a region, by node. */
  copiesOf(name: string): ReadonlyMap<NodeId, CopyStatus> {
    const held = [...this.nodes].flatMap(([id, node]) => node.status().copies.map((copy) => [id, copy] as const));
    return new Map(held.filter(([, { region }]) => region === name));
  }

  primaryOf(name: string): NodeId | undefined {
    return [...this.copiesOf(name)].find(([, { isServing }]) => isServing)?.[0];
  }

  async until(what: string, isSo: () => boolean, stepMs: number = STEP_MS): Promise<void> {
    for (let ms = 0; !isSo(); ms += stepMs) {
      assert.deepEqual(this.failures, []);
      assert.ok(ms < PATIENCE_MS, `waited in vain until ${what}`);
      await this.clock.live(stepMs);
    }
  }

  async change(edit: TopologyEdit): Promise<void> {
    let kind: string | undefined;
    void this.node(KEEPER)
      .changeTopology(edit)
      .then((result) => (kind = result.kind === 'refused' ? result.sentence : result.kind));
    await this.until('the topology has answered', () => kind !== undefined, 5);
    assert.equal(kind, 'done');
  }

  /** Makes an operator's call at a gateway, and returns its value. It must be `done`. */
  async operate(at: NodeId, asked: { call: string; args: unknown; region?: string; id?: string }): Promise<unknown> {
    const key = issueKey(plainSecrets(), { name: 'operator', endsAtMs: 2 ** 43, calls: undefined });
    let answer: { readonly kind: string; readonly value?: unknown } | undefined;
    void this.node(at)
      .call?.({ ...asked, key, id: asked.id ?? `call-${++this.#calls}`, why: 'a test' })
      .then((found) => (answer = found));
    await this.until(`${asked.call} is answered`, () => answer !== undefined);
    assert.equal(answer?.kind, 'done', JSON.stringify(answer));
    return answer.value;
  }

  /** Adds nodes to the topology, and starts none of them. */
  async addNodes(count: number, kind: NodePlan['kind'] = 'region'): Promise<readonly NodeId[]> {
    const first = nextNodeId(this.latestTopology);
    const ids = Array.from({ length: count }, (_, at) => nodeId(first + at));
    const plans = ids.map((id) => {
      return { id, name: `new-${id}`, kind, host: 'new', peerPort: 2 * id, httpPort: 2 * id + 1 } as const;
    });
    await this.change((now) => (nextNodeId(now) > first ? now : { ...now, nodes: [...now.nodes, ...plans] }));
    return ids;
  }

  want(name: string, ids: readonly number[]): Promise<void> {
    const wanted = ids.map(nodeId);
    return this.change((now) => ({
      ...now,
      regions: now.regions.map((plan) => (plan.name === name ? { ...plan, wanted } : plan)),
    }));
  }

  /** Starts a node, or starts it again, with links to all that run. */
  join(id: NodeId, topology: Topology = this.latestTopology): void {
    this.start(id, topology);
    for (const other of this.nodes.keys()) if (other !== id) this.network.mend(id, other);
  }

  /** The node hands nothing over, and says no last word. */
  async kill(id: NodeId): Promise<void> {
    const node = this.node(id);
    this.nodes.delete(id);
    this.network.kill(id);
    node.worldEnds();
    if (node.players !== undefined) return node.stop();
    // A group's leader first waits for a successor.
    let isStopped = false;
    void node.stop().then(() => (isStopped = true));
    await this.until('the node has stopped', () => isStopped, 5);
  }
}
