// Checks new code against the maps that a region has stored.
//
// `handed-over.ts` asks in the entry that changes the log's rules, so `publish`, `dev` and `up` all refuse the same files.
// 1. A change deletes a map's rows only if the code lists the map under `removed`.
// 2. A change keeps the size of tiles. `map-edits.ts` checks the drawings.
import { InvalidInputError } from '../../base/errors.ts';
import type { LayerDescription } from '../../base/tile-layers.ts';
import type { Feature } from '../core/feature.ts';
import { type Atlas, blueprintFor, CHANNEL_SIZE_MAX } from '../terrain/atlas.ts';
import { MAP_METRES_MAX } from '../terrain/plot-grid.ts';
import type { PlotRegister } from './plot-register.ts';
import { PLOTS } from '../terrain/terrain.ts';

/** A refusal names at most this many faults, so that it fits into an answer. */
const NAMED_MAX = 3;

/** The feature `$plots` shows its maps, because it has no state to ask while it's disabled. */
export interface PlotsFeature<State = unknown> extends Feature<State> {
  readonly atlas: Atlas;
  readonly layers: readonly LayerDescription[];
}

export function atlasOf(features: readonly Feature[]): Atlas | undefined {
  return (features.find(({ name }) => name === PLOTS) as PlotsFeature | undefined)?.atlas;
}

/** The check reads these parts of `Plots`. */
interface NextPlots {
  readonly maps: { readonly atlas: Atlas };
  readonly register: PlotRegister;
}

/** Throws `InvalidInputError` if `former` is `$plots`, and its next state would lose or shift rows. */
export function mustKeepMaps(former: Feature, state: unknown): void {
  if (former.name !== PLOTS) return;
  const next = state as NextPlots;
  const [before, after] = [(former as PlotsFeature).atlas, next.maps.atlas];
  // An instanced map counts even without instances, so that all regions decide alike.
  const stored = new Map([...before.blueprints.values()].map(({ name, isInstanced }) => [name, isInstanced]));
  // A zone may hear of a map's first channel before it gets the code for that.
  const isChannel = (name: string): boolean =>
    blueprintFor(before, name)?.isInstanced !== true &&
    [before, after].some(({ channels, renamed }) => channels?.has(renamed.get(name) ?? name) === true);
  for (const { name, isInstance, isClosing } of next.register.rows)
    if (!isClosing) stored.set(name, isInstance && !isChannel(name));
  const kept = [...stored].filter(([name]) => !after.removed.includes(name));
  const faults = kept.flatMap(([name, isInstanced]) => mapFault(name, isInstanced, before, after) ?? []);
  const hasTiles = kept.some(([name]) => blueprintFor(before, name)?.level === undefined);
  if (hasTiles && before.metresPerTile !== after.metresPerTile) {
    faults.push(
      `metresPerTile can't change to ${after.metresPerTile}, because every stored place would shift to another tile: ` +
        `write metresPerTile: ${before.metresPerTile} in tilemaps()`,
    );
  }
  if (faults.length > 0) throw new InvalidInputError(faults.slice(0, NAMED_MAX).join('. '));
}

function mapFault(name: string, isInstanced: boolean, before: Atlas, after: Atlas): string | undefined {
  const heir = blueprintFor(after, name);
  if (heir === undefined) {
    const added = [...after.blueprints.values()].filter((each) => !before.blueprints.has(each.name));
    const newName = added.length === 1 ? added[0]?.name : 'newName';
    return (
      `the file lacks the map "${name}", so its rows would be deleted. If you renamed it, add ` +
      `formerly: { ${newName}: '${name}' } to the options of tilemaps(). To delete it, add removed: ['${name}']`
    );
  }
  if (heir.isInstanced !== isInstanced) {
    return (
      `the map "${name}" can't ${isInstanced ? 'stop being' : 'become'} instanced, because its rows would be deleted. ` +
      `To delete them, give the map a new name, and add removed: ['${name}'] to the options of tilemaps()`
    );
  }
  if ((heir.level === undefined) !== ((blueprintFor(before, name) ?? heir).level === undefined)) {
    return (
      `the map "${name}" can't become ${heir.level ? 'a level' : 'a map of tiles'}, because its stored places would be lost. ` +
      `Give the new map another name, and add removed: ['${name}'] to the options of tilemaps()`
    );
  }
  if ((heir.isLarge === true) !== ((blueprintFor(before, name) ?? heir).isLarge === true)) {
    return (
      `the map "${name}" can't grow or shrink past ${MAP_METRES_MAX} metres, because its stored places would move. ` +
      'Add a map with a new name'
    );
  }
  if (before.channels?.has(name) === true && after.channels?.has(heir.name) !== true) {
    return (
      `the map "${name}" can't lose its channels, because its players and rows are on them. ` +
      `To send all players to one channel, write channels: { ${heir.name}: ${CHANNEL_SIZE_MAX} } in tilemaps()`
    );
  }
  if (heir.name === name || !before.blueprints.has(heir.name) || before.renamed.get(name) === heir.name)
    return undefined;
  return `the map "${name}" can't be renamed to "${heir.name}", because the world has both: choose another name`;
}
