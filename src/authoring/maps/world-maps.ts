// Finds the maps and the doors of a world, and connects the tables of its regional features with `$plots`.
//
// In a world with maps, every regional feature needs `$plots`, whether it lists the maps or not. Its `move` writes
// stays, and its things vanish with their instance.
import { InvalidInputError } from '../../base/errors.ts';
import { refuseNewCode } from '../../base/former-code.ts';
import type { DoorColumn } from '../../wire/space/map-calls.ts';
import type { Atlas } from '../../world/terrain/atlas.ts';
import { plotIndexes } from '../../world/terrain/placed-rows.ts';
import type { Plots, WorldMaps } from '../../world/maps/plots.ts';
import { PLOTS } from '../../world/terrain/terrain.ts';
import type { Fields, Plan } from '../../world/tables/plan.ts';
import { layersOf } from '../layers/world-layers.ts';
import type { SomeFeature } from '../core/plan.ts';
import { type Table, having, isTable } from '../core/table.ts';
import { digestOf } from './blueprint.ts';
import { refuseOriginals } from './original-places.ts';
import { mayBeKeyedByObject, namingColumnsOf, placedColumnsOf } from './placed-columns.ts';
import { moveOnMaps, onMapOfStay } from './rule-maps.ts';
import { stampSavedPlaces } from './saved-places.ts';
import type { StateExtension } from '../core/state-extension.ts';
import { zonedRulesOf } from '../zones/zoned-rules.ts';
import type { SomeParts } from '../core/some-part.ts';

/** Returns `undefined` for a world without maps. Throws `InvalidInputError` with a sentence for the author. */
export function worldMapsOf(features: Readonly<Record<string, SomeFeature>>): WorldMaps | undefined {
  const entries = Object.entries(features);
  const [atlas, other] = new Set(entries.flatMap(([, { parts }]) => atlasesIn(parts)));
  if (other !== undefined)
    throw new InvalidInputError('a world has one set of maps: call tilemaps() once, and give each feature its result');
  for (const [name, feature] of entries) refuseMisuse(name, feature, atlas !== undefined);
  const layers = layersOf(features, atlas);
  if (atlas === undefined) return undefined;
  const hearers = entries.filter(([, feature]) => feature['~plan'].opened !== undefined).map(([name]) => name);
  const editions = [...atlas.blueprints.values()].map(({ name, isInstanced, edition }) => [name, isInstanced, edition]);
  const doorColumns = entries.flatMap(([name, { parts }]) => doorColumnsIn(name, parts));
  if (atlas.doubt !== undefined) refuseNewCode(atlas.doubt);
  const digest = digestOf([editions, atlas.start, hearers, ...(atlas.channels?.keys() ?? [])]);
  return { atlas, layers, doorColumns, digest };
}

export function atlasesIn(parts: SomeParts): readonly Atlas[] {
  return Object.values(parts).flatMap((part) => ('~atlas' in part ? [part['~atlas'] as Atlas] : []));
}

/** Adds the indexes by which `$plots` finds a table's rows. */
export function withPlotIndexes(plan: Plan<Fields>, table: Table, maps: WorldMaps | undefined): Plan<Fields> {
  const columns = maps && placedColumnsOf(table);
  if (maps === undefined || columns === undefined) return plan;
  const many = { ...plan.many, ...plotIndexes(columns, maps.atlas.unitsPerTile) };
  return {
    ...plan,
    many,
    ...(plan.manyOf === undefined ? {} : { manyOf: [...plan.manyOf, ...columns.morePlaces, ...columns.blocking] }),
  };
}

export interface WithPlots {
  /** It's `undefined` in a world without maps. */
  readonly plots?: Plots | undefined;
}

/** Shows `$plots` the tables of a feature's new state, and lets its rules move players on maps. */
export const tablesOnMaps: StateExtension = {
  open(state): WithPlots {
    const { feature, needed, tables, undoLog, call, members } = state;
    const { maps } = feature.plan;
    const plots = needed.get(PLOTS) as Plots | undefined;
    // An export loads removed features with their former code. Their rows stand on no map.
    if (maps === undefined || plots?.maps !== maps) return { plots };
    for (const { part, table, stored } of tables) {
      const columns = placedColumnsOf(table);
      const isLively = feature.plan.due.some(({ at }) => at.split('.')[0] === part);
      const lasting = { table: stored, naming: namingColumnsOf(table), isLively };
      if (columns !== undefined) plots.register.placed.add({ ...columns, ...lasting, undoLog });
      else if (lasting.naming.length > 0 && mayBeKeyedByObject(table)) plots.register.placed.addKeyed(lasting);
    }
    stampSavedPlaces(plots.register, state);
    const zoned = zonedRulesOf(call);
    if (zoned !== undefined) zoned.plots = plots;
    call.correctPlaces = (entry) => onMapOfStay(plots, entry);
    members['move'] = moveOnMaps(plots, call);
    if (plots.channels !== undefined) refuseOriginals(plots, state);
    return { plots };
  },
};

function refuseMisuse(name: string, { guarantee, parts, '~plan': plan }: SomeFeature, hasMaps: boolean): void {
  const [door] = doorColumnsIn(name, parts);
  if (guarantee !== 'regional' && (plan.opened !== undefined || atlasesIn(parts).length > 0))
    throw new InvalidInputError(`"${name}" is ${guarantee} and uses maps, which lie in a region: make it regional`);
  if (hasMaps || (door === undefined && plan.opened === undefined)) return;
  const what = door === undefined ? `"${name}" has .opened` : `${door.of}.${door.column} blocks tiles`;
  throw new InvalidInputError(`${what}, but the world has no maps: list the result of tilemaps() among the parts`);
}

function doorColumnsIn(feature: string, parts: SomeParts): readonly DoorColumn[] {
  return Object.entries(parts).flatMap(([name, part]) => {
    if (!isTable(part)) return [];
    const doors = having(part, 'blocks').map((column) => ({ of: `${feature}.${name}`, column }));
    if (doors.length === 0 || placedColumnsOf(part) !== undefined) return doors;
    throw new InvalidInputError(`rows of ${feature}.${name} block tiles, but stand nowhere: add a column t.place`);
  });
}
