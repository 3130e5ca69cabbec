// Generates the method and the struct by which a game reads the tiles of one layer.
//
// `feature-class.ts` calls it. A read allocates nothing and never throws, so a game can draw thousands of tiles in a frame.
import type { ShownForm, ShownLayer } from '../wire/calls/world-description.ts';
import type { FeatureTypes } from './feature-types.ts';
import { type CSharpType, LIBRARY } from './held-value.ts';
import { block, docLine, INHERITED, literal, pascalCase, Scope } from './spelling.ts';

interface Owner {
  /** The feature's name in the world. */
  readonly name: string;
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

export function layerMembers({ name, scope, types }: Owner, layer: string, { columns }: ShownLayer): LayerMembers {
  const full = `${name}.${layer}`;
  const [method, type] = [scope.claim(`${pascalCase(layer)}At`), scope.claim(`${pascalCase(layer)}Tile`)];
  const names = new Scope([...INHERITED, type]);
  const properties = Object.entries(columns).flatMap(([column, form]) => {
    // A later release may have other kinds of columns.
    if (form.kind !== 'word' && form.kind !== 'flag' && form.kind !== 'integer') return [];
    const held = types.held(form, `${type}${pascalCase(column)}`);
    return [[`public ${held.type} ${names.claim(pascalCase(column))} => ${reading(column, form, held)};`]];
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

function reading(column: string, { kind }: ShownForm, held: CSharpType): string {
  const key = literal(column);
  return (
    held.readWord?.(`_tile.Word(${key}, null)`) ??
    (kind === 'flag' ? `_tile.Flag(${key}, false)` : `_tile.Integer(${key}, 0)`)
  );
}
