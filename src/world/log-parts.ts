// Lets a system feature read a feature that its log may lack. `needs` can't do that, because it makes a feature mandatory.
//
// `group-machine.ts` attaches the log's parts to the surroundings of commands and queries. They are the parts in force at
// the current entry, so every copy and every replay sees the same.
import type { Surroundings } from './feature.ts';
import type { RunningFeature } from './parts.ts';

/** A symbol keeps the parts out of the type that studios see. */
const PARTS: unique symbol = Symbol('parts');

interface WithParts {
  readonly [PARTS]?: () => readonly RunningFeature[];
}

/** `parts` is a function, because a restore or a change of rules replaces the running features. */
export function withParts(here: Surroundings, parts: () => readonly RunningFeature[]): Surroundings & WithParts {
  return { ...here, [PARTS]: parts };
}

/** Returns the features of the log that runs a call, with their states. Callers must not change these states. */
export function partsOf({ here }: { readonly here?: Surroundings & WithParts }): readonly RunningFeature[] {
  return here?.[PARTS]?.() ?? [];
}
