// Refuses a new file that would take values away without naming them.
//
// `publish`, `up`, `dev` and `game.publish` ask before a log changes. They don't ask for a file that the world has had,
// so a rollback goes through. It only hides the values, and the newer file shows them again.
import { isConvergent } from '../../world/convergent/feature.ts';
import type { Feature } from '../../world/core/feature.ts';
import { isOwnFeature } from '../../world/core/stock-mark.ts';
import { type LostValues, unnamedLossText } from '../../world/tables/renaming.ts';
import type { NamedFeatures } from './former-world.ts';
import { retiredLine } from './retired-stock.ts';

/** A refusal names at most this many, so that it fits on a screen. */
const NAMED_MAX = 10;

/** `lost` has the findings of all logs. Returns `undefined` if the file may run. */
export function unnamedLosses(
  lost: readonly LostValues[],
  former: readonly Feature[],
  next: Pick<NamedFeatures, 'features' | 'retired'>,
): string | undefined {
  const hidden = new Set(lost.flatMap(({ kind, name }) => (kind === 'hidden' ? [name] : [])));
  const sentences = [...[...hidden].map(unnamedLossText), ...hiddenInStore(former, next).map(({ refusal }) => refusal)];
  const more = sentences.length > NAMED_MAX ? ` (and ${sentences.length - NAMED_MAX} more)` : '';
  return sentences.length === 0 ? undefined : sentences.slice(0, NAMED_MAX).join('.\n') + more;
}

interface HiddenPart {
  /** Names a feature, a table or a column. */
  readonly name: string;
  readonly refusal: string;
}

/** Lists what a change hides in the CRDT store without naming it. No trial reads the store, so this goes by the code. */
export function hiddenInStore(
  former: readonly Feature[],
  { features, retired = [] }: Pick<NamedFeatures, 'features' | 'retired'>,
): readonly HiddenPart[] {
  return former
    .filter(isOwnFeature)
    .filter(isConvergent)
    .flatMap(({ name, promise, tableFields }) => {
      const next = features.find((each) => each.name === name);
      const stays = `A ${promise} feature can't move values with .was, so put it back`;
      if (next === undefined) {
        const refusal = `the file lacks "${name}". ${stays}, or take it out with \`${retiredLine([...retired, name])}\``;
        return retired.includes(name) ? [] : [{ name, refusal }];
      }
      const { types, removed = [] } = (isConvergent(next) ? next.tableFields : undefined) ?? {};
      const changed = [...(tableFields?.types ?? [])]
        .filter(([path, type]) => types?.get(path) !== type)
        .map(([path]) => path);
      return changed
        .filter((path) => !removed.includes(path) && !changed.some((table) => path.startsWith(`${table}.`)))
        .map((path) => {
          const refusal =
            types?.has(path) === true
              ? `${name}.${path} gets another type, other keys, or its first or last counter, so its values would be lost. Leave it as it was, and add one with another name`
              : `the file lacks ${name}.${path}. ${stays}, or give it up with \`${path.split('.').at(-1)}: removed\``;
          return { name: `${name}.${path}`, refusal };
        });
    });
}
