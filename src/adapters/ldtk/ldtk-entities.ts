// Converts an entity of an LDtk level to the fields that Tiled would write for an object.
//
// `ldtk-project.ts` calls it. Worlds store the IDs of objects, so the ID of an entity must never change.
import { createHash } from 'node:crypto';
import { isObject } from '../../wire/json-checks.ts';
import { REPEATED_IDS } from '../tiled/tiled-map.ts';
import { type Fields, TiledPart } from '../tiled/tiled-part.ts';

interface Surroundings {
  readonly layer: TiledPart;
  /** The names of the project's levels, by their `iid`. */
  readonly names: ReadonlyMap<string, string>;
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
  return all.filter(({ value }) => value !== null).map((each) => ({ ...each, value: valueOf(each.value, around) }));
}

function valueOf(value: unknown, { layer, names, side }: Surroundings): unknown {
  if (!isObject(value)) return value;
  const part = new TiledPart(value, layer.place);
  if (part.has('entityIid')) return { iid: part.text('entityIid'), level: names.get(part.text('levelIid')) ?? '' };
  if (!part.has('cx')) return value;
  const middle = (cell: string, offset: string): number =>
    ((part.number(cell) + 0.5) * layer.number('__gridSize') + layer.number(offset, 0)) / side;
  return { x: middle('cx', '__pxTotalOffsetX'), y: middle('cy', '__pxTotalOffsetY') };
}
