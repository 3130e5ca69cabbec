// Checks the option `together` of `tilemaps()`.
import { InvalidInputError } from '../../base/errors.ts';
import type { Atlas } from '../../world/terrain/atlas.ts';

/** Returns each listed map's list. Node runs world files without checking their types. */
export function checkedTogether(
  names: readonly string[],
  instanced: readonly string[],
  together: unknown,
): Atlas['together'] {
  if (together === undefined) return undefined;
  if (!Array.isArray(together) || !together.every(Array.isArray))
    refuse(together, "pass lists of maps, as in [['inn', 'cellar']]");
  const lists = new Map<string, readonly string[]>();
  for (const list of together as readonly (readonly string[])[]) {
    for (const name of list) {
      if (!names.includes(name)) refuse(name, `name one of ${names.join(', ')}`);
      if (instanced.includes(name))
        refuse(name, 'it is instanced, so join its floors with maps.open(name, { partOf })');
      if (lists.has(name)) refuse(name, 'name each map once, and join the lists that share it');
      lists.set(name, [...list]);
    }
  }
  return lists;
}

function refuse(given: unknown, advice: string): never {
  throw new InvalidInputError(`tilemaps() got ${JSON.stringify(given)} under together: ${advice}`);
}
