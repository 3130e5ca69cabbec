// A change of rules tells a feature about renames, and the operator about lost values.
//
// `handed-over.ts` fills these in, and `authoring/core/hidden-names.ts` implements `Renaming`.
import type { Hiding } from './hidden-values.ts';

/** How a studio's feature keeps hidden state by the names of its tables. Hidden tables have names that begin with `$`. */
export interface Renaming<State = unknown> {
  /** Returns the names that a table, column or field had before, the latest first. */
  earlierNames(state: State, path: string): readonly string[];
  /** Fills the hidden tables of a new state from those of the former one. */
  follow(state: State, former: State, names: MovedNames): void;
}

/** Paths are `table`, `table.column` and `table.column.field`. */
export interface MovedNames {
  /** The next path of each former path that stays. */
  readonly moves: ReadonlyMap<string, string>;
  /** The names that each next path had before, the latest first. */
  readonly earlier: ReadonlyMap<string, readonly string[]>;
  /** Says what the change hides, by the full name of each next table. */
  readonly hidings?: ReadonlyMap<string, Hiding>;
}

/** Values that a change of rules takes away. */
export interface LostValues {
  /** The file deletes a `table` or a `column` on purpose. It just lacks a `hidden` column, whose values are kept. */
  readonly kind: 'table' | 'column' | 'hidden';
  /** With the feature's name, such as `hero.heroes.xp`. A field of an object counts as a column. */
  readonly name: string;
  readonly rows: number;
}

/** Returns the refusal of a file that lacks this column, with the lines to write. */
export function unnamedLossText(name: string): string {
  const column = name.slice(name.lastIndexOf('.') + 1);
  return (
    `${name} has values, and the file lacks it. If you renamed it, write .was('${column}') behind the new name. ` +
    `To delete its values, write \`${column}: removed\` in its place`
  );
}
