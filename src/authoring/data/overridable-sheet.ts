// The columns of a data table whose cells staff can override, and the guard that keeps rules from the file's values.
//
// `data-table.ts` makes one for the option `overridable`, and `settings()` puts its cells into the calendar.
// Invariant: no rule sees the file's value of such a column, except through `settings()`. So all see the same price.
import { InvalidInputError } from '../../base/errors.ts';
import { ruleUnderWay } from '../../base/rule-guard.ts';
import { standIn } from '../../base/sealing/stand-in.ts';
import { isWithinBudget } from '../../base/step-budget.ts';
import type { Columns } from '../../wire/columns.ts';
import { type DataRow, namesWith } from './checked-rows.ts';
import { quoted } from './given-rows.ts';
import { type DataOrigin, valuesAt } from './references.ts';

export interface SheetFile {
  readonly rows: readonly DataRow[];
  readonly columns: Columns;
  readonly origin: DataOrigin;
}

interface Referring {
  /** The column, and then fields of its objects. */
  readonly path: readonly string[];
  readonly keys: ReadonlySet<unknown>;
  readonly target: string;
}

export class OverridableSheet {
  readonly file: SheetFile;
  readonly overridable: readonly string[];
  /** Has the place of each row by its key. Commas join several key columns. */
  readonly places: ReadonlyMap<string, number>;
  readonly #referring: Referring[] = [];

  /** Throws `InvalidInputError` with a sentence for the author. */
  constructor(file: SheetFile, overridable: readonly string[]) {
    const { rows, columns, origin } = file;
    const keys = namesWith(columns, 'key');
    const fault = faultIn(columns, overridable);
    if (fault !== undefined) throw new InvalidInputError(`${origin.name} ${fault}`);
    this.file = file;
    this.overridable = [...new Set(overridable)];
    this.places = new Map(rows.map((row, place) => [keys.map((key) => row[key]).join(), place]));
    if (this.places.size < rows.length)
      throw new InvalidInputError(`${origin.name} has keys that look alike: leave commas out of its key columns`);
  }

  /** Returns the file's rows, whose overridable cells throw in a rule. */
  guardedRows(): readonly DataRow[] {
    const guarded = this.file.rows.map((row) => {
      const copy = { ...row };
      for (const column of this.overridable) {
        const get = (): unknown => {
          this.refuseInRule(column);
          return row[column];
        };
        Object.defineProperty(copy, column, { enumerable: true, get });
      }
      return Object.freeze(copy);
    });
    return Object.freeze(guarded);
  }

  refuseInRule(column: string): void {
    // An entry may load kept code.
    const isInRule = (isWithinBudget() || ruleUnderWay() !== '') && standIn?.loads === undefined;
    if (!isInRule || !this.overridable.includes(column)) return;
    throw new InvalidInputError(
      `staff can override "${column}" of ${this.file.origin.name}, and this rule would miss that. ` +
        "List the table in settings({ wares }), and read it from the rule's context, as tuning.wares",
    );
  }

  /** Holds overrides to a check of `refersTo`. */
  refers(path: string, keys: ReadonlySet<unknown>, target: string): void {
    this.#referring.push({ path: path.split('.'), keys, target });
  }

  /** Throws `InvalidInputError` if the value names a row that another table lacks. */
  checkReferences(column: string, value: unknown): void {
    for (const { path, keys, target } of this.#referring.filter((each) => each.path[0] === column)) {
      const missing = valuesAt(value, path.slice(1)).find((each) => !keys.has(each));
      if (missing !== undefined) throw new InvalidInputError(`${quoted(missing)} isn't in ${target}`);
    }
  }
}

function faultIn(columns: Columns, overridable: readonly string[]): string | undefined {
  if (!Array.isArray(overridable) || overridable.length === 0)
    return "needs a list of columns: write { overridable: ['price'] }";
  const fixed = [...namesWith(columns, 'key'), ...namesWith(columns, 'unique')];
  if (namesWith(columns, 'key').length === 0)
    return 'needs a key, by which staff name a row: write .key behind a column';
  for (const name of overridable) {
    if (!Object.hasOwn(columns, name)) return `has no column "${name}": give overridable one of its columns`;
    if (fixed.includes(name)) return `finds its rows by "${name}", so nobody can override that column`;
    if (name.includes('.')) return `can't let staff override "${name}": leave the dot out of its name`;
  }
  return undefined;
}
