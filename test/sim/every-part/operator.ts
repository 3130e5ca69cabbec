// The operator of a drawn world. Each operation first makes what it needs, so that any order works.
import assert from 'node:assert/strict';
import { shardsOf } from '../../../src/services/topology/shards.ts';
import { ChangeError } from '../../../src/sim/simulate/change-error.ts';
import type { Group } from '../../../src/sim/simulate/places.ts';
import { PLACES } from '../backup/noted-players.ts';
import { MAPS } from './drawn-world.ts';
import type { Life } from './life.ts';

export const CHANGES = [
  'publish',
  'go back',
  'add a feature',
  'remove a feature',
  'add a node',
  'add a shard',
  'split',
  'merge',
  'drain a node',
  'drain a shard',
] as const;
export type Change = (typeof CHANGES)[number];

export class Operator {
  readonly #life: Life;
  /** No split has taken these areas yet. */
  readonly #areas: number[];

  constructor(life: Life, areas: number[]) {
    this.#life = life;
    this.#areas = areas;
  }

  /** Returns a change that must come first. */
  neededBy(change: Change): Change | undefined {
    const { game, edition } = this.#life;
    const { isLater, hasFair } = edition;
    if (change === 'add a feature' && hasFair) return 'remove a feature';
    if (change === 'remove a feature' && !hasFair) return 'add a feature';
    if (change === 'publish' && isLater) return 'go back';
    if (change === 'go back' && !isLater) return 'publish';
    if (change === 'merge' && game.topology.zones.length === 0) return 'split';
    if (change === 'drain a shard' && this.#homes.length === 0) return 'add a shard';
    const hasSpare = game.topology.nodes.some(isAdded);
    return change === 'drain a node' && !hasSpare ? 'add a node' : undefined;
  }

  async mergeAll(): Promise<void> {
    while (this.#life.game.topology.zones.length > 0) await this.make('merge');
  }

  /** Repeats a refused change, because it may need a node that is down. */
  async make(change: Change): Promise<void> {
    const command = this.#commandOf(change);
    for (let tries = 1; ; tries++) {
      try {
        return void (await command());
      } catch (cause) {
        if (!(cause instanceof ChangeError) || cause.reason !== 'refused' || tries === 30) throw cause;
        // A region with zones takes no removed feature back.
        if (cause.message.includes("can't become zoned")) await this.mergeAll();
      }
      await this.#life.game.wait(400);
    }
  }

  #commandOf(change: Change): () => Promise<unknown> {
    const life = this.#life;
    const { game, rules, setting } = life;
    const { random, parts } = setting;
    const pick = <Item>(items: readonly Item[]): Item => random.pick(items) ?? assert.fail(`nothing to ${change}`);
    switch (change) {
      case 'publish':
      case 'go back':
        return () => life.publish({ isLater: change === 'publish' });
      case 'add a feature':
      case 'remove a feature':
        return () => life.publish({ hasFair: change === 'add a feature' });
      case 'add a node': {
        const join = (['economy', 'eu'] as const).filter(() => random.chance(1, 2));
        return () => game.addNode(`added-${rules.topology.revision ?? 0}`, { kind: 'combined', join });
      }
      case 'add a shard':
        return () => game.addShard({ name: `economy-${Math.max(1, shardsOf(rules.topology).length) + 1}` });
      case 'split': {
        const area = this.#areas.pop() ?? 0;
        const map = parts.includes('instances') && random.chance(1, 3) ? 'vault' : (MAPS[area] ?? '');
        return () => game.split('eu', parts.includes('maps') ? { map } : { at: PLACES[area] ?? assert.fail(), km: 1 });
      }
      case 'merge':
        return () => game.merge(pick(game.topology.zones));
      case 'drain a node':
        return () => game.drainNode(pick(game.topology.nodes.filter((name) => !isAdded(name))));
      case 'drain a shard':
        return () => game.drainShard(pick(this.#homes));
    }
  }

  /** The shards beside the hub that take players. */
  get #homes(): readonly Group[] {
    const homes = shardsOf(this.#life.rules.topology).slice(1);
    return homes.filter(({ drainedPercent }) => drainedPercent === undefined).map(({ name }) => name as Group);
  }
}

function isAdded(node: string): boolean {
  return node.startsWith('added-');
}
