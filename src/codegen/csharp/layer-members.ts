// Generates the method and the struct by which a game reads the tiles of one layer.
//
// `feature-class.ts` calls it. A read allocates nothing and never throws, so a game can draw thousands of tiles in a frame.
import type { LayerShape } from '../feature-shape.ts';
import { pascalCase } from '../names.ts';
import type { Shape } from '../shapes.ts';
import type { FeatureTypes } from './feature-types.ts';
import { type CSharpType, LIBRARY } from './held-value.ts';
import { block, docLine, INHERITED, literal, Scope } from './spelling.ts';

interface Owner {
  readonly scope: Scope;
  readonly types: FeatureTypes;
}

export interface LayerMembers {
  /** Declares the field that holds the library's layer. */
  readonly field: string;
  /** Sets that field in the constructor. */
  readonly made: string;
  readonly members: readonly (readonly string[])[];
}

export function layerMembers(
  { scope, types }: Owner,
  { name: layer, fullName: full, columns }: LayerShape,
): LayerMembers {
  const [method, type] = [scope.claim(`${pascalCase(layer)}At`), scope.claim(`${pascalCase(layer)}Tile`)];
  const names = new Scope([...INHERITED, type]);
  const properties = columns.map(({ key, shape }) => {
    const held = types.held(shape, `${type}${pascalCase(key)}`);
    return [`public ${held.type} ${names.claim(pascalCase(key))} => ${reading(key, shape, held)};`];
  });
  const field = `_layer${method}`;
  const getter = block(
    [
      docLine(
        `Returns the tile of the layer ${full} under a point. It's null outside Map.Areas, or without that layer.`,
      ),
      `public ${type}? ${method}(${LIBRARY}.TilePoint point)`,
    ],
    [
      [
        `${LIBRARY}.LayerTile? _tile = ${field}.Get(point);`,
        `return _tile == null ? default(${type}?) : new ${type}(_tile.Value);`,
      ],
    ],
  );
  const struct = block(
    [docLine(`The columns that players see of a tile of the layer ${full}.`), `public partial struct ${type}`],
    [
      properties.length === 0 ? [] : [`private readonly ${LIBRARY}.LayerTile _tile;`],
      block([`internal ${type}(${LIBRARY}.LayerTile tile)`], [properties.length === 0 ? [] : ['_tile = tile;']]),
      ...properties,
    ],
  );
  return {
    field: `private readonly ${LIBRARY}.MapLayer ${field};`,
    made: `${field} = client.Position.Layer(${literal(full)});`,
    members: [getter, struct],
  };
}

function reading(column: string, { kind }: Shape, held: CSharpType): string {
  const key = literal(column);
  return (
    held.readWord?.(`_tile.Word(${key}, null)`) ??
    (kind === 'flag' ? `_tile.Flag(${key}, false)` : `_tile.Integer(${key}, 0)`)
  );
}
