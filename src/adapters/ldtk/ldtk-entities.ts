// Converts an entity of an LDtk level to the fields that Tiled would write for an object.
//
// `ldtk-project.ts` calls it. Worlds store the IDs of objects, so the ID of an entity must never change.
import { createHash } from 'node:crypto';
import { isObject } from '../../wire/json-checks.ts';
import { REPEATED_IDS } from '../tiled/tiled-map.ts';
import { type Fields, shown, TiledPart } from '../tiled/tiled-part.ts';
import { offsetOf } from './level-tiles.ts';

/** An entity with this field keeps its ID when another's `iid` gives the same one. A world's refusal names the field. */
const ID_FIELD = 'objectId';
/** A map has no higher IDs. */
const CHOSEN_ID_MAX = 2 ** 20 - 1;

interface Surroundings {
  readonly layer: TiledPart;
  /** The names of the project's levels, by their `iid`. LDtk 1.0 kept it when it duplicated a level. */
  readonly names: ReadonlyMap<string, readonly string[]>;
  /** The side of the map's tiles, in pixels. */
  readonly side: number;
  /** The result of `chosenIdsIn`. */
  readonly chosenIds: ReadonlySet<number>;
}

/** Returns the IDs that a level's entities have in their field `objectId`. */
export function chosenIdsIn(layers: readonly TiledPart[]): ReadonlySet<number> {
  const ids = new Set<number>();
  for (const layer of layers) {
    for (const id of layer.parts('entityInstances', []).flatMap((entity) => chosenIdOf(entity) ?? [])) {
      if (ids.has(id))
        throw layer.refusal(`two entities have the ${ID_FIELD} ${id}. Clear that field in the newer one.`);
      ids.add(id);
    }
  }
  return ids;
}

/** LDtk writes 0 for an empty field that can't be null. */
function chosenIdOf(entity: TiledPart): number | undefined {
  const field = entity.parts('fieldInstances', []).find((each) => each.text('__identifier') === ID_FIELD);
  const id = field?.fields['__value'] ?? 0;
  if (typeof id === 'number' && Number.isInteger(id) && id >= 0 && id <= CHOSEN_ID_MAX) return id || undefined;
  throw entity.refusal(
    `the field ${ID_FIELD} of ${shown(entity.text('__identifier'))} sets an object's ID, ` +
      `so it must be an Integer from 1 to ${CHOSEN_ID_MAX}. Rename the field if it means something else.`,
  );
}

function idOf(iid: string, { chosenIds }: Surroundings): number {
  let id = createHash('sha256').update(iid).digest().readUInt32BE() % REPEATED_IDS;
  if (chosenIds.has(id)) id += REPEATED_IDS;
  while (chosenIds.has(id)) id += 1;
  return id;
}

export function entityAsObject(entity: TiledPart, around: Surroundings): Fields {
  const [name, iid] = [entity.text('__identifier'), entity.text('iid')];
  if (iid === '') throw entity.damage('an entity has no "iid"');
  const [width, height] = [entity.number('width'), entity.number('height')];
  const [[x = 0, y = 0], [pivotX = 0, pivotY = 0]] = [entity.numbers('px'), entity.numbers('__pivot')];
  return {
    id: chosenIdOf(entity) ?? idOf(iid, around),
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
