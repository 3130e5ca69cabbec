// Generates the class by which a game reads the things of one table.
//
// `feature-types.ts` declares it. It has only the key and the `.seen` columns, so reading another column doesn't compile.
import type { TableShape } from '../feature-shape.ts';
import { pascalCase } from '../names.ts';
import { type CSharpType, LIBRARY, TEXT } from './held-value.ts';
import { block, docLine, INHERITED, literal, Scope } from './spelling.ts';

interface Column {
  readonly key: string;
  readonly held: CSharpType;
}

/** `columns` are those of the table's row class, whose types this class shares. */
export function thingClass(type: string, table: TableShape, columns: readonly Column[]): readonly string[] {
  const scope = new Scope([...INHERITED, type, 'From', 'Thing', 'Key']);
  const of = table.fullName;
  const keyType = columns.find(({ key }) => key === table.key)?.held ?? TEXT;
  const seen = columns
    .filter(({ key }) => table.seen?.includes(key))
    .map(({ key, held }) => [
      `public ${held.type} ${scope.claim(pascalCase(key))} => ${held.read(`this.Thing.Row[${literal(key)}]`)};`,
    ]);
  return block(
    [
      docLine(`A thing of the table ${of}. Its columns follow the thing's changes.`),
      `public sealed partial class ${type}`,
    ],
    [
      block([`private ${type}(${LIBRARY}.Thing thing)`], [['this.Thing = thing;']]),
      [
        docLine('Returns null for a thing of another table.'),
        `public static ${type} From(${LIBRARY}.Thing thing) => thing?.Of == ${literal(of)} ? new ${type}(thing) : null;`,
      ],
      [`public ${LIBRARY}.Thing Thing { get; }`],
      [`public ${keyType.type} Key => ${keyType.read('this.Thing.Key')};`],
      ...seen,
    ],
  );
}
