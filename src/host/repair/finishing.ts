// Drives replacements forward until the world matches its topology, even if processes restart meanwhile.
//
// Each supervisor has one, and calls `goOn` after every poll. Running nodes receive the new topology, and each group's
// leader then exchanges the member. Every message may be sent twice, and by several supervisors.
import { type Statuses, takeOversIn, nodesWithOldTopology } from '../status/awaited-members.ts';
import { type ChangeableWorld, notify } from './changeable-world.ts';
import type { WorldView } from '../status/view.ts';

export interface FinishableWorld extends ChangeableWorld {
  /** Returns the result of the latest poll, without sending requests. */
  latest(): { readonly view: WorldView; readonly statuses: Statuses };
}

export class ReplacementDriver {
  readonly #world: FinishableWorld;

  constructor(world: FinishableWorld) {
    this.#world = world;
  }

  /** Takes the steps that are due according to the latest poll. */
  goOn(): void {
    const world = this.#world;
    if (world.isEnding()) return;
    const topology = world.topology();
    const { statuses } = world.latest();
    const published = world.home?.world().published;
    for (const name of nodesWithOldTopology(topology, statuses))
      world.nodeControl(name)?.notify({ kind: 'topology', topology, ...(published && { publish: published.number }) });
    for (const { group, node, lost } of takeOversIn(topology, statuses))
      notify(world, node, { kind: 'take-over', group, nodes: lost });
  }
}
