// Lists the values of an IntGrid layer, and says when their names leave doubt about what blocks.
//
// `level-tiles.ts` calls it.
import { WALL, WATER } from '../../base/tile-grid.ts';
import { asCode, COLLISIONS, listed, valueOfName } from '../tiled/map-walls.ts';
import { shown, type TiledPart } from '../tiled/tiled-part.ts';

export interface GridValue {
  readonly id: number;
  /** A value without an identifier is named by its number. */
  readonly type: string;
  /** It's empty outside a named group. */
  readonly group: string;
}

export function valuesOf(definition: TiledPart): readonly GridValue[] {
  const groups = definition.parts('intGridValuesGroups', []);
  return definition.parts('intGridValues').map((value) => {
    const id = value.integer('value', 1);
    const group = groups.find((each) => each.number('uid') === value.number('groupUid', 0));
    return { id, type: value.text('identifier') || String(id), group: group?.text('identifier') ?? '' };
  });
}

/** A layer that is named to block may also have ladders or floors. Returns the sentences for that case. */
export function doubtAbout(
  layer: string,
  values: readonly GridValue[],
  isPainted: (id: number) => boolean,
): string | undefined {
  const usual = COLLISIONS.test(layer) ? WALL : valueOfName(layer);
  const unclear = values.find((value) => isPainted(value.id) && kindOf(value) === undefined);
  if (usual === undefined || unclear === undefined || values.length === 1) return undefined;
  // The example picks by class, because a value may have the name of its whole layer.
  const parts = Object.entries({ walls: WALL, water: WATER }).flatMap(([part, kind]) => {
    const named = values.filter((value) => kindOf(value) === kind);
    const picks = (named.length === 0 && kind === usual ? [unclear] : named).map(({ type }) => asCode({ class: type }));
    return picks.length === 0 ? [] : `${part}: [${picks.join(', ')}]`;
  });
  return (
    `the value ${shown(unclear.type)} of the layer ${shown(layer)} may be ground. ` +
    `Its values are ${listed(values.map(({ type }) => shown(type)))}. ` +
    `List all that blocks in the options of tilemaps(), as in blocks: { ${parts.join(', ')} }.`
  );
}

function kindOf({ type, group }: GridValue): number | undefined {
  return valueOfName(type) ?? valueOfName(group);
}
