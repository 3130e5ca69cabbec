// Generates the class by which a game reads the things of one table.
//
// `feature-types.ts` declares it. It has only the key and the `.seen` columns, so reading another column doesn't compile.
import type { ShownTable } from '../wire/calls/world-description.ts';
import { type CSharpType, LIBRARY, TEXT } from './held-value.ts';
import { block, docLine, INHERITED, literal, pascalCase, Scope } from './spelling.ts';

interface Column {
  readonly key: string;
  readonly held: CSharpType;
}

/** `of` is `feature.table`. `columns` are those of the table's row class, whose types this class shares. */
export function thingClass(type: string, of: string, table: ShownTable, columns: readonly Column[]): readonly string[] {
  const scope = new Scope([...INHERITED, type, 'From', 'Thing', 'Key']);
  // Several key columns travel as one text.
  const keyType = columns.find(({ key }) => table.key.length === 1 && key === table.key[0])?.held ?? TEXT;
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
