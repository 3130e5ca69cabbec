// A seed world with three global nodes and two region nodes more, so that the region `eu` can lie in a site of its own.
import assert from 'node:assert/strict';

import { type NodeId, nodeId } from '../../src/base/id.ts';
import { type NodePlan, seedTopology, type Topology } from '../../src/services/topology/topology.ts';
import { ChangingWorld } from './changing-world.ts';
import type { TestLink } from './tiny-world.ts';

export const EU_WITNESSES: readonly NodeId[] = [10, 11, 12].map(nodeId);
export const EU_COPIES: readonly NodeId[] = [8, 13, 14].map(nodeId);
export const EU_NODES: readonly NodeId[] = [...EU_WITNESSES, ...EU_COPIES];
export const PARIS = { lat: 488_566_000, lon: 23_522_000 } as const;

/** The nodes are in place, and nothing names a site. */
export function beforeSite(): Topology {
  const seed = seedTopology({ world: 'seed' });
  const added = [...EU_WITNESSES, ...EU_COPIES.slice(1)].map((id): NodePlan => {
    const kind = EU_WITNESSES.includes(id) ? 'global' : 'region';
    return { id, name: `eu-${id}`, kind, host: '127.0.0.1', peerPort: 7_450 + id, httpPort: 7_400 + id };
  });
  const elsewhere = [6, 7, 9].map(nodeId);
  const regions = seed.regions.map((plan) => ({ ...plan, copies: plan.name === 'eu' ? EU_COPIES : elsewhere }));
  return { ...seed, nodes: [...seed.nodes, ...added], regions };
}

/** As a topology file founds it. */
export function withSite(): Topology {
  const { nodes, groups, regions, ...rest } = beforeSite();
  const site = 'europe';
  return {
    ...rest,
    nodes: nodes.map((node) => (EU_NODES.includes(node.id) ? { ...node, site } : node)),
    groups: [...groups, { number: 5, name: 'site-europe', members: EU_WITNESSES, features: ['placement'], site }],
    regions: regions.map((plan) => (plan.name === 'eu' ? { ...plan, site } : plan)),
  };
}

/** Each step of `until` also checks that `eu` has at most one serving primary, and each of its epochs too. */
export class SiteWorld extends ChangingWorld {
  readonly #primaries = new Map<number, NodeId>();

  override until(what: string, isSo: () => boolean, stepMs?: number): Promise<void> {
    const look = (): boolean => {
      const serving = this.#serving();
      assert.ok(serving.length <= 1, `two primaries serve at ${this.clock.monotonicMs()} ms: ${serving.join(' and ')}`);
      return isSo();
    };
    return super.until(what, look, stepMs);
  }

  /** Waits until all copies of `eu` have the primary's log. */
  level(): Promise<void> {
    const isLevel = (): boolean =>
      [...this.copiesOf('eu').values()].every((copy) => copy.isHealthy && copy.role !== 'blank');
    return this.until('all copies are level', isLevel);
  }

  /** Drops all frames between these nodes and the others. No link breaks. */
  isolate(ids: readonly NodeId[]): void {
    this.network.drops = (from, to) => ids.includes(from) !== ids.includes(to);
  }

  /** Says something in the chat of `eu` until it's done, and returns how long that took. */
  async say({ link, session }: { link: TestLink; session: number }, number: number): Promise<number> {
    const beganMs = this.clock.monotonicMs();
    const args = { channel: 'region', text: `line ${number}` };
    const send = (): number => link.send({ call: 'chat.say', args, region: 'eu', commandId: `${session}.${number}` });
    let id = send();
    const isDone = (): boolean => {
      const outcome = link.outcome(id);
      assert.notEqual(outcome?.['kind'], 'rejected', JSON.stringify(outcome));
      if (outcome !== undefined && outcome['kind'] !== 'done') id = send();
      return outcome?.['kind'] === 'done';
    };
    await this.until(`line ${number} is done`, isDone, 25);
    return this.clock.monotonicMs() - beganMs;
  }

  /** Returns the lines in the chat of `eu`, sorted. */
  async history(link: TestLink): Promise<readonly string[]> {
    const id = link.send({ call: 'chat.history', args: { channel: 'region' }, region: 'eu' });
    await this.until('the history is there', () => link.outcome(id) !== undefined);
    const { kind, value } = link.outcome(id) ?? {};
    assert.equal(kind, 'done');
    return (value as readonly { text: string }[]).map(({ text }) => text).toSorted();
  }

  #serving(): readonly NodeId[] {
    return EU_COPIES.filter((id) => {
      const copy = this.nodes
        .get(id)
        ?.status()
        .copies.find(({ region }) => region === 'eu');
      if (copy?.isServing !== true) return false;
      assert.equal(this.#primaries.get(copy.epoch) ?? id, id, `epoch ${copy.epoch} has two primaries`);
      this.#primaries.set(copy.epoch, id);
      return true;
    });
  }
}
