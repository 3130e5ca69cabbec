// Sorts the columns and fields that a table's next plan lacks: which are deleted on purpose, and which can be hidden.
//
// `matched-tables.ts` calls it for each table that stays. It also finds the new ones, which may take hidden values.
import { type Form, formOf } from '../../wire/schema.ts';
import {
  type DroppedPath,
  type HiddenAs,
  type Hiding,
  holdsValue,
  isWithin,
  type ReturningPath,
} from './hidden-values.ts';
import { required } from './inner-values.ts';
import type { Fields, InnerFields, Plan } from './plan.ts';
import type { AnyRow } from './row-form.ts';

export interface Dropped extends DroppedPath {
  /** A field in a list can't be hidden, because nothing tells which element has it later. */
  readonly fate: 'removed' | 'hidden' | 'stuck';
}

interface FoundPath {
  readonly initial: unknown;
  readonly was: string | undefined;
  readonly hasFixedPlace: boolean;
}

/** `from` leads to the value in a former row, and `to` has the next plan's names. A bag's number is no value. */
export function droppedAt(
  [former, next]: readonly [Plan<Fields>, Plan<Fields>],
  { from, to }: { readonly from: readonly string[]; readonly to: readonly string[] },
): readonly Dropped[] {
  const path = to.join('.');
  if (former.bags?.includes(from.join('.')) === true) return [];
  const { initial, hasFixedPlace } = findIn(former, from);
  const isRemoved = next.removedColumns?.some((each) => isWithin(path, each)) === true;
  const { hide } = former.columns[from[0] ?? ''] as HiddenAs;
  return [{ from, path, initial, hide, fate: isRemoved ? 'removed' : hasFixedPlace ? 'hidden' : 'stuck' }];
}

/** Returns where a new column or field finds its hidden values. */
export function returningAt(plan: Plan<Fields>, path: readonly string[]): readonly ReturningPath[] {
  const { was, hasFixedPlace } = findIn(plan, path);
  const paths = [path, ...(was === undefined ? [] : [path.with(-1, was)])].map((each) => each.join('.'));
  return hasFixedPlace ? [{ paths, fields: path.slice(1) }] : [];
}

export function hidingOf([former, next]: readonly [Plan<Fields>, Plan<Fields>], dropped: readonly Dropped[]): Hiding {
  return {
    dropped: dropped.filter(({ fate }) => fate === 'hidden'),
    marks: former.erased ?? former.personal ?? {},
    removed: next.removedColumns ?? [],
  };
}

/** Counts the rows that have another value than the default. It stops at `max`. */
export function rowsWithValues(rows: Iterable<object>, { from, initial }: DroppedPath, max: number = Infinity): number {
  const holds = (value: unknown, [name, ...rest]: readonly string[]): boolean => {
    if (name === undefined) return holdsValue(value, initial);
    if (Array.isArray(value)) return value.some((each) => holds(each, [name, ...rest]));
    return value !== null && holds((value as AnyRow)[name], rest);
  };
  let count = 0;
  for (const row of rows) if (holds(row, from) && ++count >= max) break;
  return count;
}

function findIn(plan: Plan<Fields>, [column = '', ...fields]: readonly string[]): FoundPath {
  const schema = plan.columns[column] ?? {};
  let form: Form | undefined = formOf(schema);
  let inner: InnerFields | undefined = plan.inner?.[column];
  let found: FoundPath = {
    initial: plan.defaults?.[column],
    was: plan.was?.[column],
    hasFixedPlace: true,
  };
  for (const name of fields) {
    const outer: Form | undefined = form && required(form);
    const { initial, was } = inner?.[name] ?? {};
    found = { initial, was, hasFixedPlace: found.hasFixedPlace && outer?.kind === 'object' };
    [form, inner] = [outer?.kind === 'object' ? outer.fields[name] : undefined, inner?.[name]?.inner];
  }
  return found;
}
