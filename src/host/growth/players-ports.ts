// Gives each local region node its place among the ports of `--players-port`.
//
// `run.ts` has one. A node keeps its port while others come and go, and a new node gets the lowest free one. The next
// start of the supervisor numbers them again, in the order of the topology.
import { gatewaysHere, type World } from '../core/world-folder.ts';

export class PlayersPorts {
  /** The node at each place. */
  #names: (string | undefined)[] = [];

  /** Returns -1 for a node that serves no players. */
  placeOf(world: World, name: string): number {
    const gateways = gatewaysHere(world);
    const names = this.#names.map((each) => (each !== undefined && gateways.includes(each) ? each : undefined));
    for (const added of gateways.filter((each) => !names.includes(each))) {
      const free = names.indexOf(undefined);
      names[free < 0 ? names.length : free] = added;
    }
    this.#names = names;
    return names.indexOf(name);
  }
}
