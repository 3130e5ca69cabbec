// A studio's features whose code changes: each keeps what players put there, and things can be counted.
//
// `evolving-world.ts` makes worlds of them. An answer shows which rules decided, and no other version can read
// it. In each version a thing weighs ten times what it did before: a state that is taken for another's is wrong.
import { done } from '../../base/errors.ts';
import { type Shape, shape } from '../../wire/calls/call-shape.ts';
import { integer, nothing } from '../../wire/schema.ts';
import { command, type Feature, query } from '../../world/core/feature.ts';

/** All answers of a version are below those of the next one. */
const ANSWERS_MAX = 1_000_000_000;
const RULES_MAX = 10;
const HEAVIER = 10;
const THINGS_MAX = 1_000_000;

/** By player, what all his things weigh together. */
export type Hoard = Map<number, number>;

export interface HoardCode {
  readonly name: string;
  readonly promise: Feature['promise'];
  readonly version: number;
  /** Another one at the same version is a rule that was corrected. */
  readonly rule: number;
  readonly formerly?: string;
  /** In the place of what makes a sound state out of an older one. */
  readonly migrate?: (former: Hoard) => Hoard;
}

/** How many things there are in all: asked and answered alike in every version. */
export const countThings: Shape<null, number> = shape(nothing, integer(0, THINGS_MAX), []);

export function hoard({ name, promise, version, rule, formerly, migrate }: HoardCode): Feature {
  const weight = weightIn(version);
  const answers = integer(version * ANSWERS_MAX, (version + 1) * ANSWERS_MAX - 1);
  const feature: Feature<Hoard> = {
    name,
    promise,
    version,
    needs: [],
    ...(formerly === undefined ? {} : { formerly }),
    migrate: Object.fromEntries(
      Array.from({ length: version - 1 }, (_, older) => [older + 1, migrate ?? heavier(weight / weightIn(older + 1))]),
    ),
    commands: {
      put: command('player', shape(nothing, answers, []), (things: Hoard, _none, { player }) => {
        const weighs = (things.get(player) ?? 0) + weight;
        things.set(player, weighs);
        return done(version * ANSWERS_MAX + weighs * RULES_MAX + rule);
      }),
    },
    queries: {
      count: query('service', countThings, (things: Hoard) => {
        return done([...things.values()].reduce((sum, weighs) => sum + weighs, 0) / weight);
      }),
    },
    create: () => new Map(),
    advance() {},
    save(things, writer) {
      writer.varint(things.size);
      for (const [player, weighs] of things) writer.varint(player).varint(weighs);
    },
    *load(reader) {
      const things: Hoard = new Map();
      for (let left = reader.varint(); left > 0; left--) things.set(reader.varint(), reader.varint());
      return things;
    },
  };
  return feature as Feature;
}

/** The names of today's hoards, by all names that they have had. */
export function hoardsAmong(features: readonly Feature[]): ReadonlyMap<string, string> {
  const hoards = features.filter(({ queries }) => queries['count']?.value === countThings.value);
  return new Map(
    hoards.flatMap(({ name, formerly = name }) => [
      [formerly, name],
      [name, name],
    ]),
  );
}

function weightIn(version: number): number {
  return HEAVIER ** (version - 1);
}

function heavier(times: number): (former: Hoard) => Hoard {
  return (former) => new Map([...former].map(([player, weighs]) => [player, weighs * times]));
}
