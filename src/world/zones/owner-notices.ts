// Reports the owners of a region's tiles to the primary of a zoned log.
//
// `$zones` sends the notice with each entry that changes them, so it arrives once a majority has that entry.
// No player gets it.
import type { TileOwners } from '../../base/zone-tiles.ts';
import type { Notice } from '../../protocols/state-machine.ts';

/** No push of a feature has this name. The notice's value is the log's `TileOwners`. */
export const OWNERS_PUSH = '$owners';

export function ownersNotice(owners: TileOwners): Notice {
  return { player: 0, push: OWNERS_PUSH, value: owners };
}

/** Returns the owners that a notice reports, or `undefined` for any other notice. */
export function ownersIn({ push, value }: Notice): TileOwners | undefined {
  return push === OWNERS_PUSH ? (value as TileOwners) : undefined;
}
