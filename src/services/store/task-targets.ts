// Finds the log that takes an outbox task of the CRDT store, by the features that the world has now.
//
// `store.ts` makes one for each copy. A publish can list or retire a stock feature while the node runs. The node's
// topology doesn't show that.
import { hasDecimals } from '../../wire/decimals.ts';
import { formOf } from '../../wire/schema.ts';
import type { Feature } from '../../world/core/feature.ts';
import { isOwnFeature } from '../../world/core/stock-mark.ts';
import { listedWith, unlistedIn } from '../../world/core/world-setup.ts';
import { homeIn, homesIn } from '../topology/surroundings.ts';
import type { Topology } from '../topology/topology.ts';

export interface TaskTargetsOptions {
  readonly topology: () => Topology;
  /** Returns all features that the world has now. */
  readonly features: () => readonly Feature[];
}

/** Each method takes a task's call, such as `rewards.pay`. */
export class TaskTargets {
  readonly #o: TaskTargetsOptions;

  constructor(options: TaskTargetsOptions) {
    this.#o = options;
  }

  /** Returns the number of the group that has the call's feature. */
  groupOf(call: string): number | undefined {
    const [topology, name] = [this.#o.topology(), featureOf(call)];
    return homeIn(topology, name) ?? homesIn(topology)(name, this.#o.features().filter(isOwnFeature));
  }

  /** Returns the stock feature that the world must list for this call, or `undefined` if it lacks none. */
  unlisted(call: string): string | undefined {
    const [features, name] = [this.#o.features(), featureOf(call)];
    return features.some((each) => each.name === name) ? undefined : listedWith(name, unlistedIn(features))?.name;
  }

  takesDecimals(call: string): boolean {
    const name = featureOf(call);
    const command = this.#o.features().find((each) => each.name === name)?.commands[call.slice(name.length + 1)];
    return command?.args !== undefined && hasDecimals(formOf(command.args));
  }

  /** Whether a stock feature has this command. If its log doesn't know the command, a change of rules is under way. */
  isStock(call: string): boolean {
    const name = featureOf(call);
    const feature = this.#o.features().find((each) => each.name === name);
    if (feature === undefined) return this.unlisted(call) !== undefined;
    return !isOwnFeature(feature) && Object.hasOwn(feature.commands, call.slice(name.length + 1));
  }
}

function featureOf(call: string): string {
  return call.slice(0, call.lastIndexOf('.'));
}
