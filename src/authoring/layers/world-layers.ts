// Finds the tile layers of a world, and checks them against its maps. `world-maps.ts` gives them to `$plots`.
import { tileGenerator } from '../core/rule-stand-ins.ts';
import { InvalidInputError } from '../../base/errors.ts';
import { LAYERS_MAX } from '../../base/tile-layers.ts';
import type { LayerCode } from '../../world/layers/region-layers.ts';
import type { Atlas } from '../../world/terrain/atlas.ts';
import type { SomeFeature } from '../core/plan.ts';
import type { Layer } from './layer-api.ts';

/** Throws `InvalidInputError` with a sentence for the author. */
export function layersOf(features: Readonly<Record<string, SomeFeature>>, atlas: Atlas | undefined): LayerCode[] {
  const all = [...(atlas?.blueprints.values() ?? [])];
  const maps = all.filter(({ level }) => level === undefined).map(({ name }) => name);
  const layers = Object.entries(features).flatMap(([featureName, feature]) =>
    Object.entries(feature.parts).flatMap(([partName, part]) => {
      if (part.kind !== 'layer') return [];
      const name = `${featureName}.${partName}`;
      const { form, generate, on = maps } = (part as Layer)['~layer'];
      const fault = levelFault(on, atlas) ?? faultOf(feature, on, maps) ?? channelFault(on, atlas);
      if (fault !== undefined) throw new InvalidInputError(`the layer ${name} ${fault}`);
      return [{ name, form, generate: tileGenerator(name, generate), on }];
    }),
  );
  if (layers.length <= LAYERS_MAX) return layers;
  throw new InvalidInputError(`the world has ${layers.length} layers, and ${LAYERS_MAX} are the most: join some`);
}

/** Without `on`, a layer lies on all maps of tiles. */
function levelFault(on: readonly string[], atlas: Atlas | undefined): string | undefined {
  const named = on.length > 0 ? on : [...(atlas?.blueprints.keys() ?? [])];
  const levels = named.filter((name) => atlas?.blueprints.get(name)?.level !== undefined);
  if (levels.length === 0 || (on.length === 0 && levels.length < named.length)) return undefined;
  return `can't lie on "${levels[0]}", because a level has no tiles: keep such things in a table with a t.place`;
}

function channelFault(on: readonly string[], atlas: Atlas | undefined): string | undefined {
  const map = on.find((name) => atlas?.channels?.has(name) === true);
  if (map === undefined) return undefined;
  return `is on "${map}", whose channels would lose their tiles when they close: list other maps under on, or take it out of channels`;
}

function faultOf(feature: SomeFeature, on: readonly string[], maps: readonly string[]): string | undefined {
  if (feature.guarantee !== 'regional') return 'lies in a region: make its feature regional';
  if (feature['~plan'].saved !== undefined) return "can't be in a feature with .savedAs(): move it to another";
  if (maps.length === 0) return 'needs a map: list the result of tilemaps() among the parts';
  const unknown = on.filter((name) => !maps.includes(name));
  return unknown.length === 0 ? undefined : `is on "${unknown[0]}", which is no map: name some of ${maps.join(', ')}`;
}
