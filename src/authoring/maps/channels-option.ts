// Checks the option `channels` of `tilemaps()`.
import { InvalidInputError } from '../../base/errors.ts';
import { type Atlas, CHANNEL_SIZE_MAX, MAPS_MAX } from '../../world/terrain/atlas.ts';
import { MAP_METRES_MAX } from '../../world/terrain/plot-grid.ts';

/** Returns each listed map's size. Node runs world files without checking their types. */
export function checkedChannels(
  { blueprints, together }: Pick<Atlas, 'blueprints' | 'together'>,
  channels: unknown,
): Atlas['channels'] {
  if (channels === undefined) return undefined;
  if (typeof channels !== 'object' || channels === null || Symbol.iterator in channels)
    refuse(channels, 'pass the number of players for each map, as in { town: 25 }');
  const sizes = new Map(Object.entries(channels as Readonly<Record<string, number>>));
  for (const [name, size] of sizes) {
    const blueprint = blueprints.get(name);
    if (blueprint === undefined) refuse(name, `name one of ${[...blueprints.keys()].join(', ')}`);
    if (blueprint.isInstanced) refuse(name, 'it is instanced, so make its copies with maps.open(name)');
    if (blueprint.isLarge === true) refuse(name, `only maps of up to ${MAP_METRES_MAX} metres can have copies`);
    if (together?.has(name) === true) refuse(name, "its copies wouldn't be joined, so take it out of together");
    if (!Number.isInteger(size) || size < 1 || size > CHANNEL_SIZE_MAX)
      refuse({ [name]: size }, `pass a whole number of players, from 1 to ${CHANNEL_SIZE_MAX}`);
  }
  if (blueprints.size + sizes.size > MAPS_MAX)
    refuse(`${sizes.size} maps`, `each counts twice towards the ${MAPS_MAX} maps of a world, so list fewer`);
  return sizes.size === 0 ? undefined : sizes;
}

function refuse(given: unknown, advice: string): never {
  throw new InvalidInputError(`tilemaps() got ${JSON.stringify(given)} under channels: ${advice}`);
}
