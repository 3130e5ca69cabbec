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
  const maps = [...(atlas?.blueprints.keys() ?? [])];
  const layers = Object.entries(features).flatMap(([featureName, feature]) =>
    Object.entries(feature.parts).flatMap(([partName, part]) => {
      if (part.kind !== 'layer') return [];
      const name = `${featureName}.${partName}`;
      const { form, generate, on = maps } = (part as Layer)['~layer'];
      const fault = faultOf(feature, on, maps) ?? channelFault(on, atlas);
      if (fault !== undefined) throw new InvalidInputError(`the layer ${name} ${fault}`);
      return [{ name, form, generate: tileGenerator(name, generate), on }];
    }),
  );
  if (layers.length <= LAYERS_MAX) return layers;
  throw new InvalidInputError(`the world has ${layers.length} layers, and ${LAYERS_MAX} are the most: join some`);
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
