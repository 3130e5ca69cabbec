// Refuses a rule that takes the original of a map with channels for a real map. No player and no thing is there.
//
// `rule-maps.ts` checks the places of its methods, and `world-maps.ts` adds the other checks to each regional feature.
import type { LatLon } from '../../base/earth.ts';
import { InvalidInputError } from '../../base/errors.ts';
import type { Plots } from '../../world/maps/plots.ts';
import type { NewState } from '../core/state-extension.ts';
import { mayKeepOriginal, placedColumnsOf } from './placed-columns.ts';

/** `who` begins the sentence for the author. */
export function mustBeOnChannel({ register }: Plots, who: string, ...places: readonly unknown[]): void {
  for (const place of places) {
    const map = place ? register.at(place as LatLon) : undefined;
    if (map?.isOriginal !== true) continue;
    throw new InvalidInputError(
      `${who} got a place of maps.get('${map.name}'), but that map has channels, so no player is there: ` +
        'take the place from maps.of(player), or from the map of .opened',
    );
  }
}

export function refuseOriginals(plots: Plots, { tables, call }: NewState): void {
  for (const { table, stored, views } of tables) {
    if (placedColumnsOf(table) === undefined || mayKeepOriginal(table)) continue;
    for (const view of views) view.checkPlace = (place) => mustBeOnChannel(plots, stored.name, place);
  }
  call.checkPlace = (who, place) => mustBeOnChannel(plots, who, place);
}
