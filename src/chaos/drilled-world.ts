// Works out what a drill can play and check in a world, from the features that the world has.
//
// `drill-players.ts` chooses its players by this. The verdict lists what the drill left out.
import { worldFeatures } from '../presets/registry.ts';
import { isConvergent } from '../world/convergent/feature.ts';
import type { Feature } from '../world/core/feature.ts';
import { hasMaps } from '../world/maps/plots.ts';
import { includesStock, studioFeatures } from '../world/core/stock-mark.ts';
import { allowsGifts } from '../world/ledger/trade-limits.ts';

/** Describes what a drill checks with each of these stock features. */
const CHECKED_WITH: Readonly<Record<string, string>> = {
  chat: 'chat channels',
  crafting: 'workshops and rare items',
  auctions: 'auctions',
  mail: 'letters with goods',
  freight: 'items sent through regions',
  land: 'land claims',
};

/** `files` has the features of each world file that the drill runs. It's empty for the demo. */
type Files = readonly { readonly features: readonly Feature[] }[];

/** Returns a test for the stock features that the world has during the whole drill. */
export function lastingStock(files: Files): (name: string) => boolean {
  const worlds = files.length === 0 ? [worldFeatures([])] : files.map(({ features }) => worldFeatures(features));
  return (name) => worlds.every((features) => includesStock(features, name));
}

/** Lists what the drill can't check in this world, each with its reason. */
export function uncheckedIn(files: Files): readonly string[] {
  if (files.length === 0) return [];
  const hasStock = lastingStock(files);
  const own = files.flatMap(({ features }) => studioFeatures(features));
  const who = files.length === 1 ? 'this world' : 'one of the files';
  const unchecked = Object.entries(CHECKED_WITH)
    .filter(([name]) => !hasStock(name))
    .map(([name, what]) => `${what}, because ${who} lacks the stock feature ${name}`);
  if (!hasStock('chat') && !hasStock('crafting') && !own.some(({ promise }) => promise === 'regional')) {
    unchecked.push('writes and reads in regions, because none of your features is regional');
  }
  if (!files.every(({ features }) => allowsGifts(features))) {
    unchecked.push(`the order of gifts between players, because ${who} lacks the option trade: 'gifts'`);
  }
  if (!own.some(isConvergent)) {
    unchecked.push('the CRDT store, because none of your features is convergent or tunable');
  }
  if (files.some(({ features }) => hasMaps(features))) {
    unchecked.push(
      'walks across the edges of regions, because all maps lie in one region',
      'refused steps and places after a failover, because test players keep to the rules and compare no places',
    );
  }
  return unchecked;
}
