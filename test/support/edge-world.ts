// A world of shipped nodes with one free node, whose region `eu` can be split along an edge in Paris.
import { type NodeId, nodeId } from '../../src/base/id.ts';
import { tileAt } from '../../src/base/zone-tiles.ts';
import { withAllFeatures } from '../../src/presets/world-topology.ts';
import { unfinishedChanges } from '../../src/services/changes/unfinished-changes.ts';
import { type TopologyChange, withChange } from '../../src/services/changes/changes.ts';
import { seedTopology } from '../../src/services/topology/topology.ts';
import type { Place } from '../../src/wire/calls/calls.ts';
import type { Feature } from '../../src/world/core/feature.ts';
import { ChangingWorld } from './changing-world.ts';
import type { TestLink } from './tiny-world.ts';
import { METRE, PARIS } from './world-walker.ts';

/** It holds no copy of `eu` or of its zone, so no test kills it. */
export const GATEWAY: NodeId = nodeId(7);
const SHIFT = 16;

/** The southern edge of a smallest tile in Paris. */
export const EDGE: Place = {
  lat: tileAt(PARIS, SHIFT).y * 2 ** SHIFT,
  lon: (tileAt(PARIS, SHIFT).x + 0.5) * 2 ** SHIFT,
};

export function northOfEdge(metres: number): Place {
  return { lat: EDGE.lat + metres * METRE, lon: EDGE.lon };
}

export const ZONE = 'eu-105';
/** Takes only the tile north of the edge. */
export const SPLIT: Extract<TopologyChange, { kind: 'split-zone' }> = {
  kind: 'split-zone',
  from: 'eu',
  on: null,
  around: { ...northOfEdge(300), metres: 100 },
  nonce: 1,
};
export const MERGE: TopologyChange = { kind: 'merge-zone', zone: ZONE };

export class EdgeWorld {
  readonly world: ChangingWorld;

  constructor(features: readonly Feature[]) {
    this.world = new ChangingWorld(withAllFeatures(seedTopology({ world: 'seed' }), features), features);
  }

  async start(freeNodes: number = 1): Promise<this> {
    await this.world.ready();
    for (const id of await this.world.addNodes(freeNodes)) this.world.join(id);
    return this;
  }

  until(what: string, isSo: () => boolean): Promise<void> {
    return this.world.until(what, isSo, 20);
  }

  finished(): Promise<void> {
    return this.until('the move is finished', () => unfinishedChanges(this.world.latestTopology).length === 0);
  }

  /** Resolves with the refusal, or with `done`. The caller lets the time pass. */
  async send(change: TopologyChange): Promise<string> {
    const { world } = this;
    const running = world.latestTopology.nodes.filter(({ id }) => world.nodes.has(id)).map(({ name }) => name);
    const facts = { running, code: { features: world.features } };
    const found = await world.node(GATEWAY).changeTopology((now) => withChange(now, change, facts));
    return found.kind === 'refused' ? found.sentence : found.kind;
  }

  /** Like `send`, and lets the time pass until the topology has answered. */
  async change(change: TopologyChange): Promise<string> {
    const { world } = this;
    let result: string | undefined;
    void this.send(change).then((found) => (result = found));
    await this.until(
      'the topology has answered',
      () => result !== undefined && world.latestTopology.revision === world.node(GATEWAY).topology().revision,
    );
    return result ?? '';
  }

  playersIn(log: string): number {
    const spaces = [...this.world.nodes.values()].flatMap((node) => node.status().spaces);
    return spaces.find(({ region }) => region === log)?.players ?? 0;
  }

  async answer(link: TestLink, call: string, args: unknown): Promise<Record<string, unknown>> {
    const frame = link.send({ call, args });
    await this.world.until(`${call} is answered`, () => link.outcome(frame) !== undefined, 20);
    return link.outcome(frame) ?? {};
  }

  operate(call: string, args: unknown, region: string = 'eu'): Promise<unknown> {
    return this.world.operate(GATEWAY, { call, args, region });
  }
}
