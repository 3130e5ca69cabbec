// Adds `$routes` to a region's or zone's log once the economy has homes, and teaches it the shards of its site.
//
// `region-copies.ts` has one for each copy. Each new primary checks the log again, because a restore may have undone this.
import type { ReplicaSet } from '../../runtime/replica-set.ts';
import { learnShards, ROUTES } from '../../wire/economy/homes.ts';
import type { PlacedRegion } from '../../wire/topology/placement.ts';
import type { VersionedMachine } from '../../world/group-machine.ts';
import { learnedShards } from '../../world/homes/routes-feature.ts';
import { joinRules, RULES_JOIN } from '../../world/core/feature-versions.ts';
import type { NodeSetting } from '../core/node-role.ts';
import { hasHomes, nearbyShards } from '../topology/homes.ts';
import { findNode } from '../topology/topology.ts';
import { PrimarySteps, type Steps } from './primary-steps.ts';

const LOOK_MS = 100;
const JOIN = { name: RULES_JOIN, shape: joinRules };
const LEARN = { name: `${ROUTES}.learn`, shape: learnShards };

export class RouteLessons {
  readonly #setting: NodeSetting;
  readonly #machine: VersionedMachine;
  readonly #steps: PrimarySteps;
  #placed: PlacedRegion | undefined;
  /** Names the epoch and the shards that this copy has last looked at. */
  #occasion = '';

  constructor(setting: NodeSetting, set: ReplicaSet, machine: VersionedMachine) {
    this.#setting = setting;
    this.#machine = machine;
    this.#steps = new PrimarySteps(setting.ports.clock, set, LOOK_MS);
  }

  /** Call it when placement describes the region, and when the topology changes. */
  review(placed: PlacedRegion | undefined = this.#placed): void {
    const { topology, node } = this.#setting;
    const teaches = placed?.primary === node && hasHomes(topology);
    const nearby = teaches ? nearbyShards(topology, findNode(topology, node)?.site) : [];
    const [before, occasion] = [this.#occasion, `${placed?.epoch} ${nearby.join()}`];
    [this.#placed, this.#occasion] = [placed, occasion];
    if (!teaches) this.stop();
    else if (occasion !== before) this.#steps.run(this.#teach(nearby), placed);
  }

  stop(): void {
    this.#steps.stop();
  }

  *#teach(nearby: readonly number[]): Steps {
    const learned = learnedShards(this.#machine.parts());
    if (learned === undefined) yield* this.#steps.commit(JOIN, ROUTES);
    if (learned?.join() !== nearby.join()) yield* this.#steps.commit(LEARN, nearby);
  }
}
