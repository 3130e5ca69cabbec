// Nine shipped nodes with two shards, and everything that an operator does to them while players watch queries.
import assert from 'node:assert/strict';
import type { NodeId } from '../../../src/base/id.ts';
import { issueKey } from '../../../src/services/outside/service-key.ts';
import { featureVersionsOf } from '../../../src/services/topology/log-rules.ts';
import { withAllFeatures } from '../../../src/presets/world-topology.ts';
import { SavedCode } from '../../../src/services/topology/saved-code.ts';
import { withShards } from '../../../src/services/topology/shards.ts';
import { featuresNamed } from '../../../src/services/topology/surroundings.ts';
import { logFeaturesOf, seedTopology } from '../../../src/services/topology/topology.ts';
import { worldFeatures } from '../../../src/presets/registry.ts';
import { SeedWorld } from '../seed-world.ts';
import { plainSecrets } from '../tiny-world.ts';
import { fileOf } from './changing-file.ts';

const FIRST = 'file 0';
/** Logs take other rules in less. */
const CHANGE_MS = 500;

export class ChangingWorld {
  readonly seed: SeedWorld;
  /** Lets time pass for the world and for its clients. */
  readonly #pass: (ms: number) => Promise<void>;
  readonly #code = new SavedCode();
  #count = 0;

  constructor(pass: (ms: number) => Promise<void>) {
    this.#pass = pass;
    const own = fileOf(0);
    const features = worldFeatures(own);
    this.#code.keep(FIRST, features);
    this.#code.want(FIRST);
    const topology = withShards(withAllFeatures(seedTopology({ world: 'seed' }), own), 2);
    // A node that restarts replays its logs from their first rules.
    const begun = <Plan extends { readonly features: readonly string[] }>(plan: Plan): Plan => ({
      ...plan,
      began: featureVersionsOf(featuresNamed(plan.features, features), FIRST),
    });
    const logs = { groups: topology.groups.map(begun), regions: topology.regions.map(begun) };
    this.seed = new SeedWorld({ ...topology, ...logs }, own, this.#code.begin());
  }

  /** Takes the steps of `publish`: gateways hold calls back, logs change their rules, and gateways go on. */
  async publish(edition: number): Promise<void> {
    const [features, digest] = [worldFeatures(fileOf(edition)), `file ${++this.#count}`];
    const logs = logFeaturesOf(this.seed.topology);
    const nodes = [...this.seed.nodes.values()];
    this.#code.keep(digest, features);
    await this.#until(Promise.all(nodes.map(async (node) => node.hold?.({ features, digest, logs }))));
    this.#code.want(digest, logs);
    do await this.#pass(CHANGE_MS);
    while (nodes.some((node) => node.status().troubles.some(({ about }) => about.startsWith('rules of '))));
    assert.equal(this.#code.refusal, undefined);
    for (const node of nodes) node.become?.();
    // A node that restarts begins with the published code.
    this.seed.features = features;
    this.seed.studio = this.seed.studio && { ...this.seed.studio, digest };
  }

  /** Makes a call of `moderation` through this gateway, and returns the kind of its outcome. */
  async moderate(gateway: NodeId, name: string, args: object): Promise<string | undefined> {
    const endsAtMs = this.seed.clock.wallMs() + 60_000;
    const key = issueKey(plainSecrets(), { name: 'operator', endsAtMs, calls: undefined });
    const asked = { call: `moderation.${name}`, args, key, id: `call ${++this.#count}`, why: 'a test' };
    return (await this.#until(this.seed.node(gateway).call?.(asked) ?? assert.fail())).kind;
  }

  /** Cuts the node off from all others, and returns the function that ends the fault. */
  isolate(node: NodeId): () => void {
    const others = this.#others(node);
    for (const other of others) this.seed.network.cut(node, other);
    return () => {
      for (const other of others) this.seed.network.mend(node, other);
    };
  }

  async restart(node: NodeId): Promise<void> {
    await this.seed.stop(node);
    this.seed.start(node);
    for (const other of this.#others(node)) this.seed.network.mend(node, other);
  }

  #others(node: NodeId): readonly NodeId[] {
    return [...this.seed.nodes.keys()].filter((other) => other !== node);
  }

  async #until<Value>(work: Promise<Value>): Promise<Value> {
    const ended: Value[] = [];
    void work.then((value) => ended.push(value));
    while (ended.length === 0) await this.#pass(1);
    return work;
  }
}
