// Generates what a game reads on a map: the things of a table, the tiles of a layer, and poses.
//
// `feature-class.ts` calls it.
import type { LayerShape, TableShape } from '../feature-shape.ts';
import { pascalCase } from '../names.ts';
import type { ObjectShape, Shape } from '../shapes.ts';
import { type OpenClass, parametersOf } from './call-members.ts';
import type { ClassType } from './feature-types.ts';
import { type ScriptType, TEXT } from './script-type.ts';
import { block, classOf, doc, type Lines, literal, Scope, snakeCase, within } from './spelling.ts';

/** The class has only the key and the `.seen` columns. They share their types with the table's `row`. */
export function declareThing({ types }: OpenClass, table: TableShape, row: ClassType): void {
  const { seen, fullName } = table;
  if (seen === undefined) return;
  const type = types.className(`${pascalCase(table.name)}Thing`);
  const names = new Scope(['from', 'of', 'thing_in', 'thing', 'key']);
  const keyType = row.fields.find(({ key }) => key === table.key)?.held ?? TEXT;
  const columns = row.fields
    .filter(({ key }) => seen.includes(key))
    .map(({ key, held }) => property(names.member(snakeCase(key)), held, held.read(`thing.row.get(${literal(key)})`)));
  const from = [
    ...doc('Returns null for null, and for a thing of another table.'),
    ...block(`static func from(_thing: BlueMarbleThing) -> ${type}`, [
      `return ${type}.new(_thing) if _thing != null and _thing.table == TABLE else null`,
    ]),
  ];
  const of = [
    ...doc("Reads a figure's own thing, or the row that its player has in this table. It's null if there is neither."),
    ...block(`static func of(_figure: BlueMarbleFigure) -> ${type}`, ['return from(thing_in(_figure, TABLE))']),
  ];
  types.declare(
    classOf(`A thing of the table ${fullName}. Its columns follow the thing's changes.`, type, 'BlueMarbleSeenRow', [
      [`const TABLE := ${literal(fullName)}`],
      [...property('key', keyType, keyType.read('thing.key')), ...columns.flat()],
      from,
      of,
    ]),
  );
}

export function layerMethod({ scope, types }: OpenClass, { name, fullName, columns }: LayerShape): Lines {
  const type = types.className(`${pascalCase(name)}Tile`);
  const names = new Scope();
  const properties = columns.flatMap(({ key, shape }) => {
    const held = types.held(shape, `${type.slice(1)}${pascalCase(key)}`);
    return property(names.member(snakeCase(key)), held, columnOf(key, shape, held));
  });
  types.declare(
    classOf(`The columns that players see of a tile of the layer ${fullName}.`, type, 'RefCounted', [
      [...properties, 'var _tile: BlueMarbleLayerTile'],
      block('func _init(_given: BlueMarbleLayerTile) -> void', ['_tile = _given']),
    ]),
  );
  return [
    ...doc(`Returns the tile of the layer ${fullName} under a point. It's null outside the map's loaded areas.`),
    ...block(`func ${scope.member(`${snakeCase(name)}_at`)}(point: Vector2) -> ${type}`, [
      `var _tile := _tile_at(${literal(fullName)}, point)`,
      `return null if _tile == null else ${type}.new(_tile)`,
    ]),
  ];
}

export function poseMethods({ scope, types }: OpenClass, shape: ObjectShape): readonly Lines[] {
  const pose = types.class(shape, 'Pose', 'What a player shows to those in sight.');
  const { docs, declared, args } = parametersOf(pose.fields, { isObject: true }, []);
  const setter = [
    ...doc("Shows others the player's pose. Call it as often as you like: the client sends changes."),
    ...docs,
    ...block(`func ${scope.member('set_pose')}(${declared.join(', ')}) -> void`, within('_set_pose(', args, ')')),
  ];
  const getter = [
    ...doc("Returns a player's last pose. It's null for a thing, and for a player who has set none."),
    ...block(`func ${scope.member('pose_of')}(figure: BlueMarbleFigure) -> ${pose.type}`, [
      `return null if figure == null or figure.pose.is_empty() else ${pose.read('figure.pose')}`,
    ]),
  ];
  return [setter, getter];
}

function columnOf(key: string, { kind }: Shape, held: ScriptType): string {
  const read = `_tile.${kind}(${literal(key)})`;
  return kind === 'word' ? held.read(read) : read;
}

function property(name: string, { type, holds }: ScriptType, value: string): Lines {
  const about = doc(holds === undefined ? '' : `${holds} or null.`);
  return [...about, ...block(`var ${name}: ${type}`, block('get', [`return ${value}`]))];
}
