// Decides which rows a search of staff finds, and which of their columns it shows.
//
// Logs, the CRDT store and the restore of a table all use it.
import { InvalidInputError } from '../../base/errors.ts';
import { SHOWN_ROWS } from '../../wire/calls/world-description.ts';
import { exactDecimals } from '../../wire/decimals.ts';
import { checkedKey } from '../../wire/json-checks.ts';
import { playersNamedIn, readableBy } from '../../wire/personal-marks.ts';
import type { RowValues } from '../../wire/personal.ts';
import { type Form, formOf } from '../../wire/schema.ts';
import { fractionOrText, jsonOrText, type LogRows, type RowSearch, type SortKey } from '../../wire/staff/row-search.ts';
import { CHARACTERS_MAX } from '../personal/pages.ts';
import { RowKey } from '../tables/compound-key.ts';
import { type Fields, keysOf, type Plan } from '../tables/plan.ts';

/** No row belongs to this player, so they may read no withheld column. */
export const NOBODY = -1;

export function holdsText(form: Form): boolean {
  switch (form.kind) {
    case 'text':
    case 'word':
      return true;
    case 'optional':
      return holdsText(form.of);
    case 'integer':
    case 'decimal':
    case 'flag':
    case 'nothing':
    case 'list':
    case 'object':
    case 'any':
      return false;
  }
}

export function holdsFraction(form: Form): boolean {
  return form.kind === 'optional' ? holdsFraction(form.of) : form.kind === 'decimal';
}

/** Leaves out raw bytes and hidden columns. The key always stays, because a correction needs it. */
export function visibleRow(plan: Plan<Fields>, row: RowValues): RowValues {
  const visible: Record<string, unknown> = readableBy(plan.personal ?? {}, row, NOBODY);
  for (const name of keysOf(plan)) visible[name] = row[name];
  return visible;
}

export class RowFilter {
  /** Has the wanted values of columns, each in its column's type. */
  readonly columns: ReadonlyMap<string, SortKey>;
  /** Has the wanted values of `.foundBy`, as texts. */
  readonly found: ReadonlyMap<string, string>;
  readonly #plan: Plan<Fields>;
  readonly #showsHidden: boolean;

  /** Throws `InvalidInputError` for a name or a value that the table can't have. */
  constructor(plan: Plan<Fields>, { where, hidden }: Pick<RowSearch, 'where' | 'hidden'>) {
    this.#plan = plan;
    this.#showsHidden = hidden === true;
    const given = Object.entries(where ?? {});
    const isFound = ([name]: readonly [string, unknown]): boolean =>
      Object.hasOwn(plan.many ?? {}, name) && !Object.hasOwn(plan.columns, name);
    this.found = new Map(given.filter(isFound).map(([name, value]) => [name, String(value)]));
    this.columns = new Map(given.filter((each) => !isFound(each)).map((each) => [each[0], this.#typed(...each)]));
  }

  /** Returns the wanted values of these columns, up to the first one that the search leaves open. */
  leading(names: readonly string[]): readonly SortKey[] {
    const open = names.findIndex((name) => !this.columns.has(name));
    return names.slice(0, open < 0 ? undefined : open).map((name) => this.columns.get(name) ?? null);
  }

  has(row: RowValues): boolean {
    for (const [name, value] of this.columns) if (row[name] !== value) return false;
    for (const [name, value] of this.found)
      if (this.#plan.many?.[name]?.(row).some((each) => String(each) === value) !== true) return false;
    return true;
  }

  /** `looked` is sorted by key. `isEnd` says that no later row can match. */
  page(looked: readonly RowValues[], isEnd: boolean, max: number | null): LogRows {
    const keys = new RowKey(keysOf(this.#plan));
    const rows: LogRows['rows'][number][] = [];
    let [characters, last]: [number, SortKey] = [0, null];
    for (const whole of looked) {
      if (this.has(whole)) {
        const row = this.#showsHidden ? readableBy({}, whole, NOBODY) : visibleRow(this.#plan, whole);
        const found = { key: keys.of(whole), row, player: playersNamedIn(this.#plan.personal ?? {}, whole)[0] };
        characters += JSON.stringify(found).length;
        if (rows.length >= (max ?? SHOWN_ROWS) || (rows.length > 0 && characters > CHARACTERS_MAX))
          return { rows, next: last };
        rows.push(found);
      }
      last = keys.of(whole);
    }
    return { rows, next: isEnd ? null : last };
  }

  #typed(name: string, given: unknown): SortKey {
    const { columns, personal, name: table } = this.#plan;
    const schema = Object.hasOwn(columns, name) ? columns[name] : undefined;
    if (schema === undefined)
      throw new InvalidInputError(`${table} has no column "${name}", only ${Object.keys(columns).join(', ')}`);
    if (personal?.[name]?.isWithheld === true && !this.#showsHidden && !keysOf(this.#plan).includes(name))
      throw new InvalidInputError(`${name} is a hidden column. An operator can search it with --hidden`);
    const read = holdsFraction(formOf(schema)) ? fractionOrText : jsonOrText;
    const value = typeof given === 'string' && !holdsText(formOf(schema)) ? read(given) : given;
    return checkedKey(schema.parse(exactDecimals(formOf(schema), checkedKey(value, name), name), name), name);
  }
}
