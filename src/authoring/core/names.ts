// Finds the name that `world({ … })` gives a feature, because a feature doesn't know its own.
import { InvalidInputError } from '../../base/errors.ts';
import type { EventShape } from '../../wire/events/events.ts';
import type { Catalogue } from '../../wire/economy/item-catalogue.ts';
import type { Feature } from '../../world/core/feature.ts';
import { eventSchema, fallbacksOf, personalEvent } from './event-schema.ts';
import type { SomeFeature } from './plan.ts';
import { partNamed } from './push.ts';

export class Names {
  readonly #names: ReadonlyMap<object, string>;
  readonly #features: Readonly<Record<string, SomeFeature>>;
  /** The sender and all handlers of an event share one shape. */
  readonly #events = new Map<string, EventShape<unknown>>();

  constructor(features: Readonly<Record<string, SomeFeature>>) {
    this.#features = features;
    // The steps of a feature share their parts. Only a stock feature's plan may have others.
    const all = Object.entries(features);
    this.#names = new Map(
      all.flatMap(([name, each]) => [each.parts, each['~plan']?.parts].map((parts) => [parts, name])),
    );
  }

  /** Returns the parts that a feature has in this world. */
  partsOf(name: string): SomeFeature['parts'] | undefined {
    return this.#features[name]?.['~plan'].parts;
  }

  /** `asker` names the feature that uses this one, for messages. */
  of(feature: Pick<SomeFeature, 'parts'>, asker: string): string {
    const name = this.#names.get(feature.parts);
    if (name === undefined) {
      if (isMadeStock(feature)) throw notListed(feature);
      throw new InvalidInputError(
        `"${asker}" works with a feature that is not in this world: add that feature to world({ … })`,
      );
    }
    return name;
  }

  event(from: Pick<SomeFeature, 'parts'>, event: string, asker: string): EventShape<unknown> {
    const sender = this.of(from, asker);
    const name = `${sender}.${event}`;
    const known = this.#events.get(name);
    if (known !== undefined) return known;
    const columns = partNamed(from.parts, event, 'event');
    const shape = {
      name,
      args: eventSchema(columns),
      personal: personalEvent(columns),
      isShared: true,
      fallbacks: fallbacksOf(columns),
    };
    this.#events.set(name, shape);
    return shape;
  }
}

/** A stock feature with options. List it in `stock`, and pass it to `.on` or `mirror`. */
export interface MadeStock<Name extends string = string> extends SomeFeature {
  /** The feature's name. Its calls are named `name.call`. */
  readonly name: Name;
  /** Throws `InvalidInputError` if the feature can't work beside the studio's features. Your rules don't use it. */
  readonly '~stock': (own: readonly SomeFeature[]) => void;
  /** Returns the plan that fits a world. Your rules don't use it. */
  readonly '~planFor'?: (world: StockSetting) => SomeFeature['~plan'];
  /** Returns the hidden features that it needs in other logs. Your rules don't use it. */
  readonly '~helpers'?: (world: StockSetting) => readonly Feature[];
}

/** Describes the world that lists a stock feature with options. */
export interface StockSetting {
  /** The studio's features. */
  readonly own: readonly SomeFeature[];
  readonly hasRealms: boolean;
  readonly catalogue: Catalogue | undefined;
}

export function isMadeStock(value: unknown): value is MadeStock {
  return typeof value === 'object' && value !== null && '~stock' in value;
}

export function notListed({ name }: Pick<MadeStock, 'name'>): InvalidInputError {
  return new InvalidInputError(
    `"${name}" is a stock feature: call ${name}() once, and list its result in world({ … }, { stock: [ … ] })`,
  );
}
