// Converts an entity of an LDtk level to the fields that Tiled would write for an object.
//
// `ldtk-project.ts` calls it. Worlds store the IDs of objects, so the ID of an entity must never change.
import { createHash } from 'node:crypto';
import { isObject } from '../../wire/json-checks.ts';
import { REPEATED_IDS } from '../tiled/tiled-map.ts';
import { type Fields, shown, TiledPart } from '../tiled/tiled-part.ts';
import { offsetOf } from './level-tiles.ts';

interface Surroundings {
  readonly layer: TiledPart;
  /** The names of the project's levels, by their `iid`. LDtk 1.0 kept it when it duplicated a level. */
  readonly names: ReadonlyMap<string, readonly string[]>;
  /** The side of the map's tiles, in pixels. */
  readonly side: number;
}

export function entityAsObject(entity: TiledPart, around: Surroundings): Fields {
  const [name, iid] = [entity.text('__identifier'), entity.text('iid')];
  if (iid === '') throw entity.damage('an entity has no "iid"');
  const [width, height] = [entity.number('width'), entity.number('height')];
  const [[x = 0, y = 0], [pivotX = 0, pivotY = 0]] = [entity.numbers('px'), entity.numbers('__pivot')];
  return {
    id: createHash('sha256').update(iid).digest().readUInt32BE() % REPEATED_IDS,
    name,
    // LDtk capitalises identifiers, but the engine knows `spawn` and `door`.
    type: name.toLowerCase(),
    x: x - pivotX * width,
    y: y - pivotY * height,
    width,
    height,
    properties: [
      { name: 'iid', value: iid },
      ...entity.parts('fieldInstances', []).flatMap((field) => propertiesOf(field, around)),
    ],
  };
}

/** Leaves out the fields and items that have no value. */
function propertiesOf(field: TiledPart, around: Surroundings): readonly Fields[] {
  const [name, given] = [field.text('__identifier'), field.fields['__value'] ?? null];
  const all = Array.isArray(given)
    ? given.map((value: unknown, at) => ({ name: `${name}.${at}`, value }))
    : [{ name, value: given }];
  return all.map((each) => ({ ...each, value: valueOf(each.value, around) })).filter(({ value }) => value !== null);
}

function valueOf(value: unknown, { layer, names, side }: Surroundings): unknown {
  if (!isObject(value)) return value;
  const part = new TiledPart(value, layer.place);
  if (part.has('entityIid')) {
    // LDtk writes "?" for the level of a deleted entity.
    const [level, twin] = names.get(part.text('levelIid')) ?? [];
    if (twin !== undefined)
      throw layer.refusal(
        `a reference leads to ${shown(level)} or ${shown(twin)}, because both have the same iid. ` +
          'Duplicate one of these levels in a newer LDtk, and delete its original.',
      );
    return level === undefined ? null : { iid: part.text('entityIid'), level };
  }
  if (!part.has('cx')) return value;
  const middle = (axis: 'x' | 'y'): number =>
    ((part.number(`c${axis}`) + 0.5) * layer.number('__gridSize') + offsetOf(layer)[axis]) / side;
  return { x: middle('x'), y: middle('y') };
}
