// Every type of column, with values at its edges.
import { t } from 'bluemarble';
import type { AnyColumn } from '../../src/wire/columns.ts';
import type { ModelColumn } from './table-model.ts';

export interface ColumnSample extends ModelColumn {
  readonly column: AnyColumn;
  /** For a set: its members. */
  readonly values: readonly unknown[];
  /** Values of its type that the column can't have. */
  readonly beyond?: readonly unknown[];
  readonly isIndexed?: boolean;
}

const SIGNED_MAX = 2 ** 52 - 1;
const TEXTS = ['', 'a', '-1', 'true', 'null', 'a\0', 'a/b', '"', '__proto__', 'é', 'e\u0301', '\ufeffa', '🐺'];
const PLACE = { lat: -5, lon: 7 };
const WAY = { north: 1, east: -1, since: 5, until: 9 };

/** By their names in `t`. These can be keys, and can have an index. */
export const SCALARS: Readonly<Record<string, ColumnSample>> = {
  int: { column: t.int, values: [0, 9, 10, 2 ** 32, Number.MAX_SAFE_INTEGER], beyond: [-1] },
  'int signed': { column: t.int(-SIGNED_MAX), values: [-SIGNED_MAX, -10, -9, -1, 0, 1, SIGNED_MAX] },
  text: { column: t.text(9).kept, values: TEXTS, beyond: ['longer than nine'] },
  identifier: { column: t.identifier(9), values: ['a', 'Ore_2', 'm:a/b.c'], beyond: [''] },
  slug: { column: t.slug(9), values: ['a', 'a-b', '-'], beyond: [''] },
  visibleText: { column: t.visibleText(9).kept, values: ['Ann', 'é', '🐺'] },
  flag: { column: t.flag, values: [true, false] },
  word: { column: t.word('red', 'blue', 'false'), values: ['red', 'blue', 'false'] },
  player: { column: t.player, values: [1, 2, 10], beyond: [0] },
  time: { column: t.time, values: [0, 86_400_000, 2 ** 45] },
};

/** These can have an index, but can't be keys. */
export const DECIMALS: Readonly<Record<string, ColumnSample>> = {
  decimal: { column: t.decimal(2), values: [0, 0.01, 0.07, 0.15, 1, 1.1, 999_999_999_999.99] },
  'decimal signed': { column: t.decimal(9, -5, 5), values: [-5, -1.5, -1, -1e-9, 0, 1e-9, 4.999_999_999] },
};

export const NESTED: Readonly<Record<string, ColumnSample>> = {
  place: {
    column: t.place,
    values: [
      { ...PLACE, up: 0 },
      { ...PLACE, up: -3, way: WAY },
    ],
  },
  parcel: { column: t.parcel, values: [{ cell: '8928308280fffff', isLand: true, place: PLACE }] },
  items: { column: t.items(3), values: [[], [3, 1]] },
  distinct: { column: t.distinct(t.text(9).kept, 20), values: [[], TEXTS] },
  list: { column: t.list(t.int(-9, 9), 3), values: [[], [0, -1, -1]] },
  object: {
    column: t.object({ a: t.flag, b: t.list(t.text(9).kept, 20).optional }),
    values: [
      { a: true, b: null },
      { a: false, b: TEXTS },
    ],
  },
  'text long': { column: t.text(4_096).kept, values: ['', 'x'.repeat(4_096)] },
};

export const ADDING: Readonly<Record<string, ColumnSample>> = {
  counter: { column: t.counter, adds: 'counter', initial: 0, values: [0, 1, -7, 2 ** 33] },
  set: { column: t.set(t.int(-9, 9)), adds: 'set', initial: [], values: [-9, -1, 0, 1, 9] },
  'set of texts': { column: t.set(t.text(9).kept).default(['a']), adds: 'set', initial: ['a'], values: TEXTS },
};

/** Only tables with one order have these. */
export const ORDERED: Readonly<Record<string, ColumnSample>> = {
  id: { column: t.id, isKey: true, isAuto: true, values: [1, 2, 3, 7] },
  serial: { column: t.serial, isAuto: true, isIndexed: true, values: [1, 2, 3] },
  'counter from 5': { column: t.counter.default(5), adds: 'counter', initial: 5, values: [0, 1, -7] },
};

export function optional(sample: ColumnSample): ColumnSample {
  return { ...sample, column: sample.column.optional, initial: null, values: [...sample.values, null] };
}

export function withDefault(sample: ColumnSample): ColumnSample {
  const [initial] = sample.values;
  return { ...sample, column: sample.column.default(initial), initial };
}

export function indexed(sample: ColumnSample): ColumnSample {
  return { ...sample, column: sample.column.index, isIndexed: true };
}

export function keyed(sample: ColumnSample): ColumnSample {
  return { ...sample, column: sample.column.key, isKey: true };
}
